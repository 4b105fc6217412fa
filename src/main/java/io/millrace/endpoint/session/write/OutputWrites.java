package io.millrace.endpoint.session.write;

import static io.millrace.model.access.Operation.CANCEL;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.bus.client.OutputWrite;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.access.OutputAccess;
import io.millrace.endpoint.access.Topics;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.RequestIds;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.ErrorCode;
import io.millrace.model.OutputState;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareStatus;
import io.millrace.protocol.stream.message.CancelOutput;
import io.millrace.protocol.stream.message.OpenOutput;
import io.millrace.protocol.stream.message.OutputJob;
import io.millrace.protocol.stream.message.OutputPiece;
import io.millrace.protocol.stream.message.OutputWritten;
import io.millrace.protocol.stream.message.WriteOutput;
import io.millrace.record.OutputChange;
import io.millrace.record.OutputRecord;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The handlers of the requests that open, write and cancel outputs.
 *
 * <p>Threading: its loop's event loop.
 */
public final class OutputWrites {
  public static final Needs TO_OPEN = Needs.to(WRITE, TOPIC).and(READ, GROUP).and(READ, TOPIC);

  /** Each takes about 150 bytes. Further open outputs need a lookup for each write. */
  private static final int MAX_KNOWN = 4_096;

  private static final int MAX_BATCH_BYTES = 1 << 20;

  private final EndpointProducers producers;

  /** The last record that this loop has seen of each open attempt, least recently used first. */
  private final SequencedMap<Attempt, Known> known = new LinkedHashMap<>();

  private record Attempt(PartitionId partition, long epoch) {}

  /**
   * @param keyHash tells most other keys from the attempt's; the leader's check tells all
   */
  private record Known(int keyHash, OutputRecord latest) {}

  public OutputWrites(EndpointProducers producers) {
    this.producers = producers;
  }

  public void open(StreamSession session, OpenOutput message, ByteBuf frame, ClientAccess access) {
    SessionLoop loop = session.loop();
    OutputAccess output = OutputAccess.require(access, WRITE, message.getTopic(), message.getKey());
    OutputWrite write = newWrite(loop, output, new OutputChange.Open());
    OutputJob job = message.getJob();
    if (job != null) {
      access.require(READ, GROUP, job.getGroup());
      PartitionId partition =
          Topics.requirePartition(access.requireTopic(READ, job.getTopic()), job.getPartition());
      write.guardedBy(() -> requireHeld(loop, job, partition));
    }
    run(session, message, frame, output, 1, () -> write.run(null));
  }

  /** Fails unless the queue has the job locked, for a delivery with this count. */
  private static Future<?> requireHeld(SessionLoop loop, OutputJob job, PartitionId partition) {
    if (job.getOffset() < 0 || job.getOffset() >= ShareInspection.ALL) {
      return Future.failedFuture(superseded());
    }
    ShareInspection question =
        new ShareInspection(partition, job.getOffset(), job.getOffset(), 1, false);
    return loop.clients()
        .shares()
        .inspect(job.getGroup(), List.of(question), loop.requestDeadline())
        .map(
            statuses -> {
              ShareStatus status = statuses.getFirst();
              if (status.error() != ErrorCode.NONE && status.error() != ErrorCode.NOT_FOUND) {
                throw new StreamException(status.error(), status.reason());
              } else if (status.runs().stream().noneMatch(run -> isDelivery(run, job))) {
                throw superseded();
              }
              return status;
            });
  }

  private static boolean isDelivery(Run run, OutputJob job) {
    return run.state() == RecordState.GIVEN && run.deliveryCount() == job.getDeliveryCount();
  }

  private static StreamException superseded() {
    return new StreamException(
        ErrorCode.INVALID_RECORD_STATE,
        "this delivery no longer holds the job, so it cannot open the output");
  }

  public void write(
      StreamSession session, WriteOutput message, ByteBuf frame, ClientAccess access) {
    SessionLoop loop = session.loop();
    OutputAccess output = OutputAccess.require(access, WRITE, message.getTopic(), message.getKey());
    OutputChange.Write change =
        new OutputChange.Write(
            message.getEpoch(),
            message.getSequence(),
            message.getPieces().stream().map(OutputPiece::getValue).toList(),
            OutputState.of(message.getState()),
            Objects.requireNonNullElse(message.getValue(), OutputRecord.NO_VALUE));
    OutputWrite write = newWrite(loop, output, change);
    run(
        session,
        message,
        frame,
        output,
        change.pieces().size() + 1,
        () -> write.run(guess(output, change)));
  }

  /** The record after which the write continues, if it is known. It can only lead to an append. */
  private @Nullable OutputRecord guess(OutputAccess output, OutputChange.Write write) {
    Known last = known.remove(attempt(output, write.epoch()));
    boolean appends = !write.pieces().isEmpty() || write.state() != OutputState.OPEN;
    return last != null
            && appends
            && last.keyHash() == output.key().hashCode()
            && last.latest().sequence() == write.sequence()
        ? last.latest()
        : null;
  }

  public void cancel(
      StreamSession session, CancelOutput message, ByteBuf frame, ClientAccess access) {
    SessionLoop loop = session.loop();
    OutputAccess output =
        OutputAccess.require(access, CANCEL, message.getTopic(), message.getKey());
    OutputWrite write = newWrite(loop, output, new OutputChange.Cancel());
    run(session, message, frame, output, 1, () -> write.run(null));
  }

  private static OutputWrite newWrite(SessionLoop loop, OutputAccess output, OutputChange change) {
    int maxBytes = loop.settings().ofTopic(output.topic()).get(TopicSettings.MAX_MESSAGE_BYTES);
    OutputWrite.Target target =
        new OutputWrite.Target(
            output.topic(),
            output.key(),
            Math.min(maxBytes, MAX_BATCH_BYTES),
            loop.requestDeadline());
    return new OutputWrite(loop.clients(), loop.time(), loop.services().later(), target, change);
  }

  private void run(
      StreamSession session,
      SpecificRecord message,
      ByteBuf frame,
      OutputAccess output,
      int records,
      Supplier<Future<OutputRecord>> write) {
    session.requireNotDraining();
    long requestId = Objects.requireNonNull(RequestIds.requestId(message));
    long costBytes = PlainRequest.costBytes(frame.readableBytes(), records);
    producers.reserve(costBytes);
    Request request = Request.begin(session, message, frame.readableBytes());
    frame.retain();
    request.answer(
        write.get(),
        latest -> {
          remember(output, latest);
          return new OutputWritten(
              requestId, latest.state().text(), latest.epoch(), latest.sequence());
        },
        () -> {
          producers.release(costBytes);
          frame.release();
        });
  }

  private void remember(OutputAccess output, OutputRecord latest) {
    if (latest.isOpen()) {
      known.putLast(
          attempt(output, latest.epoch()),
          new Known(output.key().hashCode(), latest.writtenAt(latest.offset())));
    }
    if (known.size() > MAX_KNOWN) {
      known.pollFirstEntry();
    }
  }

  private static Attempt attempt(OutputAccess output, long epoch) {
    return new Attempt(OutputWrite.partitionOf(output.topic(), output.key()), epoch);
  }
}
