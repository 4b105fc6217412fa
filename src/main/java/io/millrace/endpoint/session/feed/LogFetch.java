package io.millrace.endpoint.session.feed;

import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.client.StandingReads;
import io.millrace.bus.request.FetchRequest;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.record.ReadResult;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A fetch of one partition's next records, from this node's replica or from the leader.
 *
 * <p>Threading: its loop's event loop.
 */
public final class LogFetch {
  static final int WAIT_MS = 30_000;

  private final SessionLoop loop;
  private final PartitionId partition;
  private final Isolation isolation;
  private final StandingReads.@Nullable Read standing;
  private PartitionClient.@Nullable Waiting fetch;
  private boolean isWaiting;

  public LogFetch(SessionLoop loop, PartitionId partition, Isolation isolation) {
    this(loop, partition, isolation, null);
  }

  /**
   * @param standing takes the place of each fetch from this node's replica, all of which wait
   */
  LogFetch(
      SessionLoop loop,
      PartitionId partition,
      Isolation isolation,
      StandingReads.@Nullable Read standing) {
    this.standing = standing;
    this.loop = loop;
    this.partition = partition;
    this.isolation = isolation;
  }

  /**
   * Fetches from an offset.
   *
   * @param leaderEpoch the fetch fails if the partition has another, so it never waits in a log
   *     that has not been compared
   * @param minBytes 1 to wait for records, or 0
   * @param onResult called once, possibly before this returns; a result with an error has no
   *     records
   */
  public void begin(
      long offset, int leaderEpoch, int minBytes, int maxBytes, Consumer<ReadResult> onResult) {
    begin(
        offset,
        leaderEpoch,
        minBytes,
        maxBytes,
        minBytes > 0 && ReplicaReads.areAllowed(loop, partition),
        onResult);
  }

  private void begin(
      long offset,
      int leaderEpoch,
      int minBytes,
      int maxBytes,
      boolean fromFollower,
      Consumer<ReadResult> onResult) {
    FetchRequest.Entry entry =
        new FetchRequest.Entry(partition, offset, leaderEpoch, maxBytes, fromFollower, isolation);
    Consumer<ReadResult> onRead =
        read -> {
          ReadResult result = usable(read);
          if (fromFollower && ReplicaReads.isRejected(loop, entry, result)) {
            result.releaseRecords();
            begin(offset, leaderEpoch, minBytes, maxBytes, false, onResult);
          } else {
            onResult.accept(result);
          }
        };
    if (standing != null && standing.next(entry, onRead)) {
      return;
    }
    FetchRequest request =
        new FetchRequest(
            List.of(entry), minBytes, maxBytes, loop.image().version(), loop.inMs(WAIT_MS));
    isWaiting = true;
    PartitionClient.Waiting waiting =
        loop.partitions().fetch(request, reply -> onRead.accept(reply.results().getFirst()));
    // An immediate reply may have begun the next fetch already.
    if (isWaiting && fetch == null) {
      fetch = waiting;
    }
  }

  private ReadResult usable(ReadResult result) {
    isWaiting = false;
    fetch = null;
    return result.error() == ErrorCode.NONE ? result : result.releaseRecords();
  }

  public void cancel() {
    if (standing != null) {
      standing.cancel();
    }
    PartitionClient.Waiting waiting = fetch;
    fetch = null;
    if (waiting != null) {
      waiting.cancel();
    }
  }
}
