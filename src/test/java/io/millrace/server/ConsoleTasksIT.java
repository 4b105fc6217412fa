package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.testing.BrowserPage;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.Search;
import io.millrace.testing.TestLoop;
import io.millrace.testing.Tools;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** An operator's tasks in the console, in a real browser: what each shows, and what it changes. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleTasksIT {
  private static final String USER =
      "{\"type\":\"record\",\"name\":\"User\",\"fields\":[{\"name\":\"name\",\"type\":\"string\"}%s]}";
  private static final String DIGITS =
      "{\"id\":9007199254740993,\"price\":12.50,\"2\":-0.0,\"1\":1e400}";

  @TempDir private static Path folder;
  private static GuardedBroker broker;
  private static ConsolePage console;
  private static BrowserPage page;

  @BeforeAll
  static void logIn() throws Exception {
    Tools.require(BrowserPage.CHROMIUM);
    broker =
        new GuardedBroker(
            folder.resolve("data"),
            "group.initial.rebalance.delay.ms",
            "0",
            "cluster.name",
            "flights-production-eu",
            "log.checkpoint.interval.ms",
            "100",
            "log.cleaner.backoff.ms",
            "100",
            "problem.delay.ms",
            "100",
            "share.coordinator.state.topic.num.partitions",
            "1",
            "transaction.state.log.num.partitions",
            "1");
    console = ConsolePage.open(folder.resolve("profile"), broker);
    page = console.page();
    console.logIn("admin", broker.password());
    page.send(
        "Browser.setDownloadBehavior",
        JsonObject.of("behavior", "allow", "downloadPath", folder.toString()));
  }

  @BeforeEach
  void forgetRefusals() {
    console.visit("#/nowhere");
    page.awaitText("Page not found");
    // The browser reports each answer of 400 and more.
    var unused = page.errors();
  }

  @AfterAll
  static void stop() {
    if (page != null) {
      page.close();
    }
    if (broker != null) {
      broker.close();
    }
  }

  private static void create(String topic, int partitions) throws Exception {
    broker.post("/v1/topics/" + topic, "{\"partitions\":" + partitions + "}");
  }

  private static void write(String topic, int count, IntFunction<JsonObject> record)
      throws Exception {
    JsonArray records = new JsonArray(IntStream.range(0, count).mapToObj(record).toList());
    broker.post("/v1/topics/" + topic + "/records", records.encode());
  }

  /** Registers a schema; returns its id. */
  private static int register(String subject, String type, String schema) throws Exception {
    return broker
        .post(
            "/registry/subjects/" + subject + "/versions",
            JsonObject.of("schemaType", type, "schema", schema).encode())
        .getInteger("id");
  }

  /** The records of partition 0, without what differs between copies. */
  private static List<JsonObject> stored(String topic, String query) throws Exception {
    List<JsonObject> records =
        broker.get("/v1/topics/" + topic + "/records" + query).getJsonArray("records").stream()
            .map(JsonObject.class::cast)
            .toList();
    records.forEach(each -> each.getMap().keySet().removeAll(List.of("offset", "timestampMs")));
    records.forEach(ConsoleTasksIT::removeId);
    return records;
  }

  /** Removes the header with the id that each write of the console has. */
  private static void removeId(JsonObject record) {
    List<?> headers = record.getJsonArray("headers", new JsonArray()).getList();
    if (headers.removeIf(each -> ((Map<?, ?>) each).get("name").equals("millrace.message.id"))
        && headers.isEmpty()) {
      record.remove("headers");
    }
  }

  private static void writeLike(String topic, int offset) {
    console.visit("#/topics/" + topic + "/records?from=earliest&open=0:" + offset);
    page.awaitText("Partition 0, offset " + offset);
    console.click("Write one like it");
  }

  @Test
  void shouldShowRedeliverAndPurgeTheRecordsOfAQueue() throws Exception {
    // given
    create("mail", 1);
    write("mail", 7, i -> JsonObject.of("key", "to-" + i, "value", "mail-" + i));
    StartedQueue.in(broker, "senders", "mail");

    // when
    console.visit("#/groups/senders");

    // then
    page.awaitText("Oldest waiting");
    assertThat(console.text("thead")).isEqualTo("PartitionWaitingLockedDelayedDeadOldest waiting");
    assertThat(console.text("tbody")).startsWith("mail 07000");
    page.awaitText("It has no members, and no record is locked.");
    console.assertUsable("queue");
    StartedQueue.rejectFirst(broker, "senders", "mail");
    console.visit("#/groups/senders/dead");
    page.awaitText("to-0 mail-0");
    console.assertUsable("dead-letters");
    console.click("Redeliver…");
    console.click("Redeliver the dead letter");
    page.awaitText("1 dead letter redelivered.");
    console.visit("#/groups/senders/records");
    page.awaitText("mail-6");
    console.click("Purge all…");
    page.awaitText("To confirm");
    console.fill("dialog input", "senders");
    console.click("Purge all records");
    page.awaitText("7 records purged.");
    page.awaitText("No unfinished records.");
  }

  @Test
  void shouldPageThroughTheRecordsOfAQueue() throws Exception {
    // given
    create("post", 1);
    write("post", 60, i -> JsonObject.of("value", "letter-" + i));
    StartedQueue.in(broker, "carriers", "post");
    console.visit("#/groups/carriers/records");
    page.awaitText("Page 1, with 50 of 60 records.");

    // when
    console.click("Next");

    // then
    page.awaitText("Page 2, with 10 of 60 records.");
    page.awaitText("letter-59");
  }

  @Test
  @LongRun
  void shouldWriteAnUnchangedRecordWithTheSameBytes() throws Exception {
    // given
    create("copies", 1);
    register("copies-value", "AVRO", USER.formatted(""));
    broker.post("/v1/topics/copies/records?encode=schema", "{\"valueJson\":{\"name\":\"Ann\"}}");
    broker.post(
        "/v1/topics/copies/records",
        """
        [{"keyBase64":"AP4=","valueBase64":"CJYB//4=","headers":[{"name":"b","valueBase64":"/w=="},
           {"name":"a","value":"1"},{"name":"c:d","value":" e\\n"},{"name":"none","value":null}]},
         {"key":"","value":"{ \\"a\\" : 1.0 }"},{"key":"two\\nlines","value":"one\\r\\ntwo"},{"key":"gone","value":null}]\
        """);

    // when
    for (int offset = 0; offset < 5; offset++) {
      writeLike("copies", offset);
      if (offset == 1) {
        page.awaitText("Keep the header");
        console.assertUsable("write");
      }
      console.click("Write");
      page.awaitText("Written to partition 0, offset " + (offset + 5));
    }

    // then
    List<JsonObject> records = stored("copies", "");
    assertThat(records.subList(5, 10)).isEqualTo(records.subList(0, 5));
  }

  @Test
  void shouldEncodeAnEditedValueWithItsOwnSchema() throws Exception {
    // given
    create("users", 1);
    register("users-value", "AVRO", USER.formatted(""));
    broker.post("/v1/topics/users/records?encode=schema", "{\"valueJson\":{\"name\":\"Ann\"}}");
    register(
        "users-value",
        "AVRO",
        USER.formatted(",{\"name\":\"age\",\"type\":\"int\",\"default\":0}"));
    writeLike("users", 0);
    page.awaitText("users-value, version 1");

    // when
    console.fill("dialog textarea", "{\"name\":\"Bo\"}");
    page.awaitText("Checked and encoded with schema");
    console.click("Write");
    page.awaitText("Written to partition 0, offset 1");

    // then
    List<JsonObject> records = stored("users", "?decode=schema");
    assertThat(records.get(1))
        .isEqualTo(
            records.get(0).put("valueJson", JsonObject.of("name", "Bo")).put("storedBytes", 8));
  }

  @Test
  void shouldNotOfferToEncodeAValueAsAnotherMessage() throws Exception {
    // given: a value of the second message
    create("events", 1);
    int id =
        register(
            "events-value",
            "PROTOBUF",
            "syntax = \"proto3\"; message A { int32 n = 1; } message B { int32 n = 1; }");
    byte[] value = {0, 0, 0, 0, (byte) id, 2, 2, 8, 7};
    write(
        "events", 1, i -> JsonObject.of("valueBase64", Base64.getEncoder().encodeToString(value)));

    // when
    writeLike("events", 0);

    // then
    page.awaitText("The console cannot encode an edited value of this kind");
    assertThat(console.text("dialog")).doesNotContain("JSON by its schema");
  }

  @Test
  void shouldShowStoredDigitsAndWholeKeysToAPointerThatRestsOnTheList() throws Exception {
    // given
    create("digits", 1);
    register("digits-value", "JSON", "{\"type\":\"object\"}");
    String key = "k".repeat(1_500) + "end";
    console.visit("#/topics/digits");
    page.awaitText("No record yet");
    Object top = page.eval("document.querySelector('.records').getBoundingClientRect().top + 10");
    page.send("Input.dispatchMouseEvent", JsonObject.of("type", "mouseMoved", "x", 400, "y", top));

    // when
    broker.post(
        "/v1/topics/digits/records?encode=schema",
        "{\"key\":\"" + key + "\",\"valueJson\":" + DIGITS + "}");

    // then
    assertThat(console.text("td.value")).isEqualTo(DIGITS);
    assertThat(console.text("td.rkey")).hasSize(401).endsWith("…");
    page.awaitText("Paused while you are in the list");
    page.send("Input.dispatchMouseEvent", JsonObject.of("type", "mouseMoved", "x", 0, "y", 0));
    console.visit("#/topics/digits/records?from=earliest");
    page.awaitText("1 record");
    var unused = page.eval("document.querySelector('.open').click()");
    page.awaitText("Copy as JSON");
    assertThat(console.text(".one")).isEqualTo(key);
    assertThat(console.text(".whole").replaceAll("\\s", "")).isEqualTo(DIGITS);
  }

  /** The values in the list, once it is complete and has others than these. */
  private static List<String> awaitPage(List<String> before) {
    Object values =
        page.await(
            """
            /^\\d+ record/.test(document.querySelector('.status-line [role=status]').textContent)
              && [[...document.querySelectorAll('td.value')].map((e) => e.textContent).join()].find((all) => all !== %s)\
            """
                .formatted(Json.encode(String.join(",", before))));
    return List.of(((String) values).split(",", -1));
  }

  private static List<String> turn(String side, List<String> shown) {
    console.click(side);
    return awaitPage(shown);
  }

  @Test
  @LongRun
  void shouldTurnPagesWithoutLosingOrRepeatingARecord() throws Exception {
    // given: times that tie and go back
    create("pages", 3);
    long now = System.currentTimeMillis();
    write(
        "pages",
        240,
        i ->
            JsonObject.of(
                "partition",
                i * i % 7 % 3,
                "timestampMs",
                now - 1_000 + i / 4 - i % 5,
                "value",
                (i % 2 == 0 ? "hit" : "miss") + i));
    List<String> hits = IntStream.range(0, 120).mapToObj(i -> "hit" + 2 * i).toList();
    console.visit("#/topics/pages/records?from=newest&match=hit");

    // when
    List<String> shown = awaitPage(List.of());
    List<String> older = new ArrayList<>(shown);
    write("pages", 1, i -> JsonObject.of("value", "hit-later"));
    for (int i = 0; i < 2; i++) {
      shown = turn("Older", shown);
      older.addAll(shown);
    }
    console.assertUsable("pages");
    List<String> newer = new ArrayList<>(shown);
    for (int i = 0; i < 3; i++) {
      shown = turn("Newer", shown);
      newer.addAll(shown);
    }
    console.click("Newer");

    // then
    page.awaitText("No newer record matches");
    assertThat(older).containsExactlyInAnyOrderElementsOf(hits);
    assertThat(newer).hasSize(121).containsAll(hits).contains("hit-later");
  }

  @Test
  void shouldShowOnlyRecordsAndFieldsThatAreAskedFor() throws Exception {
    // given
    IntFunction<JsonObject> flight =
        i -> JsonObject.of("valueJson", JsonObject.of("delay", i, "gate", "G" + i));
    create("late", 1);
    write("late", 130, flight);
    console.visit("#/topics/late/records?from=earliest&select=gate&where=value.delay+%3E+");
    assertThat(console.text(".failed")).contains("where, column 15");
    var unused = page.errors();
    console.assertUsable("records bad where");

    // when
    console.fill("[name=where]", "value.delay >= 70");
    console.click("Search");

    // then
    List<String> first = awaitPage(List.of());
    assertThat(first).hasSize(50).startsWith("{\"gate\":\"G70\"}");
    assertThat(turn("Newer", first)).hasSize(10).startsWith("{\"gate\":\"G120\"}");
    assertThat(page.eval("document.querySelector('.open').click()")).isNull();
    page.awaitText("\"delay\": 120");
    assertThat(console.text(".value-head .soft")).isEqualTo("27 B");
    console.assertUsable("records where");
    console.visit("#/topics/late/records?select=gate&where=value.delay+%3E+128");
    page.awaitText("G129");
    write("late", 2, i -> flight.apply(i == 0 ? 5 : 500));
    page.awaitText("G500");
    assertThat(
            page.eval(
                "[...document.querySelectorAll('td.value')].map((e) => e.textContent).join()"))
        .isEqualTo("{\"gate\":\"G500\"},{\"gate\":\"G129\"}");
  }

  @Test
  void shouldReturnToThePageThatWasLeft() throws Exception {
    // given
    create("ties", 3);
    long now = System.currentTimeMillis();
    write(
        "ties",
        230,
        i -> JsonObject.of("partition", i % 3, "timestampMs", now - i * i % 97, "value", "" + i));
    console.visit("#/topics/ties/records?from=newest");

    // when
    List<String> first = awaitPage(List.of());
    List<String> second = turn("Older", first);
    List<String> third = turn("Older", second);

    // then
    assertThat(turn("Newer", third)).isEqualTo(second);
    assertThat(turn("Newer", second)).isEqualTo(first);
  }

  @Test
  void shouldTurnBackFromAnOffset() throws Exception {
    // given
    create("steps", 1);
    write("steps", 130, i -> JsonObject.of("value", "" + i));
    console.visit("#/topics/steps/records?from=offset&at=60");

    // when
    List<String> first = awaitPage(List.of());
    List<String> older = turn("Older", first);

    // then
    assertThat(first).hasSize(50).startsWith("60").endsWith("109");
    assertThat(older).hasSize(50).startsWith("10").endsWith("59");
    assertThat(turn("Newer", older)).isEqualTo(first);
  }

  private static String download(String name, int format, String said) throws IOException {
    console.fill("dialog select", "" + format);
    console.click("Download");
    page.awaitText(name + " has " + said);
    Path file = folder.resolve(name);
    TestLoop.until(() -> file.toFile().length() > 0);
    return Files.readString(file);
  }

  @Test
  void shouldDownloadWholeRecordsWithFormulasAsText() throws Exception {
    // given
    create("saved", 1);
    register("saved-value", "JSON", "{\"type\":\"object\"}");
    broker.post("/v1/topics/saved/records?encode=schema", "{\"valueJson\":" + DIGITS + "}");
    List<String> formulas = List.of("=1+1", "+1", "-1", "@A1", "\tx", "\rx");
    write("saved", 6, i -> JsonObject.of("key", formulas.get(i), "value", formulas.get(i)));
    String text = "Zürich, \"東京\"\n" + "x".repeat(2_000);
    write(
        "saved",
        2,
        i -> i == 0 ? JsonObject.of("value", text) : JsonObject.of("valueBase64", "+/8="));
    console.visit("#/topics/saved/records?from=earliest");
    console.click("Download…");

    // when
    String lines = download("saved.jsonl", 0, "9 records");
    String csv = download("saved.csv", 1, "9 records");

    // then
    console.assertUsable("download");
    assertThat(lines).contains("\"valueJson\":" + DIGITS + ",", "\"valueBase64\":\"+/8=\"");
    assertThat(lines.lines().map(line -> new JsonObject(line).getString("value")))
        .hasSize(9)
        .containsSequence(formulas)
        .contains(text);
    assertThat(csv)
        .startsWith("\uFEFF\"partition\",\"offset\",\"timestamp\",\"key\",\"value\"")
        .contains(formulas.stream().map(each -> ",\"'%1$s\",\"'%1$s\",".formatted(each)).toList())
        .contains(text.replace("\"", "\"\""), DIGITS.replace("\"", "\"\""))
        .endsWith("\"'+/8=\",\"\",\"null\",\"base64\",\"\",\"\"\r\n");
    Files.delete(folder.resolve("saved.csv"));
    assertThat(download("saved.csv", 2, "9")).contains(";\"'=1+1\";\"'=1+1\";");
    // and: as stored
    Files.delete(folder.resolve("saved.jsonl"));
    var unused = page.eval("document.querySelector('dialog [type=checkbox]').click()");
    JsonObject first =
        new JsonObject(download("saved.jsonl", 0, "9").lines().findFirst().orElseThrow());
    assertThat(
            new String(
                Base64.getDecoder().decode(first.getString("valueBase64")), StandardCharsets.UTF_8))
        .isEqualTo(stored("saved", "").get(0).getString("value"));
  }

  @Test
  void shouldDownloadWhyARecordWasNotDecoded() throws Exception {
    // given: a key and a value that name schemas which do not exist
    create("odd", 1);
    write("odd", 1, i -> JsonObject.of("keyBase64", "AAAPQj4C", "valueBase64", "AAAPQj8C"));
    JsonObject read = stored("odd", "?decode=schema").get(0);
    console.visit("#/topics/odd/records?from=earliest");
    console.click("Download…");

    // when
    JsonObject line = new JsonObject(download("odd.jsonl", 0, "1 record"));
    String csv = download("odd.csv", 1, "1 record");

    // then
    for (String member : List.of("keySchemaError", "schemaError")) {
      assertThat(line.getString(member)).isNotEmpty().isEqualTo(read.getString(member));
      assertThat(csv).contains(member, read.getString(member));
    }
  }

  @Test
  void shouldSkipTheRecordBehindCompactedAndAbortedOnes() throws Exception {
    // given
    broker.post(
        "/v1/topics/gates",
        "{\"partitions\":1,\"settings\":{\"cleanup.policy\":\"compact\",\"segment.bytes\":\"1024\",\"min.cleanable.dirty.ratio\":\"0.01\"}}");
    Properties settings = broker.kafkaSettings();
    settings.put("group.id", "boards");
    try (KafkaConsumer<String, String> board =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      board.commitSync(Map.of(new TopicPartition("gates", 0), new OffsetAndMetadata(0)));
    }
    settings.put("transactional.id", "gates");
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("gates", "aborted", "x")).get();
      producer.abortTransaction();
    }
    TestLoop.until(() -> "2".equals(get("/v1/topics/gates/records").getString("endOffset")));
    for (String key : List.of("a", "a", "a", "b")) {
      write("gates", 1, i -> JsonObject.of("key", key, "value", "x".repeat(700)));
    }
    Http http = broker.http().as(broker.authorization());
    String search = "/v1/topics/gates/find?from=earliest";
    TestLoop.until(() -> Search.all(http, search).records().get(0).getString("offset").equals("4"));
    assertThat(stored("gates", "?offset=0&max=1")).as("the first page").isEmpty();

    // when
    console.visit("#/groups/boards?skip=gates:0:0");
    page.awaitText("continues at offset 5");
    console.click("Skip the record");

    // then
    page.awaitText("Offset 4 is skipped");
  }

  @Test
  @LongRun
  void shouldSayThatADownloadEndsAtItsLimit() throws Exception {
    // given
    create("many", 2);
    write("many", 10_001, i -> JsonObject.of("partition", i % 2, "value", "v"));
    console.visit("#/topics/many/records?from=newest");
    console.click("Download…");

    // when
    String lines = download("many.jsonl", 0, "10,000 records");

    // then
    page.awaitText("The limit was reached");
    assertThat(lines.lines().distinct().count()).isEqualTo(10_000);
  }

  @Test
  @LongRun
  void shouldLeadFromWhyToTheStuckRecordAndSkipIt() throws Exception {
    // given
    create("parcels", 2);
    write(
        "parcels",
        8,
        i ->
            JsonObject.of(
                "partition", i < 2 ? 0 : 1, "key", "p" + i, "value", i == 5 ? "{broken" : "{}"));
    Properties settings = broker.kafkaSettings();
    settings.putAll(
        Map.of(
            "group.id",
            "packers",
            "enable.auto.commit",
            "false",
            "fetch.max.wait.ms",
            "10",
            "auto.offset.reset",
            "earliest"));
    try (KafkaConsumer<String, String> packer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      packer.subscribe(List.of("parcels"));
      assertThat(packer.poll(Duration.ofSeconds(30))).isNotEmpty();
      packer.commitSync(
          Map.of(
              new TopicPartition("parcels", 0), new OffsetAndMetadata(2),
              new TopicPartition("parcels", 1), new OffsetAndMetadata(3)));
      TestLoop.until(() -> get("/v1/why?about=group+packers").containsKey("record"));

      // when
      console.visit("#/why?about=group+packers");
      page.awaitText("Open the record");
      console.assertUsable("stuck");
      console.click("Open the record");
      assertThat(console.text("pre.whole")).isEqualTo("{broken");
      console.visit("#/groups/packers");
      console.click("Skip it…");

      // then
      page.awaitText("Stop its consumers, skip the record here");
      page.awaitText("{broken");
      console.assertUsable("skip");
      assertThat(page.eval("document.querySelector('dialog .main').disabled")).isEqualTo(true);
    }
    page.press("Escape");
    console.awaitNoDialog();
    console.click("Skip a record of parcels 1");
    console.click("Skip the record");
    page.awaitText("Offset 3 is skipped");
    console.assertUsable("group");
    assertThat(broker.get("/v1/groups/packers").getJsonArray("partitions"))
        .extracting(each -> ((JsonObject) each).getString("position"))
        .containsExactly("2", "4");
    console.visit("#/groups/packers?skip=parcels:1:3");
    page.awaitText("The group is no longer at offset 3");
  }

  private static JsonObject get(String path) {
    try {
      return broker.get(path);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void shouldRegisterCompareAndDeleteSchemas() throws Exception {
    // given
    console.visit("#/schemas");
    console.click("Register a schema");
    console.fill("[name=subject]", "crew-value");
    console.fill("dialog textarea", USER.formatted(""));
    console.assertUsable("register");

    // when
    console.click("Register");
    console.click("Try a new version");
    console.fill("textarea", USER.formatted("").replace("string", "bytes"));
    console.click("Check compatibility");
    page.awaitText("Warning: compared with version 1, 'name' changes from string to bytes");
    console.fill("textarea", USER.formatted(",{\"name\":\"age\",\"type\":\"int\",\"default\":0}"));
    console.click("Check compatibility");
    console.click("Register it");
    page.awaitText("Delete version 2");
    console.fill("[aria-label='Compare with']", "1");

    // then
    page.awaitText("From version 1 to 2: 5 lines added, 0 removed.");
    assertThat(console.text(".difference")).contains("+       \"name\": \"age\",");
    console.assertUsable("difference");
    console.click("Delete version 2…");
    console.confirm("crew-value", "Delete version 2");
    console.awaitNoDialog();
    page.awaitText("Delete version 1");
    String versions = "/registry/subjects/crew-value/versions";
    assertThat(broker.send("GET", versions, "").body()).isEqualTo("[1]");
    console.click("Delete the subject…");
    page.awaitText("Producers no longer find its 1 version");
    console.assertUsable("delete");
    console.confirm("crew-value", "Delete the subject");
    page.awaitText("Register a schema");
    assertThat(broker.send("GET", versions, "").statusCode()).isEqualTo(404);
  }

  /** Seeded random texts against the console's own parser of messages, and its differences. */
  @Test
  void shouldKeepAnyJsonAndFindAnyDifference() {
    // when
    Object wrong =
        page.eval(
            """
            (async () => {
              const load = (name) => import(document.querySelector('script[type=module]').src.replace(/[^/]*$/, name));
              const [{parse}, {difference}] = await Promise.all(['value.js', 'diff.js'].map(load));
              let seed = 1;
              const below = (n) => (seed = seed * 48271 % 2147483647) % n;
              const any = (...all) => all[below(all.length)];
              const some = (make) => Array.from({length: below(5)}, make);
              const text = () => JSON.stringify(some(() => any('"', '\\\\', '{', ']', ':', 'valueJson', '"keyJson":', 'ü')).join(''));
              const json = (depth) => any(text, () => any('1.50', '-0', '9007199254740993', '1E+2', 'null', 'true'),
                ...depth ? [() => `[${some(() => json(depth - 1))}]`, () => `{ ${some(() => `${text()}: ${json(depth - 1)}`)}}`] : [])();
              for (let i = 0; i < 3000; i++) {
                const [keyJson, valueJson, other] = [json(3), json(3), text()];
                const message = `{"records":[{"keyJson":${keyJson},"name":${other},"valueJson":${valueJson}}]}`;
                if (JSON.stringify(parse(message).records) !== JSON.stringify([{keyJson, name: JSON.parse(other), valueJson}])) return message;
                const [before, after] = [0, 1].map(() => some(() => some(() => any('a', 'b', 'c'))).flat());
                const without = (left) => difference(before, after).filter(([sign]) => sign !== left).map(([, line]) => line).join();
                if (without('+') !== before.join() || without('-') !== after.join()) return `${before} to ${after}`;
              }
              return 'nothing';
            })()\
            """);

    // then
    assertThat(wrong).isEqualTo("nothing");
  }

  @Test
  void shouldSetChangeAndRemoveAQuota() throws Exception {
    // given
    console.visit("#/quotas");
    console.click("Set a quota");
    console.fill("[name=user]", "ann");
    console.fill("[name=clientId]", "*");
    console.fill("[name=value]", "1000000");
    page.awaitText("user ann with each client id may write 1.00 MB per second");
    console.assertUsable("quota");

    // when
    console.click("Set");
    console.awaitNoDialog();
    console.click("Change producer_byte_rate of user ann with each client id");
    console.fill("[name=value]", "2000");
    page.awaitText("Currently it may write 1.00 MB");
    console.click("Set");
    console.awaitNoDialog();

    // then
    page.awaitText("write 2.00 kB per second");
    console.assertUsable("quotas");
    console.click("Remove producer_byte_rate of user ann with each client id");
    console.click("Remove the quota");
    page.awaitText("There is no quota");
  }

  @Test
  void shouldAbortATransaction() throws Exception {
    // given
    create("fees", 1);
    try (KafkaProducer<String, String> producer = broker.openTransaction("billing-1", "fees", 2)) {
      write("fees", 1, i -> JsonObject.of("value", "behind it"));
      console.visit("#/topics/fees/partitions");
      console.click("Abort it…");
      page.awaitText("Transactional id");
      console.assertUsable("transactions");

      // when
      console.click("Abort billing-1");
      page.awaitText("is dropped, in fees");
      console.assertUsable("abort");
      console.confirm("abort", "Abort the transaction");

      // then
      page.awaitText("No coordinator has an open transaction");
      assertThatThrownBy(producer::commitTransaction).isInstanceOf(ProducerFencedException.class);
      assertThat(stored("fees", "?waitMs=20000")).singleElement().asString().contains("behind it");
    }
  }

  @Test
  @Order(Order.DEFAULT + 1)
  @LongRun
  void shouldAcceptALossAndAbortTheTransactionThatItLeftHanging() throws Exception {
    // given
    create("taxes", 1);
    broker.openTransaction("taxes-1", "taxes", 2).close(Duration.ZERO);
    write("taxes", 1, i -> JsonObject.of("value", "behind it"));
    broker.close();
    Files.move(folder.resolve("data/__transaction_state-0"), folder.resolve("gone"));
    broker.start();
    var unused = page.await("!document.querySelector('.lost-line')");
    console.visit("#/why?about=partition+__transaction_state+0");

    // when
    console.click("Accept the loss…");
    page.awaitText("is lost.");
    unused = page.errors();
    console.assertUsable("loss");
    console.confirm("__transaction_state", "Accept data loss");
    page.awaitText("The loss is accepted");
    console.visit("#/topics/taxes/partitions");
    console.click("Abort it…");
    page.awaitText("from offset 0 on, are dropped");
    console.assertUsable("hanging");
    console.confirm("abort", "Abort the transaction");

    // then
    page.awaitText("The transaction is aborted");
    assertThat(stored("taxes", "?waitMs=20000")).singleElement().asString().contains("behind it");
  }

  @Test
  @Order(Order.DEFAULT + 2)
  void shouldStayLoggedInUntilTheLogOutAndNameMissingRights() throws Exception {
    // given
    console.visit("#/users");
    page.reloadBy(() -> page.send("Page.reload", new JsonObject()));
    console.click("Create a user");
    console.fill("dialog input", "guest");
    console.fill("dialog [type=password]", "a secret of guest");
    console.click("Create");
    page.awaitText("guest can log in");
    String kept = "JSON.stringify([sessionStorage, localStorage, document.cookie])";
    assertThat(page.eval(kept))
        .asString()
        .doesNotContain(broker.password(), broker.authorization().substring(6));

    // when
    page.eval("[...document.querySelectorAll('.top button')].at(-1).focus()");
    page.reloadBy(() -> page.press("Enter"));

    // then
    assertThat(page.eval(kept)).isEqualTo("[{},{},\"\"]");
    console.logIn("guest", "a secret of guest");
    console.visit("#/quotas");
    page.awaitText("may not DESCRIBE_CONFIGS cluster");
    page.awaitText("You do not have permission for this");
    console.visit("#/schemas");
    console.click("Register a schema");
    console.fill("[name=subject]", "crew-value");
    console.fill("dialog textarea", "\"string\"");
    console.click("Register");
    assertThat(console.text("dialog .failed"))
        .contains("may not WRITE topic 'crew'", "You do not have permission");
    var unused = page.errors();
    console.assertUsable("refused");
  }

  @Test
  void shouldSplitATopic() throws Exception {
    // given
    create("growing", 2);
    console.visit("#/topics/growing/settings");
    console.click("Split the topic…");
    page.awaitText("from 2 to 4");
    console.assertUsable("split");

    // when
    console.confirm("growing", "Split");

    // then
    page.awaitText("The topic is split into 4 partitions.");
  }
}
