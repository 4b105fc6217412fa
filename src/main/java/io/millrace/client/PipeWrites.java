package io.millrace.client;

import io.millrace.model.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The writes of a consumer's pipe that have not succeeded. No commit or position passes them.
 *
 * <p>Threading: any.
 */
final class PipeWrites {
  private final Map<Key, Set<Write>> open = new HashMap<>();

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
    Set<Write> writes = open.computeIfAbsent(new Key(topic, partition), key -> new HashSet<>());
    Write write = new Write(writes, offset);
    writes.add(write);
    return write;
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

  /** The lowest offset that is not written; Long.MAX_VALUE if there is none. */
  synchronized long unfinishedOffset(TopicPartition partition) {
    return of(partition).stream().mapToLong(write -> write.offset).min().orElse(Long.MAX_VALUE);
  }

  synchronized boolean isWriting(TopicPartition partition) {
    return of(partition).stream().anyMatch(write -> !write.hasFailed);
  }

  synchronized boolean hasFailed(TopicPartition partition) {
    return of(partition).stream().anyMatch(write -> write.hasFailed);
  }

  synchronized void forgetAll() {
    open.clear();
  }

  /** Forgets the writes of a partition whose position an assignment or a seek has set. */
  synchronized void forget(TopicPartition partition) {
    open.remove(Key.of(partition));
  }
}
