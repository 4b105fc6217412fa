package io.millrace.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.Effect;
import io.millrace.coordinator.Reply;
import io.millrace.group.assignor.RangeAssignor;
import io.millrace.group.assignor.StickyTaskAssignor;
import io.millrace.group.assignor.UniformAssignor;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.CommittedOffset;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.share.ShareStateReply;
import io.millrace.testing.Seeds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Drives a coordinator as its verticle does, on virtual time: replays what it decides, keeps it as
 * bytes, collects replies, and can load another coordinator from what was kept.
 */
final class CoordinatorDriver {
  static final TopicName TOPIC = new TopicName("orders");
  static final long WALL_MS = 1_700_000_000_000L;
  private static final NodeId NODE = new NodeId(1);

  private final GroupDependencies parts;
  private final KeptRecords log = new KeptRecords();
  private final Deque<VerifyTransaction> questions = new ArrayDeque<>();
  private final Deque<AskShareState> shareQuestions = new ArrayDeque<>();
  private final Map<Long, GroupReply> replies = new HashMap<>();
  private GroupCoordinator coordinator;
  private ClusterImage image = ClusterImage.empty();
  private long nowNanos = 1;
  private long wallOffsetMs = WALL_MS;
  private final Deque<CoordinatorResult<GroupRecord, GroupReply>> uncommitted = new ArrayDeque<>();
  private boolean isSlow;
  private long lastRequestId;
  private int recordCount;

  CoordinatorDriver() {
    this(Map.of());
  }

  CoordinatorDriver(Map<String, String> given) {
    this(given, 1);
  }

  CoordinatorDriver(Map<String, String> given, long seed) {
    SettingValues settings = BrokerSettings.of(given);
    Random random = Seeds.random(seed);
    this.parts =
        new GroupDependencies(
            settings,
            new TextSubscriptions(),
            List.of(new UniformAssignor(), new RangeAssignor()),
            new StickyTaskAssignor(),
            () -> new UUID(random.nextLong(), random.nextLong()),
            (access, reader, topic) -> true,
            (groupId, epoch, cause, repeatable) -> {},
            new StateMemory(settings.get(ServerSettings.STATE_MEMORY_BYTES)));
    createTopic(TOPIC, 4, 1);
    createTopic(InternalTopics.OFFSETS, 1, 0);
    reload();
  }

  /** Another coordinator of the same node, with the same topics and a log of its own. */
  CoordinatorDriver(CoordinatorDriver sibling) {
    this.parts = sibling.parts;
    this.image = sibling.image;
    reload();
  }

  StateMemory memory() {
    return parts.memory();
  }

  /**
   * Another coordinator takes over, and knows only what was kept: what was not committed is lost.
   */
  void reload() {
    uncommitted.clear();
    questions.clear();
    shareQuestions.clear();
    coordinator = new GroupCoordinator(parts);
    log.replayInto(coordinator);
    coordinator.onImage(image, nowNanos, wallMs());
    coordinator.loaded(nowNanos);
    advance(0);
  }

  /** Another coordinator takes over, and also finds this record, as an earlier release left it. */
  void reloadWith(GroupRecord stored) {
    log.add(stored);
    reload();
  }

  /** The coordinator's node has not yet heard of the topic. */
  void reloadWithImageFromBeforeTheTopic() {
    ClusterImage newest = image;
    image = ClusterImage.empty();
    reload();
    advance(TimeUnit.HOURS.toMillis(1));
    image = newest;
  }

  /** A driver with other settings, whose coordinator is loaded from what this one kept. */
  CoordinatorDriver reloadedWith(Map<String, String> given) {
    CoordinatorDriver other = new CoordinatorDriver(given);
    log.copyTo(other.log);
    other.nowNanos = nowNanos;
    other.reload();
    return other;
  }

  /** Sends a request without expecting its reply at once. */
  long send(GroupRequest<?> request) {
    long requestId = ++lastRequestId;
    take(coordinator.handle(requestId, request, nowNanos, wallMs()));
    return requestId;
  }

  <R extends GroupReply> R ask(GroupRequest<R> request) {
    return replyTo(send(request));
  }

  boolean isAnswered(long requestId) {
    return replies.containsKey(requestId);
  }

  @SuppressWarnings("unchecked") // the caller says what it asked for
  <R extends GroupReply> R replyTo(long requestId) {
    assertThat(replies).as("reply to request %d", requestId).containsKey(requestId);
    return (R) replies.get(requestId);
  }

