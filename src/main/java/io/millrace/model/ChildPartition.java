package io.millrace.model;

/**
 * A partition that a split has created.
 *
 * @param parent the partition that has the earlier records of its keys
 * @param boundary the offset in the parent before which those lie
 */
public record ChildPartition(int partition, int parent, long boundary) {}
