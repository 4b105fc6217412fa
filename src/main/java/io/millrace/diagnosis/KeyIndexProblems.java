package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.bytes;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.KeyIndexStatus;
import io.millrace.model.status.KeyIndexStatus.UnreadBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The rule that finds this node's key indexes that cannot write their files, are incomplete or are
 * being built.
 */
public final class KeyIndexProblems implements ProblemSource {
  private static final String WRITE_REMEDY =
      "Free space on the node's disk, or fix the permissions of key-index/ in its data directory."
          + " The index then continues automatically.";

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
              } else if (topic != null && status.writeFailure().isPresent()) {
                problems.add(unsaved(topic.name(), id.partition(), status));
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
        "Node %s has stopped updating the key index of partition %s %s, so lookups and ifKeyOffset %s."
            .formatted(
                self,
                topic,
                partition,
                leads ? "are rejected" : "will fail if it becomes the leader"),
        "It cannot write its files, and has no memory for more keys.",
        writeEvidence(status),
        WRITE_REMEDY,
        "millrace topic describe " + topic,
        List.of(Resource.topic(topic.value())));
  }

  private Problem unsaved(TopicName topic, int partition, KeyIndexStatus status) {
    return new Problem(
        Problem.Kind.KEY_INDEX_UNSAVED,
        subjects(topic, partition),
        Problem.SINCE_SEEN,
        "Node %s cannot write the key index of partition %s %s to disk."
            .formatted(self, topic, partition),
        "A write has failed. Lookups and ifKeyOffset work until new keys fill the index's memory.",
        writeEvidence(status),
        WRITE_REMEDY,
        "millrace topic describe " + topic,
        List.of(Resource.topic(topic.value())));
  }

  private List<Evidence> writeEvidence(KeyIndexStatus status) {
    return List.of(
        new Evidence("error", status.writeFailure().orElse("")),
        new Evidence("size of its files", bytes(status.fileBytes())),
        new Evidence("key.index.memory.bytes", bytes(limitBytes)));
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
            + " restart the node. If the batch is corrupt, copy the other records into a new topic."
            + " A table, which needs no older records, can instead get its keys written again,"
            + " and the records up to the batch's end deleted.",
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
        "The index reads the whole log when it is enabled, and if its files are missing or corrupt. After a restart it reads only the newest records.",
        List.of(
            new Evidence("offsets left to read", String.valueOf(status.unreadRecords())),
            new Evidence("keys so far", String.valueOf(status.keys()))),
        "Wait until no offsets are left to read.",
        "millrace topic describe " + topic,
        List.of(Resource.topic(topic.value())));
  }

  private List<String> subjects(TopicName topic, int partition) {
    return List.of("partition " + topic + " " + partition, "topic " + topic, "node " + self);
  }
}
