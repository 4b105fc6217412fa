package io.millrace.model.limit;

import io.millrace.model.ErrorCode;
import io.millrace.model.Metrics;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The budget for the state that clients can grow and that stays on the heap ({@code
 * state.memory.bytes}). The owners of the state count it by their estimates, and ask before they
 * let it grow. Nothing is asked for a load, a deletion, or an update that needs no more memory.
 *
 * <p>One node may have to load everything after a failure. So what the coordinators of other nodes
 * hold counts too, and the limit is the smallest of all nodes.
 *
 * <p>Threading: any thread. Threads that ask at the same time can exceed the limit by one request
 * each.
 */
public final class StateMemory {
  private static final Logger LOG = LoggerFactory.getLogger(StateMemory.class);
  private static final int STRING_BYTES = 48;
  private static final int LATIN_1 = 0xFF;
  private static final long UNLIMITED_BYTES = Long.MAX_VALUE;

  private final long ceilingBytes;
  private final LongSupplier ownLimitBytes;
  private final Map<Kind, AtomicLong> bytesByKind = new EnumMap<>(Kind.class);
  private final AtomicInteger loading = new AtomicInteger();
  private final AtomicLong grownWhileLoadingBytes = new AtomicLong();
  private volatile long otherBytes;
  private volatile long smallestLimitBytes = Long.MAX_VALUE;
  private volatile boolean hasWarned;

  /** A kind of state. */
  public enum Kind {
    /** Topics and partitions, as if this node had a replica of each. */
    TOPICS,
    /** Users, ACLs, quotas and the settings of groups and brokers. */
    SETTINGS,
    SCHEMAS,
    /** The groups of this node's coordinators, with their members and offsets. */
    GROUPS,
    /** The transactional ids of this node's coordinators. */
    TRANSACTIONS,
    /** The state of queues in this node's coordinators and in the partitions that it leads. */
    QUEUES,

    /** The key indexes of this node's replicas. */
    KEYS;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The reason why state may not grow. */
  public record Refusal(ErrorCode error, String reason) {}

  /** A budget of a fixed size, apart from any node's plan; 0 for no limit. */
  public StateMemory(long limitBytes) {
    this(limitBytes > 0 ? limitBytes : UNLIMITED_BYTES, () -> UNLIMITED_BYTES);
  }

  /**
   * @param ceilingBytes {@code state.memory.bytes}
   * @param roomBytes returns what the node's other budgets leave for state
   */
  public StateMemory(long ceilingBytes, LongSupplier roomBytes) {
    this.ceilingBytes = ceilingBytes;
    this.ownLimitBytes = () -> Math.min(ceilingBytes, roomBytes.getAsLong());
    for (Kind kind : Kind.values()) {
      bytesByKind.put(kind, new AtomicLong());
    }
  }

  /** The heap that a text takes. */
  public static long bytesOf(String text) {
    for (int at = 0; at < text.length(); at++) {
      if (text.charAt(at) > LATIN_1) {
        return STRING_BYTES + 2L * text.length();
      }
    }
    return STRING_BYTES + (long) text.length();
  }

  /** Why something new, such as a topic or a group, may not be added; null if it may. */
  public @Nullable Refusal refuseNew(Kind kind, long sizeBytes) {
    long usedBytes = usedBytes();
    if (sizeBytes > 0 && usedBytes + sizeBytes > limitBytes()) {
      return full(kind, sizeBytes);
    }
    if (hasWarned && !isNearLimit()) {
      hasWarned = false;
    }
    return refuseWhileLoading(kind, sizeBytes);
  }

  /**
   * Why something that exists may not grow, such as a group by a member; null if it may. So that
   * running applications go on at the limit, this has another tenth of it, and a kind that takes
   * less than a tenth is never refused, even on a node that was started far above its limit.
   */
  public @Nullable Refusal refuseGrowth(Kind kind, long sizeBytes) {
    long limitBytes = limitBytes();
    long tenthBytes = limitBytes / 10;
    if (sizeBytes <= 0 || bytes(kind) + sizeBytes <= tenthBytes) {
      return null;
    }
    return usedBytes() + sizeBytes - tenthBytes > limitBytes ? full(kind, sizeBytes) : null;
  }

  /**
   * Whether a kind that has a limit of its own has reached that one, or may not grow within the
   * budget.
   */
  public boolean isFull(Kind kind, long ownLimitBytesOfKind) {
    long limitBytes = limitBytes();
    return bytes(kind) >= ownLimitBytesOfKind
        || (bytes(kind) > limitBytes / 10 && usedBytes() >= limitBytes);
  }

  /**
   * Whether a kind may take so many more bytes: within the budget, or as long as it takes less than
   * a tenth of it.
   */
  public boolean hasRoom(Kind kind, long sizeBytes) {
    long limitBytes = limitBytes();
    return bytes(kind) + sizeBytes <= limitBytes / 10 || usedBytes() + sizeBytes <= limitBytes;
  }

  /** Whether this is so little that each coordinator may have it for open transactions. */
  public boolean isSlight(long sizeBytes) {
    return sizeBytes <= limitBytes() / 1_000;
  }

  /** The total is not known while coordinators load, so theirs grows by a hundredth at most. */
  private @Nullable Refusal refuseWhileLoading(Kind kind, long sizeBytes) {
    boolean isCoordinated = kind == Kind.GROUPS || kind == Kind.TRANSACTIONS || kind == Kind.QUEUES;
    if (sizeBytes <= 0
        || !isCoordinated
        || loading.get() == 0
        || grownWhileLoadingBytes.addAndGet(sizeBytes) <= limitBytes() / 100) {
      return null;
    }
    return new Refusal(
        ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "other coordinators are loading; retry shortly");
  }

