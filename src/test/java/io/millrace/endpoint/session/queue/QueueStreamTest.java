package io.millrace.endpoint.session.queue;

import static io.millrace.model.share.AcknowledgeType.UNDELIVERED;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareRequest.Action;
import io.millrace.bus.request.ShareResult.Fetched;
import io.millrace.endpoint.session.CloseCode;
import io.millrace.endpoint.session.FakeShares;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.model.ErrorCode;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.model.share.Hand;
import io.millrace.partition.TestBatches;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Acknowledge;
import io.millrace.protocol.stream.message.AcknowledgeFailure;
import io.millrace.protocol.stream.message.AcknowledgeItem;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.LastDelivery;
import io.millrace.protocol.stream.message.LeaveQueue;
import io.millrace.protocol.stream.message.LostStream;
import io.millrace.protocol.stream.message.Ping;
import io.millrace.protocol.stream.message.Pong;
import io.millrace.protocol.stream.message.QueueRecords;
import io.millrace.protocol.stream.message.SubscribeQueue;
import io.millrace.protocol.stream.message.SubscribeWorker;
import io.millrace.record.BufferSlice;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueueStreamTest {
  private static final int LOCK_MS = 1_000;

  private final SessionFixture fixture = new SessionFixture(WireFormat.AVRO);
  private final FakeShares shares = fixture.shares;

  @AfterEach
  void close() {
    fixture.close();
  }

  private void subscribe(long credit, String... features) {
    fixture.broker.topic("t", 1);
    fixture.broker.topic("u", 1);
    fixture.send(new Hello(1, 1, "test", List.of(features)));
    fixture.send(new SubscribeQueue(1, "q", List.of("t", "u"), false, credit, 1L << 20));
  }

  private AcquiredRecords deliver(long offset, int count) {
    AcquiredRecords record = new AcquiredRecords(offset, offset, count);
    shares.answer(
        new Fetched(
            ErrorCode.NONE,
            "",
            Optional.of(BufferSlice.of(TestBatches.of(5))),
            List.of(record),
            LOCK_MS,
            false,
            count == 5));
    return record;
  }

  private static List<AcknowledgeItem> item(long offset, int count, String type) {
    return List.of(new AcknowledgeItem("t", null, 0, offset, null, count, type, null));
  }

  private void acknowledge(long offset, int count, String type) {
    fixture.send(new Acknowledge(1L, 1, item(offset, count, type)));
  }

  private List<ShareRequest.Entry> entries() {
    return shares.requests.stream().flatMap(request -> request.entries().stream()).toList();
  }

  private List<Acknowledgement> acknowledgements() {
    return entries().stream().flatMap(entry -> entry.acknowledgements().stream()).toList();
  }

  @Test
  void shouldFetchNothingBesideALastAttempt() {
    // given
    subscribe(10);

    // when
    deliver(0, 5);
    fixture.pass(LOCK_MS / 2);

    // then
    assertThat(shares.fetch).isNull();
    acknowledge(0, 5, "accept");
    assertThat(shares.fetch.limits().hand()).isEqualTo(Hand.EMPTY);
  }

  @ParameterizedTest
  @CsvSource({"10, HOLDING", "1, EMPTY"})
  void shouldEndTheIsolationOnceTwoLastAttemptsHaveSucceeded(int credit, Hand next) {
    // given
    subscribe(credit);

    // when
    for (int offset = 0; offset < 2; offset++) {
      assertThat(shares.fetch.limits().hand()).isEqualTo(Hand.EMPTY);
      deliver(offset, 5);
      acknowledge(offset, 5, "accept");
    }

    // then
    assertThat(shares.fetch.limits().hand()).isEqualTo(next);
    shares.answer(Fetched.NOTHING);
    fixture.pass(LOCK_MS);
    assertThat(shares.fetch.limits().hand()).isEqualTo(Hand.EMPTY);
  }

  @Test
  void shouldAskOnlyForALastAttemptUntilItIsTaken() {
    // given
    subscribe(10);
    deliver(0, 1);

    // when
    shares.answer(Fetched.LAST_ATTEMPT_IS_NEXT);

    // then
    assertThat(shares.fetch).isNull();
    fixture.pass(LOCK_MS / 2);
    assertThat(shares.fetch.limits().hand()).isEqualTo(Hand.HOLDING);
    assertThat(shares.fetch.entries()).hasSize(1);
    shares.answer(Fetched.NOTHING);
    assertThat(shares.fetch.entries()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"1, 5", "5, 1"})
  void shouldFetchBesideARenewedLastAttemptThatHadNeighbours(int first, int second) {
    // given
    subscribe(0);

    // when
    acknowledge(0, first, "renew");
    acknowledge(1, second, "renew");
    fixture.send(new Credit(1, 10L, 0L));

    // then
    assertThat(shares.fetch.limits().maxRecords()).isEqualTo(8);
  }

  @ParameterizedTest
  @CsvSource({"1, 9", "5, 0"})
  void shouldCountARenewedRecordOfAnEarlierStream(int count, int fetched) {
    // given
    subscribe(0);

    // when
    acknowledge(0, count, "renew");
    fixture.send(new Credit(1, 10L, 0L));

    // then
    assertThat(shares.fetch == null ? 0 : shares.fetch.limits().maxRecords()).isEqualTo(fetched);
  }

  @Test
  void shouldFetchNothingAfterAnUnansweredLockUntilTheClientShowsLife() {
    // given
    subscribe(1);
    deliver(0, 1);

    // when
    fixture.pass(2 * LOCK_MS);
    fixture.session.onSignOfLife(); // A browser answers the pings of a WebSocket by itself.

    // then
    assertThat(shares.fetch).isNull();
    assertThat(fixture.transport.take()).last().isInstanceOf(Ping.class);
    fixture.send(new Pong(0L));
    assertThat(shares.fetch).isNotNull();
  }

  @Test
  void shouldReturnARecordThatComesAgainWhileItIsHeld() {
    // given
    subscribe(10);
    deliver(0, 1);

    // when
    AcquiredRecords again = deliver(0, 2);

    // then
    assertThat(acknowledgements()).containsExactly(again.acknowledge(UNDELIVERED).byOwner());
    assertThat(fixture.transport.take()).filteredOn(QueueRecords.class::isInstance).hasSize(1);
    assertThat(shares.fetch).isNull();
  }

  @Test
  void shouldReturnHeldAndArrivingRecordsOfAWorkerThatLeaves() {
    // given
    subscribe(10);
    AcquiredRecords held = deliver(0, 1);

    // when
    fixture.send(new LeaveQueue(1));
    AcquiredRecords arriving = deliver(1, 1);

    // then
    assertThat(acknowledgements())
        .containsExactlyInAnyOrder(
            held.acknowledge(UNDELIVERED), arriving.acknowledge(UNDELIVERED).byOwner());
  }

  @ParameterizedTest
  @CsvSource({"lost, true", "stop, false", "silence, false", Features.KEEP_LOCKS + ", false"})
  void shouldReleaseRecordsOnlyIfTheClientEndsTheConnection(String end, boolean releases) {
    // given
    subscribe(1, end);
    deliver(0, 1);

    // when
    switch (end) {
      case "stop" -> fixture.session.goaway("the server stops");
      case "silence" -> fixture.session.close(CloseCode.SILENT_PEER, "");
      default -> fixture.session.onClosed();
    }

    // then
    assertThat(entries().stream().anyMatch(entry -> entry.action() == Action.DISCONNECT))
        .isEqualTo(releases);
    assertThat(acknowledgements()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "return, NOT_LEADER_OR_FOLLOWER, 2",
    "return, REQUEST_TIMED_OUT, 1",
    "release, REQUEST_TIMED_OUT, 2"
  })
  void shouldNotRepeatAReturnThatMayHaveCounted(String type, ErrorCode error, int sent) {
    // given
    subscribe(1);
    deliver(0, 1);
    shares.failures.add(error);

    // when
    acknowledge(0, 1, type);
    fixture.pass(LOCK_MS / 2);

    // then
    assertThat(acknowledgements()).hasSize(sent);
  }

  @Test
  void shouldDisownRecordsThatTheLastLeaderDidNotSend() {
    // given
    subscribe(1);
    AcquiredRecords locked = new AcquiredRecords(0, 0, 1);

    // when
    shares.answer(
        new Fetched(
            ErrorCode.NOT_LEADER_OR_FOLLOWER, "", Optional.empty(), List.of(locked), 0, false));

    // then
    assertThat(acknowledgements())
        .map(Acknowledgement::type)
        .containsExactly(AcknowledgeType.DISOWN);
  }

  @Test
  void shouldDisownAFailedFetchUntilALeaderAnswers() {
    // given
    subscribe(10);
    deliver(0, 1);
    long number = shares.fetch.worker().connectionId();
    shares.failures.add(ErrorCode.REQUEST_TIMED_OUT);

    // when
    shares.answer(Fetched.failed(ErrorCode.LEADER_NOT_AVAILABLE, ""));
    fixture.pass(LOCK_MS / 2);

    // then
    assertThat(number).isEqualTo(FetchNumbers.firstAfter(1));
    assertThat(acknowledgements()).hasSize(2).containsOnly(Acknowledgement.disown(number, number));
    assertThat(shares.fetch.worker().connectionId()).isGreaterThan(number);
  }

  private void subscribeAfterLoss() {
    subscribe(0);
    shares.requests.clear();
    LostStream lost = new LostStream("a", List.of(new LastDelivery("t", 0, 3L)));
    fixture.send(new SubscribeWorker(2, "q", List.of("t", "u"), false, 1L, 1L, "b", List.of(lost)));
  }

  @Test
  void shouldDisownWhatALostStreamFetchedAfterItsLastMessageFromEachPartition() {
    // when
    subscribeAfterLoss();

    // then
    assertThat(shares.requests.get(0).worker().memberId()).isEqualTo(LostStreams.memberOf("a"));
    assertThat(shares.fetch.worker().memberId()).isEqualTo(LostStreams.memberOf("b"));
    assertThat(acknowledgements())
        .containsExactly(
            Acknowledgement.disown(FetchNumbers.firstAfter(3), Acknowledgement.LAST_FETCH),
            Acknowledgement.disown(1, Acknowledgement.LAST_FETCH));
  }

  @Test
  void shouldMarkTheAcceptsThatMayHaveCountedBefore() {
    // given
    subscribeAfterLoss();
    shares.requests.clear();
    shares.failures.add(ErrorCode.REQUEST_TIMED_OUT);

    // when
    acknowledge(0, 1, "accept");
    fixture.pass(LOCK_MS / 2);
    fixture.send(new Acknowledge(2L, 2, item(1, 1, "accept")));

    // then
    assertThat(acknowledgements())
        .extracting(Acknowledgement::isRepeatedAccept)
        .containsExactly(false, true, true);
  }

  @Test
  void shouldCutAReasonBetweenCharacters() {
    // given
    subscribe(0);
    String clef = Character.toString(0x1D11E);

    // when
    fixture.send(new AcknowledgeFailure(1L, 1, item(0, 1, "reject"), "a" + clef.repeat(2_000)));

    // then
    assertThat(shares.requests)
        .last()
        .extracting(ShareRequest::reason)
        .isEqualTo("a" + clef.repeat(999));
  }

  @Test
  void shouldReadATopicThatIsCreatedAgainFromItsStart() {
    // given
    subscribe(0);
    fixture.broker.removeTopic("u");
    shares.requests.clear();

    // when
    TopicImage again = fixture.broker.topic("u", 1);
    fixture.send(new Credit(1, 1L, 0L));

    // then
    assertThat(shares.requests.get(0).limits().startsAtEarliest()).isTrue();
    assertThat(shares.fetch.entries())
        .extracting(ShareRequest.Entry::partition)
        .contains(again.partitionId(0));
  }
}
