package io.millrace.log.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.architecture.SyncCalls;
import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.simulation.CrashPoints.BrokenPromiseError;
import io.millrace.log.simulation.CrashPoints.SyncSite;
import io.millrace.testing.LongRun;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * The log and its data directory against a machine that stops at any operation. {@code
 * -Dmillrace.simulation.seeds} says how many random losses are tried at each one.
 *
 * <p>The test is tested: each place in the code that syncs a file or a directory is left out in
 * turn, and each time some promise must turn out broken. A place that nobody misses is needless, or
 * not tested.
 */
final class CrashPointSimulationTest {
  private static final int SEEDS =
      Integer.getInteger("millrace.simulation.seeds", Seeds.sample(1, 2));
  private static final int FEW_SEEDS = 4;

  /** Operations after the last one that is left out: looked at first, to be quick. */
  private static final int MOST_ARE_MISSED_WITHIN = 40;

  private static CrashPoints complete;
  private static JournalCrashes journal;

  @BeforeAll
  static void runWithEverySync() throws IOException {
    complete = new CrashPoints(SEEDS, 1, Long.MAX_VALUE, operation -> false);
    complete.rotatesLosses = SEEDS == 1;
    complete.run();
    journal = new JournalCrashes(operation -> false);
    journal.run();
  }

  @Test
  void shouldKeepEveryPromiseWhereverTheMachineStops() {
    // then
    assertThat(complete.restarts).isGreaterThan(1_000);
  }

  @Test
  void shouldKeepEveryPromiseWhicheverFsyncFails() throws IOException {
    // given
    World untroubled = World.empty(new SimulatedDisk());
    Workload.script(untroubled);
    CrashPoints failures = new CrashPoints(SEEDS, 1, Long.MAX_VALUE, operation -> false);

    // when
    for (DiskOperation operation : untroubled.disk.operations()) {
      if (operation.kind() == DiskOperation.Kind.SYNC
          && operation.number() % Seeds.sample(3, 1) == 0) {
        failures.runWithFailedSync(operation.number(), operation.number() % 2 == 0);
      }
    }

    // then
    assertThat(failures.restarts).isGreaterThan(50);
  }

  @Test
  @LongRun
  void shouldMissEverySyncThatIsLeftOut() throws IOException {
    // given
    List<SyncSite> notMissed = new ArrayList<>();
    CrashPoints everyLoss = complete;
    if (complete.rotatesLosses) {
      everyLoss = new CrashPoints(SEEDS, 1, Long.MAX_VALUE, operation -> false);
      everyLoss.run();
    }
    // when
    for (SyncSite site : everyLoss.syncSites()) {
      if (!isMissed(site, FEW_SEEDS, site.last(), site.last() + MOST_ARE_MISSED_WITHIN)
          && !isMissed(site, FEW_SEEDS, site.first(), Long.MAX_VALUE)
          && !isMissed(site, SEEDS, site.first(), Long.MAX_VALUE)) {
        notMissed.add(site);
      }
    }
    // then
    assertThat(notMissed).isEmpty();
  }

  @Test
  void shouldMissTheSyncsOfALogThatNobodyMadeADirectoryFor() throws IOException {
    // given
    LogCreation creation = new LogCreation(operation -> false);
    creation.run();
    Set<String> own = new TreeSet<>(creation.syncSites);
    complete.syncSites().forEach(site -> own.remove(site.name()));
    // then
    assertThat(own).hasSize(2);
    for (String site : own) {
      LogCreation without = new LogCreation(operation -> operation.site().equals(site));
      assertThatThrownBy(without::run).as(site).isInstanceOf(IOException.class);
    }
  }

  @Test
  void shouldMissTheSyncsOfTheManifest() throws IOException {
    // given
    ManifestCrashes manifest = new ManifestCrashes(operation -> false);
    manifest.run();
    // then
    assertThat(manifest.syncSites).hasSize(2);
    for (String site : manifest.syncSites) {
      ManifestCrashes without = new ManifestCrashes(operation -> operation.site().equals(site));
      assertThatThrownBy(without::run).as(site).isInstanceOf(IOException.class);
    }
  }

  @Test
  void shouldMissTheSyncsOfTheReserve() throws IOException {
    // given
    ReserveCreation reserve = new ReserveCreation(operation -> false);
    reserve.run();

    // then
    assertThat(reserve.syncSites).hasSize(2);
    for (String site : reserve.syncSites) {
      ReserveCreation without = new ReserveCreation(operation -> operation.site().equals(site));
      assertThatThrownBy(without::run).as(site).isInstanceOf(IOException.class);
    }
  }

  @Test
  void shouldMissTheSyncsOfTheProducersThatALogStartsOverWith() throws IOException {
    // given
    ResetWithProducers reset = new ResetWithProducers(operation -> false);
    reset.run();
    Set<String> own = new TreeSet<>(reset.syncSites);
    complete.syncSites().forEach(site -> own.remove(site.name()));
    // then
    assertThat(own).isNotEmpty();
    for (String site : own) {
      ResetWithProducers without = new ResetWithProducers(one -> one.site().equals(site));
      assertThatThrownBy(without::run).as(site).isInstanceOf(IOException.class);
    }
  }

