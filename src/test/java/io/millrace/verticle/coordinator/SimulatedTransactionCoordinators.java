package io.millrace.verticle.coordinator;

import io.millrace.bus.request.Address;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.Caller;
import io.millrace.bus.request.CoordinatorKind;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.Scope;
import io.millrace.model.AppendCondition;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.transaction.TransactionPartition;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.partition.SimulatedPartition;
import io.millrace.record.BufferSlice;
import io.millrace.record.CompressionType;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.millrace.transaction.TransactionConfig;
import io.millrace.transaction.TransactionCoordinator;
import io.millrace.transaction.TransactionRecord;
import io.millrace.transaction.TransactionValue;
import io.millrace.transaction.WriteMarkers;
import io.millrace.transaction.codec.TransactionRecordCodec;
import io.millrace.verticle.Outbox;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The transaction coordinators of a node in a simulated cluster: the real runtime, on the replicas
 * that the node has of their log.
 */
public final class SimulatedTransactionCoordinators {
  private static final Address<ReplyBatch> CALLERS =
      new Address<>("callers", Scope.LOCAL, ReplyBatch.class);
  private static final long DEADLINE_NANOS = 5_000_000_000L;
  private static final int COMMIT_WAIT_MS = 50;
  private static final int COMMIT_WAITS = 100;

  private final Node node;
  private final TransactionRecordCodec codec = new TransactionRecordCodec();
  private final CoordinatorRuntime<TransactionCoordinator, TransactionRecord, TransactionReply>
      runtime;
  private final Map<Long, Consumer<TransactionReply>> callers = new HashMap<>();

  private long nextCall;

  /** The node in one life. */
  public interface Node {
    NodeId self();

    TimeSource time();

    /** The newest image on this node. */
    ClusterImage image();

    long newProducerId();

    /** Runs a task on this node after other events, if it lives still. */
    void later(long delayMs, Runnable task);

    @Nullable SimulatedPartition partition(PartitionId id);

    /** Writes one marker, on whichever node leads its partition. */
    void write(WriteMarkers marker, int coordinatorEpoch, Consumer<ErrorCode> whenDone);
  }

  public SimulatedTransactionCoordinators(Node node) {
    this.node = node;
    SettingValues settings = BrokerSettings.of(Map.of());
    this.runtime =
        new CoordinatorRuntime<>(
            new CoordinatorType<>(
                CoordinatorKind.TRANSACTION,
                InternalTopics.TRANSACTIONS,
                () ->
                    new TransactionCoordinator(TransactionConfig.of(settings), node::newProducerId),
                codec,
                (effect, origin) -> write((WriteMarkers) effect, origin),
                CoordinatorType.Limits.of(settings, 1, CompressionType.NONE),
                Metrics.NONE.timer("", "")),
            node.self(),
            node::image,
            new Outbox((to, mail) -> mail.replies().forEach(this::deliver)),
            task -> node.later(0, task),
            Log::new,
            node.time());
  }

  private void deliver(BusReply reply) {
    Consumer<TransactionReply> caller = callers.remove(reply.correlationId());
    caller.accept(
        reply instanceof CoordinatorReply.Failed failed
            ? new TransactionReply.Done(failed.error(), failed.reason())
            : (TransactionReply) ((CoordinatorReply.Answered) reply).response());
  }

  private void write(
      WriteMarkers markers,
      EffectOrigin<TransactionCoordinator, TransactionRecord, TransactionReply> origin) {
    for (PartitionId partition : markers.partitions()) {
      WriteMarkers marker = markers.only(List.of(partition));
      node.write(
          marker,
          origin.leaderEpoch(),
          error ->
              origin.report(
                  (coordinator, id, nowNanos, nowMs) ->
                      coordinator.onMarkersWritten(marker, List.of(error), nowNanos, nowMs)));
    }
  }

  public void onImage(ClusterImage image) {
    runtime.run(() -> runtime.onImage(image));
  }

  public void tick() {
    runtime.run(runtime::tick);
  }

  public void ask(TransactionRequest<?> request, Consumer<TransactionReply> whenAnswered) {
    long call = nextCall++;
    callers.put(call, whenAnswered);
    runtime.run(
        () ->
            runtime.call(
                new Caller(CALLERS, call),
                0,
                node.time().monotonicNanos() + DEADLINE_NANOS,
                (coordinator, id, nowNanos, nowMs) ->
                    coordinator.handle(id, request, nowNanos, nowMs)));
  }

  /** The partitions that the coordinators have in open transactions, by producer id. */
  public static Map<Long, Set<PartitionId>> known(List<byte[]> log) {
    if (log.isEmpty()) {
      return Map.of();
    }
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    log.forEach(all::writeBytes);
    RecordSlice slice = BufferSlice.of(ByteBuffer.wrap(all.toByteArray()));
    Map<Long, Set<PartitionId>> known = new HashMap<>();
    for (TransactionRecord record : records(slice, new TransactionRecordCodec(), 0).records()) {
      TransactionValue value = record.value();
      if (value != null) {
        known.put(
            value.producer().id(),
            value.partitions().stream().map(TransactionPartition::id).collect(Collectors.toSet()));
      }
    }
    return known;
  }

  private static CoordinatorLog.Records<TransactionRecord> records(
      RecordSlice slice, TransactionRecordCodec codec, long fromOffset) {
    try {
      return CompactedRecords.of(slice, codec, fromOffset, Long.MAX_VALUE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      slice.release();
    }
  }

  private final class Log implements CoordinatorLog<TransactionRecord> {
    private final PartitionId id;

    Log(PartitionId id) {
      this.id = id;
    }

    @Override
    public void append(
        ByteBuffer batch,
        AppendOrigin origin,
        AppendCondition condition,
        Consumer<BatchResult> whenDone) {
      SimulatedPartition partition = node.partition(id);
      BatchResult.Listener listener =
          result -> node.later(0, () -> runtime.run(() -> whenDone.accept(result)));
      if (partition == null) {
        listener.onProduced(BatchResult.failed(ErrorCode.NOT_LEADER_OR_FOLLOWER, "not here"));
      } else {
        partition.append(batch, origin, Optional.of(condition), listener);
      }
    }

    @Override
    public void read(long offset, int epoch, Consumer<Chunk<TransactionRecord>> whenRead) {
      read(offset, epoch, whenRead, COMMIT_WAITS);
    }

    private void read(
        long offset, int epoch, Consumer<Chunk<TransactionRecord>> whenRead, int waits) {
      node.later(
          waits == COMMIT_WAITS ? 0 : COMMIT_WAIT_MS,
          () -> {
            Chunk<TransactionRecord> found = find(offset, epoch);
            if (found != null) {
              runtime.run(() -> whenRead.accept(found));
            } else if (waits > 0) {
              read(offset, epoch, whenRead, waits - 1);
            } else {
              runtime.run(() -> whenRead.accept(new Unreadable<>("not committed yet")));
            }
          });
    }

    /** What is at an offset; null if more may be committed than this leader knows. */
    private @Nullable Chunk<TransactionRecord> find(long offset, int epoch) {
      SimulatedPartition partition = node.partition(id);
      if (partition == null) {
        return new Unreadable<>("not here");
      }
      ReadResult read = partition.readAsLeader(offset, epoch);
      if (read.error() != ErrorCode.NONE) {
        return new Unreadable<>(read.error() + ": " + read.reason());
      }
      if (read.slice().isEmpty()) {
        return partition.isAllCommitted()
            ? new End<>(read.leaderEpoch(), read.highWatermark())
            : null;
      }
      return records(read.slice().get(), codec, offset);
    }
  }
}
