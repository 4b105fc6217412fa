package io.millrace.verticle.shard;

import io.millrace.bus.Admission;
import io.millrace.bus.request.Caller;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.bus.request.ShareRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.config.ControllerSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareStatus;
import io.millrace.partition.Partition;
import io.millrace.share.ShareContext;
import io.millrace.share.ShareLeader;
import io.millrace.share.ShareMeters;
import io.millrace.share.SharePeers;
import io.millrace.verticle.Outbox;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The handler of requests to the queues in the partitions that a shard leads. It keeps a leader for
 * each queue and partition in use.
 *
 * <p>Threading: the shard's thread.
 */
final class ShareHandler implements ShardListener {
  private final ShardPartitions partitions;
  private final Tasks tasks;
  private final Outbox outbox;
  private final ShareContext context;
  private final NodeId self;
  private final int maxWaiting;
  private final Admission readMemory;
  private final Map<PartitionId, Map<String, Led>> led = new LinkedHashMap<>();
  private final Map<Caller, ShareExchange> exchanges = new LinkedHashMap<>();

  private record Led(ShareLeader leader, HostedLog log, QueueReadCache cache) {
    void close(String reason) {
      log.close();
      cache.close();
      leader.close(new StreamException(ErrorCode.NOT_LEADER_OR_FOLLOWER, reason));
    }
  }

  /**
   * @param afterwards runs tasks after the present event
   */
  ShareHandler(
      ShardEnvironment environment,
      ShardPartitions partitions,
      Tasks tasks,
      SharePeers peers,
      Outbox outbox,
      Executor afterwards) {
    this.partitions = partitions;
    this.tasks = tasks;
    this.outbox = outbox;
    this.self = environment.self();
    this.readMemory = environment.limits().queueReads();
    this.maxWaiting = environment.settings().get(ServerSettings.SHARD_WAITING_FETCHES);

    this.context =
        new ShareContext(
            NodeSettings.of(environment.settings(), environment::self, partitions::latestImage),
            partitions::latestImage,
            peers,
            tasks.on(Tasks.Pool.READ),
            afterwards,
            environment.time(),
            environment.shares().memory(),
            new ShareMeters(environment.metrics()),
            environment.isAlone()
                ? 0
                : environment.settings().get(ControllerSettings.BROKER_SESSION_TIMEOUT_MS));
  }

  void handle(ShardRequest.Share share) {
    ShareRequest request = share.request();
    Caller caller = Caller.of(share);
    long nowNanos = context.time().monotonicNanos();
    ShareExchange exchange =
        new ShareExchange(
            request,
            nowNanos,
            context.afterwards(),
            results -> {
              exchanges.remove(caller);
              outbox.reply(share.replyTo(), new ShardReply.Shared(share.correlationId(), results));
            });
    for (ShareRequest.Entry entry : request.entries()) {
      if (request.deadlineNanos() - nowNanos < 0) {
        exchange.add(
            ErrorCode.REQUEST_TIMED_OUT, "the deadline passed before the request was handled");
      } else if (exchanges.size() >= maxWaiting) {
        exchange.add(
            ErrorCode.THROTTLED,
            "too many fetches are waiting at this log shard (shard.waiting.fetches); retry later");
      } else {
        withLeader(request.worker().groupId(), entry.partition(), exchange::add, exchange::add);
      }
    }
    exchanges.put(caller, exchange);
    exchange.start();
  }

  void handle(ShardRequest.InspectShares request) {
    int count = request.entries().size();
    Map<Integer, ShareStatus> results = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      int position = i;
      Consumer<ShareStatus> gather =
          status -> {
            results.put(position, status);
            if (results.size() == count) {
              outbox.reply(
                  request.replyTo(),
                  new ShardReply.SharesInspected(
                      request.correlationId(), List.copyOf(results.values())));
            }
          };
      ShareInspection entry = request.entries().get(i);
      if (request.deadlineNanos() - context.time().monotonicNanos() < 0) {
        gather.accept(
            ShareStatus.failed(
                ErrorCode.REQUEST_TIMED_OUT, "the deadline passed before the request was handled"));
      } else {
        withLeader(
            request.groupId(),
            entry.partition(),
            leader -> leader.inspect(entry, gather),
            (error, reason) -> gather.accept(ShareStatus.failed(error, reason)));
      }
    }
  }

  private void withLeader(
      String groupId,
      PartitionId id,
      Consumer<ShareLeader> action,
      BiConsumer<ErrorCode, String> refuse) {
    Led known = led.getOrDefault(id, Map.of()).get(groupId);
    if (known != null) {
      action.accept(known.leader());
      return;
    }
    Partition partition = partitions.get(id).map(HostedPartition::partition).orElse(null);
    if (partition == null) {
      MissingPartitionError error = MissingPartitionError.of(partitions, id);
      refuse.accept(error.error(), error.reason());
      return;
    }
    OffsetResult start = partition.reader().earliest();
    if (start.error() != ErrorCode.NONE) {
      refuse.accept(start.error(), start.reason());
      return;
    }
    QueueReadCache cache = new QueueReadCache(readMemory);
    HostedLog log =
        new HostedLog(
            partition, partitions, tasks, context.afterwards(), cache, context.settings());
    ShareLeader leader = new ShareLeader(groupId, id, log, context);
    led.computeIfAbsent(id, first -> new LinkedHashMap<>())
        .put(groupId, new Led(leader, log, cache));
    action.accept(leader);
  }

  void forget(ShardRequest.Forget request) {
    ShareExchange exchange = exchanges.get(Caller.of(request));
    if (exchange != null) {
      exchange.close();
    }
  }

  @Override
  public void onImage() {
    for (PartitionId id : List.copyOf(led.keySet())) {
      if (partitions.latestImage().partition(id).filter(image -> image.isLedBy(self)).isPresent()) {
        Objects.requireNonNull(led.get(id)).values().forEach(each -> each.leader().onImage());
      } else {
        close(id);
      }
    }
  }

  @Override
  public void onClosing(HostedPartition closing) {
    close(closing.partition().id());
  }

  /** Ends the queues of a partition that is closed or led by another node. */
  private void close(PartitionId id) {
    Map<String, Led> ended = led.remove(id);
    if (ended != null) {
      ended
          .values()
          .forEach(
              each ->
                  each.close(
                      "this node no longer leads the partition; refresh the metadata and retry"));
    }
  }

  @Override
  public void onTick() {
    led.values().forEach(queues -> queues.values().forEach(each -> each.leader().tick()));
    if (!exchanges.isEmpty()) {
      long nowNanos = context.time().monotonicNanos();
      List.copyOf(exchanges.values()).forEach(exchange -> exchange.expire(nowNanos));
    }
  }

  /** Drops the leaders that are not in use; the next request loads their state again. */
  @Override
  public void onUpkeepTick() {
    for (Map<String, Led> queues : led.values()) {
      for (Iterator<Led> each = queues.values().iterator(); each.hasNext(); ) {
        Led next = each.next();
        next.cache().onUpkeepTick();
        if (next.leader().isUnused()) {
          each.remove();
          next.close("the queue was not in use");
        }
      }
    }
    led.values().removeIf(Map::isEmpty);
  }
}
