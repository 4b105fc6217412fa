package io.millrace.log.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Batches;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.log.simulation.Loss;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.Isolation;
import io.millrace.model.keys.KeyHint;
import io.millrace.record.CompressionType;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Reads by the index, ordinary reads and a model agree, whatever happens to the log and the files.
 */
final class KeyHistoryPropertyTest {
  private static final String LONG = "x".repeat(Terms.MAX_KEY_BYTES - 1);

  private final NavigableSet<Long> appendEnds = new TreeSet<>();
  private Random random;
  private IndexedLog world;

  static IntStream seeds() {
    return IntStream.range(0, Seeds.count(Seeds.sample(2, 12)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldFindWhatAScanAndTheModelFind(int seed) throws IOException {
    // given
    random = Seeds.random(seed);
    world = new IndexedLog(seed % 3 == 0 ? 200_000 : 12_000, seed % 2 == 0 ? 1_500 : 50_000);

    // when // then
    for (int step = 0; step < 120; step++) {
      act();
      check();
    }
    world.settle();
    assertThat(world.index.indexedBytes()).isEqualTo(world.log.sizeBytes());
    assertThat(world.ordinaryReads).isZero();
  }

  private String key() {
    int number = random.nextInt(random.nextBoolean() ? 12 : 400);
    return switch (random.nextInt(40)) {
      case 0 -> "";
      case 1 -> "\0\0\0\0\1" + number;
      case 2 -> number + "#";
      case 3 -> "r1\0";
      case 4 -> "r\377\377" + number;
      case 5, 6, 7, 8 -> LONG + number;
      default -> "r" + number;
    };
  }

  private void act() throws IOException {
    SegmentedLog log = world.log;
    long start = log.startOffset();
    switch (random.nextInt(24)) {
      case 0 -> world.compact();
      case 1 -> world.deleteBefore(start + random.nextLong(1 + (log.endOffset() - start) / 3));
      case 2 -> truncate();
      case 3 -> crash();
      case 4 -> corrupt();
      case 5 -> world.settle();
      case 6 -> {
        // A task that runs long after it was made.
        KeyHistoryIndex.Source stale = world.source(true);
        truncate();
        world.index.update(stale, true);
      }
      case 7, 8, 9, 10, 11, 12 -> world.index.update(world.source(random.nextBoolean()), true);
      default -> append();
    }
  }

  private void append() {
    for (int batches = random.nextInt(1, 5); batches > 0; batches--) {
      CompressionType[] types = CompressionType.values();
      world.append(
          types[random.nextInt(types.length)],
          random.nextInt(4) == 0 ? random.nextBoolean() : null,
          Stream.generate(this::key).limit(random.nextInt(1, 50)).toList());
      appendEnds.add(world.log.endOffset());
    }
  }

  private void truncate() {
    long lowest = Math.max(world.log.startOffset(), world.log.compactedEndOffset());
    Long end = appendEnds.ceiling(Math.max(lowest, world.log.endOffset() - random.nextInt(200)));
    if (end != null) {
      world.truncate(end);
      appendEnds.tailSet(end, false).clear();
      append();
    }
  }

  /** Cuts the power at one of the next operations on index files. */
  private void crash() throws IOException {
    Batches.flush(world.log);
    SimulatedDisk disk = world.disk;
    List<SimulatedDisk> moments = new ArrayList<>(List.of(disk.afterKill()));
    disk.observe(
        operation -> {
          if (moments.size() < 8) {
            moments.add(
                disk.afterPowerLoss(
                    random.nextBoolean() ? Loss.TORN_BYTES : Loss.NOTHING_LOST, random.nextLong()));
          }
        });
    world.settle();
    world.disk = moments.get(random.nextInt(moments.size()));
    world.open(LastStop.MACHINE_DIED, world.log.startOffset());
  }

  private void corrupt() throws IOException {
    List<Path> files = world.files();
    if (!files.isEmpty()) {
      Path file = files.get(random.nextInt(files.size()));
      int size = world.disk.bytes(file).length;
      if (size == 0 || random.nextInt(3) == 0) {
        world.disk.delete(file);
      } else {
        world.disk.flipByte(file, random.nextInt(size));
      }
    }
  }

  private void check() throws IOException {
    List<String> asked =
        Stream.generate(this::key)
            .limit(random.nextInt(1, 4))
            .map(
                key ->
                    random.nextBoolean()
                        ? key
                        : key.substring(0, Math.max(0, key.length() - random.nextInt(3))) + "*")
            .toList();
    boolean withEncoded = random.nextBoolean();
    Isolation isolation = random.nextBoolean() ? Isolation.COMMITTED : Isolation.UNCOMMITTED;
    long margin = 1 + (world.log.endOffset() - world.log.startOffset()) / 2;
    long from = world.log.startOffset() + (random.nextBoolean() ? 0 : random.nextLong(margin));
    long end = world.log.endOffset() - (random.nextBoolean() ? 0 : random.nextLong(margin));
    Predicate<String> isWanted =
        key ->
            (withEncoded && (key.startsWith("\0") || key.endsWith("#")))
                || asked.stream()
                    .anyMatch(
                        one ->
                            one.endsWith("*")
                                ? key.startsWith(one.replace("*", ""))
                                : key.equals(one));
    Map<Long, String> model = new TreeMap<>(world.written.subMap(from, end));
    model
        .keySet()
        .removeIf(offset -> isolation == Isolation.COMMITTED && world.aborted.contains(offset));
    model.values().removeIf(isWanted.negate());
    Map<Long, String> scanned = world.scan(isolation, from, end);
    scanned.values().removeIf(isWanted.negate());
    KeyHint hint =
        new KeyHint(
            IndexedLog.ranges(withEncoded, asked),
            end,
            random.nextBoolean(),
            random.nextInt(1, 200));

    assertThat(world.read(hint, isolation, from, random.nextInt(1, 20_000)))
        .as("%s from %s: %s", asked, from, hint)
        .isEqualTo(model)
        .isEqualTo(scanned);
  }
}
