package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.collection.Lists;
import io.millrace.protocol.stream.DecodeLimits;
import io.millrace.protocol.stream.message.Acknowledge;
import io.millrace.protocol.stream.message.AcknowledgeFailure;
import io.millrace.protocol.stream.message.AcknowledgeItem;
import io.millrace.protocol.stream.message.Acknowledged;
import io.millrace.protocol.stream.message.RefusedRange;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledgements of a worker. Those that are made together are joined to ranges and share a
 * request, and no request waits for another. Without a stream they wait for the next one, for
 * {@code request.timeout.ms}: a new stream can acknowledge what an earlier one got.
 *
 * <p>Threading: {@link #add} and {@link #sendSoon} from any thread; the rest on the loop.
 */
final class WorkerAcknowledgements {
  static final String RENEW = "renew";
  static final String RELEASE = "release";

  /** The next delivery has the same count, so a repetition could end another worker's lock. */
  static final String RETURN = "return";

  /** How long those of another thread wait for more. */
  private static final int LINGER_MS = 1;

  private final EventLoop loop;
  private final WorkerStream stream;
  private final int timeoutMs;

  /** Guarded by itself. */
  private final List<Entry> added = new ArrayList<>();

  private final List<Entry> unsent = new ArrayList<>();
  private final Set<Future<Void>> requests = new HashSet<>();
  private @Nullable StreamException firstFailure;
  private boolean isClosed; // Guarded by added.
  private long programCalls; // Guarded by added.
  private boolean hasLostOutcome;

  private static final class Entry {
    private final QueueRecord of;
    private String type;
    private final @Nullable Long delayMs;
    private final String reason;
    private final boolean isOfProgram;
    private final Promise<Void> outcome = Promise.promise();
    private long deadlineNanos;

    /** Whether it was sent before, without an answer. */
    private boolean isInDoubt;

    Entry(QueueRecord of, String type, @Nullable Long delayMs, String reason, boolean isOfProgram) {
      this.of = of;
      this.type = type;
      this.delayMs = delayMs;
      this.reason = reason;
      this.isOfProgram = isOfProgram;
    }

    Delivery delivery() {
      ConsumerRecord record = of.record();
      return new Delivery(
          record.topic(), record.partition(), record.offset(), of.deliveryCount(), type);
    }

    boolean follows(Entry before) {
      ConsumerRecord record = of.record();
      ConsumerRecord last = before.of.record();
      return record.offset() == last.offset() + 1
          && record.partition() == last.partition()
          && of.topicId().equals(before.of.topicId())
          && of.deliveryCount() == before.of.deliveryCount()
          && type.equals(before.type)
          && Objects.equals(delayMs, before.delayMs);
    }
  }

  /** The name of an acknowledgement in a refusal. */
  private record Delivery(String topic, int partition, long offset, int count, String type) {}

  WorkerAcknowledgements(EventLoop loop, WorkerStream stream, int timeoutMs) {
    this.loop = loop;
    this.stream = stream;
    this.timeoutMs = timeoutMs;
  }

  /** Queues one; see {@link QueueRecord} for its future. */
  Future<Void> add(QueueRecord record, String type, @Nullable Long delayMs, String reason) {
    return enqueue(new Entry(record, type, delayMs, reason, true));
  }

  /** Queues one that the program has not asked for, so that no flush reports its failure. */
  Future<Void> addOwn(QueueRecord record, String type, @Nullable Long delayMs, String reason) {
    return enqueue(new Entry(record, type, delayMs, reason, false));
  }

  private Future<Void> enqueue(Entry entry) {
    synchronized (added) {
      if (isClosed) {
        return Future.failedFuture(ClientExceptions.closed("worker"));
      }
      added.add(entry);
      programCalls += entry.isOfProgram ? 1 : 0;
      if (added.size() == 1 && loop.isCurrent()) {
        loop.execute(this::send);
      } else if (added.size() == 1) {
        loop.schedule(LINGER_MS, this::send);
      }
    }
    return entry.outcome.future();
  }

  Callbacks callbacks() {
    return loop.callbacks();
  }

  long nanoTime() {
    return loop.nanoTime();
  }

  /** The number of acknowledgements that the program has made. */
  long programCalls() {
    synchronized (added) {
      return programCalls;
    }
  }

  boolean isClosed() {
    synchronized (added) {
      return isClosed;
    }
  }

  /** Whether the stream may still hold a record because the request with its outcome has failed. */
  boolean hasLostOutcome() {
    return hasLostOutcome;
  }

  /** A new stream holds nothing. */
  void onNewStream() {
    hasLostOutcome = false;
    send();
  }

  /** Sends those that wait for more. */
  void sendSoon() {
    synchronized (added) {
      if (!added.isEmpty()) {
        loop.execute(this::send);
      }
    }
  }

  /** Sends all that wait if there is a stream, and otherwise fails those whose time is over. */
  void send() {
    long nowNanos = loop.nanoTime();
    synchronized (added) {
      added.forEach(each -> each.deadlineNanos = nowNanos + timeoutMs * 1_000_000L);
      unsent.addAll(added);
      added.clear();
    }
    List<Entry> waiting = List.copyOf(unsent);
    unsent.clear();
    if (stream.takesAcknowledgements()) {
      requestByReason(waiting);
      return;
    }
    for (Entry each : waiting) {
      if (!stream.isWanted()) {
        fail(each, ErrorCode.CLOSED, "the subscription has ended");
      } else if (nowNanos - each.deadlineNanos >= 0) {
        fail(each, ErrorCode.REQUEST_TIMED_OUT, "no broker was reached in request.timeout.ms");
      } else {
        unsent.add(each);
      }
    }
  }

  private void requestByReason(List<Entry> entries) {
    Map<String, List<Entry>> byReason = new TreeMap<>();
    for (Entry each : entries) {
      byReason.computeIfAbsent(each.reason, first -> new ArrayList<>()).add(each);
    }
    byReason.forEach(
        (reason, some) ->
            Lists.inParts(some, DecodeLimits.MAX_ACKNOWLEDGED_RECORDS)
                .forEach(part -> request(part, reason)));
  }

  private void request(List<Entry> entries, String reason) {
    Promise<Void> answered = Promise.promise();
    requests.add(answered.future());
    Runnable end =
        () -> {
          requests.remove(answered.future());
          answered.complete();
        };
    stream
        .connection()
        .request(
            id ->
                reason.isEmpty()
                    ? new Acknowledge(id, stream.streamId(), ranges(entries))
                    : new AcknowledgeFailure(id, stream.streamId(), ranges(entries), reason),
            timeoutMs,
            Reply.of(
                Acknowledged.class,
                reply -> {
                  onReply(entries, reply.getRefused());
                  end.run();
                },
                failure -> {
                  onFailure(entries, failure);
                  end.run();
                }));
  }

  private static List<AcknowledgeItem> ranges(List<Entry> entries) {
    List<AcknowledgeItem> items = new ArrayList<>();
    int first = 0;
    for (int next = 1; next <= entries.size(); next++) {
      Entry last = entries.get(next - 1);
      if (next == entries.size() || !entries.get(next).follows(last)) {
        ConsumerRecord record = last.of.record();
        items.add(
            new AcknowledgeItem(
                record.topic(),
                last.of.topicId(),
                record.partition(),
                entries.get(first).of.record().offset(),
                record.offset(),
                last.of.deliveryCount(),
                last.type,
                last.delayMs));
        first = next;
      }
    }
    return items;
  }

  private void onReply(List<Entry> entries, List<RefusedRange> refused) {
    Map<Delivery, RefusedRange> refusals = new HashMap<>();
    for (RefusedRange range : refused) {
      for (long offset = range.getFirst(); offset <= range.getLast(); offset++) {
        refusals.put(
            new Delivery(
                range.getTopic(),
                range.getPartition(),
                offset,
                range.getDeliveryCount(),
                range.getType()),
            range);
      }
    }
    for (Entry each : entries) {
      RefusedRange refusal = refusals.isEmpty() ? null : refusals.get(each.delivery());
      if (refusal == null) {
        each.outcome.complete();
      } else {
        fail(each, ErrorCode.of(refusal.getCode()), refusal.getMessage());
      }
    }
  }

  private void onFailure(List<Entry> entries, StreamException failure) {
    ErrorCode code = failure.code();
    boolean mayHaveCounted =
        code == ErrorCode.CONNECTION_LOST
            || code == ErrorCode.REQUEST_TIMED_OUT
            || code == ErrorCode.CLOSED;
    // The stream has failed to open, or too many requests wait.
    boolean isEarly = code == ErrorCode.UNKNOWN_STREAM || code == ErrorCode.LIMIT_EXCEEDED;
    for (Entry each : entries) {
      each.isInDoubt |= mayHaveCounted && !each.type.equals(RENEW);
      boolean mayRepeat =
          (failure.retriable() || isEarly)
              && stream.isWanted()
              && !(each.isInDoubt && each.type.equals(RETURN));
      if (mayRepeat && each.deadlineNanos - loop.nanoTime() > 0) {
        unsent.add(each);
      } else {
        hasLostOutcome |= !each.type.equals(RENEW) && !each.type.equals(RETURN);
        fail(each, code, ClientExceptions.reason(failure));
      }
    }
  }

  private void fail(Entry entry, ErrorCode code, String reason) {
    StreamException failure =
        entry.isInDoubt
            ? new StreamException(
                ErrorCode.UNKNOWN_OUTCOME,
                "%s of %s may have counted before its answer was lost: %s"
                    .formatted(entry.type, entry.of, reason))
            : new StreamException(code, "%s of %s: %s".formatted(entry.type, entry.of, reason));
    if (entry.isOfProgram) {
      firstFailure = firstFailure == null ? failure : firstFailure;
      stream.onRefused(failure);
    }
    entry.outcome.fail(failure);
  }

  /** Completes when all so far are answered; fails with the first failure since the last flush. */
  Future<Void> flush() {
    return answered()
        .compose(
            done -> {
              StreamException failure = firstFailure;
              firstFailure = null;
              return failure == null ? Future.succeededFuture() : Future.failedFuture(failure);
            });
  }

  /** Completes when all so far are answered, whatever the answer. */
  Future<Void> answered() {
    send();
    // A request that was lost has put its entries back.
    return Future.join(List.copyOf(requests))
        .transform(done -> Future.join(unsent.stream().map(each -> each.outcome.future()).toList()))
        .transform(done -> Future.succeededFuture());
  }

  /** Refuses further ones, and fails those that wait; the subscription has ended. */
  void close() {
    synchronized (added) {
      isClosed = true;
    }
    send();
  }

  String group() {
    return stream.group();
  }
}
