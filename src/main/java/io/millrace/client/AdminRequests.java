package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ChildPartition;
import io.millrace.model.ErrorCode;
import io.millrace.model.SplitReport;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.model.transaction.BlockingTransaction;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.BlockedPartition;
import io.millrace.protocol.stream.message.BlockingTransactionsListed;
import io.millrace.protocol.stream.message.DescribeSplits;
import io.millrace.protocol.stream.message.GetMetadata;
import io.millrace.protocol.stream.message.ListBlockingTransactions;
import io.millrace.protocol.stream.message.SplitReported;
import io.millrace.protocol.stream.message.SplitTopic;
import io.millrace.protocol.stream.message.SplitsDescribed;
import io.millrace.protocol.stream.message.Welcome;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import org.apache.avro.Schema;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The connection of an {@link Admin} client, and its requests. A request that can be repeated is
 * sent on as many connections as it takes until the broker has answered or {@code
 * request.timeout.ms} is over.
 *
 * <p>Threading: any; {@link Callbacks} says where the futures complete.
 */
final class AdminRequests {
  private static final long LOOK_MS = 100;

  /** The time after which attempts no longer keep a caller who waits from the other addresses. */
  private static final int SLOW_ATTEMPT_MS = 2_000;

  private final EventLoop loop;
  private final Connection connection;
  private final int requestTimeoutMs;
  private final Promise<Void> greeted = Promise.promise();
  private final Promise<Void> closed = Promise.promise();
  private volatile Promise<Void> nextRefusal = Promise.promise();
  private volatile List<String> features = List.of();

  AdminRequests(
      SettingValues settings, EventLoop loop, Wire.Opener opener, RandomGenerator random) {
    this.loop = loop;
    this.connection = new Connection(settings, loop, opener, random, new Events());
    this.requestTimeoutMs = settings.get(ClientSettings.REQUEST_TIMEOUT_MS);
    loop.execute(connection::start);
  }

  private final class Events implements Connection.Listener {
    @Override
    public void onReady(Welcome welcome) {
      onWelcome(welcome);
    }

    @Override
    public void onConnectionRefused(StreamException refusal) {
      Promise<Void> awaited = nextRefusal;
      nextRefusal = Promise.promise();
      awaited.fail(refusal);
    }

    @Override
    public boolean needsCluster() {
      return false;
    }

    @Override
    public List<String> features() {
      return List.of(Features.AUTOMATIC_SETTINGS);
    }
  }

  private void onWelcome(Welcome welcome) {
    features = List.copyOf(welcome.getFeatures());
    greeted.tryComplete();
  }

  /**
   * Whether the broker has this optional feature. It waits for the first connection, and fails as a
   * request does if the broker refuses that.
   */
  Future<Boolean> isSupported(String feature) {
    Promise<Void> connected = awaitConnection(requestTimeoutMs);
    if (!greeted.future().isComplete()) {
      nextRefusal.future().onFailure(connected::tryFail);
    }
    return connected.future().map(up -> features.contains(feature));
  }

  /** Waits for the first connection; completes and fails as {@link Admin#connected} says. */
  Future<Void> connected(long timeoutMs) {
    loop.schedule(SLOW_ATTEMPT_MS, () -> connection.channel().tryRemainingAddresses());
    return awaitConnection(timeoutMs).future();
  }

  private Promise<Void> awaitConnection(long timeoutMs) {
    Promise<Void> connected = loop.callbacks().promise();
    long leftMs = Math.max(0, requestTimeoutMs - timeoutMs);
    if (!greeted.future().isComplete()) {
      // A timer would keep a closed client until it is due.
      EventLoop.Timer limit = loop.schedule(timeoutMs, () -> giveUpIfAllFailed(connected, leftMs));
      greeted.future().onComplete(ended -> limit.cancel());
    }
    greeted.future().onComplete(nothing -> connected.tryComplete(), connected::tryFail);
    return connected;
  }

  private void giveUpIfAllFailed(Promise<Void> connected, long leftMs) {
    if (leftMs <= 0 || connection.channel().hasFailedEverywhere()) {
      connected.tryFail(connection.channel().lastFailure());
    } else if (!connected.future().isComplete()) {
      long waitMs = Math.min(leftMs, LOOK_MS);
      loop.schedule(waitMs, () -> giveUpIfAllFailed(connected, leftMs - waitMs));
    }
  }

