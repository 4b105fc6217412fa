package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.model.TimeSource;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.system.ShellCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The record of the keys that lookups have lately found in several partitions. A key is named by
 * one of its records, since whoever may describe a topic may not read its keys.
 *
 * <p>Threading: thread-safe.
 */
public final class SplitKeys {
  private static final int MAX_KEYS = 1_000;
  private static final int SHOWN_KEYS = 5;
  private static final long REMEMBERED_MS = TimeUnit.MINUTES.toMillis(10);

  private record Split(
      RecordOffset record, List<Integer> partitions, boolean isMoved, long firstMs, long seenMs) {
    String topic() {
      return record.partition().topic().value();
    }
  }

  private final TimeSource time;
  private final Map<RecordOffset, Split> splits = new LinkedHashMap<>(16, 0.75f, true);

  SplitKeys(TimeSource time) {
    this.time = time;
  }

  /** A lookup has failed, because these partitions hold the key of this record. */
  public synchronized void onLookup(
      RecordOffset record, List<Integer> partitions, TopicSplits ofTopic) {
    boolean isMoved =
        partitions.stream()
            .flatMap(each -> ofTopic.ancestorsOf(each).stream())
            .anyMatch(ancestor -> partitions.contains(ancestor.partition()));
    long nowMs = time.wallClockMs();
    Split before = splits.get(record);
    long firstMs = before == null ? nowMs : before.firstMs();
    splits.put(record, new Split(record, List.copyOf(partitions), isMoved, firstMs, nowMs));
    if (splits.size() > MAX_KEYS) {
      splits.remove(splits.keySet().iterator().next());
    }
  }

  /** One problem for each topic. */
  synchronized List<Problem> problems() {
    splits.values().removeIf(split -> time.wallClockMs() - split.seenMs() > REMEMBERED_MS);
    return splits.values().stream().collect(Collectors.groupingBy(Split::topic)).values().stream()
        .map(SplitKeys::problem)
        .toList();
  }

  private static Problem problem(List<Split> ofTopic) {
    List<Evidence> evidence = new ArrayList<>();
    for (Split split : ofTopic.subList(Math.max(0, ofTopic.size() - SHOWN_KEYS), ofTopic.size())) {
      RecordOffset at = split.record();
      evidence.add(
          new Evidence(
              "key of %s@%s".formatted(at.partition(), at.offset()),
              "in partitions " + split.partitions(),
              Optional.of(at)));
    }
    Split last = ofTopic.get(ofTopic.size() - 1);
    return new Problem(
        Problem.Kind.SPLIT_KEYS,
        List.of("topic " + last.topic()),
        ofTopic.stream().mapToLong(Split::firstMs).min().orElseThrow(),
        "Topic %s has keys in several partitions, so their lookups fail and tables repeat them."
            .formatted(last.topic()),
        last.isMoved()
            ? "The topic was split before it had a key index, so keys that moved have records in both parent and child."
            : "Its producers use different partitioners, or partitions were added.",
        evidence,
        last.isMoved()
            ? "Stop the writers, and copy the records to a new topic with a key index: 'millrace consume --format json' into 'millrace produce --input records'. Until then, name the child's partition in a lookup: it has the later record."
            : "Give all producers the same partitioner. Then delete each such key in the partitions where it"
                + " does not belong, with a null value that names the partition.",
        ShellCommand.of("millrace consume", last.topic())
            + " --partition %s --from %s --max 1"
                .formatted(last.record().partition().partition(), last.record().offset()),
        List.of(Resource.topic(last.topic())));
  }
}
