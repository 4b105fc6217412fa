package io.millrace.log.simulation;

import io.millrace.log.DiskFile;
import io.millrace.log.ManualTime;
import io.millrace.log.segment.LogAssembly;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.restore.CopyOrder;
import io.millrace.model.restore.OffsetSpan;
import io.millrace.partition.TestBatches;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The copy of a log for a restore, which survives a power loss with the markers that it added. */
final class AssemblyCrashes {
  private static final Path SOURCE = Path.of("/source");

  /** The places where the assembly syncs. */
  final Set<String> syncSites = new TreeSet<>();

  private final SimulatedDisk disk = new SimulatedDisk();

  AssemblyCrashes(Predicate<DiskOperation> ignoredSyncs) {
    disk.ignoreSyncs(ignoredSyncs);
  }

  /**
   * Copies an open transaction and an empty log, and cuts the power after each.
   *
   * @throws IOException if a file of the copy is lost or cut
   */
  void run() throws IOException {
    disk.createDirectories(SOURCE);
    ByteBuffer open = TestBatches.transactional(1, 8, 0, 0);
    BatchHeader.setLeaderEpoch(open, 0, 0);
    try (DiskFile segment = disk.open(SegmentFiles.log(SOURCE, 0), true)) {
      segment.write(open, 0);
    }
    copy(new OffsetSpan(0, 1), Path.of("/copy"));
    copy(new OffsetSpan(1, 1), Path.of("/empty"));
    disk.operations().stream()
        .filter(done -> done.kind().isSync() && done.site().contains("LogAssembly"))
        .forEach(done -> syncSites.add(done.site()));
  }

  private void copy(OffsetSpan span, Path target) throws IOException {
    disk.createDirectories(target);
    disk.syncDirectory(target.getParent());
    CopyOrder.Part part = new CopyOrder.Part(0, span, 0);
    new LogAssembly(disk, () -> List.of(SOURCE), target, part, () -> false)
        .run(new TopicId(1, 1), new TopicName("orders"), new ManualTime());

    SimulatedDisk after = disk.afterPowerLoss(Loss.ALL_DROPPED, 0);
    for (String name : disk.list(target)) {
      Path file = target.resolve(name);
      if (!after.exists(file) || !Arrays.equals(after.bytes(file), disk.bytes(file))) {
        throw new IOException(file + " is not durable");
      }
    }
  }
}
