package io.millrace.model.system;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The limit on this process's open files, and its division. Logs reserve the files that they can
 * need, up to half of all, and connections get the rest. If partitions are added while connections
 * hold more than half, logs keep fewer files open for appends.
 *
 * <p>Threading: thread-safe.
 */
public final class OpenFiles {
  private static final long FEW = 4_096;

  /** A replica's active segment, one that is being synced, and two files that are being read. */
  private static final long FILES_PER_REPLICA = 4;

  private static final OpenFiles OF_PROCESS = new OpenFiles(readLimit());

  private final long limit;
  private final AtomicInteger connections = new AtomicInteger();

  /**
   * @param limit the process's own ({@code ulimit -n}), which the JVM raises to the hard limit
   */
  public OpenFiles(long limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("invalid limit of open files: " + limit);
    }
    this.limit = limit;
  }

  public long limit() {
    return limit;
  }

  public static OpenFiles ofProcess() {
    return OF_PROCESS;
  }

  private static long readLimit() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
            && system.getMaxFileDescriptorCount() > 0
        ? system.getMaxFileDescriptorCount()
        : Integer.MAX_VALUE;
  }

  /** A warning for the operator if the limit is too low for many clients or partitions. */
  public Optional<String> warning() {
    return limit >= FEW
        ? Optional.empty()
        : Optional.of(
            String.format(
                "this process can have at most %s open files (ulimit -n), which allows %s client"
                    + " connections and %s partitions written to at the same time without slowing"
                    + " down; raise the limit to %s or more",
                limit, forConnections(0), forAppending(), FEW));
  }

  /** The most connections of a node with so many replicas. */
  public int forConnections(int replicas) {
    // For other nodes, the object store, reads of old segments, and partitions that are yet to
    // come.
    long spare = Math.max(FEW / 2, limit / 5);
    return bounded(limit - Math.min(limit / 2, spare + FILES_PER_REPLICA * replicas));
  }

  /** Counts opened connections, or closed ones if the number is negative. */
  public void addConnections(int count) {
    connections.addAndGet(count);
  }

  /**
   * The number of files that logs may keep open for appends now. As many remain for reads and
   * maintenance.
   */
  public int forAppending() {
    return bounded(Math.min(limit / 4, (limit - connections.get()) / 2));
  }

  private static int bounded(long files) {
    return (int) Math.max(1, Math.min(Integer.MAX_VALUE, files));
  }
}
