package io.millrace.partition;

import static io.millrace.partition.ReplicationHistory.check;

import io.millrace.log.Batches;
import io.millrace.log.LogTask;
import io.millrace.log.ManualTime;
import io.millrace.log.ReadOutcome;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.OpenRequest;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.record.BatchHeader;
import io.millrace.record.ReadResult;
import io.millrace.record.TransactionMarker;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/**
 * A random course of a partition with transactions, on a stored log: some producers write, a
 * coordinator ends what they began, the second replica comes and goes, records are deleted, the
 * node restarts and knows an older high watermark.
 */
final class TransactionLife {
  private static final NodeId SELF = new NodeId(0);
  private static final NodeId OTHER = new NodeId(1);
  private static final Path DIRECTORY = Path.of("/data/t-0");
  private static final int STEPS = 150;
  private static final SettingValues SETTINGS =
      TopicSettings.of(
          Map.of("segment.bytes", "2048", "retention.bytes", "6000", "flush.mode", "async"));

  private final Random random;
  private final ManualTime time = new ManualTime();
  private final SimulatedDisk disk = new SimulatedDisk();
  private final TransactionHistory history = new TransactionHistory();
  private final List<Producer> producers = new ArrayList<>();
  private SegmentedLog log;
  private Partition partition;
  private PartitionLogs.Progress checkpoint = new PartitionLogs.Progress(0, 0, 0);
  private final boolean deletes;
  private int epoch;
  private int partitionEpoch;
  private long stableBefore;

  TransactionLife(long seed) throws IOException {
    random = Seeds.random(seed);
    deletes = random.nextBoolean();
    disk.createDirectories(DIRECTORY);
    for (int i = 0; i < 4; i++) {
      producers.add(new Producer(i));
    }
    open(LastStop.CLEAN);
  }

  TransactionHistory history() {
    return history;
  }

  void run() throws IOException {
    for (int i = 0; i < STEPS; i++) {
      step();
      if (partition.isFlushDue() && random.nextBoolean()) {
        partition.onFlushed(partition.beginFlush().run());
      }
      checkStable();
    }
    follow(List.of(SELF));
    for (int i = 0; i < 3; i++) {
      producers.forEach(Producer::finish);
    }
    TransactionHistory.requireDecided(log);
    history.requireWhole(allBatches());
  }

  private void step() throws IOException {
    Producer producer = producers.get(random.nextInt(producers.size()));
    switch (random.nextInt(16)) {
      case 0, 1, 2, 3, 4 -> producer.write();
      case 5, 6 -> producer.end();
      case 7 -> producer.writeLate();
      case 8 ->
          partition.append(
              TestBatches.of(2),
              Acks.LEADER,
              AppendOrigin.CLIENT,
              Optional.empty(),
              produced -> {});
      case 9, 10, 11 -> read();
      case 12 -> follow(random.nextInt(3) > 0 ? List.of(SELF) : List.of(SELF, OTHER));
      case 13 -> Batches.flush(log);
      case 14 -> delete();
      default -> {
        if (random.nextInt(3) == 0) {
          restart();
        }
      }
    }
  }

  private void open(LastStop stop) throws IOException {
    log =
        SegmentedLog.open(
            new OpenRequest(
                disk,
                DIRECTORY,
                new TopicPartition(new TopicName("t"), 0),
                new TopicId(1, 2),
                SETTINGS,
                LogLimits.DEFAULTS,
                time,
                stop,
                checkpoint.durableEndOffset(),
                checkpoint.logStartOffset()));
    partition =
        new Partition(
            new PartitionId(new TopicId(1, 2), 0),
            new TopicPartition(new TopicName("t"), 0),
            PartitionEnvironment.alone(SELF, time, 50),
            new PartitionLogs.OpenedLog(log, checkpoint.highWatermark()),
            SETTINGS);
    stableBefore = 0;
    epoch++;
    follow(List.of(SELF, OTHER));
  }

  private void follow(List<NodeId> inSync) {
    partition.follow(
        new PartitionImage(
            0, Optional.of(SELF), epoch, ++partitionEpoch, List.of(SELF, OTHER), inSync),
        SETTINGS);
  }

  /** The process dies, or stops in order; either way the high watermark may be an old one. */
  private void restart() throws IOException {
    boolean isClean = random.nextBoolean();
    partition.close();
    if (isClean) {
      log.close().run();
      checkpoint =
          new PartitionLogs.Progress(
              log.endOffset(), checkpoint.highWatermark(), log.startOffset());
    }
    open(isClean ? LastStop.CLEAN : LastStop.PROCESS_DIED);
  }

