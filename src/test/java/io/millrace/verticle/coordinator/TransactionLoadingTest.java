package io.millrace.verticle.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.TransactionEntry;
import io.millrace.group.GroupCoordinator;
import io.millrace.group.GroupRecord;
import io.millrace.group.GroupRecord.OffsetCommitted;
import io.millrace.group.OffsetCommitValue;
import io.millrace.group.codec.GroupRecordCodec;
import io.millrace.model.AppendCondition;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.group.GroupReply.CommittedOffset;
import io.millrace.model.group.GroupReply.OffsetsFetched;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.limit.Permits;
import io.millrace.record.BatchHeader;
import io.millrace.record.BufferSlice;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.TransactionMarker;
import io.millrace.testing.Seeds;
import io.millrace.verticle.group.TestCoordinators;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A group coordinator that is loaded in a few compacted parts knows the same as one that has
 * replayed each batch, whatever transactions did.
 */
class TransactionLoadingTest {
  private static final int LOGS = 2_000;
  private static final int PARTITIONS = 3;
  private static final int PRODUCERS = 3;
  private static final TopicImage TOPIC = topic();

  private final GroupRecordCodec codec = new GroupRecordCodec();

  @Test
  void shouldLoadWhatTransactionsLeft() {
    for (long seed = 1; seed <= LOGS; seed++) {
      // given
      Random random = Seeds.random(seed);
      GroupCoordinator replayed = newCoordinator();
      List<ByteBuffer> log = randomLog(random, replayed);

      // when
      GroupCoordinator loaded = load(log, random);

      // then
      assertThat(known(loaded)).as("seed %d", seed).isEqualTo(known(replayed));
      for (int producer = 0; producer < PRODUCERS; producer++) {
        TransactionEntry<GroupRecord> end =
            new TransactionEntry.End<>(producer, (short) 0, random.nextInt(3) > 0, 0);
        loaded.replayTransaction(end);
        replayed.replayTransaction(end);
      }
      assertThat(known(loaded)).as("seed %d, all ended", seed).isEqualTo(known(replayed));
    }
  }

  private static GroupCoordinator newCoordinator() {
    return TestCoordinators.of(BrokerSettings.of(Map.of())).get();
  }

  /** A log of random batches; the coordinator replays each. */
  private List<ByteBuffer> randomLog(Random random, GroupCoordinator coordinator) {
    List<ByteBuffer> log = new ArrayList<>();
    int batches = 1 + random.nextInt(14);
    long offset = 0;
    for (int i = 0; i < batches; i++) {
      int producer = random.nextInt(PRODUCERS);
      ByteBuffer batch;
      if (random.nextInt(3) == 0) {
        boolean isCommit = random.nextInt(3) > 0;
        batch = new TransactionMarker(producer, (short) 0, isCommit, 0).toBatch(1);
        coordinator.replayTransaction(new TransactionEntry.End<>(producer, (short) 0, isCommit, 0));
      } else {
        boolean isTransactional = random.nextInt(3) > 0;
        List<GroupRecord> records = randomRecords(random, 1_000 + offset, !isTransactional);
        batch = batch(isTransactional ? producer : -1, records);
        if (isTransactional) {
          coordinator.replayTransaction(
              new TransactionEntry.Pending<>(producer, (short) 0, records));
        } else {
          records.forEach(coordinator::replay);
        }
      }
      BatchHeader.setBaseOffset(batch, 0, offset);
      offset += BatchHeader.recordCount(batch, 0);
      log.add(batch);
    }
    return log;
  }

  private static List<GroupRecord> randomRecords(Random random, long value, boolean mayDelete) {
    List<GroupRecord> records = new ArrayList<>();
    int count = 1 + random.nextInt(3);
    for (int i = 0; i < count; i++) {
      OffsetCommitValue committed =
          mayDelete && random.nextInt(4) == 0
              ? null
              : new OffsetCommitValue(TOPIC.name(), value + i, -1, "", 1, 1, 0);
      records.add(
          new OffsetCommitted("g", TOPIC.partitionId(random.nextInt(PARTITIONS)), committed));
    }
    return records;
  }

  private ByteBuffer batch(long producerId, List<GroupRecord> records) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 256);
    if (producerId >= 0) {
      builder.producer(producerId, (short) 0, BatchHeader.NO_SEQUENCE).transactional();
    }
    records.forEach(record -> builder.append(1, codec.key(record), codec.value(record), List.of()));
    return builder.build();
  }

  private GroupCoordinator load(List<ByteBuffer> log, Random random) {
    List<GroupCoordinator> loaded = new ArrayList<>();
    new CoordinatorLoad<>(
            new PartsOfLog(log, random),
            0,
            TransactionLoadingTest::newCoordinator,
            new Permits(1),
            Runnable::run,
            new CoordinatorLoad.Listener<GroupCoordinator, GroupRecord>() {
              @Override
              public void onLoaded(CoordinatorLoad.Loaded<GroupCoordinator, GroupRecord> done) {
                loaded.add(done.coordinator());
              }

              @Override
              public void onFailed(String reason) {
                throw new AssertionError(reason);
              }
            })
        .start();
    return loaded.get(0);
  }

  /** Returns the batches in parts of random length. */
  private final class PartsOfLog implements CoordinatorLog<GroupRecord> {
    private final List<ByteBuffer> batches;
    private final Random random;
    private int next;

    PartsOfLog(List<ByteBuffer> batches, Random random) {
      this.batches = batches;
      this.random = random;
    }

    @Override
    public void read(long offset, int leaderEpoch, Consumer<Chunk<GroupRecord>> whenRead) {
      if (next == batches.size()) {
        whenRead.accept(new End<>(leaderEpoch, offset));
        return;
      }
      int count = 1 + random.nextInt(batches.size() - next);
      ByteBuffer part = ByteBuffer.allocate(64 * 1024);
      batches.subList(next, next + count).forEach(batch -> part.put(batch.duplicate()));
      next += count;
      try {
        whenRead.accept(CompactedRecords.of(BufferSlice.of(part.flip()), codec, offset, 1 << 20));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void append(
        ByteBuffer batch,
        AppendOrigin origin,
        AppendCondition condition,
        Consumer<BatchResult> whenDone) {
      throw new UnsupportedOperationException("the log is only read");
    }
  }

  /** What members are told: all offsets, and which of them are not stable. */
  private static List<Set<CommittedOffset>> known(GroupCoordinator coordinator) {
    coordinator.onImage(ClusterImage.empty().withTopic(TOPIC).withVersion(1), 1, 1);
    return List.of(fetch(coordinator, false), fetch(coordinator, true));
  }

  private static Set<CommittedOffset> fetch(GroupCoordinator coordinator, boolean requireStable) {
    GroupRequest.FetchOffsets all =
        new GroupRequest.FetchOffsets("g", null, -1, null, requireStable);
    OffsetsFetched fetched =
        (OffsetsFetched) coordinator.handle(1, all, 1, 1).replies().get(0).response();
    return new HashSet<>(fetched.offsets());
  }

  private static TopicImage topic() {
    List<NodeId> nodes = List.of(new NodeId(1));
    return new TopicImage(
        new TopicId(1, 2),
        new TopicName("flights"),
        IntStream.range(0, PARTITIONS)
            .mapToObj(
                each -> new PartitionImage(each, Optional.of(nodes.get(0)), 0, 0, nodes, nodes))
            .toList(),
        TopicSettings.of(Map.of()),
        false);
  }
}
