package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.link.MirrorTopics;
import io.millrace.link.Source;
import io.millrace.metadata.codec.MetadataRecordCodec;
import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkChange;
import io.millrace.model.link.LinkChange.FollowSource;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Any description of a topic by a link's source: the controller refuses it with a reason, or makes
 * facts that can be read again, and after which the mirror needs no further change.
 */
class MirrorRulesFuzzTest {
  private static final MetadataRecordCodec CODEC = new MetadataRecordCodec();
  private static final List<String> SETTINGS =
      LinkImage.FOLLOWED_SETTINGS.stream().sorted().toList();
  private static final List<String> NAMES = List.of("orders", "_schemas", "__consumer_offsets");
  private static final List<String> VALUES =
      List.of("", "-1", "0", "1", "0.5", "true", "compact", "2147483647", "9223372036854775807");

  @FuzzTest
  void shouldFollowOrRefuseAnyTopic(FuzzedDataProvider data) throws Exception {
    RulesFixture rules = new RulesFixture();
    rules.brokers(new NodeId(1));
    Map<String, String> link = Map.of("bootstrap.servers", "east:9092");
    rules.take(rules.controller.changeLink("east", new LinkChange.StoreLink(link, Map.of(), true)));
    MirrorTopics choice =
        new MirrorTopics(rules.state().cluster().requireLink("east"), 1 << 20, true);

    for (int round = 0; round < 3; round++) {
      FollowSource change = choice.follow(topic(data), 1, new ArrayList<>());
      Decision<Integer> decision = rules.controller.changeLink("east", change);
      if (decision instanceof Decision.Refused<Integer> refused) {
        assertThat(refused.sentence()).isNotEmpty();
        continue;
      } else if (decision instanceof Decision.Propose<Integer> propose) {
        for (MetadataRecord record : propose.proposal().records()) {
          assertThat(CODEC.decode(CODEC.encode(record, MetadataState.SUPPORTED_VERSION)))
              .isEqualTo(record);
        }
      }
      rules.take(decision);
      TopicImage mirror = rules.state().cluster().topic(change.source()).orElseThrow();
      if (mirror.mirror().orElseThrow().state() != MirrorState.STOPPED) {
        assertThat(choice.isDue(mirror, change)).as("%s after %s", mirror, change).isFalse();
      }
    }
  }

  private static Source.Topic topic(FuzzedDataProvider data) {
    Map<String, String> settings = new HashMap<>();
    for (int left = data.consumeInt(0, 4); left > 0; left--) {
      settings.put(
          data.pickValue(SETTINGS),
          data.consumeBoolean() ? data.consumeString(30) : data.pickValue(VALUES));
    }
    return new Source.Topic(
        new TopicName(data.pickValue(NAMES)),
        data.pickValue(List.of("id", "other", "")),
        IntStream.of(data.consumeInts(data.consumeInt(0, 3))).boxed().toList(),
        settings);
  }
}
