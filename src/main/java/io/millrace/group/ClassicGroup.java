package io.millrace.group;

import static io.millrace.model.limit.StateMemory.bytesOf;

import io.millrace.group.GroupRecord.ClassicGroupStored;
import io.millrace.group.GroupRecord.ClassicGroupValue;
import io.millrace.model.ErrorCode;
import io.millrace.model.TopicName;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupReply.Joined;
import io.millrace.model.group.GroupReply.JoinedMember;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.ClientOrigin;
import io.millrace.model.group.GroupRequest.Protocol;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.image.ImageChanges;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group of the classic protocol (JoinGroup, SyncGroup): one member, the leader, computes
 * the assignment, and the coordinator collects and distributes it.
 *
 * <p>The group is stored whenever a generation becomes stable or the group empty. A rebalance that
 * is in progress is lost with the coordinator; its members, which still wait, retry.
 *
 * <p>The rules for joins, syncs, leaves and offsets are in classes of their own; here is the state
 * that they share, with its transitions.
 *
 * <p>Invariant: the members of a stable group have assignments of its generation and of no other.
 */
final class ClassicGroup implements Group, ClassicProtocol {
  static final String CONSUMER_PROTOCOL = "consumer";

  private final String groupId;
  private final GroupContext context;
  private final ClassicMembers members = new ClassicMembers();
  private final ClassicRebalance rebalance;
  private final ClassicJoins joins;
  private final ClassicSyncs syncs;
  private final ClassicLeaves leaves;
  private final ClassicTopics topics;
  private final ClassicOffsetRules positions;
  private GroupState state = GroupState.EMPTY;
  private int generation;
  private String protocolType = "";
  private @Nullable String protocolName;
  private long sinceMs;
  private String cause = "";

  ClassicGroup(String groupId, GroupContext context) {
    this.groupId = groupId;
    this.context = context;
    this.rebalance = new ClassicRebalance(this, members, context);
    this.joins = new ClassicJoins(this, members, rebalance, context);
    this.syncs = new ClassicSyncs(this, members, rebalance);
    this.leaves = new ClassicLeaves(this, members, rebalance);
    this.topics = new ClassicTopics(context.subscriptions());
    this.positions = new ClassicOffsetRules(this, topics);
  }

  /** A group restored from its record; call {@link #start} next. */
  static ClassicGroup of(String groupId, ClassicGroupValue value, GroupContext context) {
    ClassicGroup group = new ClassicGroup(groupId, context);
    group.protocolType = value.protocolType();
    group.generation = value.generation();
    group.protocolName = value.protocolName();
    group.sinceMs = value.sinceMs();
    group.cause = value.rebalanceCause();
    group.state = value.members().isEmpty() ? GroupState.EMPTY : GroupState.STABLE;
    ClassicRecords.members(value, group).forEach(group.members::add);
    group.members.setLeader(value.members().isEmpty() ? null : value.leaderId());
    group.topics.update(group);
    return group;
  }

  @Override
  public String groupId() {
    return groupId;
  }

  @Override
  public GroupType type() {
    return GroupType.CLASSIC;
  }

  @Override
  public GroupState state() {
    return state;
  }

  int generation() {
    return generation;
  }

  @Override
  public String protocolType() {
    return protocolType;
  }

  void setProtocolType(String newProtocolType) {
    protocolType = newProtocolType;
  }

  /** The chosen assignment protocol, such as {@code range}; empty if there is none. */
  String protocolName() {
    return protocolName == null ? "" : protocolName;
  }

  ClassicMembers members() {
    return members;
  }

  ClassicRebalance rebalance() {
    return rebalance;
  }

  /** When the group last changed its stored state, in milliseconds of wall-clock time. */
  long sinceMs() {
    return sinceMs;
  }

  String cause() {
    return cause;
  }

  /** The members that the rebalance in progress waits for. */
  List<ClassicMember> awaited() {
    return members.all().stream()
        .filter(
            member ->
                switch (state) {
                  case PREPARING_REBALANCE -> !member.hasJoined();
                  case COMPLETING_REBALANCE -> member.isSyncPending();
                  default -> false;
                })
        .toList();
  }

  @Override
  public boolean hasMembers() {
    return !members.isEmpty();
  }

  @Override
  public boolean isSubscribedTo(TopicName topic) {
    return hasMembers() && topics.contains(topic);
  }

  @Override
  public OffsetRules offsetRules() {
    return positions;
  }

  /** Checks the member id and instance id of a request. */
  GroupError checkMember(GroupRequest.Member who) {
    String holder = who.instanceId().map(members::idOf).orElse(null);
    if (who.instanceId().isPresent() && holder != null && !holder.equals(who.memberId())) {
      return GroupError.of(ErrorCode.FENCED_INSTANCE_ID);
    }
    return members.find(who.memberId()) == null || (who.instanceId().isPresent() && holder == null)
        ? GroupError.of(ErrorCode.UNKNOWN_MEMBER_ID)
        : GroupError.NONE;
  }

  GroupError generationMismatch(int memberGeneration) {
    return new GroupError(
        ErrorCode.ILLEGAL_GENERATION,
        "the group is at generation %s, the member at %s; rejoin the group"
            .formatted(generation, memberGeneration));
  }