  private void delete() throws IOException {
    if (!deletes) {
      return;
    }
    LogTask<?> deletion =
        random.nextBoolean()
            ? partition.enforceRetention()
            : partition.deleteRecords(-1) instanceof RecordDeletion.Raised raised
                ? raised.task()
                : () -> 0;
    checkpoint = partition.progress();
    deletion.run();
  }

  private void read() throws IOException {
    long start = log.startOffset();
    long offset = start + random.nextInt((int) (log.endOffset() - start) + 1);
    PartitionRead read =
        partition.reader().readCommitted(offset, -1, 1 + random.nextInt(900), false);
    ReadResult committed =
        read instanceof PartitionRead.Cold cold
            ? partition.reader().finishCommitted(cold.task().run())
            : ((PartitionRead.Ready) read).result();
    ByteBuffer batches = committed.slice().map(Batches::bytesOf).orElse(ByteBuffer.allocate(0));
    check(
        committed.error() != ErrorCode.NONE
            || offset >= committed.lastStableOffset()
            || batches.limit() > 0,
        "AllThatIsStableIsRead: nothing at offset %s",
        offset);
    history.onRead(batches, committed);
  }

  private void checkStable() {
    long stable = partition.lastStableOffset();
    check(
        log.startOffset() <= stable && stable <= partition.highWatermark(),
        "StableOffsetInLog: %s <= %s <= %s",
        log.startOffset(),
        stable,
        partition.highWatermark());
    check(stable >= stableBefore, "StableOffsetMonotonic: %s after %s", stable, stableBefore);
    stableBefore = stable;
  }

  private List<byte[]> allBatches() throws IOException {
    List<byte[]> all = new ArrayList<>();
    for (long next = log.firstOffset(); next < log.endOffset(); ) {
      ReadOutcome outcome = log.readForReplica(next, 1);
      outcome = outcome instanceof ReadOutcome.Cold cold ? cold.task().run() : outcome;
      ByteBuffer batch = Batches.bytesOf(((ReadOutcome.Batches) outcome).slice());
      next = BatchHeader.nextOffset(batch, 0);
      all.add(batch.array());
    }
    return all;
  }

  /** A transactional producer, with the coordinator's part. */
  private final class Producer {
    private final long id;
    private int producerEpoch;
    private int sent;
    private int acknowledged;
    private boolean failed;
    private boolean isEnding;
    private boolean isCommit;

    Producer(long id) {
      this.id = id;
    }

    void write() {
      if (isEnding || failed) {
        end();
        return;
      }
      int ofEpoch = producerEpoch;
      append(
          TestBatches.transactional(1, id, ofEpoch, sent++),
          AppendOrigin.VERIFIED_CLIENT,
          error -> {
            if (ofEpoch == producerEpoch) {
              acknowledged += error == ErrorCode.NONE ? 1 : 0;
              failed |= error != ErrorCode.NONE;
            }
          });
    }

    /** A batch of a transaction that has ended since; it may not find its way into the log. */
    void writeLate() {
      if (producerEpoch > 0 && !isEnding) {
        append(
            TestBatches.transactional(1, id, producerEpoch - 1, 7),
            AppendOrigin.VERIFIED_CLIENT,
            error -> check(error != ErrorCode.NONE, "FencedWritesNothing: producer %s", id));
      }
    }

    void end() {
      if (!isEnding) {
        isEnding = true;
        isCommit = !failed && acknowledged == sent && random.nextInt(3) > 0;
        history.decide(id, producerEpoch, isCommit, acknowledged);
        producerEpoch++;
      }
      int ofEpoch = producerEpoch;
      append(
          new TransactionMarker(id, (short) ofEpoch, isCommit, 1).toBatch(time.wallClockMs()),
          AppendOrigin.MARKER,
          error -> {
            if (error == ErrorCode.NONE && ofEpoch == producerEpoch && isEnding) {
              isEnding = false;
              failed = false;
              sent = 0;
              acknowledged = 0;
            }
          });
    }

    void finish() {
      if (isEnding || sent > 0) {
        end();
      }
    }

    private void append(ByteBuffer batch, AppendOrigin origin, Consumer<ErrorCode> onAnswer) {
      partition.append(
          batch, Acks.ALL, origin, Optional.empty(), produced -> onAnswer.accept(produced.error()));
    }
  }
}
