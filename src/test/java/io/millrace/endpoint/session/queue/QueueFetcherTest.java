package io.millrace.endpoint.session.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.ShareRequest;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.model.ErrorCode;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.Hand;
import io.millrace.model.share.Worker;
import io.millrace.protocol.stream.WireFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class QueueFetcherTest {
  private final SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO);
  private final TopicImage topic = fixture.broker.topic("t", 1);
  private final QueueFetcher fetcher =
      new QueueFetcher(
          new QueueAccess(
              fixture.loop,
              fixture.session.access(Needs.to(Operation.READ, ResourceType.TOPIC), "test"),
              new Worker("q", "w", 0)),
          List.of("t"),
          false);

  @AfterEach
  void close() {
    fixture.close();
  }

  private void fetchAgainAndAgain() {
    fetcher.fetch(1, 1_024, QueueFetcher.WAIT_MS, Hand.EMPTY, outcome -> fetchAgainAndAgain());
  }

  @Test
  void shouldWaitBeforeItAsksAgainWhenAllPartitionsFail() {
    // given
    fetchAgainAndAgain();

    // when
    fixture.shares.fail(ErrorCode.LEADER_NOT_AVAILABLE);

    // then
    assertThat(fetches()).hasSize(1);
    fixture.pass(200);
    assertThat(fetches()).hasSize(2);
  }

  @Test
  void shouldLeaveOutALeaderThatDoesNotAnswer() {
    // given
    fetchAgainAndAgain();

    // when
    fixture.shares.fail(ErrorCode.REQUEST_TIMED_OUT);
    fixture.pass(1_000);

    // then
    assertThat(fetches()).hasSize(1);
  }

  @Test
  void shouldAskAtOnceALeaderThatTookOverWhileTheOldOneWasSilent() {
    // given
    fetchAgainAndAgain();
    fixture.broker.log(topic, 0).leaderEpoch++;
    fixture.broker.publishEpochs();
    fixture.pass(5_500);

    // when
    fixture.shares.fail(ErrorCode.REQUEST_TIMED_OUT);

    // then
    assertThat(fetches()).hasSize(2);
  }

  private List<ShareRequest> fetches() {
    return fixture.shares.requests.stream().filter(each -> each.limits().maxRecords() > 0).toList();
  }
}
