package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.collection.Buffers;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.ConditionFailed;
import io.millrace.protocol.stream.message.GetLatest;
import io.millrace.protocol.stream.message.LatestReply;
import io.millrace.protocol.stream.message.PlainHeader;
import io.millrace.protocol.stream.message.ProduceIf;
import io.millrace.protocol.stream.message.Produced;
import io.millrace.protocol.stream.message.TopicProduced;
import io.millrace.protocol.stream.message.Welcome;
import io.millrace.record.RecordHeader;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The lookups and conditional writes of one connection. A lookup is sent again on the next
 * connection. A write never is: if it had succeeded, the second one would report a conflict.
 *
 * <p>Threading: the loop.
 */
final class KeyRequests {
  private static final long LOOKUP_OVERHEAD_BYTES = 64;

  private final EventLoop loop;
  private final Connection connection;
  private final int timeoutMs;
  private final Set<Future<SendOutcome>> writes = new HashSet<>();

  KeyRequests(SettingValues settings, EventLoop loop, Connection connection) {
    this.loop = loop;
    this.connection = connection;
    this.timeoutMs = settings.get(ClientSettings.REQUEST_TIMEOUT_MS);
  }

  /** The broker gives up a little before the client does, so that its reason arrives. */
  static int brokerTimeoutMs(long leftMs) {
    return (int) Math.max(1, leftMs - leftMs / 10);
  }

  void latest(LatestQuery query, Promise<Optional<ConsumerRecord>> promise) {
    new Lookup(query, promise).send();
  }

  void history(HistoryQuery query, Promise<HistoryPage> promise) {
    new HistoryRequest(loop, connection, timeoutMs, query, promise).begin();
  }

  void rows(RowQuery query, Promise<RowPage> promise) {
    new RowRequest(loop, connection, timeoutMs, query, promise).send();
  }

  /** The refusal of a lookup with this key and these texts, if it exceeds the broker's frames. */
  static @Nullable StreamException tooLarge(ByteBuffer key, String texts, Welcome broker) {
    long sizeBytes = LOOKUP_OVERHEAD_BYTES + key.remaining() + 3L * texts.length();
    return sizeBytes <= broker.getMaxFrameBytes()
        ? null
        : new StreamException(
            ErrorCode.MESSAGE_TOO_LARGE,
            "the lookup has up to %d bytes, the broker accepts %d"
                .formatted(sizeBytes, broker.getMaxFrameBytes()));
  }

  /** A lookup that is not answered. */
  private final class Lookup implements Reply {
    private final LatestQuery query;
    private final Promise<Optional<ConsumerRecord>> promise;
    private final long deadlineNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);

    Lookup(LatestQuery query, Promise<Optional<ConsumerRecord>> promise) {
      this.query = query;
      this.promise = promise;
    }

    void send() {
      long leftMs = Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - loop.nanoTime()));
      Integer partition =
          query.partition() == ProducerRecord.ANY_PARTITION ? null : query.partition();
      connection.request(
          id ->
              new GetLatest(
                  id,
                  query.topic(),
                  query.key(),
                  partition,
                  query.select(),
                  brokerTimeoutMs(leftMs)),
          leftMs,
          this);
    }

    @Override
    public @Nullable StreamException beforeSend(Welcome broker) {
      return tooLarge(query.key(), query.topic() + query.select(), broker);
    }

    @Override
    public void onAnswer(SpecificRecord answer) {
      if (answer instanceof LatestReply reply) {
        promise.complete(reply.getOffset() < 0 ? Optional.empty() : Optional.of(record(reply)));
      } else {
        promise.fail(ClientExceptions.unexpected(answer));
      }
    }

    private ConsumerRecord record(LatestReply reply) {
      return new ConsumerRecord(
          query.topic(),
          reply.getPartition(),
          reply.getOffset(),
          reply.getTimestampMs(),
          copy(query.key()),
          copy(reply.getValue()),
          headers(reply.getHeaders()));
    }

    @Override
    public void onFailure(StreamException failure) {
      if (failure.code() == ErrorCode.CONNECTION_LOST) {
        send();
      } else {
        promise.fail(failure);
      }
    }
  }

  static List<RecordHeader> headers(List<PlainHeader> received) {
    return received.isEmpty()
        ? List.of()
        : received.stream()
            .map(header -> new RecordHeader(header.getName(), copy(header.getValue())))
            .toList();
  }

  static @Nullable ByteBuffer copy(@Nullable ByteBuffer bytes) {
    return bytes == null ? null : Buffers.copy(bytes);
  }

  /**
   * @param records all for the topic
   * @param sizeBytes an upper bound for their message
   */
  void sendIf(
      SendCondition condition,
      String topic,
      PreparedTransaction records,
      long sizeBytes,
      Promise<SendOutcome> promise) {
    Future<SendOutcome> outcome = promise.future();
    writes.add(outcome);
    outcome.onComplete(done -> writes.remove(outcome));
    connection.request(
        id ->
            new ProduceIf(
                id,
                topic,
                records.records(),
                condition instanceof SendCondition.KeyOffset key ? key.offset() : null,
                condition instanceof SendCondition.EndOffset end ? end.offset() : null,
                brokerTimeoutMs(timeoutMs)),
        timeoutMs,
        new Write(topic, records, sizeBytes, promise));
  }

  /** Completes when every write that was given before has its outcome. */
  Future<?> settled() {
    return Future.join(List.copyOf(writes)).otherwiseEmpty();
  }

  /** A conditional write that is not answered. */
  private static final class Write implements Reply {
    private final String topic;
    private final PreparedTransaction records;
    private final long sizeBytes;
    private final Promise<SendOutcome> promise;
    private boolean isSent;

    Write(String topic, PreparedTransaction records, long sizeBytes, Promise<SendOutcome> promise) {
      this.topic = topic;
      this.records = records;
      this.sizeBytes = sizeBytes;
      this.promise = promise;
    }

    @Override
    public @Nullable StreamException beforeSend(Welcome broker) {
      StreamException refusal = records.tooLarge("conditional write", sizeBytes, broker);
      isSent = refusal == null;
      return refusal;
    }

    @Override
    public void onAnswer(SpecificRecord answer) {
      if (answer instanceof Produced produced) {
        TopicProduced all = new TopicProduced(topic, produced.getResults());
        promise.complete(new SendOutcome.Written(records.metadata(List.of(all))));
      } else if (answer instanceof ConditionFailed failed) {
        promise.complete(
            new SendOutcome.Conflict(
                failed.getPartition(), failed.getActualOffset(), failed.getMessage()));
      } else {
        onFailure(ClientExceptions.unexpected(answer));
      }
    }

    @Override
    public void onFailure(StreamException failure) {
      ErrorCode code = failure.code();
      boolean isOpen = SendFailures.leavesOutcomeOpen(code) || code == ErrorCode.REQUEST_TIMED_OUT;
      promise.fail(isSent && isOpen ? SendFailures.outcomeUnknown(failure) : failure);
    }
  }
}
