package io.millrace.log.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.DiskFullException;
import io.millrace.log.ForwardingDisk;
import io.millrace.log.KeyHistoryFolder;
import io.millrace.log.NioDisk;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.LocalMachine;
import io.millrace.log.segment.LastStop;
import io.millrace.model.Isolation;
import io.millrace.model.keys.KeyHint;
import io.millrace.record.CompressionType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeyHistoryIndexTest {
  private IndexedLog world;

  /** Writes batches with the key {@code hot} and four of their own, and indexes them. */
  private void fill(int segmentBytes, int batches) throws IOException {
    world = new IndexedLog(segmentBytes, 100_000);
    for (int i = 0; i < batches; i++) {
      String own = i + "/" + "k".repeat(20);
      world.append(
          CompressionType.NONE, null, List.of("hot", "a" + own, "b" + own, "c" + own, "d" + own));
    }
    world.settle();
  }

  private static KeyHint hint(String key, long end, boolean isBackward) {
    return new KeyHint(IndexedLog.ranges(false, List.of(key)), end, isBackward, Long.MAX_VALUE);
  }

  private Set<Long> read(String key, boolean isBackward) throws IOException {
    world.readBytes = 0;
    return world
        .read(hint(key, world.log.endOffset(), isBackward), Isolation.COMMITTED, 0, 1 << 20)
        .keySet();
  }

  private String stored() throws IOException {
    StringBuilder all = new StringBuilder();
    for (Path file : world.files()) {
      all.append(new String(world.disk.bytes(file), StandardCharsets.ISO_8859_1));
    }
    return all.toString();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldReadOneBatchForARareKeyAndAllForDenseOnes(boolean isBackward) throws IOException {
    // given
    fill(1 << 30, 5_000);

    // when // then
    assertThat(read("c4321/*", isBackward)).containsExactly(4321 * 5 + 3L);
    assertThat(world.readBytes).isBetween(1L, 400L);
    assertThat(read("hot", isBackward)).hasSize(5_000);
    assertThat(read("*", isBackward)).hasSize(25_000);
    assertThat(world.files()).hasSizeLessThan(4);
    assertThat(world.ordinaryReads).isZero();
  }

  @Test
  void shouldBuildACorruptFileAgainAndKeepGoodOnesAtAStart() throws IOException {
    // given
    fill(1 << 30, 100);
    String intact = stored();
    world.disk.flipByte(world.files().get(0), intact.length() - Coverage.FOOTER_BYTES - 9);

    // when
    assertThat(read("a7/*", false)).containsExactly(36L);
    world.settle();
    world.open(LastStop.PROCESS_DIED, 0);
    world.index.update(world.source(true), false);

    // then
    assertThat(stored()).isEqualTo(intact);
    assertThat(world.index.indexedBytes()).isEqualTo(world.log.sizeBytes());
  }

  @Test
  void shouldNotTrustFilesOfALogThatWasReplacedWhileItWasStopped() throws IOException {
    // given
    world = new IndexedLog(1 << 30, 100_000);
    world.append(CompressionType.NONE, null, List.of("old"));
    world.settle();

    // when
    world.truncate(0);
    world.append(CompressionType.NONE, null, List.of("new"));
    world.open(LastStop.PROCESS_DIED, 0);
    world.settle();

    // then
    assertThat(read("new", false)).containsExactly(0L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldForgetAKeyWithItsRecords(boolean byCompaction) throws IOException {
    // given
    world = new IndexedLog(1_024, 100_000);
    world.append(CompressionType.NONE, false, List.of("personal"));
    IntStream.range(0, 40).forEach(i -> world.append(CompressionType.NONE, null, List.of("k" + i)));
    world.settle();
    assertThat(stored()).contains("personal");

    // when
    if (byCompaction) {
      world.compact();
    } else {
      world.deleteBefore(30);
    }
    world.settle();

    // then
    assertThat(stored()).isNotEmpty().doesNotContain("personal");
    assertThat(
            world
                .plan(
                    hint("absent", 42, false),
                    Isolation.COMMITTED,
                    world.log.startOffset(),
                    42,
                    100)
                .run()
                .orElseThrow()
                .summary()
                .isCompacted())
        .isEqualTo(byCompaction);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldSkipRemoteRecordsUntilTheyExpire(boolean isBackward) throws IOException {
    // given
    fill(4_000, 100);
    world.remoteStartOffset = 0;

    // when
    world.deleteBefore(world.log.segmentBoundary(400));
    world.settle();
    world.open(LastStop.PROCESS_DIED, world.log.startOffset());
    world.settle();

    // then
    assertThat(read("a7/*", isBackward))
        .as("one batch is downloaded")
        .containsExactly(35L, 36L, 37L, 38L, 39L);
    world.remoteStartOffset = world.log.startOffset();
    world.settle();
    assertThat(world.files()).noneMatch(file -> file.toString().endsWith(".remote"));
  }

  @Test
  void shouldGiveWayOnAFullDisk() throws IOException {
    // given
    fill(1 << 30, 100);
    world.disk.setSpace(new Disk.Space(1_000, 10));

    // when
    boolean hasFreed = world.folder.release();
    world.settle();

    // then
    assertThat(hasFreed).isTrue();
    assertThat(world.folder.release()).isFalse();
    assertThat(world.index.sizeBytes()).isZero();
    assertThat(read("a7/*", true)).containsExactly(36L);
  }

  @Test
  void shouldGiveItsSpaceToAnyOtherWrite(@TempDir Path data) throws IOException {
    // given
    Path index = data.resolve(KeyHistoryFolder.NAME);
    Disk full =
        new ForwardingDisk(new NioDisk()) {
          @Override
          public DiskFile open(Path file, boolean writable) throws IOException {
            if (writable && exists(index)) {
              throw new DiskFullException("disk is full", new IOException());
            }
            return super.open(file, writable);
          }
        };
    try (DataDirectory directory = DataDirectory.open(full, data, new LocalMachine())) {
      Files.createDirectories(directory.keyHistory().directoryOf(IndexedLog.ID));

      // when
      directory.disk().open(data.resolve("segment"), true).close();

      // then
      assertThat(index).doesNotExist();
    }
  }
}
