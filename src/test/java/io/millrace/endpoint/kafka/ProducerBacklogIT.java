package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metrics.MicrometerMetrics;
import io.millrace.model.TopicName;
import io.millrace.testing.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Producers that send small batches to many partitions. */
final class ProducerBacklogIT {
  private static final int PARTITIONS = 1_000;

  /** Batches of this size keep the pauses independent of the time between the requests. */
  private static final int BATCH_RECORDS = 12;

  @AutoClose private final MicrometerMetrics metrics = new MicrometerMetrics(1, Integer.MAX_VALUE);
  @AutoClose private final KafkaFixture node = new KafkaFixture(metrics);

  @BeforeEach
  void createTopic() {
    node.metadata.createTopic(new TopicName("wide"), PARTITIONS, Map.of(), false).await();
  }

  @Test
  void shouldAskForAPauseOnlyWhileManyBatchesAreUnanswered() throws Exception {
    try (RawKafkaClient client = node.connect()) {
      assertThat(throttleTimes(client, 9, 4, 300)).containsExactly(0, 0, 50, 50);
      assertThat(throttleTimes(client, 9, 1, 300)).containsExactly(0);
    }
    assertThat(metrics.scrape()).contains("millrace_producer_pauses_total 2.0");
  }

  @Test
  void shouldNotSlowABurstToAllPartitionsOrAFullWindowToSome() throws Exception {
    try (RawKafkaClient client = node.connect()) {
      assertThat(throttleTimes(client, 9, 1, PARTITIONS)).containsOnly(0);
      assertThat(throttleTimes(client, 9, 5, 120)).containsOnly(0);
    }
  }

  @Test
  void shouldNotTellAClientThatWouldTakeThePauseAsPast() throws Exception {
    try (RawKafkaClient client = node.connect()) {
      assertThat(throttleTimes(client, 5, 4, 300)).containsOnly(0);
    }
    assertThat(metrics.scrape()).contains("millrace_producer_pauses_total 0.0");
  }

  /** Sends requests that all arrive before the first is answered. */
  private List<Integer> throttleTimes(RawKafkaClient client, int version, int requests, int batches)
      throws IOException {
    node.partitions.holdProduces();
    for (int i = 0; i < requests; i++) {
      client.send(ApiMessageType.PRODUCE, version, i, request(batches));
    }
    Await.until("all requests wait", () -> node.partitions.producesHeld() == requests);
    node.partitions.releaseProduces();
    List<Integer> times = new ArrayList<>();
    for (int i = 0; i < requests; i++) {
      var response = (ProduceResponseData) client.receive(ApiMessageType.PRODUCE, version, i);
      times.add(response.throttleTimeMs());
    }
    return times;
  }

  private static ProduceRequestData request(int batches) {
    SimpleRecord[] records = new SimpleRecord[BATCH_RECORDS];
    Arrays.fill(records, new SimpleRecord(new byte[1]));
    MemoryRecords one = MemoryRecords.withRecords(Compression.NONE, records);
    List<PartitionProduceData> data =
        IntStream.range(0, batches)
            .mapToObj(partition -> new PartitionProduceData().setIndex(partition).setRecords(one))
            .toList();
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
    request.topicData().add(new TopicProduceData().setName("wide").setPartitionData(data));
    return request;
  }
}
