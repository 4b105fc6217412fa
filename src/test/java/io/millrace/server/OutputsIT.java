package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.client.BlockingAdmin;
import io.millrace.client.BlockingOutputs;
import io.millrace.client.BlockingProducer;
import io.millrace.client.BlockingQueueWorker;
import io.millrace.client.JobHandler;
import io.millrace.client.JobWorker;
import io.millrace.client.OutputEnd;
import io.millrace.client.OutputListener;
import io.millrace.client.OutputReader;
import io.millrace.client.OutputWriter;
import io.millrace.client.ProducerRecord;
import io.millrace.client.QueueRecord;
import io.millrace.endpoint.Listener;
import io.millrace.model.ErrorCode;
import io.millrace.model.OutputState;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestNodes;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Stories of outputs in a cluster, whose writers and readers use different nodes. */
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class OutputsIT {
  private static final Duration WAIT = Await.LIMIT;

  private static TestNodes nodes;
  private static Http http;
  private static BlockingOutputs writers;
  private static BlockingOutputs readers;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    nodes =
        TestNodes.start(
            folder,
            3,
            Map.of(
                "offsets.topic.num.partitions",
                "1",
                "transaction.state.log.num.partitions",
                "1",
                "share.coordinator.state.topic.num.partitions",
                "1"));
    http = nodes.http(1);
    create("answers", 3, "output.enable", "true", "erasure.enable", "true");
    writers = BlockingOutputs.open(settings(1));
    readers = BlockingOutputs.open(settings(2));
  }

  @AfterAll
  static void stop() {
    writers.close();
    readers.close();
    nodes.close();
  }

  @Test
  void shouldRestartAReaderThatCameFirstAndFenceTheFrozenWriter() throws Exception {
    // given
    Page page = new Page("answers", "ann/1");
    OutputWriter frozen = open("answers", "ann/1");
    await(frozen.append("The answer "));
    page.awaitText("The answer ");

    // when
    BlockingOutputs.Writer retry = writers.open("answers", "ann/1");
    retry.append("The answer ");
    assertFails(ErrorCode.OUTPUT_FENCED, () -> await(frozen.append("is 41.")));
    retry.append("is 42.");
    retry.finish("done");

    // then
    assertThat(page.end()).isEqualTo("finished done: The answer is 42.");
    assertThat(new Page("answers", "ann/1").end()).isEqualTo("finished done: The answer is 42.");
    assertThat(readers.awaitEnd("answers", "ann/1", WAIT).valueText()).isEqualTo("done");
    assertThat(readers.cancel("answers", "ann/1")).isEqualTo(OutputState.FINISHED);
    assertFails(ErrorCode.OUTPUT_ENDED, () -> writers.open("answers", "ann/1"));
  }

  @Test
  void shouldCancelAWriterThatNeverPauses() throws Exception {
    // given
    Page page = new Page("answers", "ann/2");
    BlockingOutputs.Writer writer = writers.open("answers", "ann/2");
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var writing =
          threads.submit(
              () ->
                  assertFails(
                      ErrorCode.OUTPUT_ENDED,
                      () -> {
                        while (true) {
                          writer.append("x".repeat(20_000));
                        }
                      }));
      Await.until("some text", () -> !page.text.isEmpty());

      // when
      OutputState state = readers.cancel("answers", "ann/2");

      // then
      assertThat(state).isEqualTo(OutputState.CANCELLED);
      writing.get();
    }
    assertThat(page.end()).startsWith("cancelled : xxx");
  }

  @Test
  void shouldCarryMoreThanItsCreditAndLargeBinaryPieces() throws Exception {
    // given
    byte[] large = new byte[900_000];
    new Random(1).nextBytes(large);
    BlockingOutputs.Writer writer = writers.open("answers", "log");
    for (int i = 0; i < 10_000; i++) {
      writer.append(i + "\n");
    }
    writer.append(large);
    writer.append(large);
    writer.append("");
    writer.finish(new byte[] {-1});

    // when
    List<byte[]> pieces = new ArrayList<>();
    OutputEnd end =
        readers.read(
            "answers",
            "log",
            WAIT,
            new OutputListener() {
              @Override
              public void onPiece(byte[] piece) {
                pieces.add(piece);
              }

              @Override
              public void onRestart() {
                pieces.clear();
              }
            });

    // then
    assertThat(pieces).hasSize(10_003).endsWith(large, large, new byte[0]);
    assertThat(pieces.get(9_999)).asString().isEqualTo("9999\n");
    assertThat(end.value()).isEqualTo(ByteBuffer.wrap(new byte[] {-1}));
  }

  @Test
  void shouldExpireWithoutAnOpeningAndAfterRetentionOrErasure() throws Exception {
    // given
    create("short", 1, "output.enable", "true");
    OutputWriter cut = open("short", "k");
    await(cut.append("a"));
    await(cut.append("b"));
    OutputWriter erased = open("answers", "eve/1");
    await(erased.append("secret"));
    Page page = new Page("answers", "eve/1");
    page.awaitText("secret");

    // when
    try (BlockingAdmin admin = BlockingAdmin.open(settings(1))) {
      admin.deleteRecords(TopicPartition.of("short", 0), 2);
    }
    http.post("/v1/topics/answers/erasures", JsonObject.of("prefix", "eve/"));

    // then
    assertThat(new Page("short", "k").end()).isEqualTo("expired : ");
    assertThat(page.end()).startsWith("expired");
    assertFails(ErrorCode.OUTPUT_FENCED, () -> await(erased.append("more")));
    assertThat(readers.awaitEnd("answers", "eve/1", Duration.ZERO).state())
        .isEqualTo(OutputState.EXPIRED);
  }

  @Test
  void shouldRefuseSupersededDeliveriesAndFailTheOutputOfADeadLetter() throws Exception {
    // given
    queue("a");
    submit("a", "job");
    Page page = new Page("a-out", "job");
    try (BlockingQueueWorker worker = BlockingQueueWorker.open(worker("a"))) {
      worker.subscribe(List.of("a"));
      QueueRecord postponed = take(worker);
      OutputWriter first = await(writers.reactive().open("a-out", postponed));
      await(first.append("one"));
      await(postponed.postpone(Duration.ZERO));
      QueueRecord released = take(worker);
      OutputWriter second = await(writers.reactive().open("a-out", released));
      await(released.release());
      QueueRecord last = take(worker);

      // when // then
      assertFails(ErrorCode.INVALID_RECORD_STATE, () -> writers.open("a-out", postponed));
      assertFails(ErrorCode.OUTPUT_FENCED, () -> await(first.append("late")));
      JsonObject stale =
          JsonObject.of(
              "group", "a", "topic", "a", "partition", 0, "offset", 0, "deliveryCount", 1);
      assertThat(
              http.send("PUT", "/v1/topics/a-out/outputs/job", JsonObject.of("job", stale)).body())
          .contains("INVALID_RECORD_STATE");
      await(second.append("two"));
      await(last.reject("a secret of the worker"));
      assertThat(page.end()).startsWith("failed ").endsWith(": two").doesNotContain("secret");
      assertFails(ErrorCode.OUTPUT_FENCED, () -> await(second.append("late")));

      Await.until(
          () -> {
            http.post("/v1/queues/a/redeliver", JsonObject.of("topic", "a"));
            List<QueueRecord> again = worker.poll(Duration.ofMillis(200));
            Await.require(!again.isEmpty(), "no redelivery");
            BlockingOutputs.Writer third = writers.open("a-out", again.getFirst());
            third.append("three");
            third.finish("");
            return again;
          });
    }
    assertThat(new Page("a-out", "job").end()).isEqualTo("finished : three");
  }

  @Test
  void shouldFailTheOutputOfAPurgedJobThatHasRun() throws Exception {
    // given
    queue("p");
    submit("p", "postponed", "running");
    Page page = new Page("p-out", "postponed");
    try (BlockingQueueWorker worker = BlockingQueueWorker.open(worker("p"))) {
      worker.subscribe(List.of("p"));
      List<QueueRecord> jobs = new ArrayList<>();
      Await.until(
          "both jobs are delivered",
          () -> jobs.addAll(worker.poll(Duration.ofMillis(200))) && jobs.size() == 2);
      await(await(writers.reactive().open("p-out", jobs.getFirst())).append("one"));
      BlockingOutputs.Writer running = writers.open("p-out", jobs.getLast());
      await(jobs.getFirst().postpone(Duration.ofHours(1)));
      page.awaitText("one");

      // when
      TerminalRun.run("queue", "purge", "p", "--all", "-b", nodes.address(1, Listener.TCP));

      // then
      assertThat(page.end()).isEqualTo("failed the job was purged: one");
      running.finish("done");
    }
    assertThat(readers.awaitEnd("p-out", "running", WAIT).valueText()).isEqualTo("done");
  }

  @Test
  void shouldBeginANewAttemptForARequeuedAndForAResetJob() throws Exception {
    // given
    queue("c");
    create("c-dead", 1, "errors.deadletterqueue.group.enable", "true");
    String broker = " -b " + nodes.address(1, Listener.TCP);
    TerminalRun.run(("queue set c errors.deadletterqueue.topic.name=c-dead" + broker).split(" "));
    submit("c", "job");
    OutputWriter requeued;
    try (BlockingQueueWorker worker = BlockingQueueWorker.open(worker("c"))) {
      worker.subscribe(List.of("c"));
      QueueRecord dead = take(worker);
      await(await(writers.reactive().open("c-out", dead)).append("one"));
      await(dead.reject());
      assertThat(new Page("c-out", "job").end()).startsWith("failed");

      // when
      QueueRecord copy =
          Await.until(
              () -> {
                TerminalRun.run(("queue requeue c" + broker).split(" "));
                return worker.poll(Duration.ofMillis(500)).getFirst();
              });
      requeued = await(writers.reactive().open("c-out", copy));
      await(requeued.append("two"));
      await(copy.accept());
    }
    Page page = new Page("c-out", "job");
    page.awaitText("two");
    String reset = "group reset c --topic c --to-offset 1 --yes" + broker;
    Await.until(() -> TerminalRun.result(reset.split(" ")).succeeded());
    try (BlockingQueueWorker worker = BlockingQueueWorker.open(worker("c"))) {
      worker.subscribe(List.of("c"));
      QueueRecord again = take(worker);
      BlockingOutputs.Writer third = writers.open("c-out", again);

      // then
      assertThat(again.deliveryCount()).isOne();
      assertFails(ErrorCode.OUTPUT_FENCED, () -> await(requeued.append("late")));
      third.append("three");
      third.finish("");
    }
    assertThat(page.end()).isEqualTo("finished : three");
  }

  @Test
  void shouldAcceptAJobWhoseOutputHasEndedAndFailOneThatNeverOpenedIt() throws Exception {
    // given
    queue("b");
    readers.cancel("b-out", "cancelled");
    List<String> ran = new CopyOnWriteArrayList<>();
    List<String> begun = new CopyOnWriteArrayList<>();
    JobHandler handler =
        job -> {
          String key = Objects.requireNonNull(job.record().keyText());
          begun.add(key);
          if (key.equals("broken")) {
            job.reject();
            return;
          }
          BlockingOutputs.Writer out = writers.open("b-out", job);
          ran.add(key);
          out.finish("pong");
        };

    // when
    try (JobWorker _ = JobWorker.start(worker("b"), List.of("b"), 1, handler)) {
      submit("b", "cancelled", "twice", "twice", "broken");

      // then
      assertThat(readers.awaitEnd("b-out", "twice", WAIT).valueText()).isEqualTo("pong");
      assertThat(readers.awaitEnd("b-out", "broken", WAIT).state()).isEqualTo(OutputState.FAILED);
      Await.until(
          "all jobs are finished",
          () ->
              Http.number(
                      Http.objects(http.get("/v1/queues/b"), "partitions").getFirst(), "position")
                  == 4);
    }
    assertThat(ran).containsExactly("twice");
    assertThat(begun).containsExactly("cancelled", "twice", "twice", "broken");
  }

  @Test
  void shouldRetryAJobThatMeetsTheEndOfAnotherOutputThanItsOwn() throws Exception {
    // given
    queue("other");
    readers.cancel("other-out", "summary");
    List<Integer> attempts = new CopyOnWriteArrayList<>();
    JobHandler handler =
        job -> {
          attempts.add(job.deliveryCount());
          BlockingOutputs.Writer own = writers.open("other-out", job);
          if (job.deliveryCount() == 1) {
            writers.open("other-out", "summary");
          }
          readers.cancel("other-out", "own");
          own.finish("late");
        };

    // when
    try (JobWorker _ = JobWorker.start(worker("other"), List.of("other"), 1, handler)) {
      submit("other", "own");
      Await.until(
          "the job is finished",
          () -> http.send("GET", "/v1/queues/other").body().contains("\"position\":\"1\""));
    }

    // then
    assertThat(attempts).containsExactly(1, 2);
  }

  @Test
  void shouldWriteOverHttpAndResumeServerSentEvents() throws Exception {
    // given
    String url = "/v1/topics/answers/outputs/%C3%A4nn//3";
    String epoch = new JsonObject(http.text("PUT", url)).getString("epoch");
    JsonObject write =
        JsonObject.of(
            "epoch",
            epoch,
            "sequence",
            0,
            "pieces",
            List.of("a\n", "b"),
            "state",
            "finished",
            "value",
            "ok");

    // when
    http.post(url, write);
    JsonObject repeated = http.post(url, write);

    // then
    assertThat(repeated.getString("sequence")).isEqualTo("2");
    String rest =
        """
        id: %s.2
        data: "b"

        id: end
        data: {"type":"end","state":"finished","value":"ok"}

        """
            .formatted(epoch);
    String begin =
        """
        id: %1$s.0
        data: {"type":"begin","epoch":"%1$s"}

        id: %1$s.1
        data: "a\\n"

        """
            .formatted(epoch);
    assertThat(http.text("GET", url)).isEqualTo("retry: 1000\n\n" + begin + rest);
    assertThat(Http.send(http.request(url).header("Last-Event-ID", epoch + ".1")).body())
        .isEqualTo("retry: 1000\n\n" + rest);
    assertThat(Http.send(http.request(url).header("Last-Event-ID", "end")).statusCode())
        .isEqualTo(204);
    assertThat(new Page("answers", "änn//3").end()).isEqualTo("finished ok: a\nb");
    assertThat(http.send("POST", url, write.put("sequence", 2)).statusCode()).isEqualTo(409);
    assertThat(http.send("GET", url + "?after=1").statusCode()).isEqualTo(400);
  }

  @Test
  void shouldFollowAnOutputOnTheCommandLine() throws Exception {
    // given
    BlockingOutputs.Writer writer = writers.open("answers", "cli/1");
    writer.append("hello");
    writer.finish("42");
    String command = "output answers -b " + nodes.address(1, Listener.TCP) + " ";

    // when
    CommandResult finished = TerminalRun.result((command + "cli/1").split(" "));
    CommandResult result = TerminalRun.result((command + "cli/1 --result").split(" "));
    CommandResult cancel = TerminalRun.result((command + "cli/2 --cancel").split(" "));

    // then
    assertThat(List.of(finished, result, cancel)).allMatch(run -> run.exitCode() == 0);
    assertThat(finished.out()).isEqualTo("hello");
    assertThat(finished.err()).contains("finished: 42");
    assertThat(result.out()).isEqualTo("42");
    assertThat(TerminalRun.result((command + "cli/2").split(" ")).exitCode()).isEqualTo(1);
  }

  @Test
  void shouldRefuseOtherRecordsAndOtherTopics() throws Exception {
    // given
    create("plain", 1);
    JsonObject switchOn = JsonObject.of("settings", JsonObject.of("output.enable", "true"));
    JsonObject compact = JsonObject.of("settings", JsonObject.of("cleanup.policy", "compact"));

    // when // then
    assertThat(http.send("POST", "/v1/topics/answers/records", JsonObject.of("value", "v")).body())
        .contains("holds outputs");
    try (BlockingProducer producer = BlockingProducer.open(settings(1))) {
      assertThat(producer.send(ProducerRecord.ofText("answers", "ann/1", "v")))
          .failsWithin(WAIT)
          .withThrowableThat()
          .withMessageContaining("holds outputs");
    }
    try (var kafka =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", nodes.addresses(Listener.KAFKA)),
            new StringSerializer(),
            new StringSerializer())) {
      assertThat(kafka.send(new org.apache.kafka.clients.producer.ProducerRecord<>("answers", "v")))
          .failsWithin(WAIT)
          .withThrowableThat()
          .withMessageContaining("InvalidRecordException");
    }
    assertFails(ErrorCode.INVALID_REQUEST, () -> writers.open("plain", "k"));
    assertFails(ErrorCode.INVALID_REQUEST, () -> readers.awaitEnd("plain", "k", WAIT));
    assertThat(http.send("PATCH", "/v1/topics/plain", switchOn).body()).contains("is created");
    assertThat(http.send("PATCH", "/v1/topics/answers", compact).body()).contains("=delete");
  }

  @Test
  void shouldEraseEveryKeyWithAPrefixAlsoADeletedOne() throws Exception {
    for (boolean isIndexed : List.of(false, true)) {
      // given
      String topic = "users-" + isIndexed;
      String url = "/v1/topics/" + topic;
      create(topic, 2, "erasure.enable", "true", "key.index.enable", "" + isIndexed);
      JsonArray records = JsonArray.of(JsonObject.of("key", "anna/1", "value", "stays"));
      IntStream.range(0, 1_200)
          .forEach(i -> records.add(JsonObject.of("key", "ann/" + i / 30, "value", "gone")));
      http.post(url + "/records", records.add(JsonObject.of("key", "ann/0", "value", null)));
      String erase =
          "erase %s -b %s --prefix ann/".formatted(topic, nodes.address(1, Listener.TCP));

      // when
      String preview = TerminalRun.run((erase + " --dry-run").split(" "));
      String done = TerminalRun.run((erase + " --wait").split(" "));

      // then
      assertThat(preview).contains("40, with 1201 records");
      assertThat(done).contains("erasure complete");
      assertThat(http.post(url + "/erasures", JsonObject.of("prefix", "ann", "dryRun", true)))
          .isEqualTo(JsonObject.of("keys", "1", "records", "1"));
      assertThat(http.post(url + "/erasures", JsonObject.of("prefix", "nobody/")).getString("id"))
          .isNotEmpty();
      assertThat(http.send("POST", url + "/erasures", JsonObject.of("prefix", "")).statusCode())
          .isEqualTo(400);
    }
  }

  @Test
  @Order(Order.DEFAULT + 1)
  void shouldLoseAndRepeatNothingWhenTheLeaderAndTheClientsNodeStops() throws Exception {
    // given
    create("moving", 1, "output.enable", "true");
    int stopped = http.partition("moving").get("leader").asInt();
    String addresses = nodes.address(stopped, Listener.TCP) + "," + nodes.addresses(Listener.TCP);
    StringBuffer text = new StringBuffer();
    StringBuilder written = new StringBuilder();
    try (BlockingOutputs own = BlockingOutputs.open(Map.of("bootstrap.servers", addresses))) {
      OutputReader reader = own.reactive().read("moving", "k", WAIT, OutputListener.into(text));
      OutputWriter writer = await(own.reactive().open("moving", "k"));

      // when
      var stopping = CompletableFuture.runAsync(() -> nodes.stop(List.of(stopped)));
      for (int after = 0, i = 0; after < 10; after += stopping.isDone() ? 1 : 0, i++) {
        written.append(i).append(' ');
        await(writer.append(i + " "));
      }
      await(writer.finish(""));

      // then
      stopping.get();
      assertThat(await(reader.ended()).state()).isEqualTo(OutputState.FINISHED);
    }
    assertThat(text.toString()).isEqualTo(written.toString());
  }

  /** A reader that shows an output's text. */
  private static final class Page {
    private final StringBuffer text = new StringBuffer();
    private final OutputReader reader;

    Page(String topic, String key) {
      reader = readers.reactive().read(topic, key, WAIT, OutputListener.into(text));
    }

    void awaitText(String expected) {
      Await.until(expected, () -> text.toString().equals(expected));
    }

    String end() {
      OutputEnd end = await(reader.ended());
      return "%s %s: %s".formatted(end.state().text(), end.valueText(), text);
    }
  }

  private static Map<String, String> settings(int node) {
    return Map.of("bootstrap.servers", nodes.address(node, Listener.TCP));
  }

  private static Map<String, String> worker(String queue) {
    return Map.of("bootstrap.servers", nodes.address(3, Listener.TCP), "group.id", queue);
  }

  private static void create(String topic, int partitions, String... settings) throws IOException {
    http.post(
        "/v1/topics/" + topic,
        JsonObject.of("partitions", partitions, "settings", SettingPairs.of(settings)));
    for (int node : nodes.ids()) {
      Await.until(() -> nodes.http(node).get("/v1/topics/" + topic));
    }
  }

  private static void queue(String name) throws IOException {
    create(name + "-out", 2, "output.enable", "true", "output.queue", name);
    create(name, 1);
  }

  private static void submit(String topic, String... keys) throws IOException {
    for (String key : keys) {
      http.post("/v1/topics/" + topic + "/records", JsonObject.of("key", key, "value", "ping"));
    }
  }

  private static QueueRecord take(BlockingQueueWorker worker) throws InterruptedException {
    return worker.poll(WAIT).getFirst();
  }

  private static OutputWriter open(String topic, String key) {
    return await(writers.reactive().open(topic, key));
  }

  private static <T> T await(Future<T> future) {
    return future.timeout(WAIT.toMillis(), TimeUnit.MILLISECONDS).await();
  }

  private static void assertFails(ErrorCode code, ThrowingCallable call) {
    assertThatExceptionOfType(StreamException.class)
        .isThrownBy(call)
        .extracting(StreamException::code)
        .isEqualTo(code);
  }
}
