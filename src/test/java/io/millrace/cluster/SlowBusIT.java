package io.millrace.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.BusLimits;
import io.millrace.bus.LoopBus;
import io.millrace.bus.client.MetadataFetchClient;
import io.millrace.bus.client.ReplicaClient;
import io.millrace.bus.request.Address;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.MetadataFetchReply;
import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.ReplyRoute;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.record.BufferSlice;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.testing.LongRun;
import io.netty.channel.EventLoop;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two nodes with a real bus, and a proxy that slows down each connection to the follower. */
class SlowBusIT {
  private static final NodeId LEADER = new NodeId(1);
  private static final PartitionId PARTITION = new PartitionId(new TopicId(1, 2), 0);
  private static final long SECOND = 1_000_000_000;
  private static final int BYTES_PER_MS = 500;

  /** Five seconds' worth: longer than a fetch's timeout, and than Vert.x waits for a pong. */
  private static final int BATCH_BYTES = 5_000 * BYTES_PER_MS;

  private final Vertx proxy = Vertx.vertx();
  private final NetClient proxyClient = proxy.createNetClient();
  private final AtomicLong carried = new AtomicLong();
  private final List<PeerHint> hints = new CopyOnWriteArrayList<>();
  private volatile boolean isCut;
  private volatile boolean isStalled;
  private volatile ReplicaFetchRequest lastFetch;
  private BusNode leader;
  private BusNode follower;
  private Context context;
  private LoopBus loop;

  @AfterEach
  void stop() {
    BusNode.await(proxy.close());
    follower.close();
    leader.close();
  }

  @Test
  @LongRun
  void shouldKeepASlowReplyAndPassControlRepliesMeanwhile() {
    // given
    start(BusNode.tls("1"), BusNode.tls("2"));

    // when
    Future<Long> fetched = fetch();
    BusNode.await(
        onLoop(
            () ->
                new MetadataFetchClient(loop)
                    .fetch(LEADER, ByteBuffer.allocate(1), loop.nowNanos() + 30 * SECOND)));

    // then
    assertThat(carried.get()).as("carried before the control reply").isLessThan(BATCH_BYTES);
    assertThat(BusNode.await(fetched)).isGreaterThan(BATCH_BYTES);
    assertThat(hints).as("closed connections").isEmpty();
    assertThat(follower.bus().traffic(LEADER).roundTripNanos()).isPositive();
  }

  @Test
  @LongRun
  void shouldGiveUpFetchAndConnectionWhenNothingArrives() {
    // given
    start(Map.of(), Map.of());
    Future<Long> fetched = fetch();

    // when
    isCut = true;

    // then
    assertThat(BusNode.await(fetched)).isZero();
    BusNode.until(() -> !hints.isEmpty());
  }

  @Test
  @LongRun
  void shouldDropADeadConnectionWithItsQueue() {
    // given
    start(Map.of(), Map.of());
    fetch();

    // when
    isStalled = true;
    leader
        .vertx()
        .setPeriodic(
            50,
            due -> {
              // The kernel's buffers can take whole replies, and only one is admitted at a time.
              if (hints.isEmpty()) {
                reply(lastFetch.replyTo(), batch(lastFetch));
              }
            });
    BusNode.until(this::holdsReplies);

    // then
    BusNode.until(() -> !hints.isEmpty() && !holdsReplies());
  }

