package io.millrace.log.simulation;

import io.millrace.log.Batches;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.OpenRequest;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.model.AppendOrigin;
import io.millrace.model.Removal.Cut;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** A log that starts over with the producers of another, and knows them after a power loss. */
final class ResetWithProducers {
  private static final Path DIRECTORY = Path.of("/history-0");

  /** Where the code syncs meanwhile. */
  final Set<String> syncSites = new TreeSet<>();

  private final Predicate<DiskOperation> ignoredSyncs;

  ResetWithProducers(Predicate<DiskOperation> ignoredSyncs) {
    this.ignoredSyncs = ignoredSyncs;
  }

  /**
   * Starts over, and cuts the power.
   *
   * @throws IOException if the producers are lost
   */
  void run() throws IOException {
    SegmentedLog source = open(new SimulatedDisk(), LastStop.CLEAN, 0);
    ByteBuffer batch = Batches.transactional(SimulatedMachine.NOW_MS, 7, 1, 0, "x");
    source.append(batch, 0, AppendOrigin.VERIFIED_CLIENT);
    ByteBuffer producers = source.uploadPoint(0, Long.MAX_VALUE).producers().run();
    SimulatedDisk disk = new SimulatedDisk();
    disk.createDirectories(DIRECTORY);
    disk.syncDirectory(DIRECTORY.getRoot());
    SegmentedLog log = open(disk, LastStop.CLEAN, 0);
    disk.ignoreSyncs(ignoredSyncs);
    long before = disk.operations().size();
    log.startOverAt(source.endOffset(), producers, Cut.LEFT_BEHIND).run();
    disk.operations().stream()
        .skip(before)
        .filter(done -> done.kind().isSync())
        .forEach(done -> syncSites.add(done.site()));
    SimulatedDisk after = disk.afterPowerLoss(Loss.ALL_DROPPED, 0);
    if (open(after, LastStop.MACHINE_DIED, source.endOffset()).describe().producers().isEmpty()) {
      throw new IOException("the log has lost its producers");
    }
  }

  private static SegmentedLog open(SimulatedDisk disk, LastStop lastStop, long startOffset)
      throws IOException {
    return SegmentedLog.open(
        new OpenRequest(
            disk,
            DIRECTORY,
            new TopicPartition(new TopicName("history"), 0),
            new TopicId(0, 1),
            TopicSettings.of(Map.of()),
            LogLimits.DEFAULTS,
            new SimulatedMachine("boot"),
            lastStop,
            startOffset,
            startOffset));
  }
}
