package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicNameCaseTest {
  @ParameterizedTest
  @CsvSource({
    "true, orders, true",
    "true, other, false",
    "true, __Consumer_Offsets, true",
    "true, _schemas, false",
    "false, orders, false"
  })
  void shouldRefuseOnlyANameThatTheDiskCannotTellApart(
      boolean ignoresCase, String name, boolean isRefused) {
    // given
    RulesFixture cluster = new RulesFixture();
    cluster.brokers(new NodeId(1));
    cluster.topic(new TopicName("Orders"), List.of(new NodeId(1)));
    NodeSettings settings = new NodeSettings(BrokerSettings.of(Map.of()), cluster.state()::cluster);
    TopicRules rules = new TopicRules(settings, new SplittableRandom(1), ignoresCase);

    // when
    RuleResult<TopicImage> result =
        rules.create(cluster.state(), new TopicName(name), 1, 1, Map.of());

    // then
    assertThat(result instanceof RuleResult.Deny).isEqualTo(isRefused);
  }
}
