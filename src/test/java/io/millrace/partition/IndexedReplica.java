package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.ManualTime;
import io.millrace.log.PartitionLog;
import io.millrace.log.keys.NodeKeyIndexes;
import io.millrace.log.keys.TestKeyIndexes;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyPage;
import io.millrace.model.KeyResult;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.status.KeyIndexStatus;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A replica with a key index; the test runs the index's tasks. */
final class IndexedReplica {
  static final NodeId SELF = new NodeId(0);
  static final NodeId OTHER = new NodeId(1);
  static final PartitionId ID = TestKeyIndexes.PARTITION;

  final ManualTime time;
  final PartitionLog log;
  final QueuedWorkers readTasks = new QueuedWorkers();
  final QueuedWorkers fileTasks = new QueuedWorkers();
  final Partition partition;
  final NodeKeyIndexes node;
  boolean isLeased = true;
  KeyIndex index;

  /** The keys that its indexes have read from the log. */
  long readKeys;

  private final SettingValues settings;
  private int partitionEpoch;

  IndexedReplica(NodeKeyIndexes node) {
    this(node, new InMemoryLog(), new ManualTime(), Map.of());
  }

  IndexedReplica(
      NodeKeyIndexes node, PartitionLog log, ManualTime time, Map<String, String> topicSettings) {
    this.node = node;
    this.log = log;
    this.time = time;
    this.settings = TopicSettings.of(topicSettings).with(Map.of("flush.mode", "async"));
    this.partition =
        new Partition(
            ID,
            new TopicPartition(new TopicName("prices"), 0),
            new PartitionEnvironment(
                SELF,
                time,
                () -> isLeased,
                any -> OptionalLong.of(1),
                100,
                TransactionVerifier.NOBODY),
            new PartitionLogs.OpenedLog(log, log.startOffset()),
            settings);
    openIndex();
  }

  void follow(NodeId leader, int epoch, NodeId... inSync) {
    List<NodeId> replicas = List.of(inSync);
    partition.follow(
        new PartitionImage(0, Optional.of(leader), epoch, ++partitionEpoch, replicas, replicas),
        settings);
  }

  void reopenIndex() {
    index.close();
    openIndex();
  }

  void openIndex() {
    index = KeyIndex.open(partition, node, time, new KeyIndex.Host(readTasks, fileTasks, () -> {}));
  }

  void append(ByteBuffer batch, AppendOrigin origin) {
    long end = log.endOffset();
    List<BatchResult> results = new ArrayList<>();
    partition.append(batch, Acks.ALL, origin, Optional.empty(), results::add);
    assertThat(log.endOffset()).as("the end after an append: %s", results).isGreaterThan(end);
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
        .map(
            block ->
                () -> {
                  readKeys += block.size();
                  reading.onRead(block);
                });
  }

  /** Runs reads and all other tasks until there are none. */
  void readAll() {
    for (boolean isBusy = true; isBusy; ) {
      Optional<Runnable> read = beginRead();
      read.ifPresent(Runnable::run);
      isBusy = read.isPresent() || readTasks.runNext() || fileTasks.runNext();
    }
  }

  /** Begins a lookup; the list gets its result. */
  List<KeyResult> find(String... keys) {
    List<KeyResult> results = new ArrayList<>();
    index.find(
        Stream.of(keys).map(TestBatches::bytes).map(node::keyOf).toList(),
        deadlineNanos(),
        results::add);
    return results;
  }

  /** Begins the lookup of a key's record; the list gets its result. */
  List<KeyResult> findCommitted(String key) {
    List<KeyResult> results = new ArrayList<>();
    index.findCommitted(node.keyOf(TestBatches.bytes(key)), deadlineNanos(), results::add);
    return results;
  }

  private long deadlineNanos() {
    return time.monotonicNanos() + 1_000_000_000;
  }

  /** The offsets of keys, with -1 for deleted ones, or the error, after all reads. */
  String lookUp(String... keys) {
    readAll();
    List<KeyResult> results = find(keys);
    readAll();
    KeyResult result = results.get(0);
    return result.error() == ErrorCode.NONE
        ? result.offsets().stream().map(offset -> Math.max(-1, offset)).toList().toString()
        : result.error().toString();
  }

  /** Looks keys up as a client does, which retries while the index is behind. */
  KeyResult awaitFound(String... keys) {
    return retrying(() -> find(keys), KeyResult::error);
  }

  /** The offsets of the keys with a prefix, from all pages. */
  List<Long> listAll(String prefix, int limit) {
    List<Long> offsets = new ArrayList<>();
    Optional<ByteBuffer> after = Optional.empty();
    do {
      ByteBuffer last = after.orElse(null);
      KeyPage page = retrying(() -> list(prefix, last, limit), KeyPage::error);
      assertThat(page.entries()).hasSizeLessThanOrEqualTo(limit);
      page.entries().forEach(entry -> offsets.add(entry.offset()));
      after = page.next();
    } while (after.isPresent());
    return offsets;
  }

  private List<KeyPage> list(String prefix, ByteBuffer after, int limit) {
    List<KeyPage> pages = new ArrayList<>();
    index.list(TestBatches.bytes(prefix), after, limit, deadlineNanos(), pages::add);
    return pages;
  }

  private <T> T retrying(Supplier<List<T>> call, Function<T, ErrorCode> errorOf) {
    for (int attempt = 0; attempt < 20; attempt++) {
      List<T> results = call.get();
      if (results.isEmpty() || errorOf.apply(results.get(0)) != ErrorCode.NONE) {
        readAll();
      }
      if (errorOf.apply(results.get(0)) != ErrorCode.KEY_INDEX_BEHIND) {
        assertThat(errorOf.apply(results.get(0))).isEqualTo(ErrorCode.NONE);
        return results.get(0);
      }
    }
    throw new AssertionError("the index stays behind: " + status());
  }

  List<Path> files(SimulatedDisk disk) {
    return disk.files(node.folder().directoryOf(ID));
  }

  KeyIndexStatus status() {
    return node.statuses().get(partition.id());
  }
}
