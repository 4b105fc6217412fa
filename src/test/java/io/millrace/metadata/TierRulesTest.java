package io.millrace.metadata;

import static io.millrace.metadata.TierFixture.ENABLE;
import static io.millrace.metadata.TierFixture.FLIGHTS;
import static io.millrace.metadata.TierFixture.next;
import static io.millrace.metadata.TierFixture.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.TierChange;
import io.millrace.model.control.TierCommit;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TierImage;
import io.millrace.model.image.TierPointer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TierRulesTest {
  private static final String TIERED = ENABLE + "=true";

  private final TierFixture fixture = new TierFixture("");

  @Test
  void shouldGiveAPointerOnlyToATieredTopicOfAnOwner() {
    // given
    TierPointer request = TierPointer.request(5);
    fixture.rules.take(fixture.create(TIERED));
    assertThat(fixture.commit(request)).isEqualTo(ErrorCode.POLICY_VIOLATION);
    fixture.change(new TierChange.SetOwner(3));
    fixture.rules.take(fixture.alter(ENABLE + "=false remote.log.delete.on.disable=true"));
    assertThat(fixture.commit(request)).isEqualTo(ErrorCode.POLICY_VIOLATION);
    fixture.rules.take(fixture.alter(TIERED));

    // when
    ErrorCode first = fixture.commit(request);
    ErrorCode repeated = fixture.commit(request);

    // then
    assertThat(List.of(first, repeated)).containsOnly(ErrorCode.NONE);
    String folder =
        "partitions/3-%s-flights-0-%s".formatted(fixture.image().version(), fixture.topic().id());
    assertThat(fixture.pointer()).isEqualTo(new TierPointer(folder, 0, "", 5, 5, -1, 0));
  }

  @Test
  void shouldKeepTheFolderOfTheLongestTopicWithinAFileName() {
    // given
    fixture.change(new TierChange.SetOwner(Integer.MAX_VALUE));
    TopicName name = new TopicName("x".repeat(249));
    PartitionId id =
        fixture
            .rules
            .take(fixture.controller.createTopic(name, 1, 1, Map.of(ENABLE, "true"), false))
            .partitionId(0);

    // when
    fixture.rules.take(
        fixture.controller.commitTier(List.of(new TierCommit(id, 0, TierPointer.request(0)))));

    // then
    assertThat(fixture.image().tier(id).orElseThrow().folder()).hasSizeLessThan(240);
  }

  @Test
  void shouldTakeOnlyTheNextRoundOfTheCurrentLeader() {
    // given
    TierPointer first = next(fixture.tier(TIERED), 5, 20);

    // when // then
    assertThat(fixture.commit(1, first)).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
    assertThat(fixture.commit(next(first, 5, 30))).isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
    assertThat(fixture.commit(first)).isEqualTo(ErrorCode.NONE);
    assertThat(fixture.commit(first)).isEqualTo(ErrorCode.NONE);
    assertThat(fixture.commit(new TierPointer(first.folder(), 1, "rival", 5, 25, 0, 1)))
        .isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
    assertThat(fixture.commit(new TierPointer("other", 2, "m2", 5, 25, 0, 1)))
        .isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
    assertThat(fixture.commit(next(first, 5, 19))).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(fixture.pointer()).isEqualTo(first);
  }

  @Test
  void shouldNeverLowerTheStart() {
    // given
    TierPointer first = next(fixture.tier(TIERED), 5, 20);
    fixture.commit(first);

    // when
    fixture.commit(first.startingAtLeast(40));
    fixture.commit(first);
    fixture.commit(next(first, 5, 30));

    // then
    assertThat(fixture.pointer()).isEqualTo(next(first, 40, 30));
  }

  @Test
  void shouldLetTheEndOfACompactedTopicFall() {
    // given
    TierPointer first = next(fixture.tier(TIERED + " cleanup.policy=compact"), 5, 20);
    fixture.commit(first);

    // when // then
    assertThat(fixture.commit(next(first, 5, 10))).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldDecideEachCommitOfACommandAndChangeNoTopic() {
    // given
    TierPointer first = next(fixture.tier(TIERED), 5, 20);
    ClusterImage before = fixture.image();
    PartitionId id = fixture.topic().partitionId(0);
    List<TierCommit> commits =
        List.of(
            new TierCommit(id, 0, first),
            new TierCommit(fixture.topic().partitionId(7), 0, first),
            new TierCommit(id, 0, first.startingAtLeast(9)));

    // when
    List<PartitionResult> results = fixture.rules.take(fixture.controller.commitTier(commits));

    // then
    assertThat(results)
        .extracting(PartitionResult::error)
        .containsExactly(ErrorCode.NONE, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.NONE);
    assertThat(fixture.pointer().startOffset()).isEqualTo(9);
    assertThat(fixture.image().changesSince(before).isEmpty()).isTrue();
    assertThat(fixture.image().tiers().changedSince(before.tiers())).containsExactly(id);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldReleaseFoldersUntilTheyAreSwept(boolean deletesTopic) {
    // given
    String folder = fixture.tier(TIERED).folder();

    // when
    fixture.rules.take(
        deletesTopic
            ? fixture.controller.deleteTopic(FLIGHTS)
            : fixture.alter(ENABLE + "= remote.log.delete.on.disable=true"));

    // then
    assertThat(fixture.image().tiers().pointers()).isEmpty();
    assertThat(fixture.image().tiers().releasedFolders()).containsExactly(folder);
    fixture.change(new TierChange.ForgetFolders(List.of(folder)));
    assertThat(fixture.image().tiers().releasedFolders()).isEmpty();
  }

  @Test
  void shouldForgetTheOldestOfTooManyReleasedFolders() {
    // given
    List<String> folders =
        IntStream.rangeClosed(0, TierImage.RELEASED_LIMIT).mapToObj(String::valueOf).toList();

    // when
    Set<String> kept = fixture.image().tiers().withReleased(folders, List.of()).releasedFolders();

    // then
    assertThat(List.copyOf(kept)).isEqualTo(folders.subList(1, folders.size()));
  }

  @Test
  void shouldNeverLowerItsOwnerNumber() {
    // when
    fixture.change(new TierChange.SetOwner(3));

    // then
    assertThat(fixture.change(new TierChange.SetOwner(3))).isZero();
    assertThat(refusal(fixture.controller.changeTier(new TierChange.SetOwner(2))))
        .contains("is owner 3");
    assertThat(fixture.image().tierOwner()).hasValue(3);
  }

  @Test
  void shouldTakeNoRoundWhileItIsSuspended() {
    // given
    TierPointer next = TierFixture.next(fixture.tier(TierFixture.ENABLE + "=true"), 5, 9);

    // when
    fixture.change(new TierChange.Suspend());

    // then
    assertThat(fixture.commit(next)).isEqualTo(ErrorCode.POLICY_VIOLATION);
    fixture.change(new TierChange.SetOwner(3));
    assertThat(fixture.commit(next)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldGrantEachCatalogOnce() {
    // given
    fixture.change(new TierChange.SetOwner(3));
    TierChange begin = new TierChange.BeginBackup(fixture.image().version());

    // when
    fixture.change(begin);

    // then
    assertThat(refusal(fixture.controller.changeTier(begin))).contains("cannot follow");
  }
}
