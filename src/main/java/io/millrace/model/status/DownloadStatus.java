package io.millrace.model.status;

import io.millrace.model.TopicPartition;

/**
 * The progress of a replica that downloads the beginning of its log from the object store.
 *
 * @param problem why it does not advance; empty if it does
 */
public record DownloadStatus(TopicPartition partition, long offsetsLeft, String problem) {}
