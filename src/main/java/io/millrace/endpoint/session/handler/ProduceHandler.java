package io.millrace.endpoint.session.handler;

import io.millrace.bus.client.OrderedProduce;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceReply;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.diagnosis.SplitRisk;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Topics;
import io.millrace.endpoint.session.OldRecords;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.Acks;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.config.PresenceTopics;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Produce;
import io.millrace.protocol.stream.message.ProducePlaced;
import io.millrace.protocol.stream.message.Produced;
import io.millrace.protocol.stream.message.ProducedRange;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Appends a batch as the client built it. The server never resends one that may have been written:
 * the client decides whether that is safe. The answers for one partition are sent in the order of
 * its requests.
 */
final class ProduceHandler implements MessageHandler<Produce> {
  private static final long RESEND_MS = 2;

  @Override
  public void handle(StreamSession session, Produce message, ByteBuf frame, ClientAccess access) {
    append(session, message, TopicSplits.NO_COUNT, frame, access);
  }

  /** Appends a batch that a split can refuse. */
  static void handlePlaced(
      StreamSession session, ProducePlaced message, ByteBuf frame, ClientAccess access) {
    if (message.getAcks() == 0 || message.getPartitionCount() <= message.getPartition()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "producePlaced needs acks of -1 or 1, and a partitionCount above its partition");
    }
    Produce plain =
        new Produce(
            message.getRequestId(),
            message.getTopic(),
            message.getPartition(),
            message.getAcks(),
            message.getTimeoutMs(),
            message.getBatch());
    append(session, plain, message.getPartitionCount(), frame, access);
  }

  private static void append(
      StreamSession session,
      Produce message,
      int partitionCount,
      ByteBuf frame,
      ClientAccess access) {
    SessionLoop loop = session.loop();
    Acks acks = Acks.ofWire(message.getAcks());
    TopicImage topic = access.requireTopic(Operation.WRITE, message.getTopic());
    ByteBuffer header = message.getBatch();
    long producerId =
        header.remaining() < BatchHeader.SIZE_BYTES
            ? BatchHeader.NO_PRODUCER_ID
            : BatchHeader.producerId(header, header.position());
    PresenceTopics.refuseProducer(topic.name(), topic.settings());
    if (!access.maySendBatch(topic, producerId)) {
      throw new StreamException(
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          "this ticket may not write its own batches to '%s'; send plain records"
              .formatted(topic.name()));
    }
    PartitionId partition = Topics.requirePartition(topic, message.getPartition());
    session.routing.onProduce(message.getTopic(), partition);
    if (partitionCount == TopicSplits.NO_COUNT) {
      session.routing.onUnfencedWrite(topic, SplitRisk.OWN_PARTITIONS);
    }
    long deadline = Request.deadline(loop, message.getTimeoutMs());
    Request request = Request.begin(session, message, frame.readableBytes());
    long newestMs =
        header.remaining() < BatchHeader.SIZE_BYTES
            ? -1
            : BatchHeader.claimedNewestMs(header, header.position());
    boolean isResentHere = producerId < 0 && loop.partitions().isCrowded(partition);
    new Write(
            session,
            message,
            frame.retain(),
            partition,
            partitionCount,
            acks,
            deadline,
            isResentHere,
            request,
            () -> OldRecords.check(session, topic, newestMs))
        .send();
  }

  /**
   * A batch on its way to its partition.
   *
   * @param frame kept until the result, since it is what counts as request memory
   */
  private record Write(
      StreamSession session,
      Produce message,
      ByteBuf frame,
      PartitionId partition,
      int partitionCount,
      Acks acks,
      long deadlineNanos,
      boolean isResentHere,
      Request request,
      Runnable whenStored) {
    void send() {
      SessionLoop loop = session.loop();
      // The batch is the last field, so it is at the end of the frame.
      OwnedBuffer batch =
          new OwnedBuffer(batch(session.format(), message, frame, message.getBatch().remaining()));
      ProduceRequest produce =
          new ProduceRequest(
              List.of(new ProduceRequest.Entry(partition, batch).placedBy(partitionCount)),
              acks,
              loop.image().version(),
              deadlineNanos);
      boolean isAwaited =
          isResentHere
              || (isCompressed(message.getBatch()) && session.throttle().hasLowWriteRate());
      Promise<BatchResult> replied = Promise.promise();
      Consumer<ProduceReply> whenDone = reply -> replied.complete(reply.results().get(0));
      if (isResentHere) {
        new OrderedProduce(loop.partitions(), produce)
            .send(loop::nowNanos, loop.services().later(), whenDone);
      } else {
        loop.partitions().produce(produce, whenDone);
      }
      Future<BatchResult> result = replied.future();
      if (result.isComplete() && waitsForLeader(result.result())) {
        session.pauseUntil(loop.services().later().apply(RESEND_MS).andThen(due -> send()));
        return;
      }
      result.onSuccess(
          done -> {
            frame.release();
            session.throttle().onExpanded(batch.expansionBytes());
            if (done.error() == ErrorCode.NONE) {
              whenStored.run();
            }
            answer(request, message, acks, done);
          });
      if (!result.isComplete() && (isAwaited || loop.partitions().isCrowded(partition))) {
        session.pauseUntil(result);
      }
    }

    /** Whether a batch that no client would resend found the connection to its leader full. */
    private boolean waitsForLeader(BatchResult refusal) {
      return acks == Acks.NONE
          && refusal.error() == ErrorCode.LEADER_NOT_AVAILABLE
          && deadlineNanos - session.loop().nowNanos() > 0
          && session
              .loop()
              .image()
              .partition(partition)
              .flatMap(PartitionImage::leader)
              .isPresent();
    }
  }

  private static boolean isCompressed(ByteBuffer batch) {
    return batch.remaining() >= BatchHeader.SIZE_BYTES
        && BatchHeader.compressionId(batch, batch.position()) != CompressionType.NONE.id();
  }

  private static ByteBuf batch(WireFormat format, Produce message, ByteBuf frame, int size) {
    // In JSON the batch is base64, decoded into separate memory.
    return format == WireFormat.AVRO
        ? frame.retainedSlice(frame.writerIndex() - size, size)
        : Unpooled.wrappedBuffer(message.getBatch());
  }

  private static void answer(Request request, Produce message, Acks acks, BatchResult result) {
    if (result.error() != ErrorCode.NONE) {
      request.refuseRecords(
          message.getTopic(), StreamException.ofBatch(result.error(), result.reason()));
    } else if (acks == Acks.NONE) {
      request.endSilently();
    } else {
      ProducedRange range =
          new ProducedRange(
              message.getPartition(), result.baseOffset(), 0, result.logAppendTimeMs(), List.of());
      request.succeed(new Produced(message.getRequestId(), List.of(range)));
    }
  }
}
