package io.millrace.verticle.controller;

import io.millrace.bus.client.ReplicaStartClient;
import io.millrace.metadata.TierRemovalGuard;
import io.millrace.metadata.TierRemovalGuard.Replica;
import io.millrace.metadata.WholeLogGuard;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.ClusterImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The questions to the replicas that {@link TierRemovalGuard} and {@link WholeLogGuard} need
 * answered.
 *
 * <p>Threading: the metadata verticle's context.
 */
record TierRemovals(
    SettingValues broker, Supplier<ClusterImage> committed, ReplicaStartClient client) {
  /** Succeeds if the change may be decided; at once unless a guard has questions. */
  Future<?> check(ControllerCommand.AlterTopic alter) {
    TierRemovalGuard guard = new TierRemovalGuard(broker, alter.name(), alter.changes());
    WholeLogGuard wholeLog = new WholeLogGuard(alter.name(), alter.changes());
    List<Replica> replicas = new ArrayList<>(guard.replicas(committed.get()));
    replicas.addAll(wholeLog.replicas(committed.get()));
    Map<Replica, Long> starts = new HashMap<>();
    List<NodeId> nodes = replicas.stream().map(Replica::node).distinct().toList();
    boolean downloads = wholeLog.startsDownloads(committed.get(), broker);
    return Future.all(nodes.stream().map(node -> ask(node, replicas, downloads, starts)).toList())
        .andThen(
            answered -> {
              guard.check(committed.get(), starts);
              wholeLog.check(committed.get(), broker, starts);
            });
  }

  private Future<?> ask(
      NodeId node, List<Replica> replicas, boolean downloads, Map<Replica, Long> starts) {
    List<PartitionId> own =
        replicas.stream().filter(each -> each.node().equals(node)).map(Replica::partition).toList();
    return client
        .ask(node, own, downloads)
        .map(
            results -> {
              for (int i = 0; i < own.size(); i++) {
                if (results.get(i).error() == ErrorCode.NONE) {
                  starts.put(new Replica(own.get(i), node), results.get(i).offset());
                }
              }
              return starts;
            });
  }
}
