package io.millrace.verticle.group;

import io.millrace.bus.LoopBus;
import io.millrace.bus.client.BusGroupClient;
import io.millrace.bus.client.BusMetadataClient;
import io.millrace.bus.client.BusTransactionClient;
import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.ShareStateClient;
import io.millrace.bus.request.CoordinatorKind;
import io.millrace.group.AskShareState;
import io.millrace.group.GroupCoordinator;
import io.millrace.group.GroupRecord;
import io.millrace.group.codec.GroupRecordCodec;
import io.millrace.model.InternalTopics;
import io.millrace.model.Metrics;
import io.millrace.model.config.CoordinatorSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.group.GroupReply;
import io.millrace.record.CompressionType;
import io.millrace.verticle.coordinator.CoordinatorHost;
import io.millrace.verticle.coordinator.CoordinatorType;
import io.millrace.verticle.coordinator.NodeEnvironment;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The verticle of this node's group coordinators.
 *
 * <p>Its deployment completes when it accepts requests; coordinators are loaded afterwards, and
 * answer COORDINATOR_LOAD_IN_PROGRESS meanwhile.
 */
public final class GroupVerticle extends VerticleBase {
  private final NodeEnvironment node;
  private final Supplier<GroupCoordinator> coordinators;
  private @Nullable CoordinatorHost<GroupCoordinator, GroupRecord, GroupReply> host;

  /**
   * Creates the verticle.
   *
   * @param coordinators creates an empty coordinator
   */
  public GroupVerticle(NodeEnvironment node, Supplier<GroupCoordinator> coordinators) {
    this.node = node;
    this.coordinators = coordinators;
  }

  static CoordinatorType<GroupCoordinator, GroupRecord, GroupReply> type(
      Supplier<GroupCoordinator> coordinators,
      CoordinatorType.Effects<GroupCoordinator, GroupRecord, GroupReply> effects,
      SettingValues settings,
      Metrics metrics) {
    return new CoordinatorType<>(
        CoordinatorKind.GROUP,
        InternalTopics.OFFSETS,
        coordinators,
        new GroupRecordCodec(),
        effects,
        CoordinatorType.Limits.of(
            settings,
            settings.get(CoordinatorSettings.OFFSETS_LOAD_BUFFER_SIZE),
            CompressionType.ofId(
                settings.get(CoordinatorSettings.OFFSETS_TOPIC_COMPRESSION_CODEC))),
        metrics.timer("millrace.group.load", "Time to load a group coordinator from its log."));
  }

  @Override
  public Future<?> start() {
    LoopBus loop = LoopBus.open(vertx, node.bus(), node.time(), node.limits());
    CoordinatorHost<GroupCoordinator, GroupRecord, GroupReply> opened =
        new CoordinatorHost<>(
            vertx,
            loop,
            node,
            type(coordinators, questions(loop), node.settings(), node.metrics()));
    host = opened;
    opened.serve(new GroupRequestHandler(opened.runtime())::onRequest);
    return Future.succeededFuture();
  }

  private CoordinatorType.Effects<GroupCoordinator, GroupRecord, GroupReply> questions(
      LoopBus loop) {
    SettingValues settings = node.settings();
    int timeoutMs = settings.get(ServerSettings.REQUEST_TIMEOUT_MS);
    MetadataClient metadata = new BusMetadataClient(loop, node.latest(), timeoutMs);
    LongSupplier deadlineNanos = () -> loop.nowNanos() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    TransactionQuestions transactions =
        new TransactionQuestions(
            new BusTransactionClient(
                loop, metadata, BusGroupClient.newAdmission(settings), settings, false),
            () -> node.latest().get().version(),
            deadlineNanos);
    ShareStateQuestions shares =
        new ShareStateQuestions(
            loop,
            new ShareStateClient(loop, metadata, BusGroupClient.newAdmission(settings), settings));
    return (effect, origin) -> {
      if (effect instanceof AskShareState question) {
        shares.carryOut(question, origin, deadlineNanos.getAsLong());
      } else {
        transactions.carryOut(effect, origin);
      }
    };
  }

  @Override
  public Future<?> stop() {
    if (host != null) {
      host.close();
    }
    return Future.succeededFuture();
  }
}
