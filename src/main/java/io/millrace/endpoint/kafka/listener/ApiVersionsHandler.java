package io.millrace.endpoint.kafka.listener;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.protocol.Errors;

/** Returns the supported APIs and their versions. */
final class ApiVersionsHandler extends ApiHandler<ApiVersionsRequestData> {
  private static final int NAMED_CLIENT_VERSION = 3;

  /**
   * Java clients 3.3 to 3.7 send version 3 and fail if a supported feature's versions begin at 0.
   */
  private static final int FEATURES_FROM_0_VERSION = 4;

  /** The server can assign partitions to group members (KIP-848). */
  private static final String GROUP_FEATURE = "group.version";

  /** The server can assign tasks to clients of Kafka Streams (KIP-1071). */
  private static final String STREAMS_FEATURE = "streams.version";

  /** The server has share groups (KIP-932). */
  private static final String SHARE_FEATURE = "share.version";

  /** Each transaction has an epoch of its own (KIP-890). */
  private static final String TRANSACTION_FEATURE = "transaction.version";

  /** The Kafka release that consoles show. It is unrelated to Millrace's own metadata versions. */
  private static final String METADATA_FEATURE = "metadata.version";

  /** Kafka's 4.2-IV1, the first level with both share groups and Streams groups. */
  private static final int KAFKA_METADATA_LEVEL = 29;

  private static final Pattern NAME =
      Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9\\-.]*[a-zA-Z0-9])?");

  ApiVersionsHandler(KafkaLoop loop) {
    super(loop, ApiMessageType.API_VERSIONS, ApiVersionsRequestData::new, 0, 4, Needs.NOTHING);
  }

  @Override
  protected void handle(ApiVersionsRequestData request, KafkaCall call) {
    ApiVersionsResponseData response = new ApiVersionsResponseData();
    if (call.version() >= NAMED_CLIENT_VERSION && !isNamed(request)) {
      call.answer(response.setErrorCode(Errors.INVALID_REQUEST.code()));
      return;
    }
    // Running clients take new features only from a higher epoch.
    response
        .setApiKeys(loop.apis().versions())
        .setFinalizedFeaturesEpoch(loop.image().metadataVersion());
    addFeature(response, call.version(), METADATA_FEATURE, KAFKA_METADATA_LEVEL);
    addFeature(response, call.version(), GROUP_FEATURE, 1);

    addFeature(response, call.version(), TRANSACTION_FEATURE, 2);

    addFeature(response, call.version(), STREAMS_FEATURE, 1);

    addFeature(response, call.version(), SHARE_FEATURE, 1);
    call.answer(response);
  }

  private static void addFeature(
      ApiVersionsResponseData response, short version, String name, int level) {
    int lowest = name.equals(METADATA_FEATURE) ? level : 0;
    if (lowest > 0 || version >= FEATURES_FROM_0_VERSION) {
      response
          .supportedFeatures()
          .add(
              new SupportedFeatureKey()
                  .setName(name)
                  .setMinVersion((short) lowest)
                  .setMaxVersion((short) level));
    }
    response
        .finalizedFeatures()
        .add(
            new FinalizedFeatureKey()
                .setName(name)
                .setMinVersionLevel((short) level)
                .setMaxVersionLevel((short) level));
  }

  private static boolean isNamed(ApiVersionsRequestData request) {
    return NAME.matcher(request.clientSoftwareName()).matches()
        && NAME.matcher(request.clientSoftwareVersion()).matches();
  }
}
