package io.millrace.endpoint.session.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.FakeBroker;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.CaughtUp;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.StartOffset;
import io.millrace.record.BatchHeader;
import io.millrace.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tables with {@code onSlow=latest} that are slower than their topic, stall and reconnect, beside
 * deletions, transactions and compaction. Invariants: RowsEndEqual, NoRowGoesBackward,
 * CompleteMeansAllRows and NoKeyStarves. A value begins with a sign, and its offset follows.
 */
final class LatestTableSimulationTest {
  private static final int PARTITIONS = 2;
  private static final int KEYS = 12;
  private static final Map<String, BiPredicate<String, String>> CONDITIONS =
      new TreeMap<>(
          Map.of(
              "", (key, value) -> true,
              "key IN ('k1', 'k2', 'k3')", (key, value) -> Set.of("k1", "k2", "k3").contains(key),
              "key != 'k1'", (key, value) -> !key.equals("k1"),
              "value STARTS WITH '+'", (key, value) -> value.startsWith("+")));

  @AutoClose private final SessionFixture fixture = SessionFixture.crowded(WireFormat.AVRO);
  private final TopicImage topic = fixture.broker.indexedTopic("t", PARTITIONS);

  /** The committed records of each key, by offset; a tombstone is empty. */
  private final Map<String, NavigableMap<Long, String>> history = new TreeMap<>();

  private final List<Table> tables = new ArrayList<>();
  private Random random;

  /** A client's rows, through all its connections. It begins again after a gap, as clients do. */
  private final class Table {
    final String where;
    final Map<String, String> rows = new TreeMap<>();
    final Map<String, Long> offsets = new HashMap<>();
    FilteredReader reader;
    long[] endsAtStart;
    boolean isComplete;

    Table(String where) {
      this.where = where;
      begin();
    }

    void begin() {
      rows.clear();
      isComplete = false;
      connect(List.of());
    }

    void connect(List<StartOffset> from) {
      endsAtStart = IntStream.range(0, PARTITIONS).mapToLong(at -> log(at).end).toArray();
      reader =
          new FilteredReader(
              fixture.another(),
              FilteredReader.subscription("table", where)
                  .setOnSlow("latest")
                  .setOffsets(from)
                  .setCreditRecords(random.nextInt(1, 8)));
    }

    void reconnect() {
      read();
      reader.client.session.onClosed();
      if (isComplete && !where.startsWith("value") && !reader.positions.isEmpty()) {
        connect(offsetsReached());
      } else {
        begin();
      }
    }

    List<StartOffset> offsetsReached() {
      return reader.positions.entrySet().stream()
          .map(one -> new StartOffset("t", one.getKey(), one.getValue()))
          .toList();
    }

    void read() {
      assertThat(reader.told(Error.class)).isEmpty();
      if (!reader.told(Gap.class).isEmpty()) {
        assertThat(reader.told(Gap.class)).map(Gap::getCause).containsOnly("compaction");
        reader.client.session.onClosed();
        begin();
        return;
      }
      reader.records.values().forEach(records -> records.forEach(this::apply));
      reader.records.clear();
      if (!reader.told(CaughtUp.class).isEmpty()) {
        isComplete = true;
        history.keySet().forEach(this::requireStateSinceStart);
      }
    }

    void apply(long offset, String record) {
      String[] parts = record.split("=", 2);
      // A new snapshot may repeat the last record.
      assertThat(offset)
          .as("NoRowGoesBackward: %s", parts[0])
          .isGreaterThanOrEqualTo(offsets.getOrDefault(parts[0], 0L));
      assertThat(history.get(parts[0])).as("committed records").containsKey(offset);
      offsets.put(parts[0], offset);
      rows.compute(parts[0], (key, before) -> parts.length == 1 ? null : parts[1].strip());
    }

    String rowOf(String key, String value) {
      return !value.isEmpty() && CONDITIONS.get(where).test(key, value) ? value : "";
    }

    void requireStateSinceStart(String key) {
      NavigableMap<Long, String> records = history.get(key);
      Long first = records.lowerKey(endsAtStart[partitionOf(key)]);
      if (first != null) {
        assertThat(records.tailMap(first).values().stream().map(value -> rowOf(key, value)))
            .as("CompleteMeansAllRows: %s where %s", key, where)
            .contains(rows.getOrDefault(key, ""));
      }
    }

    void grant(long records) {
      reader.client.send(new Credit(1, records, 0L));
    }

