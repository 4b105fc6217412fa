package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Acknowledge;
import io.millrace.protocol.stream.message.AcknowledgeFailure;
import io.millrace.protocol.stream.message.AcknowledgeItem;
import io.millrace.protocol.stream.message.Acknowledged;
import io.millrace.protocol.stream.message.AcquiredRange;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.LastDelivery;
import io.millrace.protocol.stream.message.LostStream;
import io.millrace.protocol.stream.message.QueueRecords;
import io.millrace.protocol.stream.message.RefusedRange;
import io.millrace.protocol.stream.message.SubscribeWorker;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.protocol.stream.message.Unsubscribed;
import io.millrace.record.BrokenCodec;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The three forms of a worker against a scripted broker, in simulated time. */
class QueueWorkerTest {
  private static final int LOCK_MS = 3_000;

  private final SimulatedLoop loop = new SimulatedLoop();
  private final ScriptedBroker broker = new ScriptedBroker(loop, this::answer);

  /** The calls of a handler, which last until the test runs them. */
  private final List<Runnable> calls = new ArrayList<>();

  private final List<String> heard = new ArrayList<>();
  private final List<SubscribeWorker> subscriptions = new ArrayList<>();
  private String refusal = "";
  private boolean isSilent;
  private int streamId;

  private List<SpecificRecord> answer(SpecificRecord message) {
    if (message instanceof SubscribeWorker subscribe) {
      streamId = subscribe.getStreamId();
      subscriptions.add(subscribe);
      heard.add("subscribe " + subscribe.getCreditRecords());
      return List.of(new Subscribed(streamId, List.of()));
    } else if (message instanceof Credit credit) {
      heard.add("credit " + credit.getRecords());
      return List.of();
    } else if (message instanceof Acknowledge plain) {
      return acknowledge(plain.getRequestId(), plain.getItems(), "");
    } else if (message instanceof AcknowledgeFailure failure) {
      return acknowledge(failure.getRequestId(), failure.getItems(), " " + failure.getReason());
    }
    heard.add(message.getSchema().getName());
    return List.of(new Unsubscribed(streamId, "asked"));
  }

  private List<SpecificRecord> acknowledge(long id, List<AcknowledgeItem> items, String reason) {
    ErrorCode code = ErrorCode.INVALID_RECORD_STATE;
    List<RefusedRange> all = new ArrayList<>();
    for (AcknowledgeItem item : items) {
      LongStream.rangeClosed(item.getFirst(), item.getLast())
          .forEach(offset -> heard.add(item.getType() + " " + offset + reason));
      all.add(
          new RefusedRange(
              "t",
              0,
              item.getFirst(),
              item.getLast(),
              item.getDeliveryCount(),
              item.getType(),
              code.id(),
              code.name(),
              refusal));
    }
    return isSilent
        ? List.of()
        : List.of(new Acknowledged(id, refusal.isEmpty() ? List.of() : all));
  }

  private static SettingValues settings(String... pairs) {
    Map<String, String> settings = SettingPairs.of(pairs);
    settings.put("group.id", "g");
    return QueueWorkerSettings.of(settings);
  }

  private QueueWorker reactive(String... pairs) {
    return new QueueWorker(settings(pairs), loop, broker, new Random(1));
  }

  private BlockingQueueWorker polling(QueueWorker reactive) {
    BlockingQueueWorker worker = BlockingQueueWorker.of(reactive);
    worker.start(List.of("t"));
    assertThat(heardIn(1)).containsExactly("subscribe 10");
    return worker;
  }

  private JobRunner handling(JobHandler handler, String... pairs) {
    JobRunner runner =
        new JobRunner(settings(pairs), loop, broker, new Random(1), 2, calls::add, handler);
    runner.start(List.of("t"));
    assertThat(heardIn(1)).containsExactly("subscribe 2");
    return runner;
  }

