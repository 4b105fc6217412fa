package io.millrace.tier;

import io.millrace.log.Disk;
import io.millrace.log.retention.RetentionClock;
import io.millrace.model.TimeSource;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * The parts of tiered storage that the shards of a node share.
 *
 * @param cacheDirectory empty or missing at first
 * @param random thread-safe, and different on each node and at each start
 */
public record NodeTier(
    ObjectStore uploads,
    ObjectStore downloads,
    Manifests manifests,
    Disk disk,
    Path cacheDirectory,
    TierStatus status,
    TimeSource time,
    RetentionClock retentionClock,
    LongSupplier random) {
  /** The time by which retention judges the age of records. */
  public long retentionNowMs() {
    return retentionClock.nowMs();
  }
}
