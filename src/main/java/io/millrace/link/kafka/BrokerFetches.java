package io.millrace.link.kafka;

import io.millrace.bus.MemoryBudget;
import io.millrace.link.SourceException;
import io.millrace.link.SourceReply;
import io.millrace.link.SourceRequest;
import io.millrace.link.kafka.SourceFetcher.Ask;
import io.millrace.model.TimeSource;
import io.millrace.model.limit.ByteRateLimit;
import io.millrace.model.link.LagCause;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/**
 * The fetches from one broker of a source, one at a time and in a session (KIP-227). The next waits
 * until the mirrors have used the last reply and asked again, since a fetch without them would wait
 * for the others' records. A request without news stays for the next fetch.
 *
 * <p>Threading: the link's thread.
 */
final class BrokerFetches {
  private static final int LEAST_BYTES = 256 << 10;
  private static final int MOST_BYTES = 4 << 20;
  private static final int WAIT_MS = 500;

  /** The wait while a partition is out for a moment, and would have to wait for the fetch. */
  private static final int SHORT_WAIT_MS = 20;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final short LAST_VERSION_WITH_NAMES = 12;
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final SourceNetwork network;
  private final SourceAddress address;
  private final Limits limits;
  private final SourceFetcher owner;
  private final FetchSessionHandler session = new FetchSessionHandler(new LogContext(), 0);

  /** Those that got records last come last, so that without a session all get their turn. */
  private final Map<TopicPartition, Ask> asks = new LinkedHashMap<>();

  /** The last news of each partition in the session, which a reply leaves out if they stand. */
  private final Map<TopicPartition, Range> ranges = new HashMap<>();

  private final OversizedBatches oversized = new OversizedBatches();
  private MemoryBudget.@Nullable Reservation memory;
  private volatile boolean hasMemory;
  private boolean isBusy;
  private int maxBytes = LEAST_BYTES;
  private long shortWaitsUntilNanos;
  private LagCause slowedBy = LagCause.NONE;
  private long slowedUntilNanos;

  /**
   * The limits that the fetches of one link share.
   *
   * @param memory that of all links
   * @param onThread runs a task on the link's thread
   * @param heldReplies the number of replies that mirrors are using
   */
  record Limits(
      MemoryBudget memory,
      ByteRateLimit rate,
      long bytesPerSecond,
      TimeSource time,
      Executor onThread,
      AtomicInteger heldReplies) {}

  private record Range(long logStartOffset, long highWatermark) {}

  BrokerFetches(SourceNetwork network, SourceAddress address, Limits limits, SourceFetcher owner) {
    this.network = network;
    this.address = address;
    this.limits = limits;
    this.owner = owner;
    this.shortWaitsUntilNanos = now() + SECOND_NANOS;
  }

  void add(Ask ask) {
    SourceRequest request = ask.request();
    TopicPartition partition =
        new TopicPartition(request.partition().topic().value(), request.partition().partition());
    Optional<SourceException> refusal = oversized.refusal(partition, now());
    if (refusal.isPresent()) {
      ask.fail(refusal.get());
      return;
    }
    Ask former = asks.put(partition, ask);
    if (former != null) {
      former.fail(new SourceException(LagCause.REPLICAS, "another mirror asks for the partition"));
    }
  }

  boolean isIdle() {
    return !isBusy && asks.isEmpty() && memory == null;
  }

  /** Sends the next fetch if it can; returns whether it waits for the rate limit. */
  boolean run() {
    if (isBusy || asks.isEmpty()) {
      return false;
    }
    if (memory == null && !limits.rate().hasSome(now())) {
      slow(LagCause.RATE_LIMIT, 0);
      return true;
    }
    if (memory == null) {
      maxBytes = (int) Math.min(maxBytes, limits.bytesPerSecond());
      MemoryBudget.Reservation reserved = limits.memory().reserve(maxBytes, this::onMemory);
      memory = reserved;
      if (reserved.grantedAtOnce()) {
        hasMemory = true;
      }
    }
    if (hasMemory) {
      send();
    }
    return false;
  }

  private void onMemory() {
    hasMemory = true;
    network.wakeup();
  }

  private void send() {
    isBusy = true;
    Map<TopicPartition, Ask> sent = new LinkedHashMap<>(asks);
    Optional<TopicPartition> suspect = oversized.suspectAmong(sent.keySet());
    suspect.ifPresent(alone -> sent.keySet().retainAll(Set.of(alone)));
    asks.keySet().removeAll(sent.keySet());
    FetchSessionHandler.Builder next = session.newBuilder(sent.size(), false);
    sent.forEach((partition, ask) -> next.add(partition, entry(ask.request())));
    FetchSessionHandler.FetchRequestData data = next.build();
    if (ranges.keySet().retainAll(sent.keySet())) {
      shortWaitsUntilNanos = now() + SECOND_NANOS;
    }
    FetchRequest.Builder request =
        FetchRequest.Builder.forConsumer(
                data.canUseTopicIds() ? ApiKeys.FETCH.latestVersion() : LAST_VERSION_WITH_NAMES,
                now() - shortWaitsUntilNanos < 0 ? SHORT_WAIT_MS : WAIT_MS,
                1,
                data.toSend())
            .isolationLevel(IsolationLevel.READ_UNCOMMITTED)
            .setMaxBytes(maxBytes)
            .metadata(data.metadata())
            .removed(data.toForget())
            .replaced(data.toReplace());
    Replies replies = new Replies();
    CompletableFuture<SourceNetwork.Reply> fetched =
        data.metadata().isFull()
            ? network.fetchWithoutSession(address, request)
            : network.fetch(address, request);
    CompletableFuture<?> _ =
        fetched
            .thenAccept(
                reply -> onReply((FetchResponse) reply.body(), reply.version(), sent, replies))
            .whenComplete(
                (done, failure) -> {
                  if (failure == null) {
                    suspect.ifPresent(oversized::onFetched);
                  } else {
                    if (SourceException.of(failure).isTooLarge()) {
                      oversized.onTooLarge(sent.keySet(), SourceException.of(failure), now());
                    }
                    session.handleError(failure);
                    sent.values().forEach(ask -> owner.fail(ask, SourceException.of(failure)));
                  }
                  replies.release();
                });
  }

