package io.millrace.endpoint.http;

import static io.millrace.model.config.TopicSettings.CLEANUP_POLICY;
import static io.millrace.model.config.TopicSettings.RETENTION_BYTES;
import static io.millrace.model.config.TopicSettings.RETENTION_MS;

import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.LogsReply;
import io.millrace.bus.request.OffsetsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.ErrorCode;
import io.millrace.model.LogDescription;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.access.Operation;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings.CleanupPolicy;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The deletion of all records of a topic, and an estimate of how many a change of its settings
 * deletes.
 *
 * <p>Threading: one event loop.
 */
final class RecordDeletions {
  /** Compaction deletes what is not known before it has run. */
  private static final long UNKNOWN = -1;

  private static final long UP_TO_HIGH_WATERMARK = -1;

  private final PartitionClient partitions;
  private final LongSupplier imageVersion;
  private final TimeSource time;
  private final NodeSettings broker;
  private final long timeoutNanos;

  /**
   * @param broker has the defaults for topics and {@code request.timeout.ms}
   */
  RecordDeletions(
      PartitionClient partitions, LongSupplier imageVersion, TimeSource time, NodeSettings broker) {
    this.partitions = partitions;
    this.imageVersion = imageVersion;
    this.time = time;
    this.broker = broker;
    this.timeoutNanos =
        TimeUnit.MILLISECONDS.toNanos(broker.get(ServerSettings.REQUEST_TIMEOUT_MS));
  }

  /** Deletes the records that the topic in the path has now. */
  void handle(RoutingContext context, ClientAccess access) {
    TopicImage topic = TopicRoutes.topic(context, Operation.DELETE, access);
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
    Future.join(starts)
        .recover(cause -> Future.failedFuture(notAll(starts, StreamException.of(cause))))
        .onSuccess(done -> JsonReply.send(context, 200, deleted(topic, starts)))
        .onFailure(context::fail);
  }

  private static StreamException notAll(List<Future<Long>> starts, StreamException cause) {
    return new StreamException(
        cause.code(),
        "%s of %s partitions still have their records; send the request again: %s"
            .formatted(
                starts.stream().filter(Future::failed).count(), starts.size(), cause.getMessage()));
  }

  private static JsonObject deleted(TopicImage topic, List<Future<Long>> starts) {
    JsonArray described = new JsonArray();
    for (int i = 0; i < starts.size(); i++) {
      described.add(
          new JsonObject()
              .put("partition", i)
              .put("startOffset", JsonReply.number(starts.get(i).result())));
    }
    return new JsonObject().put("name", topic.name().value()).put("partitions", described);
  }

  private static List<PartitionId> ids(TopicImage topic) {
    return topic.partitions().stream().map(each -> topic.partitionId(each.partition())).toList();
  }

  /**
   * Estimates how many bytes, in all replicas, these changes of settings delete: those beyond the
   * new retention.
   *
   * @return -1 if that is not known, because the topic is compacted from then on
   */
  Future<Long> bytesDeletedBy(TopicImage topic, SettingValues changed) {
    SettingValues before = broker.ofTopic(topic);
    SettingValues after = changed.orElse(broker.topicDefaults());
    if (has(after, CleanupPolicy.COMPACT) && !has(before, CleanupPolicy.COMPACT)) {
      return Future.succeededFuture(UNKNOWN);
    }
    long maxMs = lowered(RETENTION_MS, before, after);
    long maxBytes = lowered(RETENTION_BYTES, before, after);
    if (maxMs < 0 && maxBytes < 0) {
      return Future.succeededFuture(0L);
    }
    long firstKeptMs = maxMs < 0 ? OffsetsRequest.EARLIEST : time.wallClockMs() - maxMs;
    long deadlineNanos = time.monotonicNanos() + timeoutNanos;
    List<PartitionId> ids = ids(topic);
    Future<LogsReply> logs = partitions.describeLogs(ids, deadlineNanos);
    Future<OffsetsReply> firstKept =
        partitions.offsets(
            new OffsetsRequest(
                ids.stream().map(id -> new OffsetsRequest.Entry(id, firstKeptMs)).toList(),
                imageVersion.getAsLong(),
                deadlineNanos));
    return Future.all(logs, firstKept)
        .map(
            known -> {
              long bytes = 0;
              for (int i = 0; i < ids.size(); i++) {
                LogsReply.Result log = logs.result().results().get(i);
                OffsetResult first = firstKept.result().results().get(i);
                requireNone(log.error(), log.reason());
                requireNone(first.error(), first.reason());
                bytes +=
                    topic.partitions().get(i).replicas().size()
                        * bytesBeyond(log.log(), first.offset(), maxBytes);
              }
              return bytes;
            });
  }

  private static boolean has(SettingValues settings, CleanupPolicy policy) {
    return settings.get(CLEANUP_POLICY).contains(policy);
  }

  /** The new limit if it is lower than the one before; -1 if it deletes nothing more. */
  private static long lowered(Setting<Long> limit, SettingValues before, SettingValues after) {
    long now = has(before, CleanupPolicy.DELETE) ? before.get(limit) : -1;
    long next = has(after, CleanupPolicy.DELETE) ? after.get(limit) : -1;
    return next >= 0 && (now < 0 || next < now) ? next : -1;
  }

  /** Records of a partition are taken to be of the same size. */
  private static long bytesBeyond(LogDescription log, long firstKept, long maxBytes) {
    long offsets = log.logEndOffset() - log.logStartOffset();
    long tooOld = firstKept < 0 ? offsets : firstKept - log.logStartOffset();
    long bytes = offsets <= 0 ? 0 : (long) ((double) log.sizeBytes() * tooOld / offsets);
    return maxBytes < 0 ? bytes : Math.max(bytes, log.sizeBytes() - maxBytes);
  }

  private static void requireNone(ErrorCode error, String reason) {
    if (error != ErrorCode.NONE) {
      throw new StreamException(error, reason);
    }
  }
}
