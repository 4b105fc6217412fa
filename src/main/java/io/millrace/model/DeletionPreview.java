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
 * @param laterRecords those of the records that stay until retention deletes the rest of their
 *     segments; 0 if the broker cannot tell
 */
public record DeletionPreview(
    String topic,
    long records,
    long localBytes,
    long storedBytes,
    boolean compacts,
    int uncountedPartitions,
    long laterRecords) {
  /** A preview whose records all go at once. */
  public DeletionPreview(
      String topic,
      long records,
      long localBytes,
      long storedBytes,
      boolean compacts,
      int uncountedPartitions) {
    this(topic, records, localBytes, storedBytes, compacts, uncountedPartitions, 0);
  }

  /** The same with so many records that go only later. */
  public DeletionPreview withLaterRecords(long later) {
    return new DeletionPreview(
        topic, records, localBytes, storedBytes, compacts, uncountedPartitions, later);
  }

  /** Whether more may go than the figures say. */
  public boolean isIncomplete() {
    return compacts || uncountedPartitions > 0;
  }
}
