package io.millrace.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.MetadataState;
import io.millrace.model.ErrorCode;
import io.millrace.model.TopicId;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.share.ShareStateReply;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShareGroupTest {
  private static final String GROUP = "workers";
  private static final ShareStateReply.Offsets DONE =
      new ShareStateReply.Offsets(ErrorCode.NONE, "", List.of());

  private final CoordinatorDriver driver = new CoordinatorDriver();

  @BeforeEach
  void supportQueues() {
    driver.changeImage(driver.image().withMetadataVersion(MetadataState.SUPPORTED_VERSION));
  }

  private GroupReply.ConsumerHeartbeatDone heartbeat(String groupId, String memberId, int epoch) {
    return driver.ask(
        new GroupRequest.ShareHeartbeat(
            groupId,
            memberId,
            new GroupRequest.ClientOrigin("client", "host"),
            epoch,
            null,
            List.of(CoordinatorDriver.TOPIC.value())));
  }

  private ErrorCode join(String memberId) {
    return heartbeat(GROUP, memberId, 0).error().code();
  }

  private long reset() {
    return driver.send(new GroupRequest.ResetShareOffsets(GROUP, Map.of()));
  }

  @Test
  void shouldLetNobodyJoinDuringAReset() {
    // given
    long reset = reset();

    // when
    ErrorCode during = join("a");
    driver.answerShareQuestion(DONE);

    // then
    assertThat(during).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    assertThat(driver.<GroupReply.ShareOffsets>replyTo(reset).error()).isEqualTo(GroupError.NONE);
    assertThat(join("a")).isEqualTo(ErrorCode.NONE);
    assertThat(driver.<GroupReply.ShareOffsets>replyTo(reset()).error().code())
        .isEqualTo(ErrorCode.NON_EMPTY_GROUP);
  }

  @Test
  void shouldShareNoIdWithAnotherKindOfGroup() {
    // given
    join("a");
    heartbeat(GROUP, "a", -1);
    driver.commit("readers", 0, 5);

    // when
    driver.commit(GROUP, 0, 5);

    // then
    assertThat(driver.committed(GROUP)).isEmpty();
    assertThat(driver.describe(GROUP).type()).isEqualTo(GroupType.SHARE);
    assertThat(heartbeat("readers", "a", 0).error().code()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
  }

  @Test
  void shouldOutliveItsMembersUntilItsStateIsDeleted() {
    // given
    join("a");

    // when
    driver.advance(TimeUnit.DAYS.toMillis(30));
    driver.send(new GroupRequest.DeleteGroup(GROUP));
    driver.answerShareQuestion(ShareStateReply.Offsets.failed(ErrorCode.REQUEST_TIMED_OUT, ""));

    // then
    assertThat(driver.describe(GROUP).state()).isEqualTo(GroupState.EMPTY);
    driver.send(new GroupRequest.DeleteGroup(GROUP));
    driver.answerShareQuestion(DONE);
    assertThat(driver.keyCount()).isZero();
  }

  @Test
  void shouldRefuseADeletionUntilASessionTimeoutAfterTheLastTake() {
    // given
    driver.ask(new GroupRequest.NoteTake(GROUP, 30_000));
    driver.ask(new GroupRequest.NoteTake(GROUP, 0));

    // when
    driver.advance(74_000);

    // then
    assertThat(driver.ask(new GroupRequest.DeleteGroup(GROUP)).error().code())
        .isEqualTo(ErrorCode.NON_EMPTY_GROUP);
    assertThat(
            driver
                .ask(new GroupRequest.DeleteShareOffsets(GROUP, Set.of(new TopicId(1, 2))))
                .error()
                .code())
        .isEqualTo(ErrorCode.NON_EMPTY_GROUP);
    driver.advance(1_000);
    driver.send(new GroupRequest.DeleteGroup(GROUP));
    driver.answerShareQuestion(DONE);
    assertThat(driver.keyCount()).isZero();
  }

  @Test
  void shouldBeTheSameAfterCompaction() {
    // given
    List.of("a", "b", "c").forEach(this::join);
    heartbeat(GROUP, "b", -1);
    GroupReply.Described before = driver.describe(GROUP);

    // when
    driver.reload();

    // then
    assertThat(before.members()).hasSize(2);
    assertThat(driver.describe(GROUP)).isEqualTo(before);
  }
}
