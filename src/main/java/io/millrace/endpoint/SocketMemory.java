package io.millrace.endpoint;

import io.millrace.model.ErrorCode;
import io.millrace.model.Metrics;
import io.millrace.model.StreamException;
import io.millrace.model.memory.Budget;
import io.millrace.model.memory.MemoryPlan;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The node's budget of heap for connections, their tickets, subscriptions, filters and cursors
 * ({@code socket.memory.bytes}). Their owners count them by estimates, which {@code SocketHeapRun}
 * compares with the real heap. A full node refuses newcomers, and keeps serving the others.
 *
 * <p>Threading: any thread. Loops that ask at the same time can exceed a limit by one subscription
 * each.
 */
public final class SocketMemory {
  /** The heap of a connection without TLS or a subscription. */
  static final int CONNECTION_BYTES = 4_800;

  /** The time after which a client that was refused over HTTP should come back. */
  public static final int RETRY_SECONDS = 5;

  /** The things that a full node refuses, each from a percentage of the budget. */
  public enum Use {
    /**
     * A load balancer's check. It fails a little earlier, or it would pass whenever a refused page
     * has just left.
     */
    PROBE(97),
    /** A WebSocket or an event stream. */
    PAGE(100),
    /** A further subscription of a client that is connected. */
    SUBSCRIPTION(105),
    /** A connection to the TCP or Kafka listener, such as that of a command or a producer. */
    CLIENT(112),
    /**
     * Any connection. The last room is for HTTP, since a node that fails its health checks is
     * killed.
     */
    CONNECTION(115);

    private final int percent;

    Use(int percent) {
      this.percent = percent;
    }
  }

  private final MemoryPlan plan;
  private final AtomicLong usedBytes = new AtomicLong();

  /**
   * The use when it was last seen within the limit. Growing state can push the limit below it,
   * which must not take the room for connections.
   */
  private volatile long admittedBytes;

  public SocketMemory(MemoryPlan plan) {
    this.plan = plan;
    plan.register(Budget.SOCKETS, usedBytes::get);
  }

  public long limitBytes() {
    return plan.limitBytes(Budget.SOCKETS);
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  /** Counts memory; a negative size releases it. */
  public void add(long sizeBytes) {
    usedBytes.addAndGet(sizeBytes);
  }

  public boolean hasRoomFor(Use use) {
    long used = usedBytes();
    long limit = limitBytes();
    if (used < limit) {
      admittedBytes = used;
    }
    boolean isConnection = use == Use.CLIENT || use == Use.CONNECTION;
    return used * 100 / use.percent < (isConnection ? Math.max(limit, admittedBytes) : limit);
  }

  /** Whether so little is left that other nodes should send it no clients. */
  public boolean isNearLimit() {
    return usedBytes() >= limitBytes() / 10 * 9;
  }

  /** The retriable error for a client that finds no room. */
  public StreamException refusal() {
    return new StreamException(
        ErrorCode.THROTTLED,
        "this node has no memory for more sockets (socket.memory.bytes); connect to another node, or try again later");
  }

  public void measure(Metrics metrics) {
    metrics.gauge(
        "millrace.socket.memory.used.bytes",
        "Estimated heap of connections and their subscriptions.",
        this::usedBytes);
    metrics.gauge(
        "millrace.socket.memory.limit.bytes",
        "Heap of sockets from which the node refuses new ones.",
        this::limitBytes);
  }
}
