package io.millrace.endpoint.session;

import io.millrace.bus.client.Retry;
import io.millrace.bus.request.OffsetsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The lookups of offsets that the streams of one event loop share.
 *
 * <p>Threading: its loop's event loop.
 */
public final class SharedOffsets {
  private final SessionLoop loop;
  private final SharedCalls<List<OffsetsRequest.Entry>, List<OffsetResult>> attempts;
  private final SharedCalls<List<OffsetsRequest.Entry>, List<OffsetResult>> starts;

  SharedOffsets(SessionLoop loop) {
    this.loop = loop;
    this.attempts = new SharedCalls<>(loop, this::attempt);
    this.starts = new SharedCalls<>(loop, this::repeat);
  }

  /** Asks the leaders once. Each result may have an error. */
  public Future<List<OffsetResult>> find(List<OffsetsRequest.Entry> entries, Priority priority) {
    return attempts.ask(entries, priority);
  }

  /**
   * Asks until all leaders have answered, through a change of leader. Fails with the error of one
   * that has not.
   */
  public Future<List<OffsetResult>> require(List<OffsetsRequest.Entry> entries) {
    return starts.ask(entries, Priority.BACKLOG);
  }

  /** The same for the ends of these partitions. */
  public Future<Map<PartitionId, OffsetResult>> requireEnds(
      List<PartitionId> partitions, Isolation asked) {
    return require(partitions.stream().map(partition -> endOf(partition, asked)).toList())
        .map(
            ends ->
                IntStream.range(0, ends.size())
                    .boxed()
                    .collect(Collectors.toMap(partitions::get, ends::get)));
  }

  /** The question for the end of a partition, as a client with this isolation level sees it. */
  public OffsetsRequest.Entry endOf(PartitionId partition, Isolation asked) {
    return new OffsetsRequest.Entry(partition, OffsetsRequest.LATEST, -1, asked);
  }

  /** Finds the offset up to which the leader's log is that of an earlier epoch (KIP-320). */
  public Future<Long> commonEnd(PartitionId partition, int leaderEpoch) {
    return find(
            List.of(new OffsetsRequest.Entry(partition, OffsetsRequest.END_OF_EPOCH, leaderEpoch)),
            Priority.LIVE)
        .map(results -> requireNoError(results).get(0).offset());
  }

  /** Sends the lookups of starts that wait for an earlier one. */
  void hurry() {
    starts.hurry();
  }

  private Future<List<OffsetResult>> attempt(List<OffsetsRequest.Entry> entries) {
    return loop.offsets(entries).map(OffsetsReply::results);
  }

  /**
   * A reader may wait for two calls, so each has half of a request's time. A partition keeps its
   * first answer.
   */
  private Future<List<OffsetResult>> repeat(List<OffsetsRequest.Entry> entries) {
    Map<Integer, OffsetResult> found = new TreeMap<>();
    return new Retry(SessionLoop.TICK_MS, loop::nowNanos, loop.services().later())
        .until(
            loop.inMs(loop.limits().requestTimeoutMs() / 2),
            error ->
                error.retriable()
                    && error != ErrorCode.STORAGE_ERROR
                    && entries.stream()
                        .allMatch(entry -> loop.image().partition(entry.partition()).isPresent()),
            () ->
                attempt(entries)
                    .map(
                        results -> {
                          for (int i = 0; i < results.size(); i++) {
                            found.merge(
                                i,
                                results.get(i),
                                (first, next) -> first.error() == ErrorCode.NONE ? first : next);
                          }
                          return requireNoError(List.copyOf(found.values()));
                        }));
  }

  private static List<OffsetResult> requireNoError(List<OffsetResult> results) {
    for (OffsetResult result : results) {
      if (result.error() != ErrorCode.NONE) {
        throw new StreamException(result.error(), result.reason());
      }
    }
    return results;
  }
}
