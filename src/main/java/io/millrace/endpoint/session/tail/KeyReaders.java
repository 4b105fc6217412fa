package io.millrace.endpoint.session.tail;

import io.millrace.model.Isolation;
import io.millrace.model.TopicId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The indexes of one event loop's key readers: filtered streams that want only certain keys or
 * prefixes, and are no tables. Each is in one index for a whole topic, since a key may be in any
 * partition.
 *
 * <p>Threading: its loop's event loop.
 */
final class KeyReaders {
  private final Map<Key, Topic> topics = new HashMap<>();

  private record Key(TopicId topic, Isolation isolation) {}

  /** The key readers of one topic and isolation level. */
  final class Topic {
    final QueryIndex index = new QueryIndex(true);

    private final Key key;
    private List<FoldableCursors.@Nullable Slot> lastSlots = List.of();
    private int users;

    private Topic(Key key) {
      this.key = key;
    }

    /** The same slots, as one list for the streams that are folded at the same positions. */
    List<FoldableCursors.@Nullable Slot> share(List<FoldableCursors.@Nullable Slot> slots) {
      lastSlots = slots.equals(lastSlots) ? lastSlots : slots;
      return lastSlots;
    }

    void release() {
      if (--users == 0) {
        topics.remove(key);
      }
    }
  }

  /** The key readers of a topic, which the caller has to release. */
  Topic acquire(TopicId topic, Isolation isolation) {
    Topic readers = topics.computeIfAbsent(new Key(topic, isolation), Topic::new);
    readers.users++;
    return readers;
  }
}
