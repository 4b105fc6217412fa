package io.millrace.bus.request;

import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.group.StreamsTasks;
import io.millrace.model.group.StreamsTopology;
import io.millrace.model.group.TopicPartitions;
import java.util.List;

/** An estimate of the memory that a request to a group coordinator takes, for its admission. */
public final class GroupRequestSize {
  private static final long OBJECT_BYTES = 64;

  private GroupRequestSize() {}

  public static long bytes(GroupRequest<?> request) {
    long size = OBJECT_BYTES + request.groupId().length();
    switch (request) {
      case GroupRequest.Join join -> {
        for (GroupRequest.Protocol protocol : join.protocols()) {
          size += OBJECT_BYTES + protocol.name().length() + protocol.metadata().size();
        }
      }
      case GroupRequest.Sync sync -> {
        for (OpaqueBytes assignment : sync.assignments().values()) {
          size += 2 * OBJECT_BYTES + assignment.size();
        }
      }
      case GroupRequest.Leave leave -> size += OBJECT_BYTES * leave.members().size();
      case GroupRequest.ConsumerHeartbeat heartbeat -> size += heartbeatBytes(heartbeat);
      case GroupRequest.ReaderHeartbeat bound ->
          size += OBJECT_BYTES + heartbeatBytes(bound.heartbeat());
      case GroupRequest.ReaderGroupsHeartbeat bound ->
          size += OBJECT_BYTES + heartbeatBytes(bound.heartbeat());
      case GroupRequest.StreamsHeartbeat heartbeat -> size += streamsBytes(heartbeat);
      case GroupRequest.ShareHeartbeat heartbeat ->
          size += OBJECT_BYTES * sizeOf(heartbeat.subscribedTopicNames());
      case GroupRequest.ResetShareOffsets reset ->
          size += OBJECT_BYTES * reset.startOffsets().size();
      case GroupRequest.CommitOffsets commit -> {
        for (GroupRequest.OffsetCommit offset : commit.offsets()) {
          size += OBJECT_BYTES + offset.metadata().length();
        }
      }
      case GroupRequest.CommitInTransaction commit ->
          size += bytes(commit.commit()) + commit.transactionalId().length();
      case GroupRequest.FetchOffsets fetch -> size += OBJECT_BYTES * sizeOf(fetch.partitions());
      case GroupRequest.FindOrigins find -> {
        size +=
            OBJECT_BYTES * (find.topics().size() + find.partitions().size() + find.ends().size());
        size += find.pattern().length();
      }
      case GroupRequest.NoteDeliveries note -> size += OBJECT_BYTES * note.partitions().size();
      case GroupRequest.DeleteOffsets delete -> size += OBJECT_BYTES * delete.partitions().size();
      case GroupRequest.Heartbeat _,
          GroupRequest.DescribeStreams _,
          GroupRequest.AwaitNews _,
          GroupRequest.FindAddedPartitions _,
          GroupRequest.DeleteGroup _,
          GroupRequest.OpenShareGroup _,
          GroupRequest.NoteTake _,
          GroupRequest.DescribeShareOffsets _,
          GroupRequest.DeleteShareOffsets _,
          GroupRequest.Describe _,
          GroupRequest.WriteMarker _ -> {}
    }
    return size;
  }

  private static long heartbeatBytes(GroupRequest.ConsumerHeartbeat heartbeat) {
    long size = OBJECT_BYTES * sizeOf(heartbeat.subscribedTopicNames());
    String regex = heartbeat.subscribedTopicRegex();
    size += regex == null ? 0 : regex.length();
    List<TopicPartitions> owned = heartbeat.ownedPartitions();
    if (owned != null) {
      for (TopicPartitions topic : owned) {
        size += OBJECT_BYTES + 8L * topic.partitions().size();
      }
    }
    return size;
  }

  private static long streamsBytes(GroupRequest.StreamsHeartbeat heartbeat) {
    StreamsTasks owned = heartbeat.owned();
    long objects = owned == null ? 0 : owned.active().size() + owned.standby().size();
    GroupRequest.StreamsJoin joining = heartbeat.joining();
    if (joining != null) {
      for (StreamsTopology.Subtopology each : joining.topology().subtopologies()) {
        objects += each.sourceTopics().size() + each.repartitionSinkTopics().size();
        // With their settings.
        objects += 8L * (each.repartitionSourceTopics().size() + each.changelogTopics().size());
      }
    }
    return OBJECT_BYTES * objects;
  }

  private static int sizeOf(@org.jspecify.annotations.Nullable List<?> list) {
    return list == null ? 0 : list.size();
  }
}
