package io.millrace.model;

/**
 * An estimate of what a change would delete from one topic if it were made now. It takes the
 * records of a partition to be of one size.
 *
 * @param topic its name; empty if the user may not describe it
 * @param records the offsets that could no longer be read
 * @param localBytes on the nodes, in all replicas
 * @param storedBytes in the object store
 * @param compacts whether compaction would remove more, which is not known before it has run
 * @param uncountedPartitions those that did not answer, and are missing from the figures
 */
public record DeletionPreview(
    String topic,
    long records,
    long localBytes,
    long storedBytes,
    boolean compacts,
    int uncountedPartitions) {
  /** Whether more may go than the figures say. */
  public boolean isIncomplete() {
    return compacts || uncountedPartitions > 0;
  }
}
