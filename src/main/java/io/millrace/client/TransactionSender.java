package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.ProduceTransaction;
import io.millrace.protocol.stream.message.TransactionProduced;
import io.millrace.protocol.stream.message.Welcome;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * Sends the transactions of a producer one after the other, each until a broker has said what
 * became of it or {@code delivery.timeout.ms} is over.
 *
 * <p>Each has the same commit id at every attempt, by which a broker recognizes one that is
 * committed. It also names the transaction before it, so that an attempt which a stalled broker
 * carries out late, after the next transaction, is refused. By the same check a producer takes over
 * its {@code transactional.id}: its first transaction names the last one of whichever producer
 * there was, and the older producer, which does not know of it, is refused from then on.
 *
 * <p>Threading: the loop.
 */
final class TransactionSender {
  private final EventLoop loop;
  private final Connection connection;
  private final RandomGenerator random;
  private final JitteredBackoff backoff;
  private final int requestTimeoutMs;
  private final int deliveryTimeoutMs;

  /** The wait for a missing topic, which leaves time for the transactions behind. */
  private final int topicTimeoutMs;

  private String transactionalId;
  private final ArrayDeque<Sending> queue = new ArrayDeque<>();
  private boolean busy; // An attempt at the first in the queue is under way, or waits for its time.
  private boolean isNew = true; // Has not committed anything, so it may take over.
  private @Nullable String lastCommitId; // Null if a broker has to be asked.
  private @Nullable String unclearCommitId; // A broker has to be asked whether it is the last one.
  private @Nullable GroupPositions lastPositions;

  /** A transaction that is not done. */
  private static final class Sending {
    private final PreparedTransaction transaction;
    private final long sizeBytes;
    private final String commitId;
    private final long deadlineNanos;
    private final Promise<List<RecordMetadata>> promise;
    private int failures;
    private boolean mayBeCommitted;
    private @Nullable StreamException lastFailure;

    private Sending(
        PreparedTransaction transaction,
        long sizeBytes,
        String commitId,
        long deadlineNanos,
        Promise<List<RecordMetadata>> promise) {
      this.transaction = transaction;
      this.sizeBytes = sizeBytes;
      this.commitId = commitId;
      this.deadlineNanos = deadlineNanos;
      this.promise = promise;
    }
  }

  TransactionSender(
      SettingValues settings,
      EventLoop loop,
      Connection connection,
      RandomGenerator random,
      JitteredBackoff backoff) {
    this.loop = loop;
    this.connection = connection;
    this.random = random;
    this.backoff = backoff;
    this.requestTimeoutMs = settings.get(ClientSettings.REQUEST_TIMEOUT_MS);
    this.deliveryTimeoutMs = settings.get(ProducerSettings.DELIVERY_TIMEOUT_MS);
    this.topicTimeoutMs =
        Math.min(settings.get(ProducerSettings.MAX_BLOCK_MS), deliveryTimeoutMs / 2);
    this.transactionalId = settings.get(ProducerSettings.TRANSACTIONAL_ID);
  }

  private String newId() {
    return Long.toHexString(random.nextLong()) + Long.toHexString(random.nextLong());
  }

  /** Sends a transaction after those before it; {@link Producer#sendTransaction} says the rest. */
  void send(Transaction transaction, long sizeBytes, Promise<List<RecordMetadata>> promise) {
    GroupPositions positions = transaction.positions();
    if (positions != null
        && positions.equals(lastPositions)
        && transaction.records().isEmpty()
        && queue.isEmpty()) {
      promise.complete(List.of()); // The consumer has read nothing since the last one.
      return;
    }
    if (transactionalId.isEmpty()) {
      transactionalId = "millrace-" + newId(); // An ACL can name the prefix.
    }
    queue.add(
        new Sending(
            new PreparedTransaction(transaction, loop.wallClockMs()),
            sizeBytes,
            transaction.commitId().isEmpty() ? newId() : transaction.commitId(),
            loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(deliveryTimeoutMs),
            promise));
    proceed();
  }

  /** Completes when every transaction that was given before is committed or failed. */
  Future<?> settled() {
    return queue.isEmpty()
        ? Future.succeededFuture()
        : queue.getLast().promise.future().otherwiseEmpty();
  }

