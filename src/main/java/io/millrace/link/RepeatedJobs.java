package io.millrace.link;

import io.millrace.model.TopicPartition;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The count of the finished jobs that a queue's copy runs again. Kafka's protocol has a queue's
 * first unfinished offset and its lag, but not the finished ranges. With a start of 10, a log end
 * of 211 and a lag of 1, there are 200 such jobs. Offsets without a job, such as transaction
 * markers, count too.
 *
 * @param logStarts at the source; 0 where absent
 * @param logEnds read before the lags, so that a new record does not count as finished
 */
public record RepeatedJobs(Map<TopicPartition, Long> logStarts, Map<TopicPartition, Long> logEnds) {

  /** The queues with such jobs, each with a phrase that says what its copy lacks. */
  public Map<String, String> warnings(Source.Queues queues) {
    Map<String, String> all = new TreeMap<>();
    queues.queues().forEach((name, queue) -> warning(queue).ifPresent(text -> all.put(name, text)));
    return all;
  }

  Optional<String> warning(Source.Queue queue) {
    long jobs = 0;
    for (Map.Entry<TopicPartition, Long> lag : queue.lags().entrySet()) {
      TopicPartition partition = lag.getKey();
      long start =
          Math.max(
              queue.startOffsets().getOrDefault(partition, 0L),
              logStarts.getOrDefault(partition, 0L));
      long offsets = Math.max(0, logEnds.getOrDefault(partition, 0L) - start);
      jobs += Math.max(0, offsets - lag.getValue());
    }
    return jobs == 0
        ? Optional.empty()
        : Optional.of(
            "its progress after the first unfinished job, so about %s finished %s will run again here"
                .formatted(jobs, jobs == 1 ? "job" : "jobs"));
  }
}
