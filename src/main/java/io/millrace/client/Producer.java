package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.LeaderHint;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.streams.WriteStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A reactive producer: sends records to topics. It collects them in a batch for each partition,
 * sends the batches in the background, again after errors that may pass, and reports the offset of
 * each record. An idempotent producer (the default) writes each record once, in the order in which
 * it was given for its partition, whatever happens to connections and brokers meanwhile.
 *
 * <pre>{@code
 * Producer producer = millrace.producer();
 * producer
 *     .send(ProducerRecord.ofText("orders", "ann", "lamp"))
 *     .onSuccess(stored -> System.out.println(stored.partition() + "@" + stored.offset()))
 *     .onFailure(Throwable::printStackTrace);
 * }</pre>
 *
 * <p>The future of a record succeeds when the record is written as {@code acks} asks. It fails with
 * UNKNOWN_OUTCOME if the record may or may not be written, and with any other error if it is not
 * written.
 *
 * <p>No method blocks. {@code buffer.memory} bounds what waits: when it is used up, records are
 * refused with BUFFER_EXHAUSTED; {@link #stream()} pushes back before that, and {@link
 * BlockingProducer} waits. A topic that is missing or takes no records leaves the last quarter to
 * the others.
 *
 * <p>One class has all methods, since programs call them there; others send batches and
 * transactions.
 *
 * <p>Threading: safe from any thread. Futures and callbacks complete as {@link MillraceClient}
 * says. After {@link #create}, they are called on the producer's event loop: the one it was made
 * on, if it was made on one. They must not block.
 */
public final class Producer {
  private static final Logger LOG = LoggerFactory.getLogger(Producer.class);
  private static final long EXPIRY_TICK_MS = 100;

  private final SettingValues settings;
  private final EventLoop loop;
  private final BufferMemory memory;
  private final RecordSender sender;
  private final ProducerTopics topics;
  private final TransactionSender transactions;
  private final KeyRequests keys;
  private final MessageSender messages;
  private final UnpartitionedWrites unpartitioned;
  private final boolean hasOwnPartitioner;
  private final PendingFlushes flushes;
  private final Interception interception;
  private final AtomicBoolean closing = new AtomicBoolean();
  private final Promise<Void> closed = Promise.promise();
  private boolean ended; // The loop's.
  private EventLoop.Timer expiry = () -> {}; // The loop's.
  private EventLoop.Timer refresh = () -> {}; // The loop's.
  private final Completable<RecordMetadata> forgotten;
  private volatile java.util.function.Consumer<Throwable> onForgottenFailure =
      failure -> LOG.warn("A record was not sent: {}", failure.getMessage());

  @SuppressWarnings("ReferenceEquality") // The built-in partitioner itself.
  Producer(
      SettingValues settings,
      Partitioner partitioner,
      EventLoop loop,
      Wire.Opener opener,
      RandomGenerator random) {
    this.settings = settings;
    this.loop = loop;
    this.interception = new Interception(settings, "");
    this.memory =
        new BufferMemory(
            settings.get(ProducerSettings.BUFFER_MEMORY),
            BatchLimits.of(settings).maxMemoryBytes());
    JitteredBackoff retryBackoff = JitteredBackoff.ofRetries(settings, random);
    this.sender =
        new RecordSender(
            settings,
            loop,
            opener,
            random,
            retryBackoff,
            this::onConnected,
            this::onLeaderHint,
            this::refreshTopic);
    this.flushes =
        new PendingFlushes(
            () -> sender.senders().stream().flatMap(each -> each.batches().stream()).toList());
    this.topics =
        new ProducerTopics(
            settings, partitioner, memory, loop, sender, retryBackoff, this::onTopicsChanged);
    this.unpartitioned =
        new UnpartitionedWrites(
            topics,
            loop,
            Math.min(
                settings.get(ProducerSettings.MAX_BLOCK_MS),
                settings.get(ProducerSettings.DELIVERY_TIMEOUT_MS)));
    this.transactions =
        new TransactionSender(settings, loop, sender.connection(), random, retryBackoff);
    this.keys = new KeyRequests(settings, loop, sender.connection());
    this.messages = new MessageSender(settings, loop, sender.connection(), retryBackoff);
    this.hasOwnPartitioner = partitioner != Partitioners.BY_KEY;
    this.forgotten =
        (metadata, failure) -> {
          if (failure != null) {
            loop.callbacks().inOrder(() -> onForgottenFailure.accept(failure));
          }
        };
    loop.execute(this::start);
  }

  /**
   * A producer with these settings ({@link ProducerSettings}); it connects in the background. It
   * calls the application on its own event loop; in a verticle, use {@link
   * MillraceClient#producer(Map)}.
   *
   * @throws StreamException INVALID_CONFIG, or CODEC_UNAVAILABLE for its compression.type
   */
  public static Producer create(Vertx vertx, Map<String, String> settings) {
    SettingValues values = ProducerSettings.of(settings);
    return create(
        vertx, settings, Partitioners.named(values.get(ProducerSettings.PARTITIONER_CLASS)));
  }

  /** As {@link #create(Vertx, Map)}, with a partitioner instead of {@code partitioner.class}. */
  public static Producer create(
      Vertx vertx, Map<String, String> settings, Partitioner partitioner) {
    return on(VertxEventLoop.of(vertx), ProducerSettings.of(settings), partitioner);
  }

  static Producer on(VertxEventLoop loop, SettingValues settings, Partitioner partitioner) {
    settings.get(ProducerSettings.COMPRESSION_TYPE).requireCodec();
    Producer producer =
        new Producer(settings, partitioner, loop, loop.opener(settings), new Random());
    loop.closeWithOwner(new ClientOwner.Member(false, producer::closeWithOwner, producer.closed()));
    return producer;
  }

  private void closeWithOwner() {
    close(Duration.ofMillis(settings.get(ClientSettings.REQUEST_TIMEOUT_MS)))
        .onFailure(
            failure -> LOG.warn("A producer has closed with its owner: {}", failure.getMessage()));
  }

  Future<Void> closed() {
    return closed.future();
  }

  private void start() {
    sender.connection().start();
    expiry =
        loop.repeat(
            EXPIRY_TICK_MS,
            () -> {
              topics.expire();
              sender.expire();
              transactions.expire();
            });
    refresh = loop.repeat(settings.get(ProducerSettings.METADATA_MAX_AGE_MS), topics::refreshAll);
  }

  /** Sends a record; {@link Producer} says what the outcome of the future means. */
  public Future<RecordMetadata> send(ProducerRecord record) {
    Promise<RecordMetadata> promise = loop.callbacks().promise();
    submit(record, promise);
    return promise.future();
  }

  /**
   * Sends a record and calls back: with its metadata, or with a {@link StreamException}. The
   * callback may be called before this returns, if the record is refused at once.
   */
  public void send(ProducerRecord record, Completable<RecordMetadata> callback) {
    if (loop.callbacks().caller() == null) {
      submit(record, callback);
    } else {
      Promise<RecordMetadata> promise = loop.callbacks().promise();
      promise.future().onComplete(callback);
      submit(record, promise);
    }
  }

  /** Sends a record, and calls back on the loop unless it is refused at once. */
  private void submit(ProducerRecord record, Completable<RecordMetadata> callback) {
    Completable<RecordMetadata> told = callback;
    StreamException refusal;
    try {
      Interception.Send send = interception.begin(record);
      told = send == null ? callback : send.before(callback);
      refusal =
          topics.offer(send == null ? record : send.record(), told) ? null : exhausted(record);
    } catch (RuntimeException e) {
      refusal = ClientExceptions.of(e);
    }
    if (refusal != null) {
      metrics().errors.incrementAndGet();
      told.complete(null, refusal);
    }
  }

  /** Sends a record that nobody waits for; see {@link #onForgottenFailure}. */
  public void sendAndForget(ProducerRecord record) {
    submit(record, forgotten);
  }

  /** Called for each record of {@link #sendAndForget} that fails; until set, they are logged. */
  public Producer onForgottenFailure(java.util.function.Consumer<Throwable> handler) {
    onForgottenFailure = handler;
    return this;
  }

  /**
   * Writes records for any topics, and positions of a consumer group, so that readers see all of
   * them or none. After an error that may pass, or a lost connection, the transaction is sent
   * again, which never writes it twice. Transactions are written one after the other; they are
   * independent of the records of {@link #send}. Records without a partition go where the
   * partitioner says.
   *
   * @return the metadata of each record, without an offset if an earlier attempt had written it;
   *     completes when readers can see the transaction. Fails with UNKNOWN_OUTCOME if it may be
   *     committed; after any other error it is not: ILLEGAL_GENERATION or UNKNOWN_MEMBER_ID if
   *     other members may have the partitions of its positions, PRODUCER_FENCED if a newer producer
   *     has taken over the {@code transactional.id}
   */
  public Future<List<RecordMetadata>> sendTransaction(Transaction transaction) {
    return observe(
        transaction.records(),
        records -> write(new Transaction(records, transaction.positions(), transaction.commitId())),
        written -> written);
  }

  /** Intercepts, copies and counts records that are sent together. */
  private <T> Future<T> observe(
      List<ProducerRecord> records,
      Function<List<ProducerRecord>, Future<T>> send,
      Function<T, List<RecordMetadata>> written) {
    int count = records.size();
    Future<T> result =
        interception
            .sendAll(
                records, intercepted -> send.apply(ProducerRecord.detached(intercepted)), written)
            .andThen(
                done -> {
                  if (done.succeeded()) {
                    metrics().sent.addAndGet(written.apply(done.result()).size());
                  } else {
                    metrics().errors.addAndGet(count);
                  }
                });
    return loop.callbacks().forCaller(result);
  }

  /**
   * As {@link #sendTransaction}, for records whose sends the interceptor and the tracer have seen,
   * and whose bytes do not change.
   */
  Future<List<RecordMetadata>> write(Transaction transaction) {
    GroupPositions positions = transaction.positions();
    boolean hasPositions = positions != null && !positions.offsets().isEmpty();
    if (closing.get()) {
      return Future.failedFuture(ClientExceptions.closed("producer"));
    } else if (transaction.records().isEmpty() && !hasPositions) {
      return Future.succeededFuture(List.of());
    } else if (positions != null && !hasPositions) {
      return Future.failedFuture(
          new StreamException(
              ErrorCode.ILLEGAL_GENERATION, "the consumer has lost the partitions of the records"));
    }
    return sendTogether(
        transaction,
        /* isTransaction= */ true,
        (partitioned, sizeBytes, promise) ->
            transactions.send(
                new Transaction(partitioned, positions, transaction.commitId()),
                sizeBytes,
                promise));
  }

  /**
   * Writes records for one partition as one batch with {@code acks=all}, if the condition holds.
   * They are independent of the records of {@link #send}, and are sent once at most.
   *
   * @return whether they were written. Fails with UNKNOWN_OUTCOME if they may be: read to learn
   *     whether they are there. After any other error they are not.
   */
  public Future<SendOutcome> sendIf(SendCondition condition, List<ProducerRecord> records) {
    return observe(
        records,
        intercepted -> writeIf(condition, intercepted),
        outcome -> outcome instanceof SendOutcome.Written written ? written.records() : List.of());
  }

  private Future<SendOutcome> writeIf(SendCondition condition, List<ProducerRecord> records) {
    if (closing.get()) {
      return Future.failedFuture(ClientExceptions.closed("producer"));
    } else if (records.stream().map(ProducerRecord::topic).distinct().count() != 1) {
      return Future.failedFuture(
          new StreamException(
              ErrorCode.INVALID_REQUEST, "a conditional write needs records, all for one topic"));
    }
    String topic = records.get(0).topic();
    return sendTogether(
        Transaction.of(records),
        /* isTransaction= */ false,
        (partitioned, sizeBytes, promise) ->
            keys.sendIf(
                condition,
                topic,
                new PreparedTransaction(Transaction.of(partitioned), loop.wallClockMs()),
                sizeBytes,
                promise));
  }

  /**
   * Writes records for one topic with {@code acks=all}, unless this user has written them with the
   * same id within the topic's {@code message.id.window.ms}, from whichever process. The call is
   * repeated until {@code delivery.timeout.ms}. It has no order with other calls that are under
   * way.
   *
   * @param messageId 1 to 255 characters
   * @return fails with UNKNOWN_OUTCOME if the records may be written: call again with the same id.
   *     Fails with MESSAGE_ID_REUSED if the id has other keys or values, and with INVALID_REQUEST
   *     if the topic has no window
   */
  public Future<SentMessage> sendOnce(String messageId, List<ProducerRecord> records) {
    return sendWithId(messageId, null, records)
        .map(answer -> new SentMessage(answer.records(), answer.isDuplicate()));
  }

  /**
   * Writes as {@link #sendIf} does, and repeats the call as {@link #sendOnce} does. The id is
   * checked first, so a write that has succeeded is reported as written, and not as a conflict.
   */
  public Future<SendOutcome> sendOnceIf(
      String messageId, SendCondition condition, List<ProducerRecord> records) {
    return sendWithId(messageId, Objects.requireNonNull(condition, "condition"), records)
        .map(MessageSender.Answer::outcome);
  }

  private Future<MessageSender.Answer> sendWithId(
      String id, @Nullable SendCondition condition, List<ProducerRecord> records) {
    Objects.requireNonNull(id, "messageId");
    return observe(
        records,
        intercepted -> write(new MessageSender.Message(id, condition, intercepted)),
        MessageSender.Answer::records);
  }

  private Future<MessageSender.Answer> write(MessageSender.Message message) {
    StreamException refusal = closing.get() ? ClientExceptions.closed("producer") : message.fault();
    return refusal != null
        ? Future.failedFuture(refusal)
        : sendTogether(
            Transaction.of(message.records()),
            /* isTransaction= */ false,
            (partitioned, sizeBytes, promise) ->
                messages.send(
                    new MessageSender.Message(message.id(), message.condition(), partitioned),
                    sizeBytes,
                    promise));
  }

  /** The sending of records in one request. */
  private interface JointSend<T> {
    void start(List<ProducerRecord> partitioned, long sizeBytes, Promise<T> promise);
  }

  /** Reserves memory for records that the broker puts into batches, and sends them on the loop. */
  private <T> Future<T> sendTogether(
      Transaction records, boolean isTransaction, JointSend<T> send) {
    long sizeBytes = PreparedTransaction.sizeBoundBytes(records);
    if (!topics.tryReserve(records.records(), sizeBytes)) {
      return Future.failedFuture(topics.exhausted(records.records()));
    }
    Promise<T> promise = Promise.promise();
    List<ProducerRecord> own = records.records();
    loop.execute(
        () -> {
          if (ended) {
            promise.fail(ClientExceptions.closed("producer"));
          } else if (hasOwnPartitioner) {
            unpartitioned.add(
                new UnpartitionedWrites.Write(
                    own, isTransaction, all -> send.start(all, sizeBytes, promise), promise));
          } else {
            send.start(own, sizeBytes, promise);
          }
        });
    return promise.future().onComplete(done -> memory.release(sizeBytes));
  }

  /** As {@link Consumer#latest(String, String)}: the record to base a {@link #sendIf} on. */
  public Future<Optional<ConsumerRecord>> latest(String topic, String key) {
    return latest(LatestQuery.of(topic, key));
  }

  /** As {@link Consumer#latest(LatestQuery)}. */
  public Future<Optional<ConsumerRecord>> latest(LatestQuery query) {
    Promise<Optional<ConsumerRecord>> promise = loop.callbacks().promise();
    LatestQuery own = query.detached();
    loop.execute(() -> keys.latest(own, promise));
    return promise.future();
  }

  /**
   * Takes a record in if there is room.
   *
   * @return false if buffer.memory is used up; nothing is called back then
   * @throws StreamException if the record can never be sent
   */
  boolean offer(ProducerRecord record, Completable<RecordMetadata> callback) {
    return topics.offer(record, callback);
  }

  /** Waits for the room that a record may need; not on an event loop. */
  boolean awaitRoom(ProducerRecord record, long nanos) throws InterruptedException {
    return memory.awaitRoom(topics.memoryFor(record), nanos);
  }

  ProducerTopics topics() {
    return topics;
  }

  /** The error of a record that found no room. */
  StreamException exhausted(ProducerRecord record) {
    return topics.exhausted(List.of(record));
  }

  boolean isOnLoop() {
    return loop.isCurrent();
  }

  SettingValues settings() {
    return settings;
  }

  EventLoop loop() {
    return loop;
  }

  /**
   * Sends all waiting records without waiting for {@code linger.ms}.
   *
   * @return completes when every record and transaction that was given before is acknowledged or
   *     failed; it does not fail
   */
  public Future<Void> flush() {
    return loop.callbacks().forCaller(flushOnLoop());
  }

  private Future<Void> flushOnLoop() {
    Promise<Void> done = Promise.promise();
    loop.execute(
        () -> {
          sender.beginHurry();
          Future<?> others =
              Future.join(
                  unpartitioned.settled(),
                  transactions.settled(),
                  keys.settled(),
                  messages.settled());
          flushes.add(
              topics.withParked(),
              () -> {
                sender.endHurry();
                others.onComplete(settled -> done.complete());
              });
        });
    return done.future();
  }

  /** As {@link #close(Duration)}, with {@code delivery.timeout.ms}. */
  public Future<Void> close() {
    return close(Duration.ofMillis(settings.get(ProducerSettings.DELIVERY_TIMEOUT_MS)));
  }

  /**
   * Takes no more records, sends what waits, then closes the connection.
   *
   * @param patience after it, the records that are left fail
   * @return completes when everything is done; fails with REQUEST_TIMED_OUT if records were left
   */
  public Future<Void> close(Duration patience) {
    if (closing.compareAndSet(false, true)) {
      topics.refuse();
      EventLoop.Timer over =
          loop.schedule(
              Math.max(0, patience.toMillis()),
              () ->
                  end(
                      new StreamException(
                          ErrorCode.REQUEST_TIMED_OUT,
                          "records were left when the producer was closed after "
                              + patience.toMillis()
                              + " ms")));
      // A timer would keep the closed producer, and what it refers to, until it is due.
      closed.future().onComplete(done -> over.cancel());
      loop.execute(
          () -> flushOnLoop().eventually(sender::awaitReceipt).onComplete(flushed -> end(null)));
    }
    return loop.callbacks().forCaller(closed());
  }

  private void end(@Nullable StreamException cause) {
    if (ended) {
      return;
    }
    ended = true;
    expiry.cancel();
    refresh.cancel();
    StreamException why = ClientExceptions.closed("producer");
    unpartitioned.close(why);
    topics.close(why);
    transactions.close(why);
    messages.close(why);
    sender.close(why);
    if (cause == null) {
      closed.tryComplete();
    } else {
      closed.tryFail(cause);
    }
  }

  /** Sets the interceptor of all further sends. */
  public Producer interceptor(ClientInterceptor interceptor) {
    interception.set(interceptor);
    return this;
  }

  Interception interception() {
    return interception;
  }

  /** The live figures of this producer. */
  public ClientMetrics metrics() {
    return sender.connection().metrics();
  }

  /** Bytes of buffer.memory that are in use. */
  public long bufferedBytes() {
    return memory.reservedBytes();
  }

  /**
   * The producer as a {@link WriteStream}, which is full while half of {@code buffer.memory} or
   * more is in use (or another amount, see {@link WriteStream#setWriteQueueMaxSize}). Any number of
   * streams can share a producer. Ending one flushes it if the producer is from a {@link
   * MillraceClient}, and otherwise closes the producer.
   */
  public WriteStream<ProducerRecord> stream() {
    return new ProducerStream(
        loop,
        memory,
        topics::failingBytesBeside,
        this::send,
        () -> loop.callbacks().followsContexts() ? flush() : close());
  }

  /** There is a new connection; brokers may have changed while there was none. */
  private void onConnected() {
    topics.refreshAll();
    transactions.proceed();
  }

  private void onTopicsChanged() {
    unpartitioned.proceed();
    flushes.onTopicsChanged();
  }

  private void onLeaderHint(LeaderHint hint) {
    topics.onLeader(hint);
  }

  private void refreshTopic(String topic) {
    topics.refresh(topic);
  }
}
