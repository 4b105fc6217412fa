package io.millrace.link;

import io.millrace.model.TimeSource;
import io.millrace.model.config.TopicSettings;
import io.millrace.partition.Partition;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The judge of the offsets that a mirror passes because its source has compacted them away. One may
 * have been a tombstone or marker, if the mirror was behind for longer than those are kept.
 *
 * <p>After a break, records arrive before the source's present settings do. So the judgement is
 * repeated when the settings change soon afterwards.
 *
 * <p>Threading: the partition's owner thread.
 */
final class MissedDeletions {
  private static final long SETTINGS_ARRIVE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final Partition partition;
  private final TimeSource time;
  private long passedBehindMs = -1;
  private long passedNanos;

  MissedDeletions(Partition partition, TimeSource time) {
    this.partition = partition;
    this.time = time;
  }

  /**
   * @throws io.millrace.model.StreamException as {@link MirrorWriter#stop}, if they may not be
   *     passed
   */
  void pass(long behindMs) {
    if (mayHaveExpired(behindMs)) {
      throw MirrorWriter.stop(reason(behindMs));
    } else if (behindMs >= recentlyBehindMs()) {
      passedBehindMs = behindMs;
      passedNanos = time.monotonicNanos();
    }
  }

  /** The reason to stop, if the present settings forbid what was passed lately. */
  Optional<String> inHindsight() {
    return Optional.of(recentlyBehindMs())
        .filter(this::mayHaveExpired)
        .map(MissedDeletions::reason);
  }

  private long recentlyBehindMs() {
    return time.monotonicNanos() - passedNanos < SETTINGS_ARRIVE_NANOS ? passedBehindMs : -1;
  }

  private boolean mayHaveExpired(long behindMs) {
    return partition.isCompacted()
        && behindMs > partition.settings().get(TopicSettings.DELETE_RETENTION_MS);
  }

  static String reason(long behindMs) {
    return ("it was behind for %s ms, longer than delete.retention.ms here, so the source may have"
            + " compacted deletions away that it has not seen; save any records that only this"
            + " cluster has, as after a failover, and delete the topic here to copy it again; to"
            + " continue anyway, override that setting with a larger one, and resume the topic if"
            + " it has stopped")
        .formatted(behindMs);
  }
}
