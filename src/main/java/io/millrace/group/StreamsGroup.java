package io.millrace.group;

import io.millrace.group.GroupRecord.StreamsGroupValue;
import io.millrace.group.MemberTimers.Wait;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.config.OwnGroupSettings;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupReply.StreamsDescribed;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.StreamsHeartbeat;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.group.StreamsTask;
import io.millrace.model.group.StreamsTopology;
import io.millrace.model.group.StreamsTopology.Subtopology;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ImageChanges;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group of Kafka Streams clients, to which the server assigns tasks (KIP-1071).
 *
 * <p>Its durable state changes only when records are {@link StreamsGroupState replayed}.
 */
final class StreamsGroup implements Group, OffsetRules {
  private final String groupId;
  private final GroupContext context;
  private final StreamsGroupState state = new StreamsGroupState();
  private final MemberTimers timers;
  private final StreamsHeartbeats heartbeats;
  private @Nullable ConfiguredTopology configured;

  StreamsGroup(String groupId, GroupContext context) {
    this.groupId = groupId;
    this.context = context;
    this.timers = new MemberTimers(groupId, context.timers(), this::onTimeout);
    this.heartbeats = new StreamsHeartbeats(this, context);
  }

  @Override
  public String groupId() {
    return groupId;
  }

  @Override
  public GroupType type() {
    return GroupType.STREAMS;
  }

  @Override
  public GroupState state() {
    StreamsTopology topology = state.topology();
    return state.groupState(
        topology != null && configured(topology, context.image()).problem().isEmpty());
  }

  @Override
  public String protocolType() {
    return "streams";
  }

  @Override
  public boolean hasMembers() {
    return !state.members().isEmpty();
  }

  StreamsGroupState durable() {
    return state;
  }

  /** The topology with the topics of this image. */
  ConfiguredTopology configured(StreamsTopology topology, ClusterImage image) {
    ConfiguredTopology known = configured;
    if (known == null || !known.isOf(topology, image)) {
      known = new ConfiguredTopology(topology, image);
      configured = known;
    }
    return known;
  }

  /** Call this before appending records. */
  void beginChange(GroupBatch batch) {
    timers.beginChange(batch);
  }

  void heartbeat(GroupBatch batch, long requestId, StreamsHeartbeat request) {
    batch.reply(requestId, heartbeats.handle(batch, request));
  }

  /** Removes a member. The others get its tasks at their next heartbeats. */
  void remove(GroupBatch batch, String memberId, String cause) {
    beginChange(batch);
    timers.forget(memberId);
    StreamsGroupValue now = state.group();
    batch.append(new GroupRecord.StreamsMemberStored(groupId, memberId, null));
    batch.append(
        new GroupRecord.StreamsGroupStored(
            groupId,
            new StreamsGroupValue(
                now.epoch() + 1,
                now.targetEpoch(),
                now.standbyReplicas(),
                batch.stampMs(),
                cause)));
  }

  /**
   * Restarts the member's session timeout, and begins the timeout for tasks to give up when it is
   * told of them.
   */
  void keepAlive(GroupBatch batch, String memberId, StreamsMember member) {
    startSession(batch.nowNanos(), memberId);
    if (member.isRevoking()) {
      timers.startUnlessRunning(
          batch.nowNanos(), memberId, Wait.REVOCATION, member.client().rebalanceTimeoutMs());
    } else {
      timers.stop(memberId, Wait.REVOCATION);
    }
  }

  private void startSession(long nowNanos, String memberId) {
    timers.start(
        nowNanos,
        memberId,
        Wait.HEARTBEAT,
        context.setting(groupId, OwnGroupSettings.STREAMS_SESSION_TIMEOUT_MS));
  }

  private void onTimeout(GroupBatch batch, String memberId, Wait wait, long timeoutMs) {
    StreamsMember member = state.find(memberId);
    if (member != null) {
      remove(
          batch,
          memberId,
          RebalanceReasons.timedOut(memberId, member.client().origin(), wait, timeoutMs));
    }
  }

  @Override
  public boolean isSubscribedTo(TopicName topic) {
    return hasMembers() && subtopologies(topic).findAny().isPresent();
  }

