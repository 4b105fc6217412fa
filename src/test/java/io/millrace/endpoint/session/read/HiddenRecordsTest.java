package io.millrace.endpoint.session.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.search.LastRecords;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.Records;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.Subscribed;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Streams of partitions in which markers and aborted transactions take up offsets. */
final class HiddenRecordsTest {
  @AutoClose private SessionFixture fixture;
  private TopicImage topic;

  private void open(WireFormat format, String... features) {
    fixture = new SessionFixture(format);
    fixture.send(new Hello(1, 1, "test", List.of(features)));
    fixture.transport.frames.clear();
    topic = fixture.broker.topic("t", 1);
  }

  private static Subscribe.Builder subscription(String start) {
    return Subscribe.newBuilder()
        .setStreamId(1)
        .setTopics(List.of("t"))
        .setStart(start)
        .setOffsets(List.of())
        .setCreditRecords(1 << 20)
        .setCreditBytes(1 << 30);
  }

  private List<String> last(long records) {
    fixture.send(subscription("last").setLastRecords(records).build());
    return SessionFixture.values(fixture.transport.take());
  }

  @ParameterizedTest
  @CsvSource({
    "0, ''",
    "1, f",
    "2, ef",
    "3, def",
    "4, cdef",
    "5, bcdef",
    "6, abcdef",
    "7, abcdef",
    "99, abcdef"
  })
  void shouldCountOnlyRecordsThatTheReaderSeesAmongTheLast(long records, String values) {
    // given
    open(WireFormat.AVRO);
    fixture.broker.append(topic, 0, "a", "b");
    fixture.broker.appendTransaction(topic, 0, true, "c", "d", "e");
    fixture.broker.appendTransaction(topic, 0, false, "x", "y", "z");
    fixture.broker.appendTransaction(topic, 0, true, "f");
    fixture.broker.appendTransaction(topic, 0, false, "x");

    // when // then
    assertThat(String.join("", last(records))).isEqualTo(values);
  }

  @Test
  void shouldCountAbortedRecordsForAReaderThatSeesThem() {
    // given
    open(WireFormat.AVRO, Features.UNCOMMITTED);
    fixture.broker.appendTransaction(topic, 0, true, "a");
    fixture.broker.appendTransaction(topic, 0, false, "x");
    fixture.broker.appendTransaction(topic, 0, false, "y");

    // when // then
    assertThat(last(2)).containsExactly("x", "y");
  }

  @Test
  void shouldNotCountOffsetsThatCompactionHasEmptied() {
    // given
    open(WireFormat.AVRO);
    List.of("a", "b", "c", "d", "e").forEach(value -> fixture.broker.append(topic, 0, value));
    fixture.broker.log(topic, 0).batches.subList(2, 4).clear();

    // when // then
    assertThat(last(2)).containsExactly("b", "e");
  }

  @Test
  void shouldCountOffsetsWhereCountingRecordsWouldReadTooMuch() {
    // given
    open(WireFormat.AVRO);
    String large = "v".repeat(LastRecords.READ_BYTES);
    for (int i = 0; i < 2 * LastRecords.MAX_READS; i++) {
      fixture.broker.append(topic, 0, large);
    }

    // when
    fixture.send(
        subscription("last")
            .setLastRecords(2L * LastRecords.MAX_READS - 3)
            .setCreditRecords(0)
            .build());

    // then
    assertThat(fixture.broker.fetches).hasValue(LastRecords.MAX_READS);
    assertThat(((Subscribed) fixture.transport.take().get(0)).getPositions().get(0).getNextOffset())
        .isEqualTo(3);
  }

  @Test
  void shouldTellAClientThatAsksForItOfOffsetsWithoutRecords() {
    // given
    open(WireFormat.AVRO, Features.EMPTY_RECORDS);
    fixture.send(subscription("earliest").build());
    fixture.transport.take();

    // when
    fixture.broker.appendTransaction(topic, 0, false, "x");

    // then
    Records told = (Records) fixture.transport.take().get(0);
    assertThat(told.getNextOffset()).isEqualTo(2);
    assertThat(told.getBatches().remaining()).isZero();
  }

  @Test
  void shouldNotTellOtherClients() {
    // given
    open(WireFormat.AVRO);
    fixture.send(subscription("earliest").build());
    fixture.transport.take();

    // when
    fixture.broker.appendTransaction(topic, 0, false, "x");

    // then
    assertThat(fixture.transport.take()).isEmpty();
  }

  @Test
  void shouldNotWriteToAFullSocket() {
    // given
    open(WireFormat.AVRO, Features.EMPTY_RECORDS);
    fixture.send(subscription("earliest").build());
    fixture.transport.take();
    fixture.transport.writable = false;

    // when
    fixture.broker.appendTransaction(topic, 0, false, "x");

    // then
    assertThat(fixture.transport.take()).isEmpty();
  }

  @Test
  void shouldTellAJsonMemberThatCommitsOfTheOffsetBehindAbortedRecords() {
    // given
    open(WireFormat.JSON);
    fixture.send(subscription("earliest").setGroup("g").setAutoCommitIntervalMs(0).build());
    fixture.transport.takeText();

    // when
    fixture.broker.appendTransaction(topic, 0, false, "x");

    // then
    assertThat(fixture.transport.takeText())
        .map(JsonObject::new)
        .singleElement()
        .satisfies(
            told -> {
              assertThat(told.getString("type")).isEqualTo("records");
              assertThat(told.getJsonArray("records")).isEmpty();
              assertThat(told.getString("nextOffset")).isEqualTo("2");
              assertThat(told.getString("creditRecords")).isEqualTo("0");
            });
  }
}
