package io.millrace.verticle;

import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.Caller;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.bus.request.SieveChange;
import io.millrace.filter.KeySieve;
import io.millrace.model.ErrorCode;
import io.millrace.model.TimeSource;
import io.millrace.model.config.LogSettings;
import io.millrace.record.BatchHeader;
import io.millrace.record.IndexedRead;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.millrace.record.RecordSplit;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's side of other nodes' feeds: their sieves, and their reads that wait for a record to
 * pass. Reads at the same offset share one fetch and one pass over its records. A read is answered
 * as soon as a record passes. If none does, it learns of the skipped offsets after {@link
 * #PROGRESS_MS}.
 *
 * <p>Threading: the gateway's context.
 */
public final class SievedReads {
  /** The longest time for which a reader's position lags behind skipped records. */
  public static final int PROGRESS_MS = 200;

  private static final Logger LOG = LoggerFactory.getLogger(SievedReads.class);

  /** Longer than a read waits, so only a sieve without feeds expires. */
  private static final long UNUSED_NANOS = TimeUnit.MINUTES.toNanos(2);

  /** The heap of a sieve without its keys. */
  private static final int SIEVE_BYTES = 500;

  /** Compressed and larger reads are sieved on a worker, since the loop may be that of a shard. */
  private static final int MAX_INLINE_BYTES = 32 << 10;

  private final PartitionClient partitions;
  private final Outbox outbox;
  private final PeerOutbox.Later later;
  private final Workers workers;
  private final TimeSource time;
  private final AtomicLong heapBytes;
  private final LongSupplier maxHeapBytes;

  /** By their ids, the least recently used first. */
  private final Map<Long, Sieve> sieves = new LinkedHashMap<>(16, 0.75f, true);

  private final Map<Caller, Read> reads = new HashMap<>();
  private final Map<FetchRequest.Entry, Fetch> fetches = new HashMap<>();

  /** The reads that have skipped offsets. */
  private final Set<Read> advanced = new LinkedHashSet<>();

  private boolean isTimerSet;

  /** The threads for tasks that take long. */
  public interface Workers {
    /** Runs a task; the result completes on the gateway's context. */
    <T> Future<T> run(Callable<T> task);
  }

  private static final class Sieve {
    private KeySieve keys = new KeySieve();
    private long version = SieveChange.WHOLE;
    private long usedNanos;
  }

  private static final class Read {
    private final ShardRequest.SievedRead request;

    /** Null if this node lacks the version that the read needs. */
    private final @Nullable Sieve sieve;

    private @Nullable Fetch fetch;

    /** The reply for the offsets that were skipped so far; null before the first. */
    private ShardReply.@Nullable Sieved skipped;

    Read(ShardRequest.SievedRead request, @Nullable Sieve sieve) {
      this.request = request;
      this.sieve = sieve;
    }
  }

  private static final class Fetch {
    private final FetchRequest.Entry entry;
    private final Set<Read> reads = new LinkedHashSet<>();
    private PartitionClient.Waiting waiting = () -> {};

    Fetch(FetchRequest.Entry entry) {
      this.entry = entry;
    }
  }

  /** A read's sieve as it was when a pass began. */
  private record Receiver(Read read, KeySieve keys, long version) {}

  /**
   * @param partitions those of this node
   * @param heapBytes the heap of all sieves, which the gateways of a node share
   * @param maxHeapBytes the limit of all sieves; a node whose sieve does not fit gets all records
   */
  public SievedReads(
      PartitionClient partitions,
      Outbox outbox,
      PeerOutbox.Later later,
      Workers workers,
      TimeSource time,
      AtomicLong heapBytes,
      LongSupplier maxHeapBytes) {
    this.partitions = partitions;
    this.outbox = outbox;
    this.later = later;
    this.workers = workers;
    this.time = time;
    this.heapBytes = heapBytes;
    this.maxHeapBytes = maxHeapBytes;
  }

  /** Applies a change, unless it is outdated or one before it was lost. */
  public void change(SieveChange change) {
    removeUnused();
    Sieve sieve = Objects.requireNonNullElseGet(sieves.get(change.sieveId()), Sieve::new);
    boolean isWhole = change.baseVersion() == SieveChange.WHOLE;
    if (isWhole ? change.version() <= sieve.version : change.baseVersion() != sieve.version) {
      return;
    }
    remove(change.sieveId());
    sieve.keys = isWhole ? new KeySieve() : sieve.keys;
    sieve.keys.change(change.added(), change.removed(), change.withEncoded());
    sieve.version = change.version();
    sieve.usedNanos = time.monotonicNanos();
    if (heapBytes.addAndGet(bytesOf(sieve)) <= maxHeapBytes.getAsLong()) {
      sieves.put(change.sieveId(), sieve);
    } else {
      heapBytes.addAndGet(-bytesOf(sieve));
    }
    // A reply has one version.
    advanced.stream().filter(read -> read.sieve == sieve).toList().forEach(this::answerSkipped);
  }

  private static long bytesOf(Sieve sieve) {
    return SIEVE_BYTES + sieve.keys.heapBytes();
  }

  private void remove(long sieveId) {
    Sieve removed = sieves.remove(sieveId);
    heapBytes.addAndGet(removed == null ? 0 : -bytesOf(removed));
  }

  private void removeUnused() {
    while (!sieves.isEmpty()) {
      Map.Entry<Long, Sieve> oldest = sieves.entrySet().iterator().next();
      if (time.monotonicNanos() - oldest.getValue().usedNanos < UNUSED_NANOS) {
        return;
      }
      remove(oldest.getKey());
    }
  }

  public void read(ShardRequest.SievedRead request) {
    Sieve sieve = sieves.get(request.sieveId());
    if (sieve != null) {
      sieve.usedNanos = time.monotonicNanos();
    }
    removeUnused();
    Read read =
        new Read(request, sieve != null && sieve.version >= request.version() ? sieve : null);
    forget(Caller.of(request));
    reads.put(Caller.of(request), read);
    await(read, request.entry());
  }

  /** Ends a read without an answer, if it waits. */
  public void forget(Caller caller) {
    Read read = reads.remove(caller);
    if (read == null) {
      return;
    }
    advanced.remove(read);
    Fetch fetch = read.fetch;
    if (fetch != null && fetch.reads.remove(read) && fetch.reads.isEmpty()) {
      fetches.remove(fetch.entry, fetch);
      fetch.waiting.cancel();
    }
  }

  private void await(Read read, FetchRequest.Entry entry) {
    Fetch fetch = fetches.computeIfAbsent(entry, Fetch::new);
    read.fetch = fetch;
    fetch.reads.add(read);
    if (fetch.reads.size() == 1) {
      ShardRequest.SievedRead first = read.request;
      fetch.waiting =
          partitions.fetch(
              new FetchRequest(
                  List.of(entry), 1, entry.maxBytes(), first.imageVersion(), first.deadlineNanos()),
              reply -> onFetched(fetch, reply.results().get(0)));
    }
  }

  private void onFetched(Fetch fetch, ReadResult result) {
    fetches.remove(fetch.entry, fetch);
    boolean hasRecords = result.error() == ErrorCode.NONE && result.slice().isPresent();
    List<Receiver> receivers = new ArrayList<>();
    for (Read read : List.copyOf(fetch.reads)) {
      read.fetch = null;
      if (read.sieve != null && hasRecords) {
        receivers.add(new Receiver(read, read.sieve.keys, read.sieve.version));
      } else {
        answerWhole(read, result);
      }
    }
    if (receivers.isEmpty()) {
      result.releaseRecords();
      return;
    }
    run(result, () -> sieve(result, fetch.entry.offset(), receivers))
        .onComplete(
            done -> {
              if (done.failed()) {
                LOG.debug("cannot sieve the records of {}", fetch.entry.partition(), done.cause());
              }
              for (int i = 0; i < receivers.size(); i++) {
                if (done.failed() || done.result().isEmpty()) {
                  answerWhole(receivers.get(i).read(), result);
                } else {
                  onSieved(receivers.get(i), done.result().get(i));
                }
              }
              result.releaseRecords();
            });
  }

  private <T> Future<T> run(ReadResult result, Callable<T> task) {
    try {
      return isSmall(result.slice().orElseThrow())
          ? Future.succeededFuture(task.call())
          : workers.run(task);
    } catch (Exception e) {
      return Future.failedFuture(e);
    }
  }

  private static boolean isSmall(RecordSlice slice) throws IOException {
    if (slice.sizeBytes() > MAX_INLINE_BYTES) {
      return false;
    }
    ByteBuffer batches = slice.readAll();
    for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
      if (BatchHeader.compressionId(batches, at) != 0) {
        return false;
      }
    }
    return true;
  }

  /** Returns a result for each receiver, or none if the records cannot be split. */
  private static List<ReadResult> sieve(ReadResult read, long fromOffset, List<Receiver> receivers)
      throws IOException {
    long budgetBytes = LogSettings.DECOMPRESSION_MAX_BYTES.defaultValue();
    try (RecordSplit<Receiver> split = new RecordSplit<>(read, fromOffset, budgetBytes)) {
      for (; split.hasMore(); split.skip()) {
        for (Receiver receiver : receivers) {
          if (receiver.keys().passes(split.current())) {
            split.copyTo(receiver);
          }
        }
      }
      return split.hasFailed() ? List.of() : receivers.stream().map(split::resultFor).toList();
    }
  }

  private void onSieved(Receiver receiver, ReadResult result) {
    Read read = receiver.read();
    if (!isWaiting(read)) {
      return;
    }
    long nextOffset = result.slice().orElseThrow().nextOffset();
    ShardReply.Sieved reply =
        new ShardReply.Sieved(
            read.request.correlationId(), List.of(result), receiver.version(), nextOffset);
    IndexedRead summary = result.indexed().orElseThrow();
    if (summary.records() > 0
        || summary.isCompacted()
        || nextOffset < result.lastStableOffset()
        || receiver.version() != Objects.requireNonNull(read.sieve).version) {
      answer(read, reply);
      return;
    }
    read.skipped = reply;
    advanced.add(read);
    if (!isTimerSet) {
      isTimerSet = true;
      later.run(PROGRESS_MS, this::tellProgress);
    }
    await(read, read.request.entry().at(nextOffset));
  }

  private void tellProgress() {
    isTimerSet = false;
    List.copyOf(advanced).forEach(this::answerSkipped);
  }

  private void answerSkipped(Read read) {
    answer(read, Objects.requireNonNull(read.skipped));
  }

  /** Answers with a result as it is, or first with the offsets that were skipped before it. */
  private void answerWhole(Read read, ReadResult result) {
    if (read.skipped != null) {
      answerSkipped(read);
    } else if (isWaiting(read)) {
      result.slice().ifPresent(RecordSlice::retain);
      long id = read.request.correlationId();
      long version = read.sieve == null ? ShardReply.Sieved.NO_SIEVE : ShardReply.Sieved.UNSIEVED;
      answer(read, new ShardReply.Sieved(id, List.of(result), version, -1));
    }
  }

  private boolean isWaiting(Read read) {
    return reads.get(Caller.of(read.request)) == read;
  }

  private void answer(Read read, ShardReply.Sieved reply) {
    if (isWaiting(read)) {
      forget(Caller.of(read.request));
      outbox.send(read.request.replyTo(), reply);
    }
  }

  /** Ends all reads without an answer. */
  public void close() {
    List.copyOf(reads.keySet()).forEach(this::forget);
  }
}
