package io.millrace.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.InternalTopics;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkChange;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorState;
import io.millrace.testing.TestImage;
import io.millrace.testing.TestLinks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MirrorTopicsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        ".*; x; device.heartbeats; copied",
        ".*; x; heartbeats; copied",
        ".*; x; __audit; internal",
        "orders,__audit; x; __audit; copied",
        ".*,__audit; x; __consumer_offsets; internal",
        ".*; a{1,2},tmp.*; tmp-1; topics.exclude",
        ".*; a{1,2},tmp.*; aa; topics.exclude",
        "orders; x; other; does not match"
      })
  void shouldCopyATopicOrTellWhyNot(String topics, String excluded, String name, String verdict) {
    // given
    LinkImage link =
        new LinkImage(
            "old",
            MirrorState.COPYING,
            LinkSettings.of(Map.of("topics", topics, "topics.exclude", excluded)),
            Map.of());

    // when // then
    assertThat(new MirrorTopics(link, 1, true).whyLeftOut(name).orElse("copied")).contains(verdict);
  }

  @ParameterizedTest
  @CsvSource({"east, false", "east-too, false", "north, true", "'', true"})
  void shouldTrustOnlySchemasFromTheSourceOfAMirror(String copier, boolean isForeign) {
    // given
    TopicName orders = new TopicName("orders");
    ClusterImage image =
        ClusterImage.empty()
            .withLink("east", link("east", "east.example:9092"))
            .withLink("east-too", link("east-too", "east.example:9092"))
            .withLink("north", link("north", "north.example:9092"))
            .withTopic(mirror(1, orders, "east"))
            .withTopic(mirror(2, InternalTopics.SCHEMAS, copier));

    // when // then
    assertThat(MirrorTopics.withoutSchemas(image, orders).isPresent()).isEqualTo(isForeign);
  }

  @ParameterizedTest
  @CsvSource({"PAUSED, false", "STOPPED, true", "PROMOTED, true", "FAILED_OVER, true"})
  void shouldTrustSchemasOnlyWhileTheyCannotDifferFromTheSources(
      MirrorState state, boolean isForeign) {
    // given
    TopicName orders = new TopicName("orders");
    TopicImage schemas = mirror(2, InternalTopics.SCHEMAS, "east");
    ClusterImage image =
        ClusterImage.empty()
            .withLink("east", link("east", "east.example:9092"))
            .withTopic(mirror(1, orders, "east"))
            .withTopic(schemas.withMirror(schemas.mirror().orElseThrow().in(state, "")));

    // when // then
    assertThat(MirrorTopics.withoutSchemas(image, orders).isPresent()).isEqualTo(isForeign);
  }

  @ParameterizedTest
  @CsvSource({
    "true, compact, 400, 400",
    "true, compact, 2000, 1000",
    "true, compact, '', 0",
    "true, compact, soon, 0",
    "true, delete, '', 1000",
    "false, compact, 400, 1000"
  })
  void shouldCountAReusedTopicAsBehindSinceThePromotion(
      boolean isReused, String policy, String endedMs, long expectedMs) {
    // given
    TopicImage old = mirror(1, new TopicName("orders"), "");
    ClusterImage image = isReused ? ClusterImage.empty().withTopic(old) : ClusterImage.empty();
    Source.Topic theirs =
        new Source.Topic(
            old.name(),
            "id",
            List.of(0),
            Map.of(
                "mirror.source.topic.id", old.id().toString(),
                "mirror.end.time.ms", endedMs,
                "cleanup.policy", policy));

    // when
    long sinceMs =
        new MirrorTopics(link("back", "west.example:9092"), 1, true)
            .behindSinceMs(image, theirs, 1_000);

    // then
    assertThat(sinceMs).isEqualTo(expectedMs);
  }

  @ParameterizedTest
  @CsvSource({
    "compact, 60000, '', 20001, true",
    "delete, 20000, '', 20001, true",
    "compact, 60000, '', 20000, false",
    "compact, 20000, '', 20001, false",
    "delete, 60000, 30000, 20001, false"
  })
  void shouldNotFollowSettingsThatHideExpiredDeletions(
      String policy, String keptMs, String overrideMs, long behindMs, boolean isRefused) {
    // given
    TopicImage old =
        TestImage.topic(new TopicId(1, 1), "orders", 1, Map.of("cleanup.policy", "compact"));
    NodeSettings node =
        new NodeSettings(
            BrokerSettings.of(Map.of("topic.defaults.delete.retention.ms", "20000")),
            ClusterImage::empty);
    MirrorImage mirror = TestLinks.MIRROR.in(MirrorState.COPYING, "");
    MirrorTopics choice =
        new MirrorTopics(
            new LinkImage(
                "back",
                MirrorState.COPYING,
                link("back", "west.example:9092").settings(),
                overrideMs.isEmpty() ? Map.of() : Map.of("delete.retention.ms", overrideMs)),
            1,
            true);
    Source.Topic theirs =
        new Source.Topic(
            old.name(),
            "id",
            List.of(0),
            Map.of("cleanup.policy", policy, "delete.retention.ms", keptMs));
    LinkChange.FollowSource change = choice.follow(theirs, mirror.caughtUpMs(), new ArrayList<>());

    // when // then
    assertThat(List.of(old, old.withMirror(mirror)))
        .map(here -> choice.whyNotFollowed(here, change, node, mirror.caughtUpMs() + behindMs))
        .allMatch(reason -> reason.isPresent() == isRefused);
  }

  @ParameterizedTest
  @CsvSource({
    "true, true, 604800000,",
    "true, false, 604800000, 604800000",
    "false, true, 604800000, 604800000",
    "true, true, -1, -1"
  })
  void shouldGiveAMirrorNoRetentionThatNobodyHasSet(
      boolean isDefaultThere, boolean isDefaultHere, String there, String here) {
    // given
    Map<String, String> settings = new HashMap<>(Map.of("retention.ms", there));
    if (isDefaultThere) {
      settings.put(Source.Topic.HAS_DEFAULT_RETENTION, "true");
    }
    Source.Topic theirs = new Source.Topic(new TopicName("orders"), "id", List.of(0), settings);

    // when
    MirrorTopics choice = new MirrorTopics(link("back", "west.example:9092"), 1, isDefaultHere);

    // then
    assertThat(choice.follow(theirs, 0, new ArrayList<>()).settings().get("retention.ms"))
        .isEqualTo(here);
  }

  private static LinkImage link(String name, String source) {
    return new LinkImage(
        name, MirrorState.COPYING, LinkSettings.of(Map.of("bootstrap.servers", source)), Map.of());
  }

  private static TopicImage mirror(int id, TopicName name, String link) {
    return new TopicImage(new TopicId(1, id), name, List.of(), TopicSettings.of(Map.of()), false)
        .withMirror(TestLinks.MIRROR.in(MirrorState.COPYING, "").of(link, Set.of()));
  }
}
