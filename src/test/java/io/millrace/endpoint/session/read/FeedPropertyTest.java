package io.millrace.endpoint.session.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.FakeBroker;
import io.millrace.endpoint.session.FakeNodes;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ResumeToken;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Readers on two nodes with three loops each, whose keys join and leave while leaders change,
 * messages are late or lost, and transactions abort. Each gets what a lone reader of the log gets.
 */
final class FeedPropertyTest {
  private static final int PARTITIONS = 3;
  private static final int KEYS = 12;

  @AutoClose private final FakeNodes nodes = new FakeNodes(2, 3);
  private final TopicImage topic = nodes.broker.topic("t", PARTITIONS);

  /** The record at each offset; empty for an aborted record or a marker. */
  private final List<List<String>> log =
      Stream.<List<String>>generate(ArrayList::new).limit(PARTITIONS).toList();

  private final List<Page> pages = new ArrayList<>();
  private Random random;
  private int kinds;
  private int written;

  /** A stream, through all its connections. */
  private final class Page {
    final String key = "k" + random.nextInt(KEYS);
    final int kind = random.nextInt(kinds);
    FilteredReader reader = connect(subscription(random.nextInt(4) == 0 ? "earliest" : "latest"));

    SubscribeFiltered.Builder subscription(String start) {
      String where =
          switch (kind) {
            case 0, 1, 2, 3 -> "key = '" + key + "'";
            case 4, 5 -> "key STARTS WITH '" + key + "'";
            case 6, 7 -> "key = '" + key + "' AND value STARTS WITH '1'";
            case 8 -> "value STARTS WITH '1'";
            default -> null;
          };
      return FilteredReader.subscription(start, where)
          .setCreditRecords(random.nextInt(6) == 0 ? random.nextInt(3) : 10_000);
    }

    boolean wants(String record) {
      return switch (kind) {
        case 0, 1, 2, 3 -> record.startsWith(key + "=");
        case 4, 5 -> record.startsWith(key);
        case 6, 7 -> record.startsWith(key + "=1");
        case 8 -> record.contains("=1");
        default -> !record.isEmpty();
      };
    }

    FilteredReader connect(SubscribeFiltered.Builder subscription) {
      return new FilteredReader(
          nodes.loops.get(random.nextInt(nodes.loops.size())).another(), subscription);
    }

    /** Continues on any loop of any node. */
    void move() {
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
          connect(
              subscription("resume")
                  .setResumeToken(new ResumeToken(FakeBroker.CLUSTER, had).toText()));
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
          .filter(this::wants)
          .toList();
    }
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("seeds", Seeds.sample(60, 600)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldGiveEachStreamWhatALoneReaderOfTheLogGets(long seed) {
    // given
    random = new Random(seed);
    kinds = seed % 3 == 0 ? 10 : 8; // One reader without keys switches its node's sieve off.
    nodes.loops.forEach(loop -> loop.nanosPerLook = random.nextInt(3) * 100_000L);
    nodes.broker.replies = seed % 2 == 0 ? Runnable::run : nodes.network.inFlight::add;
    nodes.network.loses = () -> random.nextInt(seed % 4 == 1 ? 8 : 60) == 0;
    pages.add(new Page());

    // when
    for (int step = 0; step < 400; step++) {
      act(pages.get(random.nextInt(pages.size())));
    }
    nodes.network.loses = () -> false;
    nodes.broker.publishEpochs();
    pages.forEach(Page::unblock);
    IntStream.range(0, PARTITIONS).forEach(this::append);
    for (int round = 0; round < 12; round++) {
      nodes.pass(2_000);
      nodes.settle();
    }

    // then
    for (Page page : pages) {
      assertThat(page.reader.told(Error.class)).isEmpty();
      assertThat(page.reader.told(CaughtUp.class)).isNotEmpty();
      assertThat(page.reader.all())
          .as("kind %d with the key %s, after %s", page.kind, page.key, page.reader.told(Gap.class))
          .isEqualTo(page.expected());
      assertThat(page.reader.positions.values())
          .containsExactlyElementsOf(log.stream().map(records -> (long) records.size()).toList());
    }
  }

  private void act(Page page) {
    int partition = random.nextInt(PARTITIONS);
    switch (random.nextInt(60)) {
      case 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15 -> append(partition);
      case 16, 17 -> transact(partition, random.nextBoolean());
      case 18, 19, 20, 21, 22 -> pages.add(new Page());
      case 23, 24 -> page.move();
      case 25, 26 -> leave(page);
      case 27 -> page.reader.client.transport.writable = false;
      case 28 -> page.reader.client.send(new Pause(1, List.of()));
      case 29, 30, 31 -> page.unblock();
      case 32, 33 ->
          nodes.pass(random.nextInt(8) == 0 ? SharedReads.PROGRESS_MS : SessionLoop.TICK_MS);
      case 34 -> elect(partition);
      case 35, 36, 37 -> nodes.broker.publishEpochs();
      case 38, 39, 40, 41, 42 -> nodes.settle();
      default -> IntStream.range(0, random.nextInt(40)).forEach(i -> nodes.step(random));
    }
  }

  private void leave(Page page) {
    if (pages.size() > 1) {
      pages.remove(page);
      page.reader.client.session.onClosed();
    }
  }

  private String nextRecord() {
    return "k" + random.nextInt(KEYS) + "=" + random.nextInt(3) + "-" + written++;
  }

  private void append(int partition) {
    String record = nextRecord();
    log.get(partition).add(record);
    nodes.broker.appendKeyed(topic, partition, record);
  }

  private void transact(int partition, boolean isCommit) {
    String record = nextRecord();
    log.get(partition).addAll(List.of(isCommit ? record : "", ""));
    nodes.broker.appendKeyedTransaction(topic, partition, isCommit, record);
  }

  /** The new leader lacks up to three records, but no transaction. Nodes hear of it later. */
  private void elect(int partition) {
    List<String> records = log.get(partition);
    int kept = Math.max(records.lastIndexOf("") + 1, records.size() - random.nextInt(4));
    records.subList(kept, records.size()).clear();
    nodes.broker.log(topic, partition).truncate(kept);
    if (random.nextBoolean()) {
      nodes.network.restartLeader(random.nextInt(4) == 0 ? 1_500 : Long.MAX_VALUE);
    }
    nodes.broker.endWaits();
  }
}
