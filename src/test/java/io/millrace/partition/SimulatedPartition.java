package io.millrace.partition;

import io.millrace.log.LogTask;
import io.millrace.log.ReadOutcome;
import io.millrace.model.Acks;
import io.millrace.model.AppendCondition;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal.Cut;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.FlushModes;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TierPointer;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.ProducerTransaction;
import io.millrace.record.BatchHeader;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.millrace.replication.IsrProposal;
import io.millrace.replication.ReplicaFetch;
import io.millrace.replication.ReplicaReply;
import io.millrace.tier.ShardTier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a partition in one life of its node: the real {@link Partition} on a log in
 * memory, driven as a broker drives it, and watched by a {@link ReplicationHistory}.
 */
public final class SimulatedPartition {
  private static final int FETCH_BYTES = 2_000;
  private static final int FETCH_TIMEOUT_MS = 100;
  private static final int COORDINATOR_BYTES = 50_000;

  private final Node node;
  private final Disk disk;
  private final InMemoryLog log;
  private final SettingValues settings;
  private final ReplicationHistory history;
  private final Partition partition;
  private final ArrayDeque<Runnable> held = new ArrayDeque<>();
  private @Nullable SimulatedFetches fetches;
  private boolean isAnsweredEmpty;
  private long epochSinceNanos;
  private boolean fetching;
  private long fetchNumber;
  private long imageVersion;
  private long checkedTo;
  private int watchedEpoch = -1;
  private long watchedHighWatermark;
  private long watchedStable;

  /** What its node has of it when it is down: a log, and the high watermark written last. */
  public static final class Disk {
    private final InMemoryLog log = new InMemoryLog();
    private long highWatermark;

    /** Only the page cache is gone. */
    public void losePower() {
      log.losePower();
      highWatermark = Math.min(highWatermark, log.endOffset());
    }

    /** Whether it has this batch, or even on its stable storage. */
    public boolean holds(long baseOffset, int crc, boolean onDisk) {
      return log.holds(baseOffset, crc, onDisk);
    }

    public InMemoryLog log() {
      return log;
    }
  }

  /** The node that the replica is on, in one life. */
  public interface Node {
    NodeId self();

    TimeSource time();

    boolean hasLease();

    /** Of another node, in the image that is followed. */
    OptionalLong activeEpoch(NodeId other);

    /** Under which this node is registered. */
    long brokerEpoch();

    /** Has something done on this node after a while, if it lives still. */
    void later(long fromMs, long toMs, Runnable what);

    /** Runs this when an fsync that begins now has ended. */
    default void sync(Runnable whenDone) {
      later(0, 30, whenDone);
    }

    /** Brings something to the replica on another node, if the network does. */
    void send(NodeId to, Consumer<SimulatedPartition> onArrival);

    /** Asks the controller. */
    void propose(IsrProposal proposal, Consumer<IsrProposal> whenRefused);

    /** A batch was acknowledged to acks=all. */
    void onAcknowledged(long baseOffset, int crc);

    /** Something is done that only the leader may do: acks=1, or a read from it. */
    void requireLead(int epoch, String what);

    /** The way to the coordinators of transactions. */
    default TransactionVerifier transactions() {
      return TransactionVerifier.NOBODY;
    }
  }

  public ReplicaPosition position() {
    return partition.replication().position(Optional.empty());
  }

  public SimulatedPartition(
      PartitionId id,
      TopicPartition name,
      Node node,
      Disk disk,
      SettingValues settings,
      ReplicationHistory history) {
    this.node = node;
    this.disk = disk;
    this.log = disk.log();
    this.settings = settings;
    this.history = history;
    log.reopen();
    this.partition =
        new Partition(
            id,
            name,
            new PartitionEnvironment(
                node.self(),
                node.time(),
                node::hasLease,
                node::activeEpoch,
                1_000,
                node.transactions()),
            new PartitionLogs.OpenedLog(log, Math.min(disk.highWatermark, log.endOffset())),
            settings);
    // As a shard does. An ack that is given must hold without it, as it does before replica marks.
    partition.pinDurable(FlushModes.flushesBeforeAck(settings) && !FlushModes.isAckGiven(settings));
  }

  /** Gives it a key index. */
  public SimulatedKeys indexKeys() {
    return new SimulatedKeys(partition, node);
  }

  /** The way of a tiered replica to the controller. */
  public interface Commits {
    boolean ownsStore();

