package io.millrace.bus.client;

import io.millrace.bus.LoopBus;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.bus.request.SieveChange;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.record.ReadResult;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The implementation of {@link SieveClient} on the event bus.
 *
 * <p>Threading: the loop of its {@link LoopBus}.
 */
final class BusSieveClient implements SieveClient {
  private final LoopBus loop;
  private final ShardPorts ports;
  private final Set<Call> calls = new LinkedHashSet<>();

  BusSieveClient(LoopBus loop, ShardPorts ports) {
    this.loop = loop;
    this.ports = ports;
  }

  private int portOf(NodeId node) {
    return ports.localCount() + node.value();
  }

  @Override
  public void change(NodeId leader, SieveChange change) {
    ShardPort port = ports.port(portOf(leader));
    // The reply to the next fetch shows whether it was lost.
    var _ =
        port.sender().send(new ShardRequest.ChangeSieve(0, port.replyTo(loop), change, 0, never()));
  }

  private long never() {
    return loop.nowNanos() + Long.MAX_VALUE / 2;
  }

  @Override
  public PartitionClient.Waiting fetch(
      NodeId leader,
      FetchRequest.Entry entry,
      long sieveId,
      long version,
      long deadlineNanos,
      Consumer<ShardReply.Sieved> whenDone) {
    long graceNanos = TimeUnit.MILLISECONDS.toNanos(loop.limits().readGraceMs());
    Call call = new Call(portOf(leader), entry.partition(), deadlineNanos + graceNanos, whenDone);
    calls.add(call);
    if (call.hasLeader()) {
      call.send(
          id ->
              new ShardRequest.SievedRead(
                  id,
                  call.replyTo(),
                  List.of(entry),
                  sieveId,
                  version,
                  ports.version(),
                  deadlineNanos));
    } else {
      call.onMoved();
    }
    return call;
  }

  /** Ends the fetches whose partitions have another leader now. */
  void onImage() {
    for (Call call : List.copyOf(calls)) {
      if (!call.hasLeader()) {
        call.stopWaiting();
        call.onMoved();
      }
    }
  }

  private final class Call extends ShardCall implements PartitionClient.Waiting {
    private final int portNumber;
    private final PartitionId partition;
    private final Consumer<ShardReply.Sieved> whenDone;

    Call(
        int portNumber,
        PartitionId partition,
        long deadlineNanos,
        Consumer<ShardReply.Sieved> whenDone) {
      super(BusSieveClient.this.loop, ports.port(portNumber), 0, deadlineNanos);
      this.portNumber = portNumber;
      this.partition = partition;
      this.whenDone = whenDone;
    }

    boolean hasLeader() {
      return ports.portOf(partition) == portNumber;
    }

    void onMoved() {
      refused(ErrorCode.NOT_LEADER_OR_FOLLOWER, "the partition has another leader");
    }

    void stopWaiting() {
      if (!isAnswered()) {
        var _ = port.sender().send(new ShardRequest.Forget(correlationId(), replyTo(), 0, never()));
        abandon();
      }
    }

    @Override
    public void cancel() {
      if (calls.remove(this)) {
        stopWaiting();
      }
    }

    @Override
    void replied(BusReply reply) {
      end();
      calls.remove(this);
      whenDone.accept((ShardReply.Sieved) reply);
    }

    @Override
    void timedOut() {
      stopWaiting();
      refused(ErrorCode.REQUEST_TIMED_OUT, "the partition's leader did not answer in time");
    }

    @Override
    void refused(ErrorCode error, String reason) {
      if (calls.remove(this)) {
        whenDone.accept(ShardReply.Sieved.whole(0, ReadResult.failed(error, reason)));
      }
    }
  }
}
