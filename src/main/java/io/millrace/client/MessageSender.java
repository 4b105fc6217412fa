package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.ConditionFailed;
import io.millrace.protocol.stream.message.ProduceWithId;
import io.millrace.protocol.stream.message.ProducedWithId;
import io.millrace.protocol.stream.message.TopicProduced;
import io.millrace.protocol.stream.message.Welcome;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a producer's writes with message ids. They go side by side, and each is repeated
 * until a broker has said what became of it or {@code delivery.timeout.ms} is over.
 *
 * <p>Threading: the loop.
 */
final class MessageSender {
  private final EventLoop loop;
  private final Connection connection;
  private final JitteredBackoff backoff;
  private final int requestTimeoutMs;
  private final int deliveryTimeoutMs;
  private final Set<Write> open = new LinkedHashSet<>();

  /** Records for one topic, with their id and perhaps a condition. */
  record Message(String id, @Nullable SendCondition condition, List<ProducerRecord> records) {
    /** Why it cannot be sent; null if it can. */
    @Nullable StreamException fault() {
      if (records.stream().map(ProducerRecord::topic).distinct().count() != 1) {
        return new StreamException(
            ErrorCode.INVALID_REQUEST, "a message needs records, all for one topic");
      }
      // Half a surrogate pair would be sent as a question mark, and so become another id.
      return StandardCharsets.UTF_8.newEncoder().canEncode(id)
          ? null
          : new StreamException(ErrorCode.INVALID_REQUEST, "the message id is not valid Unicode");
    }
  }

  record Answer(SendOutcome outcome, boolean isDuplicate) {
    /** The records that are stored; none after a conflict. */
    List<RecordMetadata> records() {
      return outcome instanceof SendOutcome.Written written ? written.records() : List.of();
    }
  }

  MessageSender(
      SettingValues settings, EventLoop loop, Connection connection, JitteredBackoff backoff) {
    this.loop = loop;
    this.connection = connection;
    this.backoff = backoff;
    this.requestTimeoutMs = settings.get(ClientSettings.REQUEST_TIMEOUT_MS);
    this.deliveryTimeoutMs = settings.get(ProducerSettings.DELIVERY_TIMEOUT_MS);
  }

  /**
   * @param sizeBytes an upper bound for the records in their request
   */
  void send(Message message, long sizeBytes, Promise<Answer> promise) {
    Write write = new Write(message, sizeBytes + 3L * message.id().length(), promise);
    open.add(write);
    write.send();
  }

  /** Completes when every write that was given before has its outcome. */
  Future<?> settled() {
    return Future.join(open.stream().map(write -> write.promise.future()).toList())
        .otherwiseEmpty();
  }

  /** Fails everything. */
  void close(StreamException cause) {
    for (Write write : List.copyOf(open)) {
      write.isInDoubt |= write.isSent;
      write.fail(cause);
    }
  }

  private final class Write implements Reply {
    private final Message message;
    private final String topic;
    private final PreparedTransaction records;
    private final long sizeBytes;
    private final Promise<Answer> promise;
    private final long deadlineNanos =
        loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(deliveryTimeoutMs);
    private int failures;
    private boolean isSent;
    private boolean isInDoubt;

    Write(Message message, long sizeBytes, Promise<Answer> promise) {
      this.message = message;
      this.topic = message.records().get(0).topic();
      this.records = new PreparedTransaction(Transaction.of(message.records()), loop.wallClockMs());
      this.sizeBytes = sizeBytes;
      this.promise = promise;
    }

    private long leftMs() {
      return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - loop.nanoTime());
    }

    void send() {
      if (!open.contains(this)) {
        return;
      }
      long timeoutMs = Math.max(1, Math.min(requestTimeoutMs, leftMs()));
      connection.request(
          id ->
              new ProduceWithId(
                  id,
                  topic,
                  message.id(),
                  records.records(),
                  message.condition() instanceof SendCondition.KeyOffset key ? key.offset() : null,
                  message.condition() instanceof SendCondition.EndOffset end ? end.offset() : null,
                  KeyRequests.brokerTimeoutMs(timeoutMs)),
          timeoutMs,
          this);
    }

    @Override
    public @Nullable StreamException beforeSend(Welcome broker) {
      StreamException refusal = records.tooLarge("message", sizeBytes, broker);
      isSent = refusal == null;
      return refusal;
    }

    @Override
    public void onAnswer(SpecificRecord answer) {
      if (answer instanceof ProducedWithId produced) {
        TopicProduced all = new TopicProduced(topic, produced.getResults());
        complete(new SendOutcome.Written(records.metadata(List.of(all))), produced.getDuplicate());
      } else if (answer instanceof ConditionFailed failed) {
        complete(
            new SendOutcome.Conflict(
                failed.getPartition(), failed.getActualOffset(), failed.getMessage()),
            false);
      } else {
        isInDoubt = true;
        fail(ClientExceptions.unexpected(answer));
      }
    }

    private void complete(SendOutcome outcome, boolean isDuplicate) {
      if (open.remove(this)) {
        promise.complete(new Answer(outcome, isDuplicate));
      }
    }

    @Override
    public void onFailure(StreamException failure) {
      ErrorCode code = failure.code();
      isInDoubt |=
          isSent && (SendFailures.leavesOutcomeOpen(code) || code == ErrorCode.REQUEST_TIMED_OUT);
      isSent = false;
      boolean isRetriable =
          (code.retriable() || code == ErrorCode.UNKNOWN_OUTCOME)
              && code != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      // A lost connection comes back with a back-off of its own.
      long delayMs = code == ErrorCode.CONNECTION_LOST ? 0 : backoff.delayMs(++failures);
      if (isRetriable && delayMs < leftMs() && open.contains(this)) {
        connection.metrics().retries.incrementAndGet();
        loop.schedule(delayMs, this::send);
      } else {
        fail(failure);
      }
    }

    void fail(StreamException failure) {
      if (open.remove(this)) {
        boolean isUnknown = isInDoubt && failure.code() != ErrorCode.MESSAGE_ID_REUSED;
        promise.fail(isUnknown ? SendFailures.outcomeUnknown(failure) : failure);
      }
    }
  }
}
