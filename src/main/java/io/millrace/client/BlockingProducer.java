package io.millrace.client;

import io.millrace.model.StreamException;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Producer} for code that may block: {@link #send} waits while {@code buffer.memory} is
 * used up, for {@code max.block.ms} at most; {@code send(...).get()} waits for the acknowledgement.
 * Unless {@code linger.ms} is set, a thread that waits so has its batch sent at once.
 *
 * <p>Threading: any thread but an event loop. Futures are completed on the producer's event loop,
 * where {@link #send} works unless it would have to wait. A call that waits, also for such a
 * future, throws IllegalStateException there.
 */
public final class BlockingProducer implements AutoCloseable {
  /** The interval at which a waiting send looks whether its topic still fails. */
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Producer producer;
  private final @Nullable Vertx owned;
  private final boolean mayHurry;
  private final long maxBlockNanos;

  private BlockingProducer(Producer producer, @Nullable Vertx owned) {
    this.producer = producer;
    this.owned = owned;
    this.maxBlockNanos =
        TimeUnit.MILLISECONDS.toNanos(producer.settings().get(ProducerSettings.MAX_BLOCK_MS));
    this.mayHurry = !ProducerSettings.isLingerSet(producer.settings());
  }

  /**
   * A producer with an event loop of its own.
   *
   * @throws StreamException INVALID_CONFIG
   */
  public static BlockingProducer open(Map<String, String> settings) {
    return BlockingCalls.withOwnLoop(
        vertx -> new BlockingProducer(Producer.create(vertx, settings), vertx));
  }

  /** Wraps a reactive producer; closing the wrapper closes it too. */
  public static BlockingProducer of(Producer producer) {
    return new BlockingProducer(producer, null);
  }

  /** Sets the interceptor of all further sends. */
  public BlockingProducer interceptor(ClientInterceptor interceptor) {
    producer.interceptor(interceptor);
    return this;
  }

  /** The live figures of this producer. */
  public ClientMetrics metrics() {
    return producer.metrics();
  }

  /** The reactive producer behind this one. */
  public Producer reactive() {
    return producer;
  }

  /**
   * Sends a record; waits while there is no room for it in {@code buffer.memory}. After 1,000
   * records for a new topic, it also waits briefly for that topic's lookup.
   *
   * @return completes as {@link Producer#send} says
   * @throws StreamException BUFFER_EXHAUSTED if there was no room for max.block.ms; or why the
   *     record can never be sent
   * @throws InterruptedException if the thread is interrupted while it waits for room
   */
  public CompletableFuture<RecordMetadata> send(ProducerRecord record) throws InterruptedException {
    SendFuture.Acknowledgement acknowledgement =
        new SendFuture.Acknowledgement(producer.loop(), mayHurry);
    send(record, acknowledgement);
    return acknowledgement;
  }

  /**
   * As {@link #send(ProducerRecord)}, but calls back on the event loop, unless it throws. At high
   * rates, one callback for all records spares the garbage collector a future for each.
   */
  public void send(ProducerRecord record, Completable<RecordMetadata> callback)
      throws InterruptedException {
    Interception.Send send = null;
    try {
      send = producer.interception().begin(record);
      offer(send == null ? record : send.record(), send == null ? callback : send.before(callback));
    } catch (RuntimeException | InterruptedException e) {
      metrics().errors.incrementAndGet();
      if (send != null) {
        send.outcome().completeExceptionally(e);
      }
      throw e;
    }
  }

  private void offer(ProducerRecord record, Completable<RecordMetadata> callback)
      throws InterruptedException {
    if (!producer.isOnLoop() && !Context.isOnEventLoopThread()) {
      producer.topics().awaitFirstLookup(record.topic(), maxBlockNanos);
    }
    if (!producer.offer(record, callback)) {
      BlockingCalls.requireMayBlock(producer.isOnLoop());
      offerWhenThereIsRoom(record, callback);
    }
  }

  private void offerWhenThereIsRoom(ProducerRecord record, Completable<RecordMetadata> callback)
      throws InterruptedException {
    long deadline = producer.loop().nanoTime() + maxBlockNanos;
    do {
      long leftNanos = deadline - producer.loop().nanoTime();
      if (!producer.awaitRoom(record, Math.min(leftNanos, LOOK_NANOS)) && leftNanos <= LOOK_NANOS) {
        throw producer.exhausted(record);
      }
    } while (!producer.offer(record, callback));
  }

  /**
   * Writes a transaction and waits until readers can see it.
   *
   * @return the metadata of each record
   * @throws StreamException as {@link Producer#sendTransaction} fails
   */
  public List<RecordMetadata> sendTransaction(Transaction transaction) throws InterruptedException {
    return await(() -> producer.sendTransaction(transaction));
  }

  /**
   * Writes records if the condition holds, and waits for the outcome.
   *
   * @throws StreamException as {@link Producer#sendIf} fails
   */
  public SendOutcome sendIf(SendCondition condition, List<ProducerRecord> records)
      throws InterruptedException {
    return await(() -> producer.sendIf(condition, records));
  }

  /**
   * Writes records unless their message id is stored already, and waits for the outcome.
   *
   * @throws StreamException as {@link Producer#sendOnce} fails
   */
  public SentMessage sendOnce(String messageId, List<ProducerRecord> records)
      throws InterruptedException {
    return await(() -> producer.sendOnce(messageId, records));
  }

  /** Waits for {@link Producer#sendOnceIf}. */
  public SendOutcome sendOnceIf(
      String messageId, SendCondition condition, List<ProducerRecord> records)
      throws InterruptedException {
    return await(() -> producer.sendOnceIf(messageId, condition, records));
  }

  /** Waits for {@link Producer#latest(String, String)}. */
  public Optional<ConsumerRecord> latest(String topic, String key) throws InterruptedException {
    return latest(LatestQuery.of(topic, key));
  }

  /** Waits for {@link Producer#latest(LatestQuery)}. */
  public Optional<ConsumerRecord> latest(LatestQuery query) throws InterruptedException {
    return await(() -> producer.latest(query));
  }

  /** Waits until every record that was sent before is acknowledged or failed. */
  public void flush() throws InterruptedException {
    await(() -> producer.flush());
  }

  /** As {@link Producer#close()}. */
  @Override
  public void close() {
    close(Duration.ofMillis(producer.settings().get(ProducerSettings.DELIVERY_TIMEOUT_MS)));
  }

  /**
   * As {@link Producer#close(Duration)}.
   *
   * @throws StreamException REQUEST_TIMED_OUT if records were left
   */
  public void close(Duration patience) {
    BlockingCalls.requireMayBlock(producer.isOnLoop());
    Future<Void> closed = producer.loop().callbacks().forBlocking(() -> producer.close(patience));
    BlockingCalls.awaitAndClose(closed, owned);
  }

  private <T> T await(Supplier<Future<T>> call) throws InterruptedException {
    BlockingCalls.requireMayBlock(producer.isOnLoop());
    return BlockingCalls.await(producer.loop().callbacks().forBlocking(call));
  }
}
