package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.BrokerSettings;
import io.millrace.server.Server;
import io.millrace.testing.Await;
import io.millrace.testing.FreePorts;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The reactive clients in verticles of each threading model, with a real broker. */
@Timeout(90)
class VerticlesIT {
  private static final int PORT = FreePorts.next();
  private static final Map<String, String> ADDRESS =
      Map.of("bootstrap.servers", "127.0.0.1:" + PORT);
  private static final AtomicInteger TOPICS = new AtomicInteger();

  @TempDir private static Path folder;
  private static Server server;
  private static BlockingAdmin admin;
  private static BlockingProducer loader;

  private final String topic = "t" + TOPICS.incrementAndGet();
  private final TopicPartition first = TopicPartition.of(topic, 0);
  private final List<Throwable> unhandled = new CopyOnWriteArrayList<>();
  private final List<Long> offsets = new CopyOnWriteArrayList<>();
  private final Vertx vertx = Vertx.vertx().exceptionHandler(unhandled::add);
  private final MillraceClient millrace =
      MillraceClient.create(
          vertx,
          SettingPairs.over(
              ADDRESS,
              "group.id",
              topic,
              "auto.offset.reset",
              "earliest",
              "auto.commit.interval.ms",
              "20",
              "job.backoff.ms",
              "1"));

  @BeforeAll
  static void start() {
    server =
        Server.open(
            BrokerSettings.of(
                SettingPairs.ofBroker(
                    folder.resolve("data"), "tcp.port", "" + PORT, "kafka.port", "-1")));
    admin = BlockingAdmin.open(ADDRESS);
    loader = BlockingProducer.open(ADDRESS);
  }

  @AfterAll
  static void stop() {
    loader.close();
    admin.close();
    server.close();
  }

  @BeforeEach
  void createTopic() throws InterruptedException {
    admin.createTopic(new TopicName(topic), 2, Map.of(), false);
    admin.createTopic(new TopicName(topic + "-out"), 1, Map.of(), false);
  }

  @AfterEach
  void closeVertx() {
    vertx.close().await();
    assertThat(unhandled).isEmpty();
  }

  static Stream<ThreadingModel> models() {
    return Stream.of(
        ThreadingModel.EVENT_LOOP, ThreadingModel.WORKER, ThreadingModel.VIRTUAL_THREAD);
  }

  private String deploy(ThreadingModel model, Deployable verticle) {
    return vertx.deployVerticle(verticle, new DeploymentOptions().setThreadingModel(model)).await();
  }

  /** Runs a task in a deployed worker, since a handler that blocks could hold up the deployment. */
  private void runInWorker(Handler<Void> task) {
    Promise<Context> worker = Promise.promise();
    deploy(ThreadingModel.WORKER, context -> Future.succeededFuture(worker.tryComplete(context)));
    worker.future().result().runOnContext(task);
  }

  private void load(int partition, int count, int sizeBytes) throws InterruptedException {
    for (int i = 0; i < count; i++) {
      var unused =
          loader.send(
              new ProducerRecord(topic, null, new byte[sizeBytes]).withPartition(partition));
    }
    loader.flush();
  }

  private ProducerRecord output() {
    return ProducerRecord.ofText(topic + "-out", null, "x");
  }

  private long committed() throws InterruptedException {
    return admin.groupOffsets(topic, List.of()).stream()
        .mapToLong(each -> each.committed().offset())
        .sum();
  }

  private static void await(Callable<Boolean> condition) {
    Await.until(
        () -> {
          Await.require(condition.call(), "the condition does not hold");
          return true;
        });
  }

  private void requireOn(Context context) {
    if (!((ContextInternal) context).isRunningOnContext()) {
      unhandled.add(new AssertionError("a call on another context"));
    }
  }

