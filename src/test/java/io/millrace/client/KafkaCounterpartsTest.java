package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings that a user of Kafka's clients brings along. */
class KafkaCounterpartsTest {
  @ParameterizedTest
  @CsvSource({
    "key.deserializer, Serde",
    "value.deserializer, Serde",
    "fetch.min.bytes, none is needed",
    "fetch.max.wait.ms, none is needed",
    "max.partition.fetch.bytes, fetch.max.bytes",
    "partition.assignment.strategy, group.remote.assignor",
    "heartbeat.interval.ms, group.consumer.heartbeat.interval.ms",
    "session.timeout.ms, group.consumer.session.timeout.ms",
    "max.poll.interval, max.poll.interval.ms",
    "ssl.truststore.location, tls.trust.pem"
  })
  void shouldNameTheCounterpartForAConsumer(String name, String counterpart) {
    // when // then
    assertThatThrownBy(() -> ConsumerSettings.of(Map.of(name, "1")))
        .hasMessageContainingAll(name, counterpart);
  }

  @Test
  void shouldNameAllCounterpartsAtOnce() {
    // when // then
    assertThatThrownBy(
            () -> ProducerSettings.of(Map.of("key.serializer", "K", "value.serializer", "V")))
        .hasMessageContainingAll("key.serializer", "value.serializer", "Serde");
  }

  @ParameterizedTest
  @CsvSource({
    "acks, 0",
    "acks, 1",
    "acks, all",
    "buffer.memory, 33554432",
    "compression.type, snappy",
    "retries, 3",
    "batch.size, 16384",
    "linger.ms, 1",
    "client.id, a",
    "max.request.size, 1048576",
    "max.in.flight.requests.per.connection, 1",
    "send.buffer.bytes, -1",
    "receive.buffer.bytes, 65536",
    "enable.idempotence, true"
  })
  void shouldTakeAProducersSetting(String name, String value) {
    // when // then
    assertThat(ProducerSettings.of(Map.of(name, value)).given()).containsEntry(name, value);
  }
}
