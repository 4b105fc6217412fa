package io.millrace.verticle.replication;

import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.model.NodeId;
import io.millrace.replication.ReplicaFetch;
import io.millrace.replication.ReplicaReply;

/** A follower's steps, for the tests of whole shards. */
public final class Followers {
  public static final long GATHER_NANOS = FetchLoop.GATHER_NANOS;

  private Followers() {}

  /** A result as its partition sees it. */
  public static ReplicaReply answer(ReplicaFetchReply.Result result, int lastFetchedEpoch) {
    return FollowerReplyHandler.answer(result, lastFetchedEpoch);
  }

  /** Applies a result as the reply to the replica's next fetch. */
  public static void reply(HostedReplica replica, NodeId leader, ReplicaFetchReply.Result result) {
    ReplicaFetch fetch = replica.partition().replication().nextFetch();
    FollowedPartition followed = new FollowedPartition(replica, leader, fetch.leaderEpoch(), false);
    followed.toInFlight(1, fetch.lastFetchedEpoch());
    new FollowerReplyHandler().take(followed, result, () -> {});
  }
}
