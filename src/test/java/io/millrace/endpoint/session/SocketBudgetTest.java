package io.millrace.endpoint.session;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.SocketMemory;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.Scope;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.memory.Budget;
import io.millrace.model.memory.MemoryPlan;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.SubscribeFiltered;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Subscriptions on a node whose memory for sockets is nearly used up. */
final class SocketBudgetTest {
  @AutoClose
  private final SessionFixture fixture =
      SessionFixture.greeted(WireFormat.AVRO, "socket.memory.bytes", "100000");

  private final TopicImage topic = fixture.broker.topic("t", 1);

  @Test
  void shouldRefuseOnlyTheFurtherStreamOfAConnectedClient() {
    // given
    fixture.broker.topic("wide", 1_000);
    fixture.send(SessionFixture.subscribe(1, "wide", "latest"));
    fixture.transport.take();

    // when
    fixture.send(SessionFixture.subscribe(2, "t", "latest"));

    // then
    assertThat(fixture.transport.take())
        .singleElement()
        .asString()
        .contains("THROTTLED", "socket.memory.bytes");
    assertThat(fixture.session.isClosed()).isFalse();
  }

  @Test
  void shouldSendAwayOnlyAsManyAsNewPartitionsLeaveNoRoomFor() {
    // given
    List<SessionFixture.Client> clients = Stream.generate(fixture::another).limit(20).toList();
    clients.forEach(client -> client.send(SessionFixture.subscribe(1, "t", "latest")));

    // when
    fixture.broker.growTopic(topic.name().value(), 30);

    // then
    assertThat(fixture.loop.services().socketMemory().usedBytes()).isBetween(90_000L, 105_000L);
    assertThat(clients)
        .filteredOn(client -> client.session.isClosed())
        .hasSizeBetween(5, 15)
        .allMatch(client -> client.transport.take().toString().contains("THROTTLED"));
  }

  @Test
  void shouldReleaseAnEndedStreamOfASteadySession() {
    // given
    fixture.send(filtered("t", "a").build());
    fixture.tasks.runAll();
    fixture.pass(1_000);

    // when
    fixture.session.streams().end(1, "unsubscribed");
    fixture.pass(1_000);

    // then
    assertThat(usedBytes()).isZero();
  }

  private long usedBytes() {
    return fixture.loop.services().socketMemory().usedBytes();
  }

  private static SubscribeFiltered.Builder filtered(String topic, String keyPrefix) {
    String keys =
        IntStream.range(0, 50).mapToObj(n -> "'" + keyPrefix + n + "'").collect(joining(","));
    return SubscribeFiltered.newBuilder()
        .setStreamId(1)
        .setTopics(List.of(topic))
        .setStart("latest")
        .setOffsets(List.of())
        .setWhere("key IN (" + keys + ")");
  }

  private long bytesOf(SessionFixture.Client client, SubscribeFiltered.Builder subscribe) {
    long before = usedBytes();
    client.send(subscribe.build());
    return usedBytes() - before;
  }

  @Test
  void shouldCountAnEqualFilterOnceUntilItsLastStreamEnds() {
    // given
    SessionFixture.Client first = fixture.another();
    long ofFirst = bytesOf(first, filtered("t", "a"));

    // when
    long ofSecond = bytesOf(fixture.another(), filtered("t", "a"));
    first.session.onClosed();

    // then
    assertThat(ofSecond).isBetween(1L, ofFirst / 5);
    assertThat(usedBytes()).isEqualTo(ofFirst);
  }

  @Test
  void shouldCountAFilterInFullForOtherKeysOrAnotherTopic() {
    // given
    fixture.broker.topic("u", 1);

    // when
    long ofFirst = bytesOf(fixture.another(), filtered("t", "a"));

    // then
    assertThat(bytesOf(fixture.another(), filtered("t", "b"))).isEqualTo(ofFirst);
    assertThat(bytesOf(fixture.another(), filtered("u", "a"))).isEqualTo(ofFirst);
  }

