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
   * How many signs of life are sent in each {@code max.poll.interval.ms}, after which the broker
   * removes a silent member.
   */
  private static final int SIGNS_PER_INTERVAL = 3;

  private static final RebalanceListener NOBODY = new RebalanceListener() {};

  private final SettingValues settings;
  private final EventLoop loop;
  private final RandomGenerator random;
  private final ConsumerStream stream;
  private final OffsetCommitter offsets;
  private final WaitingCommits commits;
  private final Set<TopicPartition> assigned = new LinkedHashSet<>();
  private final Set<TopicPartition> revoking = new HashSet<>();

  private final MemberStart start = new MemberStart();
  private RebalanceListener listener = NOBODY;
  private String memberId = "";
  private int memberEpoch;
  private int life; // Callbacks of an earlier life are ignored.
  private EventLoop.Timer signs = () -> {};

  GroupMembership(
      SettingValues settings, EventLoop loop, RandomGenerator random, ConsumerStream stream) {
    this.settings = settings;
    this.loop = loop;
    this.random = random;
    this.stream = stream;
    this.offsets = new OffsetCommitter(settings, loop, stream, assigned);
    this.commits = new WaitingCommits(settings, loop, stream, offsets, assigned);
  }

  WaitingCommits commits() {
    return commits;
  }

  OffsetCommitter offsets() {
    return offsets;
  }

  void listener(@Nullable RebalanceListener told) {
    listener = told == null ? NOBODY : told;
  }

  private RecordTarget target() {
    return stream.delivery().target();
  }

  /** Begins a new membership. */
  void begin() {
    life++;
    memberId = Long.toHexString(random.nextLong()) + Long.toHexString(random.nextLong());
    memberEpoch = 0;
    start.clear();
    offsets.begin();
    int intervalMs = settings.get(ConsumerSettings.MAX_POLL_INTERVAL_MS) / SIGNS_PER_INTERVAL;
    signs = loop.repeat(Math.max(1, intervalMs), this::showLife);
  }

  private void showLife() {
    if (target().isAlive() && stream.isOpen()) {
      stream.connection().send(new Credit(stream.streamId(), 0L, 0L));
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
    if (message instanceof Assigned told) {
      onAssigned(told);
    } else if (message instanceof Revoked told) {
      onRevoked(told);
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
      stream.connection().reset("a partition was assigned again before its release");
      return;
    }
    Map<TopicPartition, Long> positions = new LinkedHashMap<>();
    for (Position position : message.getPositions()) {
      TopicPartition partition = TopicPartition.of(position.getTopic(), position.getPartition());
      assigned.add(partition);
      positions.put(partition, position.getNextOffset());
      start.onAssigned(partition, position);
      stream.receiver().begin(position);
      commits.onAssigned(position);
      stream.pauses().onBegun(partition);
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
    stream.receiver().drop(gone);
    stream.topUp();
    if (message.getLost()) {
      lose(gone);
      return;
    }
    revoking.addAll(gone);
    int mine = life;
    target().whenIdle(gone, () -> tellRevoked(gone, mine));
  }

  private void tellRevoked(Set<TopicPartition> gone, int mine) {
    if (mine != life) {
      return;
    }
    settled(gone)
        .onComplete(
            done ->
                loop.execute(
                    () -> {
                      if (mine == life) {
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
    int mine = life;
    offsets
        .commitChanges(gone)
        .onComplete(
            done -> {
              if (mine == life && stream.isOpen()) {
                stream
                    .connection()
                    .send(new Released(stream.streamId(), AdminGroupRequests.named(gone)));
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
    life++;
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
    stream.delivery().delivered().removeAll(gone);
  }

  /** The connection, or the stream, is lost, and with it all assigned partitions. */
  void onStreamLost() {
    noteReached();
    Set<TopicPartition> gone = new LinkedHashSet<>(assigned);
    stream.receiver().drop(gone);
    lose(gone);
  }

  /** A static member leaves its group for a while when its connection ends. */
  boolean isStatic() {
    return given(ConsumerSettings.GROUP_INSTANCE_ID) != null;
  }

  /** True if the member has joined, and no partition is being revoked. */
  boolean isSettled() {
    return memberEpoch > 0 && stream.receiver().positions().offsets().keySet().equals(assigned);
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
    life++;
    drop(new LinkedHashSet<>(assigned));
    offsets.end();
    signs.cancel();
    commits.end();
  }
}
