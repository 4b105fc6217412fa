package io.millrace.endpoint.session.read;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.BoundedCalls;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.ResumeToken;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The lookup of start positions in partitions: it asks the partitions for offsets where necessary.
 * The position of an earlier reader is compared with the present log, which may have been truncated
 * (KIP-320).
 *
 * <p>Threading: its loop's event loop.
 */
public final class StartResolver {
  /** The time for counting the last records of a partition, or for scanning all partitions. */
  static final int COUNT_TIMEOUT_MS = 2_000;

  private static final int PARTITIONS_AT_ONCE = 4;
  private static final int MAX_TRUNCATIONS = 5;
  private static final OffsetResult EMPTY_LOG =
      new OffsetResult(ErrorCode.NONE, "", 0, -1, -1, 0, 0);

  private final StreamSession session;
  private final SessionLoop loop;
  private final Isolation isolation;
  private final SharedReads shared;
  private final @Nullable StreamFilter filter;
  private int truncations;

  /** A resolver that counts the records which pass the stream's filter. */
  public StartResolver(RecordStream stream) {
    this(stream.session(), stream.shared(), stream.filter());
  }

  StartResolver(StreamSession session, SharedReads shared, @Nullable StreamFilter filter) {
    this.shared = shared;
    this.filter = filter;
    this.session = session;
    this.loop = session.loop();
    this.isolation = loop.readIsolation(session.isolation());
  }

  /**
   * The start position in one partition.
   *
   * @param leaderEpoch of the leader that served the record before it, -1 if unknown
   * @param proven whether the records before it are known to have existed
   * @param commonEndOffset up to here the log is unchanged since then, if that is below the offset
   * @param unsearchedOffset from here to the offset, records that the client asked for may be left
   *     out, since the search for them has ended early
   * @param endOffset the end that the leader had, if it was asked for that; otherwise {@link
   *     Long#MAX_VALUE}
   */
  public record StartPosition(
      long offset,
      int leaderEpoch,
      boolean proven,
      long commonEndOffset,
      long unsearchedOffset,
      long endOffset) {
    StartPosition(long offset, int leaderEpoch, boolean proven, long commonEndOffset) {
      this(offset, leaderEpoch, proven, commonEndOffset, offset, Long.MAX_VALUE);
    }

    StartPosition incompleteFrom(long fromOffset) {
      return new StartPosition(offset, leaderEpoch, proven, commonEndOffset, fromOffset, endOffset);
    }

    static StartPosition at(long offset) {
      return new StartPosition(offset, -1, false, Long.MAX_VALUE);
    }

    private StartPosition inEpoch(int epoch, long end) {
      return new StartPosition(offset, epoch, proven, commonEndOffset, unsearchedOffset, end);
    }

    private static StartPosition had(ResumeToken.Position position, long commonEndOffset) {
      return new StartPosition(
          position.nextOffset(), position.leaderEpoch(), true, commonEndOffset);
    }

    boolean isTruncated() {
      return commonEndOffset < offset;
    }
  }

  /** An offset request for one partition. */
  private record PartitionQuery(StreamCursor cursor, OffsetsRequest.Entry entry) {}

  /**
   * Finds the start position in each of the partitions; fails with StreamException if one of them
   * cannot answer.
   */
  public Future<Map<PartitionId, StartPosition>> resolve(
      StartSpec start, Collection<StreamCursor> cursors) {
    if (start instanceof StartSpec.Resume resume) {
      requireThisCluster(resume.clusterId());
    }
    List<PartitionQuery> open = new ArrayList<>();
    Map<PartitionId, StartPosition> positions = new LinkedHashMap<>();
    for (StreamCursor cursor : cursors) {
      StartPosition known = known(start, cursor);
      if (known == null) {
        open.add(new PartitionQuery(cursor, question(start, cursor)));
      } else {
        positions.put(cursor.partition, known);
      }
    }
    return open.isEmpty() ? Future.succeededFuture(positions) : ask(start, open, positions);
  }

  /** The start position, if it needs no request. */
  private static @Nullable StartPosition known(StartSpec start, StreamCursor cursor) {
    if (start instanceof StartSpec.Offsets offsets) {
      Long offset = offsets.find(cursor.topic.value(), cursor.partition.partition());
      return offset == null
          ? null
          : new StartPosition(offset, -1, offsets.goesOn(), Long.MAX_VALUE);
    } else if (start instanceof StartSpec.Resume resume) {
      ResumeToken.Position position = resume.positions().get(cursor.partition);
      return position == null || position.leaderEpoch() >= 0
          ? null
          : StartPosition.had(position, Long.MAX_VALUE);
    }
    return null;
  }

  private OffsetsRequest.Entry question(StartSpec start, StreamCursor cursor) {
    PartitionId partition = cursor.partition;
    if (start instanceof StartSpec.Earliest
        || (start instanceof StartSpec.Offsets offsets
            && (offsets.goesOn() || namesAncestor(offsets, cursor)))) {
      return new OffsetsRequest.Entry(partition, OffsetsRequest.EARLIEST);
    } else if (start instanceof StartSpec.Timestamp timestamp) {
      return new OffsetsRequest.Entry(partition, timestamp.timestampMs(), -1, isolation);
    } else if (start instanceof StartSpec.Resume resume) {
      ResumeToken.Position position = resume.positions().get(partition);
      // A partition that was created after the token is read from its beginning, so that no record
      // is missed.
      return position == null
          ? new OffsetsRequest.Entry(partition, OffsetsRequest.EARLIEST)
          : new OffsetsRequest.Entry(
              partition, OffsetsRequest.END_OF_EPOCH, position.leaderEpoch());
    }
    return loop.sharedOffsets().endOf(partition, isolation);
  }

