package io.millrace.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.common.ExitCode;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.Subscription;
import io.millrace.testing.Await;
import io.millrace.testing.FileSearch;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Erasure on one broker, as its readers, its command line and its data directory show it. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
final class ErasureIT {
  @TempDir private static Path data;
  private static CommandBroker broker;
  private static Http http;

  @BeforeAll
  static void start() {
    broker =
        new CommandBroker(
            data,
            "kafka.port",
            "0",
            "log.erasure.pending.bytes",
            "4096",
            "log.cleaner.backoff.ms",
            "100",
            "log.checkpoint.interval.ms",
            "100",
            "transaction.state.log.num.partitions",
            "1",
            "offsets.topic.num.partitions",
            "1",
            "share.coordinator.state.topic.num.partitions",
            "1");
    http = broker.web();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static void create(String topic, int partitions, String... settings) throws IOException {
    JsonObject all = JsonObject.of("erasure.enable", "true");
    Stream.of(settings).map(one -> one.split("=")).forEach(one -> all.put(one[0], one[1]));
    http.post("/v1/topics/" + topic, JsonObject.of("partitions", partitions, "settings", all));
  }

  /** Writes records, given as {@code key=value}, in one request. */
  private static void write(String topic, String... records) throws IOException {
    JsonArray all = new JsonArray();
    Stream.of(records)
        .map(one -> one.split("="))
        .forEach(one -> all.add(JsonObject.of("key", one[0], "value", one[1])));
    http.post("/v1/topics/" + topic + "/records", all);
  }

  private static String erase(String topic, JsonObject what) throws IOException {
    return http.post("/v1/topics/" + topic + "/erasures", what).getString("id");
  }

  private static JsonObject status(String topic, String id, boolean rewriteNow) throws IOException {
    return http.post(
        "/v1/topics/" + topic + "/erasures/status",
        JsonObject.of("id", id, "rewriteNow", rewriteNow));
  }

  private static JsonObject complete(String topic, String id) {
    return Await.until(
        () -> {
          JsonObject status = status(topic, id, true);
          Await.require(status.getBoolean("complete"), status.encode());
          return status;
        });
  }

  /** Uses up a topic's first rewrite, so that the next erasure stays pending. */
  private static void rewriteOnce(String topic) throws IOException {
    String id = erase(topic, JsonObject.of("key", "nobody"));
    Await.until(
        () -> {
          Await.require(status(topic, id, false).getBoolean("complete"), "not rewritten");
          return id;
        });
  }

  private static List<String> read(String path) throws IOException {
    return describe(http.get(path));
  }

  private static List<String> describe(JsonObject page) {
    return Http.objects(page, "records").stream().map(ErasureIT::textOf).toList();
  }

  private static String textOf(JsonObject record) {
    return record.getString("offset")
        + ":"
        + (record.containsKey("erased")
            ? record.getJsonObject("erased").encode().replace("\"", "")
            : record.getString("value"));
  }

  private static String records(String topic, String query) {
    return "/v1/topics/%s/records?offset=0%s".formatted(topic, query);
  }

  /** Reads a partition over HTTP, page by page. */
  private static List<String> readAll(String topic, String query) throws IOException {
    List<String> all = new ArrayList<>();
    for (String offset = "0"; ; ) {
      JsonObject page = http.get(records(topic, query).replace("offset=0", "offset=" + offset));
      all.addAll(describe(page));
      if (offset.equals(page.getString("nextOffset"))) {
        return all;
      }
      offset = page.getString("nextOffset");
    }
  }

  @Test
  void shouldHideAKeyAtOnceAndRemoveItsBytesOnRequest() throws IOException {
    // given
    create("customers", 1, "key.index.enable=true", "key.history.enable=true", "flush.mode=ack");
    rewriteOnce("customers");
    write("customers", "ann=Elm Street 1", "bob=Oak Street", "ann=Elm Street 2");

    // when
    String id = erase("customers", JsonObject.of("key", "ann"));

    // then
    List<String> left = List.of("0:{key:nobody}", "2:Oak Street", "4:{key:ann}");
    assertThat(readAll("customers", "")).isEqualTo(left);
    assertThat(read("/v1/topics/customers/history/ann")).isEmpty();
    assertThat(http.send("GET", "/v1/topics/customers/keys/ann").statusCode()).isEqualTo(404);
    assertThat(http.text("GET", "/v1/topics/customers/find")).contains("Oak").doesNotContain("Elm");
    assertThat(broker.values("customers")).contains("Oak").doesNotContain("Elm");
    assertThat(broker.talk("erase", "customers", "--status", id).exitCode()).isEqualTo(5);
    assertThat(FileSearch.filesWith(data, "Elm Street")).isNotEmpty();
    assertThat(broker.done("erase", "customers", "--status", id, "--wait"))
        .contains("erasure complete", "mirrors (no expiry)");
    assertThat(FileSearch.filesWith(data, "Elm Street")).isEmpty();
    assertThat(readAll("customers", "")).isEqualTo(left);
    http.post(
        "/v1/topics/customers/records?ifKeyOffset=-1", JsonObject.of("key", "ann", "value", "new"));
    assertThat(read("/v1/topics/customers/history/ann")).containsExactly("5:new");
  }

  @Test
  void shouldEraseFromTheWriteAheadLog() throws IOException {
    // given
    create("durable", 8, "flush.mode=ack");
    JsonArray everywhere = new JsonArray();
    for (int partition = 0; partition < 8; partition++) {
      everywhere.add(JsonObject.of("key", "ann", "value", "Pine Alley", "partition", partition));
    }
    Await.until(
        () -> {
          http.post("/v1/topics/durable/records", everywhere);
          String files = FileSearch.filesWith(data, "Pine Alley").toString();
          Await.require(files.contains("write-journal"), files);
          return files;
        });

    // when
    complete("durable", erase("durable", JsonObject.of("key", "ann")));

    // then
    assertThat(FileSearch.filesWith(data, "Pine Alley")).isEmpty();
  }

  @Test
  @LongRun
  void shouldHideRecordsFarIntoALargeRead() throws IOException {
    // given
    create("large", 1);
    rewriteOnce("large");
    for (int i = 0; i < 12; i++) {
      write("large", "bob=" + "x".repeat(100_000), i % 5 == 4 ? "ann=secret" : "bob=" + i);
    }

    // when
    erase("large", JsonObject.of("key", "ann"));

    // then
    assertThat(broker.values("large").lines().filter(line -> !line.isEmpty()))
        .hasSize(22)
        .doesNotContain("secret");
    JsonObject found = http.get("/v1/topics/large/find?limit=100");
    assertThat(Http.objects(found, "records")).hasSize(22);
    assertThat(read("/v1/topics/large/history/ann")).isEmpty();
  }

  @Test
  void shouldEraseFromTheTrashAndKeepItsOtherRecords() throws IOException {
    // given
    create("trimmed", 1, "segment.bytes=1024");
    write("trimmed", "ann=Birch Road", "bob=Cedar Road" + " ".repeat(800));
    write("trimmed", "ann=Birch Road", "cy=" + "x".repeat(800));
    write("trimmed", "cy=" + "y".repeat(900));
    Await.until(
        () -> {
          broker.talk("topic", "delete-records", "trimmed", "--before", "3");
          Await.require(
              !FileSearch.filesWith(data.resolve("trash"), "Birch").isEmpty(), "no trash");
          return true;
        });

    // when
    String out = broker.done("erase", "trimmed", "--key", "ann", "--wait");

    // then
    assertThat(out).doesNotContain("trash");
    assertThat(FileSearch.filesWith(data, "Birch Road")).isEmpty();
    assertThat(FileSearch.filesWith(data.resolve("trash"), "Cedar Road")).hasSize(1);
  }

  @Test
  @LongRun
  void shouldNameTheTrashOfAFormerTopicAndDeadLetterTopics() throws IOException {
    // given
    create("again", 1);
    write("again", "ann=1");
    http.send("DELETE", "/v1/topics/again");
    create("again", 1);
    create("failed", 1, "errors.deadletterqueue.group.enable=true");

    // when
    JsonObject status = complete("again", erase("again", JsonObject.of("key", "ann")));

    // then
    List<JsonObject> copies = Http.objects(status, "copies");
    assertThat(copies)
        .extracting(copy -> copy.getString("kind"))
        .containsExactly("trash", "dead-letters", "mirrors");
    assertThat(Http.number(copies.get(0), "untilMs")).isGreaterThan(System.currentTimeMillis());
    assertThat(copies.get(1).getString("description")).endsWith("failed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "key = 'a'", "value.n = 1", "key = 'a' AND value.n = 1"})
  void shouldTellAnOpenAndAResumedStream(String where) throws Exception {
    // given
    String topic = "live" + where.length();
    create(topic, 1, "key.history.enable=true");
    write(topic, "a={\"n\":1}");
    String path =
        "/v1/topics/%s?from=earliest%s"
            .formatted(topic, where.isEmpty() ? "" : "&where=" + URLEncoder.encode(where, UTF_8));
    try (Stream<String> open = events(path, "")) {
      Iterator<String> lines = open.iterator();
      String token = nextWith(lines, "id:").substring(3).strip();

      // when
      erase(topic, JsonObject.of("partition", 0, "offset", 0));

      // then
      assertThat(nextWith(lines, "\"erased\"")).contains("\"erased\":{\"offset\":\"0\"}");
      try (Stream<String> resumed = events(path, token)) {
        assertThat(nextWith(resumed.iterator(), "\"erased\"")).contains("{\"offset\":\"0\"}");
      }
    }
  }

  private static Stream<String> events(String path, String lastEventId) throws Exception {
    var request = http.request(path).header("Accept", "text/event-stream");
    if (!lastEventId.isEmpty()) {
      request.header("Last-Event-ID", lastEventId);
    }
    HttpResponse<Stream<String>> response =
        Http.CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofLines());
    assertThat(response.statusCode()).isEqualTo(200);
    return response.body();
  }

  private static String nextWith(Iterator<String> lines, String text) {
    String line = lines.next();
    while (!line.contains(text)) {
      line = lines.next();
    }
    return line;
  }

  @Test
  void shouldShowJavaConsumersTheMarkerAndNotAnImitation() throws Exception {
    // given
    http.post("/v1/topics/typed", JsonObject.of("partitions", 1));
    JsonObject header = JsonObject.of("name", "millrace.erase", "value", "key");
    JsonObject imitation = JsonObject.of("key", "bob", "value", null, "headers", List.of(header));
    http.post("/v1/topics/typed/records", imitation);
    broker.done("topic", "alter", "typed", "--config", "erasure.enable=true");

    // when
    erase("typed", JsonObject.of("key", "ann"));

    // then
    assertThat(readAll("typed", "&select=n")).containsExactly("0:null", "1:{key:ann}");
    http.post("/v1/topics/typed/records", imitation);
    assertThat(http.text("GET", "/v1/topics/typed/records?offset=2"))
        .contains("bob")
        .doesNotContain("erase");
    List<ConsumerRecord> records = new ArrayList<>();
    try (BlockingConsumer consumer =
        BlockingConsumer.open(
            Map.of("bootstrap.servers", broker.address(), "auto.offset.reset", "earliest"))) {
      consumer.subscribe(Subscription.topics("typed"));
      while (records.size() < 2) {
        records.addAll(consumer.poll(Duration.ofSeconds(1)));
      }
    }
    assertThat(records.get(0).erasure()).isEmpty();
    assertThat(records.get(1).erasure().orElseThrow().key()).isEqualTo(UTF_8.encode("ann"));
  }

  @Test
  void shouldWriteATombstoneOnlyWhereAnIndexedKeyIs() throws IOException {
    // given
    create("spread", 3, "key.index.enable=true");
    http.post(
        "/v1/topics/spread/records", JsonObject.of("key", "ann", "value", "1", "partition", 2));

    // when
    erase("spread", JsonObject.of("key", "ann"));

    // then
    for (int partition = 0; partition < 3; partition++) {
      String path = records("spread", "&partition=" + partition);
      assertThat(Http.objects(http.get(path), "records"))
          .singleElement()
          .returns(partition == 2 ? "ann" : null, marker -> marker.getString("key"))
          .returns("ann", marker -> marker.getJsonObject("erased").getString("key"));
    }
  }

  /** Of four partitions, murmur2 puts the key 26 into 0, and CRC-32 puts it into 3. */
  @ParameterizedTest
  @CsvSource({"murmur2, 0, 0", "crc, 3, 3", "own, 1, 0123"})
  void shouldWriteATombstoneOnlyWhereTheProducersHashTheKey(
      String topic, int partition, String expected) throws IOException {
    // given
    create(topic, 4, "cleanup.policy=compact");
    http.post(
        "/v1/topics/" + topic + "/records",
        JsonObject.of("key", "26", "value", "1", "partition", partition));

    // when
    erase(topic, JsonObject.of("key", "26"));

    // then
    StringBuilder withTombstone = new StringBuilder();
    for (int each = 0; each < 4; each++) {
      List<JsonObject> left =
          Http.objects(http.get(records(topic, "&partition=" + each)), "records");
      assertThat(left).singleElement().matches(one -> textOf(one).endsWith("{key:26}"));
      withTombstone.append(left.get(0).getString("key") == null ? "" : each);
    }
    assertThat(withTombstone).hasToString(expected);
  }

  @Test
  void shouldLoadAnExportThatHasMarkers() throws IOException {
    // given
    create("exported", 2, "key.index.enable=true", "cleanup.policy=compact");
    create("loaded", 1, "cleanup.policy=compact");
    write("exported", "ann=1", "bob=2");
    erase("exported", JsonObject.of("key", "ann"));
    write("exported", "ann=3");
    String saved = broker.talk("consume", "exported", "--format", "json").out();

    // when
    CommandResult result =
        broker.talk(CommandBroker.utf8(saved), "produce", "loaded", "--input", "records");

    // then
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.err()).containsOnlyOnce("erasure markers are skipped");
    assertThat(broker.values("loaded").lines()).containsExactlyInAnyOrder("2", "3");
  }

  @Test
  void shouldStayIncompleteWhileATransactionIsOpen() throws Exception {
    // given
    create("pending", 1, "key.index.enable=true");
    write("pending", "ann=Maple Lane 1");
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", broker.kafka(), "transactional.id", "open"),
            new StringSerializer(),
            new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("pending", "ann", "Maple Lane 2"));
      producer.send(new ProducerRecord<>("pending", "bob", "kept")).get();

      // when
      String id = erase("pending", JsonObject.of("key", "ann"));

      // then
      assertThat(http.send("GET", "/v1/topics/pending/keys/ann").statusCode()).isEqualTo(404);
      Await.until(
          () -> {
            String status = status("pending", id, true).encode();
            Await.require(status.contains("open transaction at offset 1"), status);
            return status;
          });
      producer.commitTransaction();
      complete("pending", id);
    }
    assertThat(FileSearch.filesWith(data, "Maple Lane")).isEmpty();
    assertThat(readAll("pending", "")).containsExactly("2:kept", "3:{key:ann}");
  }

  @LongRun
  @Test
  void shouldRewriteEarlyWhenErasuresPileUpAndShareTheLogWithCompaction() throws IOException {
    // given
    create(
        "busy", 1, "cleanup.policy=compact", "segment.bytes=1024", "min.cleanable.dirty.ratio=0");
    rewriteOnce("busy");
    String id = "";

    // when
    for (int i = 0; i < 40; i++) {
      write("busy", "c" + i + "=Willow Way", "stock=" + i + " ".repeat(300));
      id = erase("busy", JsonObject.of("key", "c" + i));
    }
    complete("busy", id);

    // then
    assertThat(FileSearch.filesWith(data, "Willow Way")).isEmpty();
    List<String> left = readAll("busy", "");
    assertThat(left).filteredOn(one -> one.contains("{key:c")).hasSize(40);
    assertThat(left).anyMatch(one -> one.contains(":39 "));
  }

  @LongRun
  @Test
  void shouldEraseFromAMirrorWhichStillEqualsItsSource(@TempDir Path otherData) throws Exception {
    // given
    create("copied", 1);
    write("copied", "ann=Hazel Court", "bob=1");
    write("copied", "ann=Hazel Court");
    try (CommandBroker other = new CommandBroker(otherData, "log.checkpoint.interval.ms", "100")) {
      other.talk("link", "create", "old", "--from", broker.kafka(), "--topics", "copied");
      awaitFiles(otherData, "Hazel Court", true);

      // when
      erase("copied", JsonObject.of("key", "ann"));

      // then
      awaitFiles(otherData, "Hazel Court", false);
      CommandResult compared = other.talk("link", "promote", "old", "--dry-run", "--records");
      assertThat(compared.exitCode()).as(compared.out() + compared.err()).isZero();
      assertThat(describe(other.web().get(records("copied", ""))))
          .containsExactly("1:1", "3:{key:ann}");
    }
  }

  private static void awaitFiles(Path folder, String text, boolean exist) {
    Await.until(
        () -> {
          List<Path> files = FileSearch.filesWith(folder, text);
          Await.require(files.isEmpty() != exist, "found in " + files);
          return files;
        });
  }

  @Test
  void shouldRefuseAKeyThatNoRecordCanHave() throws IOException {
    // given
    create("small", 1, "max.message.bytes=1000");

    // when
    HttpResponse<String> answer =
        http.send("POST", "/v1/topics/small/erasures", JsonObject.of("key", "k".repeat(1_100_000)));

    // then
    assertThat(answer.body()).contains("MESSAGE_TOO_LARGE");
  }

  @Test
  void shouldGiveAQueueNeitherErasedJobsNorMarkers() throws IOException {
    // given
    create("jobs", 1);

    write("jobs", "ann=1", "bob=2", "ann=3");

    // when
    erase("jobs", JsonObject.of("key", "ann"));
    write("jobs", "cy=4");

    // then
    List<String> taken = new ArrayList<>();
    while (!taken.contains("4:4")) {
      taken.addAll(
          describe(
              http.post(
                  "/v1/queues/workers/take",
                  JsonObject.of(
                      "topics", List.of("jobs"), "fromEarliest", true, "waitMs", 1_000))));
    }
    assertThat(taken).containsExactly("1:2", "4:4");
    assertThat(broker.talk("queue", "describe", "workers").out())
        .contains("jobs")
        .doesNotContain("has removed");
  }

  @Test
  void shouldEraseAKeyInEachFormOfItsSchemaAndNoOtherWithTheSameBytes() throws IOException {
    // given
    create("typedkeys", 1);
    String schema = "/registry/subjects/typedkeys-key/versions";
    int id = http.post(schema, JsonObject.of("schema", "\"int\"")).getInteger("id");
    JsonArray tagged = JsonArray.of(JsonObject.of("name", "__key_schema_id", "value", "any"));
    http.post(
        "/v1/topics/typedkeys/records",
        JsonArray.of(
            stored("prefixed 2", 0, 0, 0, 0, id, 4),
            stored("tagged 2", 4).put("headers", tagged),
            stored("tagged 25", '2').put("headers", tagged),
            stored("text 2", '2')));

    // when
    erase("typedkeys", JsonObject.of("key", 2));

    // then
    assertThat(readAll("typedkeys", "").stream().filter(one -> !one.contains("{")))
        .containsExactly("2:tagged 25");
    assertThat(broker.talk("erase", "typedkeys", "--key", "two").err()).contains("does not allow");
  }

  private static JsonObject stored(String value, int... key) {
    byte[] bytes = new byte[key.length];
    for (int i = 0; i < key.length; i++) {
      bytes[i] = (byte) key[i];
    }
    return JsonObject.of("keyBase64", Base64.getEncoder().encodeToString(bytes), "value", value);
  }

  @ParameterizedTest
  @CsvSource({
    "erasure.enable=false, --key a, does not allow erasure",
    "deletion.protection=true, --key a, is protected against deletion",
    "key.index.enable=true, -p 0 --offset 0, has a key index",
    "cleanup.policy=compact, -p 0 --offset 0, is compacted",
    "retention.ms=-1, -p 0 --offset 1, has no offset 1",
    "retention.bytes=-1, -p 1 --offset 0, has no partition 1",
    "flush.mode=ack, --status abc, the id cannot be read"
  })
  void shouldRefuseAndEraseNothing(String setting, String options, String reason)
      throws IOException {
    // given
    String topic = setting.split("=")[0];
    create(topic, 1, setting);
    write(topic, "a=1");

    // when
    CommandResult result = broker.talk(("erase " + topic + " " + options).split(" "));

    // then
    result.assertFailed(ExitCode.FAILED, reason);
    assertThat(readAll(topic, "")).containsExactly("0:1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{'key':null}",
        "{'offset':0}",
        "{'key':'a','partition':0}",
        "{'key':'a','keyBase64':'YQ=='}",
        "{'keyBase64':'?'}"
      })
  void shouldRefuseAnUnclearRequest(String body) throws IOException {
    // when
    HttpResponse<String> answer =
        http.send("POST", "/v1/topics/any/erasures", new JsonObject(body.replace('\'', '"')));

    // then
    assertThat(answer.statusCode()).isEqualTo(400);
  }

  @Test
  void shouldHideKeylessMarkersOfACompactedTopic() throws IOException {
    shouldHideKeylessMarkersFromKafkasConsumers("cleanup.policy", "compact", "sink", 0);
  }

  @LongRun
  @ParameterizedTest
  @CsvSource({
    "cleanup.policy, delete, plain, 1",
    "cleanup.policy, compact, millrace-link-old, 3",
    "erasure.hide.keyless.markers, true, keyed-sink, 0"
  })
  void shouldHideKeylessMarkersFromKafkasConsumers(
      String setting, String value, String client, int keyless) throws IOException {
    // given
    create(client, 3);
    http.post("/v1/topics/" + client + "/records", JsonObject.of("value", "1", "partition", 0));
    write(client, "ann=1", "bob=2");
    erase(client, JsonObject.of("partition", 0, "offset", 0));
    http.call(
        "PATCH", "/v1/topics/" + client, JsonObject.of("settings", JsonObject.of(setting, value)));

    // when
    String id = erase(client, JsonObject.of("key", "ann"));

    // then
    List<String> expected = new ArrayList<>(Collections.nCopies(keyless, "null=null"));
    expected.addAll(List.of("ann=null", "bob=2"));
    assertThat(fetchAll(client, client)).containsExactlyInAnyOrderElementsOf(expected);
    complete(client, id);
    assertThat(fetchAll(client, client)).containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void shouldShowNoLagForMarkersThatAConsumerDoesNotGet() throws IOException {
    // given
    create("idle", 1);
    write("idle", "ann=1", "bob=2", "cy=3");
    try (var consumer =
        new KafkaConsumer<>(
            Map.<String, Object>of("bootstrap.servers", broker.kafka(), "group.id", "idle"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.commitSync(Map.of(new TopicPartition("idle", 0), new OffsetAndMetadata(3)));
    }

    // when
    for (int offset = 0; offset < 3; offset++) {
      erase("idle", JsonObject.of("partition", 0, "offset", offset));
    }

    // then
    assertThat(http.get("/v1/groups/idle").getString("lag")).isEqualTo("0");
    erase("idle", JsonObject.of("key", "ann"));
    assertThat(http.get("/v1/groups/idle").getString("lag")).as("a tombstone").isNotEqualTo("0");
  }

  private static List<String> fetchAll(String topic, String clientId) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", broker.kafka(), "client.id", clientId, "fetch.max.wait.ms", 20);
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      List<TopicPartition> all =
          consumer.partitionsFor(topic).stream()
              .map(each -> new TopicPartition(topic, each.partition()))
              .toList();
      consumer.assign(all);
      consumer.seekToBeginning(all);
      Map<TopicPartition, Long> ends = consumer.endOffsets(all);
      List<String> records = new ArrayList<>();
      while (all.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        consumer
            .poll(Duration.ofMillis(50))
            .forEach(each -> records.add(each.key() + "=" + each.value()));
      }
      return records;
    }
  }

  @Test
  @LongRun
  void shouldWithholdABatchThatItCannotFilter(@TempDir Path own) throws Exception {
    // given
    try (CommandBroker before = new CommandBroker(own)) {
      before.done(
          "topic create big -p 1 -c erasure.enable=true -c compression.type=gzip -c key.history.enable=true"
              .split(" "));
      for (String line : List.of("bob:first", "ann:secret" + "x".repeat(200_000), "bob:last")) {
        before.pass(CommandBroker.utf8(line), "produce", "big", "-K", ":");
      }
    }
    try (CommandBroker limited = new CommandBroker(own, "decompression.max.bytes", "65536")) {
      // when
      limited.done("erase", "big", "--key", "ann");

      // then
      CommandResult read = limited.talk("consume", "big", "--format", "raw");
      assertThat(read.out()).doesNotContain("secret");
      assertThat(read.err()).contains("offsets 1 to 1 is not served", "decompression.max.bytes");
      Http web = limited.web();
      for (String path : List.of("records?offset=1", "history/ann", "find")) {
        assertThat(web.send("GET", "/v1/topics/big/" + path).body())
            .as(path)
            .contains("is not served")
            .doesNotContain("secret");
      }
      assertThat(describe(web.get(records("big", "")))).containsExactly("0:first");
      assertThat(describe(web.get("/v1/topics/big/records?offset=2"))).contains("2:last");
      Await.until(
          () -> {
            String why = web.why("topic big").encode();
            Await.require(why.contains("does not serve the offsets 1 to 1"), why);
            return why;
          });
    }
    try (CommandBroker raised = new CommandBroker(own)) {
      BackedUpBrokers.awaitValues(raised, "big", "first\nlast\n\n");
    }
  }

  @Test
  void shouldNotRequeueAnErasedRecord() throws IOException {
    // given
    create("mails", 1);
    write("mails", "ann=Yew Close", "bob=Yew Close", "bob=kept");
    broker.talk(
        "queue set senders share.auto.offset.reset=earliest --dead-letter-topic dead.mails"
            .split(" "));
    rejectAll();
    Await.until(
        "the queue counts its dead letters",
        () -> Http.number(http.get("/v1/queues/senders"), "dead") == 3);
    erase("mails", JsonObject.of("key", "ann"));
    erase("mails", JsonObject.of("partition", 0, "offset", 1));
    write("mails", "cy=later");

    // when
    CommandResult result = broker.talk("queue", "requeue", "senders");

    // then
    assertThat(result.out()).as(result.err()).contains("requeued: 1");
    assertThat(result.err().lines())
        .filteredOn(line -> line.contains("is of an erased record"))
        .hasSize(2);
    BackedUpBrokers.awaitValues(broker, "mails", "kept\n\n\nlater\nkept\n");
  }

  private static void rejectAll() {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            broker.kafka(),
            "group.id",
            "senders",
            "share.acknowledgement.mode",
            "explicit");
    try (var worker =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      worker.subscribe(List.of("mails"));
      Await.until(
          () -> {
            worker
                .poll(Duration.ofMillis(200))
                .forEach(job -> worker.acknowledge(job, AcknowledgeType.REJECT));
            worker.commitSync();
            Await.require(broker.values("dead.mails").lines().count() == 3, "too few dead letters");
            return true;
          });
    }
  }
}
