package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.collection.Buffers;
import io.millrace.model.limit.Backoff;
import io.millrace.record.RecordHeader;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.AbstractCollection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy of the rows of a topic with {@code key.index.enable}, such as a cache in a service. It
 * follows every change. If it falls behind, it gets only the latest record of each changed key.
 * During a reload or an outage, it shows the last complete rows. It has none while its topic is
 * missing or may not be read. It retries automatically.
 *
 * <pre>{@code
 * LiveTable prices = millrace.table(TableQuery.of("prices"));
 * prices.ready().onSuccess(loaded -> System.out.println(prices.get("ACME")));
 * }</pre>
 *
 * <p>Threading: safe from any thread. Reads take no lock.
 */
public final class LiveTable {
  /** Records that are under way cannot be replaced by later ones, so a table asks for few. */
  static final Map<String, String> CONSUMER_SETTINGS = Map.of("fetch.max.bytes", "262144");

  private static final Logger LOG = LoggerFactory.getLogger(LiveTable.class);
  private static final Backoff BACKOFF = new Backoff(500, 5_000);

  /** The errors after which the rows no longer exist, or may no longer be shown. */
  private static final Set<ErrorCode> WITHDRAWALS =
      Set.of(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          ErrorCode.AUTHENTICATION_FAILED);

  /** The listener of a table. Its methods must not block. */
  public interface Listener {
    /** A row of the complete table has changed. A record without a value has removed it. */
    void onChange(ConsumerRecord row);

    /** The table is complete, at its start or after a reload. Any row may have changed. */
    default void onLoaded() {}

    /** The subscription has failed, so the rows are old or gone until the next onLoaded. */
    default void onError(Throwable failure) {}
  }

  private final EventLoop loop;
  private final Supplier<Consumer> consumers;
  private final Promise<Void> closed = Promise.promise();
  private volatile TableRows shown = new TableRows();
  private volatile @Nullable Listener listener;

  // Guarded by this.
  private TableQuery query;
  private @Nullable Load load;
  private Promise<Void> ready = Promise.promise();
  private boolean isClosed;
  private int failures;

  LiveTable(EventLoop loop, Supplier<Consumer> consumers, TableQuery query) {
    this.loop = loop;
    this.consumers = consumers;
    this.query = query;
    load();
  }

  /**
   * The row of a key that is UTF-8, or a string with an Avro or JSON schema.
   *
   * @throws StreamException KEY_IN_SEVERAL_PARTITIONS, as a lookup does; INVALID_REQUEST if the
   *     keys have another schema
   */
  public Optional<ConsumerRecord> get(String key) {
    return shown.get(key).map(LiveTable::withOwnPositions);
  }

  /**
   * The row of a key, as it is stored.
   *
   * @throws StreamException KEY_IN_SEVERAL_PARTITIONS, as a lookup does
   */
  public Optional<ConsumerRecord> get(byte[] key) {
    return shown.get(key).map(LiveTable::withOwnPositions);
  }

  /**
   * A view of the latest record of each key and partition, in no particular order. It follows the
   * changes, and cannot be modified.
   */
  public Collection<ConsumerRecord> rows() {
    return Collections.unmodifiableCollection(
        new AbstractCollection<ConsumerRecord>() {
          @Override
          public Iterator<ConsumerRecord> iterator() {
            return shown.all().stream().map(LiveTable::withOwnPositions).iterator();
          }

          @Override
          public int size() {
            return shown.all().size();
          }

          @Override
          public Spliterator<ConsumerRecord> spliterator() {
            return shown.all().stream().map(LiveTable::withOwnPositions).spliterator();
          }
        });
  }

  /**
   * Completes when the rows are complete, and fails with an error before that. Each reload, as
   * after {@link #setKeys}, has a new future.
   */
  public synchronized Future<Void> ready() {
    return loop.callbacks().forCaller(ready.future());
  }

  /** Sets the listener, which is called as a consumer's handlers are. */
  public LiveTable listener(@Nullable Listener newListener) {
    listener = newListener;
    return this;
  }

  /**
   * Loads the rows of other keys, or with null of all. The rows of keys in both lists stay.
   *
   * @return see {@link #ready}
   */
  public synchronized Future<Void> setKeys(@Nullable Collection<String> keys) {
    TableQuery wanted = query.keys(keys);
    if (isClosed) {
      return Future.failedFuture(ClientExceptions.closed("table"));
    } else if (!wanted.equals(query)) {
      query = wanted;
      shown.retain(wanted::includes);
      load();
    }
    return ready();
  }

  /** Ends the subscription. The last rows stay. */
  public Future<Void> close() {
    Promise<Void> pending;
    Future<Void> stopped;
    synchronized (this) {
      if (isClosed) {
        return loop.callbacks().forCaller(closed.future());
      }
      isClosed = true;
      pending = ready;
      stopped = stop();
    }
    pending.tryFail(ClientExceptions.closed("table"));
    stopped.onComplete(done -> closed.tryComplete());
    return loop.callbacks().forCaller(closed.future());
  }

  Future<Void> closed() {
    return closed.future();
  }

