package io.millrace.endpoint.kafka.admin;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.model.PartitionId;
import io.millrace.model.access.Operation;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.image.TopicImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The results of a controller request, by partition. They are kept under the names that the client
 * sent.
 *
 * <p>Threading: its connection's event loop.
 */
final class PartitionResults {
  private static final Outcome UNKNOWN = Outcome.of(Errors.UNKNOWN_TOPIC_OR_PARTITION);

  private final ClientAccess access;
  private final Map<PartitionId, Outcome> byPartition = new HashMap<>();

  /**
   * @param access of a client that may alter the cluster
   */
  PartitionResults(ClientAccess access) {
    this.access = access;
  }

  /**
   * The result for one partition.
   *
   * @param reason null on success
   */
  record Outcome(Errors error, @Nullable String reason) {
    static Outcome of(Errors error) {
      return new Outcome(error, error == Errors.NONE ? null : error.message());
    }

    private static Outcome of(PartitionResult result) {
      Errors error = KafkaErrors.of(result.error());
      return new Outcome(error, error == Errors.NONE ? null : result.reason());
    }
  }

  /** The id of a partition; empty if it does not exist. */
  Optional<PartitionId> find(String topicName, int partition) {
    TopicImage topic = access.topic(Operation.ALTER, topicName);
    return topic != null && topic.hasPartition(partition)
        ? Optional.of(topic.partitionId(partition))
        : Optional.empty();
  }

  /** Sets a result that needs no request to the controller. */
  void put(PartitionId partition, Errors error) {
    byPartition.put(partition, Outcome.of(error));
  }

  /** Adds the controller's results to these. */
  PartitionResults with(ControllerResult.PartitionsDone done) {
    done.results().forEach(result -> byPartition.put(result.partition(), Outcome.of(result)));
    return this;
  }

  Outcome of(String topic, int partition) {
    return find(topic, partition).map(id -> byPartition.getOrDefault(id, UNKNOWN)).orElse(UNKNOWN);
  }
}
