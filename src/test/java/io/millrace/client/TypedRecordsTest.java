package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.ErrorCode;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalTime;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TypedRecordsTest {
  record Order(long id, Instant placed) {}

  record Visit(Instant at, LocalTime opens) {}

  private static ConsumerRecord received(ProducerRecord sent) {
    return new ConsumerRecord("orders", 2, 41, 0, sent.key(), sent.value(), sent.headers());
  }

  @Test
  void shouldKeepAValueWhoseBufferWasRead() {
    // given
    ByteBuffer inBatch = ByteBuffer.wrap("..paid..".getBytes(StandardCharsets.UTF_8), 2, 4);
    ConsumerRecord record =
        received(
            new ProducerRecord("orders", null, inBatch)
                .withHeader("a", "1")
                .withHeader("b", "2")
                .withHeader("b", "3"));

    // when
    record.value().get(new byte[4]);

    // then
    assertThat(record.value().remaining()).isZero();
    assertThat(record.valueText()).isEqualTo("paid");
    assertThat(record.valueBytes()).asString().isEqualTo("paid");
    assertThat(Stream.of("a", "b", "c").map(record::headerText)).containsExactly("1", "3", null);
  }

  @Test
  void shouldWriteAndReadJson() {
    // given
    Serde<Order> json = Serde.json(Order.class);
    Order order = new Order(7, Instant.EPOCH);

    // when
    ConsumerRecord record = received(ProducerRecord.of("orders", "k", order, json));

    // then
    assertThat(record.valueText()).isEqualTo("{\"id\":7,\"placed\":\"1970-01-01T00:00:00Z\"}");
    assertThat(record.value(json)).isEqualTo(order);
    assertThat(received(ProducerRecord.of("orders", "k", null, json)).value(json)).isNull();
    assertThat(
            received(ProducerRecord.ofText("orders", "k", "{\"id\":7,\"new\":1}")).value(json).id())
        .isEqualTo(7);
  }

  @Test
  void shouldTruncateTimesToThePrecisionOfAnAvroSchema() {
    // given
    String schema =
        """
        {"type":"record","name":"Visit","fields":[
          {"name":"at","type":["null",{"type":"long","logicalType":"timestamp-millis"}]},
          {"name":"opens","type":{"type":"int","logicalType":"time-millis"}}]}
        """;
    Serde<Visit> avro =
        new SchemaSerde<>(
            path -> JsonObject.of("id", 1, "schema", schema).encode(),
            false,
            Serde.json(Visit.class));
    Visit visit =
        new Visit(Instant.ofEpochSecond(1, 123_999_999), LocalTime.parse("08:00:00.0019"));

    // when
    ConsumerRecord record = received(ProducerRecord.of("orders", "k", visit, avro));

    // then
    assertThat(record.value(avro))
        .isEqualTo(new Visit(Instant.ofEpochMilli(1_123), LocalTime.parse("08:00:00.001")));
  }

  @Test
  void shouldNotBlameTheRecordForAClassThatCannotBeMapped() {
    ConsumerRecord record = received(ProducerRecord.ofText("orders", "k", "{}"));

    assertThatThrownBy(() -> record.value(Serde.json(Runnable.class)))
        .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_CONFIG);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "paid",
        "7",
        "[]",
        "\"paid\"",
        "{} {}",
        "{\"id\":1.5}",
        "{\"placed\":\"soon\"}"
      })
  void shouldNameTheOffsetOfARecordThatCannotBeDecoded(String value) {
    assertThatThrownBy(
            () ->
                received(ProducerRecord.ofText("orders", "k", value))
                    .value(Serde.json(Order.class)))
        .hasMessageContaining("the value of orders-2@41")
        .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_RECORD);
  }
}
