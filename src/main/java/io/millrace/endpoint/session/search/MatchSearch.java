package io.millrace.endpoint.session.search;

import io.millrace.bus.client.Retry;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.LogsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.KeyHints;
import io.millrace.endpoint.session.Scan;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.cursor.LeaderChange;
import io.millrace.filter.Query;
import io.millrace.model.AbortedTransaction;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.record.BatchHeader;
import io.millrace.record.CommittedSlice;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The reads of one search for the matches of a query. Each fetches a block of some partitions and
 * scans it. A read is repeated until the deadline while a leader changes.
 *
 * <p>Threading: its loop's event loop.
 */
public final class MatchSearch {
  private static final int BLOCKS_AT_ONCE = 4;
  private static final int INDEXED_AT_ONCE = 64;
  private static final int RETRY_MS = 100;

  /** A leader that has not answered by then may be gone, and is looked up again. */
  static final int ATTEMPT_MS = 2_000;

  private final SessionLoop loop;
  private final ClientAccess access;
  private final Query query;
  private final Isolation isolation;
  private final long deadlineNanos;
  private final KeyHints hints;
  private final Map<PartitionId, List<AbortedTransaction>> skipped = new HashMap<>();
  private long readNanos;

  public MatchSearch(
      SessionLoop loop, ClientAccess access, Query query, Isolation isolation, long deadlineNanos) {
    this.loop = loop;
    this.access = access;
    this.query = query;
    this.hints = new KeyHints(loop, access, query);
    this.isolation = isolation;
    this.deadlineNanos = deadlineNanos;
  }

  /** The duration of its successful reads, without the time that they waited for a permit. */
  long readMs() {
    return TimeUnit.NANOSECONDS.toMillis(readNanos);
  }

  /** Finds the start and the visible end of each partition of a topic. */
  Future<List<OffsetResult>> ends(TopicImage topic) {
    return offsets(entriesOf(topic, OffsetsRequest.LATEST));
  }

  private List<OffsetsRequest.Entry> entriesOf(TopicImage topic, long timestampMs) {
    return IntStream.range(0, topic.partitions().size())
        .mapToObj(i -> new OffsetsRequest.Entry(topic.partitionId(i), timestampMs, -1, isolation))
        .toList();
  }

  /**
   * Finds the first offset of each partition whose timestamp is at least this one, or {@link
   * Long#MAX_VALUE}. It finds none if the lookup meets corrupt data, which the search then reports
   * as a gap.
   */
  Future<Map<PartitionId, Long>> firstOffsets(TopicImage topic, long timestampMs) {
    return byPartition(entriesOf(topic, timestampMs))
        .map(
            firsts -> {
              firsts.replaceAll((id, offset) -> offset < 0 ? Long.MAX_VALUE : offset);
              return firsts;
            })
        .recover(
            cause ->
                StreamException.of(cause).code() == ErrorCode.STORAGE_ERROR
                    ? Future.succeededFuture(Map.of())
                    : Future.failedFuture(cause));
  }

  /**
   * Finds the offsets up to which the logs are unchanged since the leader epochs of these
   * positions.
   */
  Future<Map<PartitionId, Long>> commonEnds(List<ResumeToken.Position> positions) {
    return positions.isEmpty()
        ? Future.succeededFuture(Map.of())
        : byPartition(
            positions.stream()
                .map(each -> LeaderChange.commonEnd(each.partition(), each.leaderEpoch()))
                .toList());
  }

  private Future<Map<PartitionId, Long>> byPartition(List<OffsetsRequest.Entry> entries) {
    return offsets(entries)
        .map(
            results -> {
              Map<PartitionId, Long> found = new HashMap<>();
              for (int i = 0; i < entries.size(); i++) {
                found.put(entries.get(i).partition(), results.get(i).offset());
              }
              return found;
            });
  }

  private Future<List<OffsetResult>> offsets(List<OffsetsRequest.Entry> entries) {
    return retrying(
        entries.get(0).partition(),
        () ->
            loop.clients()
                .offsets(entries, loop.inMs(ATTEMPT_MS))
                .map(
                    reply -> {
                      reply.results().forEach(end -> requireNone(end.error(), end.reason()));
                      return reply.results();
                    }));
  }

  /** Lets later reads leave out the transactions that are open in these partitions now. */
  Future<Void> skipOpenTransactions(List<PartitionId> partitions) {
    return retrying(
        partitions.getFirst(),
        () ->
            loop.partitions()
                .describeLogs(partitions, loop.inMs(ATTEMPT_MS))
                .map(
                    reply -> {
                      for (int i = 0; i < partitions.size(); i++) {
                        skipped.put(partitions.get(i), openTransactions(reply.results().get(i)));
                      }
                      return null;
                    }));
  }

  private static List<AbortedTransaction> openTransactions(LogsReply.Result result) {
    requireNone(result.error(), result.reason());
    return result.log().producers().stream()
        .filter(producer -> producer.transactionStart() >= 0)
        .map(open -> new AbortedTransaction(open.producerId(), open.transactionStart()))
        .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
        .toList();
  }

  /** The splits through which it follows keys; none if its query does not test the key. */
  TopicSplits splitsOf(PartitionId partition) {
    TopicImage topic = query.testsKeys() ? access.topic(Operation.READ, partition.topicId()) : null;
    return topic == null ? TopicSplits.NONE : topic.splits();
  }

