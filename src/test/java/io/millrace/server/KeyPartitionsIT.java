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
  void shouldRefuseAValueOnlyIfAFullIndexMayHideItsKey(@TempDir Path data) throws Exception {
    // given
    try (GuardedBroker small = new GuardedBroker(data, "key.index.memory.bytes", "1")) {
      small.post("/v1/topics/t", "{\"partitions\":2,\"settings\":{\"key.index.enable\":\"true\"}}");
      String write = "/v1/topics/t/records";
      JsonArray many = new JsonArray();
      for (int i = 0; i < 2_000; i++) {
        many.add(JsonObject.of("key", "k" + i, "value", "v"));
      }
      small.post(write, many.encode());
      assertThat(small.send("GET", "/v1/topics/t/keys/k", "").body()).contains("KEY_INDEX_FULL");
      small.post(write, many.encode());
      JsonObject record = JsonObject.of("key", "k", "value", "v");
      int other = 1 - KeyHash.partitionFor(StandardCharsets.UTF_8.encode("k"), 2);

      // when
      small.post(write, record.copy().put("partition", other).encode());

      // then
      assertThat(small.send("POST", write, record.encode()).body())
          .contains("KEY_INDEX_FULL", "name its partition");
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
    broker.post(write, stored.putNull("value").encode());
    assertThat(broker.send("GET", read, "").statusCode()).isEqualTo(404);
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
