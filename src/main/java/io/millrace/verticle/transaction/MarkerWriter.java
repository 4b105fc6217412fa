package io.millrace.verticle.transaction;

import io.millrace.bus.LatestImage;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.coordinator.Effect;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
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
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Writes the markers that transaction coordinators have decided on: into the logs of partitions, on
 * whichever nodes these are led, and through the group coordinators, which write their own logs.
 * Each outcome is reported on its own, so that no partition waits for another until its marker is
 * sent again.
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
    for (PartitionId partition : markers.partitions()) {
      WriteMarkers marker = markers.only(partition);
      Consumer<ErrorCode> whenDone =
          error ->
              origin.report(
                  (coordinator, id, nowNanos, nowMs) ->
                      coordinator.onMarkersWritten(marker, List.of(error), nowNanos, nowMs));
      if (isOf(InternalTopics.OFFSETS, partition)) {
        writeToGroups(marker, partition.partition(), origin.leaderEpoch(), whenDone);
      } else if (isOf(InternalTopics.TRANSACTIONS, partition)) {
        whenDone.accept(ErrorCode.NONE); // A client can add it, but it takes no batch or marker.
      } else {
        append(marker, partition, origin.leaderEpoch(), whenDone);
      }
    }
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
      WriteMarkers marker, PartitionId to, int coordinatorEpoch, Consumer<ErrorCode> whenDone) {
    TransactionMarker content =
        new TransactionMarker(
            marker.producer().id(),
            (short) marker.producer().epoch(),
            marker.commit(),
            coordinatorEpoch);
    ProduceRequest.Entry entry =
        new ProduceRequest.Entry(
            to,
            new OwnedBuffer(Unpooled.wrappedBuffer(content.toBatch(time.wallClockMs()))),
            Optional.empty(),
            marker.version() == TransactionVersion.V2
                ? AppendOrigin.MARKER
                : AppendOrigin.OLD_MARKER);
    partitions.produce(
        new ProduceRequest(
            List.of(entry), Acks.ALL, latest.get().version(), time.monotonicNanos() + timeoutNanos),
        reply -> whenDone.accept(reply.results().get(0).error()));
  }
}
