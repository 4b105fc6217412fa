package io.millrace.verticle.transaction;

import io.millrace.bus.LoopBus;
import io.millrace.bus.client.BusGroupClient;
import io.millrace.bus.client.BusMetadataClient;
import io.millrace.bus.client.BusPartitionClient;
import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.SyncedTopic;
import io.millrace.bus.request.CoordinatorKind;
import io.millrace.model.InternalTopics;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TransactionSettings;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.record.CompressionType;
import io.millrace.transaction.TransactionConfig;
import io.millrace.transaction.TransactionCoordinator;
import io.millrace.transaction.TransactionRecord;
import io.millrace.transaction.codec.TransactionRecordCodec;
import io.millrace.verticle.coordinator.CoordinatorHost;
import io.millrace.verticle.coordinator.CoordinatorType;
import io.millrace.verticle.coordinator.NodeEnvironment;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import org.jspecify.annotations.Nullable;

/**
 * The verticle of this node's transaction coordinators.
 *
 * <p>Its deployment completes when it accepts requests; coordinators are loaded afterwards, and
 * answer COORDINATOR_LOAD_IN_PROGRESS meanwhile.
 */
public final class TransactionVerticle extends VerticleBase {
  private final NodeEnvironment node;
  private final StateMemory memory;
  private @Nullable CoordinatorHost<TransactionCoordinator, TransactionRecord, TransactionReply>
      host;

  public TransactionVerticle(NodeEnvironment node, StateMemory memory) {
    this.node = node;
    this.memory = memory;
  }

  @Override
  public Future<?> start() {
    SettingValues settings = node.settings();
    LoopBus loop = LoopBus.open(vertx, node.bus(), node.time(), node.limits());
    MetadataClient metadata =
        new BusMetadataClient(loop, node.latest(), settings.get(ServerSettings.REQUEST_TIMEOUT_MS));
    SpareProducerIds producerIds = new SpareProducerIds(metadata::allocateProducerId);
    MarkerWriter markers =
        new MarkerWriter(
            BusPartitionClient.ofCluster(loop, node.admissions(), node.self(), node.latest()),
            new BusGroupClient(loop, metadata, BusGroupClient.newAdmission(settings), settings)
                ::writeMarker,
            node.latest(),
            node.time(),
            settings);
    CoordinatorHost<TransactionCoordinator, TransactionRecord, TransactionReply> opened =
        new CoordinatorHost<>(vertx, loop, node, type(producerIds, markers));
    host = opened;
    SyncedTopic.watch(vertx, metadata, InternalTopics.TRANSACTIONS);
    opened.serve(new TransactionRequestHandler(opened.runtime(), producerIds)::onRequest);
    return Future.succeededFuture();
  }

  private CoordinatorType<TransactionCoordinator, TransactionRecord, TransactionReply> type(
      SpareProducerIds producerIds, MarkerWriter markers) {
    SettingValues settings = node.settings();
    return new CoordinatorType<>(
        CoordinatorKind.TRANSACTION,
        InternalTopics.TRANSACTIONS,
        () -> {
          producerIds.fill();
          return new TransactionCoordinator(TransactionConfig.of(settings), producerIds, memory);
        },
        new TransactionRecordCodec(),
        markers,
        CoordinatorType.Limits.of(
            settings,
            settings.get(TransactionSettings.TRANSACTION_STATE_LOG_LOAD_BUFFER_SIZE),
            CompressionType.NONE),
        node.metrics()
            .timer(
                "millrace.transaction.load",
                "Time to load a transaction coordinator from its log."));
  }

  @Override
  public Future<?> stop() {
    if (host != null) {
      host.close();
    }
    return Future.succeededFuture();
  }
}
