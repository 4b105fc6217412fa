package io.millrace.server;

import io.millrace.bus.Admission;
import io.millrace.bus.BusLimits;
import io.millrace.bus.LoopBus;
import io.millrace.bus.client.BackupClient;
import io.millrace.bus.client.BlockingTransactionFinder;
import io.millrace.bus.client.BusGroupClient;
import io.millrace.bus.client.BusMetadataClient;
import io.millrace.bus.client.BusNodeReportClient;
import io.millrace.bus.client.BusPartitionClient;
import io.millrace.bus.client.BusTransactionClient;
import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.NodeClients;
import io.millrace.bus.client.SchemaClient;
import io.millrace.bus.client.ShareStateClient;
import io.millrace.endpoint.transaction.AbandonedTransactions;
import io.millrace.endpoint.transaction.ProducerPool;
import io.millrace.model.TimeSource;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TransactionSettings;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The bus clients that the endpoints use, one set for each Vert.x context, so that an endpoint has
 * its own on its event loop.
 *
 * <p>Threading: called on a Vert.x context; what it returns belongs to that context.
 */
final class EventLoopClients {
  private final SettingValues settings;
  private final MetadataLogStep identity;
  private final ShardsStep shards;
  private final MetadataStep metadata;
  private final Admission groupAdmission;
  private final Admission transactionAdmission;
  private final Admission schemaAdmission;
  private final Admission shareAdmission;
  private final BusLimits limits;
  private final Map<Context, OfContext> byContext = new ConcurrentHashMap<>();
  private final AtomicInteger producerPools = new AtomicInteger();

  EventLoopClients(
      SettingValues settings,
      MetadataLogStep identity,
      ShardsStep shards,
      MetadataStep metadata,
      BusLimits limits) {
    this.settings = settings;
    this.identity = identity;
    this.shards = shards;
    this.metadata = metadata;
    this.groupAdmission = BusGroupClient.newAdmission(settings);
    this.transactionAdmission = BusGroupClient.newAdmission(settings);
    this.schemaAdmission = BusGroupClient.newAdmission(settings);
    this.shareAdmission = BusGroupClient.newAdmission(settings);
    this.limits = limits;
  }

  /** The clients of the present context. */
  NodeClients current() {
    return ofContext().clients();
  }

  OfContext ofContext() {
    Context context = Vertx.currentContext();
    if (context == null) {
      throw new IllegalStateException("the bus is used from a Vert.x context");
    }
    return byContext.computeIfAbsent(context, this::open);
  }

  private OfContext open(Context context) {
    LoopBus loop = LoopBus.open(context.owner(), shards.bus(), TimeSource.SYSTEM, limits);
    MetadataClient changes =
        new BusMetadataClient(
            loop,
            metadata.latest(),
            settings.get(ServerSettings.REQUEST_TIMEOUT_MS),
            shards.unserved());
    BusPartitionClient local =
        BusPartitionClient.ofLeader(loop, shards.admissions(), identity.self(), metadata.latest());
    BusPartitionClient partitions =
        BusPartitionClient.ofCluster(loop, shards.admissions(), identity.self(), metadata.latest());
    BusNodeReportClient reports = new BusNodeReportClient(loop, identity.self(), changes::image);
    NodeClients clients =
        new NodeClients(
            changes,
            partitions,
            new BusGroupClient(loop, changes, groupAdmission, settings),
            new BusTransactionClient(loop, changes, transactionAdmission, settings, false),
            partitions.shares(changes::image),
            partitions.keys(),
            reports,
            new ShareStateClient(loop, changes, shareAdmission, settings),
            new SchemaClient(loop, changes, schemaAdmission, settings),
            local,
            new BusGroupClient(loop, changes, groupAdmission, settings, true),
            new BusTransactionClient(loop, changes, transactionAdmission, settings, true),
            local.shares(changes::image));
    ProducerPool.Services producers =
        new ProducerPool.Services(
            TimeSource.SYSTEM,
            loop::later,
            clients,
            Math.min(
                settings.get(ServerSettings.REQUEST_TIMEOUT_MS),
                settings.get(TransactionSettings.TRANSACTION_MAX_TIMEOUT_MS)));
    return new OfContext(
        clients,
        new ProducerPool(producers, idPrefix() + producerPools.getAndIncrement() + "-"),
        new AbandonedTransactions(producers, this::isAbandoned),
        reports,
        new BackupClient(loop, identity.self()));
  }

  /** Begins the transactional ids of this node's own transactions. */
  private String idPrefix() {
    return "millrace-" + identity.self() + "-";
  }

  private boolean isAbandoned(String transactionalId) {
    return transactionalId.matches(idPrefix() + "\\d{1,9}-\\d{1,3}")
        && byContext.values().stream()
            .noneMatch(each -> each.transactionWriter().hasUsed(transactionalId));
  }

  /**
   * The clients of one context, and what is built on them.
   *
   * @param transactionWriter the writer of transactions for sessions
   * @param abandoned the transactions that this node had left open when it was killed
   */
  record OfContext(
      NodeClients clients,
      ProducerPool transactionWriter,
      AbandonedTransactions abandoned,
      BusNodeReportClient reports,
      BackupClient backups) {

    /** Finds the transactions that hold readers back. */
    BlockingTransactionFinder blockingTransactions() {
      return new BlockingTransactionFinder(
          clients.partitions(), clients.transactions(), clients.metadata(), TimeSource.SYSTEM);
    }
  }
}
