package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metrics.MicrometerMetrics;
import io.millrace.model.ByteRates;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TopicMetersTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(1, 2), 0);

  private final MicrometerMetrics metrics = new MicrometerMetrics(1, 1_000);
  private final TopicMeters meters = new TopicMeters(metrics);

  @AfterEach
  void close() {
    metrics.close();
  }

  private TopicMeters.Meters acquire(String topic) {
    return meters.acquire(PARTITION, new TopicName(topic));
  }

  @Test
  void shouldHaveTheRatesOfOpenPartitionsWithTraffic() {
    // given
    TopicMeters.Meters busy = acquire("orders");
    meters.acquire(new PartitionId(PARTITION.topicId(), 1), new TopicName("orders"));
    busy.appended(7_000, 1);
    PartitionCounts before = meters.partitions(0);

    // when
    busy.appended(1_000, 1);
    busy.read(3_000, 3);
    PartitionCounts after = meters.partitions(2_000_000_000);
    busy.release();

    // then
    assertThat(after.ratesSince(before)).isEqualTo(Map.of(PARTITION, new ByteRates(500, 1_500)));
    assertThat(after.ratesSince(after)).isEmpty();
    assertThat(meters.partitions(0).partitions()).isEmpty();
  }

  @Test
  void shouldCountTheTopicsBeyondTheBoundAsOne() {
    // given
    acquire("first").appended(10, 1);

    // when
    acquire("second").resized(7);
    acquire("third").resized(5);
    acquire("third").appended(100, 4);

    // then
    assertThat(metrics.scrape())
        .contains("millrace_topic_bytes_in_total{topic=\"first\"} 10.0")
        .contains("millrace_topic_bytes_in_total{topic=\"(other)\"} 100.0")
        .contains("millrace_topic_log_size_bytes{topic=\"(other)\"} 12.0");
  }

  @Test
  void shouldForgetATopicWithItsLastPartition() {
    // given
    TopicMeters.Meters one = acquire("first");
    TopicMeters.Meters other = acquire("first");
    one.release();
    String before = metrics.scrape();

    // when
    other.release();
    acquire("second").appended(3, 1);

    // then
    assertThat(before).contains("topic=\"first\"");
    assertThat(metrics.scrape())
        .doesNotContain("topic=\"first\"")
        .contains("millrace_topic_bytes_in_total{topic=\"second\"} 3.0");
  }

  @Test
  void shouldTakeTheSizeOfADeletedTopicFromTheOthers() {
    // given
    acquire("first").appended(1, 1);
    TopicMeters.Meters second = acquire("second");
    second.resized(7);
    acquire("third").resized(5);

    // when
    second.release();

    // then
    assertThat(metrics.scrape()).contains("millrace_topic_log_size_bytes{topic=\"(other)\"} 5.0");
  }
}
