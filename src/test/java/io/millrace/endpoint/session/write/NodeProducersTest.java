package io.millrace.endpoint.session.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.SessionFixture;
import io.millrace.model.ErrorCode;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.record.BatchHeader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Two event loops of one node, each with a broker that records what the loop sends. */
final class NodeProducersTest {
  private final NodeProducers node =
      new NodeProducers(BrokerSettings.of(Map.of("stream.batch.buffer.bytes", "1024")));
  @AutoClose private final SessionFixture first = loop();
  @AutoClose private final SessionFixture second = loop();

  private SessionFixture loop() {
    SessionFixture loop = new SessionFixture(WireFormat.AVRO, node);
    loop.send(new Hello(1, 1, "test", List.of()));
    loop.transport.frames.clear();
    return loop;
  }

  private TopicImage topic(int partitions) {
    first.broker.topic("t", partitions);
    return second.broker.topic("t", partitions);
  }

  private static void send(SessionFixture loop, String value) {
    loop.send(new ProduceRecords(1L, "t", List.of(SessionFixture.plain(null, value)), -1, 0));
  }

  @Test
  void shouldLimitTheWaitingBytesOfAllLoopsTogether() {
    // given
    topic(1);
    send(first, "x".repeat(600));

    // when
    send(second, "y".repeat(600));
    second.pass(100);

    // then
    assertThat(second.broker.produces).isEmpty();
    first.broker.answerProduces();
    second.pass(100);
    second.broker.answerProduces();
    assertThat(second.broker.produces).isNotEmpty();
  }

  @Test
  void shouldGiveRecordsWithoutAKeyToThePartitionsInTurnOnAnyLoop() {
    // given
    TopicImage topic = topic(2);

    // when
    for (SessionFixture loop : List.of(first, second)) {
      send(loop, "v");
      loop.broker.answerProduces();
    }

    // then
    assertThat(first.broker.log(topic, 1).batches).hasSize(1);
    assertThat(second.broker.log(topic, 0).batches).hasSize(1);
  }

  @Test
  void shouldKeepNoIdleProducerAndContinueItsSequence() {
    // given
    TopicImage topic = topic(1);

    // when
    for (String value : List.of("a", "b")) {
      send(first, value);
      first.broker.answerProduces();
    }

    // then
    assertThat(first.producers.size()).isZero();
    assertThat(node.takeId(topic.partitionId(0), false)).isEqualTo(new NodeProducers.IdleId(1, 2));
    assertThat(node.takeId(topic.partitionId(0), false)).isNull();
  }

  @Test
  void shouldNotShareAnIdWhileItsBatchIsInFlight() {
    // given
    TopicImage topic = topic(1);
    node.releaseId(topic.partitionId(0), new NodeProducers.IdleId(77, 0));

    // when
    send(first, "a");
    send(second, "b");
    first.broker.answerProduces();
    second.broker.answerProduces();

    // then
    assertThat(BatchHeader.producerId(first.broker.log(topic, 0).batches.get(0), 0)).isEqualTo(77);
    assertThat(BatchHeader.producerId(second.broker.log(topic, 0).batches.get(0), 0)).isEqualTo(1);
  }

  @Test
  void shouldNotPassOnAnIdWhoseLastBatchMayBeWritten() {
    // given
    TopicImage topic = topic(1);
    first.broker.refusals.add(ErrorCode.UNKNOWN_OUTCOME);
    first.send(new ProduceRecords(1L, "t", List.of(SessionFixture.plain(null, "v")), -1, 1_000));
    first.pass(1_100);

    // when
    first.broker.answerProduces();

    // then
    assertThat(node.takeId(topic.partitionId(0), false)).isNull();
  }
}
