package io.millrace.log.simulation;

import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.OpenRequest;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.log.simulation.CrashPoints.BrokenPromiseError;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A log whose machine, or process, dies before every single disk operation of a script. After each
 * crash the log is opened again and checked.
 */
abstract class LogCrashes {
  private static final List<Loss> LOSSES =
      List.of(Loss.NOTHING_LOST, Loss.ALL_DROPPED, Loss.NAMES_DROPPED, Loss.BYTES_DROPPED);

  /** Where the code syncs in the script, and while it recovers from a crash. */
  final Set<String> syncSites = new TreeSet<>();

  long restarts;

  /** Whether the losses that are not random take turns, so that each operation gets only one. */
  boolean rotatesLosses;

  /** Whether the machine lives until a sync was left out. */
  private boolean waitsForIgnoredSync;

  final SimulatedDisk disk = new SimulatedDisk();
  private final Path directory;
  private final int seeds;
  private final Predicate<DiskOperation> ignoredSyncs;

  /**
   * @param seeds how many random losses are tried at each operation
   * @param ignoredSyncs syncs that the disk does not carry out
   */
  LogCrashes(Path directory, int seeds, Predicate<DiskOperation> ignoredSyncs) {
    this.directory = directory;
    this.seeds = seeds;
    this.ignoredSyncs = ignoredSyncs;
  }

  /**
   * The sites whose syncs can be left out without a broken promise.
   *
   * @param crashes creates the crashes of a disk that ignores some syncs
   */
  static List<String> notMissed(
      List<String> sites, Function<Predicate<DiskOperation>, LogCrashes> crashes)
      throws IOException {
    List<String> notMissed = new ArrayList<>();
    for (String site : sites) {
      LogCrashes afterIt = crashes.apply(operation -> operation.site().equals(site));
      afterIt.waitsForIgnoredSync = true;
      if (!afterIt.breakAPromise()
          && !crashes.apply(operation -> operation.site().equals(site)).breakAPromise()) {
        notMissed.add(site);
      }
    }
    return notMissed;
  }

  private boolean breakAPromise() throws IOException {
    try {
      run();
      return false;
    } catch (BrokenPromiseError broken) {
      return true;
    }
  }

  /**
   * @throws BrokenPromiseError at the first promise that is broken
   */
  final void run() throws IOException {
    disk.createDirectories(directory);
    disk.syncDirectory(directory.getParent());
    disk.syncDirectory(directory.getRoot());
    script();
    crashEveryWay(null);
  }

  abstract void script() throws IOException;

  abstract OpenRequest request(SimulatedDisk on, LastStop lastStop);

  /** Opens the log after a crash, and checks it. */
  abstract void restart(SimulatedDisk left, LastStop lastStop) throws IOException;

  /** From now on the machine dies before each operation. */
  final void beginCrashes() {
    disk.ignoreSyncs(ignoredSyncs);
    disk.observe(
        operation -> {
          note(operation);
          waitsForIgnoredSync &= !ignoredSyncs.test(operation);
          if (!waitsForIgnoredSync) {
            crashEveryWay(operation);
          }
        });
  }

  final void endCrashes() {
    disk.observe(operation -> {});
    disk.ignoreSyncs(operation -> false);
  }

  private void note(DiskOperation operation) {
    if (operation.kind().isSync()) {
      syncSites.add(operation.site());
    }
  }

  final void crashEveryWay(DiskOperation operation) {
    for (Loss loss : rotatesLosses ? inTurn(LOSSES, operation) : LOSSES) {
      crash(operation, loss, 0);
    }
    for (int seed = 1; seed <= seeds; seed++) {
      crash(operation, seed % 2 == 0 ? Loss.TORN : Loss.TORN_BYTES, seed);
    }
  }

  /** The loss whose turn it is at an operation, or all of them where there is no operation. */
  static List<Loss> inTurn(List<Loss> losses, DiskOperation operation) {
    return operation == null
        ? losses
        : List.of(losses.get(Seeds.random(operation.number()).nextInt(losses.size())));
  }

  private void crash(DiskOperation operation, Loss loss, int seed) {
    String how = "crash before " + operation + ", " + loss + ", seed " + seed;
    try {
      boolean killed = loss == Loss.NOTHING_LOST;
      SimulatedDisk left = killed ? disk.afterKill() : disk.afterPowerLoss(loss, seed);
      if (seed % 3 == 2) {
        left = interruptRecovery(left, loss, seed);
      }
      left.ignoreSyncs(ignoredSyncs);
      left.observe(this::note);
      restart(left, killed ? LastStop.PROCESS_DIED : LastStop.MACHINE_DIED);
      restarts++;
    } catch (IOException | RuntimeException | AssertionError e) {
      throw new BrokenPromiseError(how, e);
    }
  }

  /** Lets the machine die again while it puts the files in order. */
  private SimulatedDisk interruptRecovery(SimulatedDisk left, Loss loss, int seed)
      throws IOException {
    left.ignoreSyncs(ignoredSyncs);
    left.observe(this::note);
    left.stopAt(left.operations().size() + 1L + seed % 7);
    try {
      SegmentedLog.open(request(left, LastStop.MACHINE_DIED));
    } catch (PowerLossError stopped) {
      // What it did so far is all that there is.
    }
    return left.afterPowerLoss(loss, seed * 31L);
  }

  static void check(boolean holds, Supplier<String> otherwise) {
    if (!holds) {
      throw new AssertionError(otherwise.get());
    }
  }
}