  long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(nowNanos);
  }

  void forget(long requestId) {
    coordinator.forget(requestId);
    advance(0);
  }

  /** Lets time pass; ticks when the coordinator says so, and never otherwise. */
  void advance(long ms) {
    long untilNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(ms);
    long deadline = coordinator.nextDeadlineNanos();
    while (deadline <= untilNanos) {
      nowNanos = Math.max(nowNanos, deadline);
      take(coordinator.tick(nowNanos, wallMs()));
      assertThat(coordinator.nextDeadlineNanos() > deadline || deadline == nowNanos).isTrue();
      deadline = coordinator.nextDeadlineNanos();
    }
    nowNanos = untilNanos;
  }

  /** Somebody sets the machine's clock. */
  void setClockForward(long ms) {
    wallOffsetMs += ms;
  }

  private long wallMs() {
    return wallOffsetMs + TimeUnit.NANOSECONDS.toMillis(nowNanos);
  }

  private void take(CoordinatorResult<GroupRecord, GroupReply> coordinatorResult) {
    coordinatorResult.records().forEach(coordinator::replay);
    coordinatorResult.transactions().forEach(coordinator::replayTransaction);
    uncommitted.add(coordinatorResult);
    if (!isSlow) {
      commitAll();
    }
  }

  /** From here on nothing is committed, and no reply leaves, before {@link #commitAll}. */
  void commitSlowly() {
    isSlow = true;
  }

  void commitQuickly() {
    isSlow = false;
    commitAll();
  }

  void commitAll() {
    for (CoordinatorResult<GroupRecord, GroupReply> coordinatorResult = uncommitted.poll();
        coordinatorResult != null;
        coordinatorResult = uncommitted.poll()) {
      coordinatorResult.records().forEach(log::add);
      recordCount += coordinatorResult.records().size();
      coordinatorResult.transactions().forEach(log::add);
      for (Effect effect : coordinatorResult.effects()) {
        if (effect instanceof AskShareState question) {
          shareQuestions.add(question);
        } else {
          questions.add((VerifyTransaction) effect);
        }
      }
      for (Reply<GroupReply> reply : coordinatorResult.replies()) {
        assertThat(replies.put(reply.requestId(), reply.response()))
            .as("request %d is answered once", reply.requestId())
            .isNull();
      }
    }
  }

  /** How many records were appended so far. */
  int recordCount() {
    return recordCount;
  }

  /** How many keys have a value. */
  int keyCount() {
    return log.keyCount();
  }

  void createTopic(TopicName name, int partitions, long id) {
    List<PartitionImage> made =
        IntStream.range(0, partitions)
            .mapToObj(
                partition ->
                    new PartitionImage(
                        partition, Optional.of(NODE), 0, 0, List.of(NODE), List.of(NODE)))
            .toList();
    TopicImage topic =
        new TopicImage(
            new TopicId(7, id), name, made, SettingValues.of(List.of(), Map.of()), false);
    changeImage(image.withTopic(topic));
  }

  void deleteTopic(TopicName name) {
    changeImage(without(name));
  }

  private ClusterImage without(TopicName name) {
    TopicId id = image.topic(name).orElseThrow().id();
    return image.withoutTopic(id).withDeletedTopics(image.deletedTopics().with(id));
  }

  ClusterImage image() {
    return image;
  }

  /** The coordinator does not see it before it is loaded again. */
  void deleteTopicUnseen(TopicName name) {
    image = without(name);
    image = image.withVersion(image.version() + 1);
  }

  void changeImage(ClusterImage changed) {
    image = changed.withVersion(image.version() + 1);
    if (coordinator != null) {
      take(coordinator.onImage(image, nowNanos, wallMs()));
    }
  }

  /** The questions to transaction coordinators that are not answered yet, the first one first. */
  Deque<VerifyTransaction> questions() {
    return questions;
  }

  /** A transaction coordinator answers the first question. */
  void answer(ErrorCode error) {
    answer(questions.remove(), error);
  }

  void answer(VerifyTransaction question, ErrorCode error) {
    take(coordinator.onVerified(question, GroupError.of(error), nowNanos, wallMs()));
  }

  /** The coordinator of a queue's state answers the first question to it. */
  void answerShareQuestion(ShareStateReply.Offsets answer) {
    take(coordinator.onShareState(shareQuestions.remove(), answer, nowNanos, wallMs()));
  }

  /** The producers with an open transaction in the log. */
  Set<Long> openProducers() {
    return log.openProducers();
  }

  GroupCoordinator coordinator() {
    return coordinator;
  }

  Described describe(String groupId) {
    return ask(new GroupRequest.Describe(groupId));
  }

  /** Commits for a client that is in no group. */
  GroupReply.OffsetsCommitted commit(String groupId, int partition, long offset) {
    return commit(groupId, new GroupRequest.Member("", Optional.empty()), -1, partition, offset);
  }

  GroupReply.OffsetsCommitted commit(
      String groupId, GroupRequest.Member member, int generation, int partition, long offset) {
    return ask(
        new GroupRequest.CommitOffsets(
            groupId,
            member,
            generation,
            List.of(new OffsetCommit(new TopicPartition(TOPIC, partition), offset, 5, "text"))));
  }

  /** The same where replies leave only when they are let go; all before is let go first. */
  Map<Integer, Long> committedNow(String groupId) {
    return now(() -> committed(groupId));
  }

  <R extends GroupReply> R askNow(GroupRequest<R> request) {
    return now(() -> ask(request));
  }

  private <V> V now(Supplier<V> question) {
    boolean wasSlow = isSlow;
    commitQuickly();
    V answer = question.get();
    isSlow = wasSlow;
    return answer;
  }

  /** All that is committed, by partition of the topic. */
  Map<Integer, Long> committed(String groupId) {
    GroupReply.OffsetsFetched fetched =
        ask(new GroupRequest.FetchOffsets(groupId, null, -1, null, false));
    Map<Integer, Long> offsets = new HashMap<>();
    for (CommittedOffset offset : new ArrayList<>(fetched.offsets())) {
      offsets.put(offset.partition().partition(), offset.offset());
    }
    return offsets;
  }
}
