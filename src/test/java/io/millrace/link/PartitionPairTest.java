package io.millrace.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkComparison.Finding;
import io.millrace.model.link.LinkComparison.Kind;
import io.millrace.model.link.LinkComparison.Verdict;
import io.millrace.model.link.MirrorState;
import io.millrace.testing.TestLinks;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A mirror and its readers beside a source that has the offsets 10 to 99. */
class PartitionPairTest {
  private static final TopicPartition ORDERS = new TopicPartition(new TopicName("orders"), 0);

  @ParameterizedTest
  @CsvSource({
    "10, 100, segment.ms, '', '', SAME",
    "0, 100, segment.ms, '', '', SAME",
    "10, 99, segment.ms, '', topic:orders, BEHIND",
    "10, 101, segment.ms, '', topic:orders, DIFFERENT",
    "11, 100, segment.ms, '', partition:orders-1, DIFFERENT",
    "11, 100, segment.ms, '', partition:orders-0, ACCEPTED",
    "11, 100, retention.ms, '', '', LEFT_OUT",
    "10, 99, segment.ms, another key, '', DIFFERENT",
    "10, 100, segment.ms, another key, topic:orders, ACCEPTED"
  })
  void shouldJudgeAPartition(
      long start, long end, String overridden, String records, String accepted, Verdict expected) {
    // given
    Findings findings = new Findings(List.of(accepted));

    // when
    pair(start, end, overridden).compare(records, findings);

    // then
    assertThat(findings.all()).extracting(Finding::verdict).containsExactly(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "10, 50, 50, SAME",
    "10, 3, 10, SAME",
    "10, 120, 100, SAME",
    "10, 120, 110, SAME",
    "10, 100, 150, DIFFERENT",
    "10, 50, 49, BEHIND",
    "10, 50, 51, DIFFERENT",
    "51, 50, 50, DIFFERENT"
  })
  void shouldJudgeAGroupByTheNextRecordItGets(
      long start, long atSource, long here, Verdict expected) {
    // given
    Findings findings = new Findings(List.of("queue:billing", "topic:orders"));
    ReaderPair group =
        new ReaderPair(
            Kind.GROUP,
            "billing",
            Map.of(ORDERS, atSource),
            Map.of(ORDERS, here),
            true,
            Set.of(),
            "");

    // when
    group.compare(Map.of(ORDERS, pair(start, 100, "retention.ms")), findings);

    // then
    assertThat(findings.all()).extracting(Finding::verdict).containsExactly(expected);
  }

  private static PartitionPair pair(long start, long end, String overridden) {
    TopicImage mirror =
        new TopicImage(
                new TopicId(1, 2), ORDERS.topic(), List.of(), TopicSettings.of(Map.of()), false)
            .withMirror(
                TestLinks.MIRROR.in(MirrorState.COPYING, "").of("east", Set.of(overridden)));
    return new PartitionPair(ORDERS, mirror, 10, 100, start, end);
  }
}
