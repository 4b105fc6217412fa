/**
 * Transactions: the coordinator of the transactional ids of one partition of {@code
 * __transaction_state}, as a pure state machine. Its input is requests, the cluster image and the
 * time; its output is records to append, replies to send and markers to write.
 *
 * <p>Threading: one coordinator, one thread at a time; nothing here blocks, reads a clock or does
 * I/O.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.transaction;
