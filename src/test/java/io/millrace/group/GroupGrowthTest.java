package io.millrace.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply.Joined;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.ClientOrigin;
import io.millrace.model.group.GroupRequest.Member;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.model.group.GroupRequest.Protocol;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.limit.StateMemory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Groups and offsets within {@code state.memory.bytes}. */
class GroupGrowthTest {
  private static final Member NOBODY = new Member("", Optional.empty());

  private final Coordination coordination =
      new Coordination(
          Map.of(
              "state.memory.bytes",
              "100000",
              "group.initial.rebalance.delay.ms",
              "0",
              "offsets.retention.minutes",
              "10080"));
  private final StateMemory memory = coordination.memory();

  GroupGrowthTest() {
    coordination.createTopic("orders", 2);
  }

  private ErrorCode commit(String groupId, int partition, String metadata) {
    TopicPartition where = new TopicPartition(new TopicName("orders"), partition);
    List<OffsetCommit> offsets = List.of(new OffsetCommit(where, 1, -1, metadata));
    return coordination
        .ask(new GroupRequest.CommitOffsets(groupId, NOBODY, -1, offsets))
        .partitions()
        .get(0)
        .error()
        .code();
  }

  /** Commits for new groups until one is refused, and returns its id. */
  private String fill() {
    return IntStream.range(0, 1_000)
        .mapToObj(number -> "g" + number)
        .filter(groupId -> commit(groupId, 0, "") == ErrorCode.POLICY_VIOLATION)
        .findFirst()
        .orElseThrow();
  }

  private Joined joinClassic(String groupId, String memberId, int metadataBytes) {
    Protocol protocol = new Protocol("p", OpaqueBytes.of(new byte[metadataBytes]));
    return coordination.ask(
        new GroupRequest.Join(
            groupId,
            new Member(memberId, Optional.empty()),
            new ClientOrigin("c", "h"),
            10_000,
            10_000,
            "connect",
            List.of(protocol),
            false,
            false,
            ""));
  }

  private ConsumerClient consumer(String memberId) {
    return new ConsumerClient(coordination, memberId, Optional.empty(), Set.of("orders"));
  }

  @Test
  void shouldRefuseNewGroupsAtTheLimitAlsoAfterALoadAndUntilOneIsDeleted() {
    // when
    String refused = fill();
    long counted = memory.usedBytes();
    coordination.compactAndReload();

    // then
    assertThat(memory.usedBytes()).isEqualTo(counted).isBetween(99_000L, 100_000L);
    assertThat(commit(refused, 0, "")).isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(
            List.of(
                joinClassic("classic", "", 1).error(),
                consumer("a").heartbeat().error(),
                new StreamsTestClient(coordination, "a", "p").poll().error()))
        .map(GroupError::code)
        .containsOnly(ErrorCode.POLICY_VIOLATION);
    coordination.ask(new GroupRequest.DeleteGroup("g100"));
    assertThat(commit(refused, 0, "")).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldLetKnownGroupsGrowALittleAndAlwaysCommit() {
    // given
    ConsumerClient member = consumer("a");
    member.heartbeat();
    fill();

    // when // then
    assertThat(commit("g0", 1, "")).isEqualTo(ErrorCode.NONE);
    assertThat(consumer("b").heartbeat().error()).isEqualTo(GroupError.NONE);
    memory.set(StateMemory.Kind.TOPICS, 50_000);
    assertThat(commit("g1", 1, "")).isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(commit("g1", 0, "longer")).isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(commit("g1", 0, "")).isEqualTo(ErrorCode.NONE);
    member.setEpoch(0);
    assertThat(member.heartbeat().error()).as("it is a member already").isEqualTo(GroupError.NONE);
  }

  @Test
  void shouldCountWhatClassicMembersSend() {
    // when
    Joined joined = joinClassic("classic", "", 60_000);

    // then
    assertThat(memory.usedBytes()).isGreaterThan(60_000);
    Map<String, OpaqueBytes> assignments =
        Map.of(joined.memberId(), OpaqueBytes.of(new byte[60_000]));
    Member leader = new Member(joined.memberId(), Optional.empty());
    GroupRequest.Sync sync = new GroupRequest.Sync("classic", leader, 1, null, null, assignments);
    assertThat(coordination.ask(sync).error().code()).isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(joinClassic("classic", "", 60_000).error().code())
        .isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(joinClassic("classic", joined.memberId(), 60_000).error())
        .isEqualTo(GroupError.NONE);
  }

  @Test
  void shouldReleaseAllMemoryOfGroupsThatExpire() {
    // given
    joinClassic("classic", "", 100);
    commit("simple", 0, "text");
    ConsumerClient member = consumer("a");
    member.heartbeat();
    member.leave();
    StreamsTestClient streams = new StreamsTestClient(coordination, "a", "p");
    assertThat(streams.poll().error()).isEqualTo(GroupError.NONE);

    // when
    for (int day = 0; day < 9; day++) {
      coordination.advance(TimeUnit.DAYS.toMillis(1));
    }

    // then
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void shouldTakeAllFirstOffsetsOfAGroupOrNone() {
    // given
    memory.set(StateMemory.Kind.TOPICS, 99_400);
    List<OffsetCommit> both =
        IntStream.range(0, 2)
            .mapToObj(number -> new OffsetCommit(TopicPartition.of("orders", number), 1, -1, ""))
            .toList();

    // when
    var reply = coordination.ask(new GroupRequest.CommitOffsets("g", NOBODY, -1, both));

    // then
    assertThat(reply.error().code()).isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(coordination.log()).isEmpty();
    assertThat(commit("g", 0, "")).isEqualTo(ErrorCode.NONE);
  }
}
