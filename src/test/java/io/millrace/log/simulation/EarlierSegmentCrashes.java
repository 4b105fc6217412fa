package io.millrace.log.simulation;

import io.millrace.log.segment.EarlierSegment;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.model.Removal.Cut;
import io.millrace.partition.TestBatches;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** A log that gets a segment before its first, which has its final name after a power loss. */
final class EarlierSegmentCrashes {
  /** Where the code syncs while it places the segment. */
  final Set<String> syncSites = new TreeSet<>();

  private final Predicate<DiskOperation> ignoredSyncs;

  EarlierSegmentCrashes(Predicate<DiskOperation> ignoredSyncs) {
    this.ignoredSyncs = ignoredSyncs;
  }

  /**
   * Places the segment, and cuts the power.
   *
   * @throws IOException if a start, which compares the names with the checkpoint, would miss it
   */
  void run() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    disk.createDirectories(LogCreation.DIRECTORY);
    disk.syncDirectory(LogCreation.DIRECTORY.getRoot());
    SegmentedLog log = SegmentedLog.open(LogCreation.request(disk, LastStop.CLEAN));
    log.startOverAt(1, log.uploadPoint(0, Long.MAX_VALUE).producers().run(), Cut.LEFT_BEHIND).run();
    ByteBuffer batch = TestBatches.of(1);
    BatchHeader.setLeaderEpoch(batch, 0, 0);
    EarlierSegment segment = log.earlierSegment();
    segment.begin(0, batch.remaining());
    segment.append(batch);
    segment.finish();

    disk.ignoreSyncs(ignoredSyncs);
    long before = disk.operations().size();
    segment.place().run().run();
    disk.operations().stream()
        .skip(before)
        .filter(done -> done.kind().isSync())
        .forEach(done -> syncSites.add(done.site()));

    Path file = SegmentFiles.log(LogCreation.DIRECTORY, 0);
    if (!disk.afterPowerLoss(Loss.ALL_DROPPED, 0).exists(file)) {
      throw new IOException(file + " is lost");
    }
  }
}
