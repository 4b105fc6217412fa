package io.millrace.endpoint.http;

import static io.millrace.input.GzipTest.gzip;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.millrace.access.login.TestIssuer;
import io.millrace.bus.MemoryBudget;
import io.millrace.diagnosis.Refusals;
import io.millrace.model.ErrorCode;
import io.millrace.model.config.BrokerSettings;
import io.millrace.server.Server;
import io.millrace.testing.Await;
import io.millrace.testing.BrowserPage;
import io.millrace.testing.FreePorts;
import io.millrace.testing.Http;
import io.millrace.testing.LogLines;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Shippers and pages that post events to a broker which demands authentication. */
class EventRoutesIT {
  private static final String NDJSON = "application/x-ndjson";
  private static final String TEXT = "text/plain;charset=UTF-8";
  private static final String SHOP = "https://shop.example.org";
  private static final int PORT = FreePorts.next();
  private static final Http ANONYMOUS = Http.at(PORT);

  /** A string is sent at once, and a JSON Blob after a preflight. */
  private static final String SHOP_PAGE =
      """
      <script>
        const url = 'http://127.0.0.1:%s/v1/topics/logs/events?key=ann';
        const body = (as) => '%s\\n' + JSON.stringify({ as });
        addEventListener('pagehide', () => {
          navigator.sendBeacon(url, body('<b>text'));
          navigator.sendBeacon(url, new Blob([body('<b>blob')], { type: 'application/json' }));
        });
        onload = () => (window.isReady = true);
      </script>
      """;

  @TempDir private static Path folder;
  private static Server server;
  private static Http admin;
  private static int topics;

