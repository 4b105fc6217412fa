package io.millrace.group;

import static java.util.Objects.requireNonNullElse;

import io.millrace.group.GroupRecord.ClassicPart;
import io.millrace.model.PartitionId;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.ConsumerHeartbeatDone;
import io.millrace.model.group.GroupReply.Joined;
import io.millrace.model.group.GroupReply.StreamsHeartbeatDone;
import io.millrace.model.group.GroupReply.Synced;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.BoundHeartbeat;
import io.millrace.model.group.GroupRequest.ConsumerHeartbeat;
import io.millrace.model.group.GroupRequest.Join;
import io.millrace.model.group.GroupRequest.Member;
import io.millrace.model.group.GroupRequest.StreamsHeartbeat;
import io.millrace.model.group.GroupRequest.StreamsJoin;
import io.millrace.model.group.GroupRequest.Sync;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.limit.StateMemory.Kind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The check of requests against the node's budget for state. A group that the coordinator knows
 * nothing of is new; members and offsets of one that it knows are growth.
 */
final class GroupGrowth {
  private final Groups groups;
  private final Offsets offsets;
  private final StateMemory memory;

  GroupGrowth(Groups groups, Offsets offsets, StateMemory memory) {
    this.groups = groups;
    this.offsets = offsets;
    this.memory = memory;
  }

  /** The answer to a request of a member for which there is no memory; null if there is. */
  @Nullable GroupReply refuse(GroupRequest<?> request) {
    return switch (request) {
      case Join join -> {
        GroupError error = check(join.groupId(), bytesOf(join));
        yield error.isError() ? Joined.refused(error, join.member().memberId()) : null;
      }
      case Sync sync -> {
        GroupError error = check(sync.groupId(), bytesOf(sync));
        yield error.isError() ? Synced.refused(error) : null;
      }
      case BoundHeartbeat of -> {
        boolean joins = of.heartbeat().memberEpoch() == MemberProgress.JOINING;
        yield refuse(of.heartbeat(), joins ? GroupSizes.ofNames(of.reader().groups()) : 0);
      }
      case ConsumerHeartbeat heartbeat -> refuse(heartbeat, 0);
      case StreamsHeartbeat heartbeat -> {
        GroupError error = check(heartbeat.groupId(), bytesOf(heartbeat));
        yield error.isError() ? StreamsHeartbeatDone.refused(error) : null;
      }
      default -> null;
    };
  }

  private @Nullable GroupReply refuse(ConsumerHeartbeat heartbeat, long readerBytes) {
    GroupError error = check(heartbeat.groupId(), bytesOf(heartbeat) + readerBytes);
    return error.isError() ? ConsumerHeartbeatDone.refused(error) : null;
  }

  /** Whether there is memory for so many more bytes of a group, which may be new. */
  GroupError check(String groupId, long bytes) {
    if (bytes <= 0) {
      return GroupError.NONE;
    }
    return error(groupId, bytes + (groups.find(groupId) == null ? GroupSizes.ofGroup(groupId) : 0));
  }

  private GroupError error(String groupId, long bytes) {
    StateMemory.Refusal refusal =
        groups.find(groupId) == null && !offsets.hasAny(groupId)
            ? memory.refuseNew(Kind.GROUPS, bytes)
            : memory.refuseGrowth(Kind.GROUPS, bytes);
    return refusal == null ? GroupError.NONE : new GroupError(refusal.error(), refusal.reason());
  }

  private long bytesOf(Join join) {
    Group group = groups.find(join.groupId());
    Member who = join.member();
    long protocols = GroupSizes.ofProtocols(join.protocols());
    if (group instanceof ClassicGroup classic) {
      String memberId = who.instanceId().map(classic.members()::idOf).orElse(who.memberId());
      ClassicMember known = classic.members().find(memberId);
      if (known != null) {
        return protocols - GroupSizes.ofProtocols(known.protocols());
      }
    } else if (group instanceof ConsumerGroup consumer) {
      ConsumerMember known = consumer.durable().find(who);
      if (known != null) {
        return protocols
            - GroupSizes.ofProtocols(known.classic().map(ClassicPart::protocols).orElse(List.of()));
      }
    }
    return protocols + GroupSizes.ofMember(who.memberId(), who.instanceId(), join.origin());
  }