  /** Sends what can be sent now; to be called when there is a new connection. */
  void proceed() {
    Welcome welcome = connection.channel().welcome();
    Sending next = queue.peek();
    if (next == null || busy || welcome == null || !connection.isReady()) {
      return;
    }
    StreamException tooLarge = next.transaction.tooLarge("transaction", next.sizeBytes, welcome);
    if (tooLarge != null) {
      fail(next, tooLarge);
    } else if (lastCommitId == null || unclearCommitId != null) {
      ask(next, this::beginning, reply -> onLastCommitId(reply.getLastCommitId()));
    } else {
      String previous = lastCommitId;
      ask(
          next,
          id -> next.transaction.message(id, transactionalId, next.commitId, previous),
          reply -> {
            isNew &= reply.getDuplicate() && !next.mayBeCommitted;
            lastCommitId = next.commitId;
            lastPositions = next.transaction.positions();
            queue.remove(next);
            next.promise.complete(next.transaction.metadata(reply.getTopics()));
          });
    }
  }

  private void onLastCommitId(String last) {
    if (lastCommitId == null || last.equals(unclearCommitId)) {
      lastCommitId = last;
    }
    unclearCommitId = null;
  }

  private ProduceTransaction beginning(long requestId) {
    return new ProduceTransaction(
        requestId, List.of(), transactionalId, "", null, "", "", -1, List.of());
  }

  private void ask(
      Sending sending,
      LongFunction<SpecificRecord> message,
      Consumer<TransactionProduced> onAnswer) {
    busy = true;
    long leftMs = TimeUnit.NANOSECONDS.toMillis(sending.deadlineNanos - loop.nanoTime());
    connection.request(
        message,
        Math.max(1, Math.min(requestTimeoutMs, leftMs)),
        Reply.of(
            TransactionProduced.class,
            reply -> {
              busy = false;
              if (queue.peek() == sending) {
                onAnswer.accept(reply);
                proceed();
              }
            },
            failure -> onFailure(sending, failure)));
  }

  /** Whether the request under way is the transaction itself. */
  private boolean isWriting() {
    return busy && lastCommitId != null && unclearCommitId == null;
  }

  private void onFailure(Sending sending, StreamException failure) {
    if (queue.peek() != sending) {
      return;
    }
    ErrorCode code = failure.code();
    sending.lastFailure = failure;
    sending.mayBeCommitted |=
        isWriting()
            && (SendFailures.leavesOutcomeOpen(code) || code == ErrorCode.REQUEST_TIMED_OUT);
    boolean takesOver = code == ErrorCode.PRODUCER_FENCED && isNew && !sending.mayBeCommitted;
    if (takesOver) {
      lastCommitId = null; // The older producer has committed one more.
    } else if (isFinal(sending, code)) {
      busy = false;
      fail(sending, failure);
      return;
    }
    connection.metrics().retries.incrementAndGet();
    // A lost connection comes back with a back-off of its own.
    long delayMs = code == ErrorCode.CONNECTION_LOST ? 0 : backoff.delayMs(++sending.failures);
    loop.schedule(
        delayMs,
        () -> {
          busy = false;
          expire();
          proceed();
        });
  }

  private boolean isFinal(Sending sending, ErrorCode code) {
    if (code == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && !sending.mayBeCommitted) {
      long leftMs = TimeUnit.NANOSECONDS.toMillis(sending.deadlineNanos - loop.nanoTime());
      return deliveryTimeoutMs - leftMs >= topicTimeoutMs;
    }
    return !code.retriable() && code != ErrorCode.UNKNOWN_OUTCOME;
  }

  /** Fails what is older than {@code delivery.timeout.ms}. */
  void expire() {
    Sending oldest = queue.peek();
    while (oldest != null && !busy && loop.nanoTime() - oldest.deadlineNanos >= 0) {
      StreamException last =
          oldest.lastFailure == null ? connection.channel().lastFailure() : oldest.lastFailure;
      fail(
          oldest,
          new StreamException(
              SendFailures.leavesOutcomeOpen(last.code())
                  ? ErrorCode.REQUEST_TIMED_OUT
                  : last.code(),
              "not committed within %d ms (delivery.timeout.ms): %s"
                  .formatted(deliveryTimeoutMs, last.getMessage()),
              last));
      oldest = queue.peek();
    }
  }

  private void fail(Sending sending, StreamException failure) {
    queue.remove(sending);
    if (sending.mayBeCommitted) {
      isNew = false;
      unclearCommitId = sending.commitId;
      sending.promise.fail(
          new StreamException(
              ErrorCode.UNKNOWN_OUTCOME,
              "whether the transaction was committed is not known: " + failure.getMessage(),
              failure));
    } else {
      sending.promise.fail(failure);
    }
    proceed();
  }

  /** Fails everything. */
  void close(StreamException cause) {
    Sending first = queue.peek();
    if (first != null) {
      first.mayBeCommitted |= isWriting();
    }
    busy = true; // So that nothing more is sent.
    List.copyOf(queue).forEach(each -> fail(each, cause));
  }
}
