package io.millrace.diagnosis;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.status.KeyIndexStatus.UnreadBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The rule that finds the batches which this node withholds, since it cannot erase from them. */
public record ErasureProblems(NodeId self, Supplier<Map<PartitionId, UnreadBatch>> batches)
    implements ProblemSource {
  @Override
  public List<Problem> problems(ClusterImage image) {
    List<Problem> problems = new ArrayList<>();
    batches
        .get()
        .forEach(
            (id, batch) ->
                image
                    .topic(id.topicId())
                    .ifPresent(
                        topic -> problems.add(withheld(topic.name(), id.partition(), batch))));
    return problems;
  }

  private Problem withheld(TopicName topic, int partition, UnreadBatch batch) {
    return new Problem(
        Problem.Kind.ERASURE_BLOCKED,
        List.of("partition " + topic + " " + partition, "topic " + topic, "node " + self),
        Problem.SINCE_SEEN,
        "Node %s does not serve the offsets %s to %s of partition %s %s, which may have erased records."
            .formatted(self, batch.baseOffset(), batch.nextOffset() - 1, topic, partition),
        "It cannot read their batch: " + batch.cause() + ".",
        List.of(),
        "Raise decompression.max.bytes, or make sure that the compression codec can load, and restart the node. If the batch is corrupt, move consumers past it, or delete the records up to its end.",
        "millrace topic describe " + topic,
        List.of(Resource.topic(topic.value())));
  }
}
