package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ErrorResponsesTest {
  private static final String REASON = "remove that setting";

  static Stream<ApiMessage> requests() {
    return Stream.of(
        new StreamsGroupHeartbeatRequestData(),
        new ConsumerGroupHeartbeatRequestData(),
        new StreamsGroupDescribeRequestData().setGroupIds(List.of("g")),
        new ConsumerGroupDescribeRequestData().setGroupIds(List.of("g")),
        new DescribeGroupsRequestData().setGroups(List.of("g")),
        new FindCoordinatorRequestData().setCoordinatorKeys(List.of("g")),
        new DeleteTopicsRequestData()
            .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState().setName("t"))));
  }

  private static ApiMessage refusal(ApiMessage request, int version, String reason) {
    ApiMessage response =
        ErrorResponses.of(
            ApiMessageType.fromApiKey(request.apiKey()),
            (short) version,
            request,
            new StreamException(ErrorCode.INVALID_REQUEST, reason));
    assertThat(MessageUtil.toByteBufferAccessor(response, (short) version).remaining())
        .isPositive();
    return response;
  }

  @ParameterizedTest
  @MethodSource("requests")
  void shouldTellTheReason(ApiMessage request) {
    assertThat(refusal(request, request.highestSupportedVersion(), REASON).toString())
        .contains(REASON);
  }

  @Test
  void shouldLeaveTheReasonOutInVersionsWithoutMessages() {
    assertThat(
            refusal(new DescribeGroupsRequestData().setGroups(List.of("g")), 5, REASON).toString())
        .doesNotContain(REASON);
  }

  @Test
  void shouldNotRepeatALongReasonForEveryEntry() {
    // given
    ApiMessage many = new DescribeGroupsRequestData().setGroups(Collections.nCopies(10_000, "g"));

    // when
    ApiMessage response = refusal(many, 6, "x".repeat(40_000));

    // then
    assertThat(MessageUtil.toByteBufferAccessor(response, (short) 6).remaining())
        .isLessThan(1 << 20);
  }
}