    void commit(int leaderEpoch, TierPointer next, Consumer<ErrorCode> whenAnswered);
  }

  /** Makes it a replica of a tiered topic. */
  public void attach(ShardTier shard, Commits controller) {
    partition
        .tier()
        .attach(
            new TierHost() {
              @Override
              public ShardTier shard() {
                return shard;
              }

              @Override
              public boolean ownsStore() {
                return controller.ownsStore();
              }

              @Override
              public boolean isCompacting() {
                return false;
              }

              @Override
              public void commit(
                  int leaderEpoch, TierPointer next, Consumer<ErrorCode> whenAnswered) {
                controller.commit(leaderEpoch, next, whenAnswered);
              }

              @Override
              public void truncate(FollowerAction.Truncate truncation, Runnable whenDone) {
                throw new AssertionError("ElectedHasAllThatIsUploaded: node " + node.self());
              }

              @Override
              public void delete(LogTask<?> deletion) {
                run(deletion);
              }

              @Override
              public void onChanged() {}
            });
  }

  public void follow(Optional<TierPointer> pointer, long version) {
    imageVersion = version;
    partition.tier().follow(pointer, version);
  }

  /** Lets a tiered replica do what is due with the store, and with its local records. */
  public void tier() {
    partition.tier().proceed();
    if (!partition.replication().isTruncating()) {
      run(partition.enforceRetention());
    }
  }

  public void follow(PartitionImage image) {
    if (fetches != null && image.leaderEpoch() != partition.leaderEpoch()) {
      epochSinceNanos = node.time().monotonicNanos();
      isAnsweredEmpty = false;
      fetching = false;
    }
    partition.follow(image, settings);
    handOver();
    fetch();
  }

  /** Begins the handover of a node that stops. */
  public void leave() {
    partition.handover().leave();
  }

  public boolean isHandingOver() {
    return partition.handover().isUnderWay();
  }

  private void handOver() {
    partition.handover().advance(true).ifPresent(request -> node.propose(request, refused -> {}));
    release();
  }

  /** Appends in the order of arrival, once no handover holds the writes. */
  private void write(Runnable append) {
    held.add(append);
    release();
  }

  private void release() {
    while (!held.isEmpty() && !(partition.handover().holdsWrites() && node.hasLease())) {
      held.remove().run();
    }
  }

  public void close() {
    partition.close();
  }

  Partition partition() {
    return partition;
  }

  void fetchThrough(SimulatedFetches ofNode) {
    fetches = ofNode;
  }

  boolean leads() {
    return partition.leading() != null;
  }

  /** Asks for other in-sync replicas, or again for those it asked for. */
  public void propose(long lagNanos) {
    handOver();
    PartitionReplication replication = partition.replication();
    replication
        .proposeInSync(lagNanos)
        .or(replication::pendingProposal)
        .ifPresent(
            proposal -> node.propose(proposal, refused -> replication.onProposalRefused(refused)));
    if (fetches != null && leads()) {
      List<NodeId> wanted =
          replication
              .pendingProposal()
              .filter(proposal -> proposal.inSync().containsKey(node.self()))
              .map(proposal -> List.copyOf(proposal.inSync().keySet()))
              .orElse(partition.image().inSyncReplicas());
      fetches.faults().check(node.self(), epochSinceNanos, wanted);
    }
  }

  /** Asks the leader, unless it is being asked. */
  public void fetch() {
    Optional<NodeId> leader = partition.replication().leaderToFetchFrom();
    if (fetching || leader.isEmpty()) {
      return;
    }
    fetching = true;
    long number = ++fetchNumber;
    long epoch = node.brokerEpoch();
    long version = imageVersion;
    ReplicaFetch asked = partition.replication().nextFetch();
    if (fetches != null) {
      fetches.fetch(
          leader.get(), new SimulatedFetches.Asked(this, number, version, asked), isSettled(asked));
      return;
    }
    node.send(leader.get(), other -> other.answer(this, number, epoch, version, asked));
    node.later(FETCH_TIMEOUT_MS, FETCH_TIMEOUT_MS, () -> gaveUp(number));
  }

  /** Whether neither this follower nor its leader has anything to tell the other. */
  private boolean isSettled(ReplicaFetch next) {
    long durableOffset = Math.max(next.durableOffset(), ~next.durableOffset());
    return isAnsweredEmpty
        && partition.image().inSyncReplicas().contains(node.self())
        && next.highWatermark() == next.fetchOffset()
        && (!partition.countsDurable() || durableOffset == next.fetchOffset());
  }

