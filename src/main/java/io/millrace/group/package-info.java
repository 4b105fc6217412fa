/**
 * Consumer groups: the coordinator of the groups of one partition of {@code __consumer_offsets}, as
 * a pure state machine. Its input is requests, the cluster image and the time; its output is
 * records to append and replies to send.
 *
 * <p>Threading: one coordinator, one thread at a time; nothing here blocks, reads a clock or does
 * I/O.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.group;
