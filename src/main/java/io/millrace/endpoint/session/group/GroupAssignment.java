package io.millrace.endpoint.session.group;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.access.Operation;
import io.millrace.model.group.TopicPartitions;
import io.millrace.model.image.TopicImage;
import io.vertx.core.AsyncResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The partitions of one group member: starts reading those that the coordinator assigns and revokes
 * those that it takes away.
 *
 * <pre>
 *   assigned -- start found --> READING -- no longer assigned --> REVOKED -- released --> removed
 *   any -- membership lost --> removed
 * </pre>
 *
 * <p>Invariant: each partition is in one of {@code starting}, {@code reading} and {@code revoked}
 * at most, and nothing is delivered of one that is not in {@code reading}.
 *
 * <p>Threading: its session's.
 */
final class GroupAssignment {
  private static final int RETRY_MS = 200;
  private static final int TOLD_AFTER = 10;

  private final SessionLoop loop;
  private final ClientAccess access;
  private final GroupStartResolver starts;
  private final GroupStream stream;
  private final Set<PartitionId> wanted = new LinkedHashSet<>();
  private final Map<PartitionId, StreamCursor> starting = new LinkedHashMap<>();
  private final Map<PartitionId, StreamCursor> reading = new LinkedHashMap<>();
  private final Map<PartitionId, StreamCursor> revoked = new LinkedHashMap<>();
  private boolean closed;
  private int failures;

  GroupAssignment(
      SessionLoop loop, ClientAccess access, GroupStartResolver starts, GroupStream stream) {
    this.loop = loop;
    this.access = access;
    this.starts = starts;
    this.stream = stream;
  }

  /** Sets the newest assignment from the coordinator. */
  void want(List<TopicPartitions> assignment) {
    wanted.clear();
    for (TopicPartitions ofTopic : assignment) {
      ofTopic.partitions().forEach(p -> wanted.add(new PartitionId(ofTopic.topicId(), p)));
    }
    reconcile();
  }

  /** Starts reading newly assigned partitions and revokes those that are no longer assigned. */
  void reconcile() {
    if (!closed) {
      orFail(this::adjust);
    }
  }

  /**
   * Ends the member if a step throws. Futures and timers would only log that, and the member would
   * keep partitions that nobody reads.
   */
  private void orFail(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      stream.onRefused(StreamException.of(e));
    }
  }

  private void adjust() {
    boolean freed = starting.keySet().retainAll(wanted);
    List<StreamCursor> toRevoke =
        reading.values().stream().filter(c -> !wanted.contains(c.partition())).toList();
    if (!toRevoke.isEmpty()) {
      toRevoke.forEach(cursor -> revoked.put(cursor.partition(), cursor));
      reading.keySet().retainAll(wanted);
      stream.stop(toRevoke);
    }
    List<StreamCursor> added = new ArrayList<>();
    for (PartitionId partition : wanted) {
      boolean isNew =
          !starting.containsKey(partition)
              && !reading.containsKey(partition)
              && !revoked.containsKey(partition);
      // A topic that this node does not know yet arrives with a later image.
      TopicImage topic = access.topic(Operation.READ, partition.topicId());
      if (isNew
          && topic != null
          && topic.hasPartition(partition.partition())
          && !awaitsAncestor(partition, added)) {
        StreamCursor cursor = new StreamCursor(partition, topic.name(), 0);
        starting.put(partition, cursor);
        added.add(cursor);
      }
    }
    if (!added.isEmpty()) {
      find(added);
    }
    if (freed) {
      stream.onFreed();
    }
  }

  /** True if the stream would get a child before its ancestor, and so could not order the two. */
  private boolean awaitsAncestor(PartitionId child, List<StreamCursor> together) {
    return loop.image().ancestorsOf(child).stream()
        .map(each -> child.sibling(each.partition()))
        .anyMatch(
            ancestor ->
                wanted.contains(ancestor)
                    && !reading.containsKey(ancestor)
                    && !together.contains(starting.get(ancestor)));
  }

  private void find(List<StreamCursor> cursors) {
    orFail(() -> starts.find(cursors).onComplete(found -> orFail(() -> onFound(cursors, found))));
  }

  private void onFound(List<StreamCursor> cursors, AsyncResult<GroupStartResolver.Found> found) {
    List<StreamCursor> current = stillStarting(cursors);
    if (current.isEmpty()) {
      return;
    }
    if (found.succeeded()) {
      failures = 0;
      begin(current, found.result());
    } else {
      retry(current, StreamException.of(found.cause()));
    }
  }

  /** Those that have not been taken away in the meantime. */
  private List<StreamCursor> stillStarting(List<StreamCursor> cursors) {
    return closed
        ? List.of()
        : cursors.stream().filter(c -> starting.get(c.partition()) == c).toList();
  }

  private void begin(List<StreamCursor> cursors, GroupStartResolver.Found found) {
    for (StreamCursor cursor : cursors) {
      starting.remove(cursor.partition());
      reading.put(cursor.partition(), cursor);
    }
    stream.begin(cursors, found);
    reconcile();
  }

  private void retry(List<StreamCursor> cursors, StreamException why) {
    if (++failures == TOLD_AFTER) {
      stream.onUnavailable(why);
    }
    loop.after(
        RETRY_MS,
        () -> {
          List<StreamCursor> current = stillStarting(cursors);
          if (!current.isEmpty()) {
            find(current);
          }
        });
  }

  /** The client has stopped working on these partitions, and their positions are committed. */
  void released(List<StreamCursor> cursors) {
    revoked.values().removeAll(cursors);
    reconcile();
  }

  /** The topic of this partition was deleted, so there is nothing to release. */
  void gone(StreamCursor cursor) {
    reading.remove(cursor.partition());
    revoked.remove(cursor.partition());
    starting.remove(cursor.partition());
  }

  /** Removes all partitions; returns those that the client had. */
  List<StreamCursor> lose() {
    List<StreamCursor> had =
        Stream.concat(reading.values().stream(), revoked.values().stream()).toList();
    wanted.clear();
    starting.clear();
    reading.clear();
    revoked.clear();
    return had;
  }

  void close() {
    closed = true;
  }

  boolean isReading() {
    return !reading.isEmpty();
  }

  /** The partitions that the client has not released, or whose positions are being committed. */
  List<StreamCursor> revoked() {
    return List.copyOf(revoked.values());
  }

  /** The partitions that must not be assigned to other members yet. */
  List<TopicPartitions> owned() {
    Map<TopicId, TreeSet<Integer>> byTopic = new LinkedHashMap<>();
    Stream.of(starting, reading, revoked)
        .flatMap(partitions -> partitions.keySet().stream())
        .forEach(
            p -> byTopic.computeIfAbsent(p.topicId(), id -> new TreeSet<>()).add(p.partition()));
    List<TopicPartitions> owned = new ArrayList<>();
    byTopic.forEach(
        (id, partitions) -> owned.add(new TopicPartitions(id, List.copyOf(partitions))));
    return owned;
  }
}
