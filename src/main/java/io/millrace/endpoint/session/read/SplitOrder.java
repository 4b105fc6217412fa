package io.millrace.endpoint.session.read;

import static io.millrace.endpoint.session.cursor.StreamCursor.State.BEHIND;
import static io.millrace.endpoint.session.cursor.StreamCursor.State.ENDED;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.cursor.LeaderChange;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.endpoint.session.tail.SharedScan;
import io.millrace.model.image.TopicSplits.Boundary;
import io.millrace.model.limit.Backoff;
import io.millrace.protocol.stream.message.AncestorBoundary;
import io.millrace.protocol.stream.message.PartitionAncestors;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The order of one stream's partitions in split topics. A child waits until each ancestor that the
 * stream reads has passed its boundary.
 *
 * <p>Threading: its session's.
 */
final class SplitOrder {
  /** A shared scan moves a cursor without telling its stream, so a timer checks too. */
  private static final Backoff CHECKS = new Backoff(5, 500);

  private final RecordStream stream;
  private final SessionLoop loop;
  private final Set<StreamCursor> waiting = new LinkedHashSet<>(2);

  /** The ends of the epochs of those boundaries before which a partition has lost records. */
  private final Map<OffsetsRequest.Entry, Long> epochEnds = new HashMap<>(2);

  private boolean isChecking;

  SplitOrder(RecordStream stream) {
    this.stream = stream;

    this.loop = stream.session().loop();
  }

  /** The ancestors of a cursor. The first call tells the client, which has buffers of its own. */
  static List<Boundary> ancestorsOf(RecordStream stream, StreamCursor cursor) {
    List<Boundary> ancestors = cursor.ancestors();
    if (ancestors == null) {
      StreamSession session = stream.session();
      ancestors = session.loop().image().ancestorsOf(cursor.partition());
      cursor.onAncestorsFound(ancestors);
      if (!ancestors.isEmpty() && session.routing.wantsAncestors()) {
        session.send(
            new PartitionAncestors(
                stream.id(),
                cursor.topic().value(),
                cursor.partition().partition(),
                ancestors.stream()
                    .map(each -> new AncestorBoundary(each.partition(), each.offset()))
                    .toList()));
      }
    }
    return ancestors;
  }

  boolean holds(StreamCursor cursor) {
    return waiting.contains(cursor);
  }

  /** Decides whether a cursor waits. */
  void update(StreamCursor cursor) {
    if (unpassed(cursor).findAny().isEmpty()) {
      waiting.remove(cursor);
    } else if (waiting.add(cursor) && !isChecking) {
      checkLater(1);
    }
  }

  /** Stops the children whose ancestors were moved back, or were just assigned. */
  void onMoved() {
    for (StreamCursor cursor : stream.cursors.all()) {
      if (!cursor.isIn(BEHIND) || cursor.ancestors() != null) {
        update(cursor);
        if (holds(cursor)) {
          stream.leaveTail(cursor);
          stream.reader.updateQueue(cursor);
        }
      }
    }
  }

  /** Starts the children whose ancestors have passed their boundaries. */
  void release() {
    if (waiting.isEmpty()) {
      return;
    }
    waiting.removeIf(cursor -> cursor.isIn(ENDED));
    List<StreamCursor> free =
        waiting.stream().filter(cursor -> unpassed(cursor).findAny().isEmpty()).toList();
    for (StreamCursor cursor : free) {
      update(cursor);
      stream.reader.updateQueue(cursor);
    }
    if (!free.isEmpty()) {
      stream.pump();
    }
  }

  private Stream<Boundary> unpassed(StreamCursor child) {
    return ancestorsOf(stream, child).stream()
        .filter(
            boundary -> {
              OffsetsRequest.Entry epoch = endOfEpoch(child, boundary);
              StreamCursor ancestor = stream.cursors.peek(epoch.partition());
              long end = Math.min(boundary.offset(), epochEnds.getOrDefault(epoch, Long.MAX_VALUE));
              return ancestor != null
                  && ancestor.position() < end
                  && !(ancestor.reader() instanceof SharedScan scan && scan.position() >= end);
            });
  }

  private static OffsetsRequest.Entry endOfEpoch(StreamCursor child, Boundary boundary) {
    return LeaderChange.commonEnd(
        child.partition().sibling(boundary.partition()), boundary.leaderEpoch());
  }

  private void checkLater(int number) {
    isChecking = stream.isOpen() && !waiting.isEmpty();
    if (isChecking) {
      loop.after(
          CHECKS.delayMs(number),
          () -> {
            release();
            findLosses().onComplete(found -> checkLater(number + 1));
          });
    }
  }

  /**
   * Asks about the ancestors that are read to their end, and still before their boundary. A failed
   * lookup is repeated by the next check.
   */
  private Future<?> findLosses() {
    Map<OffsetsRequest.Entry, Long> boundaries = new LinkedHashMap<>();
    for (StreamCursor child : waiting) {
      unpassed(child)
          .forEach(each -> boundaries.merge(endOfEpoch(child, each), each.offset(), Math::max));
    }
    List<OffsetsRequest.Entry> asked =
        boundaries.keySet().stream()
            .filter(each -> Objects.requireNonNull(stream.cursors.peek(each.partition())).isAtEnd())
            .toList();
    if (asked.isEmpty()) {
      return Future.succeededFuture();
    }
    return loop.sharedOffsets()
        .require(asked)
        .onSuccess(
            ends -> {
              for (int i = 0; i < asked.size(); i++) {
                long end = ends.get(i).offset();
                if (LeaderChange.hasTruncated(
                    Objects.requireNonNull(boundaries.get(asked.get(i))), end)) {
                  epochEnds.put(asked.get(i), end);
                }
              }
            });
  }
}
