package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalTime;
import java.time.YearMonth;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class TypedRecordsTest {
  record Order(long id, Instant placed) {}

  record Visit(Instant at, LocalTime opens) {}

  sealed interface Event {}

  record Placed(String id, String type) implements Event {}

  sealed interface Ended extends Event {}

  record Cancelled(String id) implements Ended {}

  record Closed() implements Ended {}

  enum Signal implements Event {
    PING
  }

  non-sealed interface Extension extends Event {}

  record Custom() implements Extension {}

  record Story(String title, List<Event> events, Optional<Ended> end) {}

  record Job(Comparable<String> order, Step step) {}

  interface Step {}

  record Note(Optional<String> text, OptionalLong likes, YearMonth month, ZoneId zone) {}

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
    Serde<Visit> avro = new FakeRegistry(schema).values(Visit.class);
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

  @Test
  void shouldRefuseToWriteAValueWithoutItsClass() {
    // given
    List<Runnable> writes =
        List.of(
            () -> ProducerRecord.of("t", "k", new Closed(), Serde.json(Event.class)),
            () -> ProducerRecord.of("t", "k", new Cancelled("1"), Serde.json(Event.class)),
            () ->
                ProducerRecord.of(
                    "t", "k", new Story("", List.of(), Optional.empty()), Serde.json(Story.class)),
            () -> ProducerRecord.of("t", "k", new Job("a", null), Serde.json(Job.class)));

    // when // then
    for (Runnable write : writes) {
      assertThatThrownBy(write::run)
          .hasMessageContaining("Serde.jsonWithType")
          .isInstanceOfSatisfying(
              StreamException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIG));
    }
  }

  @Test
  void shouldWriteOneClassOfASealedTypeAsItIs() {
    // when
    ProducerRecord own =
        ProducerRecord.of("t", "k", new Cancelled("1"), Serde.json(Cancelled.class));
    ProducerRecord any = ProducerRecord.of("t", "k", new Cancelled("1"), Serde.json(Object.class));

    // then
    assertThat(List.of(own.valueText(), any.valueText())).containsOnly("{\"id\":\"1\"}");
  }

  @Test
  void shouldStoreTheTypeOfSealedValuesAtAnyDepth() {
    // given
    Serde<Event> events = Serde.jsonWithType(Event.class);
    Serde<Story> stories = Serde.jsonWithType(Story.class);
    Story story =
        new Story(
            "tea",
            List.of(new Placed("1", "express"), Signal.PING, new Closed()),
            Optional.of(new Cancelled("1")));

    // when
    ConsumerRecord event = received(ProducerRecord.of("t", "k", new Cancelled("1"), events));

    // then
    assertThat(event.valueText()).isEqualTo("{\"@type\":\"Cancelled\",\"id\":\"1\"}");
    assertThat(event.value(events)).isEqualTo(new Cancelled("1"));
    assertThat(received(ProducerRecord.of("t", "k", story, stories)).value(stories))
        .isEqualTo(story);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{\"id\":\"1\"}", "{\"@type\":\"java.io.File\"}", "{\"@type\":\"Order\"}"})
  void shouldReadOnlyPermittedTypes(String value) {
    ConsumerRecord record = received(ProducerRecord.ofText("t", "k", value));

    assertThatThrownBy(() -> record.value(Serde.jsonWithType(Event.class)))
        .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_RECORD);
  }

  @Test
  void shouldRefuseToWriteATypeThatCouldNotBeRead() {
    assertThatThrownBy(
            () -> ProducerRecord.of("t", "k", new Custom(), Serde.jsonWithType(Event.class)))
        .hasMessageContaining("Custom could not be read again")
        .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_CONFIG);
    assertThatThrownBy(
            () -> ProducerRecord.of("t", "k", new Job("a", null), Serde.jsonWithType(Job.class)))
        .hasMessageContaining("Step could not be read again")
        .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_CONFIG);
  }

  @Test
  void shouldMapOptionalFieldsToTheirValueOrNull() {
    // given
    Serde<Note> json = Serde.json(Note.class);
    Note note =
        new Note(Optional.of("hi"), OptionalLong.empty(), YearMonth.of(2026, 3), ZoneId.of("CET"));

    // when
    ConsumerRecord record = received(ProducerRecord.of("t", "k", note, json));

    // then
    assertThat(record.valueText())
        .isEqualTo("{\"text\":\"hi\",\"likes\":null,\"month\":\"2026-03\",\"zone\":\"CET\"}");
    assertThat(record.value(json)).isEqualTo(note);
    assertThat(received(ProducerRecord.ofText("t", "k", "{\"likes\":3}")).value(json))
        .isEqualTo(new Note(Optional.empty(), OptionalLong.of(3), null, null));
  }

  @Test
  void shouldWriteWithASchemaThatWasRegisteredAfterTheFirstFailure() {
    // given
    String schema = "{'type':'record','name':'P','fields':[{'name':'id','type':'string'}%s]}";
    FakeRegistry registry = new FakeRegistry(schema.formatted(""));
    Serde<Placed> avro = registry.values(Placed.class);
    Placed placed = new Placed("1", "express");
    assertThatThrownBy(() -> ProducerRecord.of("t", "k", placed, avro))
        .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_RECORD);

    // when
    registry.add(schema.formatted(",{'name':'type','type':'string'}"));

    // then
    assertThat(received(ProducerRecord.of("t", "k", placed, avro)).value(avro)).isEqualTo(placed);
  }

  static Stream<Exception> faultsOfThePrograms() {
    return Stream.of(
        new ClassCastException(),
        new ClassNotFoundException(),
        new IllegalStateException(new NoClassDefFoundError()));
  }

  @ParameterizedTest
  @MethodSource("faultsOfThePrograms")
  void shouldNotBlameTheRecordForTheClassesOfTheProgram(Exception fault) {
    // given
    Serde<String> broken =
        Serde.of(
            text -> new byte[0],
            bytes -> {
              throw new IOException(fault);
            });
    ConsumerRecord record = received(ProducerRecord.ofText("t", null, "valid"));

    // when // then
    assertThatThrownBy(() -> record.value(broken))
        .isInstanceOfSatisfying(
            StreamException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIG));
  }
}
