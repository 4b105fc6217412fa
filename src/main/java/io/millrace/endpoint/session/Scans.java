package io.millrace.endpoint.session;

import io.millrace.filter.Filtered;
import io.millrace.filter.ScanOutput;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.memory.WorkMemory;
import io.millrace.model.quota.QuotaKey;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.quota.ClientQuotas;
import io.millrace.record.LargeRecordException;
import io.millrace.record.RecordSlice;
import io.millrace.record.StoredRecords;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The scans of one event loop, which run on workers, a few at a time and in turn. A reader waits
 * for its scans before it reads on, so no more wait than there are readers.
 *
 * <p>Threading: its loop's event loop.
 */
public final class Scans {
  public static final int MAX_RUNNING = 2;
  private static final int MAX_SEARCH_READS = 16;
  private static final int MAX_HISTORY_PAGES = 32;

  /** Comparing the keys in so many bytes takes less time than waking a worker. */
  private static final int MAX_INLINE_BYTES = 32 << 10;

  private final SessionLoop loop;
  private final Turns workers = new Turns(MAX_RUNNING);
  private final Turns searchReads = new Turns(MAX_SEARCH_READS);
  private final Turns historyPages = new Turns(MAX_HISTORY_PAGES);

  /** The reservation that has queued last. */
  private WorkMemory.@Nullable Reservation lastWaiting;

  private record Timed(Filtered filtered, long nanos) {}

  Scans(SessionLoop loop) {
    this.loop = loop;
  }

  /** Whether scans have to wait, so that streams had better share the work. */
  public boolean isCrowded() {
    return workers.waiting() > 0 || (lastWaiting != null && lastWaiting.isWaiting());
  }

  /** The turns of searches to fetch and scan, which bound the blocks in memory. */
  public Turns searchReads() {
    return searchReads;
  }

  /** The turns to collect a page of history or of rows, which bound the matches in memory. */
  public Turns historyPages() {
    return historyPages;
  }

  /** The memory for one scan, which has reserved nothing yet. */
  public ScanMemory newMemory() {
    return new ScanMemory(
        loop.memory(),
        loop.tasks()::later,
        loop.decompressionBudgetBytes(),
        waiting -> lastWaiting = waiting);
  }

  /**
   * Runs a scan and releases its records. Its time counts for the client's quota, and so do the
   * bytes that it leaves out. It fails with a retriable StreamException. Its memory is held until
   * the future's listeners have run.
   */
  public Future<Filtered> scan(Scan scan) {
    ScanMemory memory = newMemory();
    Promise<Filtered> done = Promise.promise();
    scan(scan, memory)
        .onComplete(
            result -> {
              try {
                done.handle(result);
              } finally {
                memory.release();
              }
            });
    return done.future();
  }

  /** The same with memory that the caller releases, after the future has completed. */
  public Future<Filtered> scan(Scan scan, ScanMemory memory) {
    return attempt(scan, memory, false)
        .map(timed -> count(scan, timed))
        .onComplete(done -> scan.records().release());
  }

  /** The same for the uncompressed result of an index. A short scan is made without a worker. */
  public Future<Filtered> scanIndexed(Scan scan) {
    if (scan.records().sizeBytes() > MAX_INLINE_BYTES
        || scan.output() != null
        || !scan.query().readsOnlyStoredKeys()) {
      return scan(scan);
    }
    return Future.succeededFuture(scan)
        .map(
            small ->
                count(
                    small, run(small, newMemory(), (isKey, content, headers) -> Optional.empty())))
        .onComplete(done -> scan.records().release());
  }

  private static Filtered count(Scan scan, Timed timed) {
    Filtered filtered = timed.filtered();
    RecordSlice read = scan.records();
    double share =
        (double) (filtered.nextOffset() - scan.fromOffset())
            / (read.nextOffset() - read.baseOffset());
    ClientQuotas quotas = scan.access().quotas();
    quotas.use(QuotaKey.CONSUMER_BYTE_RATE, share * read.sizeBytes() - filtered.batch().limit());
    quotas.useTime(timed.nanos());
    return filtered;
  }

  private Future<Timed> attempt(Scan scan, ScanMemory memory, boolean schemasAreCurrent) {
    Promise<Void> granted = Promise.promise();
    if (memory.reserve(scan.records(), granted::complete)) {
      granted.complete();
    }
    return granted
        .future()
        .compose(now -> onWorker(scan, memory, schemasAreCurrent))
        .recover(
            cause -> {
              memory.release();
              if (cause instanceof LargeRecordException record) {
                memory.growFor(record);
                return attempt(scan, memory, schemasAreCurrent);
              }
              return cause instanceof UnknownSchemaException && !schemasAreCurrent
                  ? loop.readSchemas().compose(read -> attempt(scan, memory, true))
                  : Future.failedFuture(cause);
            });
  }

  private Future<Timed> onWorker(Scan scan, ScanMemory memory, boolean schemasAreCurrent) {
    return workers.run(
        () -> {
          ContentDecoder decoder =
              loop.schemas()
                  .viewForWorker(scan.access())
                  .forFilter(scan.topic(), schemasAreCurrent);
          return loop.tasks().onWorker(() -> run(scan, memory, decoder));
        });
  }

  private Timed run(Scan scan, ScanMemory memory, ContentDecoder decoder) {
    long beganNanos = loop.nowNanos();
    Supplier<ScanOutput> output = scan.output();
    try (StoredRecords records = memory.open(scan.records(), scan.fromOffset())) {
      Filtered filtered =
          scan.query()
              .scan(
                  records,
                  decoder,
                  scan.endOffset(),
                  scan.maxRecords(),
                  scan.maxBytes(),
                  output == null ? null : output.get());
      return new Timed(filtered, loop.nowNanos() - beganNanos);
    } catch (IOException e) {
      throw new StreamException(ErrorCode.STORAGE_ERROR, "the records could not be read", e);
    }
  }
}
