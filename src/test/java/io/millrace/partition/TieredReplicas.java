package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.ManualTime;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TierPointer;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.TransactionMarker;
import io.millrace.testing.Seeds;
import io.millrace.testing.SettingPairs;
import io.millrace.tier.InMemoryStore;
import io.millrace.tier.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Three replicas of a tiered partition on the test's thread, with real logs on simulated disks. The
 * test is their controller, and moves their clock.
 */
final class TieredReplicas {
  static final int TICK_MS = 250;
  static final int INTERVAL_MS = 1_000;
  static final List<NodeId> NODES = List.of(new NodeId(0), new NodeId(1), new NodeId(2));

  final InMemoryStore store = new InMemoryStore();
  final ManualTime time = new ManualTime();
  final Random random = Seeds.random(1);
  final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  final List<TieredReplica> replicas = new ArrayList<>();
  ObjectStore storeOfNodes = store;
  PartitionId id = new PartitionId(new TopicId(1, 1), 0);
  SettingValues settings;
  PartitionImage image;
  boolean ownsStore = true;

  /** Null before the first commit. */
  TierPointer pointer;

  /** Called before the replicas get the pointer of a round. */
  Consumer<TierPointer> whenUploaded = next -> {};

  /** All three are in sync, and the first leads; closed segments leave a disk once uploaded. */
  TieredReplicas(String... topicSettings) {
    settings =
        TopicSettings.of(
            SettingPairs.over(
                SettingPairs.of(
                    "remote.storage.enable",
                    "true",
                    "segment.bytes",
                    "1024",
                    "retention.ms",
                    "-1",
                    "local.retention.bytes",
                    "0",
                    "flush.mode",
                    "async",
                    "min.insync.replicas",
                    "1"),
                topicSettings));
    NODES.forEach(node -> replicas.add(new TieredReplica(this, node)));
    elect(0, 1, 2);
    pass(INTERVAL_MS);
  }

  TieredReplica node(int number) {
    return replicas.get(number);
  }

  TieredReplica leader() {
    return node(image.leader().orElseThrow().value());
  }

  /** Begins a leader epoch with these in-sync replicas, of which the first leads. */
  void elect(int... inSync) {
    List<NodeId> nodes = Arrays.stream(inSync).mapToObj(NodeId::new).toList();
    int epoch = image == null ? 0 : image.leaderEpoch() + 1;
    boolean isUnclean =
        image != null
            && (!image.inSyncReplicas().contains(nodes.get(0))
                || (image.leaderUnclean() && nodes.size() < NODES.size()));
    image =
        new PartitionImage(
            0,
            Optional.of(nodes.get(0)),
            epoch,
            epoch,
            NODES,
            nodes,
            List.of(),
            List.of(),
            List.of(),
            isUnclean,
            List.of());
    publish();
  }

  void set(String... namesAndValues) {
    settings = settings.with(SettingPairs.of(namesAndValues));
    publish();
  }

  /** Makes it a new topic with empty logs and the pointer of the old one. */
  void restore() {
    id = new PartitionId(new TopicId(1, id.topicId().leastSignificantBits() + 1), 0);
    replicas.forEach(replica -> replica.isCutOff = true);
    replicas.forEach(TieredReplica::wipe);
    replicas.forEach(replica -> replica.isCutOff = false);
    elect(0, 1, 2);
  }

  void publish() {
    replicas.forEach(TieredReplica::follow);
  }

  /** The controller's rules. */
  ErrorCode commit(int leaderEpoch, TierPointer next) {
    if (leaderEpoch != image.leaderEpoch()) {
      return ErrorCode.FENCED_LEADER_EPOCH;
    } else if (pointer == null) {
      pointer = new TierPointer("folder", 0, "", next.startOffset(), next.startOffset(), -1, 0);
    } else if (next.round() == pointer.round() && next.manifest().equals(pointer.manifest())) {
      pointer = pointer.startingAtLeast(next.startOffset());
    } else if (next.round() == pointer.round() + 1) {
      assertThat(next.endOffset())
          .as("the end of a round")
          .isGreaterThanOrEqualTo(pointer.endOffset());
      whenUploaded.accept(next);
      pointer = next.startingAtLeast(pointer.startOffset());
    } else {
      return ErrorCode.INVALID_UPDATE_VERSION;
    }
    replicas.forEach(TieredReplica::followPointer);
    return ErrorCode.NONE;
  }

  void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  /** Lets time pass; each tick runs all that it starts. */
  void pass(long ms) {
    for (long passed = 0; passed < ms; passed += TICK_MS) {
      tick();
      runTasks();
    }
  }

  /** Lets one tick pass, and leaves the tasks that it starts. */
  void tick() {
    time.advanceMs(TICK_MS);
    replicas.forEach(TieredReplica::replicate);
    replicas.forEach(TieredReplica::keepUp);
  }

  /** Lets enough time pass for a round, and for local retention after it. */
  void upload() {
    pass(INTERVAL_MS + 6 * TICK_MS);
  }

  /** Lets the store fail, or work again after the longest delay of a retry. */
  void setStoreDown(boolean isDown) {
    store.before(
        request -> {
          if (isDown) {
            throw new IOException("the store is down");
          }
        });
    time.advanceMs(isDown ? 0 : 30_000);
  }

  /** Writes batches of one record, whose value is the text and its offset. */
  void write(int batches, String text) {
    for (int i = 0; i < batches; i++) {
      append(batch(new RecordBatchBuilder(CompressionType.NONE, 256), text), AppendOrigin.CLIENT);
    }
  }

  ByteBuffer batch(RecordBatchBuilder builder, String text) {
    time.advanceMs(1);
    String value = text + leader().log.endOffset();
    builder.append(time.wallClockMs(), null, TestBatches.bytes(value), List.of());
    return builder.build();
  }

  void writeInTransaction(long producerId, int sequence, String text) {
    append(
        batch(TestBatches.from(producerId, 0, sequence).transactional(), text),
        AppendOrigin.VERIFIED_CLIENT);
  }

  void end(long producerId, boolean isCommit) {
    append(
        new TransactionMarker(producerId, (short) 1, isCommit, 0).toBatch(time.wallClockMs()),
        AppendOrigin.MARKER);
  }

  /** Returns the answer, once it has come. */
  List<BatchResult> append(ByteBuffer batch, AppendOrigin origin) {
    List<BatchResult> answers = new ArrayList<>();
    leader().partition.append(batch, Acks.ALL, origin, Optional.empty(), answers::add);
    assertThat(answers).allMatch(answer -> answer.error() == ErrorCode.NONE);
    return answers;
  }

  /** Deletes records as the shard does. */
  void deleteBefore(long offset) {
    Partition partition = leader().partition;
    if (partition.deleteRecords(offset) instanceof RecordDeletion.ByPointer first) {
      partition.tier().commitStart(first.logStartOffset(), error -> {});
      runTasks();
    }
    SimulatedPartition.run(((RecordDeletion.Raised) partition.deleteRecords(offset)).task());
  }

  /** The values that {@link #write} gives the records of a range of offsets. */
  static List<String> values(String text, long from, long toExclusive) {
    return LongStream.range(from, toExclusive).mapToObj(offset -> text + offset).toList();
  }
}
