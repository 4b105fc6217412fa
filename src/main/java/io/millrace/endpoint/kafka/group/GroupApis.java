package io.millrace.endpoint.kafka.group;

import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaLoop;
import java.util.List;

/** The APIs of groups and their offsets. */
public final class GroupApis {
  private GroupApis() {}

  /** Creates their handlers for one event loop. */
  public static List<ApiHandler<?>> of(KafkaLoop loop) {
    return List.of(
        new JoinGroupHandler(loop),
        new SyncGroupHandler(loop),
        new HeartbeatHandler(loop),
        new LeaveGroupHandler(loop),
        new OffsetCommitHandler(loop),
        new OffsetFetchHandler(loop),
        new OffsetDeleteHandler(loop),
        new ListGroupsHandler(loop),
        new DescribeGroupsHandler(loop),
        new DeleteGroupsHandler(loop),
        new ConsumerGroupHeartbeatHandler(loop),
        new ConsumerGroupDescribeHandler(loop),
        new StreamsGroupHeartbeatHandler(loop),
        new StreamsGroupDescribeHandler(loop));
  }
}
