package io.millrace.log.simulation;

import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.ManifestFile;
import io.millrace.log.directory.NodeManifest;
import io.millrace.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A manifest that is stored and noted in turn: it is readable, and not older than the last one
 * stored, wherever the machine stops.
 */
final class ManifestCrashes {
  private static final Path DIRECTORY = Path.of("/");
  private static final int SEEDS = 16;
  private static final int ROUNDS = 3;
  private static final NodeManifest FIRST =
      NodeManifest.ofSingleNode(
          new DirectoryIdentity("c", new NodeId(1), "d"), NodeManifest.SyncedEnd.NONE);

  /** The places where the code syncs meanwhile. */
  final Set<String> syncSites = new TreeSet<>();

  private final Predicate<DiskOperation> ignoredSyncs;
  private long stored;

  ManifestCrashes(Predicate<DiskOperation> ignoredSyncs) {
    this.ignoredSyncs = ignoredSyncs;
  }

  /**
   * Writes with the machine stopping before each operation.
   *
   * @throws IOException if a manifest is unreadable or too old afterwards
   */
  void run() throws IOException {
    SimulatedDisk disk = new SimulatedDisk();
    ManifestFile.create(disk, DIRECTORY, FIRST);
    disk.ignoreSyncs(ignoredSyncs);
    List<Map.Entry<SimulatedDisk, Long>> crashes = new ArrayList<>();
    disk.observe(
        operation -> {
          if (operation.kind().isSync()) {
            syncSites.add(operation.site());
          }
          for (int seed = 1; seed <= SEEDS; seed++) {
            crashes.add(Map.entry(disk.afterPowerLoss(Loss.TORN, seed), stored));
          }
        });
    try (ManifestFile file = ManifestFile.open(disk, DIRECTORY)) {
      for (int round = 1; round <= ROUNDS; round++) {
        file.store(FIRST.withStarts(2L * round));
        stored = 2L * round;
        file.note(FIRST.withStarts(stored + 1));
      }
    }
    for (Map.Entry<SimulatedDisk, Long> crash : crashes) {
      long found = ManifestFile.read(crash.getKey(), DIRECTORY).orElseThrow().starts();
      if (found < crash.getValue()) {
        throw new IOException("found manifest " + found + " after storing " + crash.getValue());
      }
    }
  }
}
