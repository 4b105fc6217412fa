package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.bus.request.LogsReply;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.KafkaServices.DiskSpace;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;

/** Returns the size of the logs in this node's only data directory, and of its file system. */
final class DescribeLogDirsHandler extends ApiHandler<DescribeLogDirsRequestData> {
  DescribeLogDirsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DESCRIBE_LOG_DIRS,
        DescribeLogDirsRequestData::new,
        1,
        5,
        Needs.to(DESCRIBE, CLUSTER));
  }

  /** The requested partitions of one topic. */
  private record Asked(TopicImage topic, List<Integer> partitions) {}

  @Override
  protected void handle(DescribeLogDirsRequestData request, KafkaCall call) {
    ClientAccess access = call.access();
    access.require(DESCRIBE);
    List<Asked> asked = request.topics() == null ? all(access) : some(request, access);
    List<PartitionId> partitions = new ArrayList<>();
    for (Asked topic : asked) {
      topic.partitions().forEach(number -> partitions.add(topic.topic().partitionId(number)));
    }
    // The protocol has -1 for a size that is unknown.
    Future<DiskSpace> disk = loop.diskSpace().otherwise(new DiskSpace(-1, -1));
    call.answerWith(
        disk.compose(
            measured -> loop.partitions().describeReplicas(partitions, loop.deadlineNanos())),
        reply -> response(asked, reply, disk.result()));
  }

  private static List<Asked> all(ClientAccess access) {
    return access.topics(DESCRIBE).stream()
        .map(
            topic ->
                new Asked(topic, IntStream.range(0, topic.partitions().size()).boxed().toList()))
        .toList();
  }

  private static List<Asked> some(DescribeLogDirsRequestData request, ClientAccess access) {
    List<Asked> asked = new ArrayList<>();
    for (DescribableLogDirTopic topic : request.topics()) {
      TopicImage image = access.topic(DESCRIBE, topic.topic());
      if (image != null) {
        asked.add(
            new Asked(image, topic.partitions().stream().filter(image::hasPartition).toList()));
      }
    }
    return asked;
  }

  private DescribeLogDirsResponseData response(List<Asked> asked, LogsReply reply, DiskSpace disk) {
    List<DescribeLogDirsTopic> topics = new ArrayList<>();
    int next = 0;
    for (Asked topic : asked) {
      List<DescribeLogDirsPartition> partitions = new ArrayList<>();
      for (int number : topic.partitions()) {
        LogsReply.Result result = reply.results().get(next++);
        if (result.error() == ErrorCode.NONE) {
          partitions.add(
              new DescribeLogDirsPartition()
                  .setPartitionIndex(number)
                  .setPartitionSize(result.log().sizeBytes()));
        }
      }
      topics.add(
          new DescribeLogDirsTopic()
              .setName(topic.topic().name().value())
              .setPartitions(partitions));
    }
    DescribeLogDirsResult directory =
        new DescribeLogDirsResult()
            .setLogDir(loop.settings().get(ServerSettings.DATA_DIR))
            .setTotalBytes(disk.totalBytes())
            .setUsableBytes(disk.usableBytes())
            .setTopics(topics);
    return new DescribeLogDirsResponseData().setResults(List.of(directory));
  }
}
