package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.ShareRequest.Action;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Share sessions that outlast a connection. */
class ShareSessionIT {

  @AutoClose private final KafkaFixture fixture = new KafkaFixture();

  @BeforeEach
  void closeTheConnectionOfAWaitingFetch() throws Exception {
    fixture.metadata.withAllFeatures();
    try (RawKafkaClient worker = fixture.connect()) {
      worker.send(ApiMessageType.SHARE_FETCH, 1, 1, firstFetch());
      KafkaFixture.until(() -> fixture.shares.asked.size() == 1);
    }
    KafkaFixture.until(() -> fixture.shares.cancelled.get() == 1);
  }

  private ShareFetchRequestData firstFetch() {
    var topic =
        new ShareFetchRequestData.FetchTopic().setTopicId(TopicIds.uuid(fixture.topic.id()));
    topic.partitions().add(new ShareFetchRequestData.FetchPartition());
    var fetch =
        new ShareFetchRequestData()
            .setGroupId("q")
            .setMemberId("m")
            .setMaxRecords(1)
            .setMaxWaitMs(30_000);
    fetch.topics().add(topic);
    return fetch;
  }

  private Errors closeOnAnotherConnection() throws Exception {
    var request =
        new ShareAcknowledgeRequestData().setGroupId("q").setMemberId("m").setShareSessionEpoch(-1);
    var response =
        (ShareAcknowledgeResponseData) fixture.ask(ApiMessageType.SHARE_ACKNOWLEDGE, 1, request);
    return Errors.forCode(response.errorCode());
  }

  private List<Action> actions() {
    return fixture.shares.asked.stream().map(request -> request.entries().get(0).action()).toList();
  }

  @Test
  void shouldContinueOnAnotherConnectionWhileTheFetchWouldWait() throws Exception {
    // when
    Errors error = closeOnAnotherConnection();

    // then
    assertThat(error).isEqualTo(Errors.NONE);
    assertThat(actions()).containsExactly(Action.FETCH, Action.LEAVE);
    assertThat(fixture.shares.asked.get(1).worker())
        .isEqualTo(fixture.shares.asked.get(0).worker());
  }

  @Test
  void shouldReleaseTheRecordsOfAWorkerThatDoesNotReturn() throws Exception {
    // when
    KafkaFixture.until(
        () -> {
          fixture.time.skip(Duration.ofSeconds(1));
          return actions().contains(Action.DISCONNECT);
        });

    // then
    assertThat(closeOnAnotherConnection()).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
  }

  @Test
  void shouldReleaseTheRecordsOfAWorkerThatStartsOverOnAnotherConnection() throws Exception {
    try (RawKafkaClient worker = fixture.connect()) {
      // when
      worker.send(ApiMessageType.SHARE_FETCH, 1, 1, firstFetch());

      // then
      KafkaFixture.until(() -> actions().size() == 3);
      assertThat(actions()).containsExactly(Action.FETCH, Action.DISCONNECT, Action.FETCH);
    }
  }
}
