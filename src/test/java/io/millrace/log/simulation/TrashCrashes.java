package io.millrace.log.simulation;

import io.millrace.log.AtomicFile;
import io.millrace.log.ManualTime;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.PartitionCheckpoint;
import io.millrace.log.directory.TrashEntry;
import io.millrace.log.directory.TrashEntry.Origin;
import io.millrace.log.directory.TrashLimits;
import io.millrace.log.segment.Departure.Piece;
import io.millrace.log.segment.PartitionMeta;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal.Trim;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** An entry of the trash, which survives a power loss, and its purge, which does too. */
final class TrashCrashes {
  private static final Path DIRECTORY = Path.of("/data");
  private static final PartitionId ID = new PartitionId(new TopicId(1, 1), 0);
  private static final TopicPartition NAME = new TopicPartition(new TopicName("orders"), 0);
  private static final Origin ORIGIN =
      new Origin(
          ID,
          NAME,
          Trim.RETENTION,
          TrashEntry.Topic.UNKNOWN,
          0,
          1,
          0,
          PartitionCheckpoint.NONE,
          false);

  /** The places where the code syncs meanwhile. */
  final Set<String> syncSites = new TreeSet<>();

  private final SimulatedDisk disk = new SimulatedDisk();

  TrashCrashes(Predicate<DiskOperation> ignoredSyncs) {
    disk.ignoreSyncs(ignoredSyncs);
  }

  /**
   * Keeps a segment and purges it, and cuts the power after each.
   *
   * @throws IOException if the entry is lost, or returns
   */
  void run() throws IOException {
    DataDirectory data = open(disk);
    Path file = SegmentFiles.log(DIRECTORY, 0);
    AtomicFile.replace(disk, file, new byte[100]);
    data.trash().configure(new TrashLimits(1_000, 1_000, 0, 1), new ManualTime());
    data.trash().keep(ORIGIN, List.of(new Piece(file, 0, 1, 0, 100, false)));
    PartitionMeta.read(requireEntries(1), data.trash().entries().get(0).path());
    data.trash().purge(entry -> true);
    requireEntries(0);
    disk.operations().stream()
        .filter(done -> done.kind().isSync())
        .forEach(done -> syncSites.add(done.site()));
  }

  private SimulatedDisk requireEntries(int expected) throws IOException {
    SimulatedDisk after = disk.afterPowerLoss(Loss.ALL_DROPPED, 0);
    List<TrashEntry> found = open(after).trash().entries();
    if (found.size() != expected) {
      throw new IOException("the trash has " + found + ", expected " + expected + " entries");
    }
    return after;
  }

  private static DataDirectory open(SimulatedDisk disk) {
    return DataDirectory.open(disk, DIRECTORY, new SimulatedMachine("boot"));
  }
}