  boolean isIndexed(SearchedPartition partition) {
    return hints.isIndexed(partition.id);
  }

  /** Reads a block of the first few of these partitions, which all need one. */
  Future<Void> read(List<SearchedPartition> partitions) {
    int most = isIndexed(partitions.get(0)) ? hints.maxEntries(INDEXED_AT_ONCE) : BLOCKS_AT_ONCE;
    List<SearchedPartition> some = partitions.subList(0, Math.min(partitions.size(), most));
    return retrying(
        some.get(0).id,
        () ->
            loop.scans()
                .searchReads()
                .run(() -> fetch(some.stream().filter(SearchedPartition::needsRead).toList())));
  }

  <T> Future<T> retrying(PartitionId partition, Supplier<Future<T>> call) {
    return new Retry(RETRY_MS, loop::nowNanos, loop.services().later())
        .until(
            deadlineNanos,
            error -> error.retriable() && loop.image().partition(partition).isPresent(),
            call);
  }

  private Future<Void> fetch(List<SearchedPartition> partitions) {
    long beganNanos = loop.nowNanos();
    List<FetchRequest.Entry> entries = partitions.stream().map(this::entry).toList();
    Promise<FetchReply> fetched = Promise.promise();
    var _ =
        loop.partitions()
            .fetch(
                new FetchRequest(
                    entries,
                    0,
                    BLOCKS_AT_ONCE * Scan.BLOCK_BYTES,
                    loop.image().version(),
                    loop.inMs(ATTEMPT_MS)),
                fetched::complete);
    return fetched
        .future()
        .compose(reply -> takeAll(partitions, reply.results()))
        .andThen(done -> readNanos += done.succeeded() ? loop.nowNanos() - beganNanos : 0);
  }

  private FetchRequest.Entry entry(SearchedPartition partition) {
    return new FetchRequest.Entry(
        partition.id,
        partition.readOffset(),
        -1,
        Scan.BLOCK_BYTES,
        isolation,
        hints.of(partition.id, partition.endOffset(), partition.isBackward, partition.wanted));
  }

  private Future<Void> takeAll(List<SearchedPartition> partitions, List<ReadResult> results) {
    if (results.stream()
        .allMatch(result -> result.error() == ErrorCode.NONE && result.slice().isEmpty())) {
      if (results.get(0).leaderEpoch() > partitions.get(0).leaderEpoch) {
        return Future.failedFuture(
            new StreamException(
                ErrorCode.OFFSET_OUT_OF_RANGE, "the log was truncated during the search"));
      }
      return Future.failedFuture(
          new StreamException(
              ErrorCode.OFFSET_NOT_AVAILABLE, "the leader cannot serve the records yet; retry"));
    }
    List<Future<Void>> scans = new ArrayList<>();
    for (int i = 0; i < results.size(); i++) {
      SearchedPartition partition = partitions.get(i);
      ReadResult result = results.get(i);
      scans.add(
          Future.succeededFuture()
              .compose(begun -> take(partition, result))
              .andThen(done -> result.slice().ifPresent(RecordSlice::release)));
    }
    return Future.join(scans).mapEmpty();
  }

  private Future<Void> take(SearchedPartition partition, ReadResult result) {
    if (result.error() == ErrorCode.OFFSET_OUT_OF_RANGE
        && result.logStartOffset() > partition.readOffset()) {
      partition.onLogStart(result.logStartOffset());
      return Future.succeededFuture();
    }
    requireNone(result.error(), result.reason());
    RecordSlice slice = result.slice().orElse(null);
    if (slice == null) {
      return Future.succeededFuture(); // Other partitions have filled the reply.
    }
    hints.count(result);
    SearchedPartition.Block block =
        result.indexed().isPresent() ? partition.indexedBlockOf(slice) : partition.blockOf(slice);
    if (block != null && result.isSkipped()) {
      block.finish();
      return Future.succeededFuture();
    }
    try {
      return block == null
          ? Future.succeededFuture()
          : scan(block, visible(partition.id, result, slice), result.indexed().isPresent());
    } catch (IOException e) {
      throw new StreamException(ErrorCode.STORAGE_ERROR, "the records could not be read", e);
    }
  }

  private RecordSlice visible(PartitionId partition, ReadResult result, RecordSlice slice)
      throws IOException {
    List<AbortedTransaction> open = skipped.get(partition);
    return open == null
        ? loop.visible(isolation, result, slice)
        : CommittedSlice.withoutHidden(slice, open);
  }

  private Future<Void> scan(SearchedPartition.Block block, RecordSlice records, boolean isIndexed) {
    if (block.isScanned() || records.sizeBytes() <= BatchHeader.SIZE_BYTES) {
      block.finish();
      return Future.succeededFuture();
    }
    Scan next = block.nextScan(query, access, records.retain());
    return (isIndexed ? loop.scans().scanIndexed(next) : loop.scans().scan(next))
        .compose(
            filtered -> {
              block.onScanned(filtered);
              return scan(block, records, isIndexed);
            });
  }

  static void requireNone(ErrorCode error, String reason) {
    if (error != ErrorCode.NONE) {
      throw new StreamException(error, reason.isEmpty() ? error.sentence() : reason);
    }
  }
}
