package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Assigned;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Released;
import io.millrace.protocol.stream.message.Revoked;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.Welcome;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The membership of a consumer in its group: takes and releases partitions as the broker says. On
 * the next connection the consumer is still the same member, whose partitions are assigned anew,
 * from the committed offsets on.
 *
 * <p>Threading: the loop.
 */
final class GroupMembership {
  /**
   * How many heartbeats are sent in each {@code max.poll.interval.ms}, after which the broker
   * removes a silent member.
   */
  private static final int HEARTBEATS_PER_INTERVAL = 3;

  private static final RebalanceListener NO_LISTENER = new RebalanceListener() {};

  private final SettingValues settings;
  private final EventLoop loop;
  private final RandomGenerator random;
  private final StreamState state;
  private final ConsumerDelivery delivery;
  private final StreamReceiver receiver;
  private final PausedPartitions pauses;
  private final OffsetCommitter offsets;
  private final WaitingCommits commits;
  private final Set<TopicPartition> assigned = new LinkedHashSet<>();
  private final Set<TopicPartition> revoking = new HashSet<>();

  private final MemberStart start = new MemberStart();
  private RebalanceListener listener = NO_LISTENER;
  private String memberId = "";
  private int memberEpoch;
  private int incarnation; // Callbacks of an earlier incarnation are ignored.
  private EventLoop.Timer heartbeats = () -> {};

  GroupMembership(
      SettingValues settings,
      EventLoop loop,
      RandomGenerator random,
      StreamState state,
      ConsumerDelivery delivery,
      StreamReceiver receiver,
      PausedPartitions pauses) {
    this.settings = settings;
    this.loop = loop;
    this.random = random;
    this.state = state;
    this.delivery = delivery;
    this.receiver = receiver;
    this.pauses = pauses;
    this.offsets = new OffsetCommitter(settings, loop, state, delivery, assigned);
    this.commits = new WaitingCommits(settings, loop, state, delivery, offsets, assigned);
  }

  WaitingCommits commits() {
    return commits;
  }

  OffsetCommitter offsets() {
    return offsets;
  }

  void listener(@Nullable RebalanceListener next) {
    listener = next == null ? NO_LISTENER : next;
  }

  private RecordTarget target() {
    return delivery.target();
  }

  /** Begins a new membership. */
  void begin() {
    incarnation++;
    memberId = Long.toHexString(random.nextLong()) + Long.toHexString(random.nextLong());
    memberEpoch = 0;
    start.clear();
    offsets.begin();
    int intervalMs = settings.get(ConsumerSettings.MAX_POLL_INTERVAL_MS) / HEARTBEATS_PER_INTERVAL;
    heartbeats = loop.repeat(Math.max(1, intervalMs), this::sendHeartbeat);
  }

  private void sendHeartbeat() {
    if (target().isAlive() && state.isOpen()) {
      state.connection().send(new Credit(state.streamId(), 0L, 0L));
    }
  }

  /**
   * Adds the member's fields to a subscription, so that it joins the group or continues as the same
   * member. The broker is not to commit by itself, since credit does not tell what the application
   * has processed.
   */
  Subscribe join(Subscribe message, Welcome broker) {
    message.put("group", settings.get(ConsumerSettings.GROUP_ID));
    message.put("instanceId", given(ConsumerSettings.GROUP_INSTANCE_ID));
    message.put("assignor", given(ConsumerSettings.GROUP_REMOTE_ASSIGNOR));
    message.put("memberId", memberId);
    message.put("memberEpoch", memberEpoch);
    message.put("autoCommitIntervalMs", 0);
    message.put("maxPollIntervalMs", settings.get(ConsumerSettings.MAX_POLL_INTERVAL_MS));
    message.put("rebalanceTimeoutMs", settings.get(ConsumerSettings.MAX_POLL_INTERVAL_MS));
    noteReached();
    start.applyTo(message, broker);
    return message;
  }

  private void noteReached() {
    offsets.positions(assigned).forEach((partition, at) -> start.onReached(partition, at.offset()));
  }

  private @Nullable String given(Setting<String> setting) {
    String text = settings.get(setting);
    return text.isEmpty() ? null : text;
  }

  /** Handles assignments and revocations; ignores other messages. */
  void onMessage(SpecificRecord message) {
    if (message instanceof Assigned assignment) {
      onAssigned(assignment);
    } else if (message instanceof Revoked revocation) {
      onRevoked(revocation);
    }
  }

