package io.millrace.endpoint.session;

import io.millrace.endpoint.admin.GroupRequests;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest.FindOrigins;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The notice to a coordinator that a group has asked for topics, with where they end now. */
public final class FirstAttempt {
  /** A partition whose leader needs longer starts at its end when it is assigned. */
  private static final int ENDS_TIMEOUT_MS = 2_000;

  private FirstAttempt() {}

  /** Completes when the subscription is stored, and the ends if the coordinator lacks them. */
  public static Future<?> store(
      SessionLoop loop, GroupRequests requests, Isolation asked, FindOrigins subscription) {
    return requests
        .ask(subscription)
        .map(GroupReply.Origins::withoutEnds)
        .compose(
            partitions ->
                partitions.isEmpty()
                    ? Future.succeededFuture()
                    : loop.clients()
                        .endOffsets(
                            partitions, loop.readIsolation(asked), loop.inMs(ENDS_TIMEOUT_MS))
                        .map(ends -> subscription.withEnds(known(partitions, ends)))
                        .compose(requests::ask));
  }

  private static Map<PartitionId, Long> known(
      List<PartitionId> partitions, List<OffsetResult> ends) {
    return IntStream.range(0, partitions.size())
        .filter(i -> ends.get(i).error() == ErrorCode.NONE)
        .boxed()
        .collect(Collectors.toMap(partitions::get, i -> ends.get(i).offset()));
  }
}
