package io.millrace.model.memory;

import io.millrace.model.Metrics;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SettingValues;
import io.millrace.model.limit.StateMemory;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * The division of a node's memory among its {@link Budget}s. The owner of a budget counts its use,
 * registers that here, and asks for its limit before it grows.
 *
 * <p>Each budget has a ceiling. The lasting ones also have a minimum, and stop at one total. That
 * is the least with which each of them alone reaches its default ceiling:
 *
 * <pre>
 *   limit = total - sum of max(used, minimum) of the others
 *   minimum &lt;= limit &lt;= ceiling
 * </pre>
 *
 * <p>A limit can be below the use, since owners do not ask before they load or replicate.
 *
 * <p>Threading: any thread, without a lock. Owners that ask at the same time can exceed the total
 * by one request each.
 */
public final class MemoryPlan {
  /** The heap of an idle node of a cluster. */
  private static final long IDLE_BYTES = 32L << 20;

  private static final long SMALL_HEAP_BYTES = 256L << 20;
  private static final long MIN_BUFFER_BYTES = 32L << 20;
  private static final Budget[] ALL = Budget.values();
  private static final Budget[] SHARING =
      Arrays.stream(ALL).filter(MemoryPlan::sharesTotal).toArray(Budget[]::new);

  private final long heapBytes;
  private final long directBytes;
  private final Map<Budget, Part> parts = new EnumMap<>(Budget.class);
  private final long allMinimumsBytes;
  private final long totalBytes;

  private final WorkMemory work;
  private volatile Runnable shrinkCache = () -> {};

  /** The figures of one budget at one moment. */
  public record Usage(Budget budget, long usedBytes, long limitBytes, long ceilingBytes) {}

  private static final class Part {
    private final boolean isGiven;
    private final long ceilingBytes;
    private final long minimumBytes;
    private volatile LongSupplier usedBytes = () -> 0;

    Part(boolean isGiven, long ceilingBytes, long minimumBytes) {
      this.isGiven = isGiven;
      this.ceilingBytes = ceilingBytes;
      this.minimumBytes = Math.min(ceilingBytes, minimumBytes);
    }
  }

  public MemoryPlan(SettingValues settings, long heapBytes, long directBytes) {
    this(settings, heapBytes, directBytes, TimeSource.SYSTEM);
  }

  public MemoryPlan(SettingValues settings, long heapBytes, long directBytes, TimeSource time) {
    this.work = new WorkMemory(this::workLimitBytes, time);
    this.heapBytes = heapBytes;
    this.directBytes = directBytes;
    for (Budget budget : ALL) {
      long given = budget.setting().map(one -> settings.get(one).longValue()).orElse(0L);
      long ceilingBytes = given > 0 ? given : defaultCeilingBytes(budget);
      parts.put(budget, new Part(given > 0, ceilingBytes, defaultMinimumBytes(budget)));
    }
    this.allMinimumsBytes = Arrays.stream(SHARING).mapToLong(this::minimumBytes).sum();
    this.totalBytes =
        Arrays.stream(SHARING)
            .mapToLong(budget -> defaultCeilingBytes(budget) + minimumsBeside(budget))
            .max()
            .orElseThrow();
    register(Budget.WORK, work::usedBytes);
  }

  /** The plan for the heap of this process; a node makes one for all its parts. */
  public static MemoryPlan ofProcess(SettingValues settings, long directBytes) {
    return new MemoryPlan(settings, Runtime.getRuntime().maxMemory(), directBytes);
  }

  /** The same for a part that runs without a node, and so shares the plan with no other. */
  public static MemoryPlan ofProcess(SettingValues settings) {
    return ofProcess(settings, 0);
  }

  private long defaultCeilingBytes(Budget budget) {
    return switch (budget) {
      case STATE -> heapBytes / 2;
      // Two thirds are the serial collector's room for lasting objects.
      case SOCKETS -> Math.max(heapBytes / 8, heapBytes / 3 * 2 - IDLE_BYTES);
      case SCHEMAS, KEY_INDEXES, WORK -> heapBytes / 4;
      case TABLES, PRODUCERS, MESSAGE_IDS -> heapBytes / 8;
      case SIEVES -> heapBytes / 16;
      case WRITES -> Math.max(MIN_BUFFER_BYTES, heapBytes / 8);
      case COMPACTION -> MIN_BUFFER_BYTES + Math.max(0, heapBytes - SMALL_HEAP_BYTES) / 5;
      case REQUESTS, RESPONSES -> Math.max(MIN_BUFFER_BYTES, directBytes / 4);
    };
  }

  private long defaultMinimumBytes(Budget budget) {
    return switch (budget) {
      case SOCKETS, WORK -> heapBytes / 8;
      case STATE -> heapBytes / 16;
      case TABLES, PRODUCERS, MESSAGE_IDS, SCHEMAS -> heapBytes / 128;
      default -> 0;
    };
  }