  private Refusal full(Kind kind, long sizeBytes) {
    long limitBytes = limitBytes();
    String reason =
        String.format(
            "no memory for %s more bytes of %s: the cluster's state takes %s bytes, and"
                + " state.memory.bytes of its smallest node%s is %s; delete topics, groups or schemas"
                + " that are not needed, or raise the heap, of which it is half by default",
            sizeBytes,
            kind,
            usedBytes(),
            limitBytes < ceilingBytes ? ", less what its other budgets take," : "",
            limitBytes);
    if (!hasWarned) {
      hasWarned = true;
      // Most answers of Kafka's coordinators have no room for a reason.
      LOG.warn("refusing requests with POLICY_VIOLATION: {}", reason);
    }
    return new Refusal(ErrorCode.POLICY_VIOLATION, reason);
  }

  /** Sets the size of a kind that has one owner. */
  public void set(Kind kind, long sizeBytes) {
    counter(kind).set(sizeBytes);
  }

  /** Opens the account of a coordinator that begins to load. */
  public Account open(Kind kind) {
    if (loading.getAndIncrement() == 0) {
      grownWhileLoadingBytes.set(0);
    }
    return new Account(kind);
  }

  /** One coordinator's part of a kind. For one thread at a time. */
  public final class Account {
    private final Kind kind;
    private long countedBytes;
    private boolean isLoading = true;
    private boolean isClosed;

    private Account(Kind kind) {
      this.kind = kind;
    }

    public void set(long sizeBytes) {
      if (!isClosed && sizeBytes != countedBytes) {
        counter(kind).addAndGet(sizeBytes - countedBytes);
        countedBytes = sizeBytes;
      }
    }

    /** Called when all of the coordinator's state is counted. */
    public void loaded() {
      if (isLoading) {
        isLoading = false;
        loading.decrementAndGet();
      }
    }

    /** Releases the memory for good. */
    public void close() {
      set(0);
      loaded();
      isClosed = true;
    }
  }

  /**
   * Sets the figures of the cluster.
   *
   * @param coordinatedByOthersBytes the sum of {@link #coordinatedBytes} of all other nodes
   * @param smallestLimitBytes the least {@link #ownLimitBytes} of all nodes; 0 if unknown
   */
  public void setCluster(long coordinatedByOthersBytes, long smallestLimitBytes) {
    otherBytes = coordinatedByOthersBytes;
    this.smallestLimitBytes = smallestLimitBytes > 0 ? smallestLimitBytes : Long.MAX_VALUE;
  }

  /** The size of a kind on this node. */
  public long bytes(Kind kind) {
    return counter(kind).get();
  }

  private AtomicLong counter(Kind kind) {
    return Objects.requireNonNull(bytesByKind.get(kind));
  }

  /** The state of this node's coordinators, which other nodes do not have. */
  public long coordinatedBytes() {
    return bytes(Kind.GROUPS) + bytes(Kind.TRANSACTIONS) + bytes(Kind.QUEUES);
  }

  /** The state of the coordinators of all other nodes. */
  public long otherBytes() {
    return otherBytes;
  }

  /** The state of the whole cluster. */
  public long usedBytes() {
    return bytes(Kind.TOPICS)
        + bytes(Kind.SETTINGS)
        + bytes(Kind.SCHEMAS)
        + bytes(Kind.KEYS)
        + coordinatedBytes()
        + otherBytes;
  }

  /** The limit of this node if its other budgets are empty. */
  public long ceilingBytes() {
    return ceilingBytes;
  }

  /** The present limit of this node. */
  public long ownLimitBytes() {
    return ownLimitBytes.getAsLong();
  }

  /** The limit of the cluster. */
  public long limitBytes() {
    return Math.min(ownLimitBytes(), smallestLimitBytes);
  }

  /** Whether less than a fifth of the budget is left. */
  public boolean isNearLimit() {
    long limitBytes = limitBytes();
    return usedBytes() > limitBytes - limitBytes / 5;
  }

  /**
   * This node's part of the bytes that unused groups are to release, so that a quarter of the
   * budget stays free. It is 0 if they take too little to make a difference.
   */
  public long groupBytesToRelease() {
    long limitBytes = limitBytes();
    long excessBytes = usedBytes() - (limitBytes - limitBytes / 4);
    long groupBytes = bytes(Kind.GROUPS);
    return excessBytes <= 0 || isSlight(groupBytes)
        ? 0
        : (long) Math.ceil((double) excessBytes * groupBytes / (groupBytes + otherBytes));
  }

  /** Registers the gauges. */
  public void measure(Metrics metrics) {
    for (Kind kind : Kind.values()) {
      metrics.gauge(
          "millrace.state.memory.bytes",
          "Estimated heap of the state on this node, by its kind.",
          () -> bytes(kind),
          "kind",
          kind.toString());
    }
    metrics.gauge(
        "millrace.state.memory.used.bytes",
        "Estimated heap of the cluster's state, if one node had all of it.",
        this::usedBytes);
    metrics.gauge(
        "millrace.state.memory.limit.bytes",
        "The smallest state.memory.bytes of all nodes; beyond it new state is rejected.",
        this::limitBytes);
  }
}