  private static ByteBuffer batch(CompressionType compression) {
    RecordBatchBuilder builder = new RecordBatchBuilder(compression, 256);
    IntStream.range(0, 3).forEach(each -> builder.append(0, null, new byte[1], List.of()));
    return builder.build();
  }

  private void deliver(long first, long last) {
    deliver(first, last, batch(CompressionType.NONE));
  }

  /** Delivers records in their fourth attempt. */
  private void deliver(long first, long last, ByteBuffer batch) {
    broker.tell(
        new QueueRecords(
            streamId,
            "t",
            "id",
            0,
            LOCK_MS,
            List.of(new AcquiredRange(first, last, 4)),
            false,
            batch));
    loop.runFor(1);
  }

  private List<String> heardIn(int ms) {
    loop.runFor(ms);
    List<String> all = List.copyOf(heard);
    heard.clear();
    return all;
  }

  @Test
  void shouldUseOnlyTheAttemptsOfPolledRecordsWhenItLeaves() throws Exception {
    // given
    QueueWorker reactive = reactive("max.poll.records", "1");
    BlockingQueueWorker worker = polling(reactive);
    deliver(0, 1);
    assertThat(worker.poll(Duration.ZERO)).hasSize(1);

    // when
    Future<Void> closed = reactive.close();

    // then
    assertThat(heardIn(10)).containsExactly("credit -10", "return 1", "release 0", "LeaveQueue");
    assertThat(closed.succeeded()).isTrue();
  }

  @Test
  void shouldTellWhatItsLatestStreamsHaveReceived() {
    // given
    polling(reactive());
    deliver(0, 0);
    deliver(1, 2);

    // when
    for (int i = 0; i < 5; i++) {
      broker.cut();
      loop.runFor(2_000);
    }

    // then
    assertThat(subscriptions.get(2).getLost())
        .containsExactly(
            new LostStream(subscriptions.get(0).getToken(), List.of(new LastDelivery("t", 0, 2L))),
            new LostStream(subscriptions.get(1).getToken(), List.of()));
    assertThat(subscriptions.get(5).getLost()).hasSize(4);
  }

  @Test
  void shouldRenewWaitingRecordsAndReturnThemWhenNobodyPolls() throws Exception {
    // given
    BlockingQueueWorker worker = polling(reactive("max.poll.records", "1"));
    deliver(0, 1);

    // when
    assertThat(worker.poll(Duration.ZERO)).hasSize(1);

    // then
    assertThat(heardIn(LOCK_MS * 3 / 5)).containsExactly("renew 1", "credit -10", "return 1");
    assertThat(worker.poll(Duration.ZERO)).isEmpty();
    assertThat(heardIn(100)).containsExactly("credit 10");
  }

  @Test
  void shouldRenewTheRestOfAPollOnlyWhileTheProgramGoesOn() throws Exception {
    // given
    BlockingQueueWorker worker = polling(reactive());
    deliver(0, 2);
    List<QueueRecord> polled = worker.poll(Duration.ZERO);
    assertThat(heardIn(LOCK_MS * 4 / 5)).containsExactly("credit -10");

    // when
    polled.get(0).accept();

    // then
    assertThat(heardIn(5 * LOCK_MS)).containsExactly("accept 0", "renew 1", "renew 2");
  }

  @Test
  void shouldAnswerForAHandlerAndFinishItsJobsAtAStop() {
    // given
    JobRunner runner =
        handling(
            job -> {
              if (job.record().offset() == 0) {
                throw new IOException("no route");
              }
            });
    deliver(0, 1);
    calls.get(0).run();
    assertThat(heardIn(10)).containsExactly("release 0 java.io.IOException: no route");
    assertThat(broker.received(AcknowledgeFailure.class).get(0).getItems().get(0).getDelayMs())
        .isBetween(4_000L, 8_000L);

    // when
    runner.stop();
    deliver(2, 2);

    // then
    assertThat(heardIn(10)).containsExactly("credit -2", "return 2");
    assertThat(heardIn(3 * LOCK_MS + 100)).hasSize(9).containsOnly("renew 1");
    calls.get(1).run();
    assertThat(heardIn(100)).containsExactly("accept 1", "LeaveQueue");
    assertThat(runner.ended().succeeded()).isTrue();
  }

