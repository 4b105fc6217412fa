package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.endpoint.Listener;
import io.millrace.schema.format.AvroChange;
import io.millrace.schema.format.SchemaPrefix;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.LogLines;
import io.millrace.testing.Seeds;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Readers that name a schema version, and writers of an earlier one, over HTTP and by URL. */
final class SchemaVersionsIT {
  private static final String OLD = "{'name':'item','type':'string'},{'name':'owner','type':'int'}";
  private static final String NEW =
      "{'name':'product','aliases':['item'],'type':'string'},{'name':'owner','type':'int','default':0},{'name':'currency','type':'string','default':'EUR'}";
  private static final String TEA = "{'product':'tea','owner':7,'currency':'EUR'}";

  private static GuardedBroker broker;

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    broker = new GuardedBroker(data);
    create("orders");
    write("orders", "a", "{'item':'tea','owner':7}");
    write("orders", "b", "{'product':'jam','owner':8,'currency':'EUR'}");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static void create(String topic) throws Exception {
    broker.post("/v1/topics/" + topic, "{\"settings\":{\"key.index.enable\":\"true\"}}");
    register(topic, record(OLD));
    register(topic, record(NEW));
  }

  private static String record(String fields) {
    return ("{'type':'record','name':'R','fields':[" + fields + "]}").replace('\'', '"');
  }

  private static int register(String topic, String schema) throws Exception {
    return broker
        .post(
            "/registry/subjects/" + topic + "-value/versions",
            JsonObject.of("schema", schema).encode())
        .getInteger("id");
  }

  private static int write(String topic, String key, String value) throws Exception {
    String record = "{'key':'%s','valueJson':%s}".formatted(key, value).replace('\'', '"');
    return broker
        .send("POST", "/v1/topics/" + topic + "/records?encode=schema", record)
        .statusCode();
  }

  private static String ticket(String limit, String text) throws Exception {
    JsonObject asked =
        JsonObject.of("topics", List.of("*"), "operations", List.of("read"), limit, text);
    return "Bearer " + broker.post("/v1/tickets", asked.encode()).getString("ticket");
  }

