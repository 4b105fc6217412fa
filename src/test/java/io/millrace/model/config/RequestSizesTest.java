package io.millrace.model.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RequestSizesTest {
  @ParameterizedTest
  @CsvSource({
    "node.id, 1, 56, 56",
    "node.id, 1, 500, 100",
    "node.id, 1, 0, 8",
    "socket.request.max.bytes, 8388608, 56, 8",
    "socket.request.max.bytes, 209715200, 56, 200",
    "kafka.request.max.bytes, 1048576, 56, 1"
  })
  void shouldFitRequestsToTheMemoryUnlessALimitIsSet(
      String name, String value, long memoryMib, int expectedMib) {
    // when // then
    assertThat(
            RequestSizes.kafkaRequestBytes(BrokerSettings.of(Map.of(name, value)), memoryMib << 20))
        .isEqualTo(expectedMib << 20);
  }

  @ParameterizedTest
  @CsvSource({
    "node.id, 1, 64, 8",
    "node.id, 1, 256, 16",
    "node.id, 1, 8192, 32",
    "socket.request.max.bytes, 1048576, 256, 1",
    "socket.request.max.bytes, 52428800, 256, 50",
    "cluster.frame.max.bytes, 20971520, 256, 10"
  })
  void shouldFitBatchesToTheHeapUnlessALimitIsSet(
      String name, String value, long heapMib, int expectedMib) {
    // when // then
    assertThat(RequestSizes.batchBytes(BrokerSettings.of(Map.of(name, value)), heapMib << 20))
        .isEqualTo(expectedMib << 20);
  }
}
