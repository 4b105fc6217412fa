package io.millrace.verticle.diagnosis;

import io.millrace.bus.client.BlockingTransactionFinder;
import io.millrace.bus.client.NodeClients;
import io.millrace.diagnosis.EventLog;
import io.millrace.diagnosis.NodeCertificates;
import io.millrace.diagnosis.ProblemSource;
import io.millrace.diagnosis.Readers;
import io.millrace.diagnosis.RebalanceLog;
import io.millrace.diagnosis.Refusals;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SettingValues;
import io.millrace.model.group.SubscriptionCodec;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.quota.QuotaPauses;
import io.millrace.verticle.shard.TopicMeters;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The parts of the node that {@link NodeDiagnosis} looks at. The clients are of its event loop.
 *
 * @param readers from this node
 * @param pauses of this node's clients because of quotas
 * @param offline the replicas that this node cannot use, each with the reason
 * @param sources further finders of problems
 * @param data the data directory
 */
public record DiagnosisEnvironment(
    Vertx vertx,
    NodeId self,
    SettingValues settings,
    NodeClients clients,
    BlockingTransactionFinder blocking,
    SubscriptionCodec subscriptions,
    EventLog events,
    RebalanceLog rebalances,
    Refusals refusals,
    Readers readers,
    Supplier<Collection<QuotaPauses>> pauses,
    TopicMeters topics,
    Supplier<Map<PartitionId, String>> offline,
    List<ProblemSource> sources,
    NodeCertificates certificates,
    Path data,
    TimeSource time) {

  NodeSettings nodeSettings() {
    return new NodeSettings(settings, () -> clients.image());
  }
}
