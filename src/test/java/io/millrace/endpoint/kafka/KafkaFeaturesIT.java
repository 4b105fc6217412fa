package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What clients are told about the features of the cluster. */
class KafkaFeaturesIT {
  private static final short VERSION = 4;

  @AutoClose private final KafkaFixture fixture = new KafkaFixture();

  private ApiVersionsResponseData told() throws Exception {
    ApiVersionsRequestData request =
        new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1");
    return (ApiVersionsResponseData) fixture.ask(ApiMessageType.API_VERSIONS, VERSION, request);
  }

  private static List<String> features(ApiVersionsResponseData told) {
    return told.finalizedFeatures().stream().map(FinalizedFeatureKey::name).toList();
  }

  @Test
  void shouldOfferTransactionsStreamsGroupsAndQueues() throws Exception {
    // when
    ApiVersionsResponseData told = told();

    // then
    assertThat(features(told))
        .containsExactly(
            "metadata.version",
            "group.version",
            "transaction.version",
            "streams.version",
            "share.version");
    assertThat(told.finalizedFeatures().find("transaction.version").maxVersionLevel())
        .isEqualTo((short) 2);
    assertThat(told.apiKeys().find(ApiMessageType.END_TXN.apiKey())).isNotNull();
    assertThat(told.apiKeys().find(ApiMessageType.STREAMS_GROUP_HEARTBEAT.apiKey())).isNotNull();
  }
}
