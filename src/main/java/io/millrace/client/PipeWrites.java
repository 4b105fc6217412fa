package io.millrace.client;

import io.millrace.model.TopicPartition;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The writes of a consumer's pipe that have not succeeded. No commit or position passes them.
 *
 * <p>Threading: any.
 */
final class PipeWrites {
  private final Map<Key, Set<Write>> open = new HashMap<>();
  private final SplitAncestry ancestry;

  /**
   * The first offset of each child that was written while an ancestor's earlier write was open. If
   * that one fails, the child is repeated after it.
   */
  private final Map<TopicPartition, Long> provisional = new HashMap<>();

  PipeWrites(SplitAncestry ancestry) {
    this.ancestry = ancestry;
  }

  /** A partition, without the check of its name that a {@link TopicPartition} makes. */
  private record Key(String topic, int partition) {
    static Key of(TopicPartition name) {
      return new Key(name.topic().value(), name.partition());
    }
  }

  /** One write; a record that is delivered again has another. */
  static final class Write {
    private final Set<Write> ofPartition;
    private final long offset;
    private boolean hasFailed;

    private Write(Set<Write> ofPartition, long offset) {
      this.ofPartition = ofPartition;
      this.offset = offset;
    }
  }

  /** Keeps commits before an offset, as a failed write does. */
  synchronized void fail(String topic, int partition, long offset) {
    end(begin(topic, partition, offset), false);
  }

  synchronized Write begin(String topic, int partition, long offset) {
    Set<Write> writes =
        open.computeIfAbsent(new Key(topic, partition), key -> new LinkedHashSet<>());
    Write write = new Write(writes, offset);
    writes.add(write);
    if (!ancestry.isEmpty()) {
      TopicPartition name = TopicPartition.of(topic, partition);
      if (ancestry.waits(name, this::oldestOffset)) {
        provisional.putIfAbsent(name, offset);
      } else {
        provisional.remove(name);
      }
    }
    return write;
  }

  private long oldestOffset(TopicPartition partition) {
    Set<Write> writes = of(partition);
    return writes.isEmpty() ? SplitAncestry.NO_RECORD : writes.iterator().next().offset;
  }

  synchronized void end(Write write, boolean hasSucceeded) {
    write.hasFailed = !hasSucceeded;
    if (hasSucceeded) {
      write.ofPartition.remove(write);
    }
  }

  private Set<Write> of(TopicPartition partition) {
    return open.getOrDefault(Key.of(partition), Set.of());
  }

  /**
   * The lowest offset that is not written, or may be written again; Long.MAX_VALUE if there is
   * none.
   */
  synchronized long unfinishedOffset(TopicPartition partition) {
    if (!ancestry.waits(partition, this::oldestOffset)) {
      provisional.remove(partition);
    }
    return of(partition).stream()
        .mapToLong(write -> write.offset)
        .reduce(provisional.getOrDefault(partition, Long.MAX_VALUE), Math::min);
  }

  synchronized boolean isWriting(TopicPartition partition) {
    return of(partition).stream().anyMatch(write -> !write.hasFailed);
  }

  synchronized boolean hasFailed(TopicPartition partition) {
    return of(partition).stream().anyMatch(write -> write.hasFailed);
  }

  synchronized void forgetAll() {
    open.clear();
    provisional.clear();
  }

  /** Forgets the writes of a partition whose position an assignment or a seek has set. */
  synchronized void forget(TopicPartition partition) {
    open.remove(Key.of(partition));
    provisional.remove(partition);
  }
}
