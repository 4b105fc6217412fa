package io.millrace.client;

import io.millrace.model.StreamException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.lang.ref.WeakReference;
import java.util.Iterator;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gate at which the records of one consumer or queue worker wait until their schemas are
 * fetched. While the registry does not answer, it asks again without a limit.
 *
 * <p>Threading: the loop.
 */
final class SchemaGate {
  private static final Logger LOG = LoggerFactory.getLogger(AsyncSchemaRegistry.class);
  private static final int RETRY_MS = 500;

  private final EventLoop loop;
  private Fetcher fetcher = records -> Future.succeededFuture();
  private BooleanSupplier isClosed = () -> false;
  private boolean hasWarned;

  /** The chunk that was asked about last; weak, since it may be large and long delivered. */
  private WeakReference<@Nullable RecordChunk> chunk = new WeakReference<>(null);

  private Future<?> ofChunk = Future.succeededFuture();
  private Future<?> ofJobs = Future.succeededFuture();

  /** As {@link AsyncSchemaRegistry#prefetch}; its future may complete on any thread. */
  interface Fetcher {
    Future<?> fetch(Iterable<ConsumerRecord> records);
  }

  SchemaGate(EventLoop loop) {
    this.loop = loop;
  }

  /** Begins to hold records back, until their client is closed. */
  void use(Fetcher chosen, Future<Void> closed) {
    fetcher = chosen;
    isClosed = closed::isComplete;
  }

  /** Whether the next chunk may be delivered. If not, the action runs once it may. */
  boolean passes(RecordChunk next, Runnable whenOpen) {
    if (!chunk.refersTo(next)) {
      chunk = new WeakReference<>(next);
      ofChunk = fetch(() -> readable(next), () -> chunk.refersTo(next));
      if (!ofChunk.isComplete()) {
        ofChunk.onComplete(done -> whenOpen.run());
      }
    }
    return ofChunk.isComplete();
  }

  /** Runs an action once the schemas of these jobs and of all earlier ones are fetched. */
  void pass(Iterable<ConsumerRecord> jobs, BooleanSupplier isWanted, Runnable action) {
    ofJobs = ofJobs.transform(earlier -> fetch(jobs, isWanted));
    ofJobs.onComplete(done -> action.run());
  }

  /** Completes when the schemas are fetched, or the records are not wanted any more. */
  private Future<?> fetch(Iterable<ConsumerRecord> records, BooleanSupplier isWanted) {
    Promise<Void> done = Promise.promise();
    attempt(records, isWanted, done);
    return done.future();
  }

  private void attempt(
      Iterable<ConsumerRecord> records, BooleanSupplier isWanted, Promise<Void> done) {
    Future<?> fetched = isWanted.getAsBoolean() ? fetcher.fetch(records) : Future.succeededFuture();
    if (fetched.succeeded()) {
      done.complete();
      return;
    }
    Runnable retry = () -> attempt(records, isWanted, done);
    fetched.onComplete(result -> loop.execute(() -> onFetched(result.cause(), done, retry)));
  }

  private void onFetched(@Nullable Throwable failure, Promise<Void> done, Runnable retry) {
    if (failure == null) {
      done.complete();
    } else if (!isClosed.getAsBoolean()) {
      if (!hasWarned) {
        LOG.warn("records wait for the schema registry: {}", ClientExceptions.reason(failure));
      }
      loop.schedule(RETRY_MS, retry);
    }
    hasWarned = failure != null;
  }

  /** The records of a chunk without the batches that cannot be read, which its delivery reports. */
  private static Iterator<ConsumerRecord> readable(RecordChunk chunk) {
    RecordChunk.Records records = chunk.records();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        while (true) {
          try {
            return records.hasNext();
          } catch (StreamException unreadable) {
            records.skipBatch();
          }
        }
      }

      @Override
      public ConsumerRecord next() {
        return records.next();
      }
    };
  }
}
