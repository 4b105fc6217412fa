package io.millrace.client;

/**
 * The size and progress of a topic's key history index, in all replicas together.
 *
 * @param sizeBytes of the index files
 * @param indexedBytes of the local logs that they cover
 * @param unindexedBytes the rest of the local logs, which reads by key scan
 */
public record KeyHistoryStatus(long sizeBytes, long indexedBytes, long unindexedBytes) {}
