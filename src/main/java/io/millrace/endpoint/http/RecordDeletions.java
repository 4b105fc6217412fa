package io.millrace.endpoint.http;

import io.millrace.bus.client.PartitionClient;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.PartitionDeletions;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.access.Operation;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The deletion of all records of a topic.
 *
 * <p>Threading: one event loop.
 */
final class RecordDeletions {

  private static final long UP_TO_HIGH_WATERMARK = -1;

  private final PartitionClient partitions;
  private final TimeSource time;
  private final long timeoutNanos;

  /**
   * @param broker has {@code request.timeout.ms}
   */
  RecordDeletions(PartitionClient partitions, TimeSource time, NodeSettings broker) {
    this.partitions = partitions;
    this.time = time;
    this.timeoutNanos =
        TimeUnit.MILLISECONDS.toNanos(broker.get(ServerSettings.REQUEST_TIMEOUT_MS));
  }

  /** Deletes the records that the topic in the path has now. */
  void handle(RoutingContext context, ClientAccess access) {
    TopicImage topic = TopicRoutes.topic(context, Operation.DELETE, access);
    topic.requireUnprotected();
    long deadlineNanos = time.monotonicNanos() + timeoutNanos;
    List<Future<Long>> starts =
        ids(topic).stream()
            .map(
                id ->
                    access
                        .orders()
                        .noteDeletion(
                            topic.name(),
                            id.partition(),
                            partitions.deleteRecords(id, UP_TO_HIGH_WATERMARK, deadlineNanos)))
            .toList();
    PartitionDeletions.ofAll(starts)
        .onSuccess(all -> JsonReply.send(context, 200, deleted(topic, all)))
        .onFailure(context::fail);
  }

  private static JsonObject deleted(TopicImage topic, List<Long> starts) {
    JsonArray described = new JsonArray();
    for (int i = 0; i < starts.size(); i++) {
      described.add(
          new JsonObject().put("partition", i).put("startOffset", JsonReply.number(starts.get(i))));
    }
    return new JsonObject().put("name", topic.name().value()).put("partitions", described);
  }

  private static List<PartitionId> ids(TopicImage topic) {
    return topic.partitions().stream().map(each -> topic.partitionId(each.partition())).toList();
  }
}
