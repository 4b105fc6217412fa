package io.millrace.partition;

import static io.millrace.partition.IndexedReplica.SELF;
import static io.millrace.partition.TestBatches.keyed;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Batches;
import io.millrace.log.ManualTime;
import io.millrace.log.keys.KeyRecall;
import io.millrace.log.keys.TestKeyIndexes;
import io.millrace.log.simulation.Loss;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.ErrorCode;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.status.KeyIndexStatus.State;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A key index with more keys than its memory holds. */
class KeyFilesTest {
  private static final long LIMIT_BYTES = 400_000;

  private InMemoryLog log = new InMemoryLog();
  private SimulatedDisk disk = new SimulatedDisk();
  private StateMemory memory;
  private IndexedReplica replica;

  private void start(long limitBytes) {
    memory = new StateMemory(100_000_000);
    replica =
        new IndexedReplica(
            TestKeyIndexes.of(limitBytes, memory, disk), log, new ManualTime(), Map.of());
    replica.follow(SELF, 1, SELF);
  }

  /** Writes keys whose number is their offset. */
  private void write(int thousands) {
    for (int i = 0; i < thousands; i++) {
      long from = log.endOffset();
      replica.append(
          LongStream.range(from, from + 1_000)
              .mapToObj(number -> key(number) + "=")
              .toArray(String[]::new));
      Batches.flush(log);
      replica.readAll();
    }
  }

  private static String key(long number) {
    return "customer-orders-of-the-year/" + (1_000_000 + number);
  }

  @Test
  void shouldFindAndListFarMoreKeysThanItsMemoryHolds() {
    // given
    start(LIMIT_BYTES);

    // when: the largest merge takes several steps
    write(150);

    // then
    String[] some = IntStream.range(0, 1_500).mapToObj(i -> key(100L * i)).toArray(String[]::new);
    assertThat(replica.awaitFound(some).offsets())
        .isEqualTo(LongStream.range(0, 1_500).map(i -> 100 * i).boxed().toList());
    assertThat(replica.lookUp(key(150_000), "a", "z")).isEqualTo("[-1, -1, -1]");
    assertThat(replica.listAll("", 100_000))
        .isEqualTo(LongStream.range(0, 150_000).boxed().toList());
    assertThat(replica.listAll(key(12_345).replaceFirst(".$", ""), 3)).hasSize(10);
    assertThat(replica.status().keys()).isEqualTo(150_000);
    assertThat(replica.files(disk)).hasSizeLessThan(12);
    assertThat(memory.usedBytes()).isLessThanOrEqualTo(LIMIT_BYTES);
  }

  @Test
  void shouldReadOnlyTheNewestRecordsAfterAPowerCut() throws IOException {
    // given
    disk.createDirectories(TestKeyIndexes.DATA);
    disk.syncDirectory(TestKeyIndexes.DATA.getParent());
    start(LIMIT_BYTES);
    write(20);
    disk = disk.afterPowerLoss(Loss.ALL_DROPPED, 1);

    // when
    start(LIMIT_BYTES);
    replica.readAll();

    // then
    assertThat(replica.readKeys).isLessThan(3_000);
    assertThat(replica.lookUp(key(0), key(19_999))).isEqualTo("[0, 19999]");
  }

  @Test
  void shouldNotUseTheFilesOfAnotherLogWithTheSameOffsetsAndEpochs() {
    // given
    start(LIMIT_BYTES);
    write(5);
    log = new InMemoryLog();
    for (int i = 0; i < 6; i++) {
      log.append(keyed(Collections.nCopies(1_000, "other=").toArray(String[]::new)), 1);
    }

    // when
    start(LIMIT_BYTES);

    // then
    assertThat(replica.lookUp(key(7), "other")).isEqualTo("[-1, 5999]");
    assertThat(replica.files(disk)).isEmpty();
  }

  @Test
  void shouldNeedNoDiskForMostNewKeys() {
    // given
    start(LIMIT_BYTES);
    write(20);

    // when
    int recalls = 0;
    for (int i = 0; i < 1_000; i++) {
      ByteBuffer batch = keyed(key(20L * i) + "-new=1");
      KeyRecall recall = replica.index.recall(batch);
      if (recall != null) {
        recalls++;
        recall.run();
        recall.end();
      }
    }

    // then
    assertThat(recalls).isBetween(1, 50);
  }

  @Test
  void shouldNotTakeAKeyOfAMissingFileForAbsent() throws IOException {
    // given
    start(LIMIT_BYTES);
    write(5);
    disk.delete(replica.node.folder().directoryOf(IndexedReplica.ID));

    // when
    ErrorCode atOnce = replica.appendIf(-1, keyed(key(7) + "=again")).error();

    // then
    assertThat(atOnce).isEqualTo(ErrorCode.KEY_INDEX_BEHIND);
    assertThat(replica.awaitFound(key(7)).offsets()).containsExactly(7L);
  }

  @Test
  void shouldHoldCompactionBackUntilAFileHasTheTombstone() {
    // given
    start(LIMIT_BYTES);
    write(5);
    replica.append(key(7));
    replica.readAll();
    long before = replica.index.compactionLimit();

    // when
    replica.time.advanceMs(30_000);
    replica.readAll();

    // then
    assertThat(before).isLessThanOrEqualTo(5_000);
    assertThat(replica.index.compactionLimit()).isEqualTo(5_001);
  }

  @Test
  void shouldWarnThenRefuseWhileItCannotWriteAndContinueAfterwards() {
    // given
    start(LIMIT_BYTES);
    disk.fullWhen(operation -> true);
    write(2);
    assertThat(replica.status().writeFailure()).isPresent();
    assertThat(replica.lookUp(key(1))).isEqualTo("[1]");
    write(10);
    assertThat(replica.status().state()).isEqualTo(State.FULL);
    assertThat(replica.lookUp(key(1))).isEqualTo("KEY_INDEX_FULL");
    assertThat(memory.usedBytes()).isLessThanOrEqualTo(LIMIT_BYTES);

    // when
    disk.fullWhen(operation -> false);
    replica.time.advanceMs(1_000);

    // then
    assertThat(replica.lookUp(key(1), key(11_999))).isEqualTo("[1, 11999]");
    assertThat(replica.status().writeFailure()).isEmpty();
  }

  @Test
  void shouldFreeTheDiskOfKeysThatRetentionHasDeleted() {
    // given
    start(LIMIT_BYTES);
    write(30);
    long before = replica.status().fileBytes();

    // when
    replica.partition.deleteRecords(25_000);
    replica.readAll();

    // then
    assertThat(replica.status().fileBytes()).isLessThan(before / 3);
    assertThat(replica.lookUp(key(24_999), key(25_000))).isEqualTo("[-1, 25000]");
  }

  @Test
  void shouldGiveCachedPagesUpForOtherState() {
    // given
    start(LIMIT_BYTES);
    write(30);
    replica.awaitFound(IntStream.range(0, 300).mapToObj(i -> key(100L * i)).toArray(String[]::new));
    long cachedBytes = memory.bytes(StateMemory.Kind.KEYS);

    // when
    memory.setCluster(900_000, 1_000_000);
    replica.node.trimCache();

    // then
    assertThat(memory.bytes(StateMemory.Kind.KEYS)).isLessThan(cachedBytes / 2);
  }
}