  private static FetchRequest.PartitionData entry(SourceRequest request) {
    return new FetchRequest.PartitionData(
        request.topicId().isEmpty() ? Uuid.ZERO_UUID : Uuid.fromString(request.topicId()),
        request.offset(),
        FetchRequest.INVALID_LOG_START_OFFSET,
        MOST_BYTES,
        Optional.of(request.checkedEpoch()).filter(epoch -> epoch >= 0));
  }

  /** Takes each request out of {@code sent} when it is answered, or kept for the next fetch. */
  private void onReply(
      FetchResponse reply, short version, Map<TopicPartition, Ask> sent, Replies replies) {
    boolean isThrottled = reply.throttleTimeMs() > 0;
    if (isThrottled) {
      slow(LagCause.THROTTLED, reply.throttleTimeMs());
    }
    if (session.handleResponse(reply, version)) {
      long bytes = 0;
      for (Map.Entry<TopicPartition, FetchResponseData.PartitionData> news :
          reply.responseData(session.sessionTopicNames(), version).entrySet()) {
        bytes += FetchResponse.recordsSize(news.getValue());
        onNews(news.getKey(), news.getValue(), sent, replies);
      }
      limits.rate().take(bytes);
      maxBytes = (int) Math.max(LEAST_BYTES, Math.min(MOST_BYTES, 4 * bytes));
    } else if (!isThrottled) {
      throw reply.error() == Errors.NONE
          ? new SourceException(
              LagCause.INVALID_REPLY, address + " sent other partitions than were asked for")
          : SourceMetadata.refusal(reply.error(), "a fetch");
    }
    sent.forEach(
        (partition, ask) -> {
          Range range = ranges.get(partition);
          // A throttled reply is empty whatever the source has.
          if (range != null && !isThrottled && now() - ask.askedNanos() >= SECOND_NANOS) {
            replies.give(ask, NOTHING, range);
          } else if (asks.putIfAbsent(partition, ask) != null) {
            ask.fail(
                new SourceException(LagCause.REPLICAS, "another mirror asks for the partition"));
          }
        });
    sent.clear();
  }

  private void onNews(
      TopicPartition partition,
      FetchResponseData.PartitionData news,
      Map<TopicPartition, Ask> sent,
      Replies replies) {
    Errors error = Errors.forCode(news.errorCode());
    ByteBuffer batches = ((MemoryRecords) FetchResponse.recordsOrFail(news)).buffer();
    Range range = new Range(news.logStartOffset(), news.highWatermark());
    Range before = error == Errors.NONE ? ranges.put(partition, range) : ranges.remove(partition);
    Ask ask =
        error == Errors.NONE && range.equals(before) && !batches.hasRemaining()
            ? null
            : sent.remove(partition);
    if (ask != null && error == Errors.NONE) {
      replies.give(ask, batches, range);
    } else if (ask != null && error == Errors.OFFSET_OUT_OF_RANGE) {
      shortWaitsUntilNanos = now() + SECOND_NANOS;
      owner.onOutOfRange(ask, address);
    } else if (ask != null) {
      owner.fail(ask, SourceMetadata.refusal(error, partition.toString()));
    }
  }

  private void slow(LagCause cause, long forMs) {
    slowedBy = cause;
    slowedUntilNanos = now() + TimeUnit.MILLISECONDS.toNanos(forMs) + 2 * SECOND_NANOS;
  }

  /** Fails the requests that are not sent; no fetch follows. */
  void close(SourceException why) {
    asks.values().forEach(ask -> ask.fail(why));
    asks.clear();
    releaseMemory();
  }

  private void releaseMemory() {
    if (memory != null) {
      memory.release();
    }
    memory = null;
    hasMemory = false;
  }

  private long now() {
    return limits.time().monotonicNanos();
  }

  /** The users of one reply; the fetch itself is the first. */
  private final class Replies {
    private final AtomicInteger users = new AtomicInteger(1);
    private boolean isHeld;

    void give(Ask ask, ByteBuffer batches, Range range) {
      users.incrementAndGet();
      if (!isHeld) {
        isHeld = true;
        limits.heldReplies().incrementAndGet();
      }
      LagCause cause = now() - slowedUntilNanos < 0 ? slowedBy : LagCause.NONE;
      ask.listener()
          .onReply(
              new SourceReply.Fetched(
                  batches, range.highWatermark(), range.logStartOffset(), cause),
              this::release);
    }

    void release() {
      if (users.decrementAndGet() == 0) {
        if (isHeld) {
          limits.heldReplies().decrementAndGet();
        }
        limits
            .onThread()
            .execute(
                () -> {
                  releaseMemory();
                  isBusy = false;
                });
      }
    }
  }
}
