package io.millrace.endpoint.session;

import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.client.SieveClient;
import io.millrace.bus.request.Address;
import io.millrace.bus.request.Caller;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.Scope;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.bus.request.SieveChange;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.millrace.verticle.Outbox;
import io.millrace.verticle.SievedReads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The way from feeds to the real sieves of a leader, on which a test delays and loses messages. */
public final class FakeSieves implements SieveClient {
  private static final Address<ReplyBatch> LOOP =
      new Address<>("loop", Scope.CLUSTER, ReplyBatch.class);

  /** The messages in both directions that have not arrived. A test may run them in any order. */
  public final List<Runnable> inFlight = new ArrayList<>();

  /** Decides for each message whether it is lost. The fetch of a lost one times out. */
  public BooleanSupplier loses = () -> false;

  /** The records that the leader has sent. */
  public long sentRecords;

  public final List<SieveChange> changes = new ArrayList<>();

  private final Map<Long, Consumer<ShardReply.Sieved>> calls = new HashMap<>();
  private final FakeBroker broker;
  private final SessionFixture clock;
  private SievedReads leader;
  private long nextId;

  public FakeSieves(SessionFixture clock) {
    this.broker = clock.broker;
    this.clock = clock;
    broker.sieves = this;
    restartLeader(Long.MAX_VALUE);
  }

  /** Replaces the leader's process by one without sieves, with so much room for them. */
  public void restartLeader(long maxHeapBytes) {
    if (leader != null) {
      leader.close();
    }
    List.copyOf(calls.keySet()).forEach(this::timeOut);
    leader =
        new SievedReads(
            broker,
            new Outbox((to, mail) -> mail.replies().forEach(one -> reply((ShardReply.Sieved) one))),
            clock.loop::after,
            clock.tasks::onWorker,
            clock,
            new AtomicLong(),
            () -> maxHeapBytes);
  }

  private void reply(ShardReply.Sieved reply) {
    if (loses.getAsBoolean()) {
      reply.discard();
      timeOut(reply.correlationId());
      return;
    }
    sentRecords +=
        reply.isSieved()
            ? reply.result().indexed().orElseThrow().records()
            : reply.result().slice().map(RecordSlice::offsetCount).orElse(0L);
    answer(reply);
  }

  private void timeOut(long id) {
    answer(ShardReply.Sieved.whole(id, ReadResult.failed(ErrorCode.REQUEST_TIMED_OUT, "lost")));
  }

  private void answer(ShardReply.Sieved reply) {
    inFlight.add(
        () -> {
          Consumer<ShardReply.Sieved> call = calls.remove(reply.correlationId());
          if (call == null) {
            reply.discard();
          } else {
            call.accept(reply);
          }
        });
  }

  @Override
  public void change(NodeId to, SieveChange change) {
    changes.add(change);
    if (!loses.getAsBoolean()) {
      inFlight.add(() -> leader.change(change));
    }
  }

  @Override
  public PartitionClient.Waiting fetch(
      NodeId to,
      FetchRequest.Entry entry,
      long sieveId,
      long version,
      long deadlineNanos,
      Consumer<ShardReply.Sieved> whenDone) {
    long id = nextId++;
    calls.put(id, whenDone);
    ShardRequest.SievedRead read =
        new ShardRequest.SievedRead(id, LOOP, List.of(entry), sieveId, version, 0, deadlineNanos);
    inFlight.add(
        () -> {
          if (loses.getAsBoolean()) {
            timeOut(id);
          } else if (calls.containsKey(id)) {
            leader.read(read);
          }
        });
    return () -> {
      calls.remove(id);
      inFlight.add(() -> leader.forget(Caller.of(read)));
    };
  }
}
