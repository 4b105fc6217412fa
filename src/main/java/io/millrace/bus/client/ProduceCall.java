package io.millrace.bus.client;

import io.millrace.bus.HeldReplies;
import io.millrace.bus.LoopBus;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.ProduceReply;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.Acks;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A pending produce request, split over the shards of its partitions. */
final class ProduceCall {
  private static final long HANDOVER_REPLY_NANOS = 500_000_000;

  private final ProduceRequest request;
  private final ShardPorts ports;
  private final List<ShardSplit<ProduceRequest.Entry>> splits;
  private final GatheredResults<BatchResult> results;
  private final List<Part> remote = new ArrayList<>();
  private @Nullable Consumer<ProduceReply> whenDone;
  private @Nullable Set<ProduceCall> waitingCalls;

  ProduceCall(ProduceRequest request, ShardPorts ports, Consumer<ProduceReply> whenDone) {
    this.request = request;
    this.ports = ports;
    this.splits = ShardSplit.of(request.entries(), ProduceRequest.Entry::partition, ports);
    this.results = new GatheredResults<>(request.entries().size(), splits.size());
    this.whenDone = whenDone;
  }

  /**
   * Sends the parts of the request.
   *
   * @param waiting the set that holds this call while it waits for a reply of another node
   */
  void start(LoopBus loop, Set<ProduceCall> waiting) {
    if (request.entries().isEmpty()) {
      answer(List.of());
      return;
    }
    HeldReplies.Group group = splits.size() > 1 ? new HeldReplies.Group() : null;
    for (ShardSplit<ProduceRequest.Entry> split : splits) {
      Part part = new Part(loop, ports.port(split.port()), split);
      if (part.port.remote()) {
        remote.add(part);
      }
      part.send(group);
    }
    if (whenDone != null && !remote.isEmpty()) {
      waiting.add(this);
      waitingCalls = waiting;
    }
  }

  /**
   * Called for a new image: ends the parts for partitions with a new leader, since the old one may
   * never reply. One that has handed over is about to, and knows what it has written.
   */
  void onImage() {
    for (Part part : List.copyOf(remote)) {
      part.onImage();
    }
  }

  private void gather(ShardSplit<ProduceRequest.Entry> split, List<BatchResult> part) {
    if (results.add(split, part)) {
      answer(results.all());
    }
  }

  private void answer(List<BatchResult> all) {
    Consumer<ProduceReply> callback = whenDone;
    whenDone = null;
    if (waitingCalls != null) {
      waitingCalls.remove(this);
    }
    if (callback != null) {
      callback.accept(new ProduceReply(all));
    }
  }

  /**
   * The result after a timeout: if the buffer could be cancelled, nothing was written; if a shard
   * has taken it, the outcome is unknown.
   */
  static BatchResult giveUp(ProduceRequest.Entry entry) {
    return entry.batch().cancel()
        ? BatchResult.failed(
            ErrorCode.REQUEST_TIMED_OUT,
            "the log shard did not take the batch before the deadline; nothing was written")
        : BatchResult.failed(ErrorCode.UNKNOWN_OUTCOME, ErrorCode.UNKNOWN_OUTCOME.sentence());
  }

  static long sizeBytes(ShardSplit<ProduceRequest.Entry> split) {
    long sum = 0;
    for (ProduceRequest.Entry entry : split.entries()) {
      sum += entry.batch().sizeBytes();
    }
    return sum;
  }

  private final class Part extends ShardCall {
    private final ShardSplit<ProduceRequest.Entry> split;
    private boolean hasNewLeader;

    Part(LoopBus loop, ShardPort port, ShardSplit<ProduceRequest.Entry> split) {
      super(loop, port, sizeBytes(split), request.deadlineNanos());
      this.split = split;
    }

    void send(HeldReplies.@Nullable Group group) {
      send(
          group,
          id ->
              new ShardRequest.Append(
                  id,
                  replyTo(),
                  request.acks(),
                  split.entries(),
                  request.imageVersion(),
                  request.deadlineNanos()));
    }

    @Override
    boolean tryAdmit(long requestBytes) {
      return request.acks() == Acks.NONE
          ? port.admission().tryTakeBeyondLimits(requestBytes)
          : super.tryAdmit(requestBytes);
    }

    @Override
    void replied(BusReply reply) {
      end();
      gather(split, ((ShardReply.Appended) reply).results());
    }

    @Override
    void timedOut() {
      abandon();
      if (hasNewLeader) {
        lost(true);
      } else {
        gather(split, split.entries().stream().map(ProduceCall::giveUp).toList());
      }
    }

    @Override
    void refused(ErrorCode error, String reason) {
      split.entries().forEach(entry -> entry.batch().cancel());
      gather(split, split.entries().stream().map(e -> BatchResult.failed(error, reason)).toList());
    }

    @Override
    void lost(boolean mayHaveLeft) {
      gather(split, split.entries().stream().map(Part::broken).toList());
    }

    void onImage() {
      boolean moved =
          split.entries().stream().anyMatch(e -> ports.portOf(e.partition()) != split.port());
      if (!moved || isAnswered()) {
        return;
      }
      long graceNanos = loop.nowNanos() + HANDOVER_REPLY_NANOS;
      if (port.isFenced().getAsBoolean()) {
        abandon();
        lost(true);
      } else if (graceNanos - deadlineNanos() < 0) {
        hasNewLeader = true;
        moveDeadline(graceNanos);
      }
    }

    private static BatchResult broken(ProduceRequest.Entry entry) {
      return entry.batch().cancel() || entry.batch().isCancelled()
          ? BatchResult.failed(
              ErrorCode.NOT_LEADER_OR_FOLLOWER,
              "the batch did not reach the partition's leader; retry")
          : BatchResult.failed(ErrorCode.UNKNOWN_OUTCOME, ErrorCode.UNKNOWN_OUTCOME.sentence());
    }
  }
}
