package io.millrace.model;

/**
 * The observer of the records that leave a node's logs and its trash.
 *
 * <p>Threading: called on any thread, also with locks held and from within a write that has found
 * the disk full. It must neither block nor throw.
 */
public interface RemovalListener {
  RemovalListener NONE = new RemovalListener() {};

  /** Called when records have left their log. */
  default void onRemoved(Records records, Fate fate) {}

  /** Called when records have left the trash, and so the node. */
  default void onEvicted(Records records, Eviction cause) {}

  /**
   * A range of a partition's records.
   *
   * @param reason why they left their log
   * @param endOffset exclusive; equal to {@code fromOffset} if only files go whose offsets went
   *     earlier
   * @param sizeBytes of the segments that go
   */
  record Records(
      PartitionId id,
      TopicPartition name,
      Removal reason,
      long fromOffset,
      long endOffset,
      long sizeBytes) {}

  /** The place of removed records. */
  enum Fate {
    /** They lie below the start of their log, in a segment that it still needs. */
    HIDDEN,
    TRASH,
    STRAY,
    REPAIR,
    DELETED
  }

  /** The reason why the trash gives records up. */
  enum Eviction {
    EXPIRED,
    /** The logs have grown into the space. */
    SIZE,
    /** The trash has too many entries. */
    COUNT,
    /** Too little of the volume is free. */
    LOW_SPACE,
    /** A write has found the disk full. */
    DISK_FULL,
    PURGED
  }
}
