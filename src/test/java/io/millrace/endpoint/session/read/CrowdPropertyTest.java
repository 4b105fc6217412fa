package io.millrace.endpoint.session.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.FakeBroker;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ResumeToken;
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
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Crowds of plain and filtered streams that arrive, stall and resume at random, while replies are
 * late and new leaders truncate the log. Each ends with exactly its records of the final log.
 */
final class CrowdPropertyTest {
  private static final int PARTITIONS = 2;
  private static final int KEYS = 3;

  @AutoClose private final SessionFixture fixture = SessionFixture.crowded(WireFormat.AVRO);
  private final TopicImage topic = fixture.broker.topic("t", PARTITIONS);
  private final List<List<String>> log = List.of(new ArrayList<>(), new ArrayList<>());
  private final List<Page> pages = new ArrayList<>();
  private Random random;
  private int written;

  /** A stream, through all its connections. */
  private final class Page {
    final String key = random.nextInt(3) == 0 ? "" : "k" + random.nextInt(KEYS);
    FilteredReader reader;

    Page(String start) {
      reader =
          new FilteredReader(
              fixture.another(), from(start).setLastRecords(start.equals("last") ? 2L : null));
    }

    SubscribeFiltered.Builder from(String start) {
      return FilteredReader.subscription(start, key.isEmpty() ? null : "key = '" + key + "'")
          .setCreditRecords(random.nextInt(4) == 0 ? random.nextInt(5) : 10_000);
    }

    void reconnect() {
      FilteredReader before = reader.read();
      if (before.positions.isEmpty()) {
        return;
      }
      before.client.session.onClosed();
      List<ResumeToken.Position> had = new ArrayList<>();
      before.positions.forEach(
          (partition, offset) ->
              had.add(
                  new ResumeToken.Position(
                      topic.partitionId(partition), offset, before.epochs.get(partition))));
      reader =
          new FilteredReader(
              fixture.another(),
              from("resume").setResumeToken(new ResumeToken(FakeBroker.CLUSTER, had).toText()));
      reader.records.putAll(before.records);
      reader.starts.putAll(before.starts);
    }

    void unblock() {
      reader.client.transport.writable = true;
      reader.client.session.onWritable();
      reader.client.send(new Resume(1, List.of()));
      reader.client.send(new Credit(1, 10_000L, 0L));
    }

    List<String> expected() {
      return IntStream.range(0, PARTITIONS)
          .boxed()
          .flatMap(partition -> log.get(partition).stream().skip(reader.starts.get(partition)))
          .filter(record -> record.startsWith(key))
          .toList();
    }
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("seeds", Seeds.sample(150, 600)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldGiveEachStreamExactlyItsRecordsOfTheFinalLog(long seed) {
    // given
    random = new Random(seed);
    fixture.nanosPerLook = seed % 3 * 70_000;
    fixture.broker.replies = seed % 2 == 0 ? Runnable::run : fixture.tasks::later;
    arrive();

    // when
    for (int step = 0; step < 150; step++) {
      act(pages.get(random.nextInt(pages.size())));
    }
    fixture.nanosPerLook = 0;
    fixture.broker.publishEpochs();
    pages.forEach(Page::unblock);
    IntStream.range(0, PARTITIONS).forEach(this::append);
    for (int round = 0; round < 5; round++) {
      fixture.pass(2_000);
      fixture.tasks.runAll();
    }

    // then
    for (Page page : pages) {
      assertThat(page.reader.told(Error.class)).isEmpty();
      assertThat(page.reader.told(CaughtUp.class))
          .as("caughtUp for '%s' in %s", page.key, page.reader.others)
          .isNotEmpty();
      assertThat(page.reader.all())
          .as("the key '%s', after %s", page.key, page.reader.told(Gap.class))
          .isEqualTo(page.expected());
    }
  }

  private void act(Page page) {
    List<Runnable> waiting = fixture.tasks.waiting;
    switch (random.nextInt(22)) {
      case 0, 1, 2, 3, 4, 5 -> append(random.nextInt(PARTITIONS));
      case 6 -> arrive();
      case 7 -> page.reconnect();
      case 8 -> page.reader.client.transport.writable = false;
      case 9 -> page.reader.client.send(new Pause(1, List.of()));
      case 10, 11 -> page.unblock();
      case 12 -> fixture.pass(SessionLoop.TICK_MS);
      case 13 -> elect(random.nextInt(PARTITIONS));
      case 14, 15 -> fixture.broker.publishEpochs();
      case 16 -> fixture.tasks.runAll();
      default -> {
        for (int i = random.nextInt(12); i > 0 && !waiting.isEmpty(); i--) {
          waiting.remove(random.nextInt(waiting.size())).run();
        }
      }
    }
  }

  private void arrive() {
    String start = List.of("earliest", "latest", "last").get(random.nextInt(3));
    for (int i = random.nextInt(8); i >= 0; i--) {
      pages.add(new Page(start));
    }
  }

  private void append(int partition) {
    String record = "k" + random.nextInt(KEYS) + "=" + written++;
    log.get(partition).add(record);
    fixture.broker.appendKeyed(topic, partition, record);
  }

  /** The new leader lacks up to three records. The node hears of it in a later step. */
  private void elect(int partition) {
    List<String> records = log.get(partition);
    records.subList(Math.max(0, records.size() - random.nextInt(4)), records.size()).clear();
    fixture.broker.log(topic, partition).truncate(records.size());
    fixture.broker.endWaits();
  }
}
