package io.millrace.verticle.transaction;

import io.millrace.bus.LatestImage;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.coordinator.Effect;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicName;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionVersion;
import io.millrace.record.TransactionMarker;
import io.millrace.transaction.TransactionCoordinator;
import io.millrace.transaction.TransactionRecord;
import io.millrace.transaction.WriteMarkers;
import io.millrace.verticle.coordinator.CoordinatorType;
import io.millrace.verticle.coordinator.EffectOrigin;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Writes the markers that transaction coordinators have decided on: into the logs of partitions, on
 * whichever nodes these are led, and through the group coordinators, which write their own logs.
 * Each outcome is reported as soon as it is known, so that no partition waits for another until its
 * marker is sent again.
 *
 * <p>Threading: the verticle's context.
 */
final class MarkerWriter
    implements CoordinatorType.Effects<
        TransactionCoordinator, TransactionRecord, TransactionReply> {
  private final PartitionClient partitions;
  private final GroupMarkers groups;
  private final LatestImage latest;
  private final TimeSource time;
  private final long timeoutNanos;

  MarkerWriter(
      PartitionClient partitions,
      GroupMarkers groups,
      LatestImage latest,
      TimeSource time,
      SettingValues settings) {
    this.partitions = partitions;
    this.groups = groups;
    this.latest = latest;
    this.time = time;
    this.timeoutNanos = settings.get(ServerSettings.REQUEST_TIMEOUT_MS) * 1_000_000L;
  }

  /** The way of markers to group coordinators. */
  @FunctionalInterface
  interface GroupMarkers {
    /**
     * Ends a transaction for the groups of a partition of {@code __consumer_offsets}; fails if no
     * coordinator has decided.
     */
    Future<GroupReply.Done> write(
        int partition, GroupRequest.WriteMarker marker, long deadlineNanos);
  }

  @Override
  public void carryOut(
      Effect effect,
      EffectOrigin<TransactionCoordinator, TransactionRecord, TransactionReply> origin) {
    WriteMarkers markers = (WriteMarkers) effect;
    BiConsumer<List<PartitionId>, List<ErrorCode>> report =
        (some, errors) ->
            origin.report(
                (coordinator, id, nowNanos, nowMs) ->
                    coordinator.onMarkersWritten(markers.only(some), errors, nowNanos, nowMs));
    List<PartitionId> logs = new ArrayList<>();
    for (PartitionId partition : markers.partitions()) {
      if (isOf(InternalTopics.OFFSETS, partition)) {
        writeToGroups(
            markers,
            partition.partition(),
            origin.leaderEpoch(),
            error -> report.accept(List.of(partition), List.of(error)));
      } else if (isOf(InternalTopics.TRANSACTIONS, partition)) {
        // A client can add it, but it takes no batch or marker.
        report.accept(List.of(partition), List.of(ErrorCode.NONE));
      } else {
        logs.add(partition);
      }
    }
    append(markers.only(logs), origin.leaderEpoch(), report);
  }

  private boolean isOf(TopicName name, PartitionId partition) {
    return latest
        .get()
        .topic(name)
        .filter(topic -> topic.id().equals(partition.topicId()))
        .isPresent();
  }

  private void writeToGroups(
      WriteMarkers marker, int partition, int coordinatorEpoch, Consumer<ErrorCode> whenDone) {
    GroupRequest.WriteMarker request =
        new GroupRequest.WriteMarker(
            marker.producer(), marker.commit(), coordinatorEpoch, marker.version());
    groups
        .write(partition, request, time.monotonicNanos() + timeoutNanos)
        .map(reply -> reply.error().code())
        .otherwise(MarkerWriter::codeOf)
        .onSuccess(whenDone::accept);
  }

  private static ErrorCode codeOf(Throwable failure) {
    return failure instanceof StreamException refused
        ? refused.code()
        : ErrorCode.COORDINATOR_NOT_AVAILABLE;
  }

  private void append(
      WriteMarkers markers,
      int coordinatorEpoch,
      BiConsumer<List<PartitionId>, List<ErrorCode>> report) {
    TransactionMarker content =
        new TransactionMarker(
            markers.producer().id(),
            (short) markers.producer().epoch(),
            markers.commit(),
            coordinatorEpoch);
    AppendOrigin origin =
        markers.version() == TransactionVersion.V2 ? AppendOrigin.MARKER : AppendOrigin.OLD_MARKER;
    List<ProduceRequest.Entry> entries = new ArrayList<>();
    for (PartitionId to : markers.partitions()) {
      ByteBuf batch = Unpooled.wrappedBuffer(content.toBatch(time.wallClockMs()));
      entries.add(new ProduceRequest.Entry(to, new OwnedBuffer(batch), Optional.empty(), origin));
    }
    partitions.produceEach(
        new ProduceRequest(
            entries, Acks.ALL, latest.get().version(), time.monotonicNanos() + timeoutNanos),
        new PartitionClient.Results() {
          private final Map<PartitionId, ErrorCode> known = new LinkedHashMap<>();

          @Override
          public void onResult(int index, BatchResult result) {
            known.put(markers.partitions().get(index), result.error());
          }

          @Override
          public void onPause() {
            List<PartitionId> some = List.copyOf(known.keySet());
            List<ErrorCode> errors = List.copyOf(known.values());
            known.clear();
            report.accept(some, errors);
          }
        });
  }
}
