package io.millrace.endpoint.session.feed;

import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.FetchRequest;
import io.millrace.endpoint.session.Scan;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.PartitionImage;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import org.jspecify.annotations.Nullable;

/**
 * The source of a feed's records: this node's replica where {@link ReplicaReads} allows that, and
 * otherwise the leader. A leader on another node sends only the wanted keys, if it can. It answers
 * as soon as it has such a record, so each read is the credit for one block.
 *
 * <p>Threading: the feed's home.
 */
final class FeedSource {
  private final TopicFeeds topic;
  private final SessionLoop loop;
  private final PartitionId partition;
  private final int leaderEpoch;
  private final LogFetch fetch;
  private @Nullable SievedCall sieved;

  /** The receiver of a read. */
  interface Receiver {
    /**
     * @param version see {@link FeedBlock#version}
     */
    void accept(ReadResult result, long version);
  }

  private static final class SievedCall {
    private PartitionClient.Waiting waiting = () -> {};
  }

  FeedSource(TopicFeeds topic, PartitionId partition, int leaderEpoch) {
    this.leaderEpoch = leaderEpoch;
    this.topic = topic;
    this.loop = topic.home.loop;
    this.partition = partition;
    this.fetch = new LogFetch(loop, partition, topic.key.isolation(), topic.home.openRead());
  }

  /** Waits for the records from an offset on; calls back once, possibly before it returns. */
  void read(long offset, int maxBytes, Receiver receiver) {
    NodeId leader = loop.image().partition(partition).flatMap(PartitionImage::leader).orElse(null);
    boolean isLocal =
        leader == null
            || leader.value() == loop.services().nodeId().getAsInt()
            || ReplicaReads.areAllowed(loop, partition);
    if (leader != null && !isLocal && topic.keys.canSieve()) {
      readSieved(leader, offset, receiver);
      return;
    }
    fetch.begin(
        offset,
        leaderEpoch,
        1,
        maxBytes,
        result -> {
          count(isLocal ? NodeFeeds.Source.LOCAL : NodeFeeds.Source.REMOTE, result);
          receiver.accept(result, FeedBlock.WHOLE);
        });
  }

  private void readSieved(NodeId leader, long offset, Receiver receiver) {
    FetchRequest.Entry entry =
        new FetchRequest.Entry(
            partition, offset, leaderEpoch, Scan.BLOCK_BYTES, topic.key.isolation());
    SievedCall call = new SievedCall();
    sieved = call;
    call.waiting =
        topic.keys.fetch(
            leader,
            entry,
            loop.inMs(LogFetch.WAIT_MS),
            reply -> {
              sieved = null;
              count(
                  reply.isSieved() ? NodeFeeds.Source.SIEVED : NodeFeeds.Source.REMOTE,
                  reply.result());
              if (reply.isSieved()) {
                receiver.accept(reply.resultFrom(offset), reply.version());
              } else {
                receiver.accept(reply.result(), FeedBlock.WHOLE);
              }
            });
  }

  private void count(NodeFeeds.Source source, ReadResult result) {
    topic.home.node.countBytes(source, result.slice().map(RecordSlice::sizeBytes).orElse(0));
  }

  /** Cancels a read that waits at the leader's sieve; false if there is none. */
  boolean cancelIfSieved() {
    SievedCall call = sieved;
    sieved = null;
    if (call != null) {
      call.waiting.cancel();
    }
    return call != null;
  }

  void cancel() {
    cancelIfSieved();
    fetch.cancel();
  }
}