  @Test
  void shouldInterruptAHandlerAtItsLimitAndTakeNoJobInItsPlace() {
    // given
    handling(
        job -> {
          loop.runFor(LOCK_MS);
          heard.add("interrupted " + Thread.interrupted());
        },
        "job.timeout.ms",
        "1200");
    deliver(0, 0);

    // when
    calls.get(0).run();

    // then
    assertThat(heardIn(10))
        .containsExactly(
            "renew 0",
            "credit -1",
            "interrupted true",
            "credit 1",
            "release 0 the job has run for job.timeout.ms, 1200 ms");
  }

  @ParameterizedTest
  @CsvSource({"not locked, true", "see share.renew.acknowledge.enable, false"})
  void shouldInterruptAHandlerOnlyIfItsLockIsLost(String message, boolean isLost) {
    // given
    refusal = message;
    handling(
        job -> {
          loop.runFor(LOCK_MS / 2);
          heard.add("interrupted " + Thread.interrupted());
        });
    deliver(0, 0);

    // when
    calls.get(0).run();

    // then
    assertThat(heardIn(10))
        .contains("interrupted " + isLost)
        .filteredOn("accept 0"::equals)
        .hasSize(isLost ? 0 : 1);
  }

  @Test
  void shouldGiveThePlaceOfAFutureThatTimesOutToTheNextJob() {
    // given
    Promise<Void> lost = Promise.promise();
    reactive("max.locked.records", "1", "job.timeout.ms", "500")
        .process(
            List.of("t"),
            job -> job.record().offset() == 0 ? lost.future() : Future.succeededFuture());
    assertThat(heardIn(2_000)).containsExactly("subscribe 1");

    // when
    deliver(0, 0);
    loop.runFor(600);
    deliver(1, 1);

    // then
    assertThat(heardIn(10))
        .containsExactly("release 0 the job has run for job.timeout.ms, 500 ms", "accept 1");
    lost.complete();
    assertThat(heardIn(100)).isEmpty();
  }

  @Test
  void shouldCarryRunningJobsOverAndNeverRepeatAReturn() {
    // given
    handling(job -> job.postpone(Duration.ofSeconds(1)));
    deliver(0, 1);
    isSilent = true;
    calls.get(0).run();
    assertThat(heardIn(10)).containsExactly("return 0");
    isSilent = false;

    // when
    broker.cut();

    // then
    assertThat(heardIn(500)).containsExactly("subscribe 0", "renew 1", "credit 2");
  }

  @Test
  void shouldReturnRecordsWhoseCodecDoesNotLoadAndFinishItsJobs() {
    // given
    JobRunner runner = handling(job -> {});
    ByteBuffer compressed = batch(CompressionType.ZSTD);
    deliver(0, 0);

    // when
    BrokenCodec.during(() -> deliver(1, 1, compressed));
    calls.forEach(Runnable::run);

    // then
    assertThat(heardIn(100)).containsExactly("credit -2", "return 1", "accept 0", "LeaveQueue");
    assertThat(runner.ended().cause()).hasMessageContaining("zstd");
  }

  @Test
  void shouldTakeNoMoreWhileAFullReactiveWorkerAnswersNothing() {
    // given
    List<QueueRecord> given = new ArrayList<>();
    reactive("max.locked.records", "3").subscribe(List.of("t"), given::add);
    assertThat(heardIn(1)).containsExactly("subscribe 3");
    deliver(0, 1);
    assertThat(heardIn(LOCK_MS * 2 / 3)).as("long jobs beside a free place").isEmpty();

    // when
    deliver(2, 2);

    // then
    assertThat(heardIn(10 * LOCK_MS)).containsExactly("credit -3");
    given.get(0).accept();
    assertThat(heardIn(100)).containsExactly("accept 0", "credit 3");
  }
}
