package io.millrace.endpoint.session.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.image.TopicImage;
import io.millrace.model.memory.WorkMemory;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import io.millrace.testing.Http;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages of a search by time and text. */
final class RecordSearchTest {
  private static final int PARTITIONS = 10;

  @AutoClose private final SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO);
  private final TopicImage topic = fixture.broker.topic("t", PARTITIONS);
  private Query filter = Query.EVERYTHING;
  private String words = "";
  private int limit = 50;

  private Future<Buffer> ask(boolean isBackward, String cursor) {
    Map<PartitionId, ResumeToken.Position> positions = new HashMap<>();
    if (!cursor.isEmpty()) {
      ResumeToken.parse(cursor).positions().forEach(each -> positions.put(each.partition(), each));
    }
    SearchQuery query =
        new SearchQuery(
            topic,
            IntStream.range(0, PARTITIONS).mapToObj(topic::partitionId).toList(),
            isBackward,
            OffsetsRequest.EARLIEST,
            0,
            SearchText.of(words),
            limit,
            positions,
            false,
            ContentDecoder.AS_WRITTEN,
            filter);
    Future<Buffer> page = RecordSearch.page(fixture.loop, fixture.access(), query, () -> true);
    fixture.tasks.runAll();
    assertThat(page.cause()).isNull();
    return page;
  }

  private List<JsonObject> pages(boolean isBackward) {
    List<JsonObject> pages = new ArrayList<>();
    for (String next = ""; ; ) {
      JsonObject page = ask(isBackward, next).result().toJsonObject();
      pages.add(page);
      if (page.getBoolean("done")) {
        return pages;
      }
      assertThat(page.getString("next")).isNotEqualTo(page.getString("previous"));
      next = page.getString("next");
    }
  }

  private static List<JsonObject> all(List<JsonObject> pages, String member) {
    return pages.stream().flatMap(page -> Http.objects(page, member).stream()).toList();
  }

  private static List<Long> times(List<JsonObject> pages) {
    return all(pages, "records").stream().map(each -> Http.number(each, "timestampMs")).toList();
  }

  private void append(int partition, CompressionType codec, long firstMs, String... values) {
    try (RecordBatchBuilder batch = new RecordBatchBuilder(codec, 100)) {
      for (int i = 0; i < values.length; i++) {
        batch.append(firstMs + i, null, values[i].getBytes(StandardCharsets.UTF_8), List.of());
      }
      fixture.broker.log(topic, partition).append(batch.build());
    }
  }

  @ParameterizedTest
  @CsvSource({"1, '', 1", "2, '', 7", "3, '', 1000", "4, needle, 1", "5, needle, 20"})
  void shouldFindEachRecordOnceInTheOrderOfTime(int seed, String words, int limit) {
    // given
    this.words = words;
    this.limit = limit;
    Random random = new Random(seed);
    List<Long> expected = new ArrayList<>();
    for (long time = 0; time < 300; ) {
      String[] values = new String[1 + random.nextInt(9)];
      long firstMs = time;
      for (int i = 0; i < values.length; i++, time++) {
        boolean isHit = words.isEmpty() || random.nextInt(10) == 0;
        values[i] = "x".repeat(random.nextInt(30_000)) + (isHit ? "NEEDLE" : "");
        expected.addAll(isHit ? List.of(time) : List.of());
      }
      append(random.nextInt(4), CompressionType.NONE, firstMs, values);
    }

    // when
    List<Long> forward = times(pages(false));
    List<Long> backward = new ArrayList<>(times(pages(true)));

    // then
    Collections.reverse(backward);
    assertThat(forward).isEqualTo(expected).isEqualTo(backward);
  }

  @Test
  void shouldAdvanceInEveryPageAlthoughItsFirstReadsBeginTooEarly() {
    // given
    String large = "x".repeat(300_000);
    IntStream.range(0, 30).forEach(i -> append(i % PARTITIONS, CompressionType.NONE, i, large));
    fixture.nanosPerLook = 1_000_000_000;

    // when
    List<JsonObject> pages = pages(true);

    // then
    assertThat(times(pages)).hasSize(30).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @CsvSource({"value.state = 'open', ''", ", open"})
  void shouldWaitForTheMemoryOfALargeCompressedRecord(String where, String words) {
    // given
    filter = Query.of(where, null);
    this.words = words;
    String value = "{\"text\":\"" + "x".repeat(3_000_000) + "\",\"state\":\"open\"}";
    append(0, CompressionType.GZIP, 0, "{}", value);
    WorkMemory.Reservation other = fixture.workMemory.reserve(WorkMemory.Use.COMPUTING, 32 << 20);
    Future<Buffer> page = ask(true, "");
    assertThat(page.isComplete()).isFalse();

    // when
    other.release();
    fixture.tasks.runAll();

    // then
    JsonObject json = page.result().toJsonObject();
    assertThat(Http.objects(json, "records"))
        .extracting(record -> record.getInteger("valueBytes"))
        .containsExactly(value.length());
    assertThat(json.getString("scannedRecords")).isEqualTo("2");
    assertThat(fixture.workMemory.usedBytes()).isZero();
  }

  @Test
  void shouldEndAPageOfLargeHitsEarlyAndInOrder() {
    // given
    List<RecordHeader> headers =
        Collections.nCopies(100, new RecordHeader("h", ByteBuffer.wrap(new byte[200])));
    for (int time = 0; time < 40; time++) {
      try (RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 100)) {
        batch.append(time, null, new byte[1], headers);
        fixture.broker.log(topic, time % PARTITIONS).append(batch.build());
      }
    }

    // when
    List<JsonObject> pages = pages(false);

    // then
    assertThat(pages).hasSizeGreaterThan(1);
    assertThat(times(pages)).hasSize(40).isSorted();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNameACorruptBatchAndFindTheOthers(boolean isBackward) {
    // given
    IntStream.range(0, 4).forEach(time -> append(0, CompressionType.NONE, time, "0123456789"));
    fixture.broker.log(topic, 0).batches.get(2).put(70, (byte) 9);

    // when
    List<JsonObject> pages = pages(isBackward);

    // then
    assertThat(times(pages)).containsExactlyInAnyOrder(0L, 1L, 3L);
    assertThat(all(pages, "missing"))
        .singleElement()
        .asString()
        .contains("from offset 2 to 2 cannot be read");
  }

  @Test
  void shouldNamePartitionsWithoutALeader() {
    // given
    fixture.broker.lookupErrors.add(ErrorCode.LEADER_NOT_AVAILABLE);

    // when
    List<JsonObject> pages = pages(true);

    // then
    assertThat(all(pages, "missing")).hasSize(PARTITIONS);
  }

  @ParameterizedTest
  @CsvSource({
    "GRÖSSE, true",
    "größe:ß, true",
    "größe:ss, false",
    "key:é, true",
    "key:e, false",
    "'a:\"Grösse\"', true"
  })
  void shouldFindWordsWhereverThePiecesOfAValueEnd(String word, boolean isFound) {
    for (int before = 16_350; before < 16_390; before++) {
      String value = " ".repeat(before) + "{\"größe\": \"ß\", \"a\":\"Grösse\"}";

      boolean matches =
          SearchText.of(word)
              .matches(
                  StandardCharsets.UTF_8.encode("é"),
                  StandardCharsets.UTF_8.encode(value),
                  List.of());

      assertThat(matches).isEqualTo(isFound);
    }
  }
}
