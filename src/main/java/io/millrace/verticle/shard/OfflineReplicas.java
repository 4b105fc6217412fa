package io.millrace.verticle.shard;

import io.millrace.log.LostRecordsException;
import io.millrace.log.TransientDiskException;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.status.RecordLoss;
import io.millrace.partition.Resignation;
import io.millrace.replication.BrokerEpochs;
import io.millrace.replication.IsrProposal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas of a shard whose log cannot be opened (KIP-112), or is half cut. They serve nothing,
 * and resign while they are in sync. If the cause was a full disk or too many open files, the log
 * is opened again every few seconds until it succeeds. One that has lost records is opened again
 * when its topic changes. After any other failure the disk is not trusted before a restart.
 *
 * <p>Threading: the shard's thread; the gauge is read by any thread.
 */
final class OfflineReplicas {
  private static final Logger LOGGER = LoggerFactory.getLogger(OfflineReplicas.class);
  private static final String REASON = "cannot open the partition's log; see the server's log";

  private static final String LOST_REASON =
      "the partition has lost records; 'millrace why' names the files and what to do";
  private static final long RETRY_NANOS = 5_000_000_000L;

  private final NodeId self;
  private final BrokerEpochs brokerEpochs;
  private final Map<PartitionId, Offline> unopened = new HashMap<>();
  private final Metrics.Registration meter;
  private volatile int count;
  private int failedAfterOpening;
  private boolean isClosed;

  private static final class Offline {
    private final TopicPartition name;
    private final boolean isTemporary;
    private final long sinceNanos;
    private final String cause;
    private final Optional<RecordLoss> loss;
    private PartitionImage image;
    private int resignedEpoch = -1;

    Offline(
        TopicPartition name,
        boolean isTemporary,
        long sinceNanos,
        IOException cause,
        PartitionImage image) {
      this.name = name;
      this.isTemporary = isTemporary;
      this.sinceNanos = sinceNanos;
      this.loss =
          cause instanceof LostRecordsException lost ? Optional.of(lost.loss()) : Optional.empty();
      // The message of some others is only a file name.
      this.cause = loss.isPresent() ? String.valueOf(cause.getMessage()) : cause.toString();
      this.image = image;
    }
  }

  OfflineReplicas(NodeId self, BrokerEpochs brokerEpochs, Metrics metrics) {
    this.self = self;
    this.brokerEpochs = brokerEpochs;
    this.meter =
        metrics.gauge(
            "millrace.replica.offline.replicas",
            "Offline replicas on this node: their log cannot be opened, or their disk" + " failed.",
            () -> count);
  }

  /** Adds a replica whose log cannot be opened, unless a stop has interrupted the opening. */
  void add(
      PartitionId id, TopicPartition name, PartitionImage image, IOException cause, long nowNanos) {
    if (isClosed) {
      return;
    }
    boolean isTemporary = cause instanceof TransientDiskException;
    Offline offline = new Offline(name, isTemporary, nowNanos, cause, image);
    Offline before = unopened.put(id, offline);
    if (before == null || before.isTemporary != isTemporary) {
      LOGGER.error(
          "replica is offline, cannot open its log ({}): topic={} partition={} cause={}",
          advice(offline),
          name.topic(),
          name.partition(),
          offline.cause);
    }
    recount();
  }

  private static String advice(Offline offline) {
    if (offline.loss.isPresent()) {
      return "it has lost records";
    }
    return offline.isTemporary ? "retrying every 5 s" : "repair the disk, then restart";
  }

  boolean hasLostRecords(PartitionId id) {
    Offline offline = unopened.get(id);
    return offline != null && offline.loss.isPresent();
  }

  /** The replicas whose log must be opened again now. */
  List<PartitionId> due(long nowNanos) {
    if (unopened.isEmpty()) {
      return List.of();
    }
    return unopened.entrySet().stream()
        .filter(each -> each.getValue().isTemporary)
        .filter(each -> nowNanos - each.getValue().sinceNanos >= RETRY_NANOS)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Applies an image to an offline replica; false if the partition is not offline. */
  boolean follow(PartitionId id, PartitionImage image) {
    Offline offline = unopened.get(id);
    if (offline == null) {
      return false;
    }
    offline.image = image;
    return true;
  }

  /** The position of an offline replica; empty if it is not offline. */
  Optional<ReplicaPosition> position(PartitionId id) {
    return Optional.ofNullable(unopened.get(id))
        .map(offline -> ReplicaPosition.offline(offline.image.leaderEpoch(), offline.loss));
  }

  /** Why each log cannot be opened. */
  Map<PartitionId, String> causes() {
    Map<PartitionId, String> causes = new HashMap<>();
    unopened.forEach((id, offline) -> causes.put(id, offline.cause));
    return causes;
  }

  /** The offline replicas that are leaders in the last applied image. */
  Set<PartitionId> led() {
    Set<PartitionId> led = new HashSet<>();
    unopened.forEach(
        (id, offline) -> {
          if (offline.image.isLedBy(self)) {
            led.add(id);
          }
        });
    return led;
  }

  /** Called when the replica's log was opened successfully. */
  void opened(PartitionId id) {
    Offline offline = unopened.get(id);
    if (offline != null) {
      LOGGER.info(
          "replica is online again: topic={} partition={}",
          offline.name.topic(),
          offline.name.partition());
      remove(id);
    }
  }

  /** Removes a replica that is open or no longer assigned to this node. */
  void remove(PartitionId id) {
    if (unopened.remove(id) != null) {
      recount();
    }
  }

  Optional<String> reason(PartitionId id) {
    return Optional.ofNullable(unopened.get(id))
        .map(offline -> offline.loss.isPresent() ? LOST_REASON : REASON);
  }

  /** The resignations to send now, and again until an image decides them. */
  List<IsrProposal> resignations() {
    List<IsrProposal> proposals = new ArrayList<>();
    unopened.forEach(
        (id, offline) ->
            Resignation.of(id, offline.image, self, brokerEpochs)
                .ifPresent(
                    proposal -> {
                      proposals.add(proposal);
                      logResignation(offline, proposal);
                    }));
    return proposals;
  }

  /** Logs a leader's resignation, once for each election. */
  private void logResignation(Offline offline, IsrProposal proposal) {
    if (offline.image.isLedBy(self) && offline.resignedEpoch != proposal.leaderEpoch()) {
      offline.resignedEpoch = proposal.leaderEpoch();
      LOGGER.warn(
          "resigning leadership, replica is offline: topic={} partition={} leaderEpoch={}"
              + " inSync={}",
          offline.name.topic(),
          offline.name.partition(),
          proposal.leaderEpoch(),
          proposal.inSync().keySet());
    }
  }

  /** Sets the number of replicas that were open and went offline later. */
  void onFailedLater(int replicas) {
    failedAfterOpening = replicas;
    recount();
  }

  private void recount() {
    count = unopened.size() + failedAfterOpening;
  }

  /** Removes the gauge when the shard stops. */
  void close() {
    isClosed = true;
    meter.close();
  }
}
