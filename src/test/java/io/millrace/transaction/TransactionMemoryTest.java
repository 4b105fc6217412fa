package io.millrace.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionPartition;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.model.transaction.TransactionVersion;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transactional ids within {@code state.memory.bytes}. */
class TransactionMemoryTest {
  private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(7, 0);

  private final StateMemory memory = new StateMemory(1_000_000);
  private final TransactionCoordinator coordinator =
      new TransactionCoordinator(
          TransactionConfig.of(BrokerSettings.of(Map.of())), PRODUCER::id, memory);

  private long nowMs;

  private TransactionReply ask(TransactionRequest<?> request) {
    var result = coordinator.handle(1, request, nowMs * 1_000_000, nowMs);
    result.records().forEach(coordinator::replay);
    return result.replies().get(0).response();
  }

  private TransactionReply init(String id) {
    return ask(new TransactionRequest.InitProducerId(id, 60_000, ProducerIdAndEpoch.NONE));
  }

  private TransactionReply add(String id, int partitions) {
    List<TransactionPartition> added =
        IntStream.range(0, partitions)
            .mapToObj(
                number -> new TransactionPartition(new PartitionId(new TopicId(1, 1), number), 9))
            .toList();
    return ask(new TransactionRequest.AddPartitions(id, PRODUCER, added));
  }

  @Test
  void shouldRefuseNewIdsAtTheLimitButLetKnownOnesWork() {
    // given
    coordinator.loaded(0);
    init("pay");
    init("restarts");
    String name = "x".repeat(20_000);

    // when
    long accepted =
        IntStream.range(0, 100).filter(i -> init(name + i).error() == ErrorCode.NONE).count();

    // then
    assertThat(accepted).isEqualTo(40);
    assertThat(init(name).error()).isEqualTo(ErrorCode.POLICY_VIOLATION);
    memory.set(StateMemory.Kind.TOPICS, 500_000);
    assertThat(init("restarts").error()).isEqualTo(ErrorCode.NONE);
    assertThat(add("pay", 100).reason()).contains("state.memory.bytes");
    assertThat(add("pay", 2).error()).isEqualTo(ErrorCode.NONE);
    assertThat(
            ask(new TransactionRequest.EndTransaction(
                    "pay", PRODUCER, true, TransactionVersion.V2, "commit id"))
                .error())
        .isEqualTo(ErrorCode.NONE);
    coordinator.close();
    assertThat(memory.bytes(StateMemory.Kind.TRANSACTIONS)).isZero();
  }

  private int fill(IntFunction<String> ids) {
    int count = 0;
    while (init(ids.apply(count)).error() == ErrorCode.NONE) {
      count++;
      nowMs++;
    }
    return count;
  }

  private boolean isKnown(String id) {
    return ask(new TransactionRequest.Describe(id)).error() == ErrorCode.NONE;
  }

  @Test
  void shouldKeepRoomForOthersBesideOneSeriesOfIds() {
    // given
    coordinator.loaded(0);

    // when
    int count = fill(i -> "sink-0-" + i);

    // then
    assertThat(init("sink-1-" + count).reason()).contains("'sink-'", "POOLING");
    assertThat(init("billing-1").error()).isEqualTo(ErrorCode.NONE);
    assertThat(memory.refuseNew(StateMemory.Kind.TOPICS, 190_000)).isNull();
  }

  @Test
  void shouldKeepRoomForTopicsBesideIdsWithoutACommonPrefix() {
    // given
    coordinator.loaded(0);

    // when
    fill(i -> i + "-sink");

    // then
    assertThat(memory.refuseNew(StateMemory.Kind.TOPICS, 90_000)).isNull();
  }

  @Test
  void shouldReplaceOnlyTheOldestIdsOfTheSeriesThatWereNeverUsed() {
    // given: another client's id, one that has fenced a producer, and two with transactions
    coordinator.loaded(0);
    List<String> kept = List.of("idle", "sink-1-0", "sink-1-0", "sink-1-1", "sink-1-2");
    kept.forEach(this::init);
    add("sink-1-1", 1);
    add("sink-1-2", 1);
    ask(new TransactionRequest.EndTransaction("sink-1-2", PRODUCER, true, TransactionVersion.V1));
    nowMs++;
    int count = fill(i -> "sink-0-" + i);
    nowMs += 60_000;

    // when
    TransactionReply reply = init("sink-0-" + count);

    // then
    assertThat(reply.error()).isEqualTo(ErrorCode.NONE);
    assertThat(kept).allMatch(this::isKnown);
    assertThat(IntStream.range(0, count).filter(i -> !isKnown("sink-0-" + i)))
        .containsExactly(0, 1);
  }

  @ParameterizedTest
  @CsvSource({
    "job1-0-17, job1-",
    "tx17, tx",
    "app-3fa85f64-5717-4562-b3fc-2c963f66afa6-1, app-",
    "3fa85f64-5717, ''",
    "pay, pay"
  })
  void shouldFindThePrefixOfASeries(String id, String prefix) {
    assertThat(IdAdmission.prefixOf(id)).isEqualTo(prefix);
  }
}
