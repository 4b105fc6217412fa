package io.millrace.endpoint.kafka.share;

import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaLoop;
import java.util.List;

/** The APIs of share groups. */
public final class ShareApis {
  private ShareApis() {}

  /** Creates their handlers for one event loop. */
  public static List<ApiHandler<?>> of(KafkaLoop loop) {
    return List.of(
        new ShareGroupHeartbeatHandler(loop),
        new ShareGroupDescribeHandler(loop),
        new ShareFetchHandler(loop),
        new ShareAcknowledgeHandler(loop),
        new DescribeShareGroupOffsetsHandler(loop),
        new AlterShareGroupOffsetsHandler(loop),
        new DeleteShareGroupOffsetsHandler(loop));
  }
}