  private void onAssigned(Assigned message) {
    memberId = message.getMemberId();
    memberEpoch = message.getMemberEpoch();
    if (message.getPositions().stream()
        .anyMatch(
            each -> revoking.contains(TopicPartition.of(each.getTopic(), each.getPartition())))) {
      // The broker has taken a late release for the answer to the present revocation. Finishing
      // that one would drop the new assignment.
      state.connection().reset("a partition was assigned again before its release");
      return;
    }
    Map<TopicPartition, Long> positions = new LinkedHashMap<>();
    for (Position position : message.getPositions()) {
      TopicPartition partition = TopicPartition.of(position.getTopic(), position.getPartition());
      assigned.add(partition);
      positions.put(partition, position.getNextOffset());
      start.onAssigned(partition, position);
      receiver.begin(position);
      commits.onAssigned(position);
      pauses.onBegun(partition);
    }
    if (!positions.isEmpty()) {
      target().onAssigned(positions.keySet());
      loop.runReporting(() -> listener.onAssigned(positions));
      commits.proceed();
    }
  }

  private void onRevoked(Revoked message) {
    Set<TopicPartition> gone =
        new LinkedHashSet<>(AdminGroupRequests.partitions(message.getPartitions()));
    gone.retainAll(assigned);
    start.onRevoked(gone);
    receiver.drop(gone);
    delivery.topUp();
    if (message.getLost()) {
      lose(gone);
      return;
    }
    revoking.addAll(gone);
    int ofIncarnation = incarnation;
    target().whenIdle(gone, () -> notifyRevoked(gone, ofIncarnation));
  }

  private void notifyRevoked(Set<TopicPartition> gone, int ofIncarnation) {
    if (ofIncarnation != incarnation) {
      return;
    }
    settled(gone)
        .onComplete(
            done ->
                loop.execute(
                    () -> {
                      if (ofIncarnation == incarnation) {
                        release(gone);
                      }
                    }));
  }

  /**
   * Completes when the application has stopped working on these partitions; a listener that throws
   * counts as done.
   */
  private Future<Void> settled(Set<TopicPartition> gone) {
    try {
      return listener.onRevoked(Set.copyOf(gone));
    } catch (RuntimeException e) {
      loop.report(e);
      return Future.succeededFuture();
    }
  }

  private void release(Set<TopicPartition> gone) {
    int ofIncarnation = incarnation;
    offsets
        .commitChanges(gone)
        .onComplete(
            done -> {
              if (ofIncarnation == incarnation && state.isOpen()) {
                state
                    .connection()
                    .send(new Released(state.streamId(), AdminGroupRequests.named(gone)));
                drop(gone);
              }
            });
  }

  /**
   * Drops partitions that are lost. A member loses all of its partitions at once, so that those
   * that were revoked before need no release either.
   */
  private void lose(Set<TopicPartition> gone) {
    commits.onLost();
    incarnation++;
    drop(gone);
    if (!gone.isEmpty()) {
      loop.runReporting(() -> listener.onLost(Set.copyOf(gone)));
    }
  }

  private void drop(Set<TopicPartition> gone) {
    assigned.removeAll(gone);
    revoking.removeAll(gone);
    offsets.drop(gone);
    target().drop(gone);
    delivery.delivered().removeAll(gone);
  }

  /** The connection, or the stream, is lost, and with it all assigned partitions. */
  void onStreamLost() {
    noteReached();
    Set<TopicPartition> gone = new LinkedHashSet<>(assigned);
    receiver.drop(gone);
    lose(gone);
  }

  /** A static member leaves its group for a while when its connection ends. */
  boolean isStatic() {
    return given(ConsumerSettings.GROUP_INSTANCE_ID) != null;
  }

  /** True if the member has joined, and no partition is being revoked. */
  boolean isSettled() {
    return memberEpoch > 0 && receiver.positions().offsets().keySet().equals(assigned);
  }

  int epoch() {
    return memberEpoch;
  }

  /** The member as it is now, and the positions after what is delivered and processed. */
  GroupPositions positions() {
    return new GroupPositions(
        settings.get(ConsumerSettings.GROUP_ID),
        memberId,
        memberEpoch,
        offsets.positions(assigned));
  }

  /** As {@link #positions}; fails if the member commits by itself as well. */
  Future<GroupPositions> positionsForTransaction() {
    return settings.get(ConsumerSettings.ENABLE_AUTO_COMMIT)
        ? Future.failedFuture(
            new StreamException(
                ErrorCode.INVALID_REQUEST,
                "the consumer commits offsets automatically: set enable.auto.commit to false"))
        : Future.succeededFuture(positions());
  }

  /** Commits everything that is delivered and processed. */
  Future<Map<TopicPartition, CommittedOffset>> commit() {
    return commit(target());
  }

  /** Commits the assigned partitions as far as this source calls them processed. */
  Future<Map<TopicPartition, CommittedOffset>> commit(FinishedOffsets processed) {
    return commits.commit(offsets.positions(assigned, processed), commits.generation(), false);
  }

  /** Commits what has changed, if {@code enable.auto.commit} is on; the membership ends next. */
  Future<Void> leave() {
    return offsets.commitChanges(assigned);
  }

  /** Ends the membership without telling the listener. */
  void end() {
    incarnation++;
    drop(new LinkedHashSet<>(assigned));
    offsets.end();
    heartbeats.cancel();
    commits.end();
  }
}