  /** Whether a member that supports these assignment protocols can join. */
  boolean accepts(String type, List<Protocol> protocols) {
    if (state == GroupState.EMPTY) {
      return !type.isEmpty() && !protocols.isEmpty();
    }
    return type.equals(protocolType) && members.supportAnyOf(protocols);
  }

  @Override
  public void join(GroupBatch batch, long requestId, GroupRequest.Join request) {
    joins.join(batch, requestId, request);
  }

  @Override
  public void sync(GroupBatch batch, long requestId, GroupRequest.Sync request) {
    syncs.sync(batch, requestId, request);
  }

  @Override
  public void heartbeat(GroupBatch batch, long requestId, GroupRequest.Heartbeat request) {
    syncs.heartbeat(batch, requestId, request);
  }

  @Override
  public void leave(GroupBatch batch, long requestId, GroupRequest.Leave request) {
    leaves.leave(batch, requestId, request);
  }

  @Override
  public Described describe() {
    return ClassicRecords.described(this);
  }

  @Override
  public void delete(GroupBatch batch) {
    batch.append(new ClassicGroupStored(groupId, null));
  }

  @Override
  public void onImage(GroupBatch batch, ImageChanges changes) {
    // Classic clients watch the topics themselves and join again when partitions are added.
    // After a split, half of the keys would wait for that. librdkafka's leader fetches metadata
    // in each rebalance.
    if (protocolType.equals(CONSUMER_PROTOCOL)
        && changes.changed().stream()
            .anyMatch(
                change ->
                    change.now().splits().isStale(change.before().partitions().size())
                        && isSubscribedTo(change.now().name()))) {
      rebalance.begin(batch, RebalanceReasons.split());
    }
  }

  @Override
  public void start(long nowNanos) {
    members.all().forEach(member -> member.startSessionAt(nowNanos));
    if (members.size() > context.config().maxSize()) {
      String tooLarge = RebalanceReasons.tooLarge(members.size(), context.config().maxSize());
      context.inNextBatch(batch -> rebalance.begin(batch, tooLarge));
    } else if (state == GroupState.STABLE && members.leaderId() == null) {
      // The group was downgraded from the consumer protocol; the partitions of members that left
      // are unassigned until it rebalances.
      String unfinished = cause;
      context.inNextBatch(batch -> rebalance.begin(batch, unfinished));
    }
  }

  @Override
  public void stop() {
    rebalance.stop();
    members.stop();
  }

  @Override
  public void forget(long requestId) {
    for (ClassicMember member : members.all()) {
      if (member.forget(requestId)) {
        // From here on it must send heartbeats, even while a rebalance waits for others.
        context.inNextBatch(
            batch -> {
              if (members.find(member.memberId()) == member && !member.isWaitingForReply()) {
                member.restartSession(batch);
              }
            });
        return;
      }
    }
  }

  void keepAlive(GroupBatch batch, String memberId) {
    ClassicMember member = members.find(memberId);
    if (member != null && !member.isNew()) {
      member.restartSession(batch);
    }
  }

  ClassicMember newMember(
      String memberId,
      Optional<String> instanceId,
      ClientOrigin origin,
      int rebalanceTimeoutMs,
      int sessionTimeoutMs,
      List<Protocol> protocols) {
    return new ClassicMember(
        memberId,
        instanceId,
        origin,
        rebalanceTimeoutMs,
        sessionTimeoutMs,
        protocols,
        context.timers().newTimer(batch -> onSessionEnd(batch, memberId)));
  }

  private void onSessionEnd(GroupBatch batch, String memberId) {
    ClassicMember member = members.find(memberId);
    if (member == null) {
      return;
    }
    if (member.isWaitingForReply()) {
      member.restartSession(batch);
    } else {
      rebalance.remove(batch, member, RebalanceReasons.silent(member));
    }
  }

  /** The JoinGroup response of a new generation; the leader's has the list of members. */
  Joined joined(String memberId, boolean skipAssignment) {
    List<JoinedMember> others =
        members.isLeader(memberId) ? ClassicRecords.forLeader(this) : List.of();
    return new Joined(
        GroupError.NONE,
        generation,
        protocolType,
        protocolName(),
        Objects.requireNonNullElse(members.leaderId(), ""),
        skipAssignment,
        memberId,
        others);
  }

  void toPreparing(String newCause) {
    state = GroupState.PREPARING_REBALANCE;
    cause = newCause;
  }

  /** Adds what else happened during the rebalance to its cause. */
  void addToCause(int furtherCauses, String slow) {
    String counted =
        furtherCauses == 0 ? "" : "; " + furtherCauses + " more joined, left or changed";
    cause = cause + counted + (slow.isEmpty() ? "" : "; " + slow);
  }

  void toCompleting() {
    generation++;
    protocolName = members.voteForProtocol();
    state = GroupState.COMPLETING_REBALANCE;
    topics.update(this);
  }

  void toStable(GroupBatch batch) {
    state = GroupState.STABLE;
    store(batch);
  }

  void toEmpty(GroupBatch batch) {
    generation++;
    protocolName = null;
    members.setLeader(null);
    state = GroupState.EMPTY;
    topics.update(this);
    store(batch);
  }

  void store(GroupBatch batch) {
    sinceMs = batch.stampMs();
    batch.append(new ClassicGroupStored(groupId, ClassicRecords.valueOf(this)));
  }

  @Override
  public long sizeBytes() {
    return members.sizeBytes() + topics.sizeBytes() + bytesOf(protocolType) + bytesOf(cause);
  }
}
