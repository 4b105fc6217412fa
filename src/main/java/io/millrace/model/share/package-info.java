/**
 * The values of queues (share groups, KIP-932): acknowledgements, the state of records, and what
 * the coordinators of that state are asked and answer.
 *
 * <p>Threading: all values are immutable.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.share;
