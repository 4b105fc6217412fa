package io.millrace.link;

import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.Acl;
import io.millrace.model.group.GroupRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * The cluster that a link copies from. Nothing that it sends is trusted. Its stages fail with a
 * {@link SourceException}, and it gives up a request that has no answer within seconds.
 *
 * <p>Threading: called on any thread; it answers on one of its own.
 */
public interface Source {
  /**
   * Asks for the next batches of a partition. The listener is called once: with news, with a
   * failure, or after about a second without either.
   */
  void fetch(SourceRequest request, Listener listener);

  /** The topics with these names. */
  CompletionStage<Catalog> topics(Predicate<String> wanted);

  /** The committed offsets that these groups have in these topics. */
  CompletionStage<Groups> groups(Predicate<String> groups, Set<String> topics);

  /** The share groups of these names that have begun to read one of these topics. */
  CompletionStage<Queues> queues(Predicate<String> queues, Set<String> topics);

  /** The high watermarks of all partitions of these topics. */
  CompletionStage<Map<TopicPartition, Long>> endOffsets(Set<String> topics);

  /** The log start offsets of all partitions of these topics. */
  CompletionStage<Map<TopicPartition, Long>> startOffsets(Set<String> topics);

  /**
   * Reads once, apart from the mirrors' fetches. The reply has no batch if the log starts behind
   * the offset, or the source has none ready.
   */
  CompletionStage<SourceReply.Fetched> read(TopicPartition partition, long offset, int maxBytes);

  /** The groups and queues that have settings, also those that have never had a member. */
  CompletionStage<List<String>> configuredGroups();

  /** All ACLs that this server could have too. */
  CompletionStage<List<Acl>> acls();

  /** The receiver of a reply. */
  @FunctionalInterface
  interface Listener {
    /**
     * @param release to be run, on any thread, once the reply is used and the next request made:
     *     until then the reply's memory counts, and its broker gets no other fetch
     */
    void onReply(SourceReply reply, Runnable release);
  }

  /**
   * The topics of a source.
   *
   * @param problems by topic: why it could not be described
   */
  record Catalog(String clusterId, List<Topic> topics, Map<String, String> problems) {}

  /**
   * A topic of a source.
   *
   * @param id empty if the source has no ids
   * @param leaderEpochs one for each partition
   * @param settings those that are set for it or its brokers, and those that say what it keeps
   */
  record Topic(
      TopicName name, String id, List<Integer> leaderEpochs, Map<String, String> settings) {
    /** An entry of the settings if nobody has set {@code retention.ms} at the source. */
    public static final String HAS_DEFAULT_RETENTION = "retention.ms is the default";
  }

  /**
   * The offsets of groups.
   *
   * @param active those that have members
   * @param problem why some may be missing; empty if none is
   */
  record Groups(
      Map<String, List<GroupRequest.OffsetCommit>> offsets, Set<String> active, String problem) {}

  /**
   * The queues of a source, by name.
   *
   * @param problem why some, or their settings, may be missing; empty if nothing is
   */
  record Queues(Map<String, Queue> queues, String problem) {}

  /**
   * A queue of a source.
   *
   * @param startOffsets the first unfinished offset of each partition
   * @param lags the number of unfinished records, where the source reports it (KIP-1226)
   * @param settings those that are set for it or its brokers, and known here
   * @param isActive whether it has members
   */
  record Queue(
      Map<TopicPartition, Long> startOffsets,
      Map<TopicPartition, Long> lags,
      Map<String, String> settings,
      boolean isActive) {}
}
