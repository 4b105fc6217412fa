package io.millrace.client;

/**
 * The event that a consumer has caught up: everything up to the end of every partition was
 * delivered.
 *
 * @param resumeToken continues from here, on any node, with no loss and no repeat. With a pipe or
 *     {@link Consumer#process}, it continues with the first unfinished record of each partition.
 * @param lagRecords records that arrived meanwhile
 * @param lagMs age of the oldest of them
 */
public record ConsumerCaughtUp(String resumeToken, long lagRecords, long lagMs)
    implements ConsumerEvent {}
