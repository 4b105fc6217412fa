package io.millrace.verticle.shard;

import io.millrace.bus.client.ReplicaClient;
import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.RecoveryEpochs;
import io.millrace.model.ReplyRoute;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.replication.ReplicaFetch;
import io.millrace.verticle.replication.ReplicaPeers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The closed replicas that were removed while out of sync, until the leader tells whether it has
 * their records. Such a removal needs no leader, which may just have lost its newest records with
 * its power. The files stay in place meanwhile, and a start that finds them sets them aside.
 *
 * <p>Threading: the shard's thread.
 */
final class RemovedReplicas {
  /** Long enough for an election, or for a restart of the leader. */
  private static final long WAIT_NANOS = 30_000_000_000L;

  private static final long QUERY_TIMEOUT_NANOS = 2_000_000_000L;
  private static final long RETRY_NANOS = 5_000_000_000L;

  private final ShardEnvironment environment;
  private final ReplicaPeers peers;
  private final Runnable whenAnswered;
  private final Map<PartitionId, Replica> waiting = new LinkedHashMap<>();
  private long retriedNanos;

  private enum State {
    UNASKED,
    ASKED,
    CONFIRMED,
    UNCONFIRMED
  }

  private static final class Replica {
    private final EpochEnd end;
    private final long sinceNanos;
    private State state = State.UNASKED;

    Replica(EpochEnd end, long sinceNanos) {
      this.end = end;
      this.sinceNanos = sinceNanos;
    }

    boolean isDecided() {
      return state == State.CONFIRMED || state == State.UNCONFIRMED;
    }
  }

  RemovedReplicas(ShardEnvironment environment, ReplicaPeers peers, Runnable whenAnswered) {
    this.environment = environment;
    this.peers = peers;
    this.whenAnswered = whenAnswered;
    this.retriedNanos = environment.time().monotonicNanos();
  }

  /** Adds replicas with the ends of their logs, and asks their leaders. */
  void add(Map<PartitionId, EpochEnd> ends, ClusterImage image) {
    long nowNanos = environment.time().monotonicNanos();
    ends.forEach((id, end) -> waiting.put(id, new Replica(end, nowNanos)));
    ask(image);
  }

  /** Asks the leaders that have not answered, until the time is over. */
  void ask(ClusterImage image) {
    long nowNanos = environment.time().monotonicNanos();
    Map<NodeId, Query> queries = new LinkedHashMap<>();
    waiting.forEach(
        (id, replica) -> {
          if (replica.state == State.UNASKED && nowNanos - replica.sinceNanos >= WAIT_NANOS) {
            replica.state = State.UNCONFIRMED;
          } else if (replica.state == State.UNASKED) {
            image
                .partition(id)
                .flatMap(PartitionImage::leader)
                .map(leader -> queries.computeIfAbsent(leader, first -> new Query(image)))
                .ifPresent(query -> query.add(id, replica));
          }
        });
    queries.forEach((leader, query) -> peers.fetch(leader, query.question(nowNanos), query));
  }

  /** Takes those that a shortage has kept in place, and whose removal begins anew. */
  List<PartitionId> takePostponed(ClusterImage image) {
    boolean isDue = isRetryDue();
    if (isDue) {
      retriedNanos = environment.time().monotonicNanos();
    }
    return postponed(image).filter(id -> isDue || image.partition(id).isEmpty()).toList();
  }

  private Stream<PartitionId> postponed(ClusterImage image) {
    return environment.logs().awaitingSpace().stream()
        .filter(id -> id.shard(environment.shards()) == environment.shard())
        .filter(id -> !waiting.containsKey(id) && !isAssigned(id, image));
  }

  private boolean isRetryDue() {
    return environment.time().monotonicNanos() - retriedNanos >= RETRY_NANOS;
  }

  private boolean isAssigned(PartitionId id, ClusterImage image) {
    return image
        .partition(id)
        .filter(now -> now.replicas().contains(environment.self()))
        .isPresent();
  }

  /** Whether there is one to take. */
  boolean hasDue(ClusterImage image) {
    return hasDecided() || (isRetryDue() && postponed(image).findAny().isPresent());
  }

  private boolean hasDecided() {
    return waiting.values().stream().anyMatch(Replica::isDecided);
  }

  /** Takes those whose files can go now, and forgets those that the image assigns here again. */
  List<PartitionId> takeDecided(ClusterImage image) {
    waiting.keySet().removeIf(id -> isAssigned(id, image));
    return take(each -> each.getValue().isDecided() || image.partition(each.getKey()).isEmpty());
  }

  /** Takes all, since the shard stops. */
  List<PartitionId> takeAll() {
    return take(each -> true);
  }

  private List<PartitionId> take(Predicate<Map.Entry<PartitionId, Replica>> isDue) {
    List<PartitionId> due =
        waiting.entrySet().stream().filter(isDue).map(Map.Entry::getKey).toList();
    for (PartitionId id : due) {
      if (Objects.requireNonNull(waiting.remove(id)).state != State.CONFIRMED) {
        environment.logs().onUnconfirmed(id);
      }
    }
    return due;
  }

  /** Whether the leader has the records up to this end (KIP-101), or has deleted them. */
  private static boolean confirms(
      ReplicaFetchReply.Result answer, EpochEnd end, PartitionImage partition) {
    if (answer.divergingEpoch() == end.leaderEpoch()) {
      return answer.divergingEndOffset() >= end.endOffset();
    }
    return answer.logStartOffset() >= end.endOffset()
        && !partition.leaderUnclean()
        && !RecoveryEpochs.mayBeForgotten(end.leaderEpoch(), partition.leaderEpoch());
  }

  /** One fetch, which asks a leader where the last epoch of each replica ends in its log. */
  private final class Query implements ReplicaClient.Listener {
    private final ClusterImage image;
    private final Map<PartitionId, Replica> unanswered = new LinkedHashMap<>();
    private final List<ReplicaFetchRequest.Entry> entries = new ArrayList<>();

    Query(ClusterImage image) {
      this.image = image;
    }

    void add(PartitionId id, Replica replica) {
      int leaderEpoch = image.partition(id).orElseThrow().leaderEpoch();
      replica.state = State.ASKED;
      unanswered.put(id, replica);
      entries.add(
          new ReplicaFetchRequest.Entry(
              id, leaderEpoch, ReplicaFetch.EPOCH_QUERY, 0, replica.end.leaderEpoch(), 0));
    }

    ReplicaClient.Question question(long nowNanos) {
      long brokerEpoch = environment.replication().brokerEpoch().getAsLong();
      return new ReplicaClient.Question(
          ReplyRoute.CONTROL,
          (id, replyTo) ->
              new ReplicaFetchRequest(
                  id,
                  replyTo,
                  environment.self(),
                  brokerEpoch,
                  image.version(),
                  1,
                  nowNanos,
                  nowNanos + QUERY_TIMEOUT_NANOS,
                  entries));
    }

    @Override
    public void onPart(ReplicaFetchReply part) {
      for (ReplicaFetchReply.Result answer : part.results()) {
        PartitionId id = answer.partition();
        Replica replica = answer.error() == ErrorCode.NONE ? unanswered.remove(id) : null;
        if (replica != null) {
          boolean isConfirmed = confirms(answer, replica.end, image.partition(id).orElseThrow());
          replica.state = isConfirmed ? State.CONFIRMED : State.UNCONFIRMED;
        }
      }
      part.discard();
    }

    @Override
    public void onEnd() {
      unanswered.values().forEach(replica -> replica.state = State.UNASKED);
      if (hasDecided()) {
        whenAnswered.run();
      }
    }
  }
}
