package io.millrace.verticle.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.report.RestoreSteps;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.restore.KeptLog;
import io.millrace.model.restore.KeptTopic;
import io.millrace.model.restore.OffsetSpan;
import io.millrace.verticle.restore.PartitionChoice.Offer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrashPlanTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final TopicId OLD = new TopicId(1, 1);
  private static final TopicId NEW = new TopicId(1, 2);
  private static final ClusterImage NONE = ClusterImage.empty();
  private static final ClusterImage EXISTING =
      NONE.withTopic(
          new TopicImage(
              NEW,
              new TopicName("t"),
              List.of(
                  new PartitionImage(0, Optional.of(TWO), 5, 0, List.of(ONE, TWO), List.of(TWO))),
              TopicSettings.of(
                  Map.of("retention.ms", "7", "local.retention.ms", "5", "segment.ms", "9")),
              false));

  private static OffsetSpan span(long start, long end) {
    return new OffsetSpan(start, end);
  }

  private static KeptLog log(int epoch, long logStart, OffsetSpan... spans) {
    return new KeptLog(0, epoch, logStart, 70, false, List.of(spans));
  }

  private static KeptTopic topic(TopicId id, long removedMs, KeptLog log) {
    return new KeptTopic(id, removedMs, Optional.empty(), List.of(log));
  }

  private static TrashPlan plan(ClusterImage image, OptionalLong before, KeptLog one, KeptLog two) {
    return TrashPlan.of(
            Map.of(ONE, List.of(topic(NEW, 9, one)), TWO, List.of(topic(NEW, 9, two))),
            image,
            before)
        .get(0);
  }

  private static PartitionChoice ofDeleted(KeptLog one, KeptLog two) {
    return plan(NONE, OptionalLong.empty(), one, two).partitions().get(0);
  }

  @Test
  void shouldPreferTheNewestEpochToALongerHistoryAndNameWhatItLacks() {
    // when
    PartitionChoice choice = ofDeleted(log(4, 0, span(10, 80)), log(3, 0, span(0, 99)));

    // then
    assertThat(choice.best()).contains(new Offer(ONE, 4, span(10, 80)));
    assertThat(choice.missing(span(10, 80))).containsExactly(span(0, 10), span(80, 99));
    assertThat(choice.unconfirmed(span(10, 80))).containsExactly(span(70, 80));
  }

  @Test
  void shouldLeaveOutRecordsThatALaggingReplicaHadNotDeletedYet() {
    // when
    PartitionChoice choice = ofDeleted(log(3, 0, span(0, 81)), log(3, 30, span(20, 80)));

    // then
    assertThat(choice.best()).contains(new Offer(ONE, 3, span(30, 81)));
  }

  @Test
  void shouldTurnToAnotherReplicaAfterDamageAndNeverMergeThem() {
    // given
    PartitionChoice choice = ofDeleted(log(3, 0, span(0, 81)), log(3, 0, span(0, 80)));

    // when // then
    choice.onDamage(ONE, span(5, 20));
    assertThat(choice.best()).contains(new Offer(TWO, 3, span(0, 80)));
    choice.onDamage(TWO, span(40, 50));
    assertThat(choice.best()).contains(new Offer(ONE, 3, span(20, 81)));
  }

  @Test
  void shouldPreferTheDeletedRecordsOfAnExistingTopicAndKeepThemForEver() {
    // when
    TrashPlan plan =
        plan(
            EXISTING,
            OptionalLong.empty(),
            log(3, 50, span(0, 40), span(50, 900)),
            log(5, 50, span(45, 999)));

    // then
    assertThat(plan.partitions().get(0).best()).contains(new Offer(ONE, 3, span(0, 40)));
    assertThat(plan.restoredLayout())
        .isEqualTo(
            new KeptTopic.Layout(
                1, 2, Map.of("retention.ms", "-1", "retention.bytes", "-1", "segment.ms", "9")));
  }

  @Test
  void shouldTakeFromNoNodeWhatOneHasPurged() {
    // when
    TrashPlan plan =
        plan(
            EXISTING,
            OptionalLong.empty(),
            log(5, 50, span(0, 70)),
            log(5, 50, span(40, 70)).purgedBelow(30));

    // then
    assertThat(plan.partitions().get(0).best()).contains(new Offer(ONE, 5, span(30, 70)));
  }

  @Test
  void shouldJoinNothingToALogThatAnyReplicaHasCompacted() {
    // given
    KeptLog compacted = new KeptLog(0, 3, 30, 70, true, List.of(span(0, 70)));

    // when
    TrashPlan plan = plan(NONE, OptionalLong.of(1), log(3, 30, span(0, 80)), compacted);

    // then
    assertThat(plan.partitions().get(0).best()).contains(new Offer(ONE, 3, span(30, 80)));
  }

  @ParameterizedTest
  @CsvSource({"0, , true", "20, , false", "20, 100, true", "20, 101, false"})
  void shouldChooseAmongTheTopicsOfAName(long startOfNew, Long beforeMs, boolean isOld) {
    // given
    List<KeptTopic> kept =
        List.of(
            topic(OLD, 100, log(0, 0, span(0, 70))),
            topic(NEW, -1, log(0, startOfNew, span(0, 70))));
    OptionalLong before = beforeMs == null ? OptionalLong.empty() : OptionalLong.of(beforeMs);

    // when
    List<TrashPlan> plans = TrashPlan.of(Map.of(ONE, kept), EXISTING, before);

    // then
    assertThat(plans.get(0).source()).isEqualTo(isOld ? OLD : NEW);
  }

  @Test
  void shouldKnowTheSplitsOfADeletedTopicFromAnyNode() {
    // given: the later removal is that of a node of release 0.10.0
    TopicSplits splits = TopicSplits.parse("5:1;9:1,7:2");
    KeptTopic.Layout known = new KeptTopic.Layout(4, 1, Map.of(), Optional.of(splits));
    List<KeptLog> logs = List.of(log(3, 0, span(0, 8)));
    KeptTopic older =
        new KeptTopic(OLD, 9, Optional.of(new KeptTopic.Layout(4, 1, Map.of())), logs);
    List<KeptTopic> reported =
        RestoreSteps.topics(
            RestoreSteps.ofTopics(List.of(new KeptTopic(OLD, 8, Optional.of(known), logs))));

    // when
    TrashPlan plan =
        TrashPlan.of(Map.of(ONE, reported, TWO, List.of(older)), NONE, OptionalLong.empty()).get(0);

    // then
    assertThat(plan.splits()).contains(splits);
    assertThat(splits.all().get(1).boundariesWithin(partition -> 8))
        .containsExactly(new TopicSplits.Boundary(0, 8, 1), new TopicSplits.Boundary(1, 7, 2));
    assertThat(
            TrashPlan.of(Map.of(TWO, List.of(older)), NONE, OptionalLong.empty()).get(0).splits())
        .isEmpty();
  }
}
