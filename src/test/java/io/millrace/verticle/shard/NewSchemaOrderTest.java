package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches without idempotence on a shard. A batch's number of records stands for its schema. */
final class NewSchemaOrderTest {
  private static final int KNOWN = 1;
  private static final int NEW = 2;
  private static final int INVALID = 3;

  private final List<CompletableFuture<Void>> reads = new ArrayList<>();

  @AutoClose
  private final ShardPair shards =
      ShardPair.validating(
          BatchCheck.of(
              upTo(KNOWN, ErrorCode.THROTTLED), this::read, upTo(NEW, ErrorCode.INVALID_RECORD)));

  @ParameterizedTest
  @ValueSource(ints = {1, 300_000})
  void shouldHoldOnlyItsPartitionBehindANewSchema(int valueBytes) {
    // given
    produce(0, valueBytes, KNOWN, KNOWN, NEW, KNOWN);
    produce(1, 1, KNOWN);
    assertThat(outcomes()).containsExactlyInAnyOrder("NONE 0", "NONE 1", "NONE 0");

    // when
    reads.get(0).complete(null);

    // then
    assertThat(outcomes()).containsExactly("NONE 2", "NONE 4");
  }

  @Test
  void shouldSettleAllBatchesThatArrivedBeforeARead() {
    // given
    produce(0, 1, INVALID, INVALID, INVALID, KNOWN);
    reads.get(0).complete(null);
    assertThat(outcomes()).containsExactly("INVALID_RECORD -1");

    // when
    reads.get(1).complete(null);

    // then
    assertThat(outcomes()).containsExactly("INVALID_RECORD -1", "INVALID_RECORD -1", "NONE 0");
  }

  @Test
  void shouldReadAgainAfterAFailure() {
    // given
    produce(0, 1, NEW, KNOWN);
    reads.get(0).completeExceptionally(new IllegalStateException("no leader"));
    assertThat(outcomes()).isEmpty();

    // when
    shards.tick();
    reads.get(1).complete(null);

    // then
    assertThat(outcomes()).containsExactly("NONE 0", "NONE 2");
  }

  @Test
  void shouldLimitTheWaitFromEachArrival() {
    // given
    produce(0, 1, NEW, NEW, KNOWN);
    shards.tick(19_999);
    assertThat(outcomes()).isEmpty();

    // when
    shards.tick(1);

    // then
    assertThat(outcomes()).containsExactly("THROTTLED -1", "THROTTLED -1", "NONE 0");
  }

  @Test
  void shouldNotDelayAStop() {
    // given
    produce(0, 1, NEW);
    assertThat(outcomes()).isEmpty();

    // when
    shards.stopLeader();

    // then
    assertThat(outcomes()).containsExactly("THROTTLED -1");
  }

  private static BatchCheck upTo(int schema, ErrorCode otherwise) {
    return (topic, settings, batch) ->
        BatchHeader.recordCount(batch, batch.position()) <= schema
            ? null
            : BatchResult.failed(otherwise, "unknown schema");
  }

  private CompletableFuture<Void> read() {
    CompletableFuture<Void> read = new CompletableFuture<>();
    reads.add(read);
    return read;
  }

  private void produce(int partition, int valueBytes, int... schemas) {
    for (int schema : schemas) {
      RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 128);
      for (int i = 0; i < schema; i++) {
        batch.append(1, null, ByteBuffer.allocate(valueBytes), List.of());
      }
      shards.produce(partition, batch.build(), 30_000);
    }
  }

  /** The answers since the last call. */
  private List<String> outcomes() {
    shards.deliverAll();
    shards.runLeadersTasks();
    shards.runAppendTurns();
    shards.runLeadersTasks();
    List<String> outcomes =
        shards.appended.stream().map(each -> each.error() + " " + each.baseOffset()).toList();
    shards.appended.clear();
    return outcomes;
  }
}
