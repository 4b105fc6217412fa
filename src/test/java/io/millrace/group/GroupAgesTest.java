package io.millrace.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.PartitionId;
import io.millrace.model.StartRule.Origin;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.ConsumerHeartbeat;
import io.millrace.model.group.GroupState;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupAgesTest {
  private static final TopicName OLD = CoordinatorDriver.TOPIC;
  private static final TopicName LATER = new TopicName("later");
  private static final long DAY_MS = 24 * 60 * 60 * 1_000L;

  private final CoordinatorDriver driver =
      new CoordinatorDriver(Map.of("offsets.retention.minutes", "10080"));
  private TopicImage model;

  @BeforeEach
  void upgrade() {
    driver.changeImage(driver.image().withMetadataVersion(Feature.OLDEST_VERSION));
    model = driver.image().topic(OLD).orElseThrow();
  }

  private void create(TopicName name) {
    ClusterImage image = driver.image();
    long version = image.version() + 1;
    driver.changeImage(
        image.withTopic(
            new TopicImage(
                new TopicId(9, version),
                name,
                model.partitions(),
                model.settings(),
                false,
                1,
                false,
                Optional.empty(),
                version)));
  }

  private void visit(String groupId) {
    GroupRequest.Member member = new GroupRequest.Member("one", Optional.empty());
    GroupRequest.ClientOrigin origin = new GroupRequest.ClientOrigin("client", "/host");
    List<String> topics = List.of(OLD.value());
    driver
        .ask(
            new ConsumerHeartbeat(
                groupId, member, origin, 0, null, 1_000, topics, null, null, List.of()))
        .error()
        .requireNone();
    driver.ask(
        new ConsumerHeartbeat(groupId, member, origin, -1, null, -1, null, null, null, null));
  }

  private GroupReply.Origins ask(String groupId, PartitionId partition) {
    return driver.ask(
        new GroupRequest.FindOrigins(groupId, driver.image().version(), List.of(), "")
            .of(List.of(partition)));
  }

  private boolean isNew(String groupId, TopicName topic) {
    return ask(groupId, firstOf(topic)).partitions().getFirst().origin() != Origin.OLD;
  }

  @Test
  void shouldCallOnlyTheTopicsNewThatAreCreatedAfterAGroup() {
    // given
    visit("joined");
    driver.commit("committed", 0, 1);

    // when
    create(LATER);
    List.of("joined", "committed", "young").forEach(this::visit);
    driver.commit("committed", 0, 2);
    driver.reload();

    // then
    assertThat(List.of("joined", "committed")).allMatch(group -> isNew(group, LATER));
    assertThat(List.of("young", "unknown")).noneMatch(group -> isNew(group, LATER));
    assertThat(isNew("joined", OLD)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"0, true", "2, false"})
  void shouldOutlastTheOnlyTopicOfAGroupForTheRetentionOfOffsets(int moreDays, boolean isKept) {
    // given
    visit("g");
    driver.commit("g", 0, 1);
    driver.deleteTopic(OLD);
    driver.advance(6 * DAY_MS);
    driver.reload();

    // when
    create(OLD);
    driver.advance(moreDays * DAY_MS);

    // then
    assertThat(driver.keyCount() > 0).isEqualTo(isKept);
    assertThat(isNew("g", OLD)).isEqualTo(isKept);
  }

  @Test
  void shouldBeginAsANewGroupAfterItsDeletionOrExpiry() {
    // given
    List.of("expired", "deleted").forEach(this::visit);
    driver.commit("expired", 0, 1);
    driver.advance(2 * DAY_MS);
    create(LATER);

    // when
    GroupReply.Done deletion = driver.ask(new GroupRequest.DeleteGroup("deleted"));

    // then
    assertThat(deletion.error().code()).isEqualTo(ErrorCode.NONE);
    assertThat(isNew("deleted", LATER)).isFalse();
    assertThat(isNew("expired", LATER)).isTrue();
    driver.advance(6 * DAY_MS);
    assertThat(isNew("expired", LATER)).isFalse();
  }

  @Test
  void shouldMakeOnlyTheTopicOldWhoseOffsetsAreDeleted() {
    // given
    visit("g");
    create(LATER);
    driver.deleteTopic(OLD);
    create(OLD);
    driver.commit("g", 0, 1);

    // when
    driver.ask(
        new GroupRequest.DeleteOffsets(
            "g", List.of(new TopicPartition(OLD, 0), new TopicPartition(LATER, 0))));
    driver.reload();

    // then
    assertThat(isNew("g", OLD)).isFalse();
    assertThat(isNew("g", LATER)).isTrue();
  }

  /** Subscribes now, and returns the origin of each topic's first partition. */
  private List<Origin> subscribe(String pattern, TopicName... topics) {
    ClusterImage image = driver.image();
    GroupReply.Origins reply =
        driver.ask(
            new GroupRequest.FindOrigins(
                "g",
                image.version(),
                Stream.of(topics).map(TopicName::value).toList(),
                pattern,
                Stream.of(topics)
                    .flatMap(name -> image.topic(name).stream())
                    .map(topic -> topic.partitionId(0))
                    .toList(),
                Map.of()));
    reply.error().requireNone();
    return reply.partitions().stream().map(GroupReply.PartitionOrigin::origin).toList();
  }

  @Test
  void shouldTellAnAwaitedTopicFromANewerOneThatExistedWhenItWasNamed() {
    // given
    TopicName matched = new TopicName("matched");
    TopicName added = new TopicName("added");
    subscribe("", OLD, LATER);
    subscribe("m.*");

    // when
    List.of(LATER, matched, added).forEach(this::create);
    driver.reload();

    // then the answers stay, although each subscription is stored
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(subscribe("", OLD, LATER, added))
          .containsExactly(Origin.OLD, Origin.AWAITED_TOPIC, Origin.NEWER_TOPIC);
      assertThat(subscribe("m.*", matched)).containsExactly(Origin.AWAITED_TOPIC);
    }
  }

  @Test
  void shouldKeepNothingOfARefusedGroupAfterTheRetentionOfOffsets() {
    // given
    subscribe("", OLD, LATER);
    assertThat(driver.keyCount()).isPositive();

    // when
    driver.advance(8 * DAY_MS);

    // then
    assertThat(driver.keyCount()).isZero();
  }

  @Test
  void shouldForgetTheDeletedTopicsOfAGroupThatLasts() {
    // given
    driver.ask(new GroupRequest.OpenShareGroup("g"));
    subscribe("", OLD);
    int keys = driver.keyCount();
    create(LATER);
    subscribe("", LATER);

    // when
    driver.deleteTopic(LATER);
    driver.advance(8 * DAY_MS);

    // then
    assertThat(driver.keyCount()).isEqualTo(keys);
    create(LATER);
    assertThat(subscribe("", LATER)).containsExactly(Origin.NEWER_TOPIC);
  }

  private GroupReply.PartitionOrigin originOf(TopicName name) {
    ClusterImage image = driver.image();
    return driver
        .ask(
            new GroupRequest.FindOrigins("g", image.version(), List.of(name.value()), "")
                .of(List.of(firstOf(name))))
        .partitions()
        .get(0);
  }

  private PartitionId firstOf(TopicName name) {
    return driver.image().topic(name).orElseThrow().partitionId(0);
  }

  private void awaitTopic() {
    subscribe("", LATER);
    create(LATER);
  }

  @Test
  void shouldEndTheStartAtZeroAMinuteAfterTheFirstDeliveryUnlessTheGroupHasACommit() {
    // given a member that has waited for a day
    awaitTopic();
    assertThat(originOf(LATER).origin()).isEqualTo(Origin.AWAITED_TOPIC);
    driver.advance(DAY_MS);

    // when
    driver.ask(new GroupRequest.NoteDeliveries("g", List.of(firstOf(LATER))));
    driver.advance(59_000);
    driver.ask(new GroupRequest.NoteDeliveries("g", List.of(firstOf(LATER))));
    driver.reload();

    // then
    assertThat(originOf(LATER).hasStartExpired()).isFalse();
    driver.advance(2_000);
    assertThat(originOf(LATER).hasStartExpired()).isTrue();
    driver.commit("g", 0, 1);
    assertThat(originOf(LATER).hasStartExpired()).isFalse();
  }

  @Test
  void shouldKeepNoDeliveryOfADeletedGroup() {
    // given
    awaitTopic();
    driver.ask(new GroupRequest.NoteDeliveries("g", List.of(firstOf(LATER))));

    // when
    driver.ask(new GroupRequest.DeleteGroup("g"));

    // then
    assertThat(driver.keyCount()).isZero();
  }

  @Test
  void shouldTellAReplacedTopicFromAnAwaitedOne() {
    // given
    awaitTopic();
    assertThat(originOf(LATER).origin()).isEqualTo(Origin.AWAITED_TOPIC);
    assertThat(originOf(LATER).origin()).isEqualTo(Origin.AWAITED_TOPIC);

    // when
    driver.deleteTopic(LATER);
    driver.advance(DAY_MS);
    create(LATER);

    // then
    assertThat(originOf(LATER).origin()).isEqualTo(Origin.REPLACED_TOPIC);
    assertThat(originOf(LATER).origin()).isEqualTo(Origin.REPLACED_TOPIC);
  }

  @Test
  void shouldDescribeAGroupWhoseOnlyAttemptWasRefused() {
    // when
    subscribe("", LATER);

    // then
    assertThat(driver.ask(new GroupRequest.Describe("g")).state()).isEqualTo(GroupState.EMPTY);
    assertThat(driver.coordinator().list(Set.of(), Set.of()))
        .extracting(GroupReply.Listed::groupId)
        .containsExactly("g");
  }

  @Test
  void shouldRefuseAnAttemptThatItCannotStoreWithARetriableError() {
    // given
    CoordinatorDriver full = new CoordinatorDriver(Map.of("state.memory.bytes", "100"));

    // when
    GroupReply.Origins reply =
        full.ask(new GroupRequest.FindOrigins("g", full.image().version(), List.of("later"), ""));

    // then
    assertThat(reply.error().code()).isEqualTo(ErrorCode.THROTTLED);
    assertThat(reply.error().reason()).contains("state.memory.bytes");
  }

  @Test
  void shouldGiveAQueueWithoutWorkersAnAgeAtTheUpgrade() {
    // given
    driver.ask(new GroupRequest.OpenShareGroup("g"));

    // when
    driver.reloadWith(new GroupRecord.GroupAgeStored("g", null));
    create(LATER);

    // then
    assertThat(subscribe("", LATER)).containsExactly(Origin.NEWER_TOPIC);
  }

  @Test
  void shouldNotGuessTheAgeOfATopicThatItDoesNotKnowYet() {
    assertThat(ask("g", new PartitionId(new TopicId(9, 9), 0)).error().code())
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }
}
