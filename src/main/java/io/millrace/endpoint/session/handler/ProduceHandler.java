package io.millrace.endpoint.session.handler;

import io.millrace.bus.request.ProduceRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.RequestIds;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.Acks;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicSplits;
import io.millrace.protocol.stream.message.Produce;
import io.millrace.protocol.stream.message.ProducePlaced;
import io.millrace.protocol.stream.message.ProduceRound;
import io.millrace.protocol.stream.message.Produced;
import io.millrace.protocol.stream.message.ProducedBatch;
import io.millrace.protocol.stream.message.ProducedRange;
import io.millrace.protocol.stream.message.RoundBatch;
import io.millrace.protocol.stream.message.RoundProduced;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/**
 * The handlers of the messages with batches that the client has built. A single batch is a round of
 * one, with an answer of its own kind.
 */
final class ProduceHandler {
  private ProduceHandler() {}

  static void produce(StreamSession session, Produce message, ByteBuf frame, ClientAccess access) {
    append(session, message, TopicSplits.NO_COUNT, frame, access);
  }

  /** Appends a batch that a split can refuse. */
  static void producePlaced(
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
    Acks acks = Acks.ofWire(message.getAcks());
    BatchRound round = new BatchRound(session, access, frame, acks, message.getTimeoutMs(), 1);
    round.add(
        message.getRequestId(),
        message.getTopic(),
        message.getPartition(),
        partitionCount,
        message.getBatch());
    Request request = Request.begin(session, message, frame.readableBytes());
    round.send(new SingleAnswer(request, message));
  }

  static void produceRound(
      StreamSession session, ProduceRound message, ByteBuf frame, ClientAccess access) {
    List<RoundBatch> batches = message.getBatches();
    Acks acks = Acks.ofWire(message.getAcks());
    if (acks == Acks.NONE || batches.isEmpty() || batches.size() > RequestIds.MAX_ROUND_BATCHES) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "produceRound needs acks of -1 or 1, and 1 to %s batches"
              .formatted(RequestIds.MAX_ROUND_BATCHES));
    }
    BatchRound round =
        new BatchRound(session, access, frame, acks, message.getTimeoutMs(), batches.size());
    int sizeBytes = frame.readableBytes() + batches.size() * ProduceRequest.WAITING_BATCH_BYTES;
    Request request = Request.begin(session, message, sizeBytes);
    long requestId = message.getRequestId();
    String topic = "";
    for (RoundBatch batch : batches) {
      topic = batch.getTopic().isEmpty() ? topic : batch.getTopic();
      try {
        round.add(requestId, topic, batch.getPartition(), countOf(batch), batch.getBatch());
      } catch (StreamException e) {
        request.failBatch(requestId, e);
      }
      requestId++;
    }
    round.send(new RoundAnswers(session, request));
  }

  private static int countOf(RoundBatch batch) {
    if (batch.getPartitionCount() != TopicSplits.NO_COUNT
        && batch.getPartitionCount() <= batch.getPartition()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "a batch needs a partitionCount above its partition, or 0");
    }
    return batch.getPartitionCount();
  }

  private record SingleAnswer(Request request, Produce message) implements BatchRound.Answers {
    @Override
    public void onWritten(long requestId, BatchResult result) {
      if (message.getAcks() == 0) {
        request.endSilently();
        return;
      }
      ProducedRange range =
          new ProducedRange(
              message.getPartition(), result.baseOffset(), 0, result.logAppendTimeMs(), List.of());
      request.succeed(new Produced(requestId, List.of(range)));
    }

    @Override
    public void onRefused(long requestId, String topic, StreamException error) {
      request.refuseRecords(topic, error);
    }

    @Override
    public void onPause(boolean isComplete) {}
  }

  /** The answers to a round. Batches that are written together share one message. */
  private static final class RoundAnswers implements BatchRound.Answers {
    private final StreamSession session;
    private final Request request;
    private final List<ProducedBatch> written = new ArrayList<>();

    RoundAnswers(StreamSession session, Request request) {
      this.session = session;
      this.request = request;
    }

    @Override
    public void onWritten(long requestId, BatchResult result) {
      written.add(new ProducedBatch(requestId, result.baseOffset(), result.logAppendTimeMs()));
    }

    @Override
    public void onRefused(long requestId, String topic, StreamException error) {
      onPause(false);
      request.noteRefusal(topic, error);
      request.failBatch(requestId, error);
    }

    @Override
    public void onPause(boolean isComplete) {
      if (!written.isEmpty()) {
        session.send(new RoundProduced(List.copyOf(written)));
        written.clear();
      }
      if (isComplete) {
        request.endSilently();
      }
    }
  }
}
