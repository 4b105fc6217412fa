package io.millrace.diagnosis;

import io.millrace.model.TopicId;
import io.millrace.model.config.AutomaticIdWindow;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

  /** A writer is remembered that much longer, and a split may follow a pause of just the window. */
  private static final long IDS_REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** For each risk, so that many writers with one do not hide a writer with another. */
  private static final int MAX_PER_TOPIC = 10;

  private record Writer(String clientId, String address, long seenNanos) {
    boolean is(String otherId, String otherAddress) {
      return clientId.equals(otherId) && address.equals(otherAddress);
    }
  }

  /** The lists are immutable, not empty, and have the latest writer first. */
  private final Map<SplitRisk, Map<TopicId, List<Writer>>> byRisk = new EnumMap<>(SplitRisk.class);

  public UnfencedWriters() {
    for (SplitRisk risk : SplitRisk.values()) {
      byRisk.put(risk, new ConcurrentHashMap<>());
    }
  }

  /** Notes a write. */
  public void onWrite(
      TopicId topic, SplitRisk risk, String clientId, String address, long nowNanos) {
    Map<TopicId, List<Writer>> byTopic = Objects.requireNonNull(byRisk.get(risk));
    String id = SplitRisk.shortened(clientId);
    int fresh = 0;
    for (Writer known : byTopic.getOrDefault(topic, List.of())) {
      if (nowNanos - known.seenNanos < refreshNanos(risk)) {
        fresh++;
        if (fresh == MAX_PER_TOPIC || known.is(id, address)) {
          return;
        }
      }
    }
    byTopic.merge(
        topic,
        List.of(new Writer(id, address, nowNanos)),
        (known, latest) ->
            Stream.concat(latest.stream(), known.stream().filter(each -> !each.is(id, address)))
                .limit(MAX_PER_TOPIC)
                .toList());
  }

  /** Forgets the topics without recent writers. */
  public void expire(long nowNanos) {
    byRisk.forEach(
        (risk, byTopic) ->
            byTopic.values().removeIf(writers -> !isRecent(writers.getFirst(), risk, nowNanos)));
  }

  private static boolean isRecent(Writer writer, SplitRisk risk, long nowNanos) {
    long rememberedNanos =
        risk == SplitRisk.MESSAGE_IDS
            ? TimeUnit.MILLISECONDS.toNanos(AutomaticIdWindow.WINDOW_MS)
            : TimeUnit.MINUTES.toNanos(REMEMBERED_MINUTES);
    return nowNanos - writer.seenNanos <= rememberedNanos + refreshNanos(risk);
  }

  private static long refreshNanos(SplitRisk risk) {
    return risk == SplitRisk.MESSAGE_IDS ? IDS_REFRESH_NANOS : REFRESH_NANOS;
  }

  /** The recent writers of a topic. */
  public List<SplitRisk.Client> describe(TopicId topic, long nowNanos) {
    List<SplitRisk.Client> all = new ArrayList<>();
    byRisk.forEach(
        (risk, byTopic) -> {
          List<String> recent =
              byTopic.getOrDefault(topic, List.of()).stream()
                  .filter(each -> isRecent(each, risk, nowNanos))
                  .map(each -> risk.describe(each.clientId, each.address))
                  .toList();
          recent.stream().distinct().forEach(text -> all.add(new SplitRisk.Client(risk, text)));
          if (recent.size() == MAX_PER_TOPIC) {
            all.add(new SplitRisk.Client(risk, "possibly more producers"));
          }
        });
    return all;
  }
}
