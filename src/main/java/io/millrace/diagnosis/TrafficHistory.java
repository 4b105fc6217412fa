package io.millrace.diagnosis;

import io.millrace.diagnosis.History.Series;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;

/**
 * The rates at which this node has written and read records in the last hour: of all topics
 * together in steps of 20 s, and of each topic in steps of a minute. They are made from samples of
 * what is counted of each topic.
 *
 * <p>Threading: thread-safe.
 */
public final class TrafficHistory {
  /** The seconds between two samples. */
  public static final int SAMPLE_SECONDS = 20;

  private static final int TOPIC_SECONDS = 60;

  static final int BUSY_MINUTES = 3;
  static final int BUSY_RECORDS_PER_SECOND = 10_000;
  static final int BUSY_BYTES_PER_SECOND = 10_000_000;

  private final History ofNode = new History(SAMPLE_SECONDS);
  private final History ofTopics = new History(TOPIC_SECONDS);
  private Sample last = new Sample(0, Map.of());
  private Sample lastOfTopics = last;
  private Map<String, Integer> busyMinutes = Map.of();

  /** What was counted of a topic by now. */
  public record Counts(long recordsWritten, long recordsRead, long bytesWritten, long bytesRead) {
    private static final Counts NOTHING = new Counts(0, 0, 0, 0);

    private Counts plus(Counts more) {
      return new Counts(
          recordsWritten + more.recordsWritten,
          recordsRead + more.recordsRead,
          bytesWritten + more.bytesWritten,
          bytesRead + more.bytesRead);
    }

    /** How much they have grown; nothing if they began anew. */
    private Counts since(Counts before) {
      return new Counts(
          Math.max(0, recordsWritten - before.recordsWritten),
          Math.max(0, recordsRead - before.recordsRead),
          Math.max(0, bytesWritten - before.bytesWritten),
          Math.max(0, bytesRead - before.bytesRead));
    }
  }

  private record Sample(long atMs, Map<String, Counts> byTopic) {
    private Counts grownSince(Sample before, String topic) {
      return byTopic
          .getOrDefault(topic, Counts.NOTHING)
          .since(before.byTopic.getOrDefault(topic, Counts.NOTHING));
    }

    private double secondsSince(Sample before) {
      return (atMs - before.atMs) / 1_000.0;
    }
  }

  /** Adds a sample of the counts of each topic. */
  public synchronized void add(long nowMs, Map<String, Counts> byTopic) {
    Sample now = new Sample(nowMs, byTopic);
    Sample before = last;
    last = now;
    if (before.atMs() == 0 || nowMs <= before.atMs()) {
      lastOfTopics = now; // The first one, or the clock was set back.
      return;
    }
    double seconds = now.secondsSince(before);
    Counts all =
        byTopic.keySet().stream()
            .map(topic -> now.grownSince(before, topic))
            .reduce(Counts.NOTHING, Counts::plus);
    ofNode.add(
        nowMs,
        Map.of(
            new Series("records", "written"), all.recordsWritten() / seconds,
            new Series("records", "read"), all.recordsRead() / seconds,
            new Series("bytes", "written"), all.bytesWritten() / seconds,
            new Series("bytes", "read"), all.bytesRead() / seconds));
    long minute = TimeUnit.MILLISECONDS.toMinutes(nowMs);
    if (minute > TimeUnit.MILLISECONDS.toMinutes(lastOfTopics.atMs())) {
      addTopics(now);
      lastOfTopics = now;
    }
  }

  private void addTopics(Sample now) {
    double seconds = now.secondsSince(lastOfTopics);
    Map<Series, Double> rates = new HashMap<>();
    Map<String, Integer> busy = new HashMap<>();
    for (String topic : now.byTopic().keySet()) {
      Counts grown = now.grownSince(lastOfTopics, topic);
      rates.put(new Series("topic:" + topic, "written"), grown.recordsWritten() / seconds);
      rates.put(new Series("topic:" + topic, "read"), grown.recordsRead() / seconds);
      if (grown.recordsWritten() / seconds >= BUSY_RECORDS_PER_SECOND
          || grown.bytesWritten() / seconds >= BUSY_BYTES_PER_SECOND) {
        busy.put(topic, busyMinutes.getOrDefault(topic, 0) + 1);
      }
    }
    ofTopics.add(now.atMs(), rates);
    busyMinutes = busy;
  }

  /** The topics with a high write rate in each of the last minutes, by name. */
  public synchronized List<String> busyTopics() {
    return busyMinutes.entrySet().stream()
        .filter(each -> each.getValue() >= BUSY_MINUTES)
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  /**
   * The rates by label and time, as {@link History#of} returns them.
   *
   * @param of {@code records}, {@code bytes} or {@code topic:T}
   */
  public Map<String, SortedMap<Long, Double>> of(String of) {
    return (of.startsWith("topic:") ? ofTopics : ofNode).of(of);
  }
}
