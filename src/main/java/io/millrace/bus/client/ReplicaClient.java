package io.millrace.bus.client;

import io.millrace.bus.LoopBus;
import io.millrace.bus.Sender;
import io.millrace.bus.request.Address;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.model.NodeId;
import io.millrace.model.ReplyRoute;
import io.millrace.model.status.PeerTraffic;
import java.util.HashMap;
import java.util.Map;

/**
 * A client that fetches from leaders on other nodes. A call gets one reply from each shard of the
 * leader, or several if it is idle, and ends when every entry is answered. It is given up after its
 * deadline, but not while its reply may be among the records that are still arriving.
 *
 * <p>Threading: belongs to the event loop of its {@link LoopBus}.
 */
public final class ReplicaClient {
  private static final long NANOS_PER_MS = 1_000_000;
  private static final long RECHECK_NANOS = 100 * NANOS_PER_MS;

  private final LoopBus loop;
  private final Map<NodeId, Sender<ReplicaFetchRequest>> senders = new HashMap<>();

  public ReplicaClient(LoopBus loop) {
    this.loop = loop;
  }

  /** A fetch, and the route of its replies. */
  public record Question(ReplyRoute route, Content content) {}

  /** The content of a fetch, which lacks only its correlation id and its reply address. */
  @FunctionalInterface
  public interface Content {
    /** Has no effect, and may be called more than once. */
    ReplicaFetchRequest toRequest(long correlationId, Address<ReplyBatch> replyTo);
  }

  /** The receiver of a fetch's replies. */
  public interface Listener {
    /** Called for each reply of a shard; the receiver releases its slices. */
    void onPart(ReplicaFetchReply part);

    /** Called exactly once at the end, whether every entry was answered or not. */
    void onEnd();
  }

  /** Sends a fetch; the listener is called on this loop, perhaps before this returns. */
  public void fetch(NodeId leader, Question question, Listener listener) {
    if (loop.isClosed()) {
      listener.onEnd();
      return;
    }
    Address<ReplyBatch> replyTo = loop.nodeAddress(question.route());
    // The id is known only once the call waits, which needs the request's deadline.
    ReplicaFetchRequest asked = question.content().toRequest(0, replyTo);
    Call call = new Call(question.route(), asked, listener, loop.bus().traffic(leader));
    call.correlationId = loop.await(call);
    ReplicaFetchRequest request = question.content().toRequest(call.correlationId, replyTo);
    Sender<ReplicaFetchRequest> sender =
        senders.computeIfAbsent(leader, node -> loop.bus().sender(Addresses.replicas(node)));
    if (!sender.send(request)) {
      senders.remove(leader);
      call.end();
    }
  }

  private final class Call implements LoopBus.Pending {
    private final ReplyRoute route;
    private final long timeoutNanos;
    private final PeerTraffic traffic;
    private final long sentNanos;
    private final Listener listener;
    private final ReplicaFetchProgress progress;
    private long deadlineNanos;
    private long correlationId;
    private boolean ended;

    Call(ReplyRoute route, ReplicaFetchRequest request, Listener listener, PeerTraffic traffic) {
      this.route = route;
      this.timeoutNanos = request.deadlineNanos() - request.waitUntilNanos();
      this.traffic = traffic;
      this.deadlineNanos = request.deadlineNanos();
      this.progress = new ReplicaFetchProgress(request);
      this.listener = listener;
      this.sentNanos = loop.nowNanos();
    }

    @Override
    public void onReply(BusReply reply) {
      if (ended || !(reply instanceof ReplicaFetchReply part) || !progress.isFor(part)) {
        reply.discard();
        return;
      }
      long heldNanos = part.heldMs() * NANOS_PER_MS;
      loop.bus().meters().onReplicaAnswer(Math.max(0, loop.nowNanos() - sentNanos - heldNanos));
      traffic.onAnswered(route, sentNanos);
      progress.onPart(part, loop.nowNanos());
      if (progress.deadlineNanos() - deadlineNanos > 0) {
        deadlineNanos = progress.deadlineNanos();
      }
      listener.onPart(part);
      if (progress.isComplete()) {
        end();
      }
    }

    private void end() {
      if (!ended) {
        ended = true;
        loop.forget(correlationId);
        listener.onEnd();
      }
    }

    @Override
    public long deadlineNanos() {
      return deadlineNanos;
    }

    @Override
    public boolean expires() {
      return !ended;
    }

    /** Ends the call unless records are still arriving; a later reply is discarded. */
    @Override
    public void onDeadline() {
      long now = loop.nowNanos();
      if (!loop.isClosed()
          && traffic.mayStillArrive(route, progress.deadlineNanos(), now - timeoutNanos)) {
        deadlineNanos = now + RECHECK_NANOS;
        loop.checkAt(deadlineNanos);
      } else {
        end();
      }
    }
  }
}
