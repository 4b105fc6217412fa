package io.millrace.endpoint.session.read;

import static io.millrace.endpoint.session.read.FilteredReader.subscription;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.SessionFixture;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.CaughtUp;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.Pause;
import io.millrace.protocol.stream.message.Resume;
import io.millrace.protocol.stream.message.SubscribeFiltered;
import io.millrace.testing.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Filtered streams and tables that come, stall, pause and reconnect at random, while work is put
 * off and cut into turns. Each gets exactly its records, and no position is told too early.
 */
final class FilteredStreamPropertyTest {
  private static final int PARTITIONS = 2;
  private static final Map<String, BiPredicate<String, String>> CONDITIONS =
      new TreeMap<>(
          Map.of(
              "key = 'k1'", (key, value) -> key.equals("k1"),
              "key IN ('k2', 'k3')", (key, value) -> key.equals("k2") || key.equals("k3"),
              "key != 'k1'", (key, value) -> !key.equals("k1"),
              "key STARTS WITH 'k1'", (key, value) -> key.startsWith("k1"),
              "value STARTS WITH '-'", (key, value) -> value.startsWith("-"),
              "value IS NULL OR value NOT STARTS WITH '1'", (key, value) -> !value.startsWith("1"),
              "value STARTS WITH '-' AND key = 'k2'",
                  (key, value) -> value.startsWith("-") && key.equals("k2")));

  @AutoClose private final SessionFixture fixture = SessionFixture.crowded(WireFormat.AVRO);
  private final TopicImage topic = fixture.broker.indexedTopic("t", PARTITIONS);
  private final List<List<String>> log = List.of(new ArrayList<>(), new ArrayList<>());
  private final List<Watcher> watchers = new ArrayList<>();
  private Random random;

  /** A stream, through all its connections. */
  private final class Watcher {
    final String where = List.copyOf(CONDITIONS.keySet()).get(random.nextInt(CONDITIONS.size()));
    final String start = List.of("earliest", "latest", "table").get(random.nextInt(3));
    final List<Integer> endsAtStart = log.stream().map(List::size).toList();
    final boolean isLiveView = start.equals("table") && where.startsWith("value");
    FilteredReader reader = connect(subscription(start, where));
    int resets;

    FilteredReader connect(SubscribeFiltered.Builder subscription) {
      return new FilteredReader(
          fixture.another(), subscription.setCreditRecords(random.nextInt(30)));
    }

    void reconnect() {
      FilteredReader before = reader;
      if (before.offsets().isEmpty()) {
        return; // It has not started, and so has nowhere to continue.
      }
      before.client.session.onClosed();
      String again = start.equals("table") ? start : "continue";
      reader = connect(subscription(again, where).setOffsets(before.offsets()));
      if (isLiveView) {
        resets = before.offsets().size();
      } else {
        reader.records.putAll(before.records);
      }
    }

    void setWritable(boolean writable) {
      reader.client.transport.writable = writable;
      if (writable) {
        reader.client.session.onWritable();
      }
    }

    /** The matches of a partition below an offset. */
    NavigableMap<Long, String> expected(int partition, long endOffset) {
      NavigableMap<Long, String> matches = new TreeMap<>();
      for (int at = start.equals("latest") ? endsAtStart.get(partition) : 0; at < endOffset; at++) {
        String record = log.get(partition).get(at);
        String[] parts = record.split("=", 2);
        if (CONDITIONS.get(where).test(parts[0], parts.length == 1 ? "" : parts[1])) {
          matches.put((long) at, record);
        } else if (isLiveView) {
          matches.put((long) at, parts[0]);
        }
      }
      return matches;
    }

