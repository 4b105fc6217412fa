package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.SocketMemory;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.ProduceRecords;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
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
  void shouldKeepRoomForCommandsWhenStateGrowsOnAFullNode() {
    // given
    AtomicLong stateBytes = new AtomicLong();
    SocketMemory memory =
        new SocketMemory(BrokerSettings.of(Map.of()), 247L << 20, stateBytes::get);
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
    SocketMemory memory =
        new SocketMemory(BrokerSettings.of(Map.of()), 247L << 20, () -> stateMb << 20);

    // then
    assertThat(memory.limitBytes() >> 20).isEqualTo(expectedMb);
  }
}
