package io.millrace.bus.client;

import io.millrace.bus.Admission;
import io.millrace.bus.LatestImage;
import io.millrace.bus.LoopBus;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.LogsReply;
import io.millrace.bus.request.OffsetsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.bus.request.ProduceReply;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.ErasureStatus.Waiting;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.image.ClusterImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The implementation of {@link PartitionClient} on the event bus, for the partitions of this node
 * or of the whole cluster.
 *
 * <p>Threading: the loop of its {@link LoopBus}.
 */
public final class BusPartitionClient implements PartitionClient {
  private static final int RETRY_MS = 100;
  private static final Set<ErrorCode> LEADER_CHANGES =
      EnumSet.of(
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          ErrorCode.LEADER_NOT_AVAILABLE,
          ErrorCode.OFFSET_NOT_AVAILABLE);

  private final LoopBus loop;
  private final LocalShards local;
  private final ShardPorts ports;
  private final boolean patient;
  private final BusSieveClient sieves;
  private final LongSupplier imageVersion;
  private final Map<Integer, SessionShards> sessions = new HashMap<>();
  private final Set<FetchCall> fetches = new LinkedHashSet<>();
  private final Set<ProduceCall> produces = new LinkedHashSet<>();
  private final List<StandingReads> standing = new ArrayList<>();

  /**
   * A client for the shards of this node.
   *
   * @param admissions one per shard, shared by the clients of all loops
   * @param imageVersion the version of the newest image on this node, for requests without a
   *     version
   */
  public BusPartitionClient(LoopBus loop, List<Admission> admissions, LongSupplier imageVersion) {
    this(loop, new LocalShards(loop, admissions), imageVersion);
  }

  private BusPartitionClient(LoopBus loop, LocalShards local, LongSupplier imageVersion) {
    this(loop, local, local, imageVersion, false);
  }

  private BusPartitionClient(
      LoopBus loop,
      LocalShards local,
      ShardPorts ports,
      LongSupplier imageVersion,
      boolean patient) {
    this.local = local;
    this.loop = loop;
    this.patient = patient;
    this.ports = ports;
    this.sieves = new BusSieveClient(loop, ports);
    this.imageVersion = imageVersion;
  }

  /**
   * A client for the partitions of all nodes; on a single-node bus for those of this node.
   *
   * @param admissions one per shard of this node, shared by the clients of all loops
   */
  public static BusPartitionClient ofCluster(
      LoopBus loop, List<Admission> admissions, NodeId self, LatestImage latest) {
    return following(loop, admissions, self, latest, false);
  }

  /**
   * A client for the partitions that this node leads; all others are refused with
   * NOT_LEADER_OR_FOLLOWER.
   *
   * @param admissions one per shard of this node, shared by the clients of all loops
   */
  public static BusPartitionClient ofLeader(
      LoopBus loop, List<Admission> admissions, NodeId self, LatestImage latest) {
    return following(loop, admissions, self, latest, true);
  }

  private static BusPartitionClient following(
      LoopBus loop,
      List<Admission> admissions,
      NodeId self,
      LatestImage latest,
      boolean localOnly) {
    LocalShards local = new LocalShards(loop, admissions);
    LongSupplier version = () -> latest.get().version();
    if (loop.bus().selfKey().isEmpty()) {
      return new BusPartitionClient(loop, local, version);
    }
    ShardPorts leading = new LeadingShards(loop, local, self, latest::get, localOnly);
    BusPartitionClient client = new BusPartitionClient(loop, local, leading, version, !localOnly);
    loop.onImage(changed -> client.onImage());
    return client;
  }

  /** A client for the queues in the same partitions. */
  public ShareClient shares(Supplier<ClusterImage> image) {
    return new BusShareClient(loop, ports, image);
  }

  /** A client for the key indexes of the same partitions. */
  public BusKeyClient keys() {
    return new BusKeyClient(loop, ports, imageVersion);
  }

  private void onImage() {
    List.copyOf(fetches).forEach(FetchCall::onImage);
    List.copyOf(produces).forEach(ProduceCall::onImage);
    standing.forEach(StandingReads::onImage);
    sieves.onImage();
  }

  @Override
  public Optional<StandingReads> standingReads(Executor afterReaders) {
    standing.add(new StandingReads(loop, ports, imageVersion, afterReaders));
    return Optional.of(standing.getLast());
  }

  @Override
  public Optional<SieveClient> sieves() {
    return patient ? Optional.of(sieves) : Optional.empty();
  }

  @Override
  public void produce(ProduceRequest request, Consumer<ProduceReply> whenDone) {
    ProduceCall call = new ProduceCall(request, ports, whenDone);
    call.start(loop, produces);
  }

