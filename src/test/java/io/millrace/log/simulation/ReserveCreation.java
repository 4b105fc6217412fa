package io.millrace.log.simulation;

import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.ReserveFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The reserve of a new data directory, which holds its space also after a power loss. */
final class ReserveCreation {
  private static final Path DIRECTORY = Path.of("/data");
  private static final int BYTES = 1_000;

  /** Where the code syncs meanwhile. */
  final Set<String> syncSites = new TreeSet<>();

  private final Predicate<DiskOperation> ignoredSyncs;

  ReserveCreation(Predicate<DiskOperation> ignoredSyncs) {
    this.ignoredSyncs = ignoredSyncs;
  }

  /**
   * Makes it, and cuts the power.
   *
   * @throws IOException if the space is not held any more
   */
  void run() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    try (DataDirectory data = DataDirectory.open(disk, DIRECTORY, new SimulatedMachine("boot"))) {
      disk.ignoreSyncs(ignoredSyncs);
      long before = disk.operations().size();
      data.reserve().hold(BYTES);
      disk.operations().stream()
          .skip(before)
          .filter(done -> done.kind().isSync())
          .forEach(done -> syncSites.add(done.site()));
    }
    SimulatedDisk after = disk.afterPowerLoss(Loss.ALL_DROPPED, 0);
    if (after.bytes(DIRECTORY.resolve(ReserveFile.NAME)).length != BYTES) {
      throw new IOException("the reserve has lost its space");
    }
  }
}
