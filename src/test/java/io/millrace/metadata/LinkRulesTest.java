package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.InternalTopics;
import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkChange;
import io.millrace.model.link.LinkChange.EndMirrors;
import io.millrace.model.link.LinkChange.FollowSource;
import io.millrace.model.link.LinkChange.MirrorEnds;
import io.millrace.model.link.LinkChange.StoreLink;
import io.millrace.model.link.LinkChange.SwitchLink;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorImage.PartitionEnd;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.PromotionTerms;
import io.millrace.model.status.RecordLoss;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LinkRulesTest {
  private static final TopicName ORDERS = new TopicName("orders");
  private static final StoreLink CREATE =
      new StoreLink(Map.of("bootstrap.servers", "east:9092", "reuse", "true"), Map.of(), true);

  private final RulesFixture rules = new RulesFixture();

  @BeforeEach
  void link() {
    rules.brokers(new NodeId(1));
    change(CREATE);
  }

  private void change(LinkChange change) {
    rules.take(rules.controller.changeLink("east", change));
  }

  private static String refusal(Decision<?> decision) {
    return decision instanceof Decision.Refused<?> refused ? refused.toString() : "not refused";
  }

  private static FollowSource source(TopicName name, Integer... epochs) {
    return new FollowSource(name, "id", "", List.of(epochs), Map.of("retention.ms", "5"), 1);
  }

  private TopicImage topic(TopicName name) {
    return rules.state().cluster().topic(name).orElseThrow();
  }

  private List<Integer> epochs() {
    return topic(ORDERS).partitions().stream().map(PartitionImage::leaderEpoch).toList();
  }

  private EndMirrors promotionOf(TopicName name) {
    List<PartitionEnd> ends =
        Collections.nCopies(topic(name).partitions().size(), new PartitionEnd(7, 7, 1));
    return new EndMirrors(
        MirrorState.PROMOTING, List.of(new MirrorEnds(topic(name).id(), ends)), 2);
  }

  @Test
  void shouldKeepLeaderEpochsAheadOfTheSources() {
    // given
    change(source(ORDERS, 0, 7));

    // when
    change(source(ORDERS, 50, 58, 3));

    // then
    assertThat(epochs()).containsExactly(100, 158, 103);
  }

  @Test
  void shouldKeepAMirrorsOwnKeyIndexAndAddPartitionsOnlyForItsSource() {
    // given
    change(source(ORDERS, 0));
    rules.take(rules.controller.alterTopic(ORDERS, Map.of("key.index.enable", "true")));

    // when
    change(source(ORDERS, 0, 0));
    change(new SwitchLink(MirrorState.PROMOTING, List.of()));
    change(promotionOf(ORDERS));

    // then
    assertThat(refusal(rules.controller.createPartitions(ORDERS, 3)))
        .contains("keeps its 2 partitions while it has key.index.enable");
  }

  @Test
  void shouldLearnTheIdThatATopicGetsWhenItsSourceIsUpgraded() {
    // given
    change(new FollowSource(ORDERS, "", "", List.of(0), Map.of(), 1));
    change(source(ORDERS, 0));

    // when
    change(new FollowSource(ORDERS, "other", "", List.of(0), Map.of(), 1));

    // then
    assertThat(topic(ORDERS).mirror().orElseThrow().reason()).contains("it was created again");
  }

  @Test
  void shouldEndInOneEpochThatTheSourceWillNotReach() {
    // given
    change(source(ORDERS, 0, 7));
    change(new SwitchLink(MirrorState.PROMOTING, List.of()));

    // when
    change(promotionOf(ORDERS));
    change(source(ORDERS, 70_000, 70_000));

    // then
    assertThat(epochs()).containsExactly(65_643, 65_643);
    assertThat(rules.state().cluster().requireLink("east").state()).isEqualTo(MirrorState.PROMOTED);
    assertThat(
            refusal(
                rules.controller.changeLink(
                    "east", new SwitchLink(MirrorState.COPYING, List.of()))))
        .contains("copies no more");
  }

  @Test
  void shouldNotEndAPromotionThatHasGotAnotherMirrorOrWasCalledOff() {
    // given
    change(source(ORDERS, 0));
    change(new SwitchLink(MirrorState.PROMOTING, List.of()));
    EndMirrors end = promotionOf(ORDERS);

    // when // then
    change(source(new TopicName("late"), 0));
    assertThat(refusal(rules.controller.changeLink("east", end)))
        .contains("have changed meanwhile");
    change(new SwitchLink(MirrorState.COPYING, List.of()));
    assertThat(refusal(rules.controller.changeLink("east", end)))
        .contains("have changed meanwhile");
  }

  @Test
  void shouldExpireNothingByItsOwnClockUntilItHasEnded() {
    // given
    change(source(ORDERS, 0));
    TopicImage mirror = topic(ORDERS);
    change(new SwitchLink(MirrorState.PROMOTING, List.of()));

    // when
    change(promotionOf(ORDERS));

    // then
    assertThat(
            Stream.of(mirror, topic(ORDERS))
                .map(
                    each ->
                        each.mirror()
                            .orElseThrow()
                            .retaining(each.settings())
                            .get(TopicSettings.RETENTION_MS)))
        .containsExactly(-1L, 5L);
  }

  @Test
  void shouldNotReuseATopicThatOnlyHasTheSameName() {
    // given
    rules.take(rules.controller.createTopic(ORDERS, 1, 1, Map.of(), false));

    // when
    Decision<Integer> decision = rules.controller.changeLink("east", source(ORDERS, 0));

    // then
    assertThat(refusal(decision)).contains("another topic 'orders' exists here");
  }

  @Test
  void shouldNotReuseAPartitionThatEachSiteHasAddedByItself() {
    // given
    rules.take(rules.controller.createTopic(ORDERS, 2, 1, Map.of(), false));
    String id = topic(ORDERS).id().toString();

    // when
    Decision<Integer> addedOnBoth =
        rules.controller.changeLink(
            "east", new FollowSource(ORDERS, "id", id, List.of(65_636, 0), Map.of(), 1));

    // then
    assertThat(refusal(addedOnBoth)).contains("partition 1 of 'orders'");
    change(new FollowSource(ORDERS, "id", id, List.of(65_636, 65_640, 0), Map.of(), 1));
    assertThat(topic(ORDERS).readOnlyMirror()).as("one added only at the source").isPresent();
  }

  @Test
  void shouldLetTheRegistryWriteOnlyAfterThePromotionOfItsTopic() {
    // given
    change(source(InternalTopics.SCHEMAS, 0));
    assertThat(
            refusal(
                rules.controller.alterTopic(
                    InternalTopics.SCHEMAS, Map.of("schema.registry", "true"))))
        .contains("is a mirror");
    change(new SwitchLink(MirrorState.PROMOTING, List.of()));

    // when
    change(promotionOf(InternalTopics.SCHEMAS));

    // then
    assertThat(topic(InternalTopics.SCHEMAS).settings().given())
        .containsEntry("schema.registry", "true")
        .containsEntry("cleanup.policy", "compact");
  }

  @Test
  void shouldStopAMirrorWhoseLossIsAccepted() {
    // given
    NodeId node = new NodeId(1);
    rules.topic(ORDERS, List.of(node));
    change(new FollowSource(ORDERS, "id", topic(ORDERS).id().toString(), List.of(0), Map.of(), 1));
    rules.fence(node);
    rules.register(node, "disk" + node, true);
    rules.unfence(node);
    RecordLoss loss = new RecordLoss(0, 100, 100, 100, true);
    rules.tellPosition(
        node, ReplicaPosition.offline(rules.partition().leaderEpoch(), Optional.of(loss)));

    // when
    List<PartitionResult> results =
        rules.decide(
            brokers ->
                brokers.acceptLoss(new ControllerCommand.AcceptLoss(ORDERS, List.of(0), false)));

    // then
    assertThat(results.get(0).reason()).contains("The mirror stops");
    assertThat(topic(ORDERS).mirror().orElseThrow().state()).isEqualTo(MirrorState.STOPPED);
  }

  @Test
  void shouldKeepLinksAndMirrorsInASnapshotAndInARecovery() {
    // given
    change(source(ORDERS, 0));
    change(
        new LinkChange.NoteMirror(
            topic(ORDERS).id(), "why", 9, List.of(new MirrorImage.Gap(0, 1, 2, 3))));

    // when
    MetadataState restored = ImageApplier.restore(rules.state().index(), rules.state().toRecords());
    ClusterImage recovered = SurvivorState.of(restored, new NodeId(1), Set.of(), "other").cluster();

    // then
    assertThat(recovered.links()).isEqualTo(rules.state().cluster().links());
    assertThat(recovered.topic(ORDERS).orElseThrow().mirror())
        .isEqualTo(topic(ORDERS).mirror())
        .get()
        .returns(MirrorState.STOPPED, MirrorImage::state);
  }

  @Test
  void shouldEndNoPromotionAfterItsDeadlineAndGiveTheNextItsOwnTerms() {
    // given
    change(source(ORDERS, 0));
    rules.take(
        rules.controller.promoteLink(
            new ControllerCommand.PromoteLink("east", List.of(), 2, List.of("group:billing"))));
    change(new StoreLink(Map.of("sync.interval.ms", "200"), Map.of(), false));

    // when
    Decision<?> late = rules.controller.changeLink("east", promotionOf(ORDERS));
    change(new SwitchLink(MirrorState.PROMOTING, List.of()));

    // then
    assertThat(refusal(late)).contains("the time of the promotion is over");
    assertThat(rules.state().cluster().requireLink("east").terms()).isEqualTo(PromotionTerms.NONE);
  }

  @Test
  void shouldKeepTheFirstAddressOfAFileWhateverBecomesOfItsLink() {
    // given
    change(new StoreLink(Map.of("client.config", "secret"), Map.of(), false));

    // when
    change(new StoreLink(Map.of("bootstrap.servers", "other:9092"), Map.of(), false));
    change(new LinkChange.DeleteLink());
    change(
        new StoreLink(
            Map.of("bootstrap.servers", "other:9092", "client.config", "Secret."), Map.of(), true));

    // then
    assertThat(rules.state().toRecords())
        .filteredOn(MetadataRecord.LinkFileBound.class::isInstance)
        .containsExactly(new MetadataRecord.LinkFileBound("secret", List.of("east:9092")));
  }
}
