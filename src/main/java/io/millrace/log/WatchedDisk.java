package io.millrace.log;

import io.millrace.model.TimeSource;
import io.millrace.model.status.DiskLatency;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A disk that measures its own latency. It sees a call that never returns, because each thread
 * notes when its present call began. A write takes no lock for that.
 *
 * <p>Threading: safe from any thread.
 */
public final class WatchedDisk extends ForwardingDisk {
  private static final String PROBE_FILE = "disk-probe";
  private static final long IDLE = Long.MIN_VALUE;
  private static final int SAMPLES = 5;
  private static final int MIN_SAMPLES = 3;
  private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final TimeSource time;
  private final Set<Caller> callers = ConcurrentHashMap.newKeySet();
  private final ThreadLocal<Caller> current = ThreadLocal.withInitial(this::newCaller);
  private final Deque<Sample> samples = new ArrayDeque<>();

  /** A thread, with the start of its running fsync or write. */
  private record Caller(Thread thread, AtomicLong syncNanos, AtomicLong writeNanos) {}

  /**
   * The quickest of the fsyncs that ended within a second. The others may have had much to write,
   * or have waited for each other.
   */
  private record Sample(long beganNanos, long quickestNanos) {}

  public WatchedDisk(Disk disk, TimeSource time) {
    super(disk);
    this.time = time;
  }

  private Caller newCaller() {
    callers.removeIf(caller -> !caller.thread().isAlive());
    Caller caller = new Caller(Thread.currentThread(), new AtomicLong(IDLE), new AtomicLong(IDLE));
    callers.add(caller);
    return caller;
  }

  /** The latency now; does not block. */
  public DiskLatency latency() {
    long nowNanos = time.monotonicNanos();
    long syncMs = 0;
    long writeMs = 0;
    for (Caller caller : callers) {
      syncMs = Math.max(syncMs, ageMs(caller.syncNanos().get(), nowNanos));
      writeMs = Math.max(writeMs, ageMs(caller.writeNanos().get(), nowNanos));
    }
    return new DiskLatency(syncMs, writeMs, quickestSyncMs(nowNanos));
  }

  private static long ageMs(long beganNanos, long nowNanos) {
    return beganNanos == IDLE ? 0 : TimeUnit.NANOSECONDS.toMillis(nowNanos - beganNanos);
  }

  private synchronized long quickestSyncMs(long nowNanos) {
    samples.removeIf(sample -> nowNanos - sample.beganNanos() > KEPT_NANOS);
    if (samples.size() < MIN_SAMPLES) {
      return 0;
    }
    long[] sorted = samples.stream().mapToLong(Sample::quickestNanos).sorted().toArray();
    return TimeUnit.NANOSECONDS.toMillis(sorted[(sorted.length - 1) / 2]);
  }

  private synchronized void onSynced(long durationNanos, long nowNanos) {
    Sample last = samples.peekLast();
    if (last == null || nowNanos - last.beganNanos() >= SAMPLE_NANOS) {
      samples.add(new Sample(nowNanos, durationNanos));
      if (samples.size() > SAMPLES) {
        samples.removeFirst();
      }
    } else if (durationNanos < last.quickestNanos()) {
      samples.removeLast();
      samples.add(new Sample(last.beganNanos(), durationNanos));
    }
  }

  /**
   * Writes and syncs a few bytes in this directory. They replace those of the last probe, so the
   * file system allocates nothing, and need not wait for the data of other files.
   */
  public void probe(Path directory) throws IOException {
    try (DiskFile file = open(directory.resolve(PROBE_FILE), true)) {
      file.write(ByteBuffer.allocate(Long.BYTES).putLong(0, time.wallClockMs()), 0);
      file.sync();
    }
  }

  @Override
  public DiskFile open(Path file, boolean writable) throws IOException {
    AtomicLong began = beginWrite();
    try {
      return new WatchedFile(super.open(file, writable));
    } finally {
      began.setRelease(IDLE);
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    AtomicLong began = beginWrite();
    try {
      super.rename(from, to);
    } finally {
      began.setRelease(IDLE);
    }
  }

  /** Takes no sample, since some systems do not sync directories. */
  @Override
  public void syncDirectory(Path directory) throws IOException {
    AtomicLong began = beginSync();
    try {
      super.syncDirectory(directory);
    } finally {
      began.setRelease(IDLE);
    }
  }

  private AtomicLong beginWrite() {
    return begin(current.get().writeNanos());
  }

  private AtomicLong beginSync() {
    return begin(current.get().syncNanos());
  }

  private AtomicLong begin(AtomicLong began) {
    began.setRelease(time.monotonicNanos());
    return began;
  }

  private final class WatchedFile extends ForwardingFile {
    WatchedFile(DiskFile file) {
      super(file);
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      AtomicLong began = beginWrite();
      try {
        super.write(source, position);
      } finally {
        began.setRelease(IDLE);
      }
    }

    @Override
    public void sync() throws IOException {
      AtomicLong began = beginSync();
      try {
        super.sync();
        long nowNanos = time.monotonicNanos();
        onSynced(nowNanos - began.get(), nowNanos);
      } finally {
        began.setRelease(IDLE);
      }
    }
  }
}
