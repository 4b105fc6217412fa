package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No index file is written while a release that cannot keep it up may come back. */
final class KeyHistorySettingTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldTakeTheSettingOnlyOnceTheMetadataVersionIsRaised(boolean isRaised) {
    // given
    RulesFixture rules =
        new RulesFixture(Map.of(), Feature.KEY_HISTORY.version() - (isRaised ? 0 : 1));
    rules.brokers(new NodeId(1));
    rules.topic(List.of(new NodeId(1)));

    // when
    Object decision =
        rules.controller.alterTopic(new TopicName("topic"), Map.of("key.history.enable", "true"));

    // then
    assertThat(decision instanceof Decision.Refused).as("%s", decision).isEqualTo(!isRaised);
  }
}
