package io.millrace.log.simulation;

import io.millrace.log.DiskFile;
import io.millrace.log.KeyIndexFolder;
import io.millrace.log.keys.TestKeyFiles;
import io.millrace.log.keys.TestKeyIndexes;
import io.millrace.log.segment.SegmentCopy;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.segment.TestErasureCheckpoints;
import io.millrace.partition.TestBatches;
import io.millrace.record.BatchHeader;
import io.millrace.record.ErasureFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The files of key indexes and erasures, whose writes and deletions survive a power loss. */
final class KeyAndErasureCrashes {
  private static final Path DATA = Path.of("/data");
  private static final Path LOG = DATA.resolve("flights-0");

  /** The places where they are synced. */
  final Set<String> syncSites = new TreeSet<>();

  private final SimulatedDisk disk = new SimulatedDisk();
  private final Predicate<DiskOperation> ignoredSyncs;

  KeyAndErasureCrashes(Predicate<DiskOperation> ignoredSyncs) {
    this.ignoredSyncs = ignoredSyncs;
  }

  /**
   * Cuts the power after each kind of write.
   *
   * @throws IOException if a file is lost or truncated, or returns after its deletion
   */
  void run() throws IOException {
    Path copy = prepareLog();
    int prepared = disk.operations().size();
    disk.ignoreSyncs(ignoredSyncs);

    KeyIndexFolder folder = new KeyIndexFolder(disk, DATA, name -> Optional.empty());
    folder.creation(TestKeyIndexes.PARTITION).run();
    TestKeyFiles.write(folder);
    requireDurable();
    TestKeyFiles.deleteAll(folder);
    requireDurable();
    TestKeyFiles.write(folder);
    folder.discard(TestKeyIndexes.PARTITION);
    requireDurable();
    TestErasureCheckpoints.write(disk, LOG);
    requireDurable();
    new SegmentCopy(disk, LOG, 0, ErasureFilter.NONE, Long.MAX_VALUE).writeTo(copy);
    requireDurable();

    disk.operations().stream()
        .skip(prepared)
        .filter(done -> done.kind().isSync())
        .forEach(done -> syncSites.add(done.site()));
  }

  /** Writes a segment, and returns the empty file for its copy. */
  private Path prepareLog() throws IOException {
    disk.createDirectories(LOG);
    ByteBuffer batch = TestBatches.of(1);
    BatchHeader.setLeaderEpoch(batch, 0, 0);
    try (DiskFile segment = disk.open(SegmentFiles.log(LOG, 0), true)) {
      segment.write(batch, 0);
      segment.sync();
    }
    Path copy = LOG.resolve("copy");
    disk.open(copy, true).close();
    for (Path directory : List.of(LOG, DATA, DATA.getRoot())) {
      disk.syncDirectory(directory);
    }
    return copy;
  }

  private void requireDurable() throws IOException {
    SimulatedDisk after = disk.afterPowerLoss(Loss.ALL_DROPPED, 0);
    if (!Set.copyOf(after.files(DATA)).equals(Set.copyOf(disk.files(DATA)))) {
      throw new IOException(after.files(DATA) + " are left of " + disk.files(DATA));
    }
    for (Path file : disk.files(DATA)) {
      if (!Arrays.equals(after.bytes(file), disk.bytes(file))) {
        throw new IOException(file + " is not durable");
      }
    }
  }
}
