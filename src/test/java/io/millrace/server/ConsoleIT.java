package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.endpoint.Listener;
import io.millrace.model.access.ScramVerifier;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.BrowserPage;
import io.millrace.testing.SettingPairs;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The console in a real browser, on a broker whose users have to log in. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleIT {
  private static final HttpClient CLIENT = HttpClient.newHttpClient();
  private static final int WIDE = 1280;
  private static final int PHONE = 390;

  /** The pages by their addresses, and a text that each shows when it is complete. */
  private static final List<List<String>> PAGES =
      List.of(
          List.of("#/", "Groups furthest behind"),
          List.of("#/topics", "orders.v2"),
          List.of("#/topics/flights", "All that come"),
          List.of("#/topics/flights/records?from=earliest&open=0:0", "Write one like it"),
          List.of("#/topics/flights/partitions", "Every replica is in sync"),
          List.of("#/topics/flights/groups", "delays"),
          List.of("#/topics/flights/settings", "retention.ms"),
          List.of("#/groups", "delays"),
          List.of("#/groups/delays", "Move its positions"),
          List.of("#/groups/delays/members", "No member is there"),
          List.of("#/nodes", "It is ready"),
          List.of("#/why?about=group+delays", "What to do"),
          List.of("#/transactions", "Transactions"),
          List.of("#/schemas", "No schema yet"),
          List.of("#/users", "Create a user"),
          List.of("#/config", "topic.defaults.retention.ms"),
          List.of("#/nowhere", "There is no such page"));

  @TempDir private static Path data;
  @TempDir private static Path profile;
  private static Server server;
  private static String authorization;
  private static BrowserPage page;

  @BeforeAll
  static void logIn() throws Exception {
    assumeTrue(Files.isExecutable(BrowserPage.CHROMIUM), "there is no " + BrowserPage.CHROMIUM);
    start("0");

    String password =
        login().getProperty("sasl.jaas.config").replaceAll(".*password=\"(.*?)\".*", "$1");
    authorization =
        "Basic "
            + Base64.getEncoder()
                .encodeToString(("admin:" + password).getBytes(StandardCharsets.UTF_8));
    post("/v1/topics/flights", "{\"partitions\":2}");
    post("/v1/topics/orders.v2", "{\"partitions\":6}");
    post(
        "/v1/topics/flights/records",
        """
        [{"partition":0,"key":"MR1","value":"{\\"gate\\":1.0}",
          "headers":[{"name":"traceparent","value":"00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"}]}]\
        """);
    post("/v1/groups/delays/positions", "{\"topic\":\"flights\",\"to\":\"earliest\"}");

    page = BrowserPage.open(profile);
    page.look(WIDE, false);
    page.send("Page.navigate", new JsonObject().put("url", uri("/").toString()));
    var unused = page.await("document.activeElement.id === 'user'");
    page.type("admin");
    page.press("Tab");
    page.type(password);
    page.press("Enter");
    page.awaitText("Every partition is served");
    // The browser tells of each 401.
    unused = page.errors();
  }

  @AfterAll
  static void stop() {
    if (page != null) {
      page.close();
    }
    if (server != null) {
      server.close();
    }
  }

  private static void start(String httpPort) {
    server =
        Server.open(
            BrokerSettings.of(
                SettingPairs.ofBroker(
                    data,
                    "security.mode",
                    "enforce",
                    "http.port",
                    httpPort,
                    "console.trace.url",
                    "https://traces.example.org/trace/{traceId}")));
  }

  private static Properties login() throws IOException {
    Properties login = new Properties();
    try (Reader file = Files.newBufferedReader(data.resolve("admin.properties"))) {
      login.load(file);
    }
    return login;
  }

  private static URI uri(String path) {
    return URI.create("http://127.0.0.1:" + server.port(Listener.HTTP) + path);
  }

  private static void post(String path, String json) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(uri(path))
            .header("Authorization", authorization)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(json))
            .build();
    HttpResponse<String> answer = CLIENT.send(request, BodyHandlers.ofString());
    assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 201);
  }

  private static void visit(String address) {
    var unused = page.eval("location.hash = '" + address + "'");
  }

  /** Presses Tab until the focus is on what a selector names. */
  private static void tabTo(String selector) {
    for (int i = 0; i < 60; i++) {
      if (page.eval("document.activeElement.matches('" + selector + "')").equals(true)) {
        return;
      }
      page.press("Tab");
    }
    throw new AssertionError("Tab does not lead to " + selector);
  }

  @Test
  @Order(0)
  void shouldHashPasswordsLikeThoseOfUnknownUsers() {
    // when
    Object made =
        page.eval(
            "import(document.querySelector('script[type=module]').src.replace(/[^/]*$/, 'users.js'))"
                + ".then((users) => users.verifier('secret', 'SHA-256', 256))"
                + ".then((made) => made.iterations + ' ' + atob(made.saltBase64))");

    // then
    assertThat(made).asString().matches(ScramVerifier.MIN_ITERATIONS + " [0-9a-z]{20,26}");
  }

  @Test
  @Order(1)
  void shouldShowEachPageToEverybody() throws Exception {
    // given
    try (InputStream axe = ConsoleIT.class.getResourceAsStream("/axe.min.js")) {
      var unused = page.eval(new String(axe.readAllBytes(), StandardCharsets.UTF_8) + ";0");
    }
    var unused =
        page.eval(
            """
            window.shifts = 0;
            new PerformanceObserver((list) => list.getEntries().forEach((e) => {
              if (!e.hadRecentInput) window.shifts += e.value;
            })).observe({type: 'layout-shift', buffered: true});\
            """);

    // when
    List<String> found = new ArrayList<>();
    for (boolean isPhone : new boolean[] {false, true}) {
      page.look(isPhone ? PHONE : WIDE, isPhone);
      unused = page.eval("window.shifts = 0");
      for (List<String> each : PAGES) {
        visit(each.get(0));
        page.awaitText(each.get(1));
        found.addAll(faults(each.get(0) + (isPhone ? " on a dark phone" : "")));
      }
    }

    // then
    assertThat(found).isEmpty();
  }

  private static List<String> faults(String name) throws IOException {
    JsonArray faults =
        new JsonArray(
            (String)
                page.eval(
                    """
                    axe.run(document, {runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa']}).then((r) => {
                      const found = r.violations.map((v) => v.id + ': ' + v.nodes.map((n) => n.html.slice(0, 200)).join('; '));
                      if (document.documentElement.scrollWidth > innerWidth) found.push('wider than the window');
                      if (window.shifts >= 0.01) found.push('moved by ' + window.shifts);
                      window.shifts = 0;
                      return JSON.stringify(found);
                    })\
                    """));
    List<String> all = new ArrayList<>(page.errors());
    faults.forEach(fault -> all.add((String) fault));
    if (Boolean.getBoolean("millrace.pictures")) {
      page.picture(Path.of("/tmp/page/shots", name.replaceAll("[^a-z0-9]+", "-") + ".png"));
    }
    return all.stream().map(fault -> name + ": " + fault).toList();
  }

  @Test
  @Order(2)
  void shouldShowTheLagThatHttpAndWhyShow() throws Exception {
    // given
    post("/v1/topics/seats", "{\"partitions\":1}");
    post("/v1/topics/seats/records", "[" + "{\"value\":\"v\"},".repeat(39) + "{\"value\":\"v\"}]");
    Properties client = login();
    client.put("bootstrap.servers", "127.0.0.1:" + server.port(Listener.KAFKA));
    client.put("transactional.id", "seat-writer");
    try (KafkaProducer<String, String> open =
        new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
      open.initTransactions();
      open.beginTransaction();
      for (int i = 0; i < 25; i++) {
        open.send(new ProducerRecord<>("seats", "v"));
      }
      open.flush();

      // when
      post("/v1/groups/boarding/positions", "{\"topic\":\"seats\",\"to\":\"earliest\"}");

      // then
      page.look(WIDE, false);
      visit("#/groups/boarding");
      page.awaitText("40 records in seats");
      assertThat((String) page.eval("document.querySelector('.facts').textContent"))
          .contains("Unread40Behind a transaction25");
      visit("#/groups");
      var unused =
          page.await(
              "[...document.querySelectorAll('tr')].some((row) => row.textContent.startsWith('boarding') && row.cells[4].textContent === '40')");
      visit("#/transactions");
      page.awaitText("An open transaction holds back 25 records from the group boarding");
      open.abortTransaction();
    }
  }

  @Test
  @Order(3)
  void shouldDoAllByKeyboard() {
    // given
    page.look(WIDE, false);
    visit("#/");
    page.awaitText("Every partition is served");

    // when: find a topic, and open a record
    page.press("/");
    var unused = page.await("document.activeElement.getAttribute('role') === 'combobox'");
    page.type("flig");
    unused = page.await("document.querySelectorAll('#hits li').length === 1");
    page.press("Enter");
    unused = page.await("document.activeElement.matches('h1') && document.querySelector('.open')");
    assertThat(page.eval("document.activeElement.textContent")).isEqualTo("flights");
    tabTo(".open");
    page.press("Enter");
    page.awaitText("Partition 0, offset 0");
    assertThat(page.eval("document.querySelector('.whole').textContent"))
        .isEqualTo("{\n  \"gate\": 1.0\n}");
    page.press("Escape");
    unused =
        page.await("!document.querySelector('.whole') && document.activeElement.matches('.open')");

    // and: write one
    unused = page.eval("document.querySelector('h1').focus()");
    page.press("Tab");
    page.press("Enter");
    unused =
        page.await("document.querySelector('dialog') && document.activeElement.matches('input')");
    page.type("MR2");
    page.press("Enter");
    page.awaitText("Written to partition");
    page.awaitText("MR2");

    // and: move a group
    page.press("Escape", "g", "g");
    unused = page.await("document.querySelector('td a')");
    tabTo("td a");
    page.press("Enter");
    page.awaitText("Move its positions");
    tabTo(".actions button");
    page.press("Enter");
    unused = page.await("document.querySelector('dialog .plan td')");
    tabTo("label:nth-child(2) select");
    page.press("ArrowDown", "ArrowDown");
    page.awaitText("2 records would never be read");
    tabTo("button.main");
    page.press("Enter");
    page.awaitText("2 positions moved");

    // then: back is where one came from
    unused = page.eval("history.back()");
    unused = page.await("document.activeElement.matches('td a[href=\"#/groups/delays\"]')");
  }

  @Test
  @Order(4)
  void shouldLinkARecordToItsTrace() {
    // when
    visit("#/topics/flights/records?from=earliest&open=0:0");
    page.awaitText("Open trace");

    // then
    assertThat(page.eval("document.querySelector('.value-head a').href"))
        .isEqualTo("https://traces.example.org/trace/4bf92f3577b34da6a3ce929d0e0e4736");
  }

  @Test
  @Order(4)
  void shouldSetAndUnsetABrokerSetting() {
    // given
    visit("#/config");
    String open = "document.querySelector('[aria-label=\"Change topic.defaults.segment.ms\"]')";
    String row = open + ".closest('tr').innerText";
    var unused = page.await(open + ".click() ?? true");
    unused =
        page.await(
            "document.activeElement.name === 'value' && (document.activeElement.select() ?? true)");

    // when
    page.type("6 h");
    page.awaitText("6 h");
    page.press("Enter");

    // then
    unused = page.await(row + ".includes('6 h set for the cluster')");
    unused = page.eval(open + ".click()");
    unused = page.await("document.querySelector('dialog .actions [type=button]').click() ?? true");
    unused = page.await(row + ".includes('7 days default')");
    assertThat(page.errors()).isEmpty();
  }

  @Test
  @Order(5)
  void shouldShowWhatPeopleWroteAsText() throws Exception {
    // given
    post("/v1/topics/texts", "{\"partitions\":1}");
    JsonArray records =
        new JsonArray()
            .add(
                new JsonObject()
                    .put("value", "<img src=x onerror=alert(1)>")
                    .put("key", "<b>k</b>"))
            .add(new JsonObject().put("value", "left \u202Etfel"))
            .add(new JsonObject().put("value", "{\"n\":12345678901234567890}"))
            .add(new JsonObject().put("valueBase64", "/wAB"))
            .add(new JsonObject().put("value", null).put("key", "gone"))
            .add(new JsonObject().put("value", "x".repeat(1_000_000)));
    post("/v1/topics/texts/records", records.encode());

    // when
    visit("#/topics/texts");
    var unused = page.await("document.querySelectorAll('.records tbody tr').length === 6");

    // then
    assertThat((String) page.eval("document.querySelector('.records tbody').innerText"))
        .contains("<img src=x onerror=alert(1)>", "<b>k</b>", "left [202e]tfel")
        .contains("12345678901234567890", "bytes ff 00 01", "deleted", "1.00 MB");
    unused = page.eval("document.querySelector('.records tbody tr').click()");
    unused = page.await("document.querySelector('.whole').textContent.length === 50000");
    assertThat(page.errors()).isEmpty();
  }

  @Test
  @Order(6)
  void shouldGoOnAfterARestart() throws Exception {
    // given
    visit("#/topics/flights");
    page.awaitText("All that come");
    String port = Integer.toString(server.port(Listener.HTTP));

    // when
    server.close();
    page.awaitText("This node has not answered since");
    start(port);
    post("/v1/topics/flights/records", "[{\"value\":\"first after it\"},{\"value\":\"second\"}]");

    // then
    page.awaitText("first after it");
    page.awaitText("second");
    var unused = page.await("!document.querySelector('.lost-line')");
    page.awaitText("This node answers again");
  }

  /** What a page of another application can do with a ticket. */
  @Test
  @Order(7)
  void shouldGiveATicketForOneTopic() {
    // when
    Object said =
        page.eval(
            """
            (async () => {
              const headers = {Authorization: '%s', 'Content-Type': 'application/json'};
              const wanted = {topics: ['flights'], operations: ['read'], seconds: 60};
              const {ticket} = await (await fetch('v1/tickets', {method: 'POST', headers, body: JSON.stringify(wanted)})).json();
              const stream = (topic, token) => new Promise((done) => {
                const socket = new WebSocket(`ws://${location.host}/v1/topics/${topic}?from=earliest`, ['millrace.json.v1', `millrace.auth.${token}`]);
                let error = '';
                socket.onmessage = ({data}) => {
                  const message = JSON.parse(data);
                  if (message.type === 'records') done('records');
                  if (message.type === 'error') error = message.name;
                };
                socket.onclose = ({code}) => done(`${error} ${code}`);
              });
              const get = async (topic) => (await fetch(`v1/topics/${topic}`, {headers: {Authorization: `Bearer ${ticket}`}})).status;
              return [await stream('flights', ticket), await stream('texts', ticket), await stream('flights', 'nothing'), await get('flights'), await get('texts')].join(', ');
            })()\
            """
                .formatted(authorization));

    // then
    assertThat(said)
        .isEqualTo(
            "records, TOPIC_AUTHORIZATION_FAILED 4011, AUTHENTICATION_FAILED 4013, 200, 403");
  }

  @Test
  @Order(8)
  void shouldRunTheJavaScriptClientInAPage() {
    // when
    Object said =
        page.eval(
            """
            (async () => {
              const headers = {Authorization: '%s', 'Content-Type': 'application/json'};
              const wanted = {topics: ['*'], operations: ['all'], seconds: 60};
              const {ticket} = await (await fetch('v1/tickets', {method: 'POST', headers, body: JSON.stringify(wanted)})).json();
              const {Millrace} = await import('/millrace.js');
              const millrace = new Millrace(location.origin, {ticket});
              await millrace.send('texts', [{key: 'page', value: 'from a page'}]);
              const records = millrace.subscribe({topics: ['texts'], start: 'earliest', group: 'pages'})[Symbol.asyncIterator]();
              for (;;) {
                const {value: {key, value}} = await records.next();
                if (key === 'page') return value;
              }
            })()\
            """
                .formatted(authorization));

    // then
    assertThat(said).isEqualTo("from a page");
    // A page that is left leaves its groups at once.
    page.send("Page.navigate", new JsonObject().put("url", uri("/?again").toString()));
    Object members =
        page.eval(
            """
            (async () => {
              const headers = {Authorization: '%s'};
              const end = performance.now() + 10000;
              let members;
              do ({members} = await (await fetch('v1/groups/pages', {headers})).json());
              while (members.length > 0 && performance.now() < end);
              return members.length;
            })()\
            """
                .formatted(authorization));
    assertThat(members).isEqualTo(0);
  }
}
