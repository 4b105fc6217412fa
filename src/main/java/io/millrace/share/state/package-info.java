/**
 * The coordinator that stores the state of queues in {@code __share_group_state}, and the form of
 * its records.
 *
 * <p>Threading: each coordinator is called by one thread at a time; the codec by any.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.share.state;
