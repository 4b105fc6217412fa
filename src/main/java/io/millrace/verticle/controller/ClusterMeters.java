package io.millrace.verticle.controller;

import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ReplicationSummary;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.ToIntFunction;

/**
 * The metrics of the cluster's health, computed from each new metadata image. Each event is counted
 * by one node, so that the sum over all nodes is right: elections and brokers by the controller,
 * changes of in-sync replicas by the partition's leader.
 *
 * <p>Threading: the metadata verticle's context; gauges are read by any thread.
 */
final class ClusterMeters implements AutoCloseable {
  private final NodeId self;
  private final Metrics.Counter elections;
  private final Metrics.Counter uncleanElections;
  private final Metrics.Counter shrinks;
  private final Metrics.Counter expands;
  private final List<Metrics.Registration> gauges;
  private volatile ClusterImage image = ClusterImage.empty();
  private volatile boolean isController;

  ClusterMeters(NodeId self, Metrics metrics) {
    this.self = self;
    this.elections =
        metrics.counter("millrace.controller.elections", "Leader elections of partitions.");
    this.uncleanElections =
        metrics.counter(
            "millrace.controller.unclean.elections",
            "Unclean leader elections, which can lose acknowledged records.");
    this.shrinks =
        metrics.counter("millrace.replica.isr.shrinks", "Changes that removed in-sync replicas.");
    this.expands =
        metrics.counter("millrace.replica.isr.expands", "Changes that added in-sync replicas.");
    this.gauges =
        List.of(
            metrics.gauge(
                "millrace.controller.active",
                "1 on the node that is the controller.",
                () -> isController ? 1 : 0),
            controllerGauge(
                metrics,
                "millrace.controller.offline.partitions",
                "Partitions without a leader.",
                now -> partitions(now, (topic, partition) -> partition.leader().isEmpty())),
            controllerGauge(
                metrics,
                "millrace.controller.fenced.brokers",
                "Registered brokers without a heartbeat, except those that were drained.",
                now -> brokers(now, true)),
            controllerGauge(
                metrics,
                "millrace.controller.active.brokers",
                "Registered brokers with a heartbeat.",
                now -> brokers(now, false)),
            metrics.gauge(
                "millrace.replica.under.replicated.partitions",
                "Under-replicated partitions that this node leads: a replica is missing or out"
                    + " of sync.",
                () -> partitions(image, this::isUnderReplicated)));
  }

  private Metrics.Registration controllerGauge(
      Metrics metrics, String name, String description, ToIntFunction<ClusterImage> value) {
    return metrics.gauge(
        name,
        description + " Reported by the controller, 0 on other nodes.",
        () -> isController ? value.applyAsInt(image) : 0);
  }

  private boolean isUnderReplicated(TopicImage topic, PartitionImage partition) {
    return partition.isLedBy(self) && ReplicationSummary.isUnderReplicated(topic, partition);
  }

  private static int partitions(ClusterImage image, BiPredicate<TopicImage, PartitionImage> some) {
    int count = 0;
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        count += some.test(topic, partition) ? 1 : 0;
      }
    }
    return count;
  }

  private static int brokers(ClusterImage image, boolean fenced) {
    int count = 0;
    for (BrokerImage broker : image.brokers()) {
      count += broker.fenced() == fenced && !isRemoved(image, broker) ? 1 : 0;
    }
    return count;
  }

  private static boolean isRemoved(ClusterImage image, BrokerImage broker) {
    return broker.fenced()
        && broker.draining()
        && ReplicationSummary.of(image).of(broker.id()).replicas() == 0;
  }

  /** Called for each new image, and when this node starts or stops being the controller. */
  void onCommitted(ClusterImage now, boolean leads) {
    ClusterImage before = image;
    image = now;
    isController = leads;
    for (TopicImage topic : now.topics()) {
      Optional<TopicImage> earlier = before.topic(topic.id());
      earlier.ifPresent(known -> count(known, topic));
    }
  }

  private void count(TopicImage before, TopicImage now) {
    int common = Math.min(before.partitions().size(), now.partitions().size());
    for (int i = 0; i < common; i++) {
      count(before.partitions().get(i), now.partitions().get(i));
    }
  }

  private void count(PartitionImage before, PartitionImage now) {
    boolean isElected = now.leaderEpoch() > before.leaderEpoch() && now.leader().isPresent();
    if (isController && isElected) {
      elections.add(1);
      uncleanElections.add(now.leaderUnclean() && !before.leaderUnclean() ? 1 : 0);
    }
    if (now.isLedBy(self)) {
      boolean shrunk = !now.inSyncReplicas().containsAll(before.inSyncReplicas());
      boolean expanded = !before.inSyncReplicas().containsAll(now.inSyncReplicas());
      shrinks.add(shrunk ? 1 : 0);
      expands.add(expanded ? 1 : 0);
    }
  }

  @Override
  public void close() {
    gauges.forEach(Metrics.Registration::close);
  }
}
