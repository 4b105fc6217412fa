package io.millrace.bus.wire;

import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import java.util.List;

/**
 * The converters of requests to group coordinators and their replies. The number of each record is
 * its index in the list, so new ones go to the end.
 */
final class GroupShapes {
  static final RecordShape REQUESTS =
      ShapeFactory.body(
          GroupRequest.class,
          List.of(
              GroupRequest.CommitOffsets.class,
              GroupRequest.ConsumerHeartbeat.class,
              GroupRequest.DeleteGroup.class,
              GroupRequest.DeleteOffsets.class,
              GroupRequest.Describe.class,
              GroupRequest.FetchOffsets.class,
              GroupRequest.Heartbeat.class,
              GroupRequest.Join.class,
              GroupRequest.Leave.class,
              GroupRequest.Sync.class,
              GroupRequest.AwaitNews.class,
              GroupRequest.CommitInTransaction.class,
              GroupRequest.WriteMarker.class,
              GroupRequest.ReaderHeartbeat.class,
              GroupRequest.StreamsHeartbeat.class,
              GroupRequest.DescribeStreams.class,
              GroupRequest.ReaderGroupsHeartbeat.class,
              GroupRequest.ShareHeartbeat.class,
              GroupRequest.OpenShareGroup.class,
              GroupRequest.DescribeShareOffsets.class,
              GroupRequest.ResetShareOffsets.class,
              GroupRequest.DeleteShareOffsets.class,
              GroupRequest.FindAddedPartitions.class,
              GroupRequest.FindOrigins.class,
              GroupRequest.NoteDeliveries.class));
  static final RecordShape REPLIES =
      ShapeFactory.body(
          GroupReply.class,
          List.of(
              GroupReply.ConsumerHeartbeatDone.class,
              GroupReply.Described.class,
              GroupReply.Done.class,
              GroupReply.Joined.class,
              GroupReply.Left.class,
              GroupReply.OffsetsCommitted.class,
              GroupReply.OffsetsDeleted.class,
              GroupReply.OffsetsFetched.class,
              GroupReply.Synced.class,
              GroupReply.StreamsHeartbeatDone.class,
              GroupReply.StreamsDescribed.class,
              GroupReply.ShareOffsets.class,
              GroupReply.AddedPartitions.class,
              GroupReply.Origins.class));

  private GroupShapes() {}
}
