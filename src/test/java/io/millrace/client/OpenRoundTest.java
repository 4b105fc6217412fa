package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenRoundTest {
  private static final int PARTITIONS = 10;

  private final SimulatedLoop loop = new SimulatedLoop();
  private final ModelBroker broker = new ModelBroker(loop, new Random(7));

  @ParameterizedTest
  @CsvSource({
    "true, all, 1, 20",
    "true, 1, 1, 20",
    "true, all, 7000, 9 9 2",
    "true, all, 40000, ''",
    "true, 0, 1, ''",
    "false, all, 1, ''"
  })
  void shouldSendTheSmallBatchesThatAreReadyAsOneMessage(
      boolean takesRounds, String acks, int valueBytes, String rounds) {
    // given
    broker.takesRounds = takesRounds;
    broker.createTopic("a", PARTITIONS);
    broker.createTopic("b", PARTITIONS);
    Producer producer =
        new Producer(
            ProducerSettings.of(Map.of("acks", acks)),
            Partitioners.BY_KEY,
            loop,
            broker,
            new Random(7));
    sendToAll(producer, "first");
    loop.runFor(100);
    broker.rounds.clear();
    String value = "x".repeat(valueBytes);

    // when
    sendToAll(producer, value);

    // then
    assertThat(broker.rounds.stream().map(String::valueOf).collect(Collectors.joining(" ")))
        .isEqualTo(rounds);
    for (int partition = 0; partition < PARTITIONS; partition++) {
      assertThat(broker.log("a", partition).values()).containsExactly("afirst", "a" + value);
      assertThat(broker.log("b", partition).values()).containsExactly("bfirst", "b" + value);
    }
  }

  private void sendToAll(Producer producer, String value) {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (String topic : List.of("a", "b")) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        sent.add(
            producer.send(
                ProducerRecord.ofText(topic, null, topic + value).withPartition(partition)));
      }
    }
    assertThat(loop.runUntil(Future.all(sent)::succeeded, 10_000)).isTrue();
    loop.runFor(100);
  }
}