  private boolean holdsReplies() {
    return leader
        .meters()
        .lines()
        .filter(line -> line.startsWith("millrace_bus_peer_inflight_bytes"))
        .anyMatch(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))) > 0);
  }

  @Test
  void shouldReadRecordsWhileAnyOneLoopIsBlocked() {
    // given
    start(Map.of(), Map.of("event.loops", "2"));
    Set<Long> arrived = ConcurrentHashMap.newKeySet();
    VertxInternal vertx = (VertxInternal) follower.vertx();
    List<EventLoop> loops = new ArrayList<>();
    vertx.nettyEventLoopGroup().forEach(each -> loops.add((EventLoop) each));
    for (int free = 0; free < 2; free++) {
      long round = free;
      CompletableFuture<Void> unblocked = new CompletableFuture<>();
      loops.get(1 - free).execute(unblocked::join);

      // when
      vertx
          .contextBuilder()
          .withEventLoop(loops.get(free))
          .build()
          .runOnContext(
              now -> {
                for (int shard = 0; shard < 4; shard++) {
                  Address<ReplyBatch> address =
                      Addresses.nodeLoop("2", 100 + (int) round, ReplyRoute.inSync(LEADER, shard));
                  follower.bus().consume(address, mail -> arrived.add(round));
                  leader
                      .vertx()
                      .runOnContext(
                          there -> reply(address, new ReplicaFetchReply(1, 0, List.of())));
                }
              });

      // then
      try {
        BusNode.until(() -> arrived.contains(round));
      } finally {
        unblocked.complete(null);
      }
    }
  }

  private void start(Map<String, String> ofLeader, Map<String, String> ofFollower) {
    leader = new BusNode(1, 1, List.of(), ofLeader);
    follower = new BusNode(2, 1, List.of(leader.discovery()), ofFollower);
    BusNode.until(() -> leader.node().reaches("2") && follower.node().reaches("1"));
    int port =
        BusNode.await(proxy.createNetServer().connectHandler(this::forward).listen(0, "127.0.0.1"))
            .actualPort();
    leader
        .node()
        .routes()
        .member(
            new MemberAttributes(
                Optional.empty(),
                Optional.of(new NodeId(2)),
                "dir-2",
                2,
                new HostPort("127.0.0.1", port)));
    leader.node().onHint(hints::add);
    leader
        .bus()
        .consume(
            Addresses.replicas(LEADER),
            fetch -> {
              lastFetch = fetch;
              reply(fetch.replyTo(), batch(fetch));
            });
    leader
        .bus()
        .consume(
            Addresses.metadataFetch(LEADER),
            fetch ->
                reply(
                    fetch.replyTo(),
                    new MetadataFetchReply(
                        fetch.correlationId(), ErrorCode.NONE, ByteBuffer.allocate(1))));
    context = follower.vertx().getOrCreateContext();
    BusLimits limits = BusLimits.of(BrokerSettings.of(Map.of()));
    loop =
        BusNode.await(
            onLoop(
                () ->
                    Future.succeededFuture(
                        LoopBus.open(
                            follower.vertx(), follower.bus(), TimeSource.SYSTEM, limits))));
  }

  private void forward(NetSocket from) {
    from.pause();
    proxyClient
        .connect(follower.busAddress().port(), "127.0.0.1")
        .onSuccess(
            to -> {
              to.handler(from::write);
              from.handler(
                  bytes -> {
                    if (isStalled) {
                      return;
                    }
                    if (isCut) {
                      from.resume();
                      return;
                    }
                    carried.addAndGet(bytes.length());
                    to.write(bytes);
                    proxy.setTimer(1 + bytes.length() / BYTES_PER_MS, due -> from.fetch(1));
                  });
              from.fetch(1);
            });
  }

  private void reply(Address<ReplyBatch> to, BusReply reply) {
    leader.bus().sender(to).send(new ReplyBatch(List.of(reply)));
  }

  private static ReplicaFetchReply batch(ReplicaFetchRequest fetch) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, BATCH_BYTES);
    builder.append(1, (byte[]) null, new byte[BATCH_BYTES], List.of());
    ReplicaFetchReply.Result result =
        new ReplicaFetchReply.Result(
            PARTITION,
            ErrorCode.NONE,
            "",
            1,
            0,
            1,
            0,
            -1,
            -1,
            Optional.of(BufferSlice.of(builder.build())));
    return new ReplicaFetchReply(fetch.correlationId(), 0, List.of(result));
  }

  /** Returns once the reply is arriving; the result is its size, or 0 if the fetch was given up. */
  private Future<Long> fetch() {
    Promise<Long> size = Promise.promise();
    ReplicaClient.Listener listener =
        new ReplicaClient.Listener() {
          @Override
          public void onPart(ReplicaFetchReply part) {
            size.complete(part.recordBytes());
            part.discard();
          }

          @Override
          public void onEnd() {
            size.tryComplete(0L);
          }
        };
    long now = loop.nowNanos();
    ReplicaClient.Question question =
        new ReplicaClient.Question(
            ReplyRoute.catchUp(LEADER),
            (id, replyTo) ->
                new ReplicaFetchRequest(
                    id,
                    replyTo,
                    new NodeId(2),
                    1,
                    1,
                    1,
                    now,
                    now + 4 * SECOND,
                    List.of(new ReplicaFetchRequest.Entry(PARTITION, 1, 0, 0, -1, 0))));
    context.runOnContext(there -> new ReplicaClient(loop).fetch(LEADER, question, listener));
    BusNode.until(() -> carried.get() > 100_000);
    return size.future();
  }

  private <T> Future<T> onLoop(Supplier<Future<T>> call) {
    return Future.future(result -> context.runOnContext(there -> call.get().onComplete(result)));
  }
}
