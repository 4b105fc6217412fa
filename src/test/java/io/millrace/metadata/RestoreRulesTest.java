package io.millrace.metadata;

import static io.millrace.metadata.TierFixture.ENABLE;
import static io.millrace.metadata.TierFixture.FLIGHTS;
import static io.millrace.metadata.TierFixture.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.codec.MetadataRecordCodec;
import io.millrace.metadata.file.ProposalBytes;
import io.millrace.metadata.raft.RaftConfig;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.control.TierChange;
import io.millrace.model.control.TierChange.BeginRestore;
import io.millrace.model.control.TierChange.FinishRestore;
import io.millrace.model.control.TierChange.RestorePartitions;
import io.millrace.model.control.TierChange.RestoredPartition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.QuorumImage;
import io.millrace.model.image.TierOwner;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RestoreRulesTest {
  private static final BeginRestore BEGIN = new BeginRestore("catalog", 2, 1L << 32);
  private static final Map<String, String> TIERED = Map.of(ENABLE, "true");
  private static final TierPointer POINTER = new TierPointer("partitions/f", 4, "m", 5, 60, 7, 80);
  private static final TopicName OTHER = new TopicName("other");

  private final TierFixture fixture = new TierFixture("topic.defaults.cleanup.policy=compact");

  private static RestorePartitions part(TopicName name, int first, TierPointer pointer) {
    return new RestorePartitions(
        name, TIERED, 3, 2, first, List.of(new RestoredPartition(70, Optional.of(pointer))));
  }

  private String refused(TierChange change) {
    return refusal(fixture.controller.changeTier(change));
  }

  @Test
  void shouldRestoreInStepsThatMayBeRepeated() {
    // given
    TierPointer second = new TierPointer("partitions/g", 1, "n", 0, 9, 0, 10);
    List<TierChange> steps = List.of(BEGIN, part(FLIGHTS, 0, POINTER), part(FLIGHTS, 1, second));

    // when
    steps.forEach(fixture::change);
    OptionalInt meanwhile = fixture.image().tierOwner();
    List<Integer> repeated = steps.stream().map(fixture::change).toList();
    fixture.change(new FinishRestore());

    // then
    assertThat(meanwhile).isEmpty();
    assertThat(repeated).containsOnly(0);
    assertThat(fixture.change(new FinishRestore())).isZero();
    assertThat(fixture.image().tierOwner()).hasValue(2);
    assertThat(fixture.image().tiers().pointers().values()).containsExactly(POINTER, second);
    assertThat(fixture.topic().partitions())
        .extracting(PartitionImage::leaderEpoch)
        .containsExactly(70, 70);
    assertThat(fixture.topic().settings().given()).isEqualTo(TIERED);
    assertThat(fixture.topic().replicationFactor()).isOne();
    assertThat(fixture.rules.state().nextProducerId()).isEqualTo(1L << 32);
    assertThat(refused(BEGIN)).contains("restored already");
  }

  @Test
  void shouldRememberTheFactorInAClusterThatLacksNodes() {
    // given
    ClusterImage cluster =
        fixture
            .image()
            .withQuorum(new QuorumImage(Optional.empty(), Set.of(new NodeId(1)), Set.of()));
    RecordDraft draft = new RecordDraft(new MetadataState(cluster, 1, 0, 0));
    NodeSettings settings = new NodeSettings(BrokerSettings.of(Map.of()), () -> cluster);

    // when
    List.of(BEGIN, part(FLIGHTS, 0, POINTER))
        .forEach(
            new RestoreRules(draft, new TopicRules(settings, new SplittableRandom(1), false))
                ::change);

    // then
    TopicImage topic = draft.image().topic(FLIGHTS).orElseThrow();
    assertThat(topic.missingReplicas(topic.partitions().get(0))).isEqualTo(2);
  }

  @Test
  void shouldRestoreOnlyAnEmptyClusterAndTakeNoTopicOfAClient() {
    // given
    fixture.rules.take(fixture.create(""));
    assertThat(refused(BEGIN)).contains("it has topic 'flights'");
    fixture.rules.take(fixture.controller.deleteTopic(FLIGHTS));
    assertThat(refused(new TierChange.ReleaseFolders(List.of("f")))).contains("not being restored");

    // when
    fixture.change(BEGIN);
    fixture.rules.take(fixture.create(""));

    // then
    assertThat(refused(new BeginRestore("later", 2, 0))).contains("another restore");
    assertThat(refused(part(FLIGHTS, 0, POINTER)))
        .contains("was created or changed during the restore");
  }

  @Test
  void shouldNeverUploadAfterARestoreThatOnlyReads() {
    // when
    List.of(
            new BeginRestore("catalog", TierOwner.NO_NUMBER, 0),
            part(FLIGHTS, 0, POINTER),
            new FinishRestore())
        .forEach(fixture::change);

    // then
    assertThat(fixture.commit(TierFixture.next(POINTER, 5, 70)))
        .isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(refused(new TierChange.SetOwner(3))).contains("only reads it");
  }

  @Test
  void shouldGiveAFolderToOneTopicAndOnlyWhileItIsReleased() {
    // given
    TierPointer pointer = fixture.tier(ENABLE + "=true");
    assertThat(refused(part(OTHER, 0, pointer))).contains("have left the object store");
    fixture.rules.take(fixture.controller.deleteTopic(FLIGHTS));

    // when
    fixture.change(part(FLIGHTS, 0, pointer));

    // then
    assertThat(fixture.pointer()).isEqualTo(pointer);
    assertThat(refused(part(OTHER, 0, pointer))).contains("being restored as topic 'flights'");
  }

  @Test
  void shouldFitTheLargestCommandIntoAnEntryOfTheLog() {
    // given
    fixture.change(BEGIN);
    String folder = "f".repeat(250);
    RestoredPartition largest =
        new RestoredPartition(
            Integer.MAX_VALUE,
            Optional.of(
                new TierPointer(
                    folder,
                    Long.MAX_VALUE,
                    folder + "m".repeat(50),
                    Long.MAX_VALUE,
                    Long.MAX_VALUE,
                    Integer.MAX_VALUE,
                    Long.MAX_VALUE)));
    int count = TierPointer.MAX_PER_COMMAND;

    // when
    Decision<Integer> decision =
        fixture.controller.changeTier(
            new RestorePartitions(
                FLIGHTS, TIERED, 1, count, 0, Collections.nCopies(count, largest)));

    // then
    List<MetadataRecord> records = ((Decision.Propose<Integer>) decision).proposal().records();
    assertThat(
            new ProposalBytes(new MetadataRecordCodec())
                .encode(records, MetadataState.SUPPORTED_VERSION))
        .hasSizeLessThan(RaftConfig.MAX_MESSAGE_BYTES / 2);
  }

  @Test
  void shouldBeginAboveTheEpochsOfADeletedTopic() {
    // given
    List.of(BEGIN, part(FLIGHTS, 0, POINTER)).forEach(fixture::change);
    fixture.rules.take(fixture.controller.deleteTopic(FLIGHTS));

    // when
    fixture.change(part(FLIGHTS, 0, POINTER));

    // then
    assertThat(fixture.topic().partitions().get(0).leaderEpoch()).isEqualTo(71);
    assertThat(fixture.change(part(FLIGHTS, 0, POINTER))).isZero();
  }
}
