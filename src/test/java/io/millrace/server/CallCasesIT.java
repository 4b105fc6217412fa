package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.LatestQuery;
import io.millrace.client.ProducerRecord;
import io.millrace.client.SendCondition;
import io.millrace.client.SendOutcome;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.client.Transaction;
import io.millrace.endpoint.Listener;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.BrokerSettings;
import io.millrace.record.RecordHeader;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * One table of calls, run over HTTP and with both clients: each is obeyed or refused by name, and
 * the same client works afterwards.
 *
 * <p>A case has a {@code call} with its {@code records}, {@code key}, {@code topic} and {@code
 * options}, and one outcome: {@code refused} with a word of the message, a {@code conflict}, the
 * {@code first} value that is read, or the value that the key k has {@code then}. {@code inJava} is
 * false for a call that would not compile.
 */
@Timeout(60)
class CallCasesIT {
  private static final Path CASES = Path.of("src/test/resources/calls/cases.json");

  private static Server server;
  private static BlockingProducer producer;
  private static BlockingConsumer consumer;

  /** The producer for calls that wait for a missing topic or partition until max.block.ms. */
  private static BlockingProducer impatient;

  /** A way to make a call; it returns the first value that it has read, and throws a refusal. */
  private interface Caller {
    String call(JsonObject one) throws Exception;
  }

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    server =
        Server.open(
            BrokerSettings.of(
                SettingPairs.ofBroker(data, "transaction.state.log.num.partitions", "1")));
    for (String topic : List.of("written", "given")) {
      request(
          "POST",
          "topics/" + topic,
          "{\"partitions\":1,\"settings\":{\"key.index.enable\":\"true\"}}");
    }
    int number = 0;
    for (String key : List.of("a", "b", "c")) {
      request(
          "POST",
          "topics/given/records",
          JsonObject.of("key", key, "valueJson", JsonObject.of("n", ++number, "m", 0)).encode());
    }
    String address = "127.0.0.1:" + server.port(Listener.TCP);
    producer = BlockingProducer.open(Map.of("bootstrap.servers", address));
    impatient = BlockingProducer.open(Map.of("bootstrap.servers", address, "max.block.ms", "1000"));
    // A lookup waits for the connection, which may take longer than max.block.ms.
    assertThat(impatient.latest("given", "a")).isPresent();
    consumer = BlockingConsumer.open(Map.of("bootstrap.servers", address));
  }

  @AfterAll
  static void stop() {
    consumer.close();
    producer.close();
    impatient.close();
    server.close();
  }

  static Stream<JsonObject> cases() throws IOException {
    return objects(new JsonArray(Files.readString(CASES)));
  }

  static Stream<JsonObject> casesInJava() throws IOException {
    return cases().filter(one -> one.getBoolean("inJava", true));
  }

  private static Stream<JsonObject> objects(JsonArray array) {
    return array == null ? Stream.empty() : array.stream().map(JsonObject.class::cast);
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("cases")
  void shouldHoldOverHttp(JsonObject one) throws Exception {
    check(one, CallCasesIT::overHttp);
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("casesInJava")
  void shouldHoldInJava(JsonObject one) throws Exception {
    check(one, CallCasesIT::inJava);
  }

  @Test
  void shouldSendFromJavaScriptInOneRoundTrip() throws Exception {
    Tools.requireNode();
    JavaScriptClientIT.run("src/test/resources/javascript/sends.mjs", url());
  }

  @Test
  void shouldHoldInJavaScript() throws Exception {
    Tools.requireNode();
    Process node =
        JavaScriptClientIT.node("src/test/resources/javascript/cases.mjs", url(), CASES.toString());
    try {
      int status = node.waitFor();
      assertThat(status)
          .as(new String(node.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .isZero();
    } finally {
      node.destroyForcibly();
    }
  }

  private static void check(JsonObject one, Caller caller) throws Exception {
    // given
    String name = one.getString("call") + ", " + one.getString("name");
    caller.call(
        JsonObject.of(
            "call", "send", "records", JsonArray.of(JsonObject.of("key", "k", "value", "old"))));

    // then
    if (one.containsKey("refused") || one.containsKey("conflict")) {
      assertThatThrownBy(() -> caller.call(one), name)
          .isInstanceOf(StreamException.class)
          .extracting(cause -> ((StreamException) cause).code() + ": " + cause.getMessage())
          .asString()
          .doesNotContain("UNKNOWN_SERVER_ERROR")
          .containsIgnoringCase(one.getString("refused", "APPEND_CONDITION_FAILED"));
    } else {
      assertThat(caller.call(one)).as(name).isEqualTo(one.getString("first"));
    }
    assertThat(caller.call(JsonObject.of("call", "latest", "topic", "written", "key", "k")))
        .as(name)
        .isEqualTo(one.getString("then", "old"));
  }

  private static String topic(JsonObject one) {
    return one.getString("topic", one.containsKey("records") ? "written" : "given");
  }

  private static String url() {
    return "http://127.0.0.1:" + server.port(Listener.HTTP);
  }

  private static String overHttp(JsonObject one) throws Exception {
    StringBuilder query = new StringBuilder("?nocache=1");
    one.getJsonObject("options", JsonObject.of())
        .forEach(
            option ->
                query.append(
                    "&"
                        + option.getKey()
                        + "="
                        + URLEncoder.encode(option.getValue().toString(), StandardCharsets.UTF_8)));
    String path = "topics/" + topic(one);
    JsonArray records = one.getJsonArray("records");
    // Only toBuffer writes a lone surrogate as an escape.
    JsonObject answer =
        switch (one.getString("call")) {
          case "send" -> request("POST", path + "/records" + query, records.toBuffer().toString());
          case "transaction" ->
              request(
                  "POST",
                  "transactions" + query,
                  JsonObject.of(
                          "topics",
                          JsonArray.of(JsonObject.of("topic", topic(one), "records", records)))
                      .toBuffer()
                      .toString());
          case "read" ->
              request("GET", path + "/records" + query, "")
                  .getJsonArray("records")
                  .getJsonObject(0);
          case "latest" -> request("GET", path + "/keys/" + one.getString("key") + query, "");
          default -> throw new AssertionError(one);
        };
    return answer.getString("value");
  }

  private static JsonObject request(String method, String path, String json) throws Exception {
    JsonObject answer =
        new JsonObject(
            Http.at(server.port(Listener.HTTP)).send(method, "/v1/" + path, json).body());
    JsonObject error = answer.getJsonObject("error");
    if (error != null && !error.getString("message").startsWith("the key is not in")) {
      throw new StreamException(ErrorCode.of(error.getInteger("code")), error.getString("message"));
    }
    return answer;
  }

  private static String inJava(JsonObject one) throws Exception {
    JsonObject options = one.getJsonObject("options", JsonObject.of());
    List<ProducerRecord> records =
        objects(one.getJsonArray("records")).map(json -> record(topic(one), json)).toList();
    Optional<ConsumerRecord> read = Optional.empty();
    boolean awaitsPartition =
        one.getString("call").equals("transaction") && "partition".equals(one.getString("refused"));
    BlockingProducer writer =
        awaitsPartition || topic(one).equals("missing") ? impatient : producer;
    switch (one.getString("call")) {
      case "send" -> send(writer, records, options);
      case "transaction" -> writer.sendTransaction(Transaction.of(records));
      case "read" -> {
        consumer.subscribe(
            Subscription.topics(topic(one))
                .from(StartPosition.earliest())
                .where(options.getString("where"))
                .select(options.getString("select")));
        read = consumer.poll(Duration.ofSeconds(30)).stream().findFirst();
      }
      case "latest" ->
          read =
              writer.latest(
                  LatestQuery.of(topic(one), one.getString("key"))
                      .select(options.getString("select"))
                      .withPartition(
                          options.getInteger("partition", ProducerRecord.ANY_PARTITION)));
      default -> throw new AssertionError(one);
    }
    return read.map(record -> StandardCharsets.UTF_8.decode(record.value()).toString())
        .orElse(null);
  }

  private static void send(
      BlockingProducer writer, List<ProducerRecord> records, JsonObject options) throws Exception {
    if (options.isEmpty()) {
      records.forEach(record -> writer.reactive().send(record).await());
      return;
    }
    SendCondition condition =
        options.containsKey("ifKeyOffset")
            ? SendCondition.keyOffset(options.getLong("ifKeyOffset"))
            : SendCondition.endOffset(options.getLong("ifEndOffset"));
    if (writer.sendIf(condition, records) instanceof SendOutcome.Conflict) {
      throw new StreamException(ErrorCode.APPEND_CONDITION_FAILED);
    }
  }

  private static ProducerRecord record(String topic, JsonObject json) {
    ProducerRecord text =
        ProducerRecord.ofText(topic, json.getString("key"), json.getString("value"));
    return new ProducerRecord(
        topic,
        json.getInteger("partition", ProducerRecord.ANY_PARTITION),
        json.getLong("timestampMs", ProducerRecord.NOW),
        text.key(),
        json.containsKey("valueBase64")
            ? ByteBuffer.wrap(json.getBinary("valueBase64"))
            : text.value(),
        objects(json.getJsonArray("headers"))
            .map(header -> RecordHeader.ofText(header.getString("name"), header.getString("value")))
            .toList());
  }
}
