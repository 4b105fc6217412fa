package io.millrace.log.history;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.KeyHistoryFolder;
import io.millrace.log.TransientDiskException;
import io.millrace.log.segment.SegmentSnapshot;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of one partition's index. A file is named by the offsets that it covers.
 *
 * <p>Threading: the thread that writes indexes; blocking.
 */
final class IndexFiles {
  private static final Logger LOG = LoggerFactory.getLogger(IndexFiles.class);
  private static final String LOCAL = ".keys";
  private static final String REMOTE = ".remote";

  private final Disk disk;
  private final Path directory;
  private final PartitionId id;

  /** The source of a new file's pairs. */
  interface Content {
    void writeTo(TreeWriter writer) throws IOException;
  }

  IndexFiles(KeyHistoryFolder folder, PartitionId id) {
    this.disk = folder.disk();
    this.directory = folder.directoryOf(id);
    this.id = id;
  }

  /** The files with a valid footer, by their first offset, and a merged one before its sources. */
  List<IndexPart> list() throws IOException {
    List<IndexPart> parts = new ArrayList<>();
    for (String name : disk.list(directory)) {
      Path path = directory.resolve(name);
      boolean isRemote = name.endsWith(REMOTE);
      try (DiskFile file = disk.open(path, false)) {
        int pages = (int) (file.size() / TreeWriter.PAGE_BYTES);
        ByteBuffer footer = ByteBuffer.allocate(Coverage.FOOTER_BYTES);
        file.read(footer, (long) pages * TreeWriter.PAGE_BYTES);
        Coverage.parse(footer.clear(), id, pages)
            .filter(coverage -> pathOf(coverage, isRemote).equals(path))
            .ifPresent(coverage -> parts.add(new IndexPart(path, coverage, pages, null, isRemote)));
      } catch (TransientDiskException e) {
        throw e;
      } catch (IOException e) {
        LOG.warn("cannot read {}, building it again: cause={}", path, e.toString());
      }
    }
    parts.sort(
        Comparator.comparingLong((IndexPart part) -> part.coverage().fromOffset())
            .thenComparingLong(part -> -part.coverage().endOffset()));
    return parts;
  }

  private Path pathOf(Coverage coverage, boolean isRemote) {
    return directory.resolve(
        coverage.fromOffset() + "-" + coverage.endOffset() + (isRemote ? REMOTE : LOCAL));
  }

  IndexPart write(Coverage coverage, SegmentSnapshot segment, Content content) throws IOException {
    Path path = pathOf(coverage, false);
    disk.createDirectories(directory);
    try (DiskFile file = disk.open(path, true)) {
      TreeWriter writer = new TreeWriter(file, coverage);
      content.writeTo(writer);
      return new IndexPart(path, coverage, writer.finish(id), segment.version(), false);
    }
  }

  /**
   * Writes one file with the pairs of consecutive ones.
   *
   * @param onUnreadable gets a source that is to blame for the exception
   */
  IndexPart merge(
      List<IndexPart> sources,
      SegmentSnapshot segment,
      BiConsumer<IndexPart, IOException> onUnreadable)
      throws IOException {
    Coverage all = sources.stream().map(IndexPart::coverage).reduce(Coverage::plus).orElseThrow();
    try (TreeMerge merge = new TreeMerge(disk, sources, onUnreadable)) {
      return write(all, segment, merge);
    }
  }

  /** Marks a file as valid without a local segment. */
  IndexPart toRemote(IndexPart part) throws IOException {
    Path path = pathOf(part.coverage(), true);
    disk.rename(part.path(), path);
    return new IndexPart(path, part.coverage(), part.pages(), null, true);
  }

  void deleteAllBut(List<IndexPart> kept) throws IOException {
    Set<Path> paths = kept.stream().map(IndexPart::path).collect(Collectors.toSet());
    for (String name : disk.list(directory)) {
      if (!paths.contains(directory.resolve(name))) {
        disk.delete(directory.resolve(name));
      }
    }
  }
}
