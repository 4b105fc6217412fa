package io.millrace.model.image;

import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.AutomaticSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StateTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.link.MirrorImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A topic in the metadata image: its partitions, ordered by number, and its settings.
 *
 * @param replicationGrows whether the topic was created with the automatic replication factor, so
 *     that it follows the number of brokers
 * @param replicationFactor the number of replicas that each partition is to have; they have fewer
 *     while brokers are lacking. Before {@link Feature#SAFE_OPERATIONS} it is not stored, and
 *     equals {@link #mostSettledReplicas}
 * @param placedByHand whether an operator chose brokers for its partitions, so that they are not
 *     moved for balance
 * @param mirror its origin, if it is or was a copy of another cluster's topic
 * @param createdVersion the first image version that could have it; 0 for a restored topic, and for
 *     one from before metadata version 13
 */
public record TopicImage(
    TopicId id,
    TopicName name,
    List<PartitionImage> partitions,
    SettingValues settings,
    boolean replicationGrows,
    int replicationFactor,
    boolean placedByHand,
    Optional<MirrorImage> mirror,
    long createdVersion,
    TopicSplits splits) {
  public TopicImage {
    partitions = List.copyOf(partitions);
  }

  /** A topic that was never split. */
  public TopicImage(
      TopicId id,
      TopicName name,
      List<PartitionImage> partitions,
      SettingValues settings,
      boolean replicationGrows,
      int replicationFactor,
      boolean placedByHand,
      Optional<MirrorImage> mirror,
      long createdVersion) {
    this(
        id,
        name,
        partitions,
        settings,
        replicationGrows,
        replicationFactor,
        placedByHand,
        mirror,
        createdVersion,
        TopicSplits.NONE);
  }

  /** A topic whose replication factor is the number of replicas that it has. */
  public TopicImage(
      TopicId id,
      TopicName name,
      List<PartitionImage> partitions,
      SettingValues settings,
      boolean replicationGrows) {
    this(
        id,
        name,
        partitions,
        settings,
        replicationGrows,
        mostSettledReplicas(partitions),
        false,
        Optional.empty(),
        0);
  }

  /** A change that the server makes by itself, with its mark once all nodes can read that. */
  public Map<String, String> automaticChange(ClusterImage image, Map<String, String> change) {
    return image.supports(Feature.AUTOMATIC_SETTINGS)
        ? AutomaticSettings.OF_TOPICS.marked(settings, change)
        : change;
  }

  /** Whether only the server writes to it; see {@link StateTopics#isInternal}. */
  public boolean isInternal() {
    return StateTopics.isInternal(name, settings);
  }

  /** Whether the other differs at most in the state of its partitions, and not in their number. */
  public boolean isSameApartFromPartitions(TopicImage other) {
    return partitions.size() == other.partitions.size()
        && other.equals(
            new TopicImage(
                id,
                name,
                other.partitions,
                settings,
                replicationGrows,
                replicationFactor,
                placedByHand,
                mirror,
                createdVersion,
                splits));
  }

  public TopicImage withMirror(MirrorImage next) {
    return new TopicImage(
        id,
        name,
        partitions,
        settings,
        replicationGrows,
        replicationFactor,
        placedByHand,
        Optional.of(next),
        createdVersion,
        splits);
  }

  public TopicImage withSplit(TopicSplits.Split next) {
    return new TopicImage(
        id,
        name,
        partitions,
        settings,
        replicationGrows,
        replicationFactor,
        placedByHand,
        mirror,
        createdVersion,
        splits.with(next));
  }

  /** Its origin, as long as it is a mirror. */
  public Optional<MirrorImage> readOnlyMirror() {
    return mirror.filter(MirrorImage::isReadOnly);
  }

  /** The largest number of replicas of one partition, without those being added. */
  public static int mostSettledReplicas(List<PartitionImage> partitions) {
    return partitions.stream().mapToInt(PartitionImage::settledReplicas).max().orElse(0);
  }

  /** The number of replicas that a partition lacks of the factor, also after a move under way. */
  public int missingReplicas(PartitionImage partition) {
    return Math.max(
        0, replicationFactor - partition.replicas().size() + partition.removingReplicas().size());
  }

  /**
   * Checks that this may become the topic's replication factor.
   *
   * @throws StreamException INVALID_REPLICATION_FACTOR
   */
  public void checkReplicationFactor(int factor, ClusterImage cluster) {
    long brokers = cluster.brokers().stream().filter(BrokerImage::isStaying).count();
    if (factor < 1 || factor > Math.max(brokers, replicationFactor)) {
      throw new StreamException(
          ErrorCode.INVALID_REPLICATION_FACTOR,
          "the replication factor is %s, expected 1 to %s (the number of brokers that are not drained)"
              .formatted(factor, brokers));
    }
  }

  /**
   * Checks that the topic and its records may be deleted.
   *
   * @throws StreamException POLICY_VIOLATION
   */
  public void requireUnprotected() {
    if (settings.get(TopicSettings.DELETION_PROTECTION)) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION, TopicSettings.protectedFromDeletion(name));
    }
  }

  public PartitionId partitionId(int partition) {
    return new PartitionId(id, partition);
  }

  public boolean hasPartition(int partition) {
    return partition >= 0 && partition < partitions.size();
  }
}
