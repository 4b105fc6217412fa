package io.millrace.endpoint.session.search;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.ToLongBiFunction;
import java.util.stream.IntStream;

/**
 * The wait of a read by key for acknowledged writes that follow an open transaction. A reader of
 * committed records ends where that transaction begins, and would miss them. Records of other keys,
 * and those of the open transactions themselves, delay nobody.
 *
 * <p>Threading: its loop's event loop.
 */
final class HiddenWrites {
  private final TopicImage topic;
  private final MatchSearch committed;
  private final MatchSearch hidden;
  private final ToLongBiFunction<List<OffsetResult>, Integer> visibleEnd;
  private final Promise<List<OffsetResult>> done = Promise.promise();

  /** The ends when the read began, whose high watermarks follow all acknowledged writes. */
  private List<OffsetResult> firstEnds = List.of();

  /**
   * @param keys matches the records that the read must not miss
   * @param visibleEnd gives the offset at which the read ends in a partition, from the ends of all
   */
  HiddenWrites(
      SessionLoop loop,
      ClientAccess access,
      TopicImage topic,
      Query keys,
      long deadlineNanos,
      ToLongBiFunction<List<OffsetResult>, Integer> visibleEnd) {
    this.topic = topic;
    this.committed = new MatchSearch(loop, access, keys, Isolation.COMMITTED, deadlineNanos);
    this.hidden = new MatchSearch(loop, access, keys, Isolation.UNCOMMITTED, deadlineNanos);
    this.visibleEnd = visibleEnd;
  }

  /**
   * Waits until no such write is hidden; called once.
   *
   * @return the partitions' ends by then; fails with KEY_INDEX_BEHIND at the deadline
   */
  Future<List<OffsetResult>> await() {
    committed
        .ends(topic)
        .onComplete(
            ends -> {
              firstEnds = ends;
              check(ends);
            },
            done::fail);
    return done.future();
  }

  private void check(List<OffsetResult> ends) {
    List<SearchedPartition> rests =
        IntStream.range(0, ends.size())
            .filter(i -> visibleEnd.applyAsLong(ends, i) < acknowledgedEnd(ends, i))
            .mapToObj(
                i ->
                    new SearchedPartition(
                        topic.partitionId(i),
                        topic.name(),
                        visibleEnd.applyAsLong(ends, i),
                        acknowledgedEnd(ends, i),
                        /* isBackward= */ true,
                        /* maxBytes= */ 0))
            .toList();
    if (rests.isEmpty()) {
      done.complete(ends);
    } else {
      hidden
          .skipOpenTransactions(rests.stream().map(rest -> rest.id).toList())
          .onComplete(known -> search(rests, ends), done::fail);
    }
  }

  /** The high watermark when the read began, unless the log was truncated since. */
  private long acknowledgedEnd(List<OffsetResult> ends, int partition) {
    return Math.min(firstEnds.get(partition).highWatermark(), ends.get(partition).highWatermark());
  }

  private void search(List<SearchedPartition> rests, List<OffsetResult> ends) {
    List<SearchedPartition> unread = rests.stream().filter(SearchedPartition::needsRead).toList();
    for (SearchedPartition rest : rests) {
      Finding write = rest.peek();
      if (write != null) {
        awaitVisible(rest.id.partition(), write.offset()).onComplete(this::check, done::fail);
        return;
      }
    }
    if (unread.isEmpty()) {
      done.complete(ends);
    } else {
      hidden.read(unread).onComplete(read -> search(rests, ends), done::fail);
    }
  }

  private Future<List<OffsetResult>> awaitVisible(int partition, long offset) {
    return committed.retrying(
        topic.partitionId(partition),
        () ->
            committed
                .ends(topic)
                .map(
                    ends -> {
                      if (visibleEnd.applyAsLong(ends, partition) <= offset
                          && offset < acknowledgedEnd(ends, partition)) {
                        throw new StreamException(
                            ErrorCode.KEY_INDEX_BEHIND,
                            "the write at offset %s of partition %s of '%s' follows a transaction that is still open; retry, or see 'millrace why'"
                                .formatted(offset, partition, topic.name()));
                      }
                      return ends;
                    }));
  }
}
