package io.millrace.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StateMemory;
import io.millrace.model.TopicId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionPartition;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.model.transaction.TransactionVersion;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Transactional ids within {@code state.memory.bytes}. */
class TransactionMemoryTest {
  private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(7, 0);

  private final StateMemory memory = new StateMemory(1_000_000);
  private final TransactionCoordinator coordinator =
      new TransactionCoordinator(
          TransactionConfig.of(BrokerSettings.of(Map.of())), PRODUCER::id, memory);

  private TransactionReply ask(TransactionRequest<?> request) {
    var result = coordinator.handle(1, request, 0, 0);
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
    assertThat(accepted).isEqualTo(49);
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
}
