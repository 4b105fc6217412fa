package io.millrace.verticle.schema;

import io.millrace.bus.LoopBus;
import io.millrace.bus.client.BusMetadataClient;
import io.millrace.bus.client.BusPartitionClient;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.client.SyncedTopic;
import io.millrace.bus.request.Caller;
import io.millrace.bus.request.CoordinatorKind;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.OffsetResult;
import io.millrace.model.StreamException;
import io.millrace.model.config.CoordinatorSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.schema.SchemaReply;
import io.millrace.model.schema.SchemaRequest;
import io.millrace.record.CompressionType;
import io.millrace.schema.LatestSchemas;
import io.millrace.schema.SchemaCoordinator;
import io.millrace.schema.SchemaRecord;
import io.millrace.schema.codec.SchemaRecordCodec;
import io.millrace.verticle.coordinator.CoordinatorFollower;
import io.millrace.verticle.coordinator.CoordinatorHost;
import io.millrace.verticle.coordinator.CoordinatorRuntime;
import io.millrace.verticle.coordinator.CoordinatorType;
import io.millrace.verticle.coordinator.NodeEnvironment;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.WorkerExecutor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The verticle of the schema registry. It runs the coordinator if this node leads {@code _schemas},
 * and keeps the node's image of the registry up to date. Until the topic exists, it does nothing.
 */
public final class SchemaVerticle extends VerticleBase {
  private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final NodeEnvironment node;
  private final LatestSchemas latest;
  private final StateMemory memory;
  private @Nullable CoordinatorHost<SchemaCoordinator, SchemaRecord, SchemaReply> host;
  private @Nullable CoordinatorFollower<SchemaCoordinator, SchemaRecord> follower;
  private @Nullable WorkerExecutor worker;

  /**
   * Creates the verticle.
   *
   * @param latest receives the images
   */
  public SchemaVerticle(NodeEnvironment node, LatestSchemas latest, StateMemory memory) {
    this.node = node;
    this.latest = latest;
    this.memory = memory;
  }

  @Override
  public Future<?> start() {
    LoopBus loop = LoopBus.open(vertx, node.bus(), node.time(), node.limits());
    CoordinatorType<SchemaCoordinator, SchemaRecord, SchemaReply> type = type();
    CoordinatorHost<SchemaCoordinator, SchemaRecord, SchemaReply> opened =
        new CoordinatorHost<>(vertx, loop, node, type);
    host = opened;
    int timeoutMs = node.settings().get(ServerSettings.REQUEST_TIMEOUT_MS);
    SyncedTopic.watch(
        vertx, new BusMetadataClient(loop, node.latest(), timeoutMs), InternalTopics.SCHEMAS);
    opened.serve(request -> onRequest(opened.runtime(), request));
    worker = vertx.createSharedWorkerExecutor("schema-follower", 1);
    PartitionClient partitions =
        BusPartitionClient.ofCluster(loop, node.admissions(), node.self(), node.latest());
    latest.askWith(() -> committedEnd(loop, partitions));
    follower =
        new CoordinatorFollower<>(
            type,
            loop,
            partitions,
            node.latest(),
            worker,
            (coordinator, endOffset) -> {
              memory.set(StateMemory.Kind.SCHEMAS, coordinator.image().sizeBytes());
              latest.set(coordinator.image(), endOffset);
              if (!latest.isLoaded()) {
                // If the leader does not answer, the next part or the next request asks again.
                var _ = latest.newest();
              }
            });
    return Future.succeededFuture();
  }

  /** Asks the leader of the log, from any thread; 0 while there is no log. */
  private CompletableFuture<Long> committedEnd(LoopBus loop, PartitionClient partitions) {
    Promise<Long> end = Promise.promise();
    context.runOnContext(
        now -> {
          ClusterImage image = node.latest().get();
          TopicImage topic = image.topic(InternalTopics.SCHEMAS).orElse(null);
          if (topic == null) {
            end.complete(0L);
            return;
          }
          OffsetsRequest.Entry entry =
              new OffsetsRequest.Entry(topic.partitionId(0), OffsetsRequest.LATEST);
          partitions
              .offsets(
                  new OffsetsRequest(List.of(entry), image.version(), loop.nowNanos() + ASK_NANOS))
              .map(
                  reply -> {
                    OffsetResult result = reply.results().get(0);
                    if (result.error() != ErrorCode.NONE) {
                      throw new StreamException(result.error(), result.reason());
                    }
                    return result.offset();
                  })
              .onComplete(end);
        });
    return end.future().toCompletionStage().toCompletableFuture();
  }

  private static void onRequest(
      CoordinatorRuntime<SchemaCoordinator, SchemaRecord, SchemaReply> runtime,
      CoordinatorRequest request) {
    if (request instanceof CoordinatorRequest.Ask ask
        && ask.request() instanceof SchemaRequest asked) {
      runtime.call(
          Caller.of(ask),
          ask.partition(),
          ask.deadlineNanos(),
          (coordinator, id, nowNanos, nowMs) -> coordinator.handle(id, asked));
    } else {
      runtime.onRequest(request);
    }
  }

  private CoordinatorType<SchemaCoordinator, SchemaRecord, SchemaReply> type() {
    return new CoordinatorType<>(
        CoordinatorKind.SCHEMA,
        InternalTopics.SCHEMAS,
        () -> new SchemaCoordinator(memory),
        new SchemaRecordCodec(),
        (effect, origin) -> {
          throw new IllegalStateException("the schema coordinator has no effects: " + effect);
        },
        CoordinatorType.Limits.of(
            node.settings(),
            node.settings().get(CoordinatorSettings.OFFSETS_LOAD_BUFFER_SIZE),
            CompressionType.NONE),
        node.metrics()
            .timer("millrace.schema.load", "Time to load the schema coordinator from its log."),
        topic -> topic.settings().get(TopicSettings.SCHEMA_REGISTRY));
  }

  @Override
  public Future<?> stop() {
    if (follower != null) {
      follower.close();
    }
    if (host != null) {
      host.close();
    }
    return worker == null ? Future.succeededFuture() : worker.close();
  }
}
