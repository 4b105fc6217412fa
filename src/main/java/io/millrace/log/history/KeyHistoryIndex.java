package io.millrace.log.history;

import io.millrace.log.Disk;
import io.millrace.log.KeyHistoryFolder;
import io.millrace.log.TransientDiskException;
import io.millrace.log.segment.BatchAddress;
import io.millrace.log.segment.SegmentBatches;
import io.millrace.log.segment.SegmentSnapshot;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key history index of one replica. Each segment has a chain of files that begins at its first
 * batch. A file leaves with its segment, so retention and compaction remove keys here too.
 *
 * <p>Invariant: the parts are sorted by offset and do not overlap. A read uses a part only with the
 * version of the segment that it was built from or compared with.
 *
 * <p>Threading: {@link #update} on one thread at a time; all else on any thread.
 */
public final class KeyHistoryIndex {
  private static final Logger LOG = LoggerFactory.getLogger(KeyHistoryIndex.class);
  private static final int MAX_MERGED_FILES = 16;

  private final KeyHistoryFolder folder;
  private final IndexFiles files;
  private final Sizes sizes;

  /** By identity, because a file that was built again equals the corrupt one. */
  private final Set<IndexPart> unreadable =
      Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));

  private volatile List<IndexPart> parts = List.of();
  private int listedAtRelease = -1;
  private boolean mayHaveStrays;

  /**
   * The sizes by which an index works.
   *
   * @param idleBytes the unindexed bytes that are worth a file when nothing is written
   * @param busyBytes the same while the log grows
   * @param sortBytes the memory for the keys of one new file
   * @param decompressionBytes the keys of a larger batch are not listed
   */
  public record Sizes(int idleBytes, int busyBytes, int sortBytes, long decompressionBytes) {
    public static Sizes of(long decompressionBytes) {
      return new Sizes(16 << 10, 256 << 10, 4 << 20, decompressionBytes);
    }
  }

  /**
   * The log that an update follows.
   *
   * @param segments all of them, and at least one
   * @param remoteStartOffset the first offset that is read from the object store; the largest long
   *     if none is
   * @param isInSync whether the segments that left this replica are known to equal the uploaded
   *     ones
   * @param isIdle whether nothing was written lately
   */
  public record Source(
      List<SegmentSnapshot> segments,
      long highWatermark,
      long remoteStartOffset,
      boolean isInSync,
      boolean isIdle) {}

  /** An index that knows no file until its first update. */
  public KeyHistoryIndex(KeyHistoryFolder folder, PartitionId id, Sizes sizes) {
    this.folder = folder;
    this.files = new IndexFiles(folder, id);
    this.sizes = sizes;
  }

  public long sizeBytes() {
    return parts.stream().mapToLong(IndexPart::sizeBytes).sum();
  }

  /** The bytes of the local log that it covers. */
  public long indexedBytes() {
    return parts.stream()
        .filter(part -> !part.isRemote())
        .mapToLong(part -> part.coverage().logBytes())
        .sum();
  }

  /** Whether a file was found missing or corrupt since the last update. */
  public boolean needsRepair() {
    return !unreadable.isEmpty();
  }

  List<IndexPart> parts() {
    return parts;
  }

  Disk disk() {
    return folder.disk();
  }

  long decompressionBytes() {
    return sizes.decompressionBytes();
  }

  void onUnreadable(IndexPart part, IOException cause) {
    if (!(cause instanceof TransientDiskException)
        && parts.contains(part)
        && unreadable.add(part)) {
      LOG.warn("dropping the index file {}: cause={}", part.path(), cause.toString());
    }
  }

  /**
   * Deletes the files that do not fit the log, and then writes at most one. Blocking.
   *
   * @return whether there may be more to do
   */
  public boolean update(Source log, boolean mayWrite) throws IOException {
    try {
      int releases = folder.releases();
      mayHaveStrays |= listedAtRelease != releases;
      publish(fitting(listedAtRelease == releases ? parts : files.list(), log));
      listedAtRelease = releases;
      return mayWrite && writeNext(log);
    } catch (IOException e) {
      files.deleteAllBut(listedAtRelease < 0 ? files.list() : parts);
      if (!needsRepair() && log.segments().stream().allMatch(SegmentSnapshot::isCurrent)) {
        throw e;
      }
      return true;
    }
  }

  private void publish(List<IndexPart> next) throws IOException {
    mayHaveStrays |= !next.equals(parts);
    parts = List.copyOf(next);
    if (mayHaveStrays) {
      files.deleteAllBut(next);
      mayHaveStrays = false;
    }
  }

  private List<IndexPart> fitting(List<IndexPart> known, Source log) throws IOException {
    Map<Long, SegmentSnapshot> segments = new HashMap<>();
    log.segments().forEach(segment -> segments.put(segment.baseOffset(), segment));
    List<IndexPart> readable = known.stream().filter(part -> !unreadable.contains(part)).toList();
    unreadable.clear();
    List<IndexPart> kept = new ArrayList<>();
    long endOffset = 0;
    for (IndexPart part : readable) {
      Coverage coverage = part.coverage();
      SegmentSnapshot segment = segments.get(coverage.segmentOffset());
      IndexPart fit = null;
      if (segment == null && coverage.fromOffset() >= endOffset) {
        fit = asRemote(part, log);
      } else if (segment != null
          && coverage.fromOffset() == Math.max(endOffset, segment.baseOffset())) {
        fit = asLocal(part, segment);
      }
      if (fit != null) {
        kept.add(fit);
        endOffset = coverage.endOffset();
      }
    }
    return kept;
  }

  /** The part if it describes the segment as that is now; otherwise null. */
  private static @Nullable IndexPart asLocal(IndexPart part, SegmentSnapshot segment)
      throws IOException {
    SegmentSnapshot.Version known = part.version();
    if (segment.version().equals(known)) {
      return part;
    }
    if (part.isRemote() || (known != null && !known.file().equals(segment.version().file()))) {
      return null;
    }
    try (SegmentBatches batch = segment.open()) {
      batch.moveTo(part.coverage().last());
      return Coverage.checksumOf(batch) == part.coverage().lastChecksum()
          ? new IndexPart(part.path(), part.coverage(), part.pages(), segment.version(), false)
          : null;
    } catch (TransientDiskException e) {
      throw e;
    } catch (IOException e) {
      LOG.debug("{} does not fit its segment", part.path(), e);
      return null;
    }
  }

  /**
   * The part if the object store has exactly its records; otherwise null. That is known only if
   * this process saw the segment leave whole, and not by a truncation.
   */
  private @Nullable IndexPart asRemote(IndexPart part, Source log) {
    Coverage coverage = part.coverage();
    SegmentSnapshot oldest = log.segments().get(0);
    SegmentSnapshot.Version known = part.version();
    if (coverage.fromOffset() < log.remoteStartOffset()
        || coverage.endOffset() > oldest.baseOffset()) {
      return null;
    }
    if (part.isRemote()) {
      return part;
    }
    boolean hasLeftWhole =
        known != null
            && known.truncations() == oldest.version().truncations()
            && coverage.compactedEndOffset() == 0;
    try {
      return hasLeftWhole && log.isInSync() ? files.toRemote(part) : null;
    } catch (IOException e) {
      LOG.warn("cannot keep {} for remote records: cause={}", part.path(), e.toString());
      return null;
    }
  }

  /** Works on the newest segment that needs it, because most reads want recent records. */
  private boolean writeNext(Source log) throws IOException {
    Map<Long, List<IndexPart>> chains =
        parts.stream().collect(Collectors.groupingBy(part -> part.coverage().segmentOffset()));
    for (int i = log.segments().size() - 1; i >= 0; i--) {
      SegmentSnapshot segment = log.segments().get(i);
      List<IndexPart> chain = chains.getOrDefault(segment.baseOffset(), List.of());
      boolean isClosed = i < log.segments().size() - 1;
      long end = chain.isEmpty() ? 0 : chain.get(chain.size() - 1).coverage().end();
      int worthBytes = isClosed ? 1 : log.isIdle() ? sizes.idleBytes() : sizes.busyBytes();
      boolean isBehind =
          segment.sizeBytes() - BatchAddress.position(end) >= worthBytes
              && segment.baseOffset() + BatchAddress.relativeOffset(end) < log.highWatermark();
      List<IndexPart> merged =
          isBehind || !(isClosed || log.isIdle())
              ? newest(chain, 2, 4)
              : newest(chain, isClosed ? Integer.MAX_VALUE : 4, 2);
      if (!merged.isEmpty()) {
        return folder.hasRoom()
            && replace(merged, files.merge(merged, segment, this::onUnreadable));
      } else if (isBehind) {
        return folder.hasRoom() && extend(segment, end, log.highWatermark());
      }
    }
    return false;
  }

  /**
   * The newest files of a chain that are worth a merge; none if they are too few. Merging only
   * similar sizes keeps both the files and the rewrites of a key logarithmic.
   *
   * @param ratio a file joins if it covers at most so many times as much as all newer ones
   */
  private static List<IndexPart> newest(List<IndexPart> chain, long ratio, int minFiles) {
    int from = chain.size();
    long newerBytes = 0;
    while (from > 0
        && chain.size() - from < MAX_MERGED_FILES
        && (newerBytes == 0 || chain.get(from - 1).coverage().logBytes() <= ratio * newerBytes)) {
      newerBytes += chain.get(--from).coverage().logBytes();
    }
    return chain.size() - from < minFiles ? List.of() : chain.subList(from, chain.size());
  }

  private boolean extend(SegmentSnapshot segment, long first, long highWatermark)
      throws IOException {
    SortBuffer pairs = new SortBuffer(sizes.sortBytes());
    Coverage coverage =
        new KeyCollector(pairs, sizes.decompressionBytes()).collect(segment, first, highWatermark);
    return coverage != null
        && segment.isCurrent()
        && replace(List.of(), files.write(coverage, segment, pairs::writeTo));
  }

  private boolean replace(List<IndexPart> old, IndexPart written) throws IOException {
    List<IndexPart> next = new ArrayList<>(parts);
    next.removeAll(old);
    next.add(written);
    next.sort(Comparator.comparingLong(part -> part.coverage().fromOffset()));
    publish(next);
    return true;
  }
}
