package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.protocol.stream.message.Assigned;
import io.millrace.protocol.stream.message.CaughtUp;
import io.millrace.protocol.stream.message.Commit;
import io.millrace.protocol.stream.message.CommitPosition;
import io.millrace.protocol.stream.message.Committed;
import io.millrace.protocol.stream.message.CommittedPosition;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.ListOffsets;
import io.millrace.protocol.stream.message.OffsetsListed;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Records;
import io.millrace.protocol.stream.message.Released;
import io.millrace.protocol.stream.message.Revoked;
import io.millrace.protocol.stream.message.StartOffset;
import io.millrace.protocol.stream.message.StreamPartition;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.protocol.stream.message.Unsubscribe;
import io.millrace.protocol.stream.message.Unsubscribed;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.testing.LogLines;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer as a member of a group, against a broker that says what the test wants. */
class GroupConsumerTest {
  private static final String TOPIC = "flights";
  private static final String TOPIC_ID = ModelStreams.TOPIC_ID.toString();
  private static final TopicPartition FIRST = TopicPartition.of(TOPIC, 0);
  private static final TopicPartition SECOND = TopicPartition.of(TOPIC, 1);

  private final SimulatedLoop loop = new SimulatedLoop();
  private final ScriptedBroker broker = new ScriptedBroker(loop, this::answer);
  private final List<String> events = new ArrayList<>();
  private final Map<String, Promise<Void>> calls = new LinkedHashMap<>();
  private ErrorCode refusal = ErrorCode.NONE;
  private boolean answersCommits = true;
  private Promise<Void> working = Promise.promise();

  private List<? extends SpecificRecord> answer(SpecificRecord message) {
    if (message instanceof Subscribe subscribe) {
      return List.of(new Subscribed(subscribe.getStreamId(), List.of()));
    }
    if (message instanceof ListOffsets request) {
      return List.of(new OffsetsListed(request.getRequestId(), List.of()));
    }
    if (message instanceof Commit commit && answersCommits) {
      return List.of(
          new Committed(
              commit.getRequestId(),
              commit.getStreamId(),
              commit.getOffsets().stream().map(this::kept).toList()));
    }
    return List.of();
  }

  private CommittedPosition kept(CommitPosition wanted) {
    return new CommittedPosition(
        wanted.getTopic(),
        wanted.getPartition(),
        wanted.getOffset(),
        wanted.getLeaderEpoch(),
        wanted.getMetadata(),
        refusal.id(),
        "");
  }

  private Consumer member(String... settings) {
    Map<String, String> given = SettingPairs.over(Map.of("group.id", "delays"), settings);
    Consumer consumer = new Consumer(ConsumerSettings.of(given), loop, broker, new Random(9));
    consumer.handler(record -> events.add(record.valueText()));
    consumer.endHandler(nothing -> events.add("end"));
    consumer.exceptionHandler(failure -> events.add("error " + ((StreamException) failure).code()));
    consumer.rebalanceListener(new Told());
    Future<Void> subscribed = consumer.subscribe(Subscription.topics(TOPIC));
    assertThat(loop.runUntil(subscribed::isComplete, 10_000)).isTrue();
    return consumer;
  }

  /** Writes down what it is told; lets go when the test says so. */
  private final class Told implements RebalanceListener {
    @Override
    public void onAssigned(Map<TopicPartition, Long> positions) {
      events.add("assigned " + positions);
    }

    @Override
    public Future<Void> onRevoked(Set<TopicPartition> partitions) {
      events.add("revoked " + partitions);
      return working.future();
    }

    @Override
    public void onLost(Set<TopicPartition> partitions) {
      events.add("lost " + partitions);
    }
  }

  private void assign(int streamId, int epoch, int partition, long offset) {
    broker.tell(
        new Assigned(
            streamId, "m-1", epoch, List.of(new Position(TOPIC, TOPIC_ID, partition, offset, 0))));
    loop.runFor(1);
  }

  private void revoke(int partition, boolean lost) {
    broker.tell(new Revoked(1, List.of(new StreamPartition(TOPIC, partition)), 60_000, lost));
    loop.runFor(1);
  }

