package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.duration;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.config.TopicSettings.TimestampType;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.system.ShellCommand;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The record of the topics that lately got records which were already older than their retention.
 * Such records are acknowledged, and can be deleted at the next retention check.
 *
 * <p>Threading: thread-safe.
 */
public final class ExpiredWrites {
  /** Younger records are not compared with the settings, so that live writes cost nothing. */
  private static final long MIN_AGE_MS = TimeUnit.MINUTES.toMillis(1);

  /**
   * The name of the evidence that has the age from which the topic deletes; {@code produce} reads
   * it.
   */
  private static final String RETENTION_MS = "retention in ms";

  private static final Logger LOG = LoggerFactory.getLogger(ExpiredWrites.class);
  private static final int MAX_TOPICS = 100;
  private static final int MAX_CLIENT_CHARS = 100;
  private static final int MAX_LINES_PER_MINUTE = 10;

  /** Missing records are noticed long after they were written. */
  private static final long REMEMBERED_MS = TimeUnit.DAYS.toMillis(1);

  /** Timestamps from 2001 to 2286 in seconds, which are in 1970 as milliseconds. */
  private static final long MIN_SECONDS = 1_000_000_000L;

  private static final long MAX_SECONDS = 10 * MIN_SECONDS;

  /** The last such write to a topic, and the number of all. */
  private record Writes(
      String client, String address, long timestampMs, long firstMs, long lastMs, long count) {}

  private final TimeSource time;
  private final Map<TopicId, Writes> byTopic = new LinkedHashMap<>(16, 0.75f, true);
  private final List<TopicId> loggedThisMinute = new ArrayList<>();
  private long minute;

  ExpiredWrites(TimeSource time) {
    this.time = time;
  }

  /** Whether a timestamp is old enough for {@link #onWrite}; -1 stands for none. */
  public static boolean isOld(long timestampMs, long nowMs) {
    return timestampMs >= 0 && nowMs - timestampMs > MIN_AGE_MS;
  }

  /**
   * Notes a write if the topic takes its records, and they have expired.
   *
   * @param settings those in force for the topic
   * @param newestMs the timestamp of its newest record, which {@link #isOld}
   */
  public void onWrite(
      String clientId, String address, TopicImage topic, SettingValues settings, long newestMs) {
    long nowMs = time.wallClockMs();
    if (topic.readOnlyMirror().isPresent() || !hasExpired(settings, nowMs - newestMs)) {
      return;
    }
    String client =
        Refusals.printable(clientId.substring(0, Math.min(MAX_CLIENT_CHARS, clientId.length())));
    Writes write = new Writes(client, Refusals.host(address), newestMs, nowMs, nowMs, 1);
    if (add(topic.id(), write)) {
      LOG.warn(
          "records arrive already expired, so retention can delete them at its next check:"
              + " topic={} client={} address={} timestamp={} retentionMs={}",
          topic.name(),
          client,
          write.address(),
          Instant.ofEpochMilli(newestMs),
          TopicSettings.queueRetentionMs(settings));
    }
  }

  private static boolean hasExpired(SettingValues settings, long ageMs) {
    long keptMs = TopicSettings.queueRetentionMs(settings);
    return keptMs >= 0
        && !TopicSettings.agesFromAppend(settings)
        && ageMs > keptMs
        && ageMs <= settings.get(TopicSettings.MESSAGE_TIMESTAMP_BEFORE_MAX_MS)
        && settings.get(TopicSettings.MESSAGE_TIMESTAMP_TYPE) != TimestampType.LOG_APPEND_TIME;
  }

  /** Returns whether the write is due for the log, which has a topic once a minute. */
  private synchronized boolean add(TopicId topic, Writes write) {
    byTopic.merge(
        topic,
        write,
        (old, last) ->
            new Writes(
                last.client,
                last.address,
                last.timestampMs,
                old.firstMs,
                last.lastMs,
                old.count + 1));
    if (byTopic.size() > MAX_TOPICS) {
      byTopic.remove(byTopic.keySet().iterator().next());
    }
    long now = TimeUnit.NANOSECONDS.toMinutes(time.monotonicNanos());
    if (now != minute) {
      minute = now;
      loggedThisMinute.clear();
    }
    return loggedThisMinute.size() < MAX_LINES_PER_MINUTE
        && !loggedThisMinute.contains(topic)
        && loggedThisMinute.add(topic);
  }

  /** The problems of the last day, but for topics that were deleted or would now keep the write. */
  public synchronized List<Problem> problems(ClusterImage image, NodeSettings nodeSettings) {
    long nowMs = time.wallClockMs();
    byTopic.values().removeIf(writes -> nowMs - writes.lastMs > REMEMBERED_MS);
    List<Problem> problems = new ArrayList<>();
    byTopic.forEach(
        (id, writes) -> {
          Optional<TopicImage> topic = image.topic(id);
          if (topic.isPresent()) {
            SettingValues settings = nodeSettings.ofTopic(topic.get());
            if (hasExpired(settings, writes.lastMs - writes.timestampMs)) {
              long keptMs = TopicSettings.queueRetentionMs(settings);
              problems.add(problem(topic.get().name().value(), writes, keptMs, nowMs));
            }
          }
        });
    return problems;
  }

  private static Problem problem(String topic, Writes writes, long keptMs, long nowMs) {
    String client = writes.client.isEmpty() ? writes.address : writes.client;
    boolean isInSeconds = writes.timestampMs >= MIN_SECONDS && writes.timestampMs < MAX_SECONDS;
    return new Problem(
        Problem.Kind.RECORDS_EXPIRED,
        List.of("topic " + topic, "client " + client, "client " + writes.address),
        writes.firstMs,
        "Topic %s got records from client %s that had already expired, so retention can delete them at its next check."
            .formatted(topic, client),
        "Their timestamp is %s, and the topic keeps records for %s."
            .formatted(Instant.ofEpochMilli(writes.timestampMs), duration(keptMs)),
        List.of(
            new Evidence("timestampMs", String.valueOf(writes.timestampMs)),
            new Evidence(RETENTION_MS, String.valueOf(keptMs)),
            new Evidence("address", writes.address),
            new Evidence("writes", String.valueOf(writes.count)),
            new Evidence("last", duration(nowMs - writes.lastMs) + " ago")),
        (isInSeconds
                ? "The timestamp seems to be in seconds: send milliseconds."
                : "To keep old records, raise retention.ms before you write them. If they are new, the producer's clock or the broker's is wrong: the broker's shows %s."
                    .formatted(Instant.ofEpochMilli(nowMs)))
            + " 'millrace topic restore' brings deleted records back while they are in the trash.",
        ShellCommand.of("millrace topic describe", topic),
        List.of(Resource.topic(topic)));
  }
}
