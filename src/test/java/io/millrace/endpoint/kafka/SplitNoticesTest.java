package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TopicId;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.testing.TestImage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SplitNoticesTest {
  private static final TopicId ID = new TopicId(1, 2);

  private final SplitNotices notices = new SplitNotices();

  /** The times, in milliseconds, at which a fetch is refused. */
  private List<Long> refusalsAt(TopicImage topic, long... timesMs) {
    return LongStream.of(timesMs)
        .filter(ms -> notices.isDue(topic, TimeUnit.MILLISECONDS.toNanos(ms)))
        .boxed()
        .toList();
  }

  @Test
  void shouldTellOfASplitAgainInCaseARebalanceHasDiscardedTheAnswer() {
    // given
    assertThat(refusalsAt(TestImage.topic(ID, "t", 1, Map.of()), 0)).isEmpty();

    // when
    TopicImage split =
        TestImage.topic(ID, "t", 2, Map.of())
            .withSplit(new TopicSplits.Split(1, List.of(new TopicSplits.Boundary(0, 5, 0)), 0));

    // then
    assertThat(refusalsAt(split, 10, 20, 900, 3_000, 3_010, 9_000)).containsExactly(10L, 3_000L);
    assertThat(notices.awaitsRepetition(split)).isFalse();
  }

  @Test
  void shouldTellNothingOfAddedPartitions() {
    // given
    assertThat(refusalsAt(TestImage.topic(ID, "t", 1, Map.of()), 0)).isEmpty();

    // when
    TopicImage grown = TestImage.topic(ID, "t", 2, Map.of());

    // then
    assertThat(refusalsAt(grown, 10, 3_000)).isEmpty();
  }
}
