package io.millrace.metadata;

import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.config.ControllerSettings;
import io.millrace.model.config.ReplicationSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.control.SingleLogElection;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The elections for partitions without a leader: asks all their replicas for their positions, and
 * holds a {@link ReplicaComparison} once the running ones have reported. A silent replica is waited
 * for during one session after the last report, one that is starting for {@code
 * replica.lag.time.max.ms}. Reports are kept in memory only: a new controller asks again.
 *
 * <p>Threading: one thread; times are monotonic and given.
 */
final class RecoveryRules {
  private final NodeSettings settings;
  private final long sessionNanos;
  private final long startNanos;
  private final Map<PartitionId, Round> rounds = new LinkedHashMap<>();
  private final Map<NodeId, Long> runsUntilNanos = new HashMap<>();
  private final LeaderlessPartitions leaderless = new LeaderlessPartitions();
  private final Set<NodeId> syncedAfterPowerLoss = new LinkedHashSet<>();
  private final Map<PartitionId, SingleLogElection> singleLogs = new ConcurrentHashMap<>();
  private long nowNanos;

  /** The reports on one partition in one leader epoch. */
  private static final class Round {
    final int leaderEpoch;
    final Map<NodeId, Report> reports = new HashMap<>();
    long changedNanos;

    Round(int leaderEpoch, long nowNanos) {
      this.leaderEpoch = leaderEpoch;
      this.changedNanos = nowNanos;
    }
  }

  private record Report(long incarnation, ReplicaPosition position) {}

  RecoveryRules(NodeSettings settings) {
    this.settings = settings;
    this.sessionNanos =
        TimeUnit.MILLISECONDS.toNanos(settings.get(ControllerSettings.BROKER_SESSION_TIMEOUT_MS));
    this.startNanos =
        TimeUnit.MILLISECONDS.toNanos(settings.get(ReplicationSettings.REPLICA_LAG_TIME_MAX_MS));
  }

  void onTime(long newNowNanos) {
    nowNanos = newNowNanos;
  }

  /** A broker has registered or sent a heartbeat, and does not stop. */
  void onRunning(NodeId node) {
    runsUntilNanos.put(node, nowNanos + sessionNanos);
  }

  /** A broker has lost power, and keeps replicas in sync only by their marks. */
  void onSyncedAfterPowerLoss(NodeId node) {
    syncedAfterPowerLoss.add(node);
  }

  /** A broker stops, or was fenced for its silence. */
  void onGone(NodeId node) {
    runsUntilNanos.remove(node);
  }

  void forget() {
    rounds.clear();
    runsUntilNanos.clear();
  }

  /** The partitions for which this broker must report its position; offline logs may recover. */
  List<PartitionId> wanted(ClusterImage image, BrokerImage broker) {
    Set<PartitionId> asked = new LinkedHashSet<>(leaderless.in(image));
    rounds.keySet().stream()
        .filter(id -> image.partition(id).flatMap(now -> round(id, now)).isPresent())
        .forEach(asked::add);
    List<PartitionId> wanted = new ArrayList<>();
    for (PartitionId id : asked) {
      if (image.partition(id).orElseThrow().replicas().contains(broker.id())) {
        ReplicaPosition known = known(image, id).get(broker.id());
        if (known == null || (known.isOffline() && known.loss().isEmpty())) {
          wanted.add(id);
        }
      }
    }
    return wanted;
  }

  private Optional<Round> round(PartitionId id, PartitionImage partition) {
    return Optional.ofNullable(rounds.get(id))
        .filter(round -> round.leaderEpoch == partition.leaderEpoch());
  }

