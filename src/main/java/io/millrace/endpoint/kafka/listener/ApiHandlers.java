package io.millrace.endpoint.kafka.listener;

import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.SupportedApis;
import io.millrace.endpoint.kafka.admin.AdminApis;
import io.millrace.endpoint.kafka.group.GroupApis;
import io.millrace.endpoint.kafka.records.RecordApis;
import io.millrace.endpoint.kafka.share.ShareApis;
import io.millrace.endpoint.kafka.transaction.TransactionApis;
import java.util.List;
import java.util.stream.Stream;

/** The list of all supported APIs. */
public final class ApiHandlers {
  private ApiHandlers() {}

  /** Creates the handlers of one event loop. */
  public static SupportedApis of(KafkaLoop loop) {
    List<ApiHandler<?>> ofConnection =
        List.of(
            new ApiVersionsHandler(loop),
            new SaslHandshakeHandler(loop),
            new SaslAuthenticateHandler(loop));
    return new SupportedApis(
        Stream.of(
                ofConnection,
                RecordApis.of(loop),
                GroupApis.of(loop),
                ShareApis.of(loop),
                TransactionApis.of(loop),
                AdminApis.of(loop))
            .flatMap(List::stream)
            .toList());
  }
}
