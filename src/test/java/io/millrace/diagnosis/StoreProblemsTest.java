package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.StoreStatus.Upload;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TierOwner;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.StoreStall;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StoreProblemsTest {
  private static final TopicPartition ORDERS = TopicPartition.of("orders", 2);
  private static final long MINUTE_MS = 60_000;
  private static final ClusterImage OWNER =
      ClusterImage.empty()
          .withTiers(ClusterImage.empty().tiers().withOwner(new TierOwner(1, "", false, "")));

  private final long nowMs = TimeSource.SYSTEM.wallClockMs();

  private static List<Problem> problems(StoreStatus status, ClusterImage image) {
    return new StoreProblems(
            new NodeId(1),
            BrokerSettings.of(Map.of()),
            () -> status,
            any -> OptionalLong.empty(),
            TimeSource.SYSTEM)
        .problems(image);
  }

  private List<String> ofBackup(
      int ageMinutes,
      List<TopicPartition> late,
      String problem,
      String sweep,
      List<String> unnamed) {
    BackupStatus backup =
        new BackupStatus(
            nowMs,
            OptionalLong.of(nowMs - ageMinutes * MINUTE_MS),
            late,
            problem,
            false,
            sweep,
            unnamed,
            Map.of());
    StoreStatus status =
        new StoreStatus(
            List.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            Optional.of(backup),
            OptionalLong.empty());
    return problems(status, OWNER).stream().map(each -> each.text() + " " + each.cause()).toList();
  }

  @Test
  void shouldTellLateUploadsWithTheTimeUntilTheDiskIsFull() {
    // given
    List<Upload> late =
        List.of(new Upload(ORDERS, 3_000_000_000L, 20 * MINUTE_MS, 0, "no space", StoreStall.NONE));
    StoreStatus status =
        new StoreStatus(
            late,
            late,
            Optional.empty(),
            List.of(),
            Optional.empty(),
            OptionalLong.of(130 * MINUTE_MS));

    // when
    Problem problem = problems(status, OWNER).get(0);

    // then
    assertThat(problem.text())
        .isEqualTo(
            "Node 1 has not uploaded 3.0 GB of 1 partition for up to 20 min, and its disk will"
                + " be full in about 2 h 10 min.");
    assertThat(problem.cause()).isEqualTo("No space.");
    assertThat(problem.subjects()).contains("topic orders", "partition orders 2");
    assertThat(problems(status, ClusterImage.empty()).get(0).cause()).contains("does not own");
  }

  @ParameterizedTest
  @EnumSource(names = {"LEADING", "UPLOADS", "HISTORY"})
  void shouldAdviseNoDeletionOfAnEventStore(StoreStall stall) {
    // given
    List<Upload> stalled = List.of(new Upload(ORDERS, 0, 0, 0, "an object is missing", stall));
    StoreStatus status =
        new StoreStatus(
            stalled,
            List.of(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            OptionalLong.empty());
    TopicImage events =
        new TopicImage(
            new TopicId(1, 1),
            ORDERS.topic(),
            List.of(
                new PartitionImage(
                    0, Optional.empty(), 0, 0, List.of(new NodeId(1)), List.of(new NodeId(1)))),
            TopicSettings.of(Map.of("key.index.enable", "true")),
            false);

    // when // then
    assertThat(problems(status, OWNER).get(0).todo()).contains("delete");
    assertThat(problems(status, OWNER.withTopic(events)).get(0).todo()).doesNotContain("delete");
  }

  @Test
  void shouldTellOfABackupOnlyWhatIsWrong() {
    assertThat(ofBackup(14, List.of(), "a blip", "", List.of())).isEmpty();
    assertThat(ofBackup(16, List.of(), "no leader", "", List.of()))
        .containsExactly("The newest backup is 16 min old. No leader.");
    assertThat(ofBackup(1, List.of(ORDERS), "", "denied", List.of("partitions/a")))
        .satisfiesExactly(
            late ->
                assertThat(late)
                    .startsWith("The newest backup is missing recent records of 1 partition."),
            sweep ->
                assertThat(sweep)
                    .isEqualTo(
                        "Unused objects are not being deleted from the object store. Denied."),
            unnamed -> assertThat(unnamed).contains("at least 1 folder that no topic refers to"));
  }

  @Test
  void shouldNameADamagedObject() {
    List<String> damaged = List.of("the object a is damaged");
    StoreStatus status =
        new StoreStatus(
            List.of(),
            List.of(),
            Optional.empty(),
            damaged,
            Optional.empty(),
            OptionalLong.empty());

    assertThat(problems(status, OWNER))
        .extracting(Problem::cause)
        .containsExactly("The object a is damaged.");
  }

  @Test
  void shouldEstimateADiskByItsLastMinutes() {
    DiskTrend disk = new DiskTrend();

    assertThat(disk.fullInMs(0, 1_000)).isEmpty();
    assertThat(disk.fullInMs(MINUTE_MS / 2, 950)).isEmpty();
    assertThat(disk.fullInMs(MINUTE_MS, 900)).hasValue(9 * MINUTE_MS);
    assertThat(disk.fullInMs(2 * MINUTE_MS, 600)).hasValue(2 * MINUTE_MS);
    assertThat(disk.fullInMs(3 * MINUTE_MS, 700)).isEmpty();
    assertThat(disk.fullInMs(60 * MINUTE_MS, 100)).isEmpty();
  }
}
