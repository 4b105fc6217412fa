package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.SharedOffsets;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.endpoint.session.search.LastRecords;
import io.millrace.filter.Filtered;
import io.millrace.filter.Query;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.record.RecordSlice;
import io.millrace.record.StoredRecords;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The results of the last seconds' reads, which a crowd of unfiltered streams shares while it
 * catches up. Without them, 3,000 pages that want the last ten records of a large batch would each
 * fetch and decode all of it.
 *
 * <p>Threading: its loop's event loop.
 */
final class RecentReads {
  private static final Logger LOG = LoggerFactory.getLogger(RecentReads.class);

  /**
   * The time for which a crowd may get records that compaction has removed, as it could from a
   * follower.
   */
  private static final long KEPT_MS = 5_000;

  private final SessionLoop loop;
  private final Map<LastRecords.Question, Future<Long>> lastRecords = new HashMap<>();
  private final Map<Log, NavigableMap<Long, Filtered>> blocks = new HashMap<>();

  /** The logs whose start is being looked up. */
  private final Set<Log> checking = new HashSet<>();

  private long keptBytes;
  private long expiryNanos;

  private record Log(PartitionId partition, int leaderEpoch, Isolation isolation) {}

  RecentReads(SessionLoop loop) {
    this.loop = loop;
    this.expiryNanos = loop.nowNanos();
  }

  Future<Long> find(LastRecords.Question question) {
    Future<Long> found = lastRecords.get(question);
    if (found == null) {
      found = new LastRecords(loop, question).find();
      if (loop.queues().isCrowded()) {
        lastRecords.put(question, found);
      }
    }
    return found;
  }

  /**
   * The records from a cursor's position on, perhaps behind earlier ones; null if it has to fetch
   * them.
   */
  @Nullable RecordSlice recordsFor(StreamSession session, StreamCursor cursor) {
    NavigableMap<Long, Filtered> ofLog = blocks.get(logOf(session, cursor));
    Map.Entry<Long, Filtered> block = ofLog == null ? null : ofLog.floorEntry(cursor.position());
    return block != null
            && block.getValue().nextOffset() > cursor.position()
            && mayShare(session, cursor)
        ? block.getValue().slice()
        : null;
  }

  /**
   * The same after a fetch, of which it keeps about one message if a crowd may want that. The slice
   * stays the caller's.
   */
  @Nullable RecordSlice share(StreamSession session, StreamCursor cursor, RecordSlice slice) {
    keep(session, cursor, slice);
    return recordsFor(session, cursor);
  }

  /**
   * Forgets the records of a partition, because a new reader has asked for some that are deleted.
   */
  void forget(PartitionId partition) {
    blocks.keySet().removeIf(log -> log.partition().equals(partition));
  }

  private void keep(StreamSession session, StreamCursor cursor, RecordSlice slice) {
    if (!loop.queues().isCrowded()
        || keptBytes >= loop.limits().tailBufferBytes()
        || !mayShare(session, cursor)
        || recordsFor(session, cursor) != null) {
      return;
    }
    try (StoredRecords records =
        StoredRecords.of(slice, cursor.position(), loop.decompressionBudgetBytes())) {
      Filtered block =
          Query.EVERYTHING
              .tellingErasures()
              .scan(
                  records,
                  (isKey, content, headers) -> Optional.empty(),
                  Long.MAX_VALUE,
                  Long.MAX_VALUE,
                  loop.limits().messageMaxBytes());
      if (block.records() > 0) {
        keptBytes += block.batch().capacity();
        blocks
            .computeIfAbsent(logOf(session, cursor), first -> new TreeMap<>())
            .put(cursor.position(), block);
      }
    } catch (IOException | StreamException e) {
      // The stream meets the same error in its own delivery, and tells its client.
      LOG.debug(
          "cannot share the records of {} from offset {}",
          cursor.partition(),
          cursor.position(),
          e);
    }
  }

  /**
   * Avro's readers get batches as they are stored. An erased record must not be served from memory.
   */
  private boolean mayShare(StreamSession session, StreamCursor cursor) {
    return session.format() == WireFormat.JSON
        && cursor.leaderEpoch() == loop.leaderEpoch(cursor.partition())
        && !loop.image().mayGetErasures(cursor.partition().topicId());
  }

  private static Log logOf(StreamSession session, StreamCursor cursor) {
    return new Log(cursor.partition(), cursor.leaderEpoch(), session.isolation());
  }

  void tick() {
    if (loop.nowNanos() - expiryNanos >= 0) {
      expiryNanos = loop.inMs(KEPT_MS);
      lastRecords.values().removeIf(Future::isComplete);
      blocks.clear();
      keptBytes = 0;
    }
    checkLogStarts();
  }

  /**
   * Asks the leaders where their logs start. Nothing else tells this loop of a deletion, because
   * the readers of a block do not fetch.
   */
  private void checkLogStarts() {
    List<Log> logs = blocks.keySet().stream().filter(log -> !checking.contains(log)).toList();
    if (logs.isEmpty()) {
      return;
    }
    checking.addAll(logs);
    SharedOffsets offsets = loop.sharedOffsets();
    offsets
        .find(
            logs.stream().map(log -> offsets.endOf(log.partition(), log.isolation())).toList(),
            Priority.LIVE)
        .onComplete(done -> logs.forEach(checking::remove))
        .onSuccess(
            ends -> {
              for (int i = 0; i < logs.size(); i++) {
                dropBefore(logs.get(i), ends.get(i).logStartOffset());
              }
            });
  }

  private void dropBefore(Log log, long logStartOffset) {
    NavigableMap<Long, Filtered> ofLog = blocks.get(log);
    if (ofLog != null) {
      Map<Long, Filtered> deleted = ofLog.headMap(logStartOffset);
      deleted.values().forEach(block -> keptBytes -= block.batch().capacity());
      deleted.clear();
    }
  }
}
