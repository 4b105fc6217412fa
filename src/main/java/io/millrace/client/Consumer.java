package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.collection.Buffers;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.streams.Pipe;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A reactive consumer: reads the records of topics as they are written. It prefetches up to {@code
 * fetch.max.bytes}; {@link #pause()}, {@link #resume()} and {@link #fetch} determine what is
 * delivered. A lost connection is replaced, and reading goes on with the record after the last one,
 * without loss or repeat.
 *
 * <p>With {@code group.id} it is a member of a consumer group: it reads the partitions that it is
 * assigned ({@link #rebalanceListener}), from the group's committed offsets on, and commits its
 * progress. It stays the same member on the next connection, but records that were not committed
 * are delivered again.
 *
 * <p>Records come to {@link #handler} one by one, or to {@link #chunkHandler}, which is faster. The
 * broker sends no records before one of them is set. A record counts as handled when that handler
 * returns. If it throws, it gets the record or chunk again after a backoff, while the other
 * partitions continue. For work that finishes later, use {@link #process}, {@link #processBatches},
 * {@link #transform} or {@link #pipeTo}.
 *
 * <pre>{@code
 * Consumer orders = millrace.consumer(Map.of("group.id", "shipping"));
 * orders.process(order -> ship(order.valueText())).onFailure(Throwable::printStackTrace);
 * Future<Void> joined = orders.subscribe(Subscription.topics("orders"));
 * }</pre>
 *
 * <p>Threading: safe from any thread. Handlers and futures are called as {@link MillraceClient}
 * says. After {@link #create}, they are called on the consumer's event loop: the one it was made
 * on, if it was made on one. They must not block.
 */
public final class Consumer implements ReadStream<ConsumerRecord> {
  private final EventLoop loop;
  private final ConsumerDelivery delivery;
  private final ConsumerStream stream;
  private final ConsumerShutdown shutdown;
  private final KeyRequests keys;
  private final SettingValues settings;
  private final RandomGenerator random;
  private final Function<Map<String, String>, Producer> producers;
  private final Promise<Void> closed = Promise.promise();
  private volatile RecordTarget target; // The delivery gets it in order with the other calls.
  private volatile boolean hadHandler;
  private volatile boolean isTransactional;
  private volatile boolean isPaused;

  Consumer(SettingValues settings, EventLoop loop, Wire.Opener opener, RandomGenerator random) {
    this(settings, loop, () -> opener, random, Map.of());
  }

  /**
   * @param ofProducers the settings with which {@link #transform} writes, beside the consumer's
   */
  private Consumer(
      SettingValues settings,
      EventLoop loop,
      Supplier<Wire.Opener> openers,
      RandomGenerator random,
      Map<String, String> ofProducers) {
    this.producers =
        own -> {
          SettingValues values =
              SettingValues.of(ProducerSettings.all(), own)
                  .orElse(SettingValues.of(ProducerSettings.all(), ofProducers));
          Partitioner partitioner =
              Partitioners.named(values.get(ProducerSettings.PARTITIONER_CLASS));
          return new Producer(values, partitioner, loop, openers.get(), random);
        };
    this.settings = settings;
    this.loop = loop;
    this.random = random;
    this.stream = new ConsumerStream(settings, loop, openers.get(), random);
    this.delivery = stream.delivery();
    this.shutdown = new ConsumerShutdown(settings, loop, stream);
    this.keys = new KeyRequests(settings, loop, stream.connection());
    this.target = delivery.plain();
    run(stream.connection()::start);
  }

  /**
   * A consumer with these settings ({@link ConsumerSettings}); it connects in the background. It
   * calls the application on its own event loop; in a verticle, use {@link
   * MillraceClient#consumer(Map)}.
   *
   * @throws StreamException INVALID_CONFIG
   */
  public static Consumer create(Vertx vertx, Map<String, String> settings) {
    return on(VertxEventLoop.of(vertx), ConsumerSettings.of(settings), Map.of());
  }

  static Consumer on(VertxEventLoop loop, SettingValues settings, Map<String, String> ofProducers) {
    Consumer consumer =
        new Consumer(settings, loop, () -> loop.opener(settings), new Random(), ofProducers);
    loop.closeWithOwner(
        new ClientOwner.Member(true, () -> consumer.close(true), consumer.closed()));
    return consumer;
  }

  /** Delivers a record only when its schemas are fetched. */
  void fetchSchemasWith(SchemaGate.Fetcher fetcher) {
    run(() -> delivery.schemas().use(fetcher, closed()));
  }

  /** As {@link #process(ProcessOptions, Function)}, one record at a time and without skipping. */
  public Future<Void> process(Function<ConsumerRecord, ? extends Future<?>> handler) {
    return process(new ProcessOptions(), handler);
  }

  /**
   * Sets a handler whose record is finished when the future that it returns has succeeded. The
   * rules are those of a {@link GroupWorker}. The next record of a partition waits for the one
   * before. Only finished records are committed, by default every second. A failure is logged and
   * retried with backoff, while other partitions continue. A rebalance and {@link #close} wait for
   * running work, so that work must not wait for the close.
   *
   * <p>{@link #fetch} then has no effect, and {@link #caughtUpHandler} is told when all records are
   * received.
   *
   * @return completes when the consumer is closed; fails if an error has closed it, such as a lost
   *     permission
   * @throws StreamException INVALID_REQUEST without {@code group.id}
   * @throws IllegalStateException if the consumer has had a handler or a pipe
   */
  public Future<Void> process(
      ProcessOptions options, Function<ConsumerRecord, ? extends Future<?>> handler) {
    Objects.requireNonNull(handler, "handler");
    return startRunner(
        options, 1, records -> handler.apply(records.get(0)), GroupMembership::offsets);
  }

  /**
   * As {@link #processBatches(ProcessOptions, Function)}, one batch at a time and without skipping.
   */
  public Future<Void> processBatches(Function<List<ConsumerRecord>, ? extends Future<?>> handler) {
    return processBatches(new ProcessOptions(), handler);
  }

  /**
   * As {@link #process(ProcessOptions, Function)}, with the records that have arrived for a
   * partition, up to {@code max.poll.records} and {@code max.poll.bytes}. The list cannot be
   * changed. A failed batch is retried whole. With a skip policy, its records are retried one by
   * one.
   */
  public Future<Void> processBatches(
      ProcessOptions options, Function<List<ConsumerRecord>, ? extends Future<?>> handler) {
    return startRunner(
        options,
        settings.get(ConsumerSettings.MAX_POLL_RECORDS),
        Objects.requireNonNull(handler, "handler"),
        GroupMembership::offsets);
  }

  /** As {@link #transform(ProcessOptions, Function)}, one record at a time and without skipping. */
  public Future<Void> transform(Function<ConsumerRecord, Future<List<ProducerRecord>>> handler) {
    return transform(new ProcessOptions(), handler);
  }

  /**
   * As {@link #process(ProcessOptions, Function)}, but exactly once: the handler returns the
   * records to write, and they are committed in one transaction with the group's offsets. A
   * transaction takes all that has finished since the last one, up to {@code max.poll.bytes}. After
   * a crash or a lost partition the handler may be called again for a record, but only one call's
   * results are written.
   *
   * <p>If a broker refuses a result, its input record has failed, and is retried or skipped. The
   * later records of that partition are then handled again. {@link RebalanceListener#onRewound}
   * says from which offset.
   *
   * <p>{@code enable.auto.commit} has no effect, and {@link #commit()} fails. The transactional id
   * is {@code group.id}, a hyphen and a random suffix. Results are partitioned by the {@code
   * partitioner.class} of the {@link MillraceClient}.
   *
   * @param handler returns an empty list to write nothing
   */
  public Future<Void> transform(
      ProcessOptions options, Function<ConsumerRecord, Future<List<ProducerRecord>>> handler) {
    Objects.requireNonNull(handler, "handler");
    Interception interception = delivery.handlers().interception();
    return startRunner(
        options,
        1,
        records -> interception.sendLater(handler.apply(records.get(0))),
        group -> {
          Committer committer = new ResultCommitter(settings, loop, stream, random, producers);
          isTransactional = true;
          return committer;
        });
  }

  private synchronized Future<Void> startRunner(
      ProcessOptions options,
      int maxRecords,
      Function<List<ConsumerRecord>, ? extends Future<?>> handler,
      Function<GroupMembership, Committer> committer) {
    GroupMembership group = stream.group();
    if (group == null) {
      throw noGroup();
    } else if (hadHandler || target instanceof GroupRunner) {
      throw secondHandler();
    } else if (closed().isComplete()) {
      return Future.failedFuture(ClientExceptions.closed("consumer"));
    }
    GroupRunner made =
        new GroupRunner(
            settings,
            loop,
            stream,
            random,
            callbacks().executor(loop),
            GroupHandling.of(
                options,
                handler,
                maxRecords,
                settings.get(ConsumerSettings.MAX_POLL_BYTES),
                delivery.handlers(),
                loop),
            committer.apply(group));
    made.pause(isPaused);
    made.ended()
        .onFailure(failure -> delivery.handlers().tellEnd())
        .onComplete(ended -> closed.tryComplete());
    target = made;
    run(made::attach);
    return callbacks().forCaller(made.ended());
  }

  private static IllegalStateException secondHandler() {
    return new IllegalStateException(
        "process must be the only handler of a consumer's records, and so must processBatches or transform; create another consumer");
  }

  private synchronized void noteHandler(@Nullable Handler<?> handler) {
    if (handler != null && target instanceof GroupRunner) {
      throw secondHandler();
    }
    hadHandler |= handler != null;
    if (handler != null) {
      delivery.plain().onHandler();
    }
  }

  /** As {@link #pipeTo}, with options. */
  @Override
  public Pipe<ConsumerRecord> pipe() {
    if (target instanceof GroupRunner) {
      throw secondHandler();
    }
    delivery.plain().onPipe();
    Pipe<ConsumerRecord> pipe = ReadStream.super.pipe();
    waitThroughRestarts();
    return new ConsumerPipe(loop, stream, pipe);
  }

  /**
   * Writes the records to a stream. A member of a group commits a record only when its write, and
   * those before it, have succeeded. With a {@link MillraceClient}, {@link #close} ends the pipe.
   *
   * @return fails with the first write that fails; a member then moves back to that record
   */
  @Override
  public Future<Void> pipeTo(WriteStream<ConsumerRecord> target) {
    return callbacks().forCaller(pipe().to(target));
  }

  /** A member that waits for brokers without a limit also waits for leaders and coordinators. */
  void waitThroughRestarts() {
    if (isInGroup() && settings.get(ConsumerSettings.RECONNECT_TIMEOUT_MS) == 0) {
      run(delivery.handlers()::waitThroughRestarts);
    }
  }

  /**
   * Subscribes to topics, in place of any subscription before.
   *
   * @return completes when the broker has said where each partition begins; fails with
   *     StreamException, for instance UNKNOWN_TOPIC_OR_PARTITION; while no broker can be reached it
   *     waits, as {@code reconnect.timeout.ms} says
   */
  public Future<Void> subscribe(Subscription subscription) {
    return onLoop((Promise<Void> done) -> stream.subscribe(subscription, done));
  }

  /** Ends the subscription; records that were received and not handled are dropped. */
  public Future<Void> unsubscribe() {
    return onLoop(
        (Promise<Void> done) -> {
          stream.unsubscribe();
          done.complete();
        });
  }

  /**
   * Moves to another position.
   *
   * @return completes when every record that is handled from now on is from there; fails with
   *     StreamException, and reading goes on as before
   */
  public Future<Void> seek(StartPosition position) {
    Objects.requireNonNull(position, "position"); // Before the hold, which nothing would release.
    Runnable release = target.hold();
    return onLoop(
        (Promise<Void> done) ->
            stream.seek(
                position,
                (sought, failure) -> {
                  release.run();
                  done.complete(null, failure);
                }));
  }

  /**
   * The position of each partition: the offset from which reading continues after the last record
   * that was handled. It does not pass an unfinished write of a pipe. A table continues from its
   * {@link #resumeToken}, since positions within its snapshot lead through the outdated records
   * too.
   *
   * <p>Outside a group, the positions outlast {@link #unsubscribe} and {@link #close}. Before
   * {@link #subscribe} is complete, they are the offsets that it was given. With another start, the
   * call waits for the subscription, and fails if that ends first.
   */
  public Future<Map<TopicPartition, Long>> positions() {
    FinishedOffsets seen = target.seenByCaller();
    return onLoop(
        (Promise<Map<TopicPartition, Long>> done) ->
            stream.givenStart().offsets(() -> handled(seen).offsets()).onComplete(done));
  }

  private ConsumerPositions handled(FinishedOffsets seen) {
    return delivery.delivered().asProcessed(seen);
  }

  /**
   * A resume token, from which {@link StartPosition#resume} continues after the last record that
   * was handled, on any node of this cluster and over any transport. Before {@link #subscribe} is
   * complete, it is the token that was given, and with another start the call fails with CLOSED.
   * Outside a group, the token outlasts {@link #unsubscribe} and {@link #close}.
   */
  public Future<String> resumeToken() {
    FinishedOffsets seen = target.seenByCaller();
    return onLoop(
        (Promise<String> done) -> {
          String given = stream.givenStart().token();
          if (given != null) {
            done.complete(given);
          } else if (stream.isEstablished() || stream.givenStart().hasBegun()) {
            done.complete(stream.resumeToken(handled(seen)));
          } else {
            done.fail(ClientExceptions.closed("subscription"));
          }
        });
  }

  /** As {@link #latest(LatestQuery)}, with the key as UTF-8, in all partitions. */
  public Future<Optional<ConsumerRecord>> latest(String topic, String key) {
    return latest(LatestQuery.of(topic, key));
  }

  /**
   * Looks up the latest committed record of a key, whatever is subscribed.
   *
   * @return empty if the key is absent or deleted; fails with INVALID_REQUEST if the topic has no
   *     index, with KEY_IN_SEVERAL_PARTITIONS if the query has to name one
   */
  public Future<Optional<ConsumerRecord>> latest(LatestQuery query) {
    LatestQuery own = query.detached();
    return onLoop((Promise<Optional<ConsumerRecord>> done) -> keys.latest(own, done));
  }

  /**
   * Reads a page of the records of a key, whatever is subscribed.
   *
   * @return a page that is empty only if it is the last, or has gaps; fails with
   *     INVALID_RESUME_TOKEN for a cursor of another topic
   */
  public Future<HistoryPage> history(HistoryQuery query) {
    HistoryQuery own = query.detached();
    return onLoop((Promise<HistoryPage> done) -> keys.history(own, done));
  }

  /**
   * Lists a page of a table's current rows, whatever is subscribed.
   *
   * @return a page that is empty only if it is the last; fails with INVALID_REQUEST if the topic
   *     has no index
   */
  public Future<RowPage> rows(RowQuery query) {
    RowQuery own = query.prefix(Buffers.copy(query.prefix()));
    return onLoop((Promise<RowPage> done) -> keys.rows(own, done));
  }

  /**
   * The cursor at which the subscription began, from which {@link #history} reads the earlier
   * records. It fails with INVALID_REQUEST in a group, and before {@link #subscribe} is complete.
   */
  public Future<String> startCursor() {
    return onLoop(
        (Promise<String> done) -> {
          if (stream.isEstablished() && !isInGroup()) {
            done.complete(stream.startCursor());
          } else {
            done.fail(
                new StreamException(
                    ErrorCode.INVALID_REQUEST,
                    "only an open subscription without group.id has a start cursor"));
          }
        });
  }

  /**
   * The number of records so far whose fields a {@code where} or {@code select} needed, and that
   * the broker could not decode. It reports them every few seconds.
   */
  public long undecodableRecords() {
    return stream.receiver().undecodableRecords();
  }

  /**
   * Sets the listener for tables. Without one, a table that has to begin afresh ends with
   * OFFSET_OUT_OF_RANGE.
   */
  public Consumer tableListener(@Nullable TableListener listener) {
    run(() -> delivery.handlers().onTable(listener));
    return this;
  }

  /**
   * Closes the connection; records that were received and not handled are dropped. A member of a
   * group first commits what was handled, if {@code enable.auto.commit} is on, and leaves the
   * group. Running handlers get {@code max.poll.interval.ms} to finish, and the writes of a pipe
   * {@code request.timeout.ms}.
   */
  public Future<Void> close() {
    delivery.plain().finishOwnCall();
    return close(false);
  }

  private Future<Void> close(boolean isByOwner) {
    if (closed().isComplete()) {
      return Future.succeededFuture();
    }
    Future<Void> ended =
        target instanceof GroupRunner runner ? runner.close(isByOwner) : shutdown.close(isByOwner);
    ended.onComplete(done -> closed.tryComplete());
    return callbacks().forCaller(closed());
  }

  Future<Void> closed() {
    return closed.future();
  }

  /**
   * Sets the listener that is told which partitions are assigned to this member of its group and
   * which are taken from it. It is not told of {@link #unsubscribe} and {@link #close}, which give
   * up all partitions.
   *
   * @throws StreamException INVALID_REQUEST without {@code group.id}
   */
  public Consumer rebalanceListener(@Nullable RebalanceListener listener) {
    GroupMembership group = stream.group();
    if (group == null) {
      throw noGroup();
    }
    delivery.handlers().rewindListener(listener);
    run(() -> group.listener(listener == null ? null : callbacks().ordering(listener)));
    return this;
  }

  /**
   * Commits, for each assigned partition, the offset after the last record that was handled. In
   * {@link #process}, that leaves out a record whose future has not succeeded yet.
   *
   * <p>It waits for a broker. Partitions that the consumer has lost are left out, and their records
   * are delivered again.
   *
   * @return the offsets that are committed now; fails with INVALID_REQUEST without {@code
   *     group.id}, with CONNECTION_LOST if the subscription has ended or there was no broker for
   *     {@code max.poll.interval.ms}, or with the reason why the first offset was refused
   */
  public Future<Map<TopicPartition, CommittedOffset>> commit() {
    delivery.plain().finishOwnCall();
    return commitAlone(GroupMembership::commit);
  }

  /**
   * Commits these offsets; as {@link #commit()}, but fails with ILLEGAL_GENERATION for a partition
   * that is not assigned.
   */
  public Future<Map<TopicPartition, CommittedOffset>> commit(
      Map<TopicPartition, CommittedOffset> positions) {
    Map<TopicPartition, CommittedOffset> copy = Map.copyOf(positions);
    return commitAlone(group -> group.commits().commit(copy, group.commits().generation(), true));
  }

  private <T> Future<T> commitAlone(Function<GroupMembership, Future<T>> commit) {
    return isTransactional
        ? Future.failedFuture(
            new StreamException(
                ErrorCode.INVALID_REQUEST,
                "transform commits offsets together with their results: remove the call of commit"))
        : inGroup(commit);
  }

  /** The positions after the last record that was handled, as those of this member. */
  Future<GroupPositions> groupPositions() {
    return inGroup(GroupMembership::positionsForTransaction);
  }

  <T> Future<T> inGroup(Function<GroupMembership, Future<T>> task) {
    GroupMembership group = stream.group();
    return group == null
        ? Future.failedFuture(noGroup())
        : onLoop((Promise<T> done) -> task.apply(group).onComplete(done));
  }

  private static StreamException noGroup() {
    return new StreamException(
        ErrorCode.INVALID_REQUEST, "a consumer without group.id is in no group: set group.id");
  }

  /** Sends the records to the polls of a {@link BlockingConsumer}, in place of a handler. */
  void deliverTo(PollBuffer polls) {
    target = polls;
    run(() -> delivery.target(polls));
    resume();
  }

  /** The member of the group as it is now; null without {@code group.id}. On the loop only. */
  @Nullable GroupPositions member() {
    GroupMembership group = stream.group();
    return group == null ? null : group.positions();
  }

  boolean isInGroup() {
    return stream.group() != null;
  }

  /** Sets the handler that takes the records one by one. */
  @Override
  public Consumer handler(@Nullable Handler<ConsumerRecord> handler) {
    noteHandler(handler);
    run(() -> delivery.onRecord(handler));
    return this;
  }

  /**
   * Sets the handler that takes the records in chunks: those of one partition that arrived
   * together. Demand is counted in records and may be exceeded by one chunk.
   */
  public Consumer chunkHandler(@Nullable Handler<RecordChunk> handler) {
    noteHandler(handler);
    run(() -> delivery.onChunk(handler));
    return this;
  }

  /** Sets the handler that is told of offsets that will not be delivered. */
  public Consumer gapHandler(@Nullable Handler<ConsumerGap> handler) {
    run(() -> delivery.handlers().onGap(handler));
    return this;
  }

  /**
   * Sets the handler that is told each time the consumer has read everything after having been
   * behind.
   */
  public Consumer caughtUpHandler(@Nullable Handler<ConsumerCaughtUp> handler) {
    run(() -> delivery.handlers().onCaughtUp(handler, this::asHandled));
    return this;
  }

  /** The broker's token follows all that it has sent, some of which may be unfinished. */
  private ConsumerCaughtUp asHandled(ConsumerCaughtUp event) {
    ConsumerPositions handled = handled(delivery.target().seenByCaller());
    return !delivery.queue().hasAside() && handled.offsets().equals(delivery.delivered().offsets())
        ? event
        : new ConsumerCaughtUp(stream.resumeToken(handled), event.lagRecords(), event.lagMs());
  }

  /**
   * Sets the handler that is told of errors of the subscription; if one ends it, the end handler is
   * called next. With a {@link MillraceClient}, it also gets what {@link #handler} or {@link
   * #chunkHandler} throws.
   */
  @Override
  public Consumer exceptionHandler(@Nullable Handler<Throwable> handler) {
    run(() -> delivery.handlers().onException(handler));
    return this;
  }

  /**
   * Sets the handler that is told when no more records come, for instance because the topics are
   * gone or the broker refuses.
   */
  @Override
  public Consumer endHandler(@Nullable Handler<Void> handler) {
    run(() -> delivery.handlers().onEnd(handler));
    return this;
  }

  @Override
  public Consumer pause() {
    return setPaused(true);
  }

  @Override
  public Consumer resume() {
    return setPaused(false);
  }

  private Consumer setPaused(boolean isOn) {
    isPaused = isOn;
    target.pause(isOn);
    return this;
  }

  @Override
  public Consumer fetch(long amount) {
    if (amount < 0) {
      throw new IllegalArgumentException("fetch of " + amount + " records, expected 0 or more");
    }
    run(() -> delivery.fetch(amount));
    return this;
  }

  /**
   * Sets the interceptor that surrounds each call of the handler of {@link #handler} or {@link
   * #process}, also for batches, and that sees the results of {@link #transform} as sends.
   */
  public Consumer interceptor(ClientInterceptor interceptor) {
    delivery.handlers().interception().set(interceptor);
    return this;
  }

  /** The live figures of this consumer. Its lag is measured from the first call on. */
  public ClientMetrics metrics() {
    return stream.lag().metrics();
  }

  /** The inner parts, to be used on the loop. */
  ConsumerStream stream() {
    return stream;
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

  Callbacks callbacks() {
    return loop.callbacks();
  }

  void run(Runnable task) {
    delivery.submit(task);
  }

  private <T> Future<T> onLoop(java.util.function.Consumer<Promise<T>> task) {
    Promise<T> promise = callbacks().promise();
    run(Callbacks.orFailing(promise, () -> task.accept(promise)));
    return promise.future();
  }
}
