package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.cli.TerminalRun;
import io.millrace.client.Admin;
import io.millrace.client.BlockingAdmin;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ClientInterceptor;
import io.millrace.client.CommittedOffset;
import io.millrace.client.ConsumerGap;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.GroupWorker;
import io.millrace.client.JobWorker;
import io.millrace.client.ProducerRecord;
import io.millrace.client.RecordMetadata;
import io.millrace.client.SchemaRegistry;
import io.millrace.client.Serde;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.client.Transaction;
import io.millrace.endpoint.Listener;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.Await;
import io.millrace.testing.FreePorts;
import io.millrace.testing.LogLines;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The blocking Java clients as a service uses them, with a real broker. */
class JavaServiceIT {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final int PORT = FreePorts.next();
  private static final Map<String, String> ADDRESS =
      Map.of("bootstrap.servers", "127.0.0.1:" + PORT);

  @TempDir private static Path folder;
  private static Server server;
  private static BlockingAdmin admin;
  private static BlockingProducer producer;

  record Order(long id, String note) {}

  @BeforeAll
  static void start() {
    serve();
    admin = BlockingAdmin.open(ADDRESS);
    producer = BlockingProducer.open(ADDRESS);
  }

  private static void serve() {
    server =
        Server.open(
            BrokerSettings.of(
                SettingPairs.ofBroker(
                    folder.resolve("data"), "tcp.port", "" + PORT, "kafka.port", "-1")));
  }

  @AfterAll
  static void stop() {
    producer.close();
    admin.close();
    server.close();
  }

  private static void create(String topic, int partitions) throws Exception {
    admin.createTopic(new TopicName(topic), partitions, Map.of(), false);
  }

