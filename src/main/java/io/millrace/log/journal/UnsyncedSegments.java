package io.millrace.log.journal;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.Flush.Tail;
import io.millrace.log.TransientDiskException;
import io.millrace.log.journal.JournalFormat.Entry;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The segments whose tails the journal has taken. It holds none of them open, and syncs each
 * through the file of its log. Linux reports a failed write-back to the files that are open, but
 * may forget it while none is. So the bytes of a segment that its log has closed are read back.
 *
 * <p>Threading: one thread at a time; {@link #covers} from any thread.
 */
final class UnsyncedSegments {
  /** The bytes that go to the disk at once. Every awaited fsync of the node queues behind them. */
  private static final int STEP_BYTES = 2 << 20;

  private final Disk disk;
  private final ParallelSyncs syncs;
  private final Map<Path, Segment> byPath = new ConcurrentHashMap<>();
  private final Set<Path> directories = ConcurrentHashMap.newKeySet();
  private final List<Segment> unsynced = new ArrayList<>();

  /** The source of the entries that were taken. */
  interface Entries {
    void read(JournalFormat.Visitor visitor) throws IOException;
  }

  private record Name(PartitionId partition, long baseOffset) {}

  private static final class Segment {
    private final Name name;
    private final Path path;
    private DiskFile writer;
    private volatile int end;
    private long unsyncedBytes;
    private boolean wasClosed;

    Segment(PartitionId id, Tail tail) {
      this.name = new Name(id, tail.segment());
      this.path = tail.file();
      this.writer = tail.writer();
    }

    @Override
    public String toString() {
      return path.toString();
    }
  }

  UnsyncedSegments(Disk disk, ParallelSyncs syncs) {
    this.disk = disk;
    this.syncs = syncs;
  }

  /** Returns true for the first tail of a segment. */
  @SuppressWarnings("ReferenceEquality") // The same open file.
  boolean add(PartitionId id, Tail tail) throws IOException {
    Segment segment = byPath.get(tail.file());
    boolean isNew = segment == null;
    if (segment == null) {
      if (!disk.exists(tail.file())) {
        throw new IOException(tail.file() + " was deleted or moved while it was written to");
      }
      segment = new Segment(id, tail);
      byPath.put(tail.file(), segment);
      directories.add(tail.file().resolveSibling(""));
      unsynced.add(segment);
    } else if (segment.writer != tail.writer()) {
      segment.writer = tail.writer();
      segment.wasClosed = true;
    }
    segment.end = tail.position() + tail.sizeBytes();
    segment.unsyncedBytes += tail.sizeBytes();
    return isNew;
  }

  int size() {
    return byPath.size();
  }

  boolean isSynced() {
    return unsynced.isEmpty();
  }

  /** Whether it has bytes of this segment from the position on, or of one in this directory. */
  boolean covers(Path path, long fromPosition) {
    Segment segment = byPath.get(path);
    return segment == null ? directories.contains(path) : segment.end > fromPosition;
  }

  /**
   * Makes all tails durable in their segments.
   *
   * @throws TransientDiskException only if nothing worse has happened; it may be repeated then
   */
  void sync(Entries entries) throws IOException {
    IOException worst = null;
    for (int from = 0, to; from < unsynced.size(); from = to) {
      to = endOfStep(from);
      for (IOException failure : syncs.run(unsynced.subList(from, to), this::sync).values()) {
        worst = worst == null || worst instanceof TransientDiskException ? failure : worst;
      }
    }
    if (worst != null) {
      throw worst;
    }
    Map<Name, Path> closed = new HashMap<>();
    for (Segment segment : unsynced) {
      if (segment.wasClosed && disk.exists(segment.path)) {
        closed.put(segment.name, segment.path);
      }
    }
    if (!closed.isEmpty()) {
      entries.read(
          entry -> compare(entry, closed.get(new Name(entry.partition(), entry.segment()))));
    }
    unsynced.clear();
  }

  private int endOfStep(int from) {
    int to = from + 1;
    long bytes = unsynced.get(from).unsyncedBytes;
    while (to < unsynced.size() && (bytes += unsynced.get(to).unsyncedBytes) <= STEP_BYTES) {
      to++;
    }
    return to;
  }

  private void sync(Segment segment) throws IOException {
    try {
      segment.writer.sync();
    } catch (ClosedChannelException e) {
      segment.wasClosed = true;
      // A segment that somebody has removed is its log's concern, and must not stop the others.
      if (disk.exists(segment.path)) {
        try (DiskFile file = disk.open(segment.path, true)) {
          file.sync();
        }
      }
    }
  }

  private void compare(Entry entry, @Nullable Path path) throws IOException {
    if (path != null) {
      ByteBuffer found = ByteBuffer.allocate(entry.batches().remaining());
      try (DiskFile file = disk.open(path, false)) {
        file.read(found, entry.position());
      }
      if (!found.flip().equals(entry.batches())) {
        throw new IOException(path + " has lost what was written at byte " + entry.position());
      }
    }
  }
}