  /**
   * True if the offsets may have been saved before a split, so that the child has unread records.
   */
  private boolean namesAncestor(StartSpec.Offsets offsets, StreamCursor child) {
    return loop.image().ancestorsOf(child.partition).stream()
        .anyMatch(each -> offsets.find(child.topic.value(), each.partition()) != null);
  }

  private void requireThisCluster(String clusterId) {
    String mine = loop.image().clusterId();
    if (!clusterId.equals(mine)) {
      throw new StreamException(
          ErrorCode.INVALID_RESUME_TOKEN,
          "the resume token is from cluster '" + clusterId + "', this cluster is '" + mine + "'");
    }
  }

  private Future<Map<PartitionId, StartPosition>> ask(
      StartSpec start, List<PartitionQuery> open, Map<PartitionId, StartPosition> positions) {
    return lookUp(start, open.stream().map(PartitionQuery::entry).toList())
        .compose(
            results -> {
              for (int i = 0; i < open.size(); i++) {
                PartitionId partition = open.get(i).cursor.partition;
                StartPosition position = place(start, partition, results.get(i));
                positions.put(partition, position);
                if (position.offset() < results.get(i).logStartOffset()) {
                  shared.recent.forget(partition);
                }
              }
              return start instanceof StartSpec.Last last
                  ? search(() -> moveBack(last.records(), open, results, positions))
                      .map(moved -> withEpochs(moved, open, results))
                      .recover(
                          cause ->
                              isTruncation(cause)
                                  ? ask(start, open, positions)
                                  : Future.failedFuture(cause))
                  : Future.succeededFuture(positions);
            });
  }

  /** Whether a search has failed because a new leader lacks the end at which it began. */
  private boolean isTruncation(Throwable cause) {
    return StreamException.of(cause).code() == ErrorCode.OFFSET_OUT_OF_RANGE
        && truncations++ < MAX_TRUNCATIONS;
  }

  private Future<List<OffsetResult>> lookUp(StartSpec start, List<OffsetsRequest.Entry> entries) {
    if (start instanceof StartSpec.Timestamp) {
      return search(() -> loop.sharedOffsets().require(entries));
    }

    // A partition that was added since then is read from its beginning.
    return session
        .streams()
        .takeKnownEnds()
        .compose(
            ends ->
                ends.isEmpty()
                    ? loop.sharedOffsets().require(entries)
                    : Future.succeededFuture(
                        entries.stream()
                            .map(entry -> ends.getOrDefault(entry.partition(), EMPTY_LOG))
                            .toList()));
  }

  /** Runs a search in its turn, unless the client has gone by then. */
  <T> Future<T> search(Supplier<Future<T>> search) {
    return loop.queues()
        .searches
        .run(
            () ->
                session.isClosed()
                    ? Future.failedFuture(new StreamException(ErrorCode.CONNECTION_LOST))
                    : search.get());
  }

  private static Map<PartitionId, StartPosition> withEpochs(
      Map<PartitionId, StartPosition> positions,
      List<PartitionQuery> open,
      List<OffsetResult> ends) {
    for (int i = 0; i < open.size(); i++) {
      OffsetResult end = ends.get(i);
      positions.computeIfPresent(
          open.get(i).cursor.partition,
          (id, start) -> start.inEpoch(end.leaderEpoch(), end.offset()));
    }
    return positions;
  }

  /** Moves from the end of each partition back by a number of records. */
  private Future<Map<PartitionId, StartPosition>> moveBack(
      long records,
      List<PartitionQuery> open,
      List<OffsetResult> ends,
      Map<PartitionId, StartPosition> positions) {
    if (filter != null && filter.query().hasCondition()) {
      LastMatches matches = new LastMatches(filter.newSearch());
      for (int i = 0; i < open.size(); i++) {
        matches.add(open.get(i).cursor, ends.get(i), records);
      }
      return matches.find();
    }

    return BoundedCalls.forEach(
            IntStream.range(0, open.size()).boxed().toList(),
            PARTITIONS_AT_ONCE,
            i -> {
              PartitionId partition = open.get(i).cursor.partition;
              return shared
                  .recent
                  .find(
                      new LastRecords.Question(
                          partition, session.isolation(), ends.get(i), records))
                  .onSuccess(offset -> positions.put(partition, StartPosition.at(offset)));
            })
        .map(positions);
  }

  private static StartPosition place(StartSpec start, PartitionId partition, OffsetResult result) {

    if (start instanceof StartSpec.Resume resume) {
      ResumeToken.Position position = resume.positions().get(partition);
      if (position != null) {
        return StartPosition.had(position, result.offset());
      }
    }
    // No record is that new: start with the next one.
    return StartPosition.at(result.offset() >= 0 ? result.offset() : result.highWatermark())
        .inEpoch(
            result.leaderEpoch(),
            start instanceof StartSpec.Latest ? result.offset() : Long.MAX_VALUE);
  }
}
