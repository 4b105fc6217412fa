package io.millrace.verticle.link;

import io.millrace.link.Source;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicName;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The groups that still read at a link's source. What they commit after a promotion is not copied,
 * so they would read it again here.
 *
 * <p>Threading: the verticle's context.
 */
final class SourceReaders {
  private final TimeSource time;
  private Map<Reader, Progress> readers = Map.of();

  private record Reader(String group, TopicName topic) {}

  private record Progress(Set<OffsetCommit> offsets, long sinceNanos) {}

  SourceReaders(TimeSource time) {
    this.time = time;
  }

  void onRead(Source.Groups groups, Source.Queues queues) {
    Map<String, List<OffsetCommit>> active = new HashMap<>(groups.offsets());
    active.keySet().retainAll(groups.active());
    queues
        .queues()
        .forEach(
            (name, queue) -> {
              if (queue.isActive()) {
                active.put(
                    name,
                    queue.startOffsets().entrySet().stream()
                        .map(each -> new OffsetCommit(each.getKey(), each.getValue(), -1, ""))
                        .toList());
              }
            });
    Map<Reader, Progress> next = new HashMap<>();
    for (String group : active.keySet()) {
      active.getOrDefault(group, List.of()).stream()
          .collect(
              Collectors.groupingBy(
                  offset -> new Reader(group, offset.partition().topic()), Collectors.toSet()))
          .forEach(
              (reader, offsets) -> {
                Progress last = readers.get(reader);
                boolean stands = last != null && last.offsets().equals(offsets);
                next.put(reader, stands ? last : new Progress(offsets, time.monotonicNanos()));
              });
    }
    readers = next;
  }

  /** A group with members whose offsets in a topic of the source have not stood still so long. */
  Optional<String> of(TopicName topic, long quietMs) {
    long sinceNanos = time.monotonicNanos() - TimeUnit.MILLISECONDS.toNanos(quietMs);
    return readers.entrySet().stream()
        .filter(each -> each.getKey().topic().equals(topic))
        .filter(each -> each.getValue().sinceNanos() - sinceNanos > 0)
        .map(each -> each.getKey().group())
        .min(Comparator.naturalOrder());
  }
}