  private void send(int streamId, int partition, long offset, String value) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 256);
    builder.append(0, null, value.getBytes(StandardCharsets.UTF_8), List.of());
    ByteBuffer batch = builder.build();
    batch.putLong(0, offset);
    broker.tell(
        new Records(
            streamId,
            TOPIC,
            TOPIC_ID,
            partition,
            offset,
            offset + 1,
            0,
            1L,
            (long) batch.remaining(),
            false,
            batch));
    loop.runFor(1);
  }

  private static CommitPosition position(int partition, long offset) {
    return new CommitPosition(TOPIC, partition, offset, 0, "");
  }

  private List<List<CommitPosition>> commits() {
    return broker.received(Commit.class).stream().map(Commit::getOffsets).toList();
  }

  private Future<Void> begin(ConsumerRecord record) {
    events.add(record.valueText());
    calls.put(record.valueText(), Promise.promise());
    return calls.get(record.valueText()).future();
  }

  private void finish(String value) {
    calls.get(value).complete();
    loop.runFor(1);
  }

  private long committed(int partition) {
    return commits().stream()
        .flatMap(List::stream)
        .filter(each -> each.getPartition() == partition)
        .mapToLong(CommitPosition::getOffset)
        .max()
        .orElse(-1);
  }

  /** A member with a, b and c from offset 10 of the first partition, and x in the second. */
  private Consumer withRecords(Handler<Consumer> setUp, String... settings) {
    Map<String, String> given = SettingPairs.over(Map.of("group.id", "delays"), settings);
    Consumer consumer = new Consumer(ConsumerSettings.of(given), loop, broker, new Random(9));
    setUp.handle(consumer);
    assertThat(loop.runUntil(consumer.subscribe(Subscription.topics(TOPIC))::isComplete, 10_000))
        .isTrue();
    assign(1, 1, 0, 10);
    assign(1, 1, 1, 0);
    send(1, 0, 10, "a");
    send(1, 0, 11, "b");
    send(1, 0, 12, "c");
    send(1, 1, 0, "x");
    return consumer;
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "false"})
  void shouldSkipNothingIfItReconnectsBeforeItsFirstCommit(String isAutomatic) {
    // given
    member("enable.auto.commit", isAutomatic, "auto.offset.reset", "latest");
    assign(1, 1, 0, 10);
    assign(1, 1, 1, 20);
    send(1, 0, 10, "a");

    // when
    broker.cut();
    loop.runFor(1_000);

    // then
    Subscribe again = broker.received(Subscribe.class).get(1);
    assertThat(again.getStart()).isEqualTo("offsets");
    assertThat(again.getOffsets())
        .containsExactlyInAnyOrder(new StartOffset(TOPIC, 0, 11L), new StartOffset(TOPIC, 1, 20L));
  }

  @Test
  void shouldProcessInOrderAndCommitOnlyWhatHasFinished() {
    // given
    Consumer consumer =
        withRecords(it -> it.process(new ProcessOptions().concurrency(2), this::begin));

    // when
    finish("a");
    consumer.commit();
    loop.runFor(6_000);

    // then
    assertThat(events).containsExactly("a", "x", "b");
    assertThat(List.of(committed(0), committed(1))).containsExactly(11L, 0L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldStopTheTokenOfCaughtUpAtUnfinishedWork(boolean isPiped) {
    // given
    List<ConsumerCaughtUp> told = new ArrayList<>();
    Handler<Consumer> piping = it -> it.pipeTo(new RecordSink(this::begin));
    Handler<Consumer> processing =
        it -> it.process(new ProcessOptions().concurrency(2), this::begin);
    withRecords(isPiped ? piping : processing).caughtUpHandler(told::add);
    finish("a");
    finish("x");
    ResumeToken end =
        new ResumeToken(
            "cluster",
            List.of(
                new ResumeToken.Position(new PartitionId(ModelStreams.TOPIC_ID, 0), 13, 0),
                new ResumeToken.Position(new PartitionId(ModelStreams.TOPIC_ID, 1), 1, 0)));

    // when
    broker.tell(new CaughtUp(1, end.toText(), 0L, 0L));
    loop.runFor(1);

    // then
    assertThat(told)
        .flatMap(event -> ResumeToken.parse(event.resumeToken()).positions())
        .map(ResumeToken.Position::nextOffset)
        .containsExactly(11L, 1L);
  }

  @Test
  void shouldRetryUntilThePolicyHasSkipped() {
    // given
    ProcessOptions options =
        new ProcessOptions()
            .skipIf(
                (record, failure, attempts) ->
                    attempts < 3
                        ? Future.failedFuture("no dead letter")
                        : working.future().map(true));
    withRecords(
        it ->
            it.process(
                options,
                record -> {
                  events.add(record.valueText());
                  return record.offset() == 11 ? null : Future.succeededFuture();
                }));
    loop.runFor(6_000);
    long before = committed(0);

    // when
    working.complete();
    loop.runFor(2_000);

    // then
    assertThat(events).containsExactly("a", "b", "x", "b", "b", "c");
    assertThat(List.of(before, committed(0))).containsExactly(11L, 13L);
  }

  @Test
  void shouldLeaveCommitsOfProcessToAnApplicationThatAsksForThat() {
    // given
    Consumer consumer = withRecords(it -> it.process(this::begin), "enable.auto.commit", "false");
    finish("a");
    loop.runFor(6_000);
    long before = committed(0);

    // when
    consumer.commit();
    loop.runFor(1);

    // then
    assertThat(List.of(before, committed(0))).containsExactly(-1L, 11L);
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void shouldFinishWorkBeforeItGivesUpAPartition(boolean pipes, boolean closes) {
    // given
    Consumer consumer =
        withRecords(
            it -> {
              if (pipes) {
                it.pipeTo(new RecordSink(this::begin));
              } else {
                it.process(this::begin);
              }
            });
    if (closes) {
      consumer.close();
    } else {
      revoke(0, false);
    }
    loop.runFor(300);
    Class<? extends SpecificRecord> farewell = closes ? Unsubscribe.class : Released.class;
    assertThat(broker.received(farewell)).isEmpty();

    // when
    List.copyOf(calls.keySet()).forEach(this::finish);
    loop.runFor(300);

    // then
    assertThat(committed(0)).isEqualTo(pipes ? 13 : 11);
    assertThat(broker.received(farewell)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void shouldCommitAPipeUpToItsFirstWriteThatHasNotSucceeded(boolean fails) {
    // given
    Consumer consumer = withRecords(it -> it.pipeTo(new RecordSink(this::begin)));

    // when
    finish("a");
    finish("c");
    if (fails) {
      calls.get("b").fail("full");
    }
    consumer.commit();
    loop.runFor(6_000);

    // then
    assertThat(List.of(committed(0), committed(1))).containsExactly(11L, 0L);
  }

  @Test
  void shouldKeepAPipeWhileALeaderIsElected() {
    // given
    withRecords(it -> it.pipeTo(new RecordSink(this::begin)));

    // when
    broker.tell(
        new Error(
            null, 1, ErrorCode.LEADER_NOT_AVAILABLE.id(), "LEADER_NOT_AVAILABLE", true, "none"));
    send(1, 0, 13, "d");

    // then
    assertThat(events).endsWith("d");
  }

  @Test
  void shouldNeitherCommitNorDeliverPrefetchedRecordsOfARevokedPartition() {
    // given
    Consumer consumer = withRecords(it -> it.pause().handler(this::begin).fetch(1));

    // when
    revoke(0, false);
    consumer.resume();
    loop.runFor(6_000);

    // then
    assertThat(broker.received(Subscribe.class).get(0).getCreditRecords()).isEqualTo(1_000_000);
    assertThat(events).containsExactly("a", "x");
    assertThat(committed(0)).isEqualTo(11);
  }

  @Test
  void shouldJoinWithItsSettings() {
    // when
    member(
        "group.instance.id",
        "desk-3",
        "group.remote.assignor",
        "range",
        "max.poll.interval.ms",
        "9000");

    // then
    Subscribe sent = broker.received(Subscribe.class).get(0);
    assertThat(sent.getGroup()).isEqualTo("delays");
    assertThat(sent.getInstanceId()).isEqualTo("desk-3");
    assertThat(sent.getAssignor()).isEqualTo("range");
    assertThat(sent.getMaxPollIntervalMs()).isEqualTo(9_000);
    assertThat(sent.getRebalanceTimeoutMs()).isEqualTo(9_000);
    assertThat(sent.getAutoCommitIntervalMs()).isZero();
    assertThat(sent.getMemberId()).isNotEmpty();
    assertThat(sent.getMemberEpoch()).isZero();
  }

  @Test
  void shouldReadWhatItIsAssignedAndCommitItNowAndThen() {
    // given
    member("auto.commit.interval.ms", "1000");
    assign(1, 1, 0, 20);

    // when
    send(1, 0, 20, "a");
    loop.runFor(1_000);
    send(1, 0, 21, "b");
    loop.runFor(3_000);

    // then
    assertThat(events).containsExactly("assigned {flights-0=20}", "a", "b");
    assertThat(commits()).containsExactly(List.of(position(0, 21)), List.of(position(0, 22)));
  }

  @Test
  void shouldNotUndoALaterCommitByRetryingAnEarlierOne() {
    // given
    Consumer consumer = member("enable.auto.commit", "false");
    assign(1, 1, 0, 20);
    answersCommits = false;
    Future<?> earlier = consumer.commit(Map.of(FIRST, CommittedOffset.at(21)));
    consumer.commit(Map.of(FIRST, CommittedOffset.at(22)));
    loop.runFor(1);
    refusal = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    answersCommits = true;
    answer(broker.received(Commit.class).get(0)).forEach(broker::tell);
    answersCommits = false;
    loop.runFor(1_000);
    Commit slow = broker.received(Commit.class).get(1);

    // when
    refusal = ErrorCode.NONE;
    answersCommits = true;
    answer(slow).forEach(broker::tell);
    loop.runFor(1_000);

    // then
    assertThat(commits().stream().map(offsets -> offsets.get(0).getOffset()))
        .containsExactly(21L, 22L, 22L);
    assertThat(earlier.succeeded()).isTrue();
  }

  @Test
  void shouldCommitOnlyWhenToldToWithoutAutoCommit() {
    // given
    Consumer consumer = member("enable.auto.commit", "false", "auto.commit.interval.ms", "10");
    assign(1, 1, 0, 20);
    send(1, 0, 20, "a");
    loop.runFor(60_000);
    List<List<CommitPosition>> before = commits();

    // when
    Future<Map<TopicPartition, CommittedOffset>> committed = consumer.commit();
    loop.runFor(1);
    refusal = ErrorCode.OFFSET_METADATA_TOO_LARGE;
    Future<?> refused = consumer.commit(Map.of(FIRST, new CommittedOffset(5, -1, "long")));
    loop.runFor(1);

    // then
    assertThat(before).isEmpty();
    assertThat(committed.result()).isEqualTo(Map.of(FIRST, new CommittedOffset(21, 0, "")));
    assertThat(((StreamException) refused.cause()).code())
        .isEqualTo(ErrorCode.OFFSET_METADATA_TOO_LARGE);
  }

  @Test
  void shouldLetGoOfWhatIsRevokedOnceItIsProcessedAndCommitted() {
    // given
    Consumer consumer = member();
    assign(1, 1, 0, 20);
    assign(1, 1, 1, 30);
    send(1, 0, 20, "a");
    consumer.pause();
    send(1, 0, 21, "dropped");
    revoke(0, false);
    loop.runFor(1_000);
    List<SpecificRecord> before = List.copyOf(broker.received(Released.class));

    // when
    consumer.resume();
    working.complete();
    loop.runFor(1_000);

    // then
    assertThat(before).isEmpty();
    assertThat(events)
        .containsExactly(
            "assigned {flights-0=20}", "assigned {flights-1=30}", "a", "revoked [flights-0]");
    assertThat(commits()).containsExactly(List.of(position(0, 21)));
    assertThat(broker.received(Released.class))
        .containsExactly(new Released(1, List.of(new StreamPartition(TOPIC, 0))));
    assertThat(broker.received().indexOf(broker.received(Commit.class).get(0)))
        .isLessThan(broker.received().indexOf(broker.received(Released.class).get(0)));
    Future<Map<TopicPartition, Long>> positions = consumer.positions();
    loop.runFor(1);
    assertThat(positions.result()).isEqualTo(Map.of(SECOND, 30L));
  }

  @Test
  void shouldStartOverIfAPartitionReturnsBeforeItsRelease() {
    // given
    member();
    assign(1, 1, 0, 20);
    revoke(0, false);

    // when
    assign(1, 2, 0, 20);
    loop.runFor(1_000);

    // then
    assertThat(events).endsWith("revoked [flights-0]", "lost [flights-0]");
    assertThat(broker.received(Subscribe.class)).hasSize(2);
  }

  @Test
  void shouldReleaseNothingThatIsLost() {
    // given
    member();
    assign(1, 1, 0, 20);
    send(1, 0, 20, "a");

    // when
    revoke(0, true);
    loop.runFor(20_000);

    // then
    assertThat(events).containsExactly("assigned {flights-0=20}", "a", "lost [flights-0]");
    assertThat(broker.received(Released.class)).isEmpty();
    assertThat(commits()).isEmpty();
  }

  @Test
  void shouldGoOnAsTheSameMemberOverTheNextConnection() {
    // given
    Consumer consumer = member();
    assign(1, 7, 0, 20);
    send(1, 0, 20, "a");

    // when
    broker.cut();
    Future<?> meanwhile = consumer.commit();
    loop.runFor(20_000);
    assign(2, 8, 0, 20);
    send(2, 0, 20, "a");

    // then
    Subscribe again = broker.received(Subscribe.class).get(1);
    assertThat(again.getMemberId()).isEqualTo("m-1");
    assertThat(again.getMemberEpoch()).isEqualTo(7);
    assertThat(again.getStart()).isEqualTo("offsets");
    assertThat(meanwhile.result()).as("nothing is left to commit").isEqualTo(Map.of());
    assertThat(events)
        .containsExactly(
            "assigned {flights-0=20}", "a", "lost [flights-0]", "assigned {flights-0=20}", "a");
  }

  @Test
  void shouldCommitAndLeaveWhenItIsClosed() {
    // given
    Consumer consumer = member();
    assign(1, 1, 0, 20);
    send(1, 0, 20, "a");

    // when
    Future<Void> closed = consumer.close();
    loop.runFor(1_000);

    // then
    assertThat(closed.succeeded()).isTrue();
    assertThat(commits()).containsExactly(List.of(position(0, 21)));
    assertThat(broker.received())
        .<Class<?>>extracting(Object::getClass)
        .endsWith(Unsubscribe.class, ListOffsets.class);
  }

  @Test
  void shouldEndWhenItIsPutOutOfTheGroup() {
    // given
    member();
    assign(1, 1, 0, 20);

    // when
    broker.tell(
        new Error(null, 1, ErrorCode.MEMBER_TOO_SLOW.id(), "MEMBER_TOO_SLOW", false, "too slow"));
    broker.tell(new Unsubscribed(1, "too slow"));
    loop.runFor(600_000);

    // then
    assertThat(events)
        .containsExactly(
            "assigned {flights-0=20}", "error MEMBER_TOO_SLOW", "lost [flights-0]", "end");
    assertThat(commits()).isEmpty();
  }

  @Test
  void shouldSayThatItIsAtWorkWhileItIsPaused() {
    // given
    Consumer consumer = member("max.poll.interval.ms", "9000");
    assign(1, 1, 0, 20);
    consumer.pause();
    int before = broker.received(Credit.class).size();

    // when
    loop.runFor(9_000);

    // then
    assertThat(broker.received(Credit.class).size() - before).isEqualTo(3);
    assertThat(broker.received(Credit.class)).endsWith(new Credit(1, 0L, 0L));
  }

  @Test
  void shouldRefuseToCommitWithoutAGroup() {
    // given
    Consumer consumer = new Consumer(ConsumerSettings.of(Map.of()), loop, broker, new Random(9));

    // when
    Future<?> committed = consumer.commit();

    // then
    assertThat(((StreamException) committed.cause()).code()).isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @ParameterizedTest
  @CsvSource({"20, true, 1", "40, true, 0", "0, false, 0"})
  void shouldCommitOverTheNextConnectionUnlessTheGroupHasMoved(
      long groupOffset, boolean succeeds, int sent) {
    // given
    Consumer consumer = member("enable.auto.commit", "false");
    assign(1, 7, 0, 20);
    broker.cut();

    // when
    Future<?> commit = consumer.commit(Map.of(FIRST, CommittedOffset.at(30)));
    loop.runFor(5_000);
    assertThat(commit.isComplete()).isFalse();
    assign(2, 7, 0, groupOffset);

    // then
    assertThat(commit.isComplete()).isTrue();
    assertThat(commit.succeeded()).isEqualTo(succeeds);
    assertThat(commits()).isEqualTo(Collections.nCopies(sent, List.of(position(0, 30))));
  }

  @Test
  void shouldNotUndoACarriedCommitWhileItsRecordsAreDeliveredAgain() {
    // given
    Consumer consumer = member("enable.auto.commit", "false");
    assign(1, 7, 0, 20);
    broker.cut();
    consumer.commit(Map.of(FIRST, CommittedOffset.at(30)));
    loop.runFor(5_000);
    assign(2, 7, 0, 20);

    // when
    consumer.commit();
    loop.runFor(100);
    consumer.commit(Map.of(FIRST, CommittedOffset.at(10)));
    loop.runFor(100);
    consumer.commit();
    loop.runFor(100);

    // then
    assertThat(commits())
        .map(positions -> positions.get(0).getOffset())
        .containsExactly(30L, 30L, 10L, 20L);
  }

  @Test
  void shouldSendOnlyThePositionsThatTheBrokerHasNotConfirmed() {
    // given
    Consumer consumer = member("enable.auto.commit", "false");
    assign(1, 7, 0, 20);
    assign(1, 7, 1, 50);
    consumer.commit();
    loop.runFor(100);

    // when
    send(1, 1, 50, "moves the second");
    Future<Map<TopicPartition, CommittedOffset>> moved = consumer.commit();
    loop.runFor(100);
    consumer.commit(Map.of(SECOND, CommittedOffset.at(10)));
    consumer.commit();
    loop.runFor(100);
    refusal = ErrorCode.ILLEGAL_GENERATION;
    Future<?> unmoved = consumer.commit();
    loop.runFor(100);

    // then
    assertThat(commits())
        .map(positions -> positions.stream().map(CommitPosition::getOffset).toList())
        .containsExactly(List.of(20L, 50L), List.of(51L), List.of(10L), List.of(51L), List.of(20L));
    assertThat(moved.result()).containsOnlyKeys(FIRST, SECOND);
    assertThat(unmoved.failed()).as("the member learns that it was removed").isTrue();
  }

  @Test
  void shouldNotUndoACarriedCommitAutomatically() {
    // given
    Consumer consumer = member();
    assign(1, 7, 0, 20);
    broker.cut();
    consumer.commit(Map.of(FIRST, CommittedOffset.at(22)));
    loop.runFor(5_000);
    assign(2, 7, 0, 20);

    // when
    for (int offset = 20; offset < 23; offset++) {
      send(2, 0, offset, "again");
      loop.runFor(10_000);
    }

    // then
    assertThat(commits())
        .map(positions -> positions.get(0).getOffset())
        .startsWith(22L)
        .isSorted()
        .endsWith(23L);
  }

  @Test
  void shouldWarnNowAndThenWhileNoBrokerAnswers() {
    // given
    Wire.Opener closedPort =
        new Wire.Opener() {
          @Override
          public void open(BrokerAddress address, Wire.Events wire) {
            loop.execute(() -> wire.onClosed("refused"));
          }

          @Override
          public void close() {}
        };
    try (LogLines log = new LogLines(BrokerChannel.class)) {
      Consumer consumer =
          new Consumer(ConsumerSettings.of(Map.of()), loop, closedPort, new Random(9));

      // when
      loop.runFor(60_000);

      // then
      assertThat(log.all()).hasSize(2).allMatch(line -> line.contains("127.0.0.1:7070: refused"));
      assertThat(consumer.metrics().isConnected()).isFalse();
    }
  }
}
