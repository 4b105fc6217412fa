package io.millrace.endpoint.session.handler;

import io.millrace.bus.client.OrderedProduce;
import io.millrace.bus.client.PartitionClient;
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
import io.millrace.model.config.OutputTopics;
import io.millrace.model.config.PresenceTopics;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The batches of one message on their way to their partitions, as the client built them. The server
 * never resends one that may have been written: the client decides whether that is safe. The
 * answers for one partition are in the order of its batches.
 *
 * <p>Threading: its session's.
 */
final class BatchRound implements PartitionClient.Results {
  private static final long RESEND_MS = 2;

  private final StreamSession session;
  private final SessionLoop loop;
  private final ClientAccess access;
  private final ByteBuf frame;
  private final Acks acks;
  private final long deadlineNanos;
  private final List<Batch> batches;
  private final Promise<Void> done = Promise.promise();
  private @Nullable TopicImage lastTopic;
  private boolean isCrowded;
  private boolean lacksSequences;
  private boolean isCompressed;
  private List<ProduceRequest.Entry> entries = List.of();
  private @Nullable Answers answers;
  private int missing;
  private boolean isSending;

  /** The receiver of a round's results. */
  interface Answers {
    void onWritten(long requestId, BatchResult result);

    void onRefused(long requestId, String topic, StreamException error);

    /** Called when no further result is known for now, or all are. */
    void onPause(boolean isComplete);
  }

  private record Batch(
      long requestId,
      TopicImage topic,
      PartitionId partition,
      int partitionCount,
      ByteBuffer bytes,
      long newestMs) {}

  /**
   * @param frame holds the batches; it is kept until their results, since it is what counts as
   *     request memory
   */
  BatchRound(
      StreamSession session,
      ClientAccess access,
      ByteBuf frame,
      Acks acks,
      int timeoutMs,
      int batchCount) {
    this.session = session;
    this.loop = session.loop();
    this.access = access;
    this.frame = frame;
    this.acks = acks;
    this.deadlineNanos = Request.deadline(loop, timeoutMs);
    this.batches = new ArrayList<>(batchCount);
  }

  /**
   * Adds a batch.
   *
   * @throws StreamException if the client may not write it, or there is no such partition
   */
  void add(long requestId, String topicName, int number, int partitionCount, ByteBuffer bytes) {
    TopicImage topic = writable(topicName);
    boolean hasHeader = bytes.remaining() >= BatchHeader.SIZE_BYTES;
    int at = bytes.position();
    long producerId = hasHeader ? BatchHeader.producerId(bytes, at) : BatchHeader.NO_PRODUCER_ID;
    if (!access.maySendBatch(topic, producerId)) {
      throw new StreamException(
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          "this ticket may not write its own batches to '%s'; send plain records"
              .formatted(topic.name()));
    }
    PartitionId partition = Topics.requirePartition(topic, number);
    session.routing.onProduce(topicName, partition);
    if (partitionCount == TopicSplits.NO_COUNT) {
      session.routing.onUnfencedWrite(topic, SplitRisk.OWN_PARTITIONS);
    }
    isCrowded = isCrowded || loop.partitions().isCrowded(partition);
    lacksSequences |= producerId < 0;
    isCompressed |= hasHeader && BatchHeader.compressionId(bytes, at) != CompressionType.NONE.id();
    long newestMs = hasHeader ? BatchHeader.claimedNewestMs(bytes, at) : -1;
    batches.add(new Batch(requestId, topic, partition, partitionCount, bytes, newestMs));
  }

  private TopicImage writable(String name) {
    if (lastTopic == null || !lastTopic.name().value().equals(name)) {
      TopicImage topic = access.requireTopic(Operation.WRITE, name);
      PresenceTopics.refuseProducer(topic.name(), topic.settings());
      OutputTopics.refuseProducer(topic.name(), topic.settings());
      lastTopic = topic;
    }
    return lastTopic;
  }

  /** Sends the batches that were added. */
  void send(Answers to) {
    answers = to;
    missing = batches.size();
    frame.retain();
    if (batches.isEmpty()) {
      onPause();
    } else {
      send();
    }
  }

  private void send() {
    entries = new ArrayList<>(batches.size());
    frame.retain(batches.size());
    for (Batch batch : batches) {
      entries.add(
          ProduceRequest.Entry.placed(
              batch.partition(), new OwnedBuffer(frame, batch.bytes()), batch.partitionCount()));
    }
    ProduceRequest request =
        new ProduceRequest(entries, acks, loop.image().version(), deadlineNanos);
    boolean isResentHere = isCrowded && lacksSequences;
    isSending = true;
    if (isResentHere) {
      new OrderedProduce(loop.partitions(), request)
          .send(loop::nowNanos, loop.services().later(), this::onReply);
    } else {
      loop.partitions().produceEach(request, this);
    }
    isSending = false;
    if (missing > 0
        && (isCrowded
            || (isCompressed && session.throttle().hasLowWriteRate())
            || loop.partitions().isCrowded(batches.getLast().partition()))) {
      session.pauseUntil(done.future());
    }
  }

  private void onReply(ProduceReply reply) {
    for (int i = 0; i < batches.size(); i++) {
      onResult(i, reply.results().get(i));
    }
    onPause();
  }

  @Override
  public void onResult(int index, BatchResult result) {
    Batch batch = batches.get(index);
    if (isSending && waitsForLeader(batch, result)) {
      session.pauseUntil(loop.services().later().apply(RESEND_MS).andThen(_ -> send()));
      return;
    }
    missing--;
    session.throttle().onExpanded(entries.get(index).batch().expansionBytes());
    Answers to = Objects.requireNonNull(answers);
    if (result.error() == ErrorCode.NONE) {
      OldRecords.check(session, batch.topic(), batch.newestMs());
      to.onWritten(batch.requestId(), result);
    } else {
      StreamException error = StreamException.ofBatch(result.error(), result.reason());
      to.onRefused(batch.requestId(), batch.topic().name().value(), error);
    }
  }

  /**
   * Whether a batch that no client would resend found the connection to its leader full. Such a
   * batch is alone in its round.
   */
  private boolean waitsForLeader(Batch batch, BatchResult refusal) {
    return acks == Acks.NONE
        && refusal.error() == ErrorCode.LEADER_NOT_AVAILABLE
        && deadlineNanos - loop.nowNanos() > 0
        && loop.image().partition(batch.partition()).flatMap(PartitionImage::leader).isPresent();
  }

  @Override
  public void onPause() {
    if (missing == 0) {
      frame.release();
    }
    Objects.requireNonNull(answers).onPause(missing == 0);
    if (missing == 0) {
      done.complete();
    }
  }
}
