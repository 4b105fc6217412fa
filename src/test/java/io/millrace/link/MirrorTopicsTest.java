package io.millrace.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.config.LinkSettings;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorState;
import java.util.Map;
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
    assertThat(new MirrorTopics(link, 1).whyLeftOut(name).orElse("copied")).contains(verdict);
  }
}