  @Test
  void shouldKeepNoShareOfAFilterForARefusedSubscription() {
    // given
    SessionFixture.Client served = fixture.another();
    served.send(filtered("t", "a").build());

    // when
    fixture.send(filtered("t", "a").setMemberId("without-a-group").build());
    served.session.onClosed();

    // then
    assertThat(fixture.transport.take().toString()).contains("INVALID");
    assertThat(usedBytes()).isZero();
  }

  private static Identity ticket(int rooms) {
    Set<String> prefixes =
        IntStream.range(0, rooms).mapToObj("room-%031d/"::formatted).collect(toSet());
    Scope scope = new Scope(Set.of("t"), Set.of(Operation.READ), prefixes, "");
    return new Identity(new Principal("chat"), Identity.NEVER, scope, null);
  }

  @Test
  void shouldRefuseTicketsOnceTheyHaveFilledTheNode() {
    // given
    List<SessionFixture.Client> pages = Stream.generate(fixture::another).limit(5).toList();
    pages.forEach(page -> page.session.toAuthenticating(() -> {}));

    // when
    pages.forEach(page -> page.session.onLoggedIn(ticket(500)));

    // then
    assertThat(pages)
        .map(page -> page.session.isClosed())
        .containsExactly(false, false, false, true, true);
    assertThat(pages.get(4).transport.take().toString()).contains("THROTTLED");
    assertThat(usedBytes()).isBetween(3 * 44_000L, 3 * 50_000L);
  }

  @Test
  void shouldRenewATicketAndAdmitAUserOnAFullNode() {
    // given
    SessionFixture.Client page = fixture.another();
    page.session.onLoggedIn(ticket(2_000));

    // when
    page.session.onLoggedIn(ticket(2_000));
    Set<Principal> groups = Set.of(new Principal("operators"));
    fixture.session.onLoggedIn(
        new Identity(new Principal("ann"), Identity.NEVER, null, null, null, groups));

    // then
    assertThat(usedBytes()).isGreaterThan(115_000);
    assertThat(page.session.isClosed()).isFalse();
    assertThat(fixture.session.isClosed()).isFalse();
  }

  @Test
  void shouldKeepRoomForCommandsWhenStateGrowsOnAFullNode() {
    // given
    AtomicLong stateBytes = new AtomicLong();
    SocketMemory memory = besideState(stateBytes::get);
    while (memory.hasRoomFor(SocketMemory.Use.PAGE)) {
      memory.add(10_000);
    }

    // when
    stateBytes.set(30L << 20);

    // then
    assertThat(memory.hasRoomFor(SocketMemory.Use.SUBSCRIPTION)).isFalse();
    assertThat(memory.hasRoomFor(SocketMemory.Use.CONNECTION)).isTrue();
    memory.add(20L << 20);
    assertThat(memory.hasRoomFor(SocketMemory.Use.CONNECTION)).isFalse();
  }

  @Test
  void shouldAnswerTheWriteOfAClientThatItSendsAway() {
    // given
    fixture.loop.services().socketMemory().add(110_000);
    fixture.send(
        ProduceRecords.newBuilder()
            .setRequestId(1)
            .setTopic("t")
            .setRecords(List.of(SessionFixture.plain("k", "v")))
            .build());

    // when
    fixture.send(SessionFixture.subscribe(1, "t", "latest"));
    fixture.pass(SessionLoop.TICK_MS);
    fixture.broker.answerProduces();

    // then
    assertThat(fixture.transport.take())
        .map(message -> message.getSchema().getName())
        .startsWith("Goaway", "Produced");
    fixture.loop.services().socketMemory().add(-110_000);
  }

  @ParameterizedTest
  @CsvSource({"0, 132", "100, 32", "123, 30"})
  void shouldGiveSocketsWhatStateLeavesOfTheDefaultHeap(long stateMb, long expectedMb) {
    // when
    SocketMemory memory = besideState(() -> stateMb << 20);

    // then
    assertThat(memory.limitBytes() >> 20).isEqualTo(expectedMb);
  }

  private static SocketMemory besideState(LongSupplier stateBytes) {
    MemoryPlan plan = new MemoryPlan(BrokerSettings.of(Map.of()), 247L << 20, 0);
    plan.register(Budget.STATE, stateBytes);
    return new SocketMemory(plan);
  }
}
