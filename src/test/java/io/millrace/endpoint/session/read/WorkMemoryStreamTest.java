package io.millrace.endpoint.session.read;

import static io.millrace.endpoint.session.read.FilteredReader.subscription;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.SessionFixture;
import io.millrace.model.image.TopicImage;
import io.millrace.model.memory.WorkMemory;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions whose scans and frames have to wait for the node's working memory. */
final class WorkMemoryStreamTest {
  private static final String LARGE = "v".repeat(2 << 20);
  private static final String LARGER = "v".repeat(5 << 20);

  @AutoClose private final SessionFixture fixture = new SessionFixture(WireFormat.AVRO);
  private final TopicImage topic = fixture.broker.topic("t", 1);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldDecompressLargeRecordsOnlyInTurnAndDeliverEachOnce(boolean isLive) {
    // given
    WorkMemory.Reservation other = takeAll(fixture);
    FilteredReader live = isLive ? open("latest") : null;
    appendCompressed("a", LARGE, "b", LARGER, "c");
    FilteredReader reader = live == null ? open("earliest") : live;
    assertThat(reader.all()).isSubsetOf("k=a");
    assertThat(fixture.workMemory.waiting()).isOne();

    // when
    other.release();
    fixture.tasks.runAll();

    // then
    assertThat(reader.all())
        .map(String::length)
        .containsExactly(3, LARGE.length() + 2, 3, LARGER.length() + 2, 3);
    assertThat(fixture.workMemory.usedBytes()).isZero();
  }

  @Test
  void shouldReturnTheMemoryOfAReaderThatLeavesWhileItWaits() {
    // given
    WorkMemory.Reservation other = takeAll(fixture);
    appendCompressed(LARGE);
    FilteredReader reader = open("earliest");

    // when
    reader.client.session.onClosed();
    other.release();
    fixture.tasks.runAll();

    // then
    assertThat(fixture.workMemory.usedBytes()).isZero();
    assertThat(fixture.workMemory.waiting()).isZero();
  }

  @Test
  void shouldWriteALargeMatchAtOnceToASocketThatFills() {
    // given
    FilteredReader reader = open("latest");
    reader.client.transport.messagesUntilFull = 1;

    // when
    appendCompressed(LARGER);

    // then
    assertThat(reader.all()).hasSize(1);
  }

  @Test
  void shouldPauseOnlyTheConnectionOfAFrameThatWaits() {
    try (SessionFixture json = SessionFixture.greeted(WireFormat.JSON)) {
      // given
      json.broker.topic("t", 1);
      WorkMemory.Reservation other = takeAll(json);
      json.sendText("{\"type\":\"ping\"" + " ".repeat(2 << 20) + "}");
      assertThat(json.transport.reading).isFalse();
      assertThat(json.transport.frames).isEmpty();

      // when
      other.release();
      json.tasks.runAll();

      // then
      assertThat(json.transport.takeText()).singleElement().asString().contains("pong");
      assertThat(json.transport.reading).isTrue();
      assertThat(json.workMemory.usedBytes()).isZero();
    }
  }

  private static WorkMemory.Reservation takeAll(SessionFixture node) {
    return node.workMemory.reserve(WorkMemory.Use.COMPUTING, 1 << 30);
  }

  private FilteredReader open(String start) {
    FilteredReader reader =
        new FilteredReader(
            fixture.another(), subscription(start, "key != 'x'").setCreditBytes(1 << 30));
    fixture.tasks.runAll();
    return reader;
  }

  private void appendCompressed(String... values) {
    RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.GZIP, 100);
    for (String value : values) {
      batch.append(1_000, "k".getBytes(UTF_8), value.getBytes(UTF_8), List.of());
    }
    fixture.broker.log(topic, 0).append(batch.build());
    fixture.broker.appendKeyed(topic, 0, "x=wakes the readers");
    fixture.tasks.runAll();
  }
}