  private static void send(String topic, int partition, int count, String value) throws Exception {
    List<CompletableFuture<RecordMetadata>> sent = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      sent.add(producer.send(ProducerRecord.ofText(topic, null, value).withPartition(partition)));
    }
    sent.forEach(CompletableFuture::join);
  }

  private static Map<String, String> member(String group, String... more) {
    return SettingPairs.over(
        SettingPairs.over(
            ADDRESS,
            "group.id",
            group,
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            "false"),
        more);
  }

  private static BlockingConsumer subscribed(String topic, String... more) throws Exception {
    BlockingConsumer consumer = BlockingConsumer.open(member(topic, more));
    consumer.subscribe(Subscription.topics(topic));
    return consumer;
  }

  private static List<ConsumerRecord> poll(BlockingConsumer consumer, int count) throws Exception {
    List<ConsumerRecord> all = new ArrayList<>();
    while (all.size() < count) {
      assertThat(all.addAll(consumer.poll(Await.LIMIT, count - all.size()))).isTrue();
    }
    return all;
  }

  private static void await(Callable<Boolean> condition) {
    Await.until(
        () -> {
          Await.require(condition.call(), "the condition does not hold");
          return true;
        });
  }

  private static long committed(String group) throws Exception {
    return admin.groupOffsets(group, List.of()).stream()
        .mapToLong(each -> each.committed().offset())
        .sum();
  }

  @Test
  void shouldGetEachRecordOnceThroughARestart() throws Exception {
    // given
    create("restart", 1);
    send("restart", 0, 3, "before");
    List<Long> handled = new CopyOnWriteArrayList<>();
    try (BlockingConsumer consumer = subscribed("restart");
        GroupWorker worker =
            GroupWorker.start(
                member("worker", "auto.commit.interval.ms", "1h"),
                List.of("restart"),
                record -> handled.add(record.offset()))) {
      poll(consumer, 3);
      await(() -> handled.size() == 3);

      // when
      server.close();
      await(() -> !worker.metrics().isConnected());
      CompletableFuture<Void> started = CompletableFuture.runAsync(JavaServiceIT::serve);
      try {
        consumer.commit();
      } finally {
        started.join();
      }
      send("restart", 0, 1, "after");

      // then
      assertThat(committed("restart")).isEqualTo(3);
      assertThat(poll(consumer, 1).get(0).valueText()).isEqualTo("after");
      await(() -> handled.contains(3L));
    }
    assertThat(handled).containsExactly(0L, 1L, 2L, 3L);
    assertThat(committed("worker")).isEqualTo(4);
    await(() -> admin.describeGroup("worker").members().isEmpty());
  }

  @Test
  void shouldPauseOnePartitionAndCommitChosenOffsets() throws Exception {
    // given
    create("pause", 2);
    send("pause", 0, 50, "held");
    TopicPartition first = TopicPartition.of("pause", 0);
    try (BlockingConsumer consumer = subscribed("pause", "max.poll.records", "5")) {
      poll(consumer, 2);

      // when
      consumer.pause(List.of(first));
      send("pause", 0, 50, "held");
      send("pause", 1, 50, "free");

      // then
      assertThat(poll(consumer, 50)).allMatch(record -> record.partition() == 1);
      assertThat(consumer.poll(POLL)).isEmpty();
      await(() -> consumer.metrics().lag() == 98);
      consumer.commit(Map.of(first, CommittedOffset.at(1)));
      assertThat(committed("pause")).isOne();
      consumer.resume(List.of(first));
      assertThat(poll(consumer, 98).stream().map(ConsumerRecord::offset).toList())
          .isEqualTo(LongStream.range(2, 100).boxed().toList());
    }
  }

  @Test
  void shouldCommitAsynchronouslyInOrderAndOnlyWhatWasPolledBefore() throws Exception {
    // given
    create("async", 1);
    send("async", 0, 100, "v");
    TopicPartition partition = TopicPartition.of("async", 0);
    List<CompletableFuture<Map<TopicPartition, CommittedOffset>>> commits = new ArrayList<>();
    try (BlockingConsumer consumer = subscribed("async")) {
      // when
      while (commits.size() < 20) {
        poll(consumer, 1);
        commits.add(consumer.commitAsync());
        poll(consumer, 1);
        poll(consumer, 1);
      }
      consumer.commit(Map.of(partition, CommittedOffset.at(7)));

      // then
      assertThat(commits.stream().map(commit -> commit.join().get(partition).offset()).toList())
          .isEqualTo(LongStream.range(0, 20).map(turn -> 3 * turn + 1).boxed().toList());
      assertThat(committed("async")).isEqualTo(7);

      // when
      commits.add(consumer.commitAsync(Map.of(partition, CommittedOffset.at(42))));
    }

    // then
    assertThat(commits.get(20)).isCompleted();
    assertThat(committed("async")).isEqualTo(42);
  }

  @Test
  void shouldReadOnlyAPartitionThatIsNewerThanTheGroupFromItsStart() throws Exception {
    // given
    create("grown", 2);
    try (BlockingProducer earlier = BlockingProducer.open(ADDRESS)) {
      earlier.send(ProducerRecord.ofText("grown", null, "history").withPartition(1)).join();
    }
    admin.resetOffsets("grown", Map.of(TopicPartition.of("grown", 0), 0L));
    admin.createPartitions(new TopicName("grown"), 3);
    send("grown", 2, 1, "added");

    // when
    try (BlockingConsumer consumer =
        BlockingConsumer.open(SettingPairs.over(ADDRESS, "group.id", "grown"))) {
      consumer.subscribe(Subscription.topics("grown"));

      // then
      assertThat(consumer.poll(Await.LIMIT))
          .map(ConsumerRecord::valueText)
          .containsExactly("added");
      send("grown", 1, 1, "new");
      assertThat(consumer.poll(Await.LIMIT)).map(ConsumerRecord::valueText).containsExactly("new");
    }
  }

  @Test
  void shouldReportWhatAGroupSkips() throws Exception {
    // given
    create("skip", 2);
    admin.resetOffsets("skip", Map.of(TopicPartition.of("skip", 0), 0L));
    send("skip", 0, 20, "expired");
    send("skip", 1, 7, "in a partition without an offset");
    admin.deleteRecords(TopicPartition.of("skip", 0), 10);
    List<ConsumerGap> gaps = new ArrayList<>();

    // when
    try (LogLines log = new LogLines("io.millrace.client")) {
      try (BlockingConsumer consumer =
          BlockingConsumer.open(SettingPairs.over(ADDRESS, "group.id", "skip"))) {
        consumer.gapListener(gaps::add);
        consumer.subscribe(Subscription.topics("skip"));
        await(() -> consumer.poll(POLL).isEmpty() && gaps.size() == 2);
      }

      // then
      assertThat(gaps)
          .containsExactlyInAnyOrder(
              new ConsumerGap("skip", 0, 0, 10, "retention"),
              new ConsumerGap("skip", 1, 0, 7, "reset"));
      assertThat(log.all().toString()).contains("0 to 9 of skip-0", "0 to 6 of skip-1");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "nothing, 0",
    "poll, 11",
    "commit, 11",
    "commit-offset, 4",
    "seek, 7",
    "seek-elsewhere, 0"
  })
  void shouldCommitAtItsCloseOnlyThePollsThatWereConfirmed(String action, long expected)
      throws Exception {
    // given: one batch, which one poll returns, and its marker at offset 10
    String name = "closed-" + action;
    TopicPartition partition = TopicPartition.of(name, 0);
    create(name, 2);
    producer.sendTransaction(
        Transaction.of(
            Collections.nCopies(10, ProducerRecord.ofText(name, null, "v").withPartition(0))));

    // when
    try (BlockingConsumer consumer = subscribed(name, "enable.auto.commit", "true")) {
      List<ConsumerRecord> polled = consumer.poll(Await.LIMIT);
      assertThat(polled.size()).isEqualTo(10);
      switch (action) {
        case "poll" -> assertThat(consumer.poll(POLL)).isEmpty();
        case "commit" -> consumer.commit();
        case "commit-offset" -> consumer.commit(Map.of(partition, CommittedOffset.at(4)));
        case "seek" -> consumer.seek(StartPosition.offsets(Map.of(partition, 7L)));
        case "seek-elsewhere" ->
            consumer.seek(StartPosition.offsets(Map.of(TopicPartition.of(name, 1), 0L)));
        default -> {}
      }
    }

    // then
    assertThat(committed(name)).isEqualTo(expected);
  }

  @Test
  void shouldFitAPollOfLargeRecordsIntoATransaction() throws Exception {
    // given
    create("large", 1);
    create("copies", 1);
    send("large", 0, 500, "x".repeat(20_000));
    Vertx vertx = Vertx.vertx();
    io.millrace.client.Consumer reactive =
        io.millrace.client.Consumer.create(vertx, member("large", "fetch.max.bytes", "16MB"));
    try (BlockingConsumer consumer = BlockingConsumer.of(reactive)) {
      consumer.subscribe(Subscription.topics("large"));
      await(() -> reactive.positions().await().containsValue(500L));

      // when
      List<ProducerRecord> made =
          consumer.poll(POLL).stream()
              .map(each -> new ProducerRecord("copies", each.keyBytes(), each.valueBytes()))
              .toList();
      producer.sendTransaction(Transaction.of(made).withPositions(consumer.groupPositions()));

      // then
      assertThat(committed("large")).isEqualTo(209);
    } finally {
      vertx.close().await();
    }
  }

  @Test
  void shouldSendFromACallbackAndFailSoonForAPartitionThatIsGone() throws Exception {
    // given
    create("shrunk", 4);
    ProducerRecord record = ProducerRecord.ofText("shrunk", null, "x").withPartition(3);
    CompletableFuture<CompletableFuture<RecordMetadata>> chained = new CompletableFuture<>();
    producer.send(
        record,
        (metadata, failure) -> {
          try {
            chained.complete(producer.send(record));
          } catch (InterruptedException | RuntimeException e) {
            chained.completeExceptionally(e);
          }
        });
    assertThat(chained.join().join().offset()).isOne();

    // when
    admin.deleteTopic(new TopicName("shrunk"));
    create("shrunk", 1);

    // then
    assertThatThrownBy(() -> producer.send(record).get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS))
        .cause()
        .hasFieldOrPropertyWithValue("code", ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    send("shrunk", ProducerRecord.ANY_PARTITION, 20, "x");
  }

  @Test
  void shouldSurroundAndCountEachSendAndHandler() throws Exception {
    // given
    create("traced", 1);
    List<String> seen = new CopyOnWriteArrayList<>();
    ClientInterceptor tracing =
        new ClientInterceptor() {
          @Override
          public ProducerRecord onSend(
              ProducerRecord record, CompletionStage<RecordMetadata> outcome) {
            outcome.whenComplete(
                (metadata, failure) -> seen.add(failure == null ? "sent" : "failed"));
            return record.withHeader("traceparent", "trace");
          }

          @Override
          public void onHandle(List<ConsumerRecord> records, HandlerCall handler) throws Exception {
            handler.run();
            seen.add(records.get(0).headerText("traceparent"));
          }
        };
    ProducerRecord record = ProducerRecord.ofText("traced", null, "x");
    try (BlockingProducer traced = BlockingProducer.open(ADDRESS).interceptor(tracing);
        GroupWorker worker =
            GroupWorker.builder(member("traced"), Subscription.topics("traced"))
                .interceptor(tracing)
                .start(each -> {});
        JobWorker jobs =
            JobWorker.start(
                SettingPairs.over(ADDRESS, "group.id", "jobs", "auto.offset.reset", "earliest"),
                List.of("traced"),
                1,
                tracing,
                job -> {})) {
      // when
      traced.send(record).get();
      traced.sendTransaction(Transaction.of(List.of(record)));
      assertThatThrownBy(() -> traced.send(record.withPartition(9)).get())
          .hasCauseInstanceOf(StreamException.class);

      // then
      await(
          () ->
              worker.metrics().recordsHandled() == 2
                  && jobs.metrics().recordsHandled() == 2
                  && worker.metrics().lag() == 0);
      assertThat(seen)
          .containsExactlyInAnyOrder("sent", "sent", "failed", "trace", "trace", "trace", "trace");
      assertThat(traced.metrics().recordsSent()).isEqualTo(2);
      assertThat(traced.metrics().errors()).isOne();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "avsc|{'type':'record','name':'Order','fields':[{'name':'id','type':'long'},{'name':'note','type':['null','string']}]}",
        "json|{'type':'object','properties':{'id':{'type':'integer'},'note':{'type':'string'}}}",
        "proto|syntax = 'proto3'; message Order { int64 id = 1; string note = 2; }"
      })
  void shouldWriteAndReadBySchema(String topic, String schema) throws Exception {
    // given
    String url = "http://127.0.0.1:" + server.port(Listener.HTTP) + "/registry";
    String closed = "http://127.0.0.1:" + FreePorts.next();
    Path file = Files.writeString(folder.resolve("order." + topic), schema.replace('\'', '"'));
    TerminalRun.run("schema", "register", topic + "-value", file.toString(), "--registry", url);
    SchemaRegistry registry = SchemaRegistry.at(closed + "," + url);

    for (Order order : List.of(new Order(Long.MAX_VALUE, "fragile"), new Order(0, ""))) {
      // when
      ByteBuffer value =
          ProducerRecord.of(topic, null, order, registry.values(Order.class)).value();
      ConsumerRecord record = new ConsumerRecord(topic, 0, 5, 0, null, value, List.of());

      // then
      assertThat(record.value(registry.values(Order.class))).isEqualTo(order);
      assertThatThrownBy(() -> record.value(SchemaRegistry.at(closed).values(Order.class)))
          .hasMessageContaining("-0@5")
          .hasFieldOrPropertyWithValue("code", ErrorCode.CONNECTION_LOST);
    }
    assertThatThrownBy(
            () ->
                ProducerRecord.of(topic, null, "{\"id\":\"five\"}", registry.values(Serde.text())))
        .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_RECORD);
  }

  @Test
  void shouldOfferEveryAdminRequestBlocking() throws Exception {
    for (Method request : Admin.class.getMethods()) {
      if (request.getReturnType() == Future.class) {
        assertThat(
                BlockingAdmin.class
                    .getMethod(request.getName(), request.getParameterTypes())
                    .getReturnType())
            .isNotEqualTo(Future.class);
      }
    }
    assertThat(
            admin.<Map<String, String>>call(
                each -> each.queues().alter("q", Map.of("share.retry.backoff.ms", "2s"))))
        .containsValue("2000");
  }

  @Test
  void shouldRefuseToWaitForASendInACallbackAndKeepSending() throws Exception {
    // given
    create("callback", 1);
    ProducerRecord record = ProducerRecord.ofText("callback", null, "x");
    CompletableFuture<Long> second = new CompletableFuture<>();

    // when
    producer.send(
        record,
        (stored, failure) ->
            second.completeAsync(
                () -> sendOrFail(record).thenApply(RecordMetadata::offset).join(), Runnable::run));

    // then
    assertWouldDeadlock(second);
    assertThat(producer.send(record)).succeedsWithin(Await.LIMIT);
  }

  private static CompletableFuture<RecordMetadata> sendOrFail(ProducerRecord record) {
    try {
      return producer.send(record);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static void assertWouldDeadlock(CompletableFuture<?> call) {
    assertThat(call)
        .failsWithin(Await.LIMIT)
        .withThrowableThat()
        .withMessageContaining("would deadlock");
  }

  /** The calls that both kinds of worker have. */
  private record Built(
      Supplier<CompletableFuture<Void>> start, BooleanSupplier isRunning, Runnable close) {}

  private static Built build(
      boolean isOfQueue, Map<String, String> address, String topic, Runnable handler) {
    var settings = SettingPairs.over(address, "group.id", topic, "auto.offset.reset", "earliest");
    if (isOfQueue) {
      JobWorker jobs = JobWorker.builder(settings, List.of(topic)).build(job -> handler.run());
      return new Built(jobs::start, jobs::isRunning, jobs::close);
    }
    GroupWorker member =
        GroupWorker.builder(settings, Subscription.topics(topic)).build(record -> handler.run());
    return new Built(member::start, member::isRunning, member::close);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldHandleRecordsOnVirtualThreadsOnlyAfterItsStart(boolean isOfQueue) throws Exception {
    // given
    String topic = "later-" + isOfQueue;
    create(topic, 1);
    List<Boolean> calls = new CopyOnWriteArrayList<>();
    Built worker =
        build(isOfQueue, ADDRESS, topic, () -> calls.add(Thread.currentThread().isVirtual()));
    send(topic, 0, 2, "x");
    assertThat(worker.isRunning().getAsBoolean()).isFalse();
    assertThat(calls).isEmpty();

    // when
    worker.start().get().join();

    // then
    await(() -> calls.size() == 2);
    assertThat(calls).containsOnly(true);
    assertThat(worker.isRunning().getAsBoolean()).isTrue();
    assertThatThrownBy(worker.start()::get).hasMessageContaining("was started before");
    worker.close().run();
    assertThat(worker.isRunning().getAsBoolean()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void shouldBuildStartAndCloseAWorkerWithoutABroker(boolean isOfQueue, boolean starts) {
    // given
    var nobody = Map.of("bootstrap.servers", "127.0.0.1:" + FreePorts.next());
    Built worker = build(isOfQueue, nobody, "absent", () -> {});
    CompletableFuture<Void> joined = starts ? worker.start().get() : null;

    // when
    assertThat(CompletableFuture.runAsync(worker.close())).succeedsWithin(Await.LIMIT);

    // then
    assertThatThrownBy(worker.start()::get).isInstanceOf(IllegalStateException.class);
    if (starts) {
      assertThat(joined).isCompletedExceptionally();
    }
  }

  @Test
  void shouldUseTheApplicationsThreadsAndRefuseAnAwaitOnThem() throws Exception {
    // given
    create("own-threads", 1);
    send("own-threads", 0, 1, "x");
    CompletableFuture<GroupWorker> self = new CompletableFuture<>();
    CompletableFuture<String> seen = new CompletableFuture<>();

    // when
    try (GroupWorker worker =
        GroupWorker.builder(member("own-threads"), Subscription.topics("own-threads"))
            .threadFactory(Thread.ofPlatform().name("mine").factory())
            .start(
                record ->
                    seen.complete(
                        Thread.currentThread().getName()
                            + ": "
                            + catchThrowable(self.get()::await)))) {
      self.complete(worker);

      // then
      assertThat(seen).succeedsWithin(Await.LIMIT).asString().contains("mine: ", "cannot await");
    }
  }

  @Test
  void shouldFailTheStartOfAWorkerWhoseFactoryGivesNoThread() {
    // given
    JobWorker.Builder worker =
        JobWorker.builder(SettingPairs.over(ADDRESS, "group.id", "none"), List.of("none"))
            .threadFactory(task -> null);

    // when // then
    assertThatThrownBy(() -> worker.start(job -> {})).hasMessageContaining("returned null");
  }
}
