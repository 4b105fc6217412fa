package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.segment.BatchScanner.Step;
import io.millrace.record.BatchHeader;
import io.millrace.record.ErasureMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The erasure markers of one segment file, for a restore that copies only earlier records. The rest
 * of a corrupt segment is skipped.
 *
 * @param batches the markers, each in a buffer of its own
 * @param nextOffset where the search continues; {@link #END} after the last segment
 */
public record StoredMarkers(List<ByteBuffer> batches, long nextOffset) {
  public static final long END = -1;

  /**
   * Searches the segment that has an offset, or else the next one, from that offset on. Blocks.
   *
   * @param directories those with the segments of a partition, as for a {@link LogAssembly}
   */
  public static StoredMarkers search(Disk disk, List<Path> directories, long fromOffset)
      throws IOException {
    boolean hasCheckpoint = false;
    for (Path directory : directories) {
      hasCheckpoint |= disk.exists(directory.resolve(ErasureCheckpoint.FILE_NAME));
    }
    NavigableMap<Long, Path> directoryByBase = new TreeMap<>();
    for (Path directory : hasCheckpoint ? directories : List.<Path>of()) {
      PartitionFiles.list(disk, directory)
          .logs()
          .forEach(base -> directoryByBase.put(base, directory));
    }
    if (directoryByBase.isEmpty()) {
      return new StoredMarkers(List.of(), END);
    }
    Map.Entry<Long, Path> segment =
        Objects.requireNonNullElse(
            directoryByBase.floorEntry(fromOffset), directoryByBase.firstEntry());
    long base = segment.getKey();
    List<ByteBuffer> batches = new ArrayList<>();
    try (DiskFile file = disk.open(SegmentFiles.log(segment.getValue(), base), false)) {
      BatchScanner scanner = BatchScanner.headersOnly(file, 0, file.size(), base);
      while (scanner.next() == Step.BATCH) {
        if (scanner.expectedOffset() > fromOffset && ErasureMarker.isAt(scanner.header(), 0)) {
          ByteBuffer batch = ByteBuffer.allocate(scanner.sizeBytes());
          file.read(batch, scanner.position());
          if (BatchHeader.crcMatches(batch.flip(), 0)) {
            batches.add(batch);
          }
        }
      }
    }
    return new StoredMarkers(
        batches, Objects.requireNonNullElse(directoryByBase.higherKey(base), END));
  }
}
