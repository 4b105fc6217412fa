package io.millrace.verticle.shard;

import io.millrace.bus.request.LogsReply;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.verticle.Outbox;
import java.util.ArrayList;
import java.util.List;

/** The handler of requests for log descriptions, including those of damaged logs. */
final class DescriptionHandler {
  private final ShardPartitions partitions;
  private final Outbox outbox;

  DescriptionHandler(ShardPartitions partitions, Outbox outbox) {
    this.partitions = partitions;
    this.outbox = outbox;
  }

  void handle(ShardRequest.DescribeLogs request) {
    List<LogsReply.Result> results = new ArrayList<>(request.partitions().size());
    request
        .partitions()
        .forEach(partition -> results.add(describe(partition).at(partitions.position(partition))));
    outbox.reply(request.replyTo(), new ShardReply.LogsDescribed(request.correlationId(), results));
  }

  private LogsReply.Result describe(PartitionId id) {
    HostedPartition hosted = partitions.get(id).orElse(null);
    if (hosted == null) {
      MissingPartitionError error = MissingPartitionError.of(partitions, id);
      return LogsReply.Result.failed(error.error(), error.reason());
    }
    return new LogsReply.Result(ErrorCode.NONE, "", hosted.partition().reader().describe());
  }
}
