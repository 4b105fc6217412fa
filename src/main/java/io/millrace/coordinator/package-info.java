/**
 * The common part of all coordinators: the port to the runtime that drives them, and their clock. A
 * coordinator is a state machine whose state is kept in a partition of an internal topic.
 *
 * <p>Threading: each coordinator is called by one thread at a time; the values are immutable.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.coordinator;
