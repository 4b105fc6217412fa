package io.millrace.endpoint.kafka.records;

import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaLoop;
import java.util.List;

/** The APIs that write, read and locate records. */
public final class RecordApis {
  private RecordApis() {}

  /** Creates their handlers for one event loop. */
  public static List<ApiHandler<?>> of(KafkaLoop loop) {
    return List.of(
        new MetadataHandler(loop),
        new DescribeTopicPartitionsHandler(loop),
        new ProduceHandler(loop),
        new FetchHandler(loop),
        new ListOffsetsHandler(loop),
        new OffsetForLeaderEpochHandler(loop));
  }
}
