package io.millrace.partition;

import io.millrace.log.Batches;
import io.millrace.log.ReadOutcome;
import io.millrace.log.keys.NodeKeyIndexes;
import io.millrace.log.keys.StoredBatches;
import io.millrace.log.keys.TestKeyIndexes;
import io.millrace.model.BatchResult;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyResult;
import io.millrace.testing.SimulatedTime;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The key index of a {@link SimulatedPartition}, whose reads take a while, as on a pool. */
public final class SimulatedKeys {
  private final Partition partition;
  private final SimulatedPartition.Node node;
  private final NodeKeyIndexes indexes = TestKeyIndexes.roomy();
  private final QueuedWorkers tasks = new QueuedWorkers();
  private final KeyIndex index;

  /**
   * The result of a lookup.
   *
   * @param leaderEpoch in which it was asked
   * @param value of the key's latest record; null if there is none
   */
  public record Found(KeyResult result, int leaderEpoch, @Nullable String value) {}

  SimulatedKeys(Partition partition, SimulatedPartition.Node node) {
    this.partition = partition;
    this.node = node;
    KeyIndex.Host host = new KeyIndex.Host(tasks, tasks, this::read);
    this.index = KeyIndex.open(partition, indexes, node.time(), host);
    tick();
  }

  private void tick() {
    read();
    tasks.runNext();
    node.later(10, 80, this::tick);
  }

  private void read() {
    index.maintain();
    index
        .nextRead()
        .map(SimulatedPartition::run)
        .ifPresent(
            block ->
                node.later(
                    0,
                    30,
                    () -> {
                      index.onRead(block);
                      if (index.hasLookups()) {
                        read();
                      }
                    }));
  }

  public void find(String key, Consumer<Found> whenFound) {
    int epoch = partition.leaderEpoch();
    index.find(
        List.of(indexes.keyOf(TestBatches.bytes(key))),
        node.time().monotonicNanos() + 1_000 * SimulatedTime.MS,
        result -> whenFound.accept(new Found(result, epoch, valueOf(result))));
    if (index.hasLookups()) {
      node.requireLead(epoch, "takes a lookup");
      read();
    }
  }

  private @Nullable String valueOf(KeyResult result) {
    if (result.error() != ErrorCode.NONE || result.offsets().get(0) < 0) {
      return null;
    }
    ReadOutcome outcome = partition.log().read(result.offsets().get(0), 1, Long.MAX_VALUE);
    ByteBuffer batch = SimulatedPartition.run(() -> StoredBatches.load(outcome)).bytes();
    return StandardCharsets.UTF_8.decode(Batches.recordsIn(batch).get(0).value()).toString();
  }

  public void append(ByteBuffer batch, ClientCondition condition, BatchResult.Listener listener) {
    partition.append(
        batch,
        condition,
        result -> {
          if (result.error() == ErrorCode.APPEND_CONDITION_FAILED) {
            node.requireLead(partition.leaderEpoch(), "finds a conflict");
          }
          listener.onProduced(result);
        });
  }
}
