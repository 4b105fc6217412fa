/**
 * Queues at the leader of a partition: which record goes to which worker, locks, retries, key
 * order, schedules and dead letters.
 *
 * <p>Threading: one thread at a time, that of the partition's shard.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.share;