    void check(int partition, long endOffset) {
      NavigableMap<Long, String> got = reader.records.getOrDefault(partition, new TreeMap<>());
      if (!start.equals("table")) {
        assertThat(got.equals(expected(partition, endOffset))).as(where).isTrue();
      } else if (!reader.told(CaughtUp.class).isEmpty()) {
        assertThat(endOffset).isGreaterThanOrEqualTo(endsAtStart.get(partition));
        assertThat(rows(got)).isEqualTo(rows(expected(partition, endOffset)));
      }
      if (isLiveView) {
        Set<String> shown = new HashSet<>();
        for (String record : got.values()) {
          if (record.contains("=")) {
            shown.add(record.substring(0, record.indexOf('=')));
          } else {
            assertThat(shown.remove(record)).as("%s was shown before its removal", record).isTrue();
          }
        }
      }
    }
  }

  /** The beginning of each key's last value. */
  private static Map<String, String> rows(NavigableMap<Long, String> records) {
    Map<String, String> rows = new TreeMap<>();
    for (String record : records.values()) {
      String[] parts = record.split("[= ]", 3);
      rows.compute(parts[0], (key, before) -> parts.length == 1 ? null : parts[1]);
    }
    return rows;
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("seeds", Seeds.sample(4, 12)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldGiveEachStreamExactlyItsRecords(long seed) {
    // given
    random = new Random(seed);
    fixture.nanosPerLook = seed % 3 * 150_000;
    watchers.add(new Watcher());

    // when
    for (int step = 0; step < 400; step++) {
      act(watchers.get(random.nextInt(watchers.size())));
    }
    for (Watcher watcher : watchers) {
      watcher.reader.client.send(new Resume(1, List.of()));
      watcher.reader.client.send(new Credit(1, 1L << 40, 0L));
      watcher.setWritable(true);
    }
    fixture.tasks.runAll();
    watchers.forEach(each -> fixture.pass(SharedReads.PROGRESS_MS / 10));
    watchers.forEach(each -> fixture.pass(SharedReads.PROGRESS_MS));
    fixture.tasks.runAll();

    // then
    for (Watcher watcher : watchers) {
      assertThat(watcher.reader.told(CaughtUp.class)).isNotEmpty();
      assertThat(watcher.reader.told(Error.class)).isEmpty();
      assertThat(watcher.reader.told(Gap.class)).hasSize(watcher.resets);
      for (int partition = 0; partition < PARTITIONS; partition++) {
        assertThat(watcher.reader.positions.get(partition)).isEqualTo(log.get(partition).size());
        watcher.check(partition, log.get(partition).size());
      }
    }
  }

  private void act(Watcher watcher) {
    List<Runnable> waiting = fixture.tasks.waiting;
    switch (random.nextInt(20)) {
      case 0, 1, 2, 3 -> append(random.nextInt(PARTITIONS));
      case 4 -> watchers.add(new Watcher());
      case 5 -> watcher.reconnect();
      case 6 -> watcher.setWritable(random.nextInt(3) > 0);
      case 7, 8 -> watcher.reader.client.send(new Credit(1, (long) random.nextInt(200), 0L));
      case 9 ->
          watcher.reader.client.send(
              random.nextInt(3) == 0 ? new Pause(1, List.of()) : new Resume(1, List.of()));
      case 10 -> fixture.pass(random.nextInt(400));
      case 11 -> {
        if (!watcher.start.equals("table")) {
          watcher.reader.read().positions.forEach(watcher::check);
        }
      }
      default -> {
        for (int i = random.nextInt(6); i > 0 && !waiting.isEmpty(); i--) {
          waiting.remove(random.nextInt(waiting.size())).run();
        }
      }
    }
  }

  private void append(int partition) {
    List<String> records = new ArrayList<>();
    for (int i = random.nextInt(1, 12); i > 0; i--) {
      String padding = " ".repeat(random.nextInt(40) == 0 ? 100_000 : 1);
      String value = random.nextInt(6) == 0 ? "" : "=" + random.nextInt() + padding;
      records.add("k" + random.nextInt(14) + value);
    }
    log.get(partition).addAll(records);
    fixture.broker.appendKeyed(topic, partition, records.toArray(String[]::new));
  }
}