  @Test
  void shouldMissTheSyncsOfTheTrash() throws IOException {
    // given
    TrashCrashes trash = new TrashCrashes(operation -> false);
    trash.run();
    Set<String> own = new TreeSet<>(trash.syncSites);
    complete.syncSites().forEach(site -> own.remove(site.name()));

    // then
    assertThat(own).hasSize(3);
    for (String site : own) {
      TrashCrashes without = new TrashCrashes(one -> one.site().equals(site));
      assertThatThrownBy(without::run).as(site).isInstanceOf(IOException.class);
    }
  }

  @Test
  void shouldMissTheSyncsOfTheJournal() {
    // given
    Set<String> own = new TreeSet<>(journal.syncSites);
    complete.syncSites().forEach(site -> own.remove(site.name()));

    // then
    assertThat(journal.savedByReplay).isGreaterThan(100);
    assertThat(own).hasSize(12);
    for (String site : own) {
      JournalCrashes without = new JournalCrashes(one -> one.site().equals(site));
      assertThatThrownBy(without::run, site).isInstanceOf(AssertionError.class);
    }
  }

  @Test
  void shouldMissTheSyncsOfACopyForARestore() throws IOException {
    // given
    AssemblyCrashes assembly = new AssemblyCrashes(operation -> false);
    assembly.run();

    // then
    assertThat(assembly.syncSites)
        .isNotEmpty()
        .allSatisfy(
            site ->
                assertThatThrownBy(new AssemblyCrashes(one -> one.site().equals(site))::run)
                    .isInstanceOf(IOException.class));
  }

  @Test
  void shouldMissTheSyncsOfKeyIndexesAndErasures() throws IOException {
    // given
    KeyAndErasureCrashes files = new KeyAndErasureCrashes(operation -> false);
    files.run();

    // then
    assertThat(files.syncSites).hasSize(9);
    for (String site : files.syncSites) {
      KeyAndErasureCrashes without = new KeyAndErasureCrashes(one -> one.site().equals(site));
      assertThatThrownBy(without::run, site).isInstanceOf(IOException.class);
    }
  }

  @Test
  void shouldMissTheSyncOfADownloadedSegment() throws IOException {
    // given
    EarlierSegmentCrashes download = new EarlierSegmentCrashes(operation -> false);
    download.run();

    // then
    assertThat(download.syncSites)
        .filteredOn(site -> !site.contains("SegmentSwap"))
        .singleElement()
        .satisfies(
            site ->
                assertThatThrownBy(new EarlierSegmentCrashes(one -> one.site().equals(site))::run)
                    .isInstanceOf(IOException.class));
  }

  @Test
  void shouldComeToEverySyncOfTheCode() throws IOException {
    // given
    Set<String> inCode =
        SyncCalls.of(
            "io.millrace.log", Set.of(Disk.class, DiskFile.class), SimulatedDisk::syncsOnBehalf);
    // when
    Set<String> seen = new TreeSet<>();
    complete.syncSites().forEach(site -> seen.addAll(CrashPoints.linesOf(site.name())));
    LogCreation creation = new LogCreation(operation -> false);
    creation.run();
    creation.syncSites.forEach(site -> seen.addAll(CrashPoints.linesOf(site)));
    CompactionCrashes compaction = new CompactionCrashes(0, operation -> false);
    compaction.rotatesLosses = SEEDS == 1;
    compaction.run();
    compaction.syncSites.forEach(site -> seen.addAll(CrashPoints.linesOf(site)));
    TransactionCrashes transactions = new TransactionCrashes(0, operation -> false);
    transactions.rotatesLosses = SEEDS == 1;
    transactions.run();
    transactions.syncSites.forEach(site -> seen.addAll(CrashPoints.linesOf(site)));
    ManifestCrashes manifest = new ManifestCrashes(operation -> false);
    manifest.run();
    manifest.syncSites.forEach(site -> seen.addAll(CrashPoints.linesOf(site)));
    ReserveCreation reserve = new ReserveCreation(operation -> false);
    reserve.run();
    reserve.syncSites.forEach(site -> seen.addAll(CrashPoints.linesOf(site)));
    ResetWithProducers reset = new ResetWithProducers(operation -> false);
    reset.run();
    reset.syncSites.forEach(site -> seen.addAll(CrashPoints.linesOf(site)));
    TrashCrashes trash = new TrashCrashes(operation -> false);
    trash.run();
    trash.syncSites.forEach(site -> seen.addAll(CrashPoints.linesOf(site)));
    AssemblyCrashes assembly = new AssemblyCrashes(operation -> false);
    assembly.run();
    journal.syncSites.forEach(site -> seen.addAll(CrashPoints.linesOf(site)));
    assembly.syncSites.forEach(site -> seen.addAll(CrashPoints.linesOf(site)));
    KeyAndErasureCrashes files = new KeyAndErasureCrashes(operation -> false);
    files.run();
    files.syncSites.forEach(site -> seen.addAll(CrashPoints.linesOf(site)));
    EarlierSegmentCrashes download = new EarlierSegmentCrashes(operation -> false);
    download.run();
    download.syncSites.forEach(site -> seen.addAll(CrashPoints.linesOf(site)));
    // then
    assertThat(seen).isEqualTo(inCode);
  }

  private static boolean isMissed(SyncSite site, int seeds, long firstOperation, long lastOperation)
      throws IOException {
    CrashPoints without =
        new CrashPoints(
            seeds,
            firstOperation,
            lastOperation,
            operation -> operation.site().equals(site.name()));
    try {
      without.run();
      return false;
    } catch (BrokenPromiseError missed) {
      return true;
    }
  }
}