  /** Another node answers a request as a whole, so each of its batches has one of its own. */
  @Override
  public void produceEach(ProduceRequest request, Results results) {
    for (ShardSplit<ProduceRequest.Entry> split :
        ShardSplit.of(request.entries(), ProduceRequest.Entry::partition, ports)) {
      ShardPort port = ports.port(split.port());
      if (!port.remote() && split.entries().size() > 1) {
        new RoundCall(loop, port, request, split, results).start();
        continue;
      }
      for (int i = 0; i < split.entries().size(); i++) {
        produceAlone(request, split.position(i), results);
      }
    }
  }

  @Override
  public boolean isCrowded(PartitionId partition) {
    return ports.port(ports.portOf(partition)).isCrowded();
  }

  @Override
  public Waiting fetch(FetchRequest request, Consumer<FetchReply> whenDone) {
    SessionShards session =
        request
            .session()
            .map(named -> sessions.computeIfAbsent(named.id(), first -> new SessionShards()))
            .orElse(null);
    FetchCall call = new FetchCall(loop, ports, request, session, whenDone);
    call.start(fetches);
    return call;
  }

  /** The image version keeps it behind the session's reads that wait for an image. */
  @Override
  public int localShards() {
    return ports.localCount();
  }

  @Override
  public void endSession(int id) {
    SessionShards session = sessions.remove(id);
    if (session != null) {
      session.take().forEach(FetchPart::drop);
    }
    ShardRequest end =
        new ShardRequest.EndSession(
            id, loop.address(), imageVersion.getAsLong(), loop.nowNanos() + Long.MAX_VALUE / 2);
    for (int shard = 0; shard < ports.localCount(); shard++) {
      ports.port(shard).sender().send(end);
    }
  }

  @Override
  public Future<OffsetsReply> offsets(OffsetsRequest request) {
    RepeatableCall<OffsetsRequest.Entry, OffsetResult> call =
        new RepeatableCall<>(
            (id, replyTo, entries) ->
                new ShardRequest.FindOffsets(
                    id, replyTo, entries, request.imageVersion(), request.deadlineNanos()),
            reply -> ((ShardReply.OffsetsFound) reply).results(),
            OffsetResult::failed,
            request.deadlineNanos());
    Future<OffsetsReply> reply =
        call.start(loop, ports, request.entries(), OffsetsRequest.Entry::partition)
            .map(OffsetsReply::new);
    return patient ? reply.compose(first -> retryUntilDeadline(request, first)) : reply;
  }

  /** Retries partitions whose leader is changing, until the deadline. */
  private Future<OffsetsReply> retryUntilDeadline(OffsetsRequest request, OffsetsReply reply) {
    boolean passes =
        reply.results().stream().map(OffsetResult::error).anyMatch(LEADER_CHANGES::contains);
    long retryNanos = loop.nowNanos() + TimeUnit.MILLISECONDS.toNanos(RETRY_MS);
    if (!passes || loop.isClosed() || request.deadlineNanos() - retryNanos < 0) {
      return Future.succeededFuture(reply);
    }
    return loop.later(RETRY_MS).compose(now -> offsets(request));
  }

  @Override
  public Future<Long> deleteRecords(PartitionId partition, long beforeOffset, long deadlineNanos) {
    long version = imageVersion.getAsLong();
    RepeatableCall<PartitionId, ShardReply.RecordsDeleted> call =
        new RepeatableCall<>(
            (id, replyTo, one) ->
                new ShardRequest.DeleteRecords(
                    id, replyTo, one.get(0), beforeOffset, version, deadlineNanos),
            reply -> List.of((ShardReply.RecordsDeleted) reply),
            (error, reason) -> new ShardReply.RecordsDeleted(0, error, reason, -1),
            deadlineNanos);
    return call.start(loop, ports, List.of(partition), Function.identity())
        .map(results -> results.get(0))
        .compose(
            deleted ->
                deleted.error() == ErrorCode.NONE
                    ? Future.succeededFuture(deleted.logStartOffset())
                    : Future.failedFuture(new StreamException(deleted.error(), deleted.reason())));
  }

  @Override
  public Future<LogsReply> describeLogs(List<PartitionId> partitions, long deadlineNanos) {
    return describe(ports, partitions, deadlineNanos);
  }

  @Override
  public Future<LogsReply> describeReplicas(List<PartitionId> partitions, long deadlineNanos) {
    return describe(local, partitions, deadlineNanos);
  }

  private Future<LogsReply> describe(
      ShardPorts shards, List<PartitionId> partitions, long deadlineNanos) {
    long version = imageVersion.getAsLong();
    RepeatableCall<PartitionId, LogsReply.Result> call =
        new RepeatableCall<>(
            (id, replyTo, some) ->
                new ShardRequest.DescribeLogs(id, replyTo, some, version, deadlineNanos),
            reply -> ((ShardReply.LogsDescribed) reply).results(),
            LogsReply.Result::failed,
            deadlineNanos);
    return call.start(loop, shards, List.copyOf(partitions), Function.identity())
        .map(LogsReply::new);
  }
}
