package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Transaction;
import io.millrace.endpoint.Listener;
import io.millrace.record.KeyHash;
import io.millrace.schema.format.SchemaPrefix;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Writes of keys that another writer has hashed or encoded in its own way. */
class KeyPartitionsIT {
  private static final int PARTITIONS = 3;

  private static GuardedBroker broker;
  private static BlockingProducer producer;

  private enum Way {
    HTTP,
    HTTP_TRANSACTION,
    JAVA,
    JAVA_TRANSACTION
  }

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    broker = new GuardedBroker(data, "transaction.state.log.num.partitions", "1");
    create("users");
    producer =
        BlockingProducer.open(
            Map.of(
                "bootstrap.servers",
                broker.address(Listener.TCP),
                "sasl.jaas.config",
                broker.kafkaSettings().getProperty("sasl.jaas.config")));
  }

  @AfterAll
  static void stop() {
    producer.close();
    broker.close();
  }

  private static void create(String topic) throws Exception {
    broker.post(
        "/v1/topics/" + topic,
        JsonObject.of("partitions", PARTITIONS, "settings", Map.of("key.index.enable", "true"))
            .encode());
  }

  /** Writes a key so many partitions behind that of its hash. */
  private static void misplace(String key, int distance) throws Exception {
    int partition =
        (KeyHash.partitionFor(StandardCharsets.UTF_8.encode(key), PARTITIONS) + distance)
            % PARTITIONS;
    broker.post(
        "/v1/topics/users/records",
        JsonObject.of("key", key, "value", "old", "partition", partition).encode());
  }

  private static void write(Way way, String key, String value) throws Exception {
    JsonArray json = JsonArray.of(JsonObject.of("key", key, "value", value));
    ProducerRecord record = ProducerRecord.ofText("users", key, value);
    switch (way) {
      case HTTP -> broker.post("/v1/topics/users/records", json.encode());
      case HTTP_TRANSACTION ->
          broker.post(
              "/v1/transactions",
              JsonObject.of(
                      "topics", JsonArray.of(JsonObject.of("topic", "users", "records", json)))
                  .encode());
      case JAVA -> producer.send(record).get();
      case JAVA_TRANSACTION -> producer.sendTransaction(Transaction.of(List.of(record)));
    }
  }

  private static String lookUp(String key) throws Exception {
    return broker.send("GET", "/v1/topics/users/keys/" + key, "").body();
  }

  @ParameterizedTest
  @EnumSource
  void shouldWriteADeletedKeyAgainBehindItsTombstone(Way way) throws Exception {
    // given
    String key = "back" + way;
    misplace(key, 1);
    int partition = new JsonObject(lookUp(key)).getInteger("partition");

    // when
    write(way, key, null);
    write(way, key, null);
    write(way, key, "new");

    // then
    assertThat(new JsonObject(lookUp(key)).getMap()).containsEntry("partition", partition);
  }

  @ParameterizedTest
  @EnumSource
  void shouldReplaceAndDeleteAKeyWhereItIs(Way way) throws Exception {
    // given
    misplace("changed" + way, 1);
    misplace("deleted" + way, 2);

    // when
    write(way, "changed" + way, "new");
    write(way, "deleted" + way, null);

    // then
    assertThat(lookUp("changed" + way)).contains("\"value\":\"new\"");
    assertThat(lookUp("deleted" + way)).contains("NOT_FOUND");
  }

  @ParameterizedTest
  @EnumSource
  void shouldRefuseToDeleteOneOfTwoCopies(Way way) throws Exception {
    // given
    misplace("twice" + way, 0);
    misplace("twice" + way, 1);

    // then
    assertThatThrownBy(() -> write(way, "twice" + way, null))
        .hasMessageContaining("in several partitions");
    write(way, "twice" + way, "a value passes");
  }

  @Test
  void shouldKeepTheOrderOfAKeyThatIsDeletedAndWrittenAgainAndFlushIt() throws Exception {
    // given
    misplace("busy", 1);
    List<CompletableFuture<?>> sent = new ArrayList<>();

    // when
    for (int i = 1; i <= 5_001; i++) {
      sent.add(producer.send(ProducerRecord.ofText("users", "busy", i % 2 == 0 ? null : "v" + i)));
    }
    producer.flush();

    // then
    assertThat(sent).allMatch(one -> one.isDone() && !one.isCompletedExceptionally());
    assertThat(lookUp("busy")).contains("\"value\":\"v5001\"");
  }

  @Test
  void shouldFindAndReplaceAKeyThatAnOlderSchemaHasEncoded() throws Exception {
    // given
    create("prices");
    register("prices-value", "\"int\"");
    int id = register("prices-key", "\"string\"");
    String stored =
        Base64.getEncoder().encodeToString(SchemaPrefix.write(id, new byte[] {4, '4', '2'}));
    String write = "/v1/topics/prices/records?encode=schema";
    String read = "/v1/topics/prices/keys/42";
    broker.post(write, JsonObject.of("keyBase64", stored, "valueJson", 1).encode());
    register("prices-key", "[\"null\",\"string\"]");

    // when
    int asAbsent =
        broker
            .send("POST", write + "&ifKeyOffset=-1", "{\"key\":\"42\",\"valueJson\":2}")
            .statusCode();
    broker.post(write, "[{\"keyJson\":\"42\",\"valueJson\":3},{\"key\":\"new\",\"valueJson\":4}]");

    // then
    assertThat(asAbsent).isEqualTo(409);
    assertThat(broker.get(read + "?decode=schema").getMap())
        .containsEntry("valueJson", 3)
        .containsEntry("keySchemaId", id);
    assertThat(broker.get("/v1/topics/prices/keys/new?decode=schema").getInteger("keySchemaId"))
        .isGreaterThan(id);
    assertThat(broker.send("GET", read, "").body()).contains("keys have a schema");
    broker.post(write, "{\"key\":\"42\",\"value\":null}");
    assertThat(broker.send("GET", read + "?decode=schema", "").statusCode()).isEqualTo(404);
  }

  @Test
  void shouldTakeAJsonKeyForOneInAnyOrderOfItsMembers() throws Exception {
    // given: another writer's key, and one from before the schema
    create("pairs");
    int id =
        broker
            .post(
                "/registry/subjects/pairs-key/versions",
                JsonObject.of("schemaType", "JSON", "schema", "{}").encode())
            .getInteger("id");
    register("pairs-value", "\"int\"");
    String plain = "/v1/topics/pairs/records";
    String write = plain + "?encode=schema";
    byte[] foreign = SchemaPrefix.write(id, "{\"b\":0,\"a\":1}".getBytes(StandardCharsets.UTF_8));
    broker.post(
        plain,
        JsonObject.of("keyBase64", Base64.getEncoder().encodeToString(foreign), "value", "v")
            .encode());
    broker.post(plain, "{\"keyJson\":{\"b\":0,\"a\":2},\"value\":\"v\"}");

    // when
    broker.post(
        write,
        "[{'keyJson':{'b':0,'a':3},'valueJson':1},{'keyJson':{'a':3,'b':0},'valueJson':1}]"
            .replace('\'', '"'));

    // then
    for (int a = 1; a <= 3; a++) {
      String read = "/v1/topics/pairs/keys/%7B%22b%22:0,%22a%22:" + a + "%7D?decode=schema";
      String key = "{\"keyJson\":{\"a\":" + a + ",\"b\":0},";
      broker.post(write, key + "\"valueJson\":7}");
      assertThat(broker.get(read).getMap()).containsEntry("valueJson", 7);
      broker.post(write, key + "\"value\":null}");
      assertThat(broker.send("GET", read, "").statusCode()).isEqualTo(404);
      assertThatThrownBy(() -> broker.post(write, key + "\"value\":null}"))
          .hasMessageContaining("the key is absent");
    }
  }

  @Test
  void shouldCreateADeletedKeyOnceBehindItsTombstone() throws Exception {
    // given
    misplace("seat", 1);
    int partition = new JsonObject(lookUp("seat")).getInteger("partition");
    write(Way.HTTP, "seat", null);
    String create = "/v1/topics/users/records?ifKeyOffset=-1";
    String record = JsonObject.of("key", "seat", "value", "taken").encode();

    // when
    broker.post(create, record);

    // then
    assertThat(broker.send("POST", create, record).statusCode()).isEqualTo(409);
    assertThat(new JsonObject(lookUp("seat")).getMap()).containsEntry("partition", partition);
  }

  @Test
  void shouldKeepAKeyInItsPartitionBeyondTheIndexMemory(@TempDir Path data) throws Exception {
    // given
    try (GuardedBroker small = new GuardedBroker(data, "key.index.memory.bytes", "30000")) {
      small.post("/v1/topics/t", "{\"partitions\":2,\"settings\":{\"key.index.enable\":\"true\"}}");
      String write = "/v1/topics/t/records";
      JsonObject record = JsonObject.of("key", "k", "value", "v");
      int other = 1 - KeyHash.partitionFor(StandardCharsets.UTF_8.encode("k"), 2);
      small.post(write, record.copy().put("partition", other).encode());
      JsonArray many = new JsonArray();
      for (int i = 0; i < 2_000; i++) {
        many.add(JsonObject.of("key", "k" + i, "value", "v"));
      }
      small.post(write, many.encode());
      small.send("GET", "/v1/topics/t/keys/k1999", "");
      small.restart();

      // when
      small.post(write + "?ifKeyOffset=0", record.put("value", "later").encode());

      // then
      assertThat(new JsonObject(small.send("GET", "/v1/topics/t/keys/k", "").body()).getMap())
          .containsEntry("partition", other)
          .containsEntry("value", "later");
    }
  }

  @Test
  void shouldFindAKeyWhoseSchemaIsInAHeaderAndRefuseToMissIt() throws Exception {
    // given
    create("tagged");
    byte[] id = SchemaPrefix.write(register("tagged-key", "\"string\""), new byte[0]);
    JsonObject header =
        JsonObject.of(
            "name", SchemaPrefix.KEY_HEADER, "valueBase64", Base64.getEncoder().encodeToString(id));
    JsonObject stored =
        JsonObject.of("keyBase64", "BDQy", "value", "v", "headers", JsonArray.of(header));
    String write = "/v1/topics/tagged/records?encode=schema";
    String read = "/v1/topics/tagged/keys/42?decode=schema";
    broker.post("/v1/topics/tagged/records", stored.encode());

    // then
    assertThatThrownBy(() -> broker.post(write, "{\"key\":\"42\",\"value\":null}"))
        .hasMessageContaining("BDQy");
    assertThat(broker.get(read).getMap()).containsEntry("keyJson", "42");
    assertThat(lookUpDecoded("tagged", "%0442")).contains("\"keyJson\":\"42\"");
    broker.post(write, stored.putNull("value").encode());
    assertThat(broker.send("GET", read, "").statusCode()).isEqualTo(404);
  }

  /** Creates a topic with Avro ints as keys, and stores 25 by a header: its byte is the text 2. */
  private static void createWithTagged25(String topic) throws Exception {
    create(topic);
    register(topic + "-value", "\"int\"");
    byte[] id = SchemaPrefix.write(register(topic + "-key", "\"int\""), new byte[0]);
    JsonObject header =
        JsonObject.of(
            "name", SchemaPrefix.KEY_HEADER, "valueBase64", Base64.getEncoder().encodeToString(id));
    broker.post(
        "/v1/topics/" + topic + "/records",
        JsonObject.of("key", "2", "value", "v", "headers", JsonArray.of(header)).encode());
  }

  private static int writeEncoded(String topic, String query, String record) throws Exception {
    String path = "/v1/topics/" + topic + "/records?encode=schema" + query;
    return broker.send("POST", path, record.replace('\'', '"')).statusCode();
  }

  private static String lookUpDecoded(String topic, String key) throws Exception {
    return broker.send("GET", "/v1/topics/" + topic + "/keys/" + key + "?decode=schema", "").body();
  }

  @Test
  void shouldNotAnswerWithAKeyWhoseEncodedBytesAreTheGivenText() throws Exception {
    // given
    createWithTagged25("asked");

    // then
    assertThat(lookUpDecoded("asked", "2")).contains("NOT_FOUND");
    assertThat(lookUpDecoded("asked", "25")).contains("\"keyJson\":25");
    assertThat(broker.get("/v1/topics/asked/keys/Mg?decode=schema&encoding=base64").getMap())
        .containsEntry("keyJson", 25);
  }

  @Test
  void shouldNotReplaceAKeyWhoseEncodedBytesAreTheGivenText() throws Exception {
    // given
    createWithTagged25("hit");

    // when
    int deleted = writeEncoded("hit", "", "{'keyJson':2,'value':null}");
    int created = writeEncoded("hit", "&ifKeyOffset=-1", "{'keyJson':2,'valueJson':7}");

    // then
    assertThat(lookUpDecoded("hit", "25")).contains("\"keyJson\":25", "\"value\":\"v\"");
    assertThat(lookUpDecoded("hit", "2")).contains("\"keyJson\":2,", "\"valueJson\":7");
    assertThat(List.of(deleted, created)).containsOnly(200);
  }

  @Test
  void shouldWriteAKeyWhoseEncodedBytesAreAStoredText() throws Exception {
    // given
    create("digits");
    register("digits-value", "\"int\"");
    register("digits-key", "\"int\"");
    broker.post("/v1/topics/digits/records", "{\"key\":\"2\",\"value\":\"v\"}");

    // when
    int written = writeEncoded("digits", "", "{'keyJson':25,'valueJson':7}");

    // then
    assertThat(written).isEqualTo(200);
    assertThat(lookUpDecoded("digits", "2")).contains("\"value\":\"v\"");
  }

  @ParameterizedTest
  @CsvSource({"retired, /versions/1", "dropped, ''"})
  void shouldKeepTheKeysOfADeletedSchemaAndGiveItNoNewOnes(String topic, String deleted)
      throws Exception {
    // given
    create(topic);
    register(topic + "-value", "\"int\"");
    int id = register(topic + "-key", "\"string\"");
    writeEncoded(topic, "", "{'key':'ann','valueJson':1}");
    register(topic + "-key", "[\"null\",\"string\"]");

    // when
    String path = "/registry/subjects/" + topic + "-key" + deleted;
    assertThat(broker.send("DELETE", path, "").statusCode()).isEqualTo(200);

    // then
    assertThat(lookUpDecoded(topic, "ann")).contains("\"valueJson\":1");
    assertThat(writeEncoded(topic, "&ifKeyOffset=-1", "{'key':'ann','valueJson':2}"))
        .isEqualTo(409);
    writeEncoded(topic, "", "[{'key':'ann','value':null},{'key':'bob','valueJson':3}]");
    assertThat(lookUpDecoded(topic, "ann")).contains("NOT_FOUND");
    assertThat(new JsonObject(lookUpDecoded(topic, "bob")).getMap())
        .containsEntry("valueJson", 3)
        .doesNotContainEntry("keySchemaId", id);
  }

  @Test
  void shouldKeepTheFormOfADeletedKeyForAWriteThatIsUnderWay() throws Exception {
    // given
    create("again");
    register("again-value", "\"int\"");
    register("again-key", "\"int\"");
    writeEncoded("again", "", "{'keyJson':7,'valueJson':1}");
    Object form = new JsonObject(lookUpDecoded("again", "7")).getValue("keySchemaId");
    register("again-key", "\"long\"");

    // when
    writeEncoded("again", "", "{'keyJson':7,'value':null}");
    writeEncoded("again", "", "{'keyJson':7,'valueJson':2}");

    // then
    assertThat(lookUpDecoded("again", "7"))
        .contains("\"keySchemaId\":" + form + ",", "\"valueJson\":2");
  }

  @Test
  void shouldWriteAKeyThatOnlyADeletedSchemaAllowsOnlyIfItIsStored() throws Exception {
    // given
    create("renumbered");
    register("renumbered-value", "\"int\"");
    register("renumbered-key", "\"string\"");
    writeEncoded("renumbered", "", "{'key':'ann','valueJson':1}");
    broker.send("DELETE", "/registry/subjects/renumbered-key", "");
    register("renumbered-key", "\"int\"");

    // then
    assertThat(writeEncoded("renumbered", "", "{'key':'ann','valueJson':2}")).isEqualTo(200);
    assertThat(lookUpDecoded("renumbered", "ann")).contains("\"valueJson\":2");
    assertThat(writeEncoded("renumbered", "", "{'key':'bob','valueJson':2}")).isEqualTo(400);
  }

  @ParameterizedTest
  @CsvSource({"unquoted, key, keyJson", "quoted, keyJson, key"})
  void shouldTakeATextWithoutASchemaForOneKeyWithOrWithoutQuotes(
      String topic, String stored, String given) throws Exception {
    // given
    create(topic);
    register(topic + "-value", "\"int\"");
    register(topic + "-key", "\"string\"");
    broker.post(
        "/v1/topics/" + topic + "/records", JsonObject.of(stored, "ann", "value", "v").encode());
    String key = "{'" + given + "':'ann',";

    // then
    assertThat(writeEncoded(topic, "&ifKeyOffset=-1", key + "'valueJson':1}")).isEqualTo(409);
    assertThat(lookUpDecoded(topic, "ann")).contains("\"value\":\"v\"");
    assertThat(lookUpDecoded(topic, "%22ann%22")).contains("\"value\":\"v\"");
    writeEncoded(topic, "", key + "'value':null}");
    assertThat(lookUpDecoded(topic, "ann")).contains("NOT_FOUND");
  }

  @Test
  void shouldTellANumberFromItsTextIfTheSchemaAllowsBoth() throws Exception {
    // given
    create("mixed");
    broker.post(
        "/registry/subjects/mixed-key/versions",
        JsonObject.of("schemaType", "JSON", "schema", "{}").encode());
    broker.post("/v1/topics/mixed/records", "{\"keyJson\":42,\"value\":\"v\"}");

    // then
    assertThat(lookUpDecoded("mixed", "42")).contains("\"value\":\"v\"");
    assertThat(lookUpDecoded("mixed", "%2242%22")).contains("NOT_FOUND");
  }

  @Test
  void shouldKeepARowOfTheExamplePagesWhenAnotherPartitionDeletesItsKey() throws Exception {
    Tools.requireNode();
    // when
    Process node = JavaScriptClientIT.node("src/test/resources/javascript/example-tables.mjs");

    // then
    String said = new String(node.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(node.waitFor()).as(said).isZero();
  }

  private static int register(String subject, String schema) throws Exception {
    return broker
        .post(
            "/registry/subjects/" + subject + "/versions", JsonObject.of("schema", schema).encode())
        .getInteger("id");
  }
}
