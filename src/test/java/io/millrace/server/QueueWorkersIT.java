package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.client.BlockingQueueWorker;
import io.millrace.client.JobWorker;
import io.millrace.client.QueueRecord;
import io.millrace.endpoint.Listener;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.record.BrokenCodec;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.SettingPairs;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Workers of queues over TCP, WebSocket and HTTP. Each test has a topic and a queue of one name.
 */
class QueueWorkersIT {
  private static final String[] SETTINGS = {
    "share.coordinator.state.topic.num.partitions", "1", "offsets.topic.num.partitions", "1"
  };

  private static GuardedBroker broker;

  @BeforeAll
  static void start(@TempDir Path data) {
    broker = new GuardedBroker(data, SETTINGS);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static String login(String user, String password) {
    return "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
        .formatted(user, password);
  }

  private static BlockingQueueWorker worker(GuardedBroker at, String name, String... more)
      throws Exception {
    Map<String, String> settings =
        SettingPairs.of(
            "group.id",
            name,
            "auto.offset.reset",
            "earliest",
            "sasl.jaas.config",
            login("admin", at.password()));
    settings.putAll(SettingPairs.of(more));
    Listener listener = "websocket".equals(settings.get("via")) ? Listener.HTTP : Listener.TCP;
    settings.put("bootstrap.servers", at.address(listener));
    BlockingQueueWorker worker = BlockingQueueWorker.open(settings);
    try {
      worker.subscribe(List.of(name));
    } catch (StreamException e) {
      worker.close();
      throw e;
    }
    return worker;
  }

  private static void topic(String name, int partitions, String... values) throws Exception {
    broker.post("/v1/topics/" + name, "{\"partitions\":" + partitions + "}");
    write(broker, name, values);
  }

  private static void write(GuardedBroker at, String topic, String... values) throws Exception {
    JsonArray records = new JsonArray();
    for (String value : values) {
      records.add(JsonObject.of("key", "k" + records.size(), "value", value));
    }
    if (values.length > 0) {
      at.post("/v1/topics/" + topic + "/records", records.encode());
    }
  }

  private static List<QueueRecord> poll(BlockingQueueWorker worker, int count) throws Exception {
    List<QueueRecord> records = new ArrayList<>();
    while (records.size() < count) {
      List<QueueRecord> polled = worker.poll(Await.LIMIT);
      assertThat(polled).as("after %s", records).isNotEmpty();
      records.addAll(polled);
    }
    return records;
  }

  private static List<String> shown(List<QueueRecord> records) {
    return records.stream().map(each -> each.valueText() + each.deliveryCount()).toList();
  }

  /** The values that a request takes, each with its delivery count. */
  private static List<String> take(String name, String members) throws Exception {
    String body = "{'topics':['%s'],'fromEarliest':true,%s}".formatted(name, members);
    return broker
        .post("/v1/queues/" + name + "/take", body.replace('\'', '"'))
        .getJsonArray("records")
        .stream()
        .map(JsonObject.class::cast)
        .map(each -> each.getString("value") + each.getInteger("deliveryCount"))
        .toList();
  }

  private static JsonArray acknowledge(String name, String members) throws Exception {
    String body = "{'items':[{'topic':'%s','partition':0,%s}]}".formatted(name, members);
    return broker
        .post("/v1/queues/" + name + "/acknowledge", body.replace('\'', '"'))
        .getJsonArray("refused");
  }

  private static CommandResult command(String... words) throws Exception {
    String login = "sasl.jaas.config=" + login("admin", broker.password());
    Stream<String> more = Stream.of("-b", broker.address(Listener.TCP), "--property", login);
    return TerminalRun.result(Stream.concat(Stream.of(words), more).toArray(String[]::new));
  }

  private static ErrorCode codeOf(ThrowingCallable call) {
    return catchThrowableOfType(StreamException.class, call).code();
  }

  @ParameterizedTest
  @ValueSource(strings = {"tcp", "websocket"})
  void shouldGiveEachRecordOnceBesideAWorkerThatIsStuck(String via) throws Exception {
    // given
    String[] values =
        IntStream.range(0, 900)
            .mapToObj(i -> i + "x".repeat(i % 300 == 0 ? 200_000 : 50))
            .toArray(String[]::new);
    topic(via, 4, "held");
    try (BlockingQueueWorker stuck = worker(broker, via, "max.locked.records", "1")) {
      assertThat(shown(poll(stuck, 1))).containsExactly("held1");
      try (BlockingQueueWorker busy = worker(broker, via, "via", via, "max.locked.records", "64")) {
        List<QueueRecord> done = new ArrayList<>();

        // when
        write(broker, via, values);
        while (done.size() < values.length) {
          List<QueueRecord> polled = poll(busy, 1);
          assertThat(polled).hasSizeLessThanOrEqualTo(64).allSatisfy(QueueRecord::accept);
          done.addAll(polled);
        }
        busy.flush();

        // then
        assertThat(done).extracting(QueueRecord::valueText).containsExactlyInAnyOrder(values);
        assertThat(broker.get("/v1/groups/" + via).getJsonArray("members")).hasSize(2);
      }
    }
    assertThat(take(via, "'maxRecords':10")).containsExactly("held2");
  }

  @Test
  void shouldCarryOutEachOutcome() throws Exception {
    // given
    topic("outcomes", 1, "a", "b", "c", "d", "e");
    try (BlockingQueueWorker worker = worker(broker, "outcomes")) {
      List<QueueRecord> records = poll(worker, 5);

      // when
      records.get(0).accept();
      records.get(1).release();
      records.get(2).release(Duration.ofHours(1));
      records.get(3).reject();
      records.get(4).renew();
      worker.flush();

      // then
      assertThat(shown(poll(worker, 1))).containsExactly("b2");
    }
    assertThat(take("outcomes", "'maxRecords':10")).containsExactly("b3", "e2");
  }

  @Test
  void shouldBeginANewQueueInAllPartitionsBeforeItIsSubscribed() throws Exception {
    // given
    topic("latest", 5, "old", "old", "old");
    try (BlockingQueueWorker worker = worker(broker, "latest", "auto.offset.reset", "latest")) {
      // when
      write(broker, "latest", "a", "b", "c", "d", "e", "f");

      // then
      assertThat(shown(poll(worker, 6))).containsOnly("a1", "b1", "c1", "d1", "e1", "f1");
    }
  }

  @Test
  @LongRun
  void shouldReturnCreditWhenALockEndsAndRefuseTheLateAcknowledgement(@TempDir Path data)
      throws Exception {
    // given
    String[] settings =
        Stream.concat(Stream.of(SETTINGS), Stream.of("group.share.record.lock.duration.ms", "300"))
            .toArray(String[]::new);
    try (GuardedBroker quick = new GuardedBroker(data, settings)) {
      quick.post("/v1/topics/t", "{\"partitions\":1}");
      write(quick, "t", "a");
      try (BlockingQueueWorker worker = worker(quick, "t", "max.locked.records", "1")) {
        QueueRecord first = poll(worker, 1).get(0);

        // when
        assertThat(poll(worker, 1).get(0).deliveryCount()).isGreaterThan(first.deliveryCount());
        first.accept();

        // then
        assertThat(codeOf(worker::flush)).isEqualTo(ErrorCode.INVALID_RECORD_STATE);
      }
    }
  }

  @Test
  void shouldGoOnAfterTheBrokerWasRestarted(@TempDir Path data) throws Exception {
    // given
    try (GuardedBroker restarted = new GuardedBroker(data, SETTINGS)) {
      restarted.post("/v1/topics/t", "{\"partitions\":1}");
      write(restarted, "t", "a", "b");
      try (BlockingQueueWorker worker = worker(restarted, "t", "via", "websocket")) {
        List<QueueRecord> running = poll(worker, 2);
        running.get(0).accept();
        worker.flush();

        // when
        restarted.restart();

        // then: the lock still holds
        running.get(1).release();
        worker.flush();
        assertThat(shown(poll(worker, 1))).containsExactly("b2");
      }
    }
  }

  @Test
  void shouldTakeTheLocksOfAWorkerThatLosesARight(@TempDir Path folder) throws Exception {
    // given
    topic("rights", 1, "a");
    Path secret = Files.writeString(folder.resolve("secret"), "a-long-secret-of-ann");
    command("user", "create", "ann", "--password-file", secret.toString()).succeeded();
    String[] ann = {"sasl.jaas.config", login("ann", "a-long-secret-of-ann")};
    command("acl", "add", "ann", "read", "rights").succeeded();
    assertThat(codeOf(() -> worker(broker, "rights", ann)))
        .isEqualTo(ErrorCode.GROUP_AUTHORIZATION_FAILED);
    command("acl", "add", "ann", "read", "group:rights").succeeded();
    try (BlockingQueueWorker worker = worker(broker, "rights", ann)) {
      poll(worker, 1);

      // when
      command("acl", "add", "ann", "read", "rights", "--deny").succeeded();

      // then
      assertThat(codeOf(() -> poll(worker, 1))).isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
      assertThat(take("rights", "'waitMs':20000")).containsExactly("a2");
    }
  }

  @Test
  void shouldRefuseATicketThatIsLimitedToTopics() throws Exception {
    // given
    topic("ticket", 1, "a");
    String ticket =
        broker
            .post("/v1/tickets", "{\"topics\":[\"ticket\"],\"operations\":[\"read\"]}")
            .getString("ticket");

    // when
    String answer =
        broker
            .http()
            .as("Bearer " + ticket)
            .send("POST", "/v1/queues/ticket/take", "{\"topics\":[\"ticket\"]}")
            .body();

    // then
    assertThat(answer).contains("GROUP_AUTHORIZATION_FAILED");
  }

  @Test
  void shouldRefuseTheIdOfAConsumerGroup() throws Exception {
    // given
    topic("readers", 1, "a");
    command("consume", "readers", "--group", "readers").succeeded();

    // then
    assertThatThrownBy(() -> worker(broker, "readers")).hasMessageContaining("not a share group");
    assertThat(broker.send("POST", "/v1/queues/readers/take", "{\"topics\":[\"readers\"]}").body())
        .contains("not a share group");
  }

  @Test
  void shouldTakeAndAcknowledgeOverHttp() throws Exception {
    // given
    topic("http", 1, "a", "b", "c");
    assertThat(take("http", "'maxRecords':2")).containsExactly("a1", "b1");

    // when
    JsonArray none = acknowledge("http", "'first':'1','deliveryCount':1,'type':'release'");
    JsonArray some = acknowledge("http", "'first':0,'last':2,'deliveryCount':1");

    // then
    assertThat(none).isEmpty();
    assertThat(some).hasSize(1);
    assertThat(some.getJsonObject(0).getMap())
        .containsAllEntriesOf(Map.of("first", "1", "last", "2", "name", "INVALID_RECORD_STATE"));
    assertThat(take("http", "'maxRecords':5")).containsExactly("b2", "c1");
    assertThat(take("http", "'waitMs':50")).isEmpty();
  }

  @Test
  void shouldReturnOverHttpOnlyWhatThatTakeHolds() throws Exception {
    // given
    topic("return", 1, "a");
    String takeId =
        broker
            .post(
                "/v1/queues/return/take",
                "{\"topics\":[\"return\"],\"fromEarliest\":true,\"waitMs\":20000}")
            .getString("takeId");
    String body =
        "{'takeId':'%s','items':[{'topic':'return','partition':0,'first':0,'deliveryCount':1,'type':'return'}]}"
            .formatted(takeId)
            .replace('\'', '"');

    // when
    JsonObject first = broker.post("/v1/queues/return/acknowledge", body);
    List<String> again = take("return", "'waitMs':20000");
    JsonObject repeated = broker.post("/v1/queues/return/acknowledge", body);

    // then
    assertThat(first.getJsonArray("refused")).isEmpty();
    assertThat(again).containsExactly("a1");
    assertThat(repeated.getJsonArray("refused").getJsonObject(0).getMap())
        .containsAllEntriesOf(
            Map.of("type", "return", "deliveryCount", 1, "name", "INVALID_RECORD_STATE"));
  }

  @Test
  void shouldPutTheReasonOfAWorkerOnTheDeadLetter() throws Exception {
    // given
    topic("reason", 1, "a");
    command("queue", "set", "reason", "--dead-letter-topic", "reason.dead").succeeded();
    take("reason", "'waitMs':20000");

    // when
    broker.post(
        "/v1/queues/reason/acknowledge",
        "{'reason':'no such mailbox','items':[{'topic':'reason','partition':0,'first':0,'deliveryCount':1,'type':'reject'}]}"
            .replace('\'', '"'));

    // then
    JsonObject letters =
        broker.post(
            "/v1/queues/letters/take",
            "{\"topics\":[\"reason.dead\"],\"fromEarliest\":true,\"waitMs\":20000}");
    assertThat(letters.encode()).contains("a worker rejected the record: no such mailbox");
  }

  @Test
  void shouldCountAJobInAnAddedPartitionFromItsDueTime() throws Exception {
    // given
    topic("added", 1);
    command("queue", "set", "added", "share.schedule.enable=true").succeeded();
    take("added", "'waitMs':0");
    broker.send("PATCH", "/v1/topics/added", "{\"partitions\":2}");
    long hourMs = 3_600_000;
    long dueMs = System.currentTimeMillis() - hourMs;

    // when
    broker.post(
        "/v1/topics/added/records",
        "{'partition':1,'value':'a','timestampMs':%s,'headers':[{'name':'deliver-at','value':'%s'}]}"
            .formatted(dueMs - 24 * hourMs, dueMs)
            .replace('\'', '"'));

    // then
    Await.until(
        () -> {
          JsonObject queue = broker.get("/v1/queues/added");
          long behindMs = Long.parseLong(queue.getValue("behindMs", -1).toString());
          Await.require(
              queue.getValue("waiting").toString().equals("1") && behindMs / hourMs == 1,
              queue.encode());
          return true;
        });
  }

  @Test
  void shouldRefuseAnAcknowledgementForATopicThatWasCreatedAgain() throws Exception {
    // given
    topic("again", 1, "old");
    String topicId =
        broker
            .post("/v1/queues/again/take", "{\"topics\":[\"again\"],\"fromEarliest\":true}")
            .getJsonArray("records")
            .getJsonObject(0)
            .getString("topicId");
    broker.send("DELETE", "/v1/topics/again", "");
    topic("again", 1, "new");
    assertThat(take("again", "'waitMs':20000")).containsExactly("new1");

    // when
    JsonArray refused =
        acknowledge(
            "again", "'first':0,'deliveryCount':1,'type':'reject','topicId':'" + topicId + "'");

    // then
    assertThat(refused.encode()).contains("another topicId");
    assertThat(acknowledge("again", "'first':0,'deliveryCount':1,'type':'renew'")).isEmpty();
  }

  /** A stream in JSON, written against the page about the protocol. */
  private static final class JsonWorker implements WebSocket.Listener, AutoCloseable {
    private final BlockingQueue<JsonObject> messages = new LinkedBlockingQueue<>();
    private final StringBuilder partial = new StringBuilder();
    private final WebSocket socket;

    JsonWorker(String name, int creditRecords) throws IOException {
      socket =
          Http.CLIENT
              .newWebSocketBuilder()
              .header("Authorization", broker.authorization())
              .buildAsync(URI.create("ws://" + broker.address(Listener.HTTP) + "/v1/stream"), this)
              .join();
      send(
          "'type':'hello','minVersion':1,'maxVersion':1,'clientId':'%s','features':['decodeSchema']"
              .formatted(name));
      send(
          "'type':'subscribeQueue','streamId':1,'group':'%s','topics':['%s'],'fromEarliest':true,'creditRecords':%s"
              .formatted(name, name, creditRecords));
    }

    void send(String members) {
      socket.sendText("{" + members.replace('\'', '"') + "}", true).join();
    }

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
      partial.append(data);
      if (last) {
        messages.add(new JsonObject(partial.toString()));
        partial.setLength(0);
      }
      from.request(1);
      return null;
    }

    /** Skips messages of other types. */
    JsonObject next(String type) throws InterruptedException {
      while (true) {
        JsonObject message = messages.poll(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(message).as(type).isNotNull();
        if (message.getString("type").equals(type)) {
          return message;
        }
      }
    }

    JsonObject nextRecord() throws InterruptedException {
      return next("queueRecords").getJsonArray("records").getJsonObject(0);
    }

    @Override
    public void close() {
      socket.abort();
    }
  }

  @Test
  void shouldShowRecordsByTheirSchemaAndReleaseThemWhenTheConnectionEnds() throws Exception {
    // given
    topic("typed", 1);
    broker.post("/registry/subjects/typed-value/versions", "{\"schema\":\"\\\"long\\\"\"}");
    broker.post("/v1/topics/typed/records?encode=schema", "{\"valueJson\":42}");

    // when
    try (JsonWorker worker = new JsonWorker("typed", 1)) {
      assertThat(worker.nextRecord().getMap())
          .containsAllEntriesOf(Map.of("valueJson", "42", "deliveryCount", 1));
    }
    JsonObject taken =
        broker.post(
            "/v1/queues/typed/take?decode=schema", "{\"topics\":[\"typed\"],\"waitMs\":20000}");

    // then
    assertThat(taken.getJsonArray("records").getJsonObject(0).getMap())
        .containsAllEntriesOf(Map.of("valueJson", "42", "deliveryCount", 2));
  }

  @Test
  void shouldFollowTheCreditAndTheTopicOfAStream() throws Exception {
    // given
    topic("json", 1, "a".repeat(70_000), "b", "c");
    try (JsonWorker worker = new JsonWorker("json", 0)) {
      worker.next("subscribed");

      // when
      worker.send("'type':'credit','streamId':1,'records':-1,'bytes':0");
      worker.send("'type':'pause','streamId':1");
      worker.send("'type':'credit','streamId':1,'records':2,'bytes':0");

      // then
      assertThat(worker.next("error").getString("message")).contains("would be -1 records");
      assertThat(worker.next("error").getString("message")).contains("is that of a queue");
      assertThat(worker.nextRecord().getString("value")).hasSize(70_000);
      assertThat(worker.nextRecord().getString("value")).isEqualTo("b");
      assertThat(take("json", "'maxRecords':5")).containsExactly("c1");
      broker.send("DELETE", "/v1/topics/json", "");
      assertThat(worker.next("unsubscribed").getString("reason")).contains("deleted");
    }
  }

  @Test
  void shouldLockNothingForAClientThatOwesTimeButTakeItsAcknowledgements() throws Exception {
    // given
    topic("quota", 1, "a".repeat(50_000));
    write(broker, "quota", "b");
    command("quota", "set", "--client-id", "quota", "consumer_byte_rate=1024").succeeded();
    try (JsonWorker worker = new JsonWorker("quota", 1)) {
      worker.nextRecord();

      // when
      worker.send(
          "'type':'acknowledge','requestId':1,'streamId':1,'items':[{'topic':'quota','partition':0,'first':0,'deliveryCount':1}]");

      // then
      assertThat(worker.next("acknowledged").getJsonArray("refused")).isEmpty();
      assertThat(take("quota", "'maxRecords':5")).containsExactly("b1");
    }
  }

  @Test
  void shouldLockNothingForAClientThatHasGoneAway() throws Exception {
    // given
    topic("gone", 1);
    String body = "{\"topics\":[\"gone\"],\"fromEarliest\":true,\"waitMs\":30000}";
    try (Socket socket = new Socket("127.0.0.1", broker.uri("/").getPort())) {
      socket
          .getOutputStream()
          .write(
              "POST /v1/queues/gone/take HTTP/1.1\r\nHost: localhost\r\nAuthorization: %s\r\nContent-Type: application/json\r\nContent-Length: %s\r\n\r\n%s"
                  .formatted(broker.authorization(), body.length(), body)
                  .getBytes(StandardCharsets.UTF_8));
      Await.until(
          () -> {
            Await.require(
                broker.send("GET", "/v1/groups/gone", "").statusCode() == 200, "no group");
            return true;
          });
    }

    // when
    write(broker, "gone", "a");

    // then
    assertThat(take("gone", "'waitMs':10000")).singleElement().isIn("a1", "a2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "take | 'topics':[] | at least one topic",
        "take | 'topics':['missing'] | no topic 'missing'",
        "take | 'topics':['bad'],'maxRecords':0 | expected 1 to 10000",
        "take | 'topics':['bad'],'waitMs':30001 | expected 0 to 30000",
        "acknowledge | 'first':-1,'deliveryCount':1 | begins at 0 or later",
        "acknowledge | 'first':0,'deliveryCount':0 | deliveryCount 0",
        "acknowledge | 'first':0,'deliveryCount':1,'type':'return' | needs the takeId",
        "acknowledge | 'first':0 | deliveryCount is missing",
        "acknowledge | 'first':0,'last':10000,'deliveryCount':1 | more than 10000 records",
        "acknowledge | 'first':0,'deliveryCount':1,'type':'undelivered' | is not accept, release",
        "acknowledge | 'first':0,'deliveryCount':1,'delayMs':5 | which is for release",
        "acknowledge | 'first':0,'deliveryCount':1,'type':'release','delayMs':-1 | delayMs -1"
      })
  void shouldNameWhatIsWrong(String route, String members, String reason) throws Exception {
    // given
    broker.send("POST", "/v1/topics/bad", "{}");
    String form = route.equals("take") ? "{?}" : "{'items':[{'topic':'bad','partition':0,?}]}";

    // when
    HttpResponse<String> answer =
        broker.send(
            "POST", "/v1/queues/bad/" + route, form.replace("?", members).replace('\'', '"'));

    // then
    assertThat(answer.statusCode()).isBetween(400, 499);
    assertThat(answer.body()).contains(reason);
  }

  @Test
  void shouldConsumeAQueueWithoutLockingMoreThanItWrites() throws Exception {
    // given
    topic("shell", 1, "a", "b", "c", "d", "e");

    // when
    byte[] first =
        command("consume", "shell", "--queue", "shell", "--format", "raw", "-n", "2").succeeded();
    List<String> between = take("shell", "'maxRecords':1");
    byte[] rest = command("consume", "shell", "--queue", "shell", "--format", "raw").succeeded();

    // then
    assertThat(first).asString(StandardCharsets.UTF_8).isEqualTo("a\nb\n");
    assertThat(between).containsExactly("c1");
    assertThat(rest).asString(StandardCharsets.UTF_8).isEqualTo("d\ne\n");
    assertThat(take("shell", "'maxRecords':5")).isEmpty();
  }

  @Test
  void shouldMakeNoDeadLetterForLackOfACodec() throws Exception {
    // given
    broker.post(
        "/v1/topics/zstd", "{\"partitions\":1,\"settings\":{\"compression.type\":\"zstd\"}}");
    write(broker, "zstd", "a");
    // The broker shares the broken codec, and needs it to find schedules.
    command("queue", "create", "zstd", "share.schedule.enable=false").succeeded();

    // when
    BrokenCodec.during(
        () -> {
          try (BlockingQueueWorker worker = worker(broker, "zstd")) {
            assertThat(codeOf(() -> poll(worker, 1))).isEqualTo(ErrorCode.CODEC_UNAVAILABLE);
            assertThat(codeOf(() -> poll(worker, 1))).isEqualTo(ErrorCode.CLOSED);
          }
          for (int i = 0; i < 4; i++) {
            assertThatThrownBy(() -> take("zstd", "'waitMs':20000"))
                .hasMessageContaining("CODEC_UNAVAILABLE");
          }
          try (JsonWorker worker = new JsonWorker("zstd", 1)) {
            assertThat(worker.next("error").encode()).contains("CODEC_UNAVAILABLE");
            worker.next("unsubscribed");
          }
        });

    // then
    assertThat(take("zstd", "'waitMs':20000")).containsExactly("a1");
  }

  @Test
  @LongRun
  void shouldReleaseTheJobOfAHandlerThatEndsItsProcess(@TempDir Path folder) throws Exception {
    // given
    topic("exits", 1, "a");
    Path output = folder.resolve("output");

    // when
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                ExitingWorker.class.getName(),
                broker.address(Listener.TCP),
                login("admin", broker.password()))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();

    // then
    try {
      assertThat(process.waitFor(1, TimeUnit.MINUTES)).as(Files.readString(output)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(7);
    } finally {
      process.destroyForcibly();
    }
    try (BlockingQueueWorker next = worker(broker, "exits")) {
      assertThat(next.poll(Duration.ofSeconds(20)))
          .extracting(QueueRecord::deliveryCount)
          .containsExactly(2);
    }
  }

  /** A worker with the usual shutdown hook, whose handler ends the process. */
  static final class ExitingWorker {
    private ExitingWorker() {}

    public static void main(String[] arguments) throws InterruptedException {
      CountDownLatch hooked = new CountDownLatch(1);
      JobWorker worker =
          JobWorker.start(
              Map.of(
                  "bootstrap.servers",
                  arguments[0],
                  "sasl.jaas.config",
                  arguments[1],
                  "group.id",
                  "exits",
                  "auto.offset.reset",
                  "earliest"),
              List.of("exits"),
              1,
              job -> {
                hooked.await();
                System.exit(7);
              });
      Runtime.getRuntime().addShutdownHook(new Thread(worker::close));
      hooked.countDown();
    }
  }

  @Test
  void shouldRunOtherJobsBesideALongOneAndOneThatAlwaysFails() throws Exception {
    // given
    topic("failing", 1, "long", "bad");
    try (BlockingQueueWorker worker = worker(broker, "failing")) {
      QueueRecord bad = poll(worker, 2).get(1);

      // when
      for (int attempt = 2; attempt <= 5; attempt++) {
        bad.release();
        bad = poll(worker, 1).get(0);
      }
      write(broker, "failing", "short");

      // then
      assertThat(shown(List.of(bad))).containsExactly("bad5");
      assertThat(shown(poll(worker, 1))).containsExactly("short1");
    }
  }

  @Test
  void shouldKeepAJobWhoseLastAttemptEndsBecauseAnotherClosesTheWorker() throws Exception {
    // given
    topic("closing", 1, "innocent");
    try (BlockingQueueWorker worker = worker(broker, "closing")) {
      for (int attempt = 1; attempt < 5; attempt++) {
        poll(worker, 1).get(0).release();
      }
      write(broker, "closing", "fatal");

      // when
      assertThat(shown(poll(worker, 2))).containsExactlyInAnyOrder("innocent5", "fatal1");
    }

    // then
    assertThat(take("closing", "'maxRecords':10,'waitMs':20000")).containsExactly("innocent6");
  }
}
