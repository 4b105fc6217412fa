package io.millrace.endpoint.session;

import io.millrace.access.login.TokenNames;
import io.millrace.bus.client.BlockingTransactionFinder;
import io.millrace.bus.client.NodeClients;
import io.millrace.bus.client.RestoreClient;
import io.millrace.endpoint.SocketMemory;
import io.millrace.endpoint.access.AccessJournal;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.endpoint.admin.LinkAdmin;
import io.millrace.endpoint.transaction.TransactionWriter;
import io.millrace.model.Lease;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SettingValues;
import io.millrace.model.group.SubscriptionCodec;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.memory.WorkMemory;
import io.millrace.quota.NodeQuotas;
import io.vertx.core.Future;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * The dependencies of the sessions on one event loop.
 *
 * @param blockingTransactions this loop's finder
 * @param sourceAcls of the node's links
 * @param transactions this loop's writer of transactions
 * @param subscriptions decodes the subscriptions and assignments of classic group members
 * @param schemas of the node
 * @param workMemory shared by all sessions of the node
 * @param logins shared by all sessions of the node
 * @param quotas shared by all listeners of the node
 * @param journal shared by all sessions of the node
 * @param tokenNames those of the node's issuers
 * @param lease this node's; without it, clients are sent to another node
 * @param nodeId this node's number, once it has one
 * @param ownListeners the open ones that a single node advertises
 * @param serverVersion the release, for display
 * @param later returns a future that completes after this many milliseconds, finer than the tick
 * @param tasks this loop's
 * @param scheduler this loop's
 * @param socketMemory shared by all listeners of the node
 */
public record SessionServices(
    SettingValues settings,
    NodeClients clients,
    BlockingTransactionFinder blockingTransactions,
    LinkAdmin.SourceAcls sourceAcls,
    RestoreClient restores,
    TransactionWriter transactions,
    SubscriptionCodec subscriptions,
    RecordSchemas schemas,
    WorkMemory workMemory,
    ClientLogins logins,
    NodeQuotas quotas,
    AccessJournal journal,
    TokenNames tokenNames,
    Lease lease,
    TimeSource time,
    IntSupplier nodeId,
    Supplier<List<BrokerEndpoint>> ownListeners,
    String serverVersion,
    LongFunction<Future<Long>> later,
    LoopTasks tasks,
    LoopScheduler scheduler,
    CrowdLimits crowdLimits,
    SocketMemory socketMemory) {
  /**
   * The host and port of a broker's listeners, by their names. A single node registers none, and
   * tells only those of its Kafka and HTTP listeners.
   */
  public Map<String, String> addressesOf(BrokerImage broker) {
    boolean isSingle = broker.endpoints().isEmpty() && broker.id().value() == nodeId.getAsInt();
    Map<String, String> addresses = new TreeMap<>();
    for (BrokerEndpoint endpoint : isSingle ? ownListeners.get() : broker.endpoints()) {
      String kind = endpoint.listener().name().toLowerCase(Locale.ROOT);
      addresses.putIfAbsent(kind, endpoint.address());
      if (!endpoint.name().isEmpty()) {
        addresses.put(kind + ":" + endpoint.name(), endpoint.address());
      }
    }
    return addresses;
  }
}
