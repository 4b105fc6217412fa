package io.millrace.endpoint.session.read;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.BoundedCalls;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.cursor.LeaderChange;
import io.millrace.endpoint.session.cursor.StartPosition;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.endpoint.session.search.LastMatches;
import io.millrace.endpoint.session.search.LastRecords;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StartRule;
import io.millrace.model.StartRule.Origin;
import io.millrace.model.StartRule.Position;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.ResumeToken;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The lookup of start positions in partitions. {@link StartRule} chooses the kind of start, and
 * this asks the partitions for offsets where necessary. The position of an earlier reader is
 * compared with the present log, which may have been truncated (KIP-320).
 *
 * <p>Threading: its loop's event loop.
 */
public final class StartResolver {

  private static final int PARTITIONS_AT_ONCE = 4;
  private static final int MAX_TRUNCATIONS = 5;
  private static final OffsetResult EMPTY_LOG =
      new OffsetResult(ErrorCode.NONE, "", 0, -1, -1, 0, 0);

  private final StreamSession session;
  private final SessionLoop loop;
  private final Isolation isolation;
  private final SharedReads shared;
  private final @Nullable StreamFilter filter;
  private boolean followsPattern;
  private int truncations;

  /** A resolver that counts the records which pass the stream's filter. */
  public StartResolver(RecordStream stream) {
    this(stream.session(), stream.shared, stream.filter());
    followsPattern = stream.cursors.followsPattern();
  }

  StartResolver(StreamSession session, SharedReads shared, @Nullable StreamFilter filter) {
    this.shared = shared;
    this.filter = filter;
    this.session = session;
    this.loop = session.loop();
    this.isolation = session.isolation();
  }

  /**
   * A group's past in one partition.
   *
   * @param commit null if it has none there
   * @param mayUseOwn false if the member's own position may be one of a deleted topic
   */
  public record GroupPast(ResumeToken.@Nullable Position commit, Origin origin, boolean mayUseOwn) {
    private static final GroupPast NONE = new GroupPast(null, Origin.OLD, true);
  }

  /**
   * Finds the start position in each of the partitions; fails with StreamException if one of them
   * cannot answer.
   */
  public Future<Map<PartitionId, StartPosition>> resolve(
      StartSpec start, Collection<StreamCursor> cursors) {
    return resolve(start, cursors, Map.of(), new ArrayList<>(0));
  }

  /**
   * The same for a member.
   *
   * @param atEnd gets the cursors that start at the end
   */
  public Future<Map<PartitionId, StartPosition>> resolve(
      StartSpec start,
      Collection<StreamCursor> cursors,
      Map<PartitionId, GroupPast> pasts,
      List<StreamCursor> atEnd) {
    if (start instanceof StartSpec.Resume resume) {
      requireThisCluster(resume.clusterId());
    }
    StartOrigins own = new StartOrigins(start, followsPattern && pasts.isEmpty(), loop.image());
    Map<PartitionId, StartPosition> positions = new LinkedHashMap<>();
    Map<PartitionId, ResumeToken.Position> commits = new HashMap<>();
    List<StreamCursor> asked = new ArrayList<>();
    List<StreamCursor> committed = new ArrayList<>();
    List<StreamCursor> first = new ArrayList<>();
    List<StreamCursor> whole = new ArrayList<>();
    for (StreamCursor cursor : cursors) {
      GroupPast past = pasts.getOrDefault(cursor.partition(), GroupPast.NONE);
      boolean hasOwn = past.mayUseOwn() && start.hasPosition(cursor.topic(), cursor.partition());
      Position position = Position.of(past.commit() != null, hasOwn);
      switch (StartRule.decide(position, past.origin().or(own.of(cursor)), start.asked())) {
        case STORED_POSITION -> {
          commits.put(cursor.partition(), past.commit());
          committed.add(cursor);
        }
        case OWN_POSITION -> asked.add(cursor);
        case OFFSET_ZERO -> whole.add(cursor);
        case FIRST_RECORD -> first.add(cursor);
        case AS_ASKED -> {
          asked.add(cursor);
          if (start.asked() == StartRule.Asked.END) {
            atEnd.add(cursor);
          }
        }
      }
    }
    return find(start, asked)
        .onSuccess(positions::putAll)
        .compose(done -> find(new StartSpec.Resume(loop.image().clusterId(), commits), committed))
        .onSuccess(positions::putAll)
        .compose(done -> find(new StartSpec.Earliest(), first))
        .onSuccess(positions::putAll)
        .compose(done -> findOffsetZero(whole))
        .onSuccess(positions::putAll)
        .map(positions);
  }