  /** Only a classic group keeps the assignments of a leader. */
  private long bytesOf(Sync sync) {
    if (sync.assignments().isEmpty()
        || !(groups.find(sync.groupId()) instanceof ClassicGroup group)) {
      return 0;
    }
    return sync.assignments().values().stream().mapToLong(OpaqueBytes::size).sum()
        - group.members().all().stream().mapToLong(member -> member.assignment().size()).sum();
  }

  private long bytesOf(ConsumerHeartbeat heartbeat) {
    List<String> names = heartbeat.subscribedTopicNames();
    String regex = heartbeat.subscribedTopicRegex();
    if (heartbeat.memberEpoch() < MemberProgress.JOINING || (names == null && regex == null)) {
      return 0;
    }
    Member who = heartbeat.member();
    ConsumerMember known =
        groups.find(heartbeat.groupId()) instanceof ConsumerGroup group
            ? group.durable().find(who)
            : null;
    List<String> namesBefore = known == null ? List.of() : known.value().subscribedTopicNames();
    String regexBefore = known == null ? "" : known.value().subscribedTopicRegex();
    return GroupSizes.ofSubscription(
            requireNonNullElse(names, namesBefore), requireNonNullElse(regex, regexBefore))
        - GroupSizes.ofSubscription(namesBefore, regexBefore)
        + (known == null
            ? GroupSizes.ofMember(who.memberId(), who.instanceId(), heartbeat.origin())
            : 0);
  }

  private long bytesOf(StreamsHeartbeat heartbeat) {
    StreamsJoin joining = heartbeat.joining();
    if (joining == null) {
      return 0;
    }
    long bytes =
        GroupSizes.of(heartbeat.memberId(), joining.client()) + GroupSizes.of(joining.topology());
    if (groups.find(heartbeat.groupId()) instanceof StreamsGroup group) {
      bytes -= GroupSizes.of(group.durable().topology());
      bytes -= GroupSizes.of(heartbeat.memberId(), group.durable().find(heartbeat.memberId()));
    }
    return bytes;
  }

  /** Begins the check of one request's offsets. */
  Commit commit(String groupId, boolean isTransactional) {
    return new Commit(groupId, isTransactional);
  }

  /** The offsets of one request, which are not counted before it has ended. */
  final class Commit {
    private final String groupId;
    private final boolean isTransactional;
    private long grownBytes;
    private boolean isRefusedWhole;
    private long pendingBytes = offsets.pendingBytes();

    private Commit(String groupId, boolean isTransactional) {
      this.groupId = groupId;
      this.isTransactional = isTransactional;
    }

    /** Takes the memory for one more offset, unless it returns an error. */
    GroupError take(PartitionId partition, OffsetCommitValue value) {
      long bytes = GroupSizes.of(value) - GroupSizes.of(offsets.find(groupId, partition));
      if (isTransactional) {
        // Until the transaction ends, the offset is held beside the one that it will replace.
        pendingBytes += PendingOffsets.bytesOf(groupId, value);
        bytes = memory.isSlight(pendingBytes) ? bytes : PendingOffsets.bytesOf(groupId, value);
      }
      if (bytes <= 0) {
        return GroupError.NONE;
      }
      long tableBytes = offsets.hasAny(groupId) ? 0 : GroupSizes.ofOffsets(groupId);
      GroupError error = error(groupId, tableBytes + grownBytes + bytes);
      grownBytes += error.isError() ? 0 : bytes;
      isRefusedWhole = error.isError() && !offsets.hasAny(groupId);
      return error;
    }

    /** Whether none of them counts: a group gets all of its first offsets, or none. */
    boolean isRefusedWhole() {
      return isRefusedWhole;
    }
  }
}
