package io.millrace.log.segment;

import com.sun.management.OperatingSystemMXBean;
import io.millrace.model.config.LogSettings;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The limit of hot data: the newest bytes that all logs of this node have appended together, since
 * the page cache keeps data in that order. A log stores the value of a shared clock with each
 * append, which counts the bytes of all logs, and later compares it to decide whether the data is
 * still hot.
 *
 * <p>Threading: any thread.
 */
public final class HotMemory {
  private static final int SHARE_OF_MEMORY = 4;

  private static final int MOST_RINGS = 8;

  private final long budgetBytes;
  private final List<TailRing> rings;
  private final AtomicInteger logs = new AtomicInteger();
  private final AtomicLong clock = new AtomicLong();

  /**
   * @param budgetBytes how many of the newest bytes are hot; 0 for none
   */
  public HotMemory(long budgetBytes) {
    this(budgetBytes, LogSettings.LOG_TAIL_BYTES.defaultValue());
  }

  /**
   * @param ringBytes the size of each {@link TailRing}
   */
  HotMemory(long budgetBytes, int ringBytes) {
    if (budgetBytes < 0) {
      throw new IllegalArgumentException("hot bytes must not be negative, found " + budgetBytes);
    }
    this.budgetBytes = budgetBytes;
    this.rings =
        Stream.generate(() -> new TailRing(ringBytes))
            .limit(Math.min(MOST_RINGS, Runtime.getRuntime().availableProcessors()))
            .toList();
  }

  /**
   * A limit of a quarter of the memory available to this process, which the page cache can be
   * expected to hold.
   */
  static HotMemory ofMachine(int ringBytes) {
    OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    return new HotMemory(system.getTotalMemorySize() / SHARE_OF_MEMORY, ringBytes);
  }

  /** The ring for a log that is opened; there are several, since each has a lock. */
  TailRing nextRing() {
    return rings.get(Math.floorMod(logs.getAndIncrement(), rings.size()));
  }

  /** Whether hot reads are disabled. */
  boolean isDisabled() {
    return budgetBytes == 0;
  }

  /** Adds the bytes of an append; returns the clock at the first of them. */
  long appended(int sizeBytes) {
    return clock.getAndAdd(sizeBytes);
  }

  /** The clock from which on data is hot. */
  long hotFrom() {
    return clock.get() - budgetBytes;
  }
}
