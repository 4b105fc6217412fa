package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.bytes;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.model.KeyIndexStatus;
import io.millrace.model.KeyIndexStatus.UnreadBatch;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The rule that finds this node's key indexes that are out of memory, incomplete or being built.
 */
public final class KeyIndexProblems implements ProblemSource {
  private final NodeId self;
  private final Supplier<Map<PartitionId, KeyIndexStatus>> statuses;
  private final long limitBytes;

  /**
   * @param limitBytes the node's {@code key.index.memory.bytes}
   */
  public KeyIndexProblems(
      NodeId self, Supplier<Map<PartitionId, KeyIndexStatus>> statuses, long limitBytes) {
    this.self = self;
    this.statuses = statuses;
    this.limitBytes = limitBytes;
  }

  @Override
  public List<Problem> problems(ClusterImage image) {
    List<Problem> problems = new ArrayList<>();
    statuses
        .get()
        .forEach(
            (id, status) -> {
              TopicImage topic = image.topic(id.topicId()).orElse(null);
              boolean leads = image.partition(id).filter(each -> each.isLedBy(self)).isPresent();
              if (topic != null && status.state() == KeyIndexStatus.State.FULL) {
                problems.add(full(topic.name(), id.partition(), status, leads));
              } else if (topic != null && status.unreadBatch().isPresent()) {
                problems.add(incomplete(topic.name(), id.partition(), status.unreadBatch().get()));
              } else if (topic != null
                  && leads
                  && status.state() == KeyIndexStatus.State.BUILDING) {
                problems.add(building(topic.name(), id.partition(), status));
              }
            });
    return problems;
  }

  private Problem full(TopicName topic, int partition, KeyIndexStatus status, boolean leads) {
    return new Problem(
        Problem.Kind.KEY_INDEX_FULL,
        subjects(topic, partition),
        Problem.SINCE_SEEN,
        "Node %s has dropped the key index of partition %s %s, so lookups and ifKeyOffset %s."
            .formatted(
                self,
                topic,
                partition,
                leads ? "are rejected" : "will fail if it becomes the leader"),
        "The index could not grow within the node's key.index.memory.bytes and state.memory.bytes.",
        List.of(
            new Evidence("keys when it was dropped", String.valueOf(status.droppedKeys())),
            new Evidence("key.index.memory.bytes", bytes(limitBytes))),
        "Increase the heap, of which key indexes get a quarter by default, or disable the"
            + " indexes of other topics. After deleting keys, turn key.index.enable off and on"
            + " again.",
        "millrace topic describe " + topic,
        List.of(Resource.topic(topic.value())));
  }

  private Problem incomplete(TopicName topic, int partition, UnreadBatch batch) {
    return new Problem(
        Problem.Kind.KEY_INDEX_INCOMPLETE,
        subjects(topic, partition),
        Problem.SINCE_SEEN,
        ("The key index of partition %s %s on node %s covers only keys written at offset %s or"
                + " later.")
            .formatted(topic, partition, self, batch.nextOffset()),
        "It cannot read a batch: " + batch.cause() + ".",
        List.of(new Evidence("first offset of the batch", String.valueOf(batch.baseOffset()))),
        "Make sure that the compression codec can load, or raise decompression.max.bytes, and"
            + " restart the node. If the batch is corrupt, write the keys again and delete the"
            + " records up to its end.",
        "millrace topic describe " + topic,
        List.of(Resource.topic(topic.value())));
  }

  private Problem building(TopicName topic, int partition, KeyIndexStatus status) {
    return new Problem(
        Problem.Kind.KEY_INDEX_BUILDING,
        subjects(topic, partition),
        Problem.SINCE_SEEN,
        "Node %s is building the key index of partition %s %s, so lookups and ifKeyOffset wait."
            .formatted(self, topic, partition),
        "The index is built from the whole log at startup, and when it is enabled.",
        List.of(
            new Evidence("offsets left to read", String.valueOf(status.unreadRecords())),
            new Evidence("keys so far", String.valueOf(status.keys()))),
        "Wait. Compaction with a smaller segment.bytes keeps the log short.",
        "millrace topic describe " + topic,
        List.of(Resource.topic(topic.value())));
  }

  private List<String> subjects(TopicName topic, int partition) {
    return List.of("partition " + topic + " " + partition, "topic " + topic, "node " + self);
  }
}