  private synchronized Future<Void> stop() {
    Load stopped = load;
    load = null;
    return stopped == null ? Future.succeededFuture() : stopped.close();
  }

  private synchronized void load() {
    var _ = stop();
    beginLoading();
    Load begun = new Load(query);
    load = begun;
    begun.start();
  }

  private synchronized void beginLoading() {
    ready = ready.future().isComplete() ? Promise.promise() : ready;
  }

  /** A record whose buffers a reader may consume without changing those of others. */
  private static ConsumerRecord withOwnPositions(ConsumerRecord row) {
    return withBuffers(row, ByteBuffer::duplicate);
  }

  private static ConsumerRecord withBuffers(ConsumerRecord row, UnaryOperator<ByteBuffer> of) {
    List<RecordHeader> headers = new ArrayList<>(row.headers().size());
    for (RecordHeader header : row.headers()) {
      headers.add(new RecordHeader(header.key(), apply(of, header.value())));
    }
    return new ConsumerRecord(
        row.topic(),
        row.partition(),
        row.offset(),
        row.timestampMs(),
        apply(of, row.key()),
        apply(of, row.value()),
        List.copyOf(headers));
  }

  private static @Nullable ByteBuffer apply(
      UnaryOperator<ByteBuffer> of, @Nullable ByteBuffer bytes) {
    return bytes == null ? null : of.apply(bytes);
  }

  private void tell(java.util.function.Consumer<Listener> call) {
    Listener current = listener;
    if (current != null) {
      loop.runReporting(() -> call.accept(current));
    }
  }

  /**
   * One subscription. It has a consumer of its own, so that no late call of an earlier one reaches
   * its rows. The application is called outside the table's lock.
   */
  private final class Load implements TableListener {
    private final TableQuery wanted;
    private @Nullable Consumer consumer;
    private TableRows rows = new TableRows();
    private @Nullable Throwable lastError;
    private boolean hasFailed;

    Load(TableQuery wanted) {
      this.wanted = wanted;
    }

    void start() {
      if (wanted.keys() != null && wanted.keys().isEmpty()) {
        loop.execute(this::onComplete);
        return;
      }
      Consumer own = consumers.get();
      consumer = own;
      own.tableListener(this)
          .exceptionHandler(this::onError)
          .endHandler(nothing -> onEnd())
          .handler(this::onRecord)
          .subscribe(wanted.toSubscription())
          .onFailure(this::fail);
    }

    Future<Void> close() {
      return consumer == null ? Future.succeededFuture() : consumer.close();
    }

    private boolean isCurrent() {
      return load == this && !hasFailed;
    }

    @SuppressWarnings("ReferenceEquality") // The same map, not an equal one.
    private void onRecord(ConsumerRecord received) {
      // A copy, since a row would keep its whole batch in memory.
      ConsumerRecord row = withBuffers(received, Buffers::copy);
      ByteBuffer key = row.key();
      boolean isChange;
      synchronized (LiveTable.this) {
        if (key == null || !isCurrent()) {
          return;
        }
        isChange = rows.apply(row) && rows == shown;
      }
      if (isChange) {
        tell(each -> each.onChange(withOwnPositions(row)));
      }
    }

    @Override
    public void onReset() {
      synchronized (LiveTable.this) {
        if (isCurrent()) {
          rows = new TableRows();
          beginLoading();
        }
      }
    }

    @Override
    public void onComplete() {
      Promise<Void> pending;
      synchronized (LiveTable.this) {
        if (!isCurrent()) {
          return;
        }
        shown = rows;
        failures = 0;
        pending = takeReady(Future.succeededFuture());
      }
      pending.tryComplete();
      tell(Listener::onLoaded);
    }

    /** The promise to settle. A load that begins before that gets another. */
    private Promise<Void> takeReady(Future<Void> outcome) {
      Promise<Void> pending = ready;
      ready = Promise.promise();
      ready.handle(outcome);
      return pending;
    }

    private void onError(Throwable failure) {
      lastError = failure;
      LOG.warn("The table of '{}' met an error: {}", wanted.topic(), failure.getMessage());
    }

    private void onEnd() {
      fail(
          Objects.requireNonNullElseGet(
              lastError,
              () ->
                  new StreamException(
                      ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                      "the subscription to '" + wanted.topic() + "' has ended")));
    }

    private void fail(Throwable failure) {
      Promise<Void> pending;
      synchronized (LiveTable.this) {
        if (!isCurrent()) {
          return;
        }
        hasFailed = true;
        if (failure instanceof StreamException refusal && WITHDRAWALS.contains(refusal.code())) {
          shown = new TableRows();
        }
        var _ = close();
        pending = takeReady(Future.failedFuture(failure));
        loop.schedule(BACKOFF.delayMs(++failures), this::retry);
      }
      LOG.warn("The table of '{}' is not current: {}", wanted.topic(), failure.getMessage());
      pending.tryFail(failure);
      tell(each -> each.onError(failure));
    }

    private void retry() {
      synchronized (LiveTable.this) {
        if (load == this) {
          load();
        }
      }
    }
  }
}
