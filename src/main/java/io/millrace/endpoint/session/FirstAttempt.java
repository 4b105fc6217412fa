package io.millrace.endpoint.session;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.GroupRequests;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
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
                        .endOffsets(partitions, asked, loop.inMs(ENDS_TIMEOUT_MS))
                        .map(ends -> subscription.withEnds(known(partitions, ends)))
                        .compose(requests::ask));
  }

  /** Begins a group with its subscription to those of these topics that the client may read. */
  public static Future<?> storeRefused(
      SessionLoop loop,
      ClientAccess access,
      Isolation isolation,
      String group,
      List<String> topics) {
    List<String> allowed =
        topics.stream()
            .distinct()
            .filter(TopicName::isValid)
            .filter(name -> access.allows(Operation.READ, ResourceType.TOPIC, name))
            .limit(loop.limits().maxPartitions())
            .toList();
    return store(
        loop,
        new GroupRequests(loop.admin(), access),
        isolation,
        new GroupRequest.FindOrigins(group, loop.image().version(), allowed, ""));
  }

  private static Map<PartitionId, Long> known(
      List<PartitionId> partitions, List<OffsetResult> ends) {
    return IntStream.range(0, partitions.size())
        .filter(i -> ends.get(i).error() == ErrorCode.NONE)
        .boxed()
        .collect(Collectors.toMap(partitions::get, i -> ends.get(i).offset()));
  }
}