  void gaveUp(long number) {
    if (number == fetchNumber) {
      fetching = false;
    }
  }

  private void answer(
      SimulatedPartition follower, long number, long epoch, long version, ReplicaFetch asked) {
    ReplicaRead read =
        partition
            .replication()
            .onReplicaFetch(follower.node.self(), epoch, version, asked, FETCH_BYTES);
    byte[] batches =
        read.batches() instanceof ReadOutcome.Batches found ? bytes(found.slice()) : new byte[0];
    node.send(
        follower.node.self(),
        there -> {
          if (there == follower) {
            follower.answered(number, read.answer(), batches);
          }
        });
  }

  static byte[] bytes(RecordSlice slice) {
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    try {
      slice.read(bytes, 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      slice.release();
    }
    return bytes.array();
  }

  /** Also late and doubled answers: a partition must see for itself which still mean something. */
  void answered(long number, ReplicaReply answer, byte[] batches) {
    isAnsweredEmpty = answer.error() == ErrorCode.NONE && batches.length == 0;
    gaveUp(number);
    FollowerAction next = partition.replication().onReplicaAnswer(answer, ByteBuffer.wrap(batches));
    if (next instanceof FollowerAction.Truncate truncate) {
      ReplicationHistory.check(
          truncate.cut() != Cut.LOST_BY_LEADER, "CommittedNeverCut: %s", truncate);
      truncate(truncate.task());
    } else if (next instanceof FollowerAction.Delete delete) {
      run(delete.task());
    } else if (next instanceof FollowerAction.Fetch && batches.length > 0) {
      fetch();
    }
  }

  private void truncate(LogTask<?> task) {
    checkpoint();
    node.later(
        0,
        20,
        () -> {
          run(task);
          checkedTo = Math.min(checkedTo, log.endOffset());
          partition.replication().onTruncated();
        });
  }

  public void checkpoint() {
    disk.highWatermark = partition.progress().highWatermark();
  }

  public static <T> T run(LogTask<T> task) {
    try {
      return task.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Begins an fsync if one is due. */
  public void flush() {
    if (partition.isFlushDue()) {
      LogTask<Long> task = partition.beginFlush();
      node.sync(() -> partition.onFlushed(run(task)));
    }
  }

  public void produce(ByteBuffer batch, Acks acks, BatchResult.Listener listener) {
    produce(batch, acks, AppendOrigin.CLIENT, listener);
  }

  void produce(ByteBuffer batch, Acks acks, AppendOrigin origin, BatchResult.Listener listener) {
    write(
        () ->
            partition.append(
                batch, acks, origin, Optional.empty(), watched(batch, acks, listener)));
  }

  /** Appends a marker, or a batch of the coordinator that has this partition for its log. */
  public void append(
      ByteBuffer batch,
      AppendOrigin origin,
      Optional<AppendCondition> condition,
      BatchResult.Listener listener) {
    write(
        () ->
            partition.append(
                batch, Acks.ALL, origin, condition, watched(batch, Acks.ALL, listener)));
  }

  private BatchResult.Listener watched(ByteBuffer batch, Acks acks, BatchResult.Listener listener) {
    int crc = BatchHeader.crc(batch, 0);
    return produced -> {
      if (produced.error() == ErrorCode.NONE) {
        check();
        if (acks == Acks.ALL) {
          history.onAcknowledged(node.self().value(), produced.baseOffset(), crc);
          node.onAcknowledged(produced.baseOffset(), crc);
        } else if (acks == Acks.LEADER) {
          node.requireLead(partition.leaderEpoch(), "acknowledges acks=1");
        }
      }
      listener.onProduced(produced);
    };
  }

  /** Appends a client's batch, once its coordinator has the partition in the transaction. */
  public void append(
      ByteBuffer batch,
      ProducerTransaction transaction,
      long deadlineNanos,
      BatchResult.Listener listener) {
    BatchResult.Listener watching = watched(batch, Acks.ALL, listener);
    ProducerIdAndEpoch producer =
        new ProducerIdAndEpoch(
            BatchHeader.producerId(batch, 0), BatchHeader.producerEpoch(batch, 0));
    TransactionalAppend append =
        new TransactionalAppend() {
          @Override
          public ProducerIdAndEpoch producer() {
            return producer;
          }

          @Override
          public ProducerTransaction transaction() {
            return transaction;
          }

          @Override
          public long deadlineNanos() {
            return deadlineNanos;
          }

          @Override
          public boolean append(boolean isVerified) {
            AppendOrigin origin = isVerified ? AppendOrigin.VERIFIED_CLIENT : AppendOrigin.CLIENT;
            return partition.append(batch, Acks.ALL, origin, Optional.empty(), watching);
          }

          @Override
          public void refuse(ErrorCode error, String reason) {
            watching.onProduced(BatchResult.failed(error, reason));
          }
        };
    write(() -> partition.append(append));
  }

  /** A consumer reads from somewhere below what is committed. */
  public void read(long offset) {
    boolean leads = partition.leading() != null;
    PartitionRead read = partition.reader().read(offset, -1, 3_000, true);
    ReadResult result =
        read instanceof PartitionRead.Cold cold
            ? partition.reader().finishRead(run(cold.task()))
            : ((PartitionRead.Ready) read).result();
    if (result.slice().isPresent()) {
      if (leads) {
        node.requireLead(partition.leaderEpoch(), "serves a read");
      }
      check();
      ByteBuffer all = ByteBuffer.wrap(bytes(result.slice().get()));
      for (int at = 0; at < all.limit(); at += BatchHeader.sizeBytes(all, at)) {
        byte[] one = new byte[BatchHeader.sizeBytes(all, at)];
        all.get(at, one);
        history.onRead(node.self().value(), one);
      }
    }
  }

  /** What a coordinator finds that loads from this partition. */
  public ReadResult readAsLeader(long offset, int leaderEpoch) {
    return ((PartitionRead.Ready)
            partition.reader().read(offset, leaderEpoch, COORDINATOR_BYTES, false))
        .result();
  }

  /** Whether all that the leader has is known to be committed. */
  public boolean isAllCommitted() {
    return partition.highWatermark() == log.endOffset();
  }

  /** A consumer that wants committed data only reads from somewhere. */
  public void readCommitted(long offset, TransactionHistory transactions) {
    PartitionRead read = partition.reader().readCommitted(offset, -1, 3_000, true);
    ReadResult result =
        read instanceof PartitionRead.Cold cold
            ? partition.reader().finishCommitted(run(cold.task()))
            : ((PartitionRead.Ready) read).result();
    byte[] found = result.slice().map(SimulatedPartition::bytes).orElse(new byte[0]);
    transactions.onRead(ByteBuffer.wrap(found), result);
  }

  /** Looks at what this replica believes; to be called after each event of its node. */
  public void check() {
    int self = node.self().value();
    ReplicationHistory.check(
        partition.offline().isEmpty(), "StaysOnline: node %s: %s", self, partition.offline());
    if (partition.leading() != null && partition.leaderEpoch() != watchedEpoch) {
      history.onLeader(self, partition.leaderEpoch(), log.batches());
    }
    long highWatermark = partition.highWatermark();
    ReplicationHistory.check(
        partition.leaderEpoch() != watchedEpoch || highWatermark >= watchedHighWatermark,
        "HighWatermarkMonotonic: node %s in epoch %s went from %s to %s",
        self,
        watchedEpoch,
        watchedHighWatermark,
        highWatermark);
    checkStable(highWatermark);
    watchedEpoch = partition.leaderEpoch();
    watchedHighWatermark = highWatermark;
    if (highWatermark > checkedTo && !partition.replication().isTruncating()) {
      history.onHighWatermark(self, watchedEpoch, checkedTo, highWatermark, log);
      checkedTo = highWatermark;
    }
  }

  private void checkStable(long highWatermark) {
    long stable = partition.lastStableOffset();
    ReplicationHistory.check(
        partition.replication().isTruncating()
            || (stable >= log.startOffset() && stable <= highWatermark),
        "StableOffsetInLog: node %s is stable to %s, high watermark %s",
        node.self(),
        stable,
        highWatermark);
    ReplicationHistory.check(
        partition.leaderEpoch() != watchedEpoch || stable >= watchedStable,
        "StableOffsetMonotonic: node %s in epoch %s went from %s to %s",
        node.self(),
        watchedEpoch,
        watchedStable,
        stable);
    watchedStable = stable;
  }

  @Override
  public String toString() {
    return "["
        + log.startOffset()
        + ", "
        + log.endOffset()
        + ") hw "
        + partition.highWatermark()
        + " epoch "
        + partition.leaderEpoch()
        + (leads() ? " leads" : "");
  }
}