  /** If offset 0 is deleted, the first read meets the gap and applies the reader's policy. */
  private Future<Map<PartitionId, StartPosition>> findOffsetZero(List<StreamCursor> cursors) {
    Map<PartitionId, StartPosition> positions = new LinkedHashMap<>();
    cursors.forEach(cursor -> positions.put(cursor.partition(), StartPosition.at(0)));
    return Future.succeededFuture(positions);
  }

  /** Looks up what a start means in these partitions, whatever their origin. */
  public Future<Map<PartitionId, StartPosition>> find(
      StartSpec start, Collection<StreamCursor> cursors) {
    List<StreamCursor> open = new ArrayList<>();
    Map<PartitionId, StartPosition> positions = new LinkedHashMap<>();
    for (StreamCursor cursor : cursors) {
      StartPosition known = known(start, cursor);
      if (known == null) {
        open.add(cursor);
      } else {
        positions.put(cursor.partition(), known);
      }
    }
    return open.isEmpty() ? Future.succeededFuture(positions) : ask(start, open, positions);
  }

  /** The start position, if it needs no request. */
  private static @Nullable StartPosition known(StartSpec start, StreamCursor cursor) {
    if (start instanceof StartSpec.Offsets offsets) {
      Long offset = offsets.find(cursor.topic(), cursor.partition());
      if (offset != null) {
        return offsets.goesOn()
            ? StartPosition.resumed(offset, -1, Long.MAX_VALUE)
            : StartPosition.at(offset);
      }
    } else if (start instanceof StartSpec.Resume resume) {
      ResumeToken.Position position = resume.positions().get(cursor.partition());
      return position == null || position.leaderEpoch() >= 0
          ? null
          : StartPosition.resumed(position.nextOffset(), position.leaderEpoch(), Long.MAX_VALUE);
    }
    return null;
  }

  private OffsetsRequest.Entry question(StartSpec start, StreamCursor cursor) {
    PartitionId partition = cursor.partition();
    return switch (start) {
      case StartSpec.Earliest _ -> new OffsetsRequest.Entry(partition, OffsetsRequest.EARLIEST);
      case StartSpec.Timestamp timestamp ->
          new OffsetsRequest.Entry(partition, timestamp.timestampMs(), -1, isolation);
      case StartSpec.Resume resume -> {
        int epoch = Objects.requireNonNull(resume.positions().get(partition)).leaderEpoch();
        yield LeaderChange.commonEnd(partition, epoch);
      }
      default -> loop.sharedOffsets().endOf(partition, isolation);
    };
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
      StartSpec start, List<StreamCursor> open, Map<PartitionId, StartPosition> positions) {
    return lookUp(start, open.stream().map(cursor -> question(start, cursor)).toList())
        .compose(
            results -> {
              for (int i = 0; i < open.size(); i++) {
                PartitionId partition = open.get(i).partition();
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

  /** Runs a search when it has a permit, unless the client has gone by then. */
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
      Map<PartitionId, StartPosition> positions, List<StreamCursor> open, List<OffsetResult> ends) {
    for (int i = 0; i < open.size(); i++) {
      OffsetResult end = ends.get(i);
      positions.computeIfPresent(
          open.get(i).partition(), (id, start) -> start.inEpoch(end.leaderEpoch(), end.offset()));
    }
    return positions;
  }

  /** Moves from the end of each partition back by a number of records. */
  private Future<Map<PartitionId, StartPosition>> moveBack(
      long records,
      List<StreamCursor> open,
      List<OffsetResult> ends,
      Map<PartitionId, StartPosition> positions) {
    if (filter != null && filter.query.hasCondition()) {
      LastMatches matches = new LastMatches(filter.newSearch());
      for (int i = 0; i < open.size(); i++) {
        matches.add(open.get(i), ends.get(i), records);
      }
      return matches.find();
    }

    return BoundedCalls.forEach(
            IntStream.range(0, open.size()).boxed().toList(),
            PARTITIONS_AT_ONCE,
            i -> {
              PartitionId partition = open.get(i).partition();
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
        return StartPosition.resumed(
            position.nextOffset(), position.leaderEpoch(), result.offset());
      }
    }
    // No record is that new: start with the next one.
    return StartPosition.at(result.offset() >= 0 ? result.offset() : result.highWatermark())
        .inEpoch(
            result.leaderEpoch(),
            start instanceof StartSpec.Latest ? result.offset() : Long.MAX_VALUE);
  }
}
