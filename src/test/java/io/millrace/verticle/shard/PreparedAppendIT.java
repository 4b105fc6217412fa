package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.ProduceReply;
import io.millrace.log.segment.LogLimits;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.image.TopicImage;
import io.millrace.partition.TestBatches;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large batches for a topic that recompresses them, while the test holds both workers. */
class PreparedAppendIT {
  private static final TopicImage QUIET = TestNode.topic("quiet", 2, 1, Map.of());
  private static final PartitionId BULK = bulk("compression.type", "gzip").partitionId(0);

  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  @TempDir private Path root;
  private SegmentedLogs logs;
  private TestNode node;

  private static TopicImage bulk(String setting, String value) {
    return TestNode.topic("bulk", 1, 1, Map.of(setting, value));
  }

  @BeforeEach
  void start() {
    logs = new SegmentedLogs(root, new LogLimits(1 << 20, 60_000, 100, 1 << 20));
    node = new TestNode(1, 1, logs, Map.of("num.recovery.threads.per.data.dir", "1"));
    TestNode.get(node.publish(bulk("compression.type", "gzip"), QUIET));
    for (int worker = 0; worker < 2; worker++) {
      node.vertx.createSharedWorkerExecutor("log-prepare").executeBlocking(released::join, false);
    }
  }

  @AfterEach
  void stop() {
    released.complete(true);
    node.close();
  }

  private CompletableFuture<ProduceReply> write(ByteBuffer batch) {
    return node.produce(Acks.ALL, BULK, batch, AppendOrigin.CLIENT, Optional.empty());
  }

  private BatchResult result(CompletableFuture<ProduceReply> reply) {
    released.complete(true);
    return TestNode.get(reply).results().get(0);
  }

  private CompressionType stored() {
    return CompressionType.ofId(BatchHeader.compressionId(logs.bytesOf(BULK), 0));
  }

  @Test
  void shouldServeAnotherTopicAndKeepOrderAndIdempotence() {
    // given
    List<CompletableFuture<ProduceReply>> sent =
        List.of(
            write(TestBatches.of(2_000, 5, 0)),
            write(TestBatches.of(1, 5, 2_000)),
            write(TestBatches.of(2_000, 5, 0)));

    // when
    BatchResult other = node.produce(QUIET.partitionId(0), TestBatches.of(1));

    // then
    assertThat(other.error()).isEqualTo(ErrorCode.NONE);
    assertThat(sent).noneMatch(CompletableFuture::isDone);
    assertThat(sent).map(reply -> result(reply).baseOffset()).containsExactly(0L, 2_000L, 0L);
    assertThat(stored()).isEqualTo(CompressionType.GZIP);
  }

  @Test
  void shouldFollowASettingThatChangesMeanwhile() {
    // given
    CompletableFuture<ProduceReply> sent = write(TestBatches.of(2_000));

    // when
    TestNode.get(node.publish(bulk("compression.type", "lz4")));

    // then
    assertThat(result(sent).error()).isEqualTo(ErrorCode.NONE);
    assertThat(stored()).isEqualTo(CompressionType.LZ4);
  }

  @Test
  void shouldCheckSchemasOnTheWorker() {
    // given
    TestNode.get(node.publish(bulk("confluent.value.schema.validation", "true"), QUIET));
    CompletableFuture<ProduceReply> sent = write(TestBatches.of(30_000));

    // when
    node.produce(QUIET.partitionId(0), TestBatches.of(1));

    // then
    assertThat(sent).isNotDone();
    assertThat(result(sent).reason()).isEqualTo("no schema");
  }

  @Test
  void shouldHoldAForwardedBatchUntilItsLogIsOpen() {
    // given
    node.vertx.createSharedWorkerExecutor("log-recovery").executeBlocking(released::join, false);
    TopicImage fresh = TestNode.topic("fresh", 3, 1, Map.of());
    node.publish(bulk("compression.type", "gzip"), QUIET, fresh);

    // when
    CompletableFuture<ProduceReply> sent =
        node.produce(
            Acks.NONE,
            fresh.partitionId(0),
            TestBatches.of(1),
            AppendOrigin.CLIENT,
            Optional.empty());

    // then
    assertThat(node.produce(QUIET.partitionId(0), TestBatches.of(1)).error())
        .isEqualTo(ErrorCode.NONE);
    assertThat(result(sent).error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldNotGiveACorruptBatchANewCrc() {
    // given
    ByteBuffer batch = TestBatches.of(2_000);
    int lastByteOfMaxTimestamp = 42;
    batch.put(lastByteOfMaxTimestamp, (byte) (batch.get(lastByteOfMaxTimestamp) ^ 1));

    // when
    BatchResult result = result(write(batch));

    // then
    assertThat(result.error()).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
  }

  @Test
  void shouldRefuseABatchWhoseTopicIsDeletedMeanwhile() {
    // given
    CompletableFuture<ProduceReply> sent = write(TestBatches.of(2_000));

    // when
    TestNode.get(node.publish(QUIET));

    // then
    assertThat(result(sent).error()).isNotIn(ErrorCode.NONE, ErrorCode.UNKNOWN_OUTCOME);
  }
}
