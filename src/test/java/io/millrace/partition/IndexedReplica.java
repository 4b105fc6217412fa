package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.ManualTime;
import io.millrace.log.keys.NodeKeyIndexes;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyIndexStatus;
import io.millrace.model.KeyResult;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** A replica with a key index on a log in memory; the test runs the index's reads. */
final class IndexedReplica {
  static final NodeId SELF = new NodeId(0);
  static final NodeId OTHER = new NodeId(1);

  final ManualTime time = new ManualTime();
  final InMemoryLog log = new InMemoryLog();
  final Partition partition;
  final NodeKeyIndexes node;
  boolean isLeased = true;
  KeyIndex index;
  private int partitionEpoch;

  IndexedReplica(NodeKeyIndexes node) {
    this.node = node;
    this.partition =
        new Partition(
            new PartitionId(new TopicId(1, 2), 0),
            new TopicPartition(new TopicName("prices"), 0),
            new PartitionEnvironment(
                SELF,
                time,
                () -> isLeased,
                any -> OptionalLong.of(1),
                100,
                TransactionVerifier.NOBODY),
            new PartitionLogs.OpenedLog(log, 0),
            TopicSettings.of(Map.of()));
    this.index = KeyIndex.open(partition, node, time);
  }

  void follow(NodeId leader, int epoch, NodeId... inSync) {
    List<NodeId> replicas = List.of(inSync);
    partition.follow(
        new PartitionImage(0, Optional.of(leader), epoch, ++partitionEpoch, replicas, replicas),
        TopicSettings.of(Map.of()));
  }

  void reopenIndex() {
    index.close();
    index = KeyIndex.open(partition, node, time);
  }

  void append(ByteBuffer batch, AppendOrigin origin) {
    long end = log.endOffset();
    partition.append(batch, Acks.ALL, origin, Optional.empty(), result -> {});
    assertThat(log.endOffset()).as("the end after an append").isGreaterThan(end);
  }

  void append(String... records) {
    append(TestBatches.keyed(records), AppendOrigin.CLIENT);
  }

  /** The result; null while the batch waits for other replicas. */
  BatchResult appendIf(long keyOffset, ByteBuffer batch) {
    BatchResult[] result = {null};
    partition.append(batch, new ClientCondition.KeyOffset(keyOffset), each -> result[0] = each);
    return result[0];
  }

  /** Begins the next read, if there is one; the result ends it. */
  Optional<Runnable> beginRead() {
    KeyIndex reading = index;
    reading.maintain();
    return reading
        .nextRead()
        .map(SimulatedPartition::run)
        .map(block -> () -> reading.onRead(block));
  }

  void readAll() {
    for (Optional<Runnable> read = beginRead(); read.isPresent(); read = beginRead()) {
      read.get().run();
    }
  }

  /** Begins a lookup; the list gets its result. */
  List<KeyResult> find(String... keys) {
    List<KeyResult> results = new ArrayList<>();
    long[] digests = node.digests(Stream.of(keys).map(TestBatches::bytes).toList());
    index.find(digests, time.monotonicNanos() + 1_000_000_000, results::add);
    return results;
  }

  /** The offsets of keys, or the error, after all reads. */
  String lookUp(String... keys) {
    readAll();
    KeyResult result = find(keys).get(0);
    return (result.error() == ErrorCode.NONE ? result.offsets() : result.error()).toString();
  }

  KeyIndexStatus status() {
    return node.statuses().get(partition.id());
  }
}
