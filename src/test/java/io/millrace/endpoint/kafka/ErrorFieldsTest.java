package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class ErrorFieldsTest {
  private static final short ERROR = 29;

  @Test
  void shouldFindNoErrorInTheEmptyResponseOfAnyApi() {
    assertThat(ApiMessageType.values())
        .filteredOn(api -> api.highestSupportedVersion(true) >= 0)
        .allSatisfy(api -> assertThat(ErrorFields.firstError(api.newResponse())).isZero());
  }

  @Test
  void shouldFindAnErrorAtAnyDepth() {
    // given
    FetchableTopicResponse fetched =
        new FetchableTopicResponse()
            .setPartitions(
                List.of(
                    new PartitionData(),
                    new PartitionData().setErrorCode(ERROR),
                    new PartitionData()));
    OffsetCommitResponseTopic committed =
        new OffsetCommitResponseTopic()
            .setPartitions(
                List.of(
                    new OffsetCommitResponsePartition(),
                    new OffsetCommitResponsePartition().setErrorCode(ERROR)));
    List<ApiMessage> responses =
        List.of(
            new HeartbeatResponseData().setErrorCode(ERROR),
            new FetchResponseData().setErrorCode(ERROR),
            new FetchResponseData().setResponses(List.of(new FetchableTopicResponse(), fetched)),
            new OffsetCommitResponseData()
                .setTopics(List.of(new OffsetCommitResponseTopic(), committed)));

    // when // then
    assertThat(responses).map(ErrorFields::firstError).containsOnly(ERROR);
  }
}