  @BeforeAll
  static void start() throws IOException {
    server =
        Server.open(
            BrokerSettings.of(
                SettingPairs.ofBroker(
                    folder.resolve("data"),
                    "http.port",
                    "" + PORT,
                    "message.id.max.per.subject",
                    "1",
                    "kafka.port",
                    "-1",
                    "http.allowed.origins",
                    SHOP,
                    "security.mode",
                    "enforce")));
    String password =
        Files.readString(folder.resolve("data/admin.properties"))
            .replaceAll("(?s).*password=\"(.*?)\".*", "$1");
    admin = ANONYMOUS.as("Basic " + Base64.getEncoder().encodeToString(utf8("admin:" + password)));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String json(String singleQuoted) {
    return singleQuoted.replace('\'', '"');
  }

  private static String topic(String settings) throws IOException {
    String name = "events-" + topics++;
    admin.post("/v1/topics/" + name, json("{'settings':{" + settings + "}}"));
    return name;
  }

  private static HttpRequest.Builder post(
      Http client, String topic, String query, String type, byte[] body) {
    return client
        .request("/v1/topics/" + topic + "/events" + query)
        .header("Content-Type", type)
        .POST(BodyPublishers.ofByteArray(body));
  }

  private static List<String> stored(String topic) throws IOException {
    return Http.objects(admin.get("/v1/topics/" + topic + "/records"), "records").stream()
        .map(record -> record.getString("key") + "=" + record.getString("value"))
        .toList();
  }

  private static String ticket(String topic, String more) throws IOException {
    String wish = "{'topics':['%s'],'operations':['write']%s}".formatted(topic, more);
    return admin.post("/v1/tickets", json(wish)).getString("ticket");
  }

  private static void assertAnswer(HttpRequest.Builder request, int status, String message)
      throws IOException {
    HttpResponse<String> answer = Http.send(request);
    assertThat(answer.body()).contains(message);
    assertThat(answer.statusCode()).isEqualTo(status);
  }

  private static void assertAccepted(HttpRequest.Builder request) throws IOException {
    assertAnswer(request, 200, "results");
  }

  @Test
  void shouldDivideADefaultBatchOfTheOpenTelemetryCollector() throws IOException {
    // given
    String topic = topic("");
    String item = "{'body':{'stringValue':'" + "x".repeat(300) + "'}}";
    String body =
        json(
            "{'resourceLogs':[{'scopeLogs':[{'logRecords':[%s]}]}]}"
                .formatted(String.join(",", Collections.nCopies(8_192, item))));

    // when
    HttpResponse<String> answer = Http.send(post(admin, topic, "", "application/json", gzip(body)));

    // then
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    assertThat(
            Http.objects(new JsonObject(answer.body()), "results").stream()
                .mapToInt(range -> range.getInteger("count"))
                .sum())
        .isEqualTo(3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "application/json | | [%s, %s]",
        "application/cloudevents-batch+json | | [%s,%s]",
        "application/json | | %s~%s",
        "application/x-ndjson | | %s~%s~",
        "text/plain | | %s~%s",
        "text/plain | &format=json | [%s,%s]"
      })
  void shouldStoreEventsWithTheirBytesPlainOrCompressed(String type, String query, String layout)
      throws IOException {
    // given
    String topic = topic("");
    String first = json("{'user': {'id':'ann'}, 'sum':1.50}");
    String second = json("{'user':{'id':7},'city':'Zürich'}");
    String body = layout.replace('~', '\n').formatted(first, second);
    String keyed = "?keyField=user.id" + (query == null ? "" : query);

    // when
    assertAccepted(post(admin, topic, keyed, type, utf8(body)));
    assertAccepted(post(admin, topic, keyed, type, gzip(body)).header("Content-Encoding", "gzip"));
    assertAccepted(post(admin, topic, keyed, type, gzip(body.substring(0, 9), body.substring(9))));
    assertAccepted(post(admin, topic, keyed, type, new byte[0]));

    // then
    List<String> once = List.of("ann=" + first, "7=" + second);
    assertThat(stored(topic))
        .isEqualTo(Collections.nCopies(3, once).stream().flatMap(List::stream).toList());
  }

  @Test
  void shouldNameABadLineAndStoreNothing() throws IOException {
    // given
    String topic = topic("'cleanup.policy':'compact','max.message.bytes':'2000'");
    String good = json("{'id':1}\n\n");
    String large = json("{'id':'" + "x".repeat(2_000) + "'}");

    // when
    assertAnswer(
        post(admin, topic, "?keyField=id", NDJSON, utf8(good + "{")), 400, "line 3 is not JSON");
    assertAnswer(
        post(admin, topic, "?keyField=id", NDJSON, utf8(good + large)), 413, "line 3 needs");
    assertAnswer(
        post(admin, topic, "?keyField=id", NDJSON, utf8(good + json("{'id':null}"))),
        400,
        "line 3 has no key");
    assertAnswer(post(admin, topic, "?key_field=id", NDJSON, utf8(good)), 400, "keyField");
    assertAnswer(post(admin, topic, "", "application/xml", utf8(good)), 415, NDJSON);
    assertAnswer(
        post(admin, topic, "", TEXT, utf8(good)).header("Content-Encoding", "br"), 415, "gzip");
    assertAnswer(
        post(admin, topic, "", TEXT, utf8(good)).header("Content-Encoding", "gzip"),
        400,
        "not valid gzip");
    assertAnswer(post(admin, topic, "", TEXT, utf8("PAR1\25\0")), 415, "Parquet");

    // then
    assertThat(stored(topic)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "'', 1, 413, line 1 needs",
    "?keyField=id, 1, 400, line 1 is not JSON",
    "'', 17, 413, http.events.max.bytes"
  })
  void shouldReportARefusedBatch(String query, int mebibytes, int status, String cause)
      throws IOException {
    // given
    String topic = topic("");
    try (LogLines log = new LogLines(Refusals.class)) {
      // when
      assertAnswer(
          post(admin, topic, query, TEXT, gzip("x".repeat(mebibytes << 20))), status, cause);

      // then
      assertThat(log.all()).anySatisfy(line -> assertThat(line).contains(topic, cause));
      assertThat(admin.why("topic " + topic).encode()).contains("rejects records", cause);
    }
  }

  @Test
  void shouldStoreTheOtherEventsAndCountTheSkippedOnes() throws IOException {
    // given
    String topic = topic("'cleanup.policy':'compact','max.message.bytes':'2000'");
    String query = "?keyField=id&onInvalid=skip";
    String body =
        json("{'id':1}\n{\n{}\n{'id':null}\n{'id':'%s'}\n{'id':2}").formatted("x".repeat(2_000));

    // when
    assertAnswer(
        post(admin, topic, query, NDJSON, utf8("{\n".repeat(10_001) + body)),
        400,
        "more than 10000 invalid");
    assertAnswer(post(admin, topic, query, "application/json", utf8(body)), 400, "not JSON");
    assertAnswer(post(admin, topic, "?onInvalid=drop", NDJSON, utf8(body)), 400, "fail or skip");
    assertAnswer(post(admin, topic, "?onInvalid=skip", TEXT, utf8("a")), 200, json("'rejected':1"));
    assertAnswer(
        post(admin, topic, query, NDJSON, utf8(body)),
        200,
        json("'rejected':4,'rejectedReason':'line 2 is not JSON"));

    // then
    assertThat(stored(topic)).containsExactly(json("1={'id':1}"), json("2={'id':2}"));
    assertThat(admin.why("topic " + topic).encode()).contains("Skipped 4 of");
  }

  @Test
  void shouldSkipEventsThatTheSchemaRejectsButNoneThatTheTicketForbids() throws IOException {
    // given
    String topic = topic("");
    String schema = json("{'type':'record','name':'V','fields':[{'name':'id','type':'int'}]}");
    admin.post("/registry/subjects/" + topic + "-value/versions", JsonObject.of("schema", schema));
    Http page = ANONYMOUS.as("Bearer " + ticket(topic, ",'writeKeyPrefixes':['1']"));
    String query = "?keyField=id&onInvalid=skip";
    byte[] body = utf8(json("{'id':1}\n{'id':'x'}\n{'id':2}"));

    // when
    assertAnswer(post(page, topic, query, NDJSON, body), 403, "line 2");
    assertAnswer(
        post(admin, topic, query + "&encode=schema", NDJSON, body),
        200,
        json("'rejected':1,'rejectedReason':'line 2: "));

    // then
    assertThat(stored(topic)).map(record -> record.charAt(0)).containsExactly('1', '2');
  }

  @Test
  void shouldCountDecompressedBytesForTheSizeLimitAndTheQuota() throws IOException {
    // given
    String topic = topic("");
    String mebibyte = ("x".repeat(1_023) + "\n").repeat(1_024);
    Http limited =
        ANONYMOUS.as("Bearer " + ticket(topic, ",'subject':'ann','producerByteRate':50000"));

    // when // then
    assertAccepted(post(admin, topic, "", TEXT, gzip(mebibyte.repeat(8))));
    assertAnswer(
        post(admin, topic, "", TEXT, gzip(mebibyte.repeat(16), "x")), 413, "after decompression");
    assertAccepted(post(limited, topic, "", TEXT, gzip(mebibyte)));
    assertAnswer(post(limited, topic, "", TEXT, utf8("x")), 429, "QUOTA_EXCEEDED");
    assertAnswer(
        post(limited, topic, "", TEXT, utf8("x")).header("Accept", "text/event-stream"),
        429,
        "QUOTA_EXCEEDED");
    assertThat(admin.partition(topic).get("endOffset").asInt()).isEqualTo(9 * 1_024);
  }

  @Test
  void shouldStoreARetryOnceEvenIfItIsCompressed() throws IOException {
    // given
    String topic = topic("'message.id.window.ms':'300000'");
    assertAccepted(post(admin, topic, "", TEXT, utf8("a\nb")).header("Idempotency-Key", "17"));

    // when
    assertAnswer(
        post(admin, topic, "", TEXT, gzip("a\nb")).header("Idempotency-Key", "17"),
        200,
        json("'duplicate':true"));

    // then
    assertThat(stored(topic)).containsExactly("null=a", "null=b");
  }

  @Test
  void shouldKeepDecompressedBodiesWithinTheRequestMemory() throws IOException {
    try (HttpFixture node = HttpFixture.ready()) {
      // given
      Http client = Http.at(node.port());
      client.post("/v1/topics/t", "{}");
      HttpRequest.Builder large =
          post(client, "t", "", TEXT, gzip(("x".repeat(999) + "\n").repeat(4_000)));
      MemoryBudget memory = node.bodies.memory();
      MemoryBudget.Reservation others = memory.reserve(memory.limitBytes() - 1_000_000, () -> {});

      // when // then
      assertAnswer(large, 429, "request.memory.bytes");
      others.release();
      assertAccepted(large);
      Await.until(
          () -> {
            Await.require(memory.reservedBytes() == 0, "memory is still reserved");
            return true;
          });
    }
  }

  @Test
  void shouldStoreABeaconWithoutAuthenticationAndNeverItsTicket() throws IOException {
    try (HttpFixture node = HttpFixture.ready()) {
      // given
      Http client = Http.at(node.port());
      client.post("/v1/topics/t", "{}");

      // when
      for (String body : List.of("eyJ is a line", ticket(topic(""), "") + "\nsecond")) {
        assertAccepted(
            post(client, "t", "", TEXT, utf8(body)).header("Origin", "http://localhost"));
      }

      // then
      assertThat(client.tree("/v1/topics/t/records").findValuesAsText("value"))
          .containsExactly("eyJ is a line", "second");
    }
  }

  @Test
  void shouldEncodeEventsWithTheTopicsSchema() throws IOException {
    // given
    String topic = topic("");
    String schema = json("{'type':'record','name':'View','fields':[{'name':'ms','type':'int'}]}");
    admin.post("/registry/subjects/" + topic + "-value/versions", JsonObject.of("schema", schema));
    String good = json("{'ms':5}\n\n");

    // when
    assertAnswer(
        post(admin, topic, "?encode=schema", NDJSON, gzip(good + json("{'ms':'x'}"))),
        400,
        "line 3: ");
    assertAccepted(post(admin, topic, "?encode=schema", NDJSON, gzip(good)));

    // then
    assertThat(admin.tree("/v1/topics/" + topic + "/records?decode=schema").get("records"))
        .singleElement()
        .asString()
        .contains("schemaId", "ms");
  }

  @Test
  void shouldAuthorizeABeaconOnlyByItsTicket() throws IOException {
    // given
    String topic = topic("");
    String ticket = ticket(topic, ",'writeKeyPrefixes':['ann']") + "\n";
    String ann = "?key=ann";

    // when: the browser adds its cached password to each
    assertAnswer(
        post(admin, topic, ann, TEXT, utf8("a")).header("Origin", SHOP), 401, "first line");
    assertAnswer(
        post(admin, topic, "/" + ann, TEXT, utf8("b")).header("Origin", SHOP), 401, "first line");
    assertAnswer(
        post(admin, topic, ann, TEXT, utf8("c")).header("Sec-Fetch-Site", "cross-site"),
        401,
        "first line");
    assertAnswer(
        post(admin, topic, "?key=bob", TEXT, utf8(ticket + "d")).header("Origin", SHOP),
        403,
        "line 1");
    assertAnswer(
        post(admin, topic, ann, TEXT, utf8(ticket.strip() + "x\ne")).header("Origin", SHOP),
        401,
        "AUTHENTICATION_FAILED");
    assertAnswer(
        post(admin, topic, ann, TEXT, utf8(ticket + "f"))
            .header("Origin", "https://other.example.org"),
        403,
        "ORIGIN_NOT_ALLOWED");
    assertAnswer(
        post(admin, topic, ann, TEXT, utf8(ticket + "g".repeat(70_000))).header("Origin", SHOP),
        413,
        "handshake.max.bytes");
    assertAnswer(post(ANONYMOUS, topic, ann, TEXT, utf8("h")), 401, "AUTHENTICATION_FAILED");
    assertAccepted(post(admin, topic, ann, TEXT, utf8(ticket + "beacon")).header("Origin", SHOP));
    assertAccepted(
        post(ANONYMOUS.as("Bearer " + ticket.strip()), topic, ann, TEXT, utf8("fetch"))
            .header("Origin", SHOP));
    assertAccepted(post(admin, topic, ann, TEXT, utf8("node")).header("Sec-Fetch-Mode", "cors"));

    // then
    assertThat(stored(topic)).containsExactly("ann=beacon", "ann=fetch", "ann=node");
  }

  @Test
  void shouldAllowTextAndCredentialsOnNoOtherRoute() throws IOException {
    // given
    HttpRequest.Builder records =
        admin
            .request("/v1/topics/" + topic("") + "/records")
            .headers("Content-Type", TEXT, "Origin", SHOP)
            .POST(BodyPublishers.ofString("{}"));

    // when
    HttpResponse<String> answer = Http.send(records);

    // then
    assertThat(answer.statusCode()).isEqualTo(415);
    assertThat(answer.headers().firstValue("Access-Control-Allow-Credentials")).isEmpty();
  }

  @Test
  void shouldStoreBeaconsOfAClosingPageAndShowThemInTheGuidesTail(@TempDir Path profile)
      throws Exception {
    // given: pages of another origin than the broker's
    Tools.require(BrowserPage.CHROMIUM);
    admin.post("/v1/topics/logs", "{}");
    String reading =
        admin
            .post("/v1/tickets", json("{'topics':['logs'],'operations':['read']}"))
            .getString("ticket");
    HttpServer site =
        serve(
            Map.of(
                "/tail",
                Files.readString(Path.of("docs/examples/collecting/tail.html"))
                    .replace(":8080", ":" + PORT),
                "/shop",
                SHOP_PAGE.formatted(PORT, ticket("logs", ""))));
    try (BrowserPage page = BrowserPage.open(profile)) {
      String tail = "http://localhost:%s/tail#%s".formatted(site.getAddress().getPort(), reading);
      page.send("Page.navigate", JsonObject.of("url", tail));
      page.awaitText("Live");
      page.send(
          "Runtime.evaluate",
          JsonObject.of("expression", "window.shop = open('/shop'); 0", "userGesture", true));
      page.await("shop.isReady");
      assertThat(stored("logs")).isEmpty();

      // when
      page.eval("shop.close()");

      // then
      page.awaitText("<b>text");
      page.awaitText("<b>blob");
      assertThat(stored("logs"))
          .containsExactlyInAnyOrder(json("ann={'as':'<b>text'}"), json("ann={'as':'<b>blob'}"));
    } finally {
      site.stop(0);
    }
  }

  @Test
  void shouldAskAShipperToRetryWhileTheDiskIsFull() throws IOException {
    try (HttpFixture node = HttpFixture.ready()) {
      // given
      Http client = Http.at(node.port());
      client.post("/v1/topics/t", "{}");
      node.partitions.failWith(ErrorCode.DISK_FULL);

      // when
      HttpResponse<String> answer = Http.send(post(client, "t", "", TEXT, utf8("a")));

      // then
      assertThat(answer.statusCode()).isEqualTo(503);
      assertThat(answer.body()).contains("DISK_FULL");
      assertThat(answer.headers().firstValue("Retry-After")).contains("10");
    }
  }

  @Test
  void shouldLetTheTicketDecideIfTheOriginIsWithheld() throws IOException {
    // given
    String topic = topic("");
    String ticket = ticket(topic, "");
    Http bearer = ANONYMOUS.as("Bearer " + ticket);

    // when
    assertAccepted(post(ANONYMOUS, topic, "", TEXT, utf8(ticket + "\na")).header("Origin", "null"));
    assertAccepted(post(bearer, topic, "", TEXT, utf8("b")).header("Origin", "null"));
    assertAnswer(
        post(admin, topic, "", TEXT, utf8("c")).header("Origin", "null"),
        403,
        "ORIGIN_NOT_ALLOWED");
    assertAnswer(
        post(admin, topic, "", TEXT, utf8(ticket + "x\nd")).header("Origin", "null"),
        401,
        "AUTHENTICATION_FAILED");
    assertAnswer(admin.request("/v1/topics").header("Origin", "null"), 403, "ORIGIN_NOT_ALLOWED");

    // then
    assertThat(stored(topic)).containsExactly("null=a", "null=b");
  }

  @Test
  void shouldNotLetATokenThatAProxyMayHaveAddedReplaceTheOrigin(@TempDir Path keys)
      throws IOException {
    TestIssuer issuer = new TestIssuer("k");
    try (HttpFixture node = HttpFixture.ready(issuer.settings(keys))) {
      // given
      String token = issuer.token("ann", 600_000);
      Http proxy = Http.at(node.port()).as("Bearer " + token);
      Await.until(() -> proxy.post("/v1/topics/t", "{}"));

      // when
      assertAnswer(
          post(proxy, "t", "", TEXT, utf8("foreign")).header("Origin", "null"),
          403,
          "ORIGIN_NOT_ALLOWED");
      assertAccepted(post(proxy, "t", "", TEXT, utf8(token + "\nown")).header("Origin", "null"));
      assertAccepted(
          post(proxy, "t", "", TEXT, utf8("named")).header("Origin", "http://localhost"));

      // then
      assertThat(proxy.tree("/v1/topics/t/records").findValuesAsText("value"))
          .containsExactly("own", "named");
    }
  }

  @Test
  void shouldRefuseAWithheldOriginWhereTicketsAreNotChecked() throws IOException {
    try (HttpFixture node = HttpFixture.ready()) {
      // given
      Http client = Http.at(node.port());
      client.post("/v1/topics/t", "{}");

      // when // then
      for (Http page : List.of(client, client.as("Bearer eyJ.a.b"))) {
        assertAnswer(
            post(page, "t", "", TEXT, utf8("eyJ.a.b\na")).header("Origin", "null"),
            403,
            "ORIGIN_NOT_ALLOWED");
      }
    }
  }

  @Test
  void shouldTakeADefaultBatchOfVector() throws IOException {
    // given
    String topic = topic("");
    byte[] batch = utf8(("x".repeat(99) + "\n").repeat(100_000));

    // when
    assertAccepted(post(admin, topic, "", TEXT, batch));
    assertAnswer(post(admin, topic, "", TEXT, utf8("x\n".repeat(262_145))), 413, "262144 events");

    // then
    assertThat(admin.partition(topic).get("endOffset").asInt()).isEqualTo(100_000);
  }

  private static Http limited(String topic, String subject) throws IOException {
    return ANONYMOUS.as(
        "Bearer " + ticket(topic, ",'subject':'" + subject + "','producerByteRate':10000"));
  }

  @Test
  void shouldCountTheKeyAndTheSubjectOfEachEvent() throws IOException {
    // given
    String topic = topic("'ticket.subject.header':'from'");
    String longKey = "?key=" + "k".repeat(3_000);
    byte[] lines = utf8("1\n".repeat(4_000));
    Http keyed = limited(topic, "keyed");
    Http stamped = limited(topic, "s".repeat(120));

    // when
    assertAnswer(post(admin, topic, longKey, TEXT, utf8("1\n".repeat(6_000))), 413, "with the key");
    assertAccepted(post(keyed, topic, "?key=short", TEXT, utf8("1\n".repeat(100))));
    assertAccepted(post(keyed, topic, longKey, TEXT, utf8("1\n".repeat(500))));
    assertAccepted(post(stamped, topic, "", TEXT, lines));

    // then
    assertAnswer(post(keyed, topic, "", TEXT, utf8("1")), 429, "QUOTA_EXCEEDED");
    assertAnswer(post(stamped, topic, "", TEXT, utf8("1")), 429, "QUOTA_EXCEEDED");
  }

  @ParameterizedTest
  @CsvSource({"'', 1, 0, 200", "{, 1, 0, 400", "{}, 1, 0, 400", "'', 1, 1, 400", "'', 17, 0, 413"})
  void shouldChargeABodyThatStoresNothing(String lastLine, int mebibytes, int cutBytes, int status)
      throws IOException {
    // given
    String topic = topic("'cleanup.policy':'compact'");
    Http sender = limited(topic, topic);
    byte[] body = gzip("\n".repeat(mebibytes << 20) + lastLine);

    // when
    assertAnswer(
        post(sender, topic, "", NDJSON, Arrays.copyOf(body, body.length - cutBytes)), status, "{");

    // then
    assertAnswer(post(sender, topic, "", NDJSON, body), 429, "QUOTA_EXCEEDED");
  }

  @Test
  void shouldLimitTheMessageIdsOfEachSubject() throws IOException {
    // given
    String topic = topic("'message.id.window.ms':'3600000'");
    Http busy = limited(topic, "busy");

    // when
    assertAccepted(post(busy, topic, "", TEXT, utf8("a")).header("Idempotency-Key", "1"));

    // then
    assertAnswer(
        post(busy, topic, "", TEXT, utf8("b")).header("Idempotency-Key", "2"),
        429,
        "message.id.max.per.subject");
    assertAccepted(
        post(limited(topic, "quiet"), topic, "", TEXT, utf8("c")).header("Idempotency-Key", "2"));
  }

  private static HttpServer serve(Map<String, String> pages) throws IOException {
    HttpServer site =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    pages.forEach(
        (path, html) ->
            site.createContext(
                path,
                exchange -> {
                  exchange.getResponseHeaders().add("Content-Type", "text/html");
                  exchange.sendResponseHeaders(200, 0);
                  exchange.getResponseBody().write(utf8(html));
                  exchange.close();
                }));
    site.start();
    return site;
  }
}
