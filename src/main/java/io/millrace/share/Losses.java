package io.millrace.share;

import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.share.ShareObstacle;
import io.millrace.share.Ledger.Figure;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The sentences about the records that a queue's partition has lost, or is going to lose. */
final class Losses {
  private static final long RECENT_MS = TimeUnit.DAYS.toMillis(1);

  private Losses() {}

  /** The dead letters, and the records that the log has removed. */
  static Map<ShareObstacle, String> past(SharePartition partition, long nowMs) {
    Map<ShareObstacle, String> found = new EnumMap<>(ShareObstacle.class);
    Ledger ledger = partition.letters().ledger();
    long dead = partition.letters().redeliverableCount();
    long deathMs = ledger.get(Figure.LAST_DEATH_MS);
    boolean hasCopies = partition.config().deadLetterTopic().isPresent();
    long deleted = hasCopies ? partition.letters().deletedCount() : 0;
    if (dead + deleted > 0 && (!hasCopies || nowMs - deathMs < RECENT_MS)) {
      List<String> parts = new ArrayList<>();
      if (dead > 0) {
        parts.add(letters(dead) + " can be delivered again");
      }
      if (deleted > 0) {
        parts.add(
            "the topic no longer has %s, but 'millrace queue requeue' brings back the copies in topic %s"
                .formatted(letters(deleted), partition.config().deadLetterTopic().orElseThrow()));
      } else if (!hasCopies) {
        parts.add("without a dead-letter topic, nothing is left of them after retention");
      }
      found.put(ShareObstacle.DEAD_LETTERS, String.join("; ", parts));
    }
    long removed = ledger.get(Figure.REMOVED);
    long removalMs = ledger.get(Figure.LAST_REMOVAL_MS);
    if (removed > 0) {
      found.put(
          nowMs - removalMs < RECENT_MS
              ? ShareObstacle.REMOVED_RECORDS
              : ShareObstacle.EARLIER_REMOVALS,
          "retention, compaction or a deletion has removed %s unfinished %s, last noticed at %s"
              .formatted(
                  removed,
                  removed == 1 ? "record" : "records",
                  Instant.ofEpochSecond(removalMs / 1_000)));
    }
    return found;
  }

  private static String letters(long count) {
    return count == 1 ? "1 dead letter" : count + " dead letters";
  }

  /**
   * The dangers to a queue with unfinished records that need no read of the log.
   *
   * @param keptMs see {@link ShareLog#retentionMs}
   * @param neededBytes the size of the log from the first of them on
   */
  static Map<ShareObstacle, String> ahead(
      Runs unfinished, SettingValues topic, long keptMs, long neededBytes, long nowMs) {
    Map<ShareObstacle, String> found = new EnumMap<>(ShareObstacle.class);
    List<TopicSettings.CleanupPolicy> policy = topic.get(TopicSettings.CLEANUP_POLICY);
    if (policy.contains(TopicSettings.CleanupPolicy.COMPACT)) {
      found.put(
          ShareObstacle.COMPACTION,
          "compaction removes an unfinished record once a later one has its key");
    }
    long maxBytes = topic.get(TopicSettings.RETENTION_BYTES);
    long dueMs = unfinished.latestDueMs();
    if (keptMs >= 0 && dueMs - nowMs > keptMs) {
      found.put(
          ShareObstacle.RETENTION,
          "a record is due at %s, but the topic keeps records for only %s ms"
              .formatted(Instant.ofEpochMilli(dueMs), keptMs));
    } else if (policy.contains(TopicSettings.CleanupPolicy.DELETE)
        && maxBytes >= 0
        && neededBytes > maxBytes / 4 * 3) {
      found.put(
          ShareObstacle.RETENTION,
          "the log has about %s bytes from the first unfinished record on, and retention.bytes is %s"
              .formatted(neededBytes, maxBytes));
    }
    return found;
  }
}