  /** The subtopologies that process the topic. */
  private Stream<Subtopology> subtopologies(TopicName topic) {
    StreamsTopology topology = state.topology();
    return topology == null
        ? Stream.empty()
        : topology.subtopologies().stream()
            .filter(each -> each.inputTopics().anyMatch(topic::equals));
  }

  @Override
  public OffsetRules offsetRules() {
    return this;
  }

  @Override
  public OptionalLong unusedSinceMs(OffsetCommitValue position) {
    return OptionalLong.of(
        hasMembers()
            ? position.commitTimestampMs()
            : Math.max(state.group().sinceMs(), position.commitTimestampMs()));
  }

  @Override
  public GroupError checkCommit(GroupBatch batch, GroupRequest.CommitOffsets request) {
    if (request.generation() < 0 && !hasMembers()) {
      return GroupError.NONE;
    }
    StreamsMember member = state.find(request.member().memberId());
    return member != null && request.generation() < member.epoch()
        ? GroupError.NONE // checkCommitted decides per partition.
        : checkEpoch(request.member().memberId(), request.generation());
  }

  @Override
  public GroupError checkCommitted(GroupRequest.CommitOffsets request, PartitionId partition) {
    String memberId = request.member().memberId();
    StreamsMember member = state.find(memberId);
    boolean isOutdated = member != null && request.generation() < member.epoch();
    return !isOutdated || hasProcessedSince(memberId, request.generation(), partition)
        ? GroupError.NONE
        : checkEpoch(memberId, request.generation());
  }

  private boolean hasProcessedSince(String memberId, int memberEpoch, PartitionId partition) {
    return context.image().topic(partition.topicId()).stream()
        .flatMap(topic -> subtopologies(topic.name()))
        .map(each -> new StreamsTask(each.id(), partition.partition()))
        .anyMatch(task -> state.hasProcessedSince(memberId, memberEpoch, task));
  }

  @Override
  public GroupError checkFetch(GroupRequest.FetchOffsets request) {
    GroupRequest.Member member = request.member();
    return member == null || request.memberEpoch() < 0
        ? GroupError.NONE
        : checkEpoch(member.memberId(), request.memberEpoch());
  }

  private GroupError checkEpoch(String memberId, int epoch) {
    StreamsMember member = state.find(memberId);
    if (member == null) {
      return new GroupError(
          ErrorCode.UNKNOWN_MEMBER_ID,
          "the Streams group has no member '" + memberId + "'; others may not use its offsets");
    }
    return epoch == member.epoch()
        ? GroupError.NONE
        : new GroupError(
            ErrorCode.STALE_MEMBER_EPOCH,
            "member %s is at epoch %s, not %s".formatted(memberId, member.epoch(), epoch));
  }

  @Override
  public GroupError checkOffsetDelete() {
    return GroupError.NONE;
  }

  @Override
  public Described describe() {
    return describeStreams().group();
  }

  StreamsDescribed describeStreams() {
    StreamsTopology topology = state.topology();
    return StreamsGroupDescription.of(
        this, topology == null ? null : configured(topology, context.image()));
  }

  @Override
  public void delete(GroupBatch batch) {
    batch.append(new GroupRecord.StreamsTopologyStored(groupId, null));
    batch.append(new GroupRecord.StreamsGroupStored(groupId, null));
  }

  @Override
  public void onImage(GroupBatch batch, ImageChanges changes) {
    // The targets are checked at the next heartbeat, whose response tells members of new ones.
  }

  @Override
  public void start(long nowNanos) {
    state
        .members()
        .forEach(
            (memberId, member) -> {
              startSession(nowNanos, memberId);
              if (member.isRevoking()) {
                timers.start(
                    nowNanos, memberId, Wait.REVOCATION, member.client().rebalanceTimeoutMs());
              }
            });
  }

  @Override
  public void stop() {
    timers.stopAll();
  }

  @Override
  public void forget(long requestId) {
    // Every request is answered at once.
  }

  @Override
  public long sizeBytes() {
    return state.sizeBytes();
  }
}
