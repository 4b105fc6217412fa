package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.message.ListRows;
import io.millrace.protocol.stream.message.RowsListed;
import io.millrace.protocol.stream.message.TableRow;
import io.millrace.protocol.stream.message.Welcome;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * A request for a page of a table's rows. It is sent again on the next connection, and continues
 * past empty pages.
 *
 * <p>Threading: the loop.
 */
final class RowRequest implements Reply {
  private final EventLoop loop;
  private final Connection connection;
  private final int timeoutMs;
  private final RowQuery query;
  private final Promise<RowPage> promise;
  private final long deadlineNanos;

  RowRequest(
      EventLoop loop,
      Connection connection,
      int timeoutMs,
      RowQuery query,
      Promise<RowPage> promise) {
    this.loop = loop;
    this.connection = connection;
    this.timeoutMs = timeoutMs;
    this.query = query;
    this.promise = promise;
    this.deadlineNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
  }

  void send() {
    long leftMs = Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - loop.nanoTime()));
    connection.request(
        id ->
            new ListRows(
                id,
                query.topic(),
                query.prefix(),
                query.cursor(),
                query.limit(),
                query.select(),
                false,
                KeyRequests.brokerTimeoutMs(leftMs)),
        leftMs,
        this);
  }

  @Override
  public @Nullable StreamException beforeSend(Welcome broker) {
    return KeyRequests.tooLarge(
        query.prefix(), query.topic() + query.select() + query.cursor(), broker);
  }

  @Override
  public void onAnswer(SpecificRecord answer) {
    if (!(answer instanceof RowsListed reply)) {
      promise.fail(ClientExceptions.unexpected(answer));
    } else if (reply.getMore() && reply.getRows().isEmpty()) {
      new RowRequest(loop, connection, timeoutMs, query.after(reply.getNext()), promise).send();
    } else {
      promise.complete(
          new RowPage(
              reply.getRows().stream().map(this::record).toList(),
              reply.getNext(),
              reply.getMore()));
    }
  }

  private ConsumerRecord record(TableRow row) {
    return new ConsumerRecord(
        query.topic(),
        row.getPartition(),
        row.getOffset(),
        row.getTimestampMs(),
        KeyRequests.copy(row.getKey()),
        KeyRequests.copy(row.getValue()),
        KeyRequests.headers(row.getHeaders()));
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
