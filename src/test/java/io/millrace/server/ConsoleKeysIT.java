package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.TerminalRun;
import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.BrowserPage;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The console's pages for keyed topics, and its overview, in a real browser. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConsoleKeysIT {
  private static final String KEY = "<b>r\u00e4ume/../?</b>";

  @TempDir private static Path folder;
  private static GuardedBroker broker;
  private static ConsolePage console;
  private static BrowserPage page;

  @BeforeAll
  static void logIn() throws Exception {
    Tools.require(BrowserPage.CHROMIUM);
    broker = new GuardedBroker(folder.resolve("data"), "problem.delay.ms", "100");
    console = ConsolePage.open(folder.resolve("profile"), broker);
    page = console.page();
    console.logIn("admin", broker.password());
    var unused = page.errors(); // The browser reports the 401 before the log-in.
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

  private static void create(String topic, Map<String, ?> settings) throws Exception {
    broker.post(
        "/v1/topics/" + topic, JsonObject.of("partitions", 2, "settings", settings).encode());
  }

  /** Writes records that are given as a key, an equals sign and a value. */
  private static void write(String topic, String... pairs) throws Exception {
    JsonArray records = new JsonArray();
    for (String pair : pairs) {
      records.add(JsonObject.of("key", pair.split("=")[0], "value", pair.split("=")[1]));
    }
    broker.post("/v1/topics/" + topic + "/records", records.encode());
  }

  private static void awaitValues(String... values) {
    String expected = String.join(",", values);
    Await.until(
        () -> {
          Object shown =
              page.eval(
                  "[...document.querySelectorAll('td.value')].map((e) => e.textContent).join()");
          Await.require(expected.equals(shown), "shown: " + shown);
          return shown;
        });
  }

  private static void command(String words) {
    String login = " --login " + folder.resolve("data/admin.properties");
    TerminalRun.run((words + login + " -b " + broker.address(Listener.TCP)).split(" "));
  }

  @Test
  void shouldOpenTheTimelineOfATypedKey() throws Exception {
    // given
    create("events", Map.of("key.history.enable", true));
    write("events", KEY + "=first", "ann=noise", KEY + "=second");
    console.visit("#/topics/events");

    // when
    console.fill("[name=timeline]", KEY);
    console.click("Open timeline");

    // then
    awaitValues("second", "first");
    console.assertUsable("key field");
    console.fill("[name=timeline]", "Ann");
    console.click("Open timeline");
    page.awaitText("No record has the key \"Ann\"");
    console.visit("#/topics/events/records?match=key%3Aann");
    console.click("timeline of ann");
    page.awaitText("Timeline of ann");
    awaitValues("noise");
  }

  @Test
  void shouldPageThroughTheRowsWithAPrefix() throws Exception {
    // given
    create("orders", Map.of("key.index.enable", true));
    write(
        "orders",
        IntStream.range(10, 62).mapToObj(i -> "a+n/" + i + "=open").toArray(String[]::new));
    write("orders", "a+n/61=paid", "bob/1=other", KEY + "=markup");
    console.visit("#/topics/orders");
    console.click("Rows");
    page.awaitText(KEY);

    // when
    console.fill("[name=prefix]", "a+n/");
    console.click("List");
    var unused = page.await("document.querySelector('td').textContent === 'a+n/10'");
    console.click("Next");

    // then
    awaitValues("open", "paid");
    console.assertUsable("rows");
    console.click("Previous");
    page.awaitText("Page 1, 50 rows");
    console.click("a+n/10");
    page.awaitText("Timeline of a+n/10");
  }

  @Test
  void shouldShowLongKeysAndTheWebSocketUrl() throws Exception {
    // given
    create("visits", Map.of());
    write("visits", "lobby/@shop/ann.miller/0123456789abcdef=here");

    // when
    console.visit("#/topics/visits");
    awaitValues("here");

    // then
    assertThat(
            page.eval(
                "[...document.querySelectorAll('td.rkey')].map((e) => e.scrollWidth - e.clientWidth).join()"))
        .isEqualTo("0");
    assertThat(console.text(".socket code"))
        .isEqualTo(broker.uri("/v1/topics/visits").toString().replace("http:", "ws:"));
  }

  @Test
  void shouldOfferNoWriteToAPresenceTopic() throws Exception {
    // given
    create("online", Map.of("presence.enable", true));

    // when
    console.visit("#/topics/online");
    page.awaitText("Only the broker writes");

    // then
    assertThat(console.text("main")).doesNotContain("Write a record");
  }

  @Test
  void shouldEraseARecordAndThenAKey() throws Exception {
    // given
    create("messages", Map.of("key.history.enable", true, "erasure.enable", true));
    write("messages", KEY + "=first", KEY + "=second", KEY + "=third");
    console.visit("#/topics/messages/records?from=newest");
    awaitValues("third", "second", "first");

    // when
    var unused = page.eval("document.querySelectorAll('.open')[1].click()");
    console.click("Erase\u2026");
    console.confirm("messages", "Erase");

    // then
    awaitValues("third", "first");
    assertThat(page.eval("document.body.textContent")).asString().doesNotContain("second");
    page.awaitText("Reads no longer return");
    console.click("Close");
    console.awaitNoDialog();
    console.click(KEY);
    console.click("Erase this key\u2026");
    page.awaitText("cannot be undone");
    console.assertUsable("erase");
    console.confirm("messages", "Erase");
    awaitValues();
    // The first erasure was rewritten at once, and the next rewrite is an hour later.
    console.click("Rewrite now");
    page.awaitText("gone from every replica");
    console.assertUsable("erased");
    console.click("Close");
    console.awaitNoDialog();
  }

  @Test
  void shouldDropFromAPausedTailWhatAnotherClientErases() throws Exception {
    // given
    create("people", Map.of("erasure.enable", true));
    write("people", "ann=address");
    console.visit("#/topics/people");
    awaitValues("address");
    write("people", "bob=stays");
    awaitValues("stays", "address");
    console.click("Pause");

    // when
    broker.post("/v1/topics/people/erasures", "{\"key\":\"ann\"}");

    // then
    var unused = page.await("!document.body.textContent.includes('address')");
    console.click("Resume");
    page.awaitText("marker: a key is erased");
    page.awaitText("A marker tells consumers of an erasure");
    unused = page.await("document.querySelector('.facts dd').textContent.startsWith('\u2264 ')");
    assertThat(page.eval("document.body.textContent")).asString().contains("stays");
    console.assertUsable("tail");
  }

  @Test
  void shouldEraseInJavaScriptWhileHooksAreMounted() throws Exception {
    // given
    Tools.requireNode();
    create("chat", Map.of("key.history.enable", true, "erasure.enable", true));
    create("customers", Map.of("key.index.enable", true, "erasure.enable", true));
    JsonObject all = JsonObject.of("topics", List.of("*"), "operations", List.of("read"));
    JsonObject narrow = all.copy().put("where", "value.isPublic = TRUE");

    // when // then
    JavaScriptClientIT.run(
        "src/test/resources/javascript/erasure.mjs",
        broker.uri("/").toString(),
        broker.password(),
        broker.post("/v1/tickets", all.encode()).getString("ticket"),
        broker.post("/v1/tickets", narrow.encode()).getString("ticket"));
  }

  @Test
  @Order(Order.DEFAULT + 1)
  void shouldLeadTheOverviewWithWhatRejectsClients() throws Exception {
    // given
    create("small", Map.of("max.message.bytes", 200));
    String large = JsonObject.of("value", "x".repeat(500)).encode();

    // when
    assertThat(broker.send("POST", "/v1/topics/small/records", large).statusCode()).isEqualTo(413);
    console.visit("#/");

    // then
    page.awaitText("ecords are rejected. Every partition is served.");
    Await.until(
        "the route's sentence begins with the partitions",
        () -> broker.get("/v1/problems").getString("sentence").startsWith("Every partition"));
    console.assertUsable("rejecting");
  }

  @Test
  @Order(Order.DEFAULT + 2)
  void shouldTellAReadOnlyUserWhyTheChartsAreEmpty() throws Exception {
    // given
    create("public", Map.of());
    Path password = Files.writeString(folder.resolve("password"), "a secret of guest");
    command("user create guest --password-file " + password);
    command("acl add guest read public");

    // when
    page.reloadBy(() -> console.click("Log out"));
    console.logIn("guest", "a secret of guest");
    console.visit("#/");

    // then
    page.awaitText("needs the DESCRIBE permission on the cluster");
    assertThat(page.errors()).allMatch(error -> error.contains("401"));
    console.assertUsable("read only");
  }
}
