package io.millrace.diagnosis;

import io.millrace.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The recent writers of each topic that choose partitions in a way that a split cannot fence. A
 * known writer costs one lookup, without a lock.
 *
 * <p>Threading: thread-safe.
 */
public final class UnfencedWriters {
  public static final int REMEMBERED_MINUTES = 10;

  private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long REMEMBERED_NANOS =
      TimeUnit.MINUTES.toNanos(REMEMBERED_MINUTES) + REFRESH_NANOS;
  private static final int MAX_PER_TOPIC = 10;
  private static final int MAX_CLIENT_CHARS = 100;

  /** The reason why a writer cannot take part. */
  public enum Kind {
    KAFKA,
    OWN_PARTITIONS,
    EARLIER_JAVASCRIPT
  }

  private record Writer(Kind kind, String clientId, String address, long seenNanos) {
    boolean is(Kind otherKind, String otherId, String otherAddress) {
      return kind == otherKind && clientId.equals(otherId) && address.equals(otherAddress);
    }

    String describe() {
      String who = "'%s' at %s".formatted(Refusals.printable(clientId), Refusals.host(address));
      return switch (kind) {
        case KAFKA -> "Kafka producer " + who;
        case EARLIER_JAVASCRIPT -> "JavaScript client " + who + " (an earlier release)";
        case OWN_PARTITIONS ->
            "producer " + who + " (an earlier release, a custom partitioner or acks=0)";
      };
    }
  }

  /** The lists are immutable, not empty, and have the latest writer first. */
  private final Map<TopicId, List<Writer>> byTopic = new ConcurrentHashMap<>();

  /** Notes a write. */
  public void onWrite(TopicId topic, Kind kind, String clientId, String address, long nowNanos) {
    String id = clientId.substring(0, Math.min(MAX_CLIENT_CHARS, clientId.length()));
    int fresh = 0;
    for (Writer known : byTopic.getOrDefault(topic, List.of())) {
      if (nowNanos - known.seenNanos < REFRESH_NANOS) {
        fresh++;
        if (fresh == MAX_PER_TOPIC || known.is(kind, id, address)) {
          return;
        }
      }
    }
    byTopic.merge(
        topic,
        List.of(new Writer(kind, id, address, nowNanos)),
        (known, latest) ->
            Stream.concat(
                    latest.stream(), known.stream().filter(each -> !each.is(kind, id, address)))
                .limit(MAX_PER_TOPIC)
                .toList());
  }

  /** Forgets the topics without recent writers. */
  public void expire(long nowNanos) {
    byTopic.values().removeIf(writers -> nowNanos - writers.get(0).seenNanos > REMEMBERED_NANOS);
  }

  /** The recent writers of a topic, for people. */
  public List<String> describe(TopicId topic, long nowNanos) {
    List<String> recent =
        byTopic.getOrDefault(topic, List.of()).stream()
            .filter(each -> nowNanos - each.seenNanos <= REMEMBERED_NANOS)
            .map(Writer::describe)
            .toList();
    return recent.size() < MAX_PER_TOPIC
        ? recent
        : Stream.concat(recent.stream(), Stream.of("possibly more producers")).toList();
  }
}
