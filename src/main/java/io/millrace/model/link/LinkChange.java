package io.millrace.model.link;

import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import java.util.List;
import java.util.Map;

/** A change of one link, which a user asks for or the link has found to be due. */
public sealed interface LinkChange {
  /**
   * Creates a link or changes its settings; an empty text removes a value.
   *
   * @param overrides topic settings for its mirrors
   */
  record StoreLink(Map<String, String> settings, Map<String, String> overrides, boolean isNew)
      implements LinkChange {}

  /** Deletes a link that has no mirror left. */
  record DeleteLink() implements LinkChange {}

  /**
   * Resumes, pauses, or begins a promotion or a failover.
   *
   * @param topics by their names here; empty for the whole link
   */
  record SwitchLink(MirrorState state, List<TopicName> topics) implements LinkChange {}

  /**
   * Creates the mirror of a topic, or lets it follow in its partitions, epochs and settings.
   *
   * @param promotedFrom the id of the topic of which the source's was a mirror; empty for none
   * @param leaderEpochs those of the source's partitions
   * @param nowMs the time from which a new mirror is behind; for a reused topic it is in the past
   */
  record FollowSource(
      TopicName source,
      String sourceId,
      String promotedFrom,
      List<Integer> leaderEpochs,
      Map<String, String> settings,
      long nowMs)
      implements LinkChange {
    /** The distance by which a mirror's leader epoch is put ahead of its source's. */
    public static final int EPOCH_LEAD = 100;

    /** Whether a mirror's epoch is raised: early, so that it need not wait for that. */
    public static boolean isNear(int sourceEpoch, int mirrorEpoch) {
      return (long) mirrorEpoch - sourceEpoch < EPOCH_LEAD / 2;
    }
  }

  /**
   * Stores what the leaders of a mirror have found.
   *
   * @param stopReason empty if it can go on
   */
  record NoteMirror(TopicId id, String stopReason, long caughtUpMs, List<MirrorImage.Gap> gaps)
      implements LinkChange {}

  /**
   * Ends all mirrors that are being promoted, or all that fail over.
   *
   * @param state the one in which they are
   */
  record EndMirrors(MirrorState state, List<MirrorEnds> mirrors, long nowMs)
      implements LinkChange {}

  /** The ends of one mirror's partitions. */
  record MirrorEnds(TopicId id, List<MirrorImage.PartitionEnd> ends) {}
}
