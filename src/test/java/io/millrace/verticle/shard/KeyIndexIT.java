package io.millrace.verticle.shard;

import static io.millrace.partition.TestBatches.keyed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.client.LatestRecord;
import io.millrace.log.Batches;
import io.millrace.log.segment.LogLimits;
import io.millrace.model.Acks;
import io.millrace.model.BatchResult;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyOffsets;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;
import io.millrace.partition.TestBatches;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.LogRecord;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordSlice;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Lookups and conditional appends through the bus, with real shards and logs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KeyIndexIT {
  private static final ClientCondition IS_ABSENT = new ClientCondition.KeyOffset(-1);
  private static final ClientCondition IS_EMPTY = new ClientCondition.EndOffset(0);

  private final Map<Integer, TopicImage> all = new TreeMap<>();
  private TestNode node;
  private TopicImage topic;
  private PartitionId first;
  private int topics;

  @BeforeAll
  void start(@TempDir Path root) {
    node =
        new TestNode(
            2,
            2,
            new SegmentedLogs(root, new LogLimits(1 << 20, 60_000, 100, 8 << 20)),
            Map.of("log.checkpoint.interval.ms", "1", "log.cleaner.backoff.ms", "1"));
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private void create(String name, String... settings) {
    topics++;
    alter(name, settings);
  }

  private void alter(String name, String... settings) {
    topic = TestNode.topic(name, topics, 3, SettingPairs.of(settings));
    first = topic.partitionId(0);
    all.put(topics, topic);
    TestNode.get(node.publish(all.values().toArray(TopicImage[]::new)));
  }

  private String latest(String key) {
    LatestRecord latest = TestNode.get(node.latest(topic, key));
    if (!(latest instanceof LatestRecord.Found found)) {
      return latest.toString();
    }
    BatchHeader.requireValid(found.batch(), 0);
    List<LogRecord> records = Batches.recordsIn(found.batch());
    assertThat(records).singleElement().extracting(LogRecord::offset).isEqualTo(found.offset());
    return found.partition() + "@" + found.offset() + "=" + UTF_8.decode(records.get(0).value());
  }

  private static ErrorCode errorOf(Future<?> future) {
    return ((StreamException)
            TestNode.get(future.transform(done -> Future.succeededFuture(done.cause()))))
        .code();
  }

  @Test
  void shouldFindAKeyInWhicheverPartitionHasIt() {
    // given
    create("anywhere", "key.index.enable", "true", "compression.type", "zstd");
    node.produce(first, keyed("both=1", "gone=1"));
    node.produce(topic.partitionId(2), keyed("=x", "a=1", "a=2", "both=2"));
    node.produce(first, keyed("gone"));

    // when // then
    assertThat(latest("a")).isEqualTo("2@2=2");
    assertThat(latest("gone")).isEqualTo("Absent[]");
    assertThat(latest("never")).isEqualTo("Absent[]");
    assertThat(latest("both")).isEqualTo("Ambiguous[partitions=[0, 2]]");
  }

  @Test
  void shouldKeepAHugeRecordCompressed() {
    // given
    create("huge", "key.index.enable", "true");
    String value = "x".repeat(3 << 20);
    node.produce(first, keyed(new RecordBatchBuilder(CompressionType.ZSTD, 256), "a=" + value));

    // when
    LatestRecord.Found found = (LatestRecord.Found) TestNode.get(node.latest(topic, "a"));

    // then
    assertThat(found.batch().remaining()).isLessThan(1 << 20);
    assertThat(latest("a")).isEqualTo("0@0=" + value);
  }

  @Test
  void shouldIndexEarlierRecordsWhenItIsTurnedOnAndLookUpManyKeys() {
    // given
    create("many");
    List<String> keys = IntStream.range(0, 40_000).mapToObj(i -> "k" + i).toList();
    node.produce(first, keyed(keys.stream().map(key -> key + "=").toArray(String[]::new)));
    ErrorCode before = errorOf(node.latest(topic, "k1"));
    alter("many", "key.index.enable", "true");

    // when
    List<ByteBuffer> asked = keys.stream().map(TestBatches::bytes).toList();
    long deadlineNanos = TestNode.inMs(TestNode.FAR_MS);
    List<KeyOffsets> found =
        TestNode.get(
            node.call(
                () -> node.client.keys().find(topic, OptionalInt.empty(), asked, deadlineNanos)));

    // then
    assertThat(before).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(found)
        .containsExactly(
            new KeyOffsets(0, 40_000, LongStream.range(0, 40_000).boxed().toList()),
            new KeyOffsets(1, 0, Collections.nCopies(40_000, -1L)),
            new KeyOffsets(2, 0, Collections.nCopies(40_000, -1L)));
  }

  @Test
  void shouldSeeWhatWasWrittenWhileItWasTurnedOff() {
    // given
    create("toggled", "key.index.enable", "true");
    TopicImage indexed = topic;
    node.produce(first, keyed("a=1"));
    assertThat(latest("a")).isEqualTo("0@0=1");
    alter("toggled");
    node.produce(first, keyed("a=2"));

    // when
    ErrorCode withOldImage = errorOf(node.latest(indexed, "a"));
    BatchResult conditional = node.produce(Acks.ALL, first, keyed("b=1"), IS_ABSENT);
    alter("toggled", "key.index.enable", "true");

    // then
    assertThat(withOldImage).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(conditional.reason()).contains("--config key.index.enable=true");
    assertThat(latest("a")).isEqualTo("0@1=2");
  }

  @Test
  void shouldFindAKeyThatIsOverwrittenWhileTheLogIsCompacted() {
    // given
    create(
        "compacted",
        "key.index.enable",
        "true",
        "cleanup.policy",
        "compact",
        "min.cleanable.dirty.ratio",
        "0",
        "segment.bytes",
        "1024");
    node.produce(first, keyed("still=1"));

    // when // then
    long deadlineNanos = TestNode.inMs(TestNode.FAR_MS);
    for (long offset = 1; !isCompacted(); offset++) {
      assertThat(deadlineNanos - System.nanoTime()).as("time for a compaction").isPositive();
      node.produce(first, keyed("hot=" + offset));
      assertThat(latest("hot")).isEqualTo("0@" + offset + "=" + offset);
    }
    assertThat(latest("still")).isEqualTo("0@0=1");
  }

  private boolean isCompacted() {
    RecordSlice slice =
        TestNode.get(node.fetch(1, TestNode.FAR_MS, 0, first))
            .results()
            .get(0)
            .slice()
            .orElseThrow();
    List<LogRecord> records = Batches.recordsIn(Batches.bytesOf(slice));
    return slice.nextOffset() > 1 && records.stream().noneMatch(each -> each.offset() == 1);
  }

  @Test
  void shouldAnswerAResentBatchAsADuplicateAndNotAsAConflict() {
    // given
    create("resent", "key.index.enable", "true");
    ByteBuffer byKey = keyed(TestBatches.from(5, 0, 0), "a=1");
    ByteBuffer byEnd = keyed(TestBatches.from(5, 0, 1), "a=2");
    node.produce(Acks.ALL, first, byKey, IS_ABSENT);
    node.produce(Acks.ALL, first, byEnd, new ClientCondition.EndOffset(1));

    // when
    List<BatchResult> results =
        List.of(
            node.produce(Acks.ALL, first, byKey, IS_ABSENT),
            node.produce(Acks.ALL, first, byEnd, new ClientCondition.EndOffset(1)),
            node.produce(Acks.ALL, first, keyed(TestBatches.from(5, 0, 2), "a=3"), IS_ABSENT),
            node.produce(Acks.ALL, first, keyed(TestBatches.from(5, 0, 2), "b=3"), IS_EMPTY),
            node.produce(first, keyed(TestBatches.from(5, 0, 2), "c=3")));

    // then
    assertThat(results)
        .map(each -> each.error() + " " + each.baseOffset())
        .containsExactly(
            "NONE 0", "NONE 1", "APPEND_CONDITION_FAILED 1", "APPEND_CONDITION_FAILED 2", "NONE 2");
  }

  @Test
  void shouldNotTakeAClientsConditionAsProofOfTheServersOwnWrite() {
    // given
    create("__consumer_offsets");
    PartitionId internal = first;
    create("demanding", "key.index.enable", "true", "confluent.value.schema.validation", "true");

    // when
    List<BatchResult> results =
        List.of(
            node.produce(Acks.ALL, internal, keyed("a=1"), IS_EMPTY),
            node.produce(Acks.ALL, first, keyed("a=1"), IS_EMPTY),
            node.produce(Acks.ALL, first, keyed("a=1"), IS_ABSENT));

    // then
    assertThat(results)
        .map(BatchResult::error)
        .containsExactly(
            ErrorCode.INVALID_TOPIC, ErrorCode.INVALID_RECORD, ErrorCode.INVALID_RECORD);
  }

  @Test
  void shouldRefuseConditionsThatCannotBeChecked() {
    // given
    create("refusing", "key.index.enable", "true");

    // when
    List<BatchResult> results =
        List.of(
            node.produce(Acks.LEADER, first, keyed("a=1"), IS_EMPTY),
            node.produce(Acks.ALL, first, keyed("a=1", "b=1"), IS_ABSENT),
            node.produce(Acks.ALL, first, keyed("a=1", "=1"), IS_ABSENT));

    // then
    assertThat(results).map(BatchResult::error).containsOnly(ErrorCode.INVALID_REQUEST);
    assertThat(node.produce(Acks.ALL, first, keyed("a=1", "a=2"), IS_ABSENT).baseOffset()).isZero();
  }

  @Test
  void shouldRefuseRecordsWhoseKeysCannotBeRead() {
    // given
    create("unreadable", "key.index.enable", "true");
    ByteBuffer batch = keyed("a=1");
    batch.put(BatchHeader.SIZE_BYTES, (byte) 100); // The record's length.
    BatchHeader.updateCrc(batch, 0);

    // when // then
    assertThat(node.produce(first, batch).error()).isEqualTo(ErrorCode.INVALID_RECORD);
  }
}
