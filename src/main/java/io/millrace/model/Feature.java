package io.millrace.model;

import java.util.Arrays;

/**
 * An ability that every broker of a cluster must have before any uses it, since older releases
 * cannot read its records or messages. It begins with a metadata version, which never changes once
 * it is released.
 */
public enum Feature {
  /** Partitions have eligible leader replicas. */
  ELIGIBLE_LEADERS(4),
  /** Deleted topic ids, replication factors, forgotten brokers, losses, and their commands. */
  SAFE_OPERATIONS(7),
  /** Topics keep their history in an object store, from which a cluster can be restored. */
  TIERED_STORAGE(7),
  /** Queues remember their dead letters and their losses, and retention can wait for them. */
  QUEUE_RETENTION(8),
  /** Restores from the trash, skipped epochs, and the guards of operations that remove records. */
  SAFE_REMOVAL(8),
  /** Backups can be requested, and have the finished jobs of queues. */
  REQUESTED_BACKUPS(9),
  /** Topics list the settings that the server has stored for them by itself. */
  AUTOMATIC_SETTINGS(16),
  /** The coordinator of a queue hears of the workers that are no members. */
  NOTED_TAKES(16),
  /** A leader that is alive hands a partition over, once its successor has every record. */
  HANDOVER(16),
  /** The controller hears of each partition's traffic, and balances by it. */
  TRAFFIC_BALANCING(16),
  /** The leaders of queues tell how many dead letters they have now. */
  DEAD_LETTER_COUNTS(16),

  /** Topics hold outputs, conditions can be urgent, and tickets can allow cancelling. */
  OUTPUTS(16),

  /** An erasure takes a key prefix. */
  PREFIX_ERASURE(16);

  /**
   * The lowest metadata version at which this release serves. A feature of this version or an
   * earlier one is asked for only of stored data, such as an old metadata log or backup.
   */
  public static final int OLDEST_VERSION = 15;

  /** The release that introduced {@link #OLDEST_VERSION}: the oldest that rolls to this one. */
  public static final String OLDEST_RELEASE = "0.11.0";

  private final int version;

  Feature(int version) {
    this.version = version;
  }

  /** The first metadata version with this feature. */
  public int version() {
    return version;
  }

  public boolean isIn(int metadataVersion) {
    return metadataVersion >= version;
  }

  /** The first metadata version with all features. */
  public static int latestVersion() {
    return Arrays.stream(values()).mapToInt(Feature::version).reduce(OLDEST_VERSION, Math::max);
  }
}
