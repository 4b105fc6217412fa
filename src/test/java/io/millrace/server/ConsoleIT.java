package io.millrace.server;

import static io.millrace.server.ConsolePage.PHONE;
import static io.millrace.server.ConsolePage.WIDE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.access.ScramVerifier;
import io.millrace.testing.Await;
import io.millrace.testing.BrowserPage;
import io.millrace.testing.LongRun;
import io.millrace.testing.PathProxy;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.KafkaProducer;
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

  /** The pages by their addresses, and a text that each shows when it is complete. */
  private static final List<List<String>> PAGES =
      List.of(
          List.of("#/", "Highest consumer lag"),
          List.of("#/topics", "orders.v2"),
          List.of("#/topics/flights", "Showing all new records"),
          List.of("#/topics/flights/records?from=earliest&open=0:0", "Write one like it"),
          List.of("#/topics/flights/partitions", "Every replica is in sync"),
          List.of("#/topics/flights/groups", "delays"),
          List.of("#/topics/flights/settings", "retention.ms"),
          List.of("#/groups", "delays"),
          List.of("#/groups/delays", "Reset offsets"),
          List.of("#/groups/delays/members", "no active members"),
          List.of("#/nodes", "It is ready"),
          List.of("#/why?about=group+delays", "What to do"),
          List.of("#/transactions", "No coordinator has an open transaction"),
          List.of("#/schemas", "No schema yet"),
          List.of("#/links", "There is no link"),
          List.of("#/users", "Create a user"),
          List.of("#/quotas", "There is no quota"),
          List.of("#/config", "topic.defaults.retention.ms"),
          List.of("#/nowhere", "Page not found"));

  @TempDir private static Path data;
  @TempDir private static Path profile;
  private static GuardedBroker broker;
  private static ConsolePage console;
  private static BrowserPage page;

  @BeforeAll
  static void logIn() throws Exception {
    Tools.require(BrowserPage.CHROMIUM);
    broker =
        new GuardedBroker(
            data,
            "console.trace.url",
            "https://traces.example.org/trace/{traceId}",
            "log.trash.min.free.percent",
            "0",
            "remote.upload.interval.ms",
            "200");
    broker.post("/v1/topics/flights", "{\"partitions\":2}");
    broker.post("/v1/topics/orders.v2", "{\"partitions\":6}");
    broker.post(
        "/v1/topics/flights/records",
        """
        [{"partition":0,"key":"MR1","value":"{\\"gate\\":1.0}",
          "headers":[{"name":"traceparent","value":"00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"}]}]\
        """);
    broker.post("/v1/groups/delays/positions", "{\"topic\":\"flights\",\"to\":\"earliest\"}");

    console = ConsolePage.open(profile, broker);
    page = console.page();
    console.logIn("admin", broker.password());
    page.awaitText("Every partition is served");
    // The browser tells of each 401.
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
  @Order(4)
  void shouldRestoreADeletedTopicAndThenItsDeletedRecords() throws Exception {
    // given
    broker.post("/v1/topics/baggage", "{\"partitions\":1}");
    broker.post("/v1/topics/baggage/records", "[{\"value\":\"a suitcase\"}]");
    broker.send("DELETE", "/v1/topics/baggage", "");
    Await.until(() -> broker.get("/v1/trash?topic=baggage").getJsonArray("entries").getValue(0));

    // when
    console.visit("#/topics");
    console.click("Restore a topic…");
    console.click("baggage");
    console.assertUsable("restore");
    console.click("Restore");
    page.awaitText("baggage is restored from the trash");
    console.assertUsable("restored");
    broker.send("DELETE", "/v1/topics/baggage/records", "");
    console.visit("#/topics/baggage/settings");
    console.click("Restore deleted records…");
    console.click("Restore");

    // then
    page.awaitText("baggage-restored is restored from the trash");
    console.visit("#/topics/baggage-restored/records?from=earliest");
    page.awaitText("a suitcase");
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
  void shouldShowEachPage() throws Exception {
    for (List<String> each : PAGES) {
      // when
      console.visit(each.get(0));

      // then
      page.awaitText(each.get(1));
      assertThat(page.errors()).as(each.get(0)).isEmpty();
    }
  }

  @Test
  @Order(1)
  @LongRun
  void shouldShowEachPageToEverybody() throws Exception {
    // given
    var unused =
        page.eval(
            """
            window.shifts = 0;
            (window.shiftObserver = new PerformanceObserver((list) => list.getEntries().forEach((e) => {
              if (!e.hadRecentInput) window.shifts += e.value;
            }))).observe({type: 'layout-shift', buffered: true});\
            """);

    // when
    List<String> found = new ArrayList<>();
    for (boolean isPhone : new boolean[] {false, true}) {
      page.look(isPhone ? PHONE : WIDE, isPhone);
      unused = page.eval("window.shifts = 0");
      for (List<String> each : PAGES) {
        console.visit(each.get(0));
        page.awaitText(each.get(1));
        found.addAll(console.faults(each.get(0) + (isPhone ? " on a dark phone" : "")));
      }
    }
    // Later tests resize the window, which moves everything.
    unused = page.eval("shiftObserver.disconnect(); window.shifts = 0");

    // then
    assertThat(found).isEmpty();
  }

  @Test
  @Order(2)
  void shouldShowTheBackupAndTheUploadsOfTieredTopics() throws Exception {
    // given
    broker.post("/v1/topics/tiered", "{\"settings\":{\"remote.storage.enable\":\"true\"}}");
    Await.until(
        () ->
            Optional.of(broker.get("/v1/cluster").encode())
                .filter(all -> all.contains("backupMs"))
                .orElseThrow());

    // when
    console.visit("#/nodes");

    // then
    page.awaitText("The newest backup is");
    page.awaitText("Not uploaded");
    page.awaitText("the budgets use");
    console.assertUsable("store");
    broker.send("DELETE", "/v1/topics/tiered", "");
  }

  @Test
  @Order(2)
  void shouldShowTheLagThatHttpAndWhyShow() throws Exception {
    // given
    broker.post("/v1/topics/seats", "{\"partitions\":1}");
    broker.post(
        "/v1/topics/seats/records", "[" + "{\"value\":\"v\"},".repeat(39) + "{\"value\":\"v\"}]");
    try (KafkaProducer<String, String> open = broker.openTransaction("seat-writer", "seats", 25)) {
      // when
      broker.post("/v1/groups/boarding/positions", "{\"topic\":\"seats\",\"to\":\"earliest\"}");

      // then
      page.look(WIDE, false);
      console.visit("#/groups/boarding");
      page.awaitText("40 records in seats");
      assertThat((String) page.eval("document.querySelector('.facts').textContent"))
          .contains("Lag40Blocked by a transaction25");
      console.visit("#/groups");
      var unused =
          page.await(
              "[...document.querySelectorAll('tr')].some((row) => row.textContent.startsWith('boarding') && row.cells[4].textContent === '40')");
      console.visit("#/transactions");
      page.awaitText("An open transaction holds back 25 records from the group boarding");
      open.abortTransaction();
    }
  }

  @Test
  @Order(3)
  void shouldDoAllByKeyboard() {
    // given
    page.look(WIDE, false);
    console.visit("#/");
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
    page.awaitText("Reset offsets");
    tabTo(".actions button");
    page.press("Enter");
    unused = page.await("document.querySelector('dialog .plan td')");
    tabTo("label:nth-child(2) select");
    page.press("ArrowDown", "ArrowDown");
    page.awaitText("2 records would be skipped");
    tabTo("button.main");
    page.press("Enter");
    page.awaitText("2 offsets reset");

    // then: back is where one came from
    unused = page.eval("history.back()");
    unused = page.await("document.activeElement.matches('td a[href=\"#/groups/delays\"]')");
  }

  @Test
  @Order(4)
  void shouldLinkARecordToItsTrace() {
    // when
    console.visit("#/topics/flights/records?from=earliest&open=0:0");
    page.awaitText("Open trace");

    // then
    assertThat(page.eval("document.querySelector('.value-head a[target]').href"))
        .isEqualTo("https://traces.example.org/trace/4bf92f3577b34da6a3ce929d0e0e4736");
  }

  @Test
  @Order(4)
  void shouldSayWhatAShorterRetentionDeletes() {
    for (List<String> place :
        List.of(List.of("#/config", "topic.defaults."), List.of("#/topics/flights/settings", ""))) {
      // given
      console.visit(place.get(0));
      console.click("Change " + place.get(1) + "retention.bytes");

      // when
      console.fill("dialog input", "0");

      // then
      page.awaitText("Deletes from flights: about");
      page.press("Escape");
      console.awaitNoDialog();
    }
    assertThat(page.errors()).isEmpty();
  }

  @Test
  @Order(4)
  void shouldSetAndUnsetABrokerSetting() {
    // given
    console.visit("#/config");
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
    unused = page.await("document.querySelector('dialog [name=unset]:enabled').click() ?? true");
    unused = page.await(row + ".includes('7 days default')");
    assertThat(page.errors()).isEmpty();
  }

  @Test
  @Order(5)
  void shouldShowWhatPeopleWroteAsText() throws Exception {
    // given
    broker.post("/v1/topics/texts", "{\"partitions\":1}");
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
    broker.post("/v1/topics/texts/records", records.encode());

    // when
    console.visit("#/topics/texts");
    var unused = page.await("document.querySelectorAll('.records tbody tr').length === 6");

    // then
    unused = page.await("document.querySelector('.facts dd span')?.textContent === '\\u2264 6'");
    assertThat((String) page.eval("document.querySelector('.facts dd span').title"))
        .contains("transaction markers");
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
    console.visit("#/topics/flights");
    page.awaitText("Showing all new records");

    page.look(PHONE, true);
    String headerHeight = "document.querySelector('.top').offsetHeight";
    Object connected = page.eval(headerHeight);

    // when
    broker.close();
    page.awaitText("This node has not responded since");
    Object unreachable = page.eval(headerHeight);
    page.look(WIDE, false);
    broker.start();
    broker.post(
        "/v1/topics/flights/records", "[{\"value\":\"first after it\"},{\"value\":\"second\"}]");

    // then
    page.awaitText("first after it");
    page.awaitText("second");
    var unused = page.await("!document.querySelector('.lost-line')");
    page.awaitText("Reconnected after");
    assertThat(unreachable).as("the header's height on a phone").isEqualTo(connected);
  }

  @Test
  @Order(5)
  @LongRun
  void shouldNotCallANodeUnreachableAfterOneTimeout() {
    // when
    Object isLost =
        page.eval(
"""
new Promise((done) => {
  const real = window.fetch;
  let looks = 0;
  window.fetch = (url, options) => {
    if (url !== 'health/ready') return real(url, options);
    if (looks++ === 0) return Promise.reject(new DOMException('late', 'TimeoutError'));
    window.fetch = real;
    done(document.querySelector('.lost-line') !== null);
    return real(url, options);
  };
})\
""");

    // then
    assertThat(isLost).isEqualTo(false);
  }

  /** What a page of another application can do with a ticket. */
  @Test
  @Order(7)
  void shouldGiveATicketForOneTopic() throws Exception {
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
                .formatted(broker.authorization()));

    // then
    assertThat(said)
        .isEqualTo(
            "records, TOPIC_AUTHORIZATION_FAILED 4011, AUTHENTICATION_FAILED 4013, 200, 403");
  }

  @Test
  @Order(8)
  void shouldRunTheJavaScriptClientInAPage() throws Exception {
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
                .formatted(broker.authorization()));

    // then
    assertThat(said).isEqualTo("from a page");
    // A page that is left leaves its groups at once.
    page.navigate(broker.uri("/?again").toString());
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
                .formatted(broker.authorization()));
    assertThat(members).isEqualTo(0);
  }

  @Test
  @Order(20)
  void shouldLeadFromAProblemToItsSectionOfTheManual() {
    // given
    page.navigate(broker.uri("/?manual#/why?about=group+delays").toString());
    page.awaitText("Read the manual");

    // when
    page.reloadBy(() -> console.click("Read the manual"));

    // then
    assertThat(console.text(":target")).isEqualTo("Consumer lag");
  }

  @Test
  @Order(21)
  void shouldShowTheManualOnAPhoneByKeyboardBehindAProxyWithoutALogIn() throws Exception {
    try (PathProxy proxy = new PathProxy(broker.uri("/"))) {
      // given: another origin, which has no session
      page.look(PHONE, true);
      page.navigate(proxy.url("/#/topics"));
      page.awaitText("Log in to see this cluster");
      assertThat(page.eval("document.querySelector('.manual').href"))
          .asString()
          .startsWith(proxy.url("/docs/operate/"));
      page.navigate(proxy.url("/docs"));
      var unused = page.await("document.readyState === 'complete'");
      assertThat(page.errors()).noneMatch(error -> error.contains("/docs"));

      // when: the menu leads to a page with a diagram
      tabTo(".menu");
      page.press("Enter");
      assertThat(console.faults("manual menu")).isEmpty();
      tabTo(".pages a[href$=\"concepts.html\"]");
      page.reloadBy(() -> page.press("Enter"));

      // then
      unused =
          page.await(
              "document.readyState === 'complete' && document.querySelector('main img').naturalWidth");
      assertThat(console.faults("manual diagram")).isEmpty();

      // when: the search leads to a page with code and tables
      page.press("/");
      page.type("rolling upgrade");
      unused = page.await("document.querySelector('[role=option] mark')");
      page.press("ArrowDown");
      assertThat(console.text("[aria-selected=true]")).isEqualTo(console.text("#_result-1"));
      assertThat(console.faults("manual search")).isEmpty();
      page.press("ArrowUp");
      page.reloadBy(() -> page.press("Enter"));

      // then
      assertThat(page.eval("location.href"))
          .isEqualTo(proxy.url("/docs/operate/upgrading.html#rolling-upgrade"));
      unused = page.await("document.querySelectorAll('code.hljs span').length");
      console.assertUsable("manual page");
      assertThat(console.faults("manual wide")).isEmpty();
    }
  }

  @Test
  @Order(22)
  void shouldFindTheSectionsThatUsersSearchFor() throws Exception {
    // given
    page.navigate(broker.uri("/docs/").toString());
    ManualSearch search = new ManualSearch(page);

    // when // then
    assertThat(ManualSearch.queries()).hasSize(30);
    assertThat(search.misses(ManualSearch.queries())).hasSizeLessThanOrEqualTo(3);
    assertThat(ManualSearch.settings()).containsKey("http.port");
    assertThat(search.misses(ManualSearch.settings())).isEmpty();
    assertThat(
            search.misses(
                Map.of(
                    "org.apache.kafka.common.errors.NotEnoughReplicasException",
                        List.of("operate/troubleshooting.html#producers-get-errors"),
                    "increase partitions",
                        List.of("operate/running-a-cluster.html#managing-topics"),
                    "change port", List.of("operate/installing.html#ports-and-remote-clients"))))
        .isEmpty();
    assertThat(search.misses(ManualSearch.STOP_WORDS)).isEmpty();
  }

  @Test
  @Order(23)
  void shouldCopyTheCommandsOfASessionWithoutPromptsAndOutput() {
    // given
    page.navigate(broker.uri("/docs/start/command-line.html").toString());
    var unused = page.await("document.querySelector('.code button')");

    // when
    Object copied =
        page.eval(
            """
            new Promise((done) => {
              navigator.clipboard.writeText = async (text) => done(text);
              const code = document.querySelector('.language-console');
              code.textContent = '$ one \\\\\\n  --two\\noutput\\n$ three\\n$5 of output\\n';
              code.closest('.code').querySelector('button').click();
            })\
            """);

    // then
    assertThat(copied).isEqualTo("one \\\n  --two\nthree");
  }

  @Test
  @Order(24)
  void shouldPrintTheManualDarkOnWhiteWithWholeTables() {
    // given
    page.look(720, true);
    page.navigate(broker.uri("/docs/operate/troubleshooting.html").toString());
    var unused =
        page.await(
            "document.readyState === 'complete' && (document.documentElement.dataset.theme = 'dark')");

    // when
    page.send("Emulation.setEmulatedMedia", new JsonObject().put("media", "print"));
    Object scheme = page.eval("getComputedStyle(document.body).colorScheme");
    Object isCut =
        page.eval(
            "[...document.querySelectorAll('table')].some((each) => each.scrollWidth > each.clientWidth)");
    page.send("Emulation.setEmulatedMedia", new JsonObject().put("media", ""));

    // then
    assertThat(scheme).isEqualTo("light");
    assertThat(isCut).isEqualTo(false);
  }

  @Test
  @Order(25)
  void shouldCloseTheMenuOfTheManualBeforeTheBrowserKeepsThePageForItsBackButton() {
    // given
    page.look(PHONE, true);
    page.navigate(broker.uri("/docs/").toString());
    var unused = page.await("document.readyState === 'complete'");
    tabTo(".menu");
    page.press("Enter");
    assertThat(page.eval("document.querySelector('main').inert")).isEqualTo(true);

    // when
    unused = page.eval("dispatchEvent(new PageTransitionEvent('pagehide', {persisted: true}))");

    // then
    assertThat(page.eval("document.querySelector('main').inert")).isEqualTo(false);
  }

  @Test
  @Order(26)
  void shouldNameEveryPageInTheHeaderOnALaptop() throws Exception {
    // when
    page.look(1366, false);
    page.navigate(broker.uri("/?laptop#/").toString());
    page.awaitText("Highest consumer lag");

    // then
    assertThat(page.eval("document.querySelector('nav .more').checkVisibility()")).isEqualTo(false);
    assertThat(console.faults("laptop")).isEmpty();
  }

  @Test
  @Order(27)
  void shouldSayWhyTheManualCannotSearchFromAFolder() {
    // given
    page.navigate(Path.of("target/manual/index.html").toUri().toString());
    var unused = page.await("document.readyState === 'complete'");

    // when
    page.press("/");
    page.type("tls");

    // then
    page.awaitText("The search needs a web server");
  }
}