  /** The status and the body, or the events until the stream has caught up, in single quotes. */
  private static String get(String authorization, String path) throws Exception {
    HttpRequest.Builder request = broker.http().as(authorization).request("/v1/topics/" + path);
    request.header("Accept", path.contains("/") ? "application/json" : "text/event-stream");
    HttpResponse<Stream<String>> answer =
        Http.CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofLines());
    try (Stream<String> lines = answer.body()) {
      return answer.statusCode()
          + plain(lines.takeWhile(line -> !line.contains("\"caughtUp\"")).toList());
    }
  }

  private static String plain(List<String> json) {
    return String.join("", json).replace("\\", "").replace('"', '\'');
  }

  /** The messages of a WebSocket, which grow; it has caught up. */
  private static List<String> follow(String authorization, String path) {
    List<String> messages = new CopyOnWriteArrayList<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          private final StringBuilder message = new StringBuilder();

          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean isLast) {
            message.append(part);
            if (isLast) {
              messages.add(message.toString());
              message.setLength(0);
            }
            socket.request(1);
            return null;
          }
        };
    URI url = URI.create("ws://" + broker.address(Listener.HTTP) + "/v1/topics/" + path);
    Http.CLIENT
        .newWebSocketBuilder()
        .header("Authorization", authorization)
        .buildAsync(url, listener)
        .join();
    Await.until("its end", () -> plain(messages).matches("(?s).*'type':'(caughtUp|error)'.*"));
    return messages;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/records?",
        "/find?",
        "/keys/a?",
        "/history/a?",
        "/rows?",
        "?from=earliest&",
        "?from=table&"
      })
  void shouldReadAsAVersionOnEveryRoute(String route) throws Exception {
    // given
    String admin = broker.authorization();
    String path = "orders" + route + "schemaVersion=";

    // then
    assertThat(get(admin, path + "latest")).contains("'valueJson':" + TEA);
    assertThat(get(admin, path + "2&select=currency,product"))
        .contains("{'currency':'EUR','product':'tea'}");
    assertThat(get(admin, path + "3")).startsWith("404").contains("has no version 3");
    assertThat(get(admin, path + "0")).startsWith("400");
    if (!route.equals("/find?")) {
      assertThat(get(ticket("select", "item"), path + "2"))
          .contains("{'product':'tea'}")
          .doesNotContain("jam", "EUR", "owner");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/records?", "?from=earliest&", "?from=table&", "?from=last:5&"})
  void shouldFilterAsAVersionAfterTheTicketHasFilteredAsWritten(String route) throws Exception {
    // given
    String euros = "orders" + route + "schemaVersion=2&where=value.currency='EUR'";

    // then
    assertThat(get(broker.authorization(), euros)).contains("tea", "jam");
    assertThat(get(ticket("where", "value.currency = 'EUR'"), euros))
        .contains("jam")
        .doesNotContain("tea");
    assertThat(get(ticket("where", "value.item = 'tea'"), euros))
        .contains(TEA)
        .doesNotContain("jam");
    assertThat(get(ticket("select", "item"), euros)).startsWith("403");
    assertThat(
            get(
                ticket("select", "product"),
                "orders" + route + "schemaVersion=2&where=value.product='tea'"))
        .startsWith("200")
        .doesNotContain("'key'");
  }

  @Test
  void shouldReportWhatCannotBeResolved() throws Exception {
    // given
    String admin = broker.authorization();
    String path = "orders/records?schemaVersion=1";

    // then
    assertThat(get(admin, path))
        .contains("'schemaError':'it cannot be read as version 1: 'item' is not written");
    assertThat(get(admin, path + "&where=value.owner=8")).contains("'undecodableRecords':'1'");
    assertThat(get(admin, path + "&select=owner")).contains("'undecodableRecords':'1'");
    assertThat(plain(follow(admin, "orders?schemaVersion=9")))
        .contains("NOT_FOUND")
        .doesNotContain("subscribed");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/records?",
        "/keys/b?",
        "/history/b?",
        "/rows?",
        "?from=earliest&",
        "?from=table&"
      })
  void shouldTellAReaderOfSelectedFieldsWhatCannotBeResolved(String route) throws Exception {
    // given
    String path = "orders" + route + "schemaVersion=1";
    String error =
        "'value':'{}','schemaError':'it cannot be read as version 1: 'item' is not written";

    // then
    assertThat(get(ticket("select", "item,owner"), path))
        .contains(error)
        .doesNotContain("jam", "EUR", "valueBase64");
    assertThat(get(broker.authorization(), path + "&select=owner")).contains(error);
    assertThat(get(ticket("select", "owner"), path)).contains("{'owner':8}").doesNotContain("rror");
  }

  @Test
  void shouldNotTakeAStoredHeaderForASchemaError() throws Exception {
    // given: a record of a selection, as a forwarder of headers would write it
    broker.post("/v1/topics/forwarded", "{\"settings\":{\"key.index.enable\":\"true\"}}");
    JsonArray headers = JsonArray.of(JsonObject.of("name", "__schema_error", "value", "stored"));
    broker.post(
        "/v1/topics/forwarded/records",
        JsonObject.of("key", "k", "value", "{}", "headers", headers).encode());

    // then
    for (String route : List.of("/records?", "?from=earliest&", "?from=table&")) {
      for (String filter : List.of("", "&where=key%3D%27k%27", "&select=item")) {
        String path = "forwarded" + route + "decode=schema" + filter;
        String read = get(broker.authorization(), path);
        assertThat(read).as(path).contains("'value':'{}'").doesNotContain("schemaError");
        assertThat(read.contains("stored")).as(path).isEqualTo(!filter.contains("select"));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"decode=schema", "schemaVersion=1"})
  void shouldNotTellAReaderOfSelectedFieldsWhyAValueIsUndecodable(String form) throws Exception {
    // given
    String topic = "undecodable" + form.length();
    broker.post("/v1/topics/" + topic, "{}");
    byte[] value = SchemaPrefix.write(register(topic, record(OLD)), new byte[] {0, 2, 9, 9, 9});
    broker.post(
        "/v1/topics/" + topic + "/records",
        JsonObject.of("valueBase64", Base64.getEncoder().encodeToString(value)).encode());

    // then
    assertThat(get(ticket("select", "item"), topic + "/records?" + form))
        .contains(
            "'value':'{}','schemaError':'it cannot be decoded with the schema that it names'");
  }

  @Test
  void shouldNotFallBackToAVersionOfAnotherScale() throws Exception {
    // given
    String price =
        "{'name':'price','type':{'type':'bytes','logicalType':'decimal','precision':12,'scale':%s}}";
    broker.post("/v1/topics/prices", "{}");
    register("prices", record(price.formatted(4)));
    register("prices", record(price.formatted(2)));

    // then
    assertThat(write("prices", "a", "{'price':'12.3456'}")).isEqualTo(400);
    assertThat(write("prices", "a", "{'price':'12.34'}")).isEqualTo(200);
    assertThat(get(broker.authorization(), "prices/records?schemaVersion=1")).contains("'12.3400'");
  }

  @Test
  void shouldKeepTheVersionAndTheLimitsOfEachLiveReader() throws Exception {
    // given
    create("live");
    String admin = broker.authorization();
    List<String> latest = follow(admin, "live?schemaVersion=latest");
    List<String> first = follow(admin, "live?schemaVersion=1");
    List<String> filtered = follow(admin, "live?schemaVersion=2&where=value.product='tea'");
    List<String> asWritten = follow(admin, "live?decode=schema&where=value.product='tea'");
    List<String> limited = follow(ticket("select", "product"), "live?schemaVersion=2");
    List<String> selecting = follow(admin, "live?schemaVersion=2&select=product");

    // when
    register("live", record(NEW + ",{'name':'third','type':'int','default':3}"));
    write("live", "old", "{'item':'tea','owner':7}");
    broker.post(
        "/v1/topics/live/records",
        "{\"key\":\"last\",\"valueJson\":{\"product\":\"tea\",\"pin\":1}}");

    // then
    Stream.of(latest, first, filtered, asWritten, limited, selecting)
        .forEach(reader -> Await.until("the last record", () -> plain(reader).contains("'last'")));
    assertThat(plain(latest)).containsSubsequence("'version':2", "subscribed", TEA);
    assertThat(plain(first)).contains("{'item':'tea','owner':7}");
    assertThat(plain(filtered)).contains(TEA);
    assertThat(plain(asWritten)).doesNotContain("'old'");
    assertThat(plain(limited)).containsOnlyOnce("{'product':'tea'}").doesNotContain("'pin'");
    assertThat(plain(selecting)).containsSubsequence("{'product':'tea'}", "{'product':'tea'}");
  }

  @Test
  void shouldFallBackOnlyToAVersionThatIsLiveAndReadable() throws Exception {
    // given
    String old = "{'item':'tea','owner':7}";
    create("deleted");
    create("unreadable");
    try (LogLines log = new LogLines("io.millrace.endpoint.session.FallbackVersions")) {
      assertThat(List.of(write("deleted", "a", old), write("deleted", "a", old))).containsOnly(200);
      assertThat(log.all()).hasSize(1);
    }

    // when
    broker.send("DELETE", "/registry/subjects/deleted-value/versions/1", "");
    register("unreadable", record("{'name':'product','type':'string'}"));

    // then
    assertThat(List.of(write("deleted", "a", old), write("unreadable", "a", old)))
        .containsOnly(400);
    assertThat(get(broker.authorization(), "deleted/keys/a?schemaVersion=1")).contains(old);
  }

  @Test
  void shouldNotStoreATextAsOtherBytes() throws Exception {
    // given
    String uuid = "{'ref':'123e4567-e89b-12d3-a456-426614174000'}";
    broker.post("/v1/topics/refs", "{}");
    register("refs", record("{'name':'ref','type':'string'}"));
    register("refs", record("{'name':'ref','type':'bytes'}"));

    // when
    int ofUuid = write("refs", "a", uuid);
    int ofText = write("refs", "b", "{'ref':'order-17'}");
    broker.send("DELETE", "/registry/subjects/refs-value/versions/1", "");
    int ofBytes = write("refs", "c", "{'ref':'-_8'}");

    // then
    assertThat(List.of(ofUuid, ofText, ofBytes)).containsExactly(200, 400, 200);
    assertThat(get(broker.authorization(), "refs/records?decode=schema"))
        .contains(uuid, "{'ref':'+/8='}");
  }

  @Test
  void shouldNotStoreANumberInAnotherUnitThanItsProducers() throws Exception {
    // given
    String field = "{'name':'at','type':{'type':'long','logicalType':'timestamp-%s'}}";
    String millis = "{'at':1767225600000}";
    broker.post("/v1/topics/units", "{}");
    register("units", record(field.formatted("millis")));
    register("units", record(field.formatted("micros")));

    // when
    int ofMillis = write("units", "a", millis);
    int ofMicros = write("units", "b", "{'at':1767225600000000}");
    broker.send("DELETE", "/registry/subjects/units-value/versions/1", "");
    int afterDeletion = write("units", "c", millis);

    // then
    assertThat(List.of(ofMillis, ofMicros, afterDeletion)).containsExactly(400, 200, 200);
  }

  @Test
  void shouldGiveAUrlTheWrittenValueOrAnError() throws Exception {
    for (int seed = 0; seed < Seeds.count(20); seed++) {
      // given
      AvroChange change = new AvroChange(Seeds.random(seed).nextLong());
      String topic = "drawn" + seed;
      broker.post("/v1/topics/" + topic, "{}");
      int id = register(topic, change.before.toString());
      register(topic, change.after.toString());
      JsonArray records = new JsonArray();
      List<JsonNode> expected = new ArrayList<>();
      while (records.size() < 10) {
        byte[] value = change.value();
        records.add(
            JsonObject.of(
                "valueBase64", Base64.getEncoder().encodeToString(SchemaPrefix.write(id, value))));
        change.expected(value).ifPresent(expected::add);
      }
      broker.post("/v1/topics/" + topic + "/records", records.encode());

      // when
      List<String> messages =
          follow(broker.authorization(), topic + "?from=earliest&schemaVersion=latest");

      // then
      JsonNode read = new ObjectMapper().readTree(messages.toString());
      assertThat(read.findValues("valueJson")).as("seed %s", seed).isEqualTo(expected);
      assertThat(read.findValues("schemaError")).hasSize(records.size() - expected.size());
    }
  }
}
