package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.NodeId;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.image.TopicImage;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests to move replicas between disks. A node has one data directory, so none moves.
 */
final class AlterReplicaLogDirsHandler extends ApiHandler<AlterReplicaLogDirsRequestData> {

  AlterReplicaLogDirsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.ALTER_REPLICA_LOG_DIRS,
        AlterReplicaLogDirsRequestData::new,
        1,
        2,
        Needs.to(ALTER, CLUSTER).and(DESCRIBE, TOPIC));
  }

  @Override
  protected void handle(AlterReplicaLogDirsRequestData request, KafkaCall call) {
    call.access().require(ALTER);
    AlterReplicaLogDirsResponseData response = new AlterReplicaLogDirsResponseData();
    for (var directory : request.dirs()) {
      for (var asked : directory.topics()) {
        TopicImage topic = call.access().topic(DESCRIBE, asked.name());
        var result = new AlterReplicaLogDirTopicResult().setTopicName(asked.name());
        for (int partition : asked.partitions()) {
          result
              .partitions()
              .add(
                  new AlterReplicaLogDirPartitionResult()
                      .setPartitionIndex(partition)
                      .setErrorCode(outcome(directory.path(), topic, partition).code()));
        }
        response.results().add(result);
      }
    }
    call.answer(response);
  }

  private Errors outcome(String directory, @Nullable TopicImage topic, int partition) {
    if (!directory.equals(loop.settings().get(ServerSettings.DATA_DIR))) {
      return Errors.LOG_DIR_NOT_FOUND;
    }
    boolean isHere =
        topic != null
            && topic.hasPartition(partition)
            && topic.partitions().get(partition).replicas().contains(new NodeId(loop.nodeId()));
    return isHere ? Errors.NONE : Errors.REPLICA_NOT_AVAILABLE;
  }
}