  private static boolean sharesTotal(Budget budget) {
    return budget.kind() == Budget.Kind.LASTING || budget.kind() == Budget.Kind.CACHE;
  }

  private Part part(Budget budget) {
    return Objects.requireNonNull(parts.get(budget));
  }

  private long minimumsBeside(Budget budget) {
    return allMinimumsBytes - minimumBytes(budget);
  }

  /**
   * Registers the owner of a budget.
   *
   * @param usedBytes is called on any thread, and takes no lock
   */
  public void register(Budget budget, LongSupplier usedBytes) {
    part(budget).usedBytes = usedBytes;
  }

  /**
   * Registers the owner of {@link Budget#SCHEMAS}.
   *
   * @param shrink is called on any thread while the cache is above its limit
   */
  public void registerCache(LongSupplier usedBytes, Runnable shrink) {
    register(Budget.SCHEMAS, usedBytes);
    shrinkCache = shrink;
  }

  /** Creates and registers the owner of {@link Budget#STATE}, whose package cannot know a plan. */
  public StateMemory newStateMemory() {
    StateMemory state = new StateMemory(ceilingBytes(Budget.STATE), () -> limitBytes(Budget.STATE));
    register(Budget.STATE, state::usedBytes);
    register(Budget.KEY_INDEXES, () -> state.bytes(StateMemory.Kind.KEYS));
    return state;
  }

  /** The owner of {@link Budget#WORK}. */
  public WorkMemory work() {
    return work;
  }

  public long heapBytes() {
    return heapBytes;
  }

  /** The most that a budget holds if it is used alone. */
  public long ceilingBytes(Budget budget) {
    return part(budget).ceilingBytes;
  }

  /** The size that the other budgets cannot take. */
  public long minimumBytes(Budget budget) {
    return part(budget).minimumBytes;
  }

  /** The size at which the lasting budgets stop together. */
  public long totalBytes() {
    return totalBytes;
  }

  public long usedBytes(Budget budget) {
    return part(budget).usedBytes.getAsLong();
  }

  /** The size to which a budget may grow now. */
  public long limitBytes(Budget budget) {
    if (budget == Budget.WORK) {
      return workLimitBytes();
    } else if (budget.kind() == Budget.Kind.LASTING && isCacheTooLarge()) {
      shrinkCache.run();
    }
    return sharesTotal(budget) ? sharedLimitBytes(budget) : ceilingBytes(budget);
  }

  /** The pool's minimum is outside the total. Beyond that, it borrows what is unused. */
  private long workLimitBytes() {
    long unusedBytes = totalBytes;
    for (Budget budget : SHARING) {
      unusedBytes -= usedBytes(budget);
    }
    return Math.min(
        ceilingBytes(Budget.WORK), minimumBytes(Budget.WORK) + Math.max(0, unusedBytes));
  }

  private boolean isCacheTooLarge() {
    long usedBytes = usedBytes(Budget.SCHEMAS);
    return usedBytes > minimumBytes(Budget.SCHEMAS) && usedBytes > sharedLimitBytes(Budget.SCHEMAS);
  }

  private long sharedLimitBytes(Budget budget) {
    long othersBytes = 0;
    long aboveMinimumsBytes = 0;
    for (Budget other : SHARING) {
      if (other != budget && other.kind() == Budget.Kind.LASTING) {
        long usedBytes = usedBytes(other);
        othersBytes += usedBytes;
        aboveMinimumsBytes += Math.max(0, usedBytes - minimumBytes(other));
      }
    }
    long mostBytes = ceilingBytes(budget);
    // A ceiling that was set above the total holds for a budget that is used alone.
    long roomBytes = Math.max(totalBytes - minimumsBeside(budget), mostBytes) - aboveMinimumsBytes;
    if (budget == Budget.SOCKETS && !part(budget).isGiven) {
      // A crowd takes all that it gets, and must leave room for new groups and producers.
      mostBytes -= othersBytes;
    }
    return Math.max(minimumBytes(budget), Math.min(mostBytes, roomBytes));
  }

  /** The figures of all budgets. */
  public List<Usage> usages() {
    return Arrays.stream(ALL)
        .map(one -> new Usage(one, usedBytes(one), limitBytes(one), ceilingBytes(one)))
        .toList();
  }

  /** Registers the gauges of all budgets. */
  public void measure(Metrics metrics) {
    for (Budget budget : ALL) {
      metrics.gauge(
          "millrace.memory.used.bytes",
          "Estimated memory in use, by budget.",
          () -> usedBytes(budget),
          "budget",
          budget.toString());
      metrics.gauge(
          "millrace.memory.limit.bytes",
          "Size to which each budget may grow now.",
          () -> limitBytes(budget),
          "budget",
          budget.toString());
    }
    metrics.gauge(
        "millrace.memory.lasting.limit.bytes",
        "Size at which the lasting budgets stop together.",
        this::totalBytes);
    metrics.gauge(
        "millrace.memory.waiting",
        "Scans, reads and messages that wait for working memory.",
        work::waiting);
  }
}
