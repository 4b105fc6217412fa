package io.millrace.model.link;

import io.millrace.model.ErrorCode;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The origin of a topic that is a mirror, or was one.
 *
 * @param link empty once the link of an ended mirror is deleted
 * @param sourceId the id of the source's topic; empty if it has none
 * @param reason why it has stopped; empty in other states
 * @param overridden the topic settings in which it does not follow the source
 * @param caughtUpMs a wall-clock time at which it had all that the source had, or was created
 * @param gaps the newest {@link #MAX_GAPS} ranges that the source deleted before they were copied
 */
public record MirrorImage(
    String link,
    TopicName source,
    String sourceId,
    MirrorState state,
    String reason,
    Set<String> overridden,
    long caughtUpMs,
    List<Gap> gaps,
    Optional<Ending> ending) {
  public static final int MAX_GAPS = 20;

  /** Read-only topic settings, which Kafka's protocol tells only those who ask for their names. */
  public static final String LINK_SETTING = "mirror.link";

  public static final String SOURCE_ID_SETTING = "mirror.source.topic.id";

  /**
   * The setting that only those releases have which tell where a promoted topic's copying ended.
   */
  public static final String FIRST_EPOCH_SETTING = "mirror.first.own.epoch";

  /** The setting that tells a site which goes back since when it may have missed deletions. */
  public static final String END_TIME_SETTING = "mirror.end.time.ms";

  public MirrorImage {
    overridden = Set.copyOf(overridden);
    gaps = List.copyOf(gaps);
  }

  /** Offsets that the source had deleted when they were to be copied; the end is exclusive. */
  public record Gap(int partition, long fromOffset, long endOffset, long foundMs) {}

  /**
   * The moment at which a topic stopped being a mirror.
   *
   * @param firstEpoch every record that was copied has a lower leader epoch, and no other has
   * @param ends one for each partition
   */
  public record Ending(int firstEpoch, long timeMs, List<PartitionEnd> ends) {
    public Ending {
      ends = List.copyOf(ends);
    }
  }

  /**
   * The progress of one partition; -1 for what is not known.
   *
   * @param sourceEndOffset the source's high watermark when it was last heard
   */
  public record PartitionEnd(long endOffset, long sourceEndOffset, long heardMs) {
    public static final PartitionEnd UNKNOWN = new PartitionEnd(-1, -1, -1);

    /** The least number of offsets that were not copied; -1 if that is not known. */
    public long lag() {
      return endOffset < 0 || sourceEndOffset < 0 ? -1 : Math.max(0, sourceEndOffset - endOffset);
    }
  }

  /** Whether the topic is still a mirror, which clients can only read. */
  public boolean isReadOnly() {
    return !state.isEnded();
  }

  public MirrorImage in(MirrorState next, String why) {
    return new MirrorImage(link, source, sourceId, next, why, overridden, caughtUpMs, gaps, ending);
  }

  public MirrorImage ended(MirrorState next, Ending how) {
    return new MirrorImage(
        link, source, sourceId, next, "", overridden, caughtUpMs, gaps, Optional.of(how));
  }

  public MirrorImage of(String otherLink, Set<String> overrides) {
    return new MirrorImage(
        otherLink, source, sourceId, state, reason, overrides, caughtUpMs, gaps, ending);
  }

  public MirrorImage withSourceId(String id) {
    return new MirrorImage(link, source, id, state, reason, overridden, caughtUpMs, gaps, ending);
  }

  /** A copy with what its leaders have found. */
  public MirrorImage with(long newCaughtUpMs, List<Gap> found) {
    List<Gap> all =
        Stream.concat(gaps.stream(), found.stream())
            .distinct()
            .sorted(Comparator.comparingLong(Gap::foundMs).thenComparingInt(Gap::partition))
            .toList();
    return new MirrorImage(
        link,
        source,
        sourceId,
        state,
        reason,
        overridden,
        Math.max(caughtUpMs, newCaughtUpMs),
        all.subList(Math.max(0, all.size() - MAX_GAPS), all.size()),
        ending);
  }

  /**
   * The settings by which its log is kept. A mirror deletes what its source has deleted, and
   * nothing by this cluster's clock, so that the copy of a lost source does not expire.
   */
  public SettingValues retaining(SettingValues settings) {
    Map<String, String> unlimited = new HashMap<>();
    if (isReadOnly()) {
      unlimited.put(TopicSettings.RETENTION_MS.name(), "-1");
      unlimited.put(TopicSettings.RETENTION_BYTES.name(), "-1");
      unlimited.keySet().removeAll(overridden);
    }
    return unlimited.isEmpty() ? settings : settings.with(unlimited);
  }

  /** Whether it keeps records by a retention of its own, whatever the source deletes. */
  public boolean hasOwnRetention() {
    return overridden.contains(TopicSettings.RETENTION_MS.name())
        || overridden.contains(TopicSettings.RETENTION_BYTES.name());
  }

  /** The error of a client's write, which may be retried if the mirroring is about to end. */
  public ErrorCode writeError() {
    return state == MirrorState.PROMOTING || state == MirrorState.FAILING_OVER
        ? ErrorCode.NOT_LEADER_OR_FOLLOWER
        : ErrorCode.POLICY_VIOLATION;
  }

  /** The reason for refusing a change of this mirror's records or partitions. */
  public String refusal(TopicName name) {
    return "topic '%s' is a mirror of link '%s', and read-only until 'millrace link promote %s'"
        .formatted(name, link, link);
  }
}
