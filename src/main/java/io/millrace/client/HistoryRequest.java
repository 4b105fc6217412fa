package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.message.GetHistory;
import io.millrace.protocol.stream.message.GetHistoryBetween;
import io.millrace.protocol.stream.message.HistoryGap;
import io.millrace.protocol.stream.message.HistoryRecord;
import io.millrace.protocol.stream.message.HistoryReply;
import io.millrace.protocol.stream.message.Welcome;
import io.vertx.core.Promise;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * A request for a page of a key's history. It is sent again on the next connection, and continues a
 * scan that the broker has ended before it found anything.
 *
 * <p>Threading: the loop.
 */
final class HistoryRequest implements Reply {
  private final EventLoop loop;
  private final Connection connection;
  private final int timeoutMs;
  private final Promise<HistoryPage> promise;
  private HistoryQuery query;
  private @Nullable String previous;
  private long deadlineNanos;

  HistoryRequest(
      EventLoop loop,
      Connection connection,
      int timeoutMs,
      HistoryQuery query,
      Promise<HistoryPage> promise) {
    this.loop = loop;
    this.connection = connection;
    this.timeoutMs = timeoutMs;
    this.query = query;
    this.promise = promise;
  }

  void begin() {
    deadlineNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    send();
  }

  private void send() {
    long leftMs = Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - loop.nanoTime()));
    connection.request(id -> message(id, KeyRequests.brokerTimeoutMs(leftMs)), leftMs, this);
  }

  private SpecificRecord message(long id, int brokerTimeoutMs) {
    return isBounded()
        ? new GetHistoryBetween(
            id,
            query.topic(),
            query.key(),
            boundMs(query.from()),
            boundMs(query.to()),
            query.isForward(),
            query.cursor(),
            query.limit(),
            query.select(),
            false,
            brokerTimeoutMs)
        : new GetHistory(
            id,
            query.topic(),
            query.key(),
            query.isForward(),
            query.cursor(),
            query.limit(),
            query.select(),
            false,
            brokerTimeoutMs);
  }

  private boolean isBounded() {
    return query.from() != null || query.to() != null;
  }

  /** The first timestamp that is not before a time, within the range that timestamps have. */
  private static @Nullable Long boundMs(@Nullable Instant time) {
    if (time == null) {
      return null;
    } else if (time.isBefore(Instant.EPOCH)) {
      return 0L;
    }
    return time.isBefore(Instant.ofEpochMilli(Long.MAX_VALUE))
        ? time.plusNanos(999_999).toEpochMilli()
        : Long.MAX_VALUE;
  }

  @Override
  public @Nullable StreamException beforeSend(Welcome broker) {
    return KeyRequests.tooLarge(
        query.key(), query.topic() + query.select() + query.cursor(), broker);
  }

  @Override
  public void onAnswer(SpecificRecord answer) {
    if (!(answer instanceof HistoryReply reply)) {
      promise.fail(ClientExceptions.unexpected(answer));
      return;
    }
    previous = previous == null ? reply.getPrevious() : previous;
    HistoryPage page =
        new HistoryPage(
            reply.getRecords().stream().map(this::record).toList(),
            reply.getGaps().stream().map(this::gap).toList(),
            previous,
            reply.getNext(),
            reply.getMore());
    if (page.hasMore() && page.records().isEmpty() && page.gaps().isEmpty()) {
      query = query.following(page);
      begin();
    } else {
      promise.complete(page);
    }
  }

  private ConsumerRecord record(HistoryRecord found) {
    return new ConsumerRecord(
        query.topic(),
        found.getPartition(),
        found.getOffset(),
        found.getTimestampMs(),
        KeyRequests.copy(query.key()),
        KeyRequests.copy(found.getValue()),
        KeyRequests.headers(found.getHeaders()));
  }

  private ConsumerGap gap(HistoryGap gap) {
    return new ConsumerGap(
        query.topic(), gap.getPartition(), gap.getFromOffset(), gap.getToOffset(), gap.getCause());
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
