package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.feed.Interest;
import io.millrace.model.TopicId;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The topics for which a stream has told the node's feeds what it needs. It does so before it looks
 * up its start, so that a leader's sieve usually has its keys by then.
 *
 * <p>Threading: its session's.
 */
final class StreamInterests {
  private final RecordStream stream;
  private Map<TopicId, OfTopic> topics = Map.of();

  private static final class OfTopic {
    private final Interest interest;

    /** Those of a key reader, from when it first follows a scan. */
    private KeyReaders.@Nullable Topic readers;

    private QueryIndex.@Nullable Member member;

    OfTopic(Interest interest) {
      this.interest = interest;
    }

    void close() {
      if (member != null && readers != null) {
        member.leave();
        readers.release();
      }
      interest.close();
    }
  }

  StreamInterests(RecordStream stream) {
    this.stream = stream;
  }

  /** The interest in a cursor's topic, which is announced if it is new. */
  Interest of(StreamCursor cursor) {
    return topicOf(cursor).interest;
  }

  private OfTopic topicOf(StreamCursor cursor) {
    TopicId id = cursor.partition.topicId();
    OfTopic known = topics.get(id);
    if (known != null) {
      return known;
    }
    StreamFilter filter = stream.filter();
    OfTopic added =
        new OfTopic(
            stream
                .shared()
                .feeds
                .announce(
                    id,
                    cursor.topic,
                    stream.session().isolation(),
                    filter == null ? null : filter.query(),
                    filter == null ? null : filter.shared.keys,
                    filter != null && filter.isLiveView()));
    if (topics.isEmpty()) {
      topics = Map.of(id, added); // It takes a fifth of the memory.
    } else {
      topics = topics.size() == 1 ? new HashMap<>(topics) : topics;
      topics.put(id, added);
    }
    stream.session().streams().countAtNextSweep();
    return added;
  }

  /** Adds the stream to the key readers of a cursor's topic, unless it is among them. */
  void joinKeyReaders(StreamFilter filter, StreamCursor cursor) {
    OfTopic topic = topicOf(cursor);
    if (topic.readers == null) {
      topic.readers =
          stream
              .shared()
              .keyReaders
              .acquire(cursor.partition.topicId(), stream.session().isolation());
      topic.member = topic.readers.index.add(filter, false);
    }
  }

  /** Tells a filter of the work that was done for it in all partitions. */
  void settle(StreamFilter filter) {
    for (OfTopic topic : topics.values()) {
      filter.onWorked(0, topic.interest.takeNanos());
      if (topic.member != null) {
        topic.member.settle();
      }
    }
  }

  /** Withdraws the interests in the topics for which the stream has no cursor. */
  void keepOnly(Collection<StreamCursor> cursors) {
    Set<TopicId> read =
        cursors.stream().map(cursor -> cursor.partition.topicId()).collect(Collectors.toSet());
    Map<TopicId, OfTopic> before = topics;
    topics = new HashMap<>(before);
    topics.keySet().retainAll(read);
    before.forEach(
        (id, topic) -> {
          if (!read.contains(id)) {
            topic.close();
          }
        });
  }

  int size() {
    return topics.size();
  }
}
