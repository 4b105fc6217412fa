package io.millrace.endpoint.session.feed;

import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.client.SieveClient;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.SieveChange;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.filter.KeySieve;
import io.millrace.model.NodeId;
import io.millrace.model.keys.KeyRanges;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The keys and prefixes that a node's streams want of one topic, and their copies in the sieves of
 * the topic's leaders. A leader gets the whole set first, and then its changes. If it has missed
 * one, it sends all records until it has the whole set again.
 *
 * <p>Threading: the home of the topic's feeds.
 */
final class WantedKeys {
  /** The most heap that the set may take in a sieve: about 60,000 short keys. */
  static final int MAX_SIEVE_BYTES = 8 << 20;

  /** The most bytes of the keys themselves, which have to fit in one message. */
  static final int MAX_KEY_BYTES = 1 << 20;

  /** The least time between two whole sets for a leader, which may have no room for it. */
  private static final long RESEND_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The time without a fetch after which a leader gets no more changes. */
  private static final long UNUSED_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final SessionLoop loop;
  private final LongSupplier version;
  private final Map<KeyRanges.Range, Integer> streamsByRange = new HashMap<>(2);
  private final Map<NodeId, Leader> leaders = new HashMap<>(2);
  private Set<KeyRanges.Range> changed = new HashSet<>(2);
  private long sieveId;
  private long sentVersion;
  private long sieveBytes;
  private long keyBytes;
  private int streamsOfEncodedKeys;
  private int streamsOfAllKeys;
  private boolean isSendDue;

  private static final class Leader {
    private long informedNanos;
    private long fetchedNanos;
  }

  WantedKeys(SessionLoop loop, LongSupplier version) {
    this.loop = loop;
    this.version = version;
  }

  /**
   * Counts a stream that comes or leaves.
   *
   * @param keys null for all keys
   */
  void count(@Nullable KeyRanges keys, int change) {
    if (keys == null) {
      streamsOfAllKeys += change;
    } else {
      streamsOfEncodedKeys += keys.withEncoded() ? change : 0;
      keys.ranges().forEach(range -> count(range, change));
    }
    if (!isSendDue && !leaders.isEmpty()) {
      isSendDue = true;
      loop.tasks().later(this::sendChanges);
    }
  }

  private void count(KeyRanges.Range range, int change) {
    int before = streamsByRange.size();
    streamsByRange.merge(range, change, (one, other) -> one + other == 0 ? null : one + other);
    if (streamsByRange.size() != before) {
      sieveBytes += (long) change * KeySieve.heapBytesOf(range);
      keyBytes += (long) change * range.bytes().size();
      if (!leaders.isEmpty()) {
        changed.add(range);
      }
    }
  }

  /** Whether the leaders can leave out the records of other keys. */
  boolean canSieve() {
    return streamsOfAllKeys == 0
        && sieveBytes <= MAX_SIEVE_BYTES
        && keyBytes <= MAX_KEY_BYTES
        && loop.partitions().sieves().isPresent();
  }

  private SieveClient client() {
    return loop.partitions().sieves().orElseThrow();
  }

  private void sendChanges() {
    isSendDue = false;
    if (sentVersion == version.getAsLong()) {
      return;
    }
    leaders
        .values()
        .removeIf(one -> !canSieve() || loop.nowNanos() - one.fetchedNanos > UNUSED_NANOS);
    Map<Boolean, List<KeyRanges.Range>> areWanted =
        changed.stream().collect(Collectors.partitioningBy(streamsByRange::containsKey));
    SieveChange change =
        change(
            sentVersion,
            Objects.requireNonNull(areWanted.get(true)),
            Objects.requireNonNull(areWanted.get(false)));
    changed = new HashSet<>(2);
    sentVersion = change.version();
    List.copyOf(leaders.keySet()).forEach(leader -> client().change(leader, change));
  }

  private SieveChange change(
      long baseVersion, List<KeyRanges.Range> added, List<KeyRanges.Range> removed) {
    return new SieveChange(
        sieveId, baseVersion, version.getAsLong(), added, removed, streamsOfEncodedKeys > 0);
  }

  /** Waits for the wanted records of a partition; only if it {@link #canSieve}. */
  PartitionClient.Waiting fetch(
      NodeId leaderId,
      FetchRequest.Entry entry,
      long deadlineNanos,
      Consumer<ShardReply.Sieved> whenDone) {
    sendChanges();
    Leader leader = leaders.computeIfAbsent(leaderId, this::inform);
    leader.fetchedNanos = loop.nowNanos();
    return client()
        .fetch(
            leaderId,
            entry,
            sieveId,
            sentVersion,
            deadlineNanos,
            reply -> {
              if (reply.version() == ShardReply.Sieved.NO_SIEVE
                  && loop.nowNanos() - leader.informedNanos >= RESEND_NANOS) {
                leaders.remove(leaderId, leader);
              }
              whenDone.accept(reply);
            });
  }

  private Leader inform(NodeId leaderId) {
    sieveId = sieveId == 0 ? UUID.randomUUID().getLeastSignificantBits() : sieveId;
    client()
        .change(
            leaderId, change(SieveChange.WHOLE, List.copyOf(streamsByRange.keySet()), List.of()));
    Leader leader = new Leader();
    leader.informedNanos = loop.nowNanos();
    return leader;
  }
}
