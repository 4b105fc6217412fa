package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.model.TimeSource;
import io.millrace.model.system.ShellCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The record of the topics that lately got an {@code Idempotency-Key} without having a window.
 *
 * <p>Threading: thread-safe.
 */
public final class UncheckedIds {
  private static final int MAX_TOPICS = 100;
  private static final long REMEMBERED_MS = TimeUnit.MINUTES.toMillis(10);

  private record Writes(long firstMs, long lastMs, long count) {
    Writes plus(Writes later) {
      return new Writes(firstMs, later.lastMs, count + later.count);
    }
  }

  private final TimeSource time;
  private final Map<String, Writes> byTopic = new LinkedHashMap<>(16, 0.75f, true);

  UncheckedIds(TimeSource time) {
    this.time = time;
  }

  public synchronized void onWrite(String topic) {
    long nowMs = time.wallClockMs();
    byTopic.merge(topic, new Writes(nowMs, nowMs, 1), Writes::plus);
    if (byTopic.size() > MAX_TOPICS) {
      byTopic.remove(byTopic.keySet().iterator().next());
    }
  }

  /** The topics that got such a write in the last minutes. */
  synchronized List<String> topics() {
    byTopic.values().removeIf(writes -> time.wallClockMs() - writes.lastMs > REMEMBERED_MS);
    return List.copyOf(byTopic.keySet());
  }

  synchronized Problem problem(String topic) {
    Writes writes = byTopic.getOrDefault(topic, new Writes(Problem.SINCE_SEEN, 0, 0));
    return new Problem(
        Problem.Kind.MESSAGE_IDS_UNCHECKED,
        List.of("topic " + topic),
        writes.firstMs,
        "Topic %s does not check the Idempotency-Key of its writes, so a retry is stored again."
            .formatted(topic),
        "Its message.id.window.ms is 0.",
        List.of(new Evidence("requests", String.valueOf(writes.count))),
        "Set a window that is longer than the senders retry.",
        ShellCommand.of("millrace topic alter", topic) + " --config message.id.window.ms=5m",
        List.of(Resource.topic(topic)));
  }
}