    void setWritable(boolean isWritable) {
      reader.client.transport.writable = isWritable;
      if (isWritable) {
        reader.client.session.onWritable();
      }
    }
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("seeds", Seeds.sample(6, 40)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldEndWithTheRowsOfTheTopic(long seed) {
    // given
    random = Seeds.random(seed);
    CONDITIONS.keySet().forEach(where -> tables.add(new Table(where)));

    // when
    for (int step = 0; step < 500; step++) {
      act(tables.get(random.nextInt(tables.size())));
    }

    // then
    requireRowsEndEqual();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldKeepEachBusyKeyRecentForAReaderThatStaysSlower(long seed) {
    // given
    random = Seeds.random(seed);
    writeAllKeys();
    Table table = new Table(random.nextBoolean() ? "" : "key != 'k1'");
    tables.add(table);
    int perRound = random.nextInt(1, 4);
    int roundsForAllRows = (KEYS + perRound - 1) / perRound + PARTITIONS;

    for (int round = 1; round <= 8 * roundsForAllRows; round++) {
      // when
      writeAllKeys();
      table.grant(perRound);
      fixture.tasks.runAll();
      table.read();

      // then
      if (round > 4 * roundsForAllRows) {
        assertThat(table.isComplete).isTrue();
        table.offsets.forEach(
            (key, offset) ->
                assertThat(history.get(key).tailMap(offset, false))
                    .as("NoKeyStarves: %s", key)
                    .hasSizeLessThanOrEqualTo(3 * roundsForAllRows));
      }
    }
    requireRowsEndEqual();
  }

  private void requireRowsEndEqual() {
    for (int attempt = 0; attempt < 3; attempt++) {
      for (Table table : tables) {
        table.grant(1L << 30);
        table.setWritable(true);
      }
      fixture.tasks.runAll();
      tables.forEach(Table::read);
    }
    for (Table table : tables) {
      Map<String, String> expected = new TreeMap<>();
      history.forEach(
          (key, records) -> expected.put(key, table.rowOf(key, records.lastEntry().getValue())));
      expected.values().removeIf(String::isEmpty);
      assertThat(table.isComplete).isTrue();
      assertThat(table.rows).as("RowsEndEqual: where %s", table.where).isEqualTo(expected);
    }
  }

  private void act(Table table) {
    List<Runnable> waiting = fixture.tasks.waiting;
    String key = "k" + random.nextInt(KEYS);
    switch (random.nextInt(24)) {
      case 0, 1, 2, 3, 4 -> {
        for (int i = random.nextInt(1, 10); i > 0; i--) {
          write("k" + random.nextInt(KEYS), random.nextInt(5) == 0);
        }
      }
      case 5 -> transact(key, random.nextBoolean());
      case 6 -> table.reconnect();
      case 7 -> table.setWritable(random.nextInt(3) > 0);
      case 8, 9, 10, 11 -> table.grant(random.nextInt(6));
      case 12 -> table.read();
      case 13 -> {
        if (random.nextInt(5) == 0) {
          compact(key);
        }
      }
      default -> {
        for (int i = random.nextInt(12); i > 0 && !waiting.isEmpty(); i--) {
          waiting.remove(random.nextInt(waiting.size())).run();
        }
      }
    }
  }

  private void writeAllKeys() {
    IntStream.range(0, KEYS).forEach(number -> write("k" + number, false));
  }

  private void write(String key, boolean isTombstone) {
    String value = isTombstone ? "" : nextValue(key);
    String padding = " ".repeat(random.nextInt(25) == 0 ? 40_000 : 0);
    note(key, value);
    fixture.broker.appendKeyed(
        topic, partitionOf(key), isTombstone ? key : key + "=" + value + padding);
  }

  private void transact(String key, boolean isCommit) {
    String value = nextValue(key);
    if (isCommit) {
      note(key, value);
    }
    fixture.broker.appendKeyedTransaction(topic, partitionOf(key), isCommit, key + "=" + value);
  }

  private String nextValue(String key) {
    return (random.nextInt(3) == 0 ? "-" : "+") + log(partitionOf(key)).end;
  }

  private void note(String key, String value) {
    history.computeIfAbsent(key, first -> new TreeMap<>()).put(log(partitionOf(key)).end, value);
  }

  /** Removes the outdated records of a key, each of which is a batch. */
  private void compact(String key) {
    NavigableMap<Long, String> records = history.getOrDefault(key, new TreeMap<>());
    log(partitionOf(key))
        .batches
        .removeIf(
            batch -> {
              long offset = BatchHeader.baseOffset(batch, 0);
              return records.containsKey(offset) && offset < records.lastKey();
            });
  }

  private static int partitionOf(String key) {
    return Integer.parseInt(key.substring(1)) % PARTITIONS;
  }

  private FakeBroker.Log log(int partition) {
    return fixture.broker.log(topic, partition);
  }
}
