package io.millrace.endpoint.session.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.CrowdLimits;
import io.millrace.endpoint.session.FakeBroker;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.SessionFixture.Client;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Pause;
import io.millrace.protocol.stream.message.Records;
import io.millrace.protocol.stream.message.Resume;
import io.millrace.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A topic with followers for three turns. */
final class TailTurnsTest {
  private static final long MUCH = 1L << 40;

  @AutoClose
  private final SessionFixture fixture =
      SessionFixture.greeted(WireFormat.AVRO, "stream.message.max.bytes", "4096");

  private final FakeBroker broker = fixture.broker;
  private final TopicImage topic = broker.topic("t", 2);
  private final List<Client> clients = new ArrayList<>();

  @BeforeEach
  void subscribeAll() {
    for (int i = 0; i < 3 * CrowdLimits.DEFAULT.readersPerStep(); i++) {
      follow(MUCH);
    }
  }

  @Test
  void shouldGiveALaterSessionAllThatWaitsInOneMessage() {
    // given
    broker.append(topic, 0, "a");
    turn();

    // when
    broker.appendTransaction(topic, 0, false, "aborted");
    broker.append(topic, 0, "b");
    fixture.tasks.runAll();

    // then
    assertThat(records(clients.get(0))).extracting(Records::getNextOffset).containsExactly(1L, 4L);
    List<Records> late = records(last());
    assertThat(SessionFixture.values(late)).containsExactly("a", "b");
    assertThat(late).extracting(Records::getCreditRecords).containsExactly(2L);
  }

  @Test
  void shouldServeAllPartitionsOfASessionInOneTurn() {
    // given
    broker.append(topic, 0, "a");
    broker.append(topic, 1, "b");

    // when
    turn();

    // then
    assertThat(values(clients.get(0))).containsExactly("a", "b");
    assertThat(values(last())).isEmpty();
  }

  @Test
  void shouldKeepWithinTheCredit() {
    // given
    Client client = follow(2);
    List.of("a", "b", "c").forEach(value -> broker.append(topic, 0, value));

    // when
    fixture.tasks.runAll();

    // then
    assertThat(values(client)).containsExactly("a", "b");
  }

  @Test
  void shouldLeaveRecordsInTheLogWhileAWholeMessageWaits() {
    // given
    int before = broker.fetches.get();

    // when
    for (int i = 0; i < 10; i++) {
      broker.append(topic, 0, "x".repeat(3_000));
    }
    int fetches = broker.fetches.get() - before;
    fixture.tasks.runAll();

    // then
    assertThat(fetches).isEqualTo(1);
    assertThat(records(last())).hasSize(10).noneMatch(Records::getMore);
  }

  @Test
  void shouldPauseOnlyWhileRecordsKeepComing() {
    // when
    long inBurst = pausesNanos(3, "a");
    long inFlow = pausesNanos(12, "a");
    long inNextBurst = pausesNanos(3, "a");

    // then
    assertThat(inBurst).isZero();
    assertThat(inFlow).isPositive();
    assertThat(inNextBurst).isZero();
  }

  @Test
  void shouldNotPauseWhileRecordsWaitInTheLog() {
    // when
    long pausesNanos = pausesNanos(12, "x".repeat(5_000));

    // then
    assertThat(pausesNanos).isZero();
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Seeds.sample(1, 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldDeliverEverythingOnceAndInOrderWhileFollowersLeaveAndReturn(long seed) {
    // given
    Random random = new Random(seed);
    List<String> sent = new ArrayList<>();

    // when
    for (int i = 0; i < 300; i++) {
      Client client = clients.get(random.nextInt(8) * clients.size() / 8);
      switch (random.nextInt(7)) {
        case 0 -> {
          sent.add(i + "x".repeat(random.nextInt(10) == 0 ? 5_000 : 100));
          broker.append(topic, 0, sent.get(sent.size() - 1));
        }
        case 1 -> broker.appendTransaction(topic, 0, false, "aborted");
        case 2 -> client.send(new Pause(1, List.of()));
        case 3 -> client.transport.writable = false;
        case 4, 5 -> resume(client);
        default -> turn();
      }
    }
    clients.forEach(TailTurnsTest::resume);
    fixture.tasks.runAll();

    // then
    clients.forEach(client -> assertThat(values(client)).isEqualTo(sent));
  }

  private static void resume(Client client) {
    client.transport.writable = true;
    client.session.onWritable();
    client.send(new Resume(1, List.of()));
  }

  /** The sum of the pauses if a record comes before each of so many turns. */
  private long pausesNanos(int turns, String value) {
    fixture.nanosPerLook = 1_000;
    fixture.tasks.delayedNanos = 0;
    for (int i = 0; i < turns; i++) {
      broker.append(topic, 0, value);
      turn();
    }
    fixture.tasks.runAll();
    return fixture.tasks.delayedNanos;
  }

  /** Runs a turn, and the task behind its flushes. */
  private void turn() {
    for (int i = 0; i < 2 && !fixture.tasks.waiting.isEmpty(); i++) {
      fixture.tasks.waiting.remove(0).run();
    }
  }

  private Client follow(long creditRecords) {
    Client client = fixture.another();
    client.send(SessionFixture.subscribe(1, "t", "latest"));
    client.send(new Credit(1, creditRecords, MUCH));
    clients.add(client);
    return client;
  }

  private Client last() {
    return clients.get(clients.size() - 1);
  }

  private static List<String> values(Client client) {
    return SessionFixture.values(records(client));
  }

  private static List<Records> records(Client client) {
    return client.transport.take().stream()
        .filter(Records.class::isInstance)
        .map(Records.class::cast)
        .toList();
  }
}
