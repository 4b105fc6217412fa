package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.streams.ReadStream;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A reactive consumer: reads the records of topics as they are written. The broker sends only what
 * this client has room for and the application has asked for: {@link #pause()}, {@link #resume()}
 * and {@link #fetch} determine the credit that the broker gets. A lost connection is replaced, and
 * reading goes on with the record after the last one, without loss or repeat.
 *
 * <p>With {@code group.id} it is a member of a consumer group: it reads the partitions that it is
 * assigned ({@link #rebalanceListener}), from the group's committed offsets on, and commits its
 * progress. It stays the same member on the next connection, but records that were not committed
 * are delivered again.
 *
 * <p>Records come to {@link #handler} one by one, or to {@link #chunkHandler}, which is faster. The
 * broker sends no records before one of them is set.
 *
 * <p>Threading: safe from any thread. Handlers and futures are called on the consumer's event loop:
 * the one it was made on, if it was made on one. They must not block.
 */
public final class Consumer implements ReadStream<ConsumerRecord> {
  private final EventLoop loop;
  private final ConsumerDelivery delivery;
  private final ConsumerStream stream;
  private final KeyRequests keys;
  private final SettingValues settings;

  Consumer(SettingValues settings, EventLoop loop, Wire.Opener opener, RandomGenerator random) {
    this.settings = settings;
    this.loop = loop;
    this.stream = new ConsumerStream(settings, loop, opener, random);
    this.delivery = stream.delivery();
    this.keys = new KeyRequests(settings, loop, stream.connection());
    run(stream.connection()::start);
  }

  /**
   * A consumer with these settings ({@link ConsumerSettings}); it connects in the background.
   *
   * @throws StreamException INVALID_CONFIG
   */
  public static Consumer create(Vertx vertx, Map<String, String> settings) {
    SettingValues values = ConsumerSettings.of(settings);
    return new Consumer(
        values, VertxEventLoop.of(vertx), Wire.Opener.of(vertx, values), new Random());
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
    return onLoop((Promise<Void> done) -> stream.seek(position, done));
  }

  /**
   * The position of each partition: the offset from which reading continues after the last record
   * that was handled.
   */
  public Future<Map<TopicPartition, Long>> positions() {
    return onLoop(
        (Promise<Map<TopicPartition, Long>> done) -> done.complete(delivery.delivered().offsets()));
  }

  /**
   * A resume token, from which {@link StartPosition#resume} continues after the last record that
   * was handled, on any node of this cluster and over any transport; fails with CLOSED before
   * {@link #subscribe} is complete.
   */
  public Future<String> resumeToken() {
    return onLoop(
        (Promise<String> done) -> {
          if (stream.isEstablished()) {
            done.complete(stream.resumeToken());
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
    return onLoop((Promise<Optional<ConsumerRecord>> done) -> keys.latest(query, done));
  }

  /**
   * Reads a page of the records of a key, whatever is subscribed.
   *
   * @return a page that is empty only if it is the last, or has gaps; fails with
   *     INVALID_RESUME_TOKEN for a cursor of another topic
   */
  public Future<HistoryPage> history(HistoryQuery query) {
    return onLoop((Promise<HistoryPage> done) -> keys.history(query, done));
  }

  /**
   * Lists a page of a table's current rows, whatever is subscribed.
   *
   * @return a page that is empty only if it is the last; fails with INVALID_REQUEST if the topic
   *     has no index
   */
  public Future<RowPage> rows(RowQuery query) {
    return onLoop((Promise<RowPage> done) -> keys.rows(query, done));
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
   * group.
   */
  public Future<Void> close() {
    return onLoop(
        (Promise<Void> done) -> {
          GroupMembership group = stream.group();
          Future<Void> committed = group == null ? Future.succeededFuture() : group.leave();
          committed.onComplete(
              ended -> {
                stream.close();
                done.complete();
              });
        });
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
    run(() -> group.listener(listener));
    return this;
  }

  /**
   * Commits, for each assigned partition, the offset after the last record that was handled.
   *
   * <p>It waits for a broker. Partitions that the consumer has lost are left out, and their records
   * are delivered again.
   *
   * @return the offsets that are committed now; fails with INVALID_REQUEST without {@code
   *     group.id}, with CONNECTION_LOST if the subscription has ended or there was no broker for
   *     {@code max.poll.interval.ms}, or with the reason why the first offset was refused
   */
  public Future<Map<TopicPartition, CommittedOffset>> commit() {
    return inGroup(GroupMembership::commit);
  }

  /**
   * Commits these offsets; as {@link #commit()}, but fails with ILLEGAL_GENERATION for a partition
   * that is not assigned.
   */
  public Future<Map<TopicPartition, CommittedOffset>> commit(
      Map<TopicPartition, CommittedOffset> positions) {
    Map<TopicPartition, CommittedOffset> copy = Map.copyOf(positions);
    return inGroup(group -> group.commits().commit(copy, group.commits().generation(), true));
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

  /**
   * Sets the source that says which delivered records are processed, for callers that process them
   * later.
   */
  void processed(OffsetCommitter.Processed processed) {
    run(() -> stream.lag().processed(processed));
    GroupMembership group = stream.group();
    if (group != null) {
      run(() -> group.offsets().processed(processed));
    }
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
    run(() -> delivery.onRecord(handler));
    return this;
  }

  /**
   * Sets the handler that takes the records in chunks: those of one partition that arrived
   * together. Demand is counted in records and may be exceeded by one chunk.
   */
  public Consumer chunkHandler(@Nullable Handler<RecordChunk> handler) {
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
    run(() -> delivery.handlers().onCaughtUp(handler));
    return this;
  }

  /**
   * Sets the handler that is told of errors of the subscription; if one ends it, the end handler is
   * called next.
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
    run(delivery::pause);
    return this;
  }

  @Override
  public Consumer resume() {
    run(delivery::resume);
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

  /** Sets the interceptor that surrounds each call of {@link #handler}. */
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

  void run(Runnable task) {
    if (loop.isCurrent()) {
      task.run();
    } else {
      loop.execute(task);
    }
  }

  private <T> Future<T> onLoop(java.util.function.Consumer<Promise<T>> task) {
    Promise<T> promise = Promise.promise();
    run(() -> task.accept(promise));
    return promise.future();
  }
}