  /**
   * Sends a request.
   *
   * @param repeatable whether it may be sent again if the connection breaks; if not, it fails with
   *     UNKNOWN_OUTCOME then
   * @param expected the type of the reply
   * @param read reads the result from the reply
   */
  <A extends SpecificRecord, T> Future<T> ask(
      LongFunction<SpecificRecord> message,
      boolean repeatable,
      Class<A> expected,
      Function<A, T> read) {
    Promise<A> promise = loop.callbacks().promise();
    Future<T> result = promise.future().map(read);
    long deadlineNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(requestTimeoutMs);
    Request<A> request = new Request<>(message, repeatable, expected, deadlineNanos, promise);
    loop.execute(() -> ask(request));
    return result;
  }

  /** A request that is not answered yet. */
  private record Request<A>(
      LongFunction<SpecificRecord> message,
      boolean repeatable,
      Class<A> expected,
      long deadlineNanos,
      Promise<A> promise) {}

  private <A> void ask(Request<A> request) {
    long leftMs =
        Math.max(0, TimeUnit.NANOSECONDS.toMillis(request.deadlineNanos() - loop.nanoTime()));
    Attempt<A> attempt = new Attempt<>(request);
    connection.request(attempt::message, leftMs, attempt);
  }

  /**
   * One attempt of a request. Its message is made later and on the loop, where an exception for a
   * null argument would reach no caller.
   */
  private final class Attempt<A> implements Reply {
    private final Request<A> request;
    private @Nullable StreamException refusal;

    Attempt(Request<A> request) {
      this.request = request;
    }

    SpecificRecord message(long id) {
      try {
        SpecificRecord message = request.message().apply(id);
        for (Schema.Field field : message.getSchema().getFields()) {
          if (!field.schema().isNullable()) {
            Objects.requireNonNull(message.get(field.pos()), field.name() + " is null");
          }
        }
        return message;
      } catch (RuntimeException e) {
        refusal =
            e instanceof StreamException own
                ? own
                : new StreamException(ErrorCode.INVALID_REQUEST, ClientExceptions.reason(e), e);
        return new GetMetadata(id, List.of()); // It is not sent.
      }
    }

    @Override
    public @Nullable StreamException beforeSend(Welcome broker) {
      return refusal;
    }

    @Override
    public void onAnswer(SpecificRecord answer) {
      if (request.expected().isInstance(answer)) {
        request.promise().complete(request.expected().cast(answer));
      } else {
        onFailure(ClientExceptions.unexpected(answer));
      }
    }

    @Override
    public void onFailure(StreamException failure) {
      AdminRequests.this.onFailure(request, failure);
    }
  }

  private void onFailure(Request<?> request, StreamException failure) {
    if (failure.code() != ErrorCode.CONNECTION_LOST) {
      request.promise().fail(failure);
    } else if (request.repeatable()) {
      ask(request);
    } else {
      request
          .promise()
          .fail(
              new StreamException(
                  ErrorCode.UNKNOWN_OUTCOME,
                  "the connection was lost before the broker answered; look whether the"
                      + " change was made, then try again",
                  failure));
    }
  }

  /** Closes the connection; requests that are not answered fail with CLOSED. */
  Future<Void> close() {
    if (!closed().isComplete()) {
      loop.execute(
          () -> {
            connection.close();
            greeted.tryFail(ClientExceptions.closed("admin client"));
            closed.tryComplete();
          });
    }
    return loop.callbacks().forCaller(closed());
  }

  Future<Void> closed() {
    return closed.future();
  }

  Future<List<BlockingTransaction>> blockingTransactions(TopicName topic) {
    return ask(
        id -> new ListBlockingTransactions(id, topic.value()),
        true,
        BlockingTransactionsListed.class,
        listed -> listed.getPartitions().stream().map(AdminRequests::blocking).toList());
  }

  private static BlockingTransaction blocking(BlockedPartition blocked) {
    return new BlockingTransaction(
        blocked.getPartition(),
        blocked.getLastStableOffset(),
        blocked.getHighWatermark(),
        blocked.getProducerId(),
        blocked.getTransactionalId(),
        blocked.getAgeMs(),
        blocked.getCoordinator());
  }

  /** The broker stops waiting before this client does, so that it can say how far it got. */
  Future<SplitReport> split(TopicName topic, int fromPartitions, boolean dryRun, boolean force) {
    return ask(
        id ->
            new SplitTopic(
                id, topic.value(), fromPartitions, dryRun, force, requestTimeoutMs / 4 * 3),
        true,
        SplitReported.class,
        reply ->
            new SplitReport(
                reply.getFinished(),
                reply.getNewLeaders(),
                reply.getUnorderedClients(),
                reply.getNotChecked()));
  }

  Future<List<ChildPartition>> childPartitions(TopicName topic) {
    return ask(
        id -> new DescribeSplits(id, topic.value()),
        true,
        SplitsDescribed.class,
        reply ->
            reply.getChildren().stream()
                .map(at -> new ChildPartition(at.getPartition(), at.getParent(), at.getBoundary()))
                .toList());
  }
}
