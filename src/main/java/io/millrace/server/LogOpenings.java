package io.millrace.server;

import io.millrace.log.LogTask;
import io.millrace.model.TopicPartition;
import io.millrace.server.StartWait.Activity;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The logs that are being opened, as the progress of a start. Checking one large log can take an
 * hour, so the processor time of the opening threads counts too: a thread that hangs on its disk
 * uses none.
 *
 * <p>Threading: safe from any thread.
 */
final class LogOpenings {
  private final Map<Thread, TopicPartition> running = new LinkedHashMap<>();
  private long finished;

  /** The task that opens this log, counted while it runs. */
  <T> LogTask<T> counted(TopicPartition name, LogTask<T> opening) {
    return () -> {
      onBegin(name);
      try {
        return opening.run();
      } finally {
        onEnd();
      }
    };
  }

  private synchronized void onBegin(TopicPartition name) {
    running.put(Thread.currentThread(), name);
  }

  private synchronized void onEnd() {
    running.remove(Thread.currentThread());
    finished++;
  }

  synchronized long finished() {
    return finished;
  }

  /** Empty if no log is being opened. */
  synchronized Optional<Activity> activity() {
    long cpuNanos =
        running.keySet().stream()
            .mapToLong(
                thread -> ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId()))
            .sum();
    return running.values().stream()
        .findFirst()
        .map(oldest -> "opening the log of %s (%d logs are done)".formatted(oldest, finished))
        .map(what -> new Activity(what, finished + cpuNanos, false));
  }
}