  /**
   * Asks for the positions of partitions, until {@link #endRound} even of those with a leader.
   *
   * @return a refusal that its sender retries, while reports are waited for
   */
  <T> Optional<RuleResult<T>> ask(ClusterImage image, List<PartitionId> partitions) {
    Set<NodeId> awaited = new LinkedHashSet<>();
    for (PartitionId id : partitions) {
      beginRound(id, image.partition(id).orElseThrow());
      awaited.addAll(awaited(image, id));
    }
    return awaited.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new RuleResult.Deny<>(
                ErrorCode.LEADER_NOT_AVAILABLE,
                "nodes %s have not reported their logs yet; retry shortly".formatted(awaited)));
  }

  private void beginRound(PartitionId id, PartitionImage partition) {
    if (round(id, partition).isEmpty()) {
      rounds.put(id, new Round(partition.leaderEpoch(), nowNanos));
    }
  }

  void endRound(PartitionId id) {
    rounds.remove(id);
  }

  /** Takes the reports of the present leader epochs: in an earlier one a log may have grown. */
  void onPositions(
      ClusterImage image, BrokerImage broker, Map<PartitionId, ReplicaPosition> positions) {
    positions.forEach(
        (id, position) ->
            image
                .partition(id)
                .filter(
                    partition ->
                        position.leaderEpoch() == partition.leaderEpoch()
                            || position.leaderEpoch() == ReplicaPosition.UNKNOWN_EPOCH)
                .ifPresent(partition -> add(id, partition, broker, position)));
  }

  private void add(
      PartitionId id, PartitionImage partition, BrokerImage broker, ReplicaPosition position) {
    if (partition.leader().isEmpty()) {
      beginRound(id, partition);
    }
    Report report = new Report(broker.incarnation(), position);
    round(id, partition)
        .ifPresent(
            round -> {
              if (!report.equals(round.reports.put(broker.id(), report))) {
                round.changedNanos = nowNanos;
              }
            });
  }

  /** The positions of a partition's replicas, as their present processes reported them. */
  Map<NodeId, ReplicaPosition> known(ClusterImage image, PartitionId id) {
    PartitionImage partition = image.partition(id).orElseThrow();
    Map<NodeId, Report> reports = round(id, partition).map(round -> round.reports).orElse(Map.of());
    Map<NodeId, ReplicaPosition> known = new HashMap<>();
    reports.forEach(
        (node, report) -> {
          if (partition.replicas().contains(node)
              && image
                  .broker(node)
                  .filter(broker -> broker.incarnation() == report.incarnation())
                  .isPresent()) {
            known.put(node, report.position());
          }
        });
    return known;
  }

  /** The running replicas that are still waited for: to report, or to be unfenced. */
  List<NodeId> awaited(ClusterImage image, PartitionId id) {
    PartitionImage partition = image.partition(id).orElseThrow();
    long waitedNanos = round(id, partition).map(round -> nowNanos - round.changedNanos).orElse(0L);
    Set<NodeId> reported = known(image, id).keySet();
    return partition.replicas().stream()
        .flatMap(node -> image.broker(node).stream())
        .filter(broker -> broker.fenced() || !reported.contains(broker.id()))
        .filter(broker -> isAwaited(broker, waitedNanos))
        .map(BrokerImage::id)
        .toList();
  }

  private boolean isAwaited(BrokerImage broker, long waitedNanos) {
    if (!broker.fenced()) {
      return waitedNanos < sessionNanos;
    }
    return waitedNanos < startNanos
        && runsUntilNanos.getOrDefault(broker.id(), nowNanos) - nowNanos > 0;
  }

  /** The elections that the reports so far allow. */
  PartitionChanges elections(ClusterImage image) {
    rounds.keySet().removeIf(id -> image.partition(id).flatMap(now -> round(id, now)).isEmpty());
    LeaderElection election = new LeaderElection(image.brokers());
    if (leaderless.in(image).isEmpty()) {
      syncedAfterPowerLoss.removeIf(election::isActive);
    }
    PartitionChanges changes = new PartitionChanges();
    for (PartitionId id : rounds.keySet()) {
      if (changes.exceedPart()) {
        break;
      }
      TopicImage topic = image.topic(id.topicId()).orElseThrow();
      PartitionImage partition = topic.partitions().get(id.partition());
      if (partition.leader().isEmpty()
          && awaited(image, id).isEmpty()
          && !awaitsSecondLog(image, id, election)) {
        PartitionDraft draft = draftForElection(image, topic, partition);
        ReplicaComparison comparison = new ReplicaComparison(draft, election, known(image, id));
        comparison.elect();
        singleLog(image, id, election)
            .filter(single -> draft.leader().equals(Optional.of(single.leader())))
            .ifPresentOrElse(single -> singleLogs.put(id, single), () -> singleLogs.remove(id));
        if (draft.leader().isEmpty() && mayLeadUncleanly(topic)) {
          comparison.electUncleanly();
        }
        changes.add(topic, partition, draft.finished());
      }
    }
    return changes;
  }

  /**
   * Returns true while the only candidate rests on its mark as synced, and another may still
   * return. A volume snapshot has that mark too, and only a second log shows what it lacks.
   */
  private boolean awaitsSecondLog(ClusterImage image, PartitionId id, LeaderElection election) {
    PartitionImage partition = image.partition(id).orElseThrow();
    return singleLog(image, id, election).isPresent()
        && nowNanos - round(id, partition).orElseThrow().changedNanos < startNanos;
  }

  /** This node's elections that did not get a second log; callable on any thread. */
  List<SingleLogElection> singleLogElections() {
    return List.copyOf(singleLogs.values());
  }

  void onCommitted(ClusterImage image) {
    singleLogs.values().removeIf(single -> single.isOverIn(image));
  }

  private Optional<SingleLogElection> singleLog(
      ClusterImage image, PartitionId id, LeaderElection election) {
    PartitionImage partition = image.partition(id).orElseThrow();
    List<NodeId> candidates = partition.replicas().stream().filter(partition::mayLead).toList();
    List<NodeId> reported =
        candidates.stream()
            .filter(election::isActive)
            .filter(known(image, id)::containsKey)
            .toList();
    return candidates.size() > 1
            && reported.size() == 1
            && syncedAfterPowerLoss.contains(reported.get(0))
        ? Optional.of(
            new SingleLogElection(
                id,
                partition.leaderEpoch(),
                reported.get(0),
                candidates.stream().filter(node -> !reported.contains(node)).toList()))
        : Optional.empty();
  }

  /** The draft that a comparison begins with. */
  PartitionDraft draftForElection(ClusterImage image, TopicImage topic, PartitionImage partition) {
    PartitionDraft draft = new PartitionDraft(image, topic, partition);
    new EligibilityRules(settings).dropDoubtful(image, topic, draft);
    return draft;
  }

  private boolean mayLeadUncleanly(TopicImage topic) {
    return !topic.name().equals(InternalTopics.TRANSACTIONS)
        && settings.ofTopic(topic).get(TopicSettings.UNCLEAN_LEADER_ELECTION_ENABLE);
  }
}