  @ParameterizedTest
  @MethodSource("models")
  void shouldCompleteFuturesOnTheContextOfEachRequest(ThreadingModel model) {
    // given
    Producer producer = millrace.producer();
    Consumer consumer = millrace.consumer();
    Admin requests = millrace.admin();
    List<Supplier<Future<?>>> calls =
        List.of(
            () -> producer.send(output()),
            () -> Future.<RecordMetadata>future(done -> producer.send(output(), done)),
            () -> producer.sendTransaction(Transaction.of(List.of(output()))),
            () -> producer.stream().end(output()),
            producer::flush,
            consumer::positions,
            requests::listTopics,
            () -> requests.queues().list(),
            millrace::close);

    // when
    for (Supplier<Future<?>> call : calls) {
      deploy(
          model,
          context -> {
            ContextInternal request = ((ContextInternal) context).duplicate();
            return Callbacks.within(request, () -> call.get().andThen(done -> requireOn(request)));
          });
    }

    // then
    assertThat(unhandled).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("models")
  void shouldPauseSeekAndCommitExactlyInAHandler(ThreadingModel model) throws Exception {
    // given
    load(0, 2_000, 1);
    Promise<Long> commit = Promise.promise();
    Promise<Throwable> thrown = Promise.promise();

    // when
    String id =
        deploy(
            model,
            context -> {
              Consumer consumer = millrace.consumer().exceptionHandler(thrown::complete);
              consumer.handler(
                  record -> {
                    requireOn(context);
                    if (model == ThreadingModel.VIRTUAL_THREAD && record.offset() % 100 == 0) {
                      consumer.positions().await();
                    }
                    offsets.add(record.offset());
                    if (record.offset() == 2) {
                      consumer
                          .pause()
                          .commit()
                          .map(done -> done.get(first).offset())
                          .onComplete(commit)
                          .compose(
                              done -> consumer.seek(StartPosition.offsets(Map.of(first, 500L))))
                          .onSuccess(done -> consumer.resume());
                    } else if (record.offset() == 700 && !thrown.future().isComplete()) {
                      throw new IllegalStateException("the application's");
                    }
                  });
              return consumer.subscribe(Subscription.topics(topic));
            });
    await(() -> offsets.contains(1_999L));
    vertx.undeploy(id).await();

    // then
    assertThat(offsets)
        .isEqualTo(
            LongStream.concat(LongStream.rangeClosed(0, 700), LongStream.range(700, 2_000))
                .filter(at -> at < 3 || at >= 500)
                .boxed()
                .toList());
    assertThat(commit.future().result()).isEqualTo(3);
    assertThat(thrown.future().result()).hasMessage("the application's");
    assertThat(committed()).isEqualTo(2_000);
  }

  @ParameterizedTest
  @CsvSource({"false,5", "true,0"})
  void shouldCommitUpToTheRecordThatBlocksAWorker(boolean takesChunks, long expected)
      throws Exception {
    // given
    load(0, 10, 1);
    CompletableFuture<Void> gate = new CompletableFuture<>();
    Promise<Consumer> blocked = Promise.promise();
    runInWorker(
        nothing -> {
          Consumer consumer = millrace.consumer();
          Handler<Long> work =
              offset -> {
                if (offset == expected) {
                  blocked.complete(consumer);
                  gate.join();
                }
              };
          consumer.handler(record -> work.handle(record.offset()));
          consumer.chunkHandler(takesChunks ? chunk -> work.handle(chunk.firstOffset()) : null);
          consumer.subscribe(Subscription.topics(topic)).onFailure(unhandled::add);
        });

    // when
    long offset = blocked.future().await().commit().await().get(first).offset();
    gate.complete(null);

    // then
    assertThat(offset).isEqualTo(expected);
    await(() -> committed() == 10);
  }

  @ParameterizedTest
  @MethodSource("models")
  void shouldFinishWorkWithItsProducerWhenItIsUndeployed(ThreadingModel model) throws Exception {
    // given
    load(0, 3, 1);
    Promise<Void> gate = Promise.promise();
    Promise<Consumer> working = Promise.promise();
    String id =
        deploy(
            model,
            context -> {
              Producer producer = millrace.producer();
              Consumer consumer = millrace.consumer();
              consumer.process(
                  record -> {
                    requireOn(context);
                    working.complete(consumer);
                    return gate.future().compose(open -> producer.send(output()));
                  });
              return consumer.subscribe(Subscription.topics(topic));
            });
    Consumer consumer = working.future().await();

    // when
    Future<Void> undeployed = vertx.undeploy(id);
    await(() -> consumer.loop().isOwnerClosing());
    gate.complete();
    undeployed.await();

    // then
    assertThat(committed()).isEqualTo(1);
    await(() -> admin.describeGroup(topic).members().isEmpty());
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void shouldNotSkipARecordThatFailsBecauseVertxCloses(boolean processes) throws Exception {
    // given
    load(0, 1, 1);
    CompletableFuture<Void> call = new CompletableFuture<>();
    runInWorker(
        nothing -> {
          Consumer consumer = millrace.consumer().exceptionHandler(failure -> {});
          Function<ConsumerRecord, Future<?>> work =
              record -> {
                offsets.add(record.offset());
                return Future.succeededFuture(call.join());
              };
          if (processes) {
            consumer.process(
                new ProcessOptions()
                    .skipIf((record, failure, attempts) -> Future.succeededFuture(true)),
                work);
          } else {
            consumer.handler(work::apply);
          }
          consumer.subscribe(Subscription.topics(topic)).onFailure(unhandled::add);
        });
    await(() -> !offsets.isEmpty());

    // when
    Future<Void> closed = vertx.close();
    call.cancel(false);
    closed.await();

    // then
    assertThat(committed()).isZero();
  }

  @Test
  void shouldPauseSeekAndSubscribeAgainWhileItProcesses() throws Exception {
    // given
    load(0, 5, 1);
    Consumer consumer = millrace.consumer();
    consumer.subscribe(Subscription.topics(topic)).await();
    await(() -> consumer.positions().await().containsKey(first));
    Future<Void> ended =
        consumer.process(
            record -> {
              consumer.pause();
              return Future.succeededFuture(offsets.add(record.offset()));
            });
    await(() -> committed() == 1);

    // when
    consumer.seek(StartPosition.offsets(Map.of(first, 3L))).await();
    consumer.resume();
    await(() -> committed() == 4);
    consumer.subscribe(Subscription.topics(topic)).await();
    consumer.resume();
    await(() -> committed() == 5);
    consumer.close().await();

    // then
    ended.await();
    assertThat(offsets).containsExactly(0L, 3L, 4L);
  }

  @ParameterizedTest
  @MethodSource("models")
  void shouldGiveTheRecordOfAFailedWriteToTheNextPipe(ThreadingModel model) throws Exception {
    // given
    load(0, 4, 1);
    RecordSink failing =
        new RecordSink(
            record -> {
              Objects.checkIndex(record.offset(), 2);
              return Future.succeededFuture();
            });
    RecordSink working =
        new RecordSink(record -> Future.succeededFuture(offsets.add(record.offset())).mapEmpty());

    // when
    deploy(
        model,
        context -> {
          Consumer consumer = millrace.consumer();
          consumer.pipeTo(failing).onFailure(failure -> consumer.pipeTo(working));
          return consumer.subscribe(Subscription.topics(topic));
        });
    await(() -> committed() == 4);

    // then
    assertThat(offsets).containsExactly(2L, 3L);
  }

  @ParameterizedTest
  @MethodSource("models")
  void shouldRetryAJobWhoseFutureFails(ThreadingModel model) throws Exception {
    // given
    load(0, 1, 1);
    Promise<Void> gate = Promise.promise();
    deploy(
        model,
        context ->
            millrace
                .queueWorker(Map.of())
                .process(
                    List.of(topic),
                    job -> {
                      requireOn(context);
                      offsets.add((long) job.deliveryCount());
                      return job.deliveryCount() == 1 ? Future.failedFuture("busy") : gate.future();
                    }));
    await(() -> offsets.size() == 2);

    // when
    Future<Void> closed = millrace.close();
    gate.complete();
    closed.await();

    // then: the next worker begins after the accepted job
    load(0, 1, 1);
    Promise<Long> next = Promise.promise();
    deploy(
        model,
        context ->
            MillraceClient.create(vertx, ADDRESS)
                .queueWorker(Map.of("group.id", topic))
                .subscribe(
                    List.of(topic),
                    job -> {
                      requireOn(context);
                      job.accept()
                          .andThen(done -> requireOn(context))
                          .map(job.record().offset())
                          .onComplete(next);
                    }));
    assertThat(next.future().await()).isEqualTo(1);
    assertThat(offsets).containsExactly(1L, 2L);
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void shouldFlushWhenItsOwnerCloses(boolean isOfFactory, boolean isInVerticle) {
    // given
    Map<String, String> settings = SettingPairs.over(ADDRESS, "linger.ms", "60000");
    Supplier<Future<RecordMetadata>> send =
        () ->
            (isOfFactory ? Producer.create(vertx, settings) : millrace.producer(settings))
                .send(output());
    Promise<RecordMetadata> sent = Promise.promise();

    // when
    if (isInVerticle) {
      vertx
          .undeploy(
              deploy(
                  ThreadingModel.WORKER,
                  context -> Future.succeededFuture(send.get().onComplete(sent))))
          .await();
    } else {
      send.get().onComplete(sent);
      vertx.close().await();
    }

    // then
    assertThat(sent.future().succeeded()).isTrue();
  }

  @ParameterizedTest
  @MethodSource("models")
  void shouldWaitForTheAnswerToAJobWhenItIsUndeployed(ThreadingModel model) throws Exception {
    // given
    load(0, 1, 1);
    Promise<QueueWorker> made = Promise.promise();
    Promise<QueueRecord> given = Promise.promise();
    String id =
        deploy(
            model,
            context -> {
              made.complete(millrace.queueWorker(Map.of()));
              return made.future().result().subscribe(List.of(topic), given::complete);
            });
    QueueRecord job = given.future().await();

    // when
    Future<Void> undeployed = vertx.undeploy(id);
    await(made.future().result().loop()::isOwnerClosing);
    job.renew().await();

    // then
    job.accept().await();
    undeployed.await();
  }

  @Test
  void shouldReturnTheJobsThatABlockedWorkerHasNotBegun() throws Exception {
    // given
    load(0, 5, 1);
    CompletableFuture<Void> gate = new CompletableFuture<>();
    Promise<QueueWorker> blocked = Promise.promise();
    runInWorker(
        nothing -> {
          QueueWorker worker = millrace.queueWorker(Map.of());
          worker.process(
              List.of(topic),
              job -> {
                offsets.add(job.record().offset());
                blocked.tryComplete(worker);
                return Future.succeededFuture(gate.join());
              });
        });
    QueueWorker worker = blocked.future().await();

    // when
    Future<Void> closed = worker.close();
    worker.flush().await();
    gate.complete(null);
    closed.await();

    // then
    assertThat(offsets).containsExactly(0L);
    List<Integer> attempts = new CopyOnWriteArrayList<>();
    millrace
        .queueWorker(Map.of())
        .process(List.of(topic), job -> Future.succeededFuture(attempts.add(job.deliveryCount())));
    await(() -> attempts.size() >= 4);
    assertThat(attempts).containsExactly(1, 1, 1, 1);
  }

  @ParameterizedTest
  @MethodSource("models")
  void shouldProcessNothingBeforeTheSeekOfItsListener(ThreadingModel model) throws Exception {
    // given
    load(0, 10, 1);

    // when
    deploy(
        model,
        context -> {
          Consumer consumer = millrace.consumer();
          consumer.rebalanceListener(
              new RebalanceListener() {
                @Override
                public void onAssigned(Map<TopicPartition, Long> positions) {
                  if (model != ThreadingModel.EVENT_LOOP) {
                    await(() -> received(consumer) == 10);
                  }
                  if (model == ThreadingModel.VIRTUAL_THREAD) {
                    consumer.positions().await();
                  }
                  consumer.seek(StartPosition.offsets(Map.of(first, 8L)));
                }
              });
          consumer.process(record -> Future.succeededFuture(offsets.add(record.offset())));
          return consumer.subscribe(Subscription.topics(topic));
        });
    await(() -> offsets.contains(9L));

    // then
    assertThat(offsets).containsExactly(8L, 9L);
  }

  private long received(Consumer consumer) {
    return CompletableFuture.supplyAsync(
            () -> consumer.stream().receiver().positions().offsets().get(first), consumer::run)
        .join();
  }

  @Test
  void shouldLeaveItsGroupWhileAPlainHandlerHangs() throws Exception {
    // given
    load(0, 3, 1);
    CompletableFuture<Void> gate = new CompletableFuture<>();

    // when
    runInWorker(
        nothing ->
            millrace
                .consumer(Map.of("max.poll.interval.ms", "2000"))
                .handler(
                    record -> {
                      offsets.add(record.offset());
                      if (record.offset() == 1) {
                        gate.join();
                      }
                    })
                .subscribe(Subscription.topics(topic)));

    // then
    try {
      await(() -> offsets.contains(1L) && admin.describeGroup(topic).members().isEmpty());
      assertThat(committed()).isEqualTo(1);
    } finally {
      gate.complete(null);
    }
    await(() -> committed() == 3);
    assertThat(offsets).containsExactly(0L, 1L, 1L, 2L);
  }

  @Test
  void shouldEndAPipeWhenItsConsumerCloses() {
    // given
    Consumer consumer = millrace.consumer();
    Future<Void> piped = consumer.pipeTo(new RecordSink(record -> Future.succeededFuture()));

    // when
    consumer.close().await();

    // then
    await(piped::succeeded);
  }

  @Test
  void shouldCommitTheCurrentRecordOfProcessOnlyByItsOffset() throws Exception {
    // given
    load(0, 1, 1);
    Consumer consumer = millrace.consumer(Map.of("enable.auto.commit", "false"));

    // when
    consumer.process(
        record ->
            consumer
                .commit()
                .map(done -> offsets.add(done.get(first).offset()))
                .compose(
                    done ->
                        consumer.commit(Map.of(first, CommittedOffset.at(record.offset() + 1)))));
    consumer.subscribe(Subscription.topics(topic)).await();

    // then
    await(() -> committed() == 1);
    assertThat(offsets).containsExactly(0L);
  }

  @Test
  void shouldLetAWorkerBlockOnAFactorysFutureOrInABlockingClient() {
    // when
    deploy(
        ThreadingModel.WORKER,
        context -> {
          offsets.add(
              Producer.create(vertx, ADDRESS)
                  .send(output())
                  .toCompletionStage()
                  .toCompletableFuture()
                  .get()
                  .offset());
          try (BlockingProducer producer = BlockingProducer.of(millrace.producer());
              BlockingConsumer consumer = BlockingConsumer.of(millrace.consumer())) {
            offsets.add(producer.send(output()).get().offset());
            producer.flush();
            consumer.subscribe(Subscription.topics(topic));
          }
          return Future.succeededFuture();
        });

    // then
    assertThat(offsets).containsExactly(0L, 1L);
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void shouldDrainEachStreamOfAProducer(boolean isOfFactory) {
    // given
    Map<String, String> settings = SettingPairs.over(ADDRESS, "linger.ms", "60000");
    Producer producer =
        isOfFactory ? Producer.create(vertx, settings) : millrace.producer(settings);
    AtomicInteger drained = new AtomicInteger();
    producer.send(output());
    for (int i = 0; i < 3; i++) {
      producer.stream().setWriteQueueMaxSize(2).drainHandler(room -> drained.incrementAndGet());
    }

    // when
    producer.stream().end().await();

    // then
    await(() -> drained.get() == 3);
    assertThat(producer.closed().isComplete()).isEqualTo(isOfFactory);
  }

  @Test
  void shouldBoundThePrefetchOfAPartitionThatIsPausedAgainAndAgain() throws Exception {
    // given: the window has room for 10 records
    load(0, 200, 20_000);
    Consumer reactive = millrace.consumer(Map.of("group.id", "", "fetch.max.bytes", "200000"));
    try (BlockingConsumer consumer = BlockingConsumer.of(reactive)) {
      consumer.subscribe(Subscription.topics(topic));

      // when
      for (int i = 0; i < 30; i++) {
        offsets.add(consumer.poll(Duration.ofSeconds(30), 1).get(0).offset());
        consumer.pause(List.of(first));
        load(1, 1, 1);
        assertThat(consumer.poll(Duration.ofSeconds(30)))
            .extracting(ConsumerRecord::partition)
            .containsExactly(1);
        consumer.resume(List.of(first));
      }

      // then
      assertThat(received(reactive) - 30).isLessThan(20);
      assertThat(offsets).isEqualTo(LongStream.range(0, 30).boxed().toList());
    }
  }

  @Test
  void shouldReconnectAfterAGarbageCollection() {
    // given
    Consumer consumer = millrace.consumer();
    consumer.subscribe(Subscription.topics(topic)).await();
    System.gc();

    // when
    consumer.run(() -> consumer.stream().connection().reset("the test asks for it"));

    // then
    await(consumer.subscribe(Subscription.topics(topic))::succeeded);
  }

  @Test
  void shouldRefuseASharedSettingThatNoClientKnows() {
    assertThatThrownBy(() -> MillraceClient.create(vertx, Map.of("lingr.ms", "1")))
        .hasMessageContaining("linger.ms");
  }
}
