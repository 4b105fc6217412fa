package io.millrace.tier;

import io.millrace.log.retention.Retention;
import io.millrace.log.retention.RetentionLimits;
import io.millrace.log.retention.SegmentSummary;
import io.millrace.model.TopicId;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TierPointer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The result of a leader's periodic look at the objects of its partition.
 *
 * @param startOffset where the log starts by retention; at least the pointer's
 * @param isUntidy whether objects below that are still named, which a round would drop
 * @param isOutdated whether the objects are those of a topic from which this one was restored, or
 *     the first of a compacted topic is older than a week, and may have removed values. A topic
 *     that keeps its whole log then replaces them
 */
public record ManifestCheck(long startOffset, boolean isUntidy, boolean isOutdated) {
  private static final long MAX_AGE_MS = TimeUnit.DAYS.toMillis(7);

  /**
   * Applies the limits of retention to the objects, and to the first page's one by one. Blocks.
   *
   * @param localBytes at most the size of the records that are not uploaded
   * @param neededOffset the first offset that a queue may need
   */
  public static ManifestCheck of(
      NodeTier node,
      TopicId topicId,
      TierPointer pointer,
      SettingValues settings,
      long localBytes,
      long neededOffset)
      throws IOException {
    Manifest manifest = node.manifests().load(node.uploads(), pointer.manifest());
    List<Manifest.Part> parts = new ArrayList<>();
    boolean hasPageAtStart = false;
    for (Manifest.Part part : manifest.parts()) {
      boolean isAtStart =
          part.isPage() && !hasPageAtStart && part.nextOffset() > pointer.startOffset();
      hasPageAtStart |= isAtStart;
      parts.addAll(
          isAtStart ? node.manifests().load(node.uploads(), part.name()).parts() : List.of(part));
    }
    long end = pointer.endOffset();
    long nowMs = node.retentionNowMs();
    List<SegmentSummary> all =
        new ArrayList<>(parts.stream().map(part -> summary(part, settings)).toList());
    all.add(new SegmentSummary(end, end, localBytes, SegmentSummary.NO_TIMESTAMP));
    int count =
        Retention.decide(all, limits(settings, neededOffset), pointer.startOffset(), end, nowMs)
            .oldestSegments();
    long start = Math.max(pointer.startOffset(), count == 0 ? 0 : all.get(count - 1).nextOffset());
    return new ManifestCheck(
        start,
        !parts.isEmpty() && parts.get(0).nextOffset() <= start,
        !manifest.topicId().equals(topicId)
            || (TieredTopics.isCompacted(settings)
                && !parts.isEmpty()
                && nowMs - parts.get(0).writtenMs() > MAX_AGE_MS));
  }

  /** A local log that is whole decides for its objects. */
  private static RetentionLimits limits(SettingValues settings, long neededOffset) {
    return settings.get(TopicSettings.CLEANUP_POLICY).contains(TopicSettings.CleanupPolicy.DELETE)
            && !TieredTopics.keepsWholeLog(settings)
        ? new RetentionLimits(
            settings.get(TopicSettings.RETENTION_MS),
            settings.get(TopicSettings.RETENTION_BYTES),
            settings.get(TopicSettings.QUEUE_RETENTION_MS),
            neededOffset)
        : new RetentionLimits(-1, -1);
  }

  private static SegmentSummary summary(Manifest.Part part, SettingValues settings) {
    long newestMs =
        part.newestTimestampMs() < 0 || TopicSettings.agesFromAppend(settings)
            ? Math.max(part.newestTimestampMs(), part.writtenMs())
            : part.newestTimestampMs();
    return new SegmentSummary(part.baseOffset(), part.nextOffset(), part.sizeBytes(), newestMs);
  }
}
