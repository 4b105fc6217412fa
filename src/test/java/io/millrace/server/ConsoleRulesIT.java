package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.BrowserPage;
import io.millrace.testing.LongRun;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.Tools;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console's previews, lists and results, in a real browser. */
@LongRun
final class ConsoleRulesIT {
  private static final String ROWS = "document.querySelectorAll('td.value').length";

  private static GuardedBroker broker;
  private static ConsolePage console;
  private static BrowserPage page;

  @BeforeAll
  static void logIn(@TempDir Path folder) throws Exception {
    Tools.require(BrowserPage.CHROMIUM);
    broker = new GuardedBroker(folder.resolve("data"));
    console = ConsolePage.open(folder.resolve("profile"), broker);
    page = console.page();
    console.logIn("admin", broker.password());
  }

  @BeforeEach
  void closeDialogs() {
    console.visit("#/why");
    console.awaitNoDialog();
    var unused = page.errors(); // The browser reports each refused request.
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

  private static void create(String topic, int partitions, String... settings) throws Exception {
    JsonObject body =
        JsonObject.of("partitions", partitions, "settings", SettingPairs.of(settings));
    broker.post("/v1/topics/" + topic, body.encode());
  }

  /** Writes the numbers of a range, each in a batch of its own if it has a key of its own. */
  private static void write(String topic, String key, int from, int to) throws Exception {
    JsonArray records = new JsonArray();
    for (int i = from; i < to; i++) {
      records.add(JsonObject.of("key", key.replace("#", "" + i), "value", "" + i));
    }
    broker.post("/v1/topics/" + topic + "/records", records.encode());
  }

  private static void awaitRows(int count) {
    var unused = page.await(ROWS + " === " + count);
  }

  private static void awaitInWindow(String selector, String text) {
    var unused =
        page.await(
            """
            [document.querySelector(%s)].some((e) => e.textContent.includes(%s)
              && e.getBoundingClientRect().top >= 0 && e.getBoundingClientRect().bottom <= innerHeight)\
            """
                .formatted(Json.encode(selector), Json.encode(text)));
  }

  @Test
  void shouldResetToTheOffsetsOfThePreview() throws Exception {
    // given
    create("reset", 1);
    write("reset", "k", 0, 10);
    broker.post("/v1/groups/resetting/positions", "{\"topic\":\"reset\",\"to\":\"earliest\"}");
    console.visit("#/groups/resetting");
    console.click("Reset offsets…");
    console.fill("dialog label:nth-child(2) select", "latest");
    page.awaitText("10 records would be skipped");

    // when
    write("reset", "k", 10, 20);
    console.click("Reset 1 offset");

    // then
    awaitInWindow("#said", "1 offset reset.");
    assertThat(broker.get("/v1/groups/resetting").getString("lag")).isEqualTo("10");
  }

  @Test
  void shouldMarkAndLoadTheRecordsThatALiveListHasSkipped() throws Exception {
    // given
    create("burst", 2);
    console.visit("#/topics/burst");
    page.awaitText("No record yet");
    console.click("Pause");

    // when
    for (int from = 0; from < 180; from += 10) {
      write("burst", "k#", from, from + 10);
    }
    console.click("Resume");

    // then
    page.awaitText("with gaps where they came too fast");
    console.assertUsable("gap");
    console.click("Load them");
    awaitRows(180);
    assertThat(page.eval("document.querySelector('.gap, p.more')")).isNull();
  }

  @Test
  void shouldShowEveryNewMatchAndTheWayToOlderOnes() throws Exception {
    // given
    create("matches", 6);
    write("matches", "Ann Lee", 0, 70);
    console.visit("#/topics/matches/records?match=key%3AAnn+Lee");
    awaitRows(50);
    page.awaitText("Older records may match too.");

    // when
    write("matches", "Ann Lee", 70, 190);

    // then
    awaitRows(170);
    console.click("Page through all");
    page.awaitText("50 records");
    console.visit("#/topics/matches");
    page.awaitText("Older records are not shown.");
    console.assertUsable("cut list");
  }

  @Test
  void shouldFollowATopicThatIsEmptiedDeletedAndCreated() throws Exception {
    // given
    create("changing", 1);
    write("changing", "k", 0, 3);
    console.visit("#/topics/changing/records?from=earliest");
    awaitRows(3);

    // when // then
    broker.send("DELETE", "/v1/topics/changing/records", "");
    awaitRows(0);
    broker.send("DELETE", "/v1/topics/changing", "");
    var unused = page.await("!document.querySelector('.tabs')");
    create("changing", 1);
    write("changing", "k", 0, 2);
    awaitRows(2);
  }

  @Test
  void shouldReadEveryTimeThatItPrintsAndLinkToOneInstant() throws Exception {
    // given
    create("dated", 1);
    broker.post(
        "/v1/topics/dated/records",
        "{\"key\":\"k\",\"value\":\"v\",\"timestampMs\":1767268800000}");
    console.visit("#/topics/dated/records?from=timestamp&at=2026-01-01T11:59:59.000Z");
    awaitRows(1);
    assertThat(console.text("td.time")).startsWith("2026-01-0");

    // when // then
    console.fill("input.offset", "2026-01-01 13:00:01+01:00");
    var unused = page.await("location.hash.endsWith('2026-01-01T12%3A00%3A01.000Z')");
    page.awaitText("No records after that point.");
    console.fill("input.offset", "2025-02-28");
    awaitRows(1);
    console.fill("input.offset", "2025-02-31");
    awaitRows(0);
    page.awaitText("Enter a time such as");
    console.visit("#/topics/dated/timeline?key=aw%3D%3D");
    page.awaitText("Timeline of k");
    assertThat(console.text("td.time")).startsWith("2026-01-0");
  }

  @Test
  void shouldKeepTypedInputAndWriteOnceWithTheTopicsSchema() throws Exception {
    // given
    create("typed", 1);
    broker.post("/registry/subjects/typed-value/versions", "{\"schema\":\"\\\"long\\\"\"}");
    console.visit("#/topics/typed");
    console.click("Write a record");
    console.fill("dialog textarea", "12");
    var unused =
        page.eval(
            """
            document.querySelector('dialog textarea').dispatchEvent(new Event('input', {bubbles: true}));
            document.querySelector('dialog').dispatchEvent(new MouseEvent('mousedown'));
            const reach = fetch;
            window.fetch = (url, how) => how?.method !== 'POST' ? reach(url, how)
              : reach(url, how).then(() => { window.fetch = reach; throw new TypeError('lost'); });
            0\
            """);

    // when
    console.click("Write");
    awaitInWindow("dialog .failed", "not responding");
    console.click("Write");

    // then
    awaitInWindow("#said", "Written to partition 0, offset 0.");
    assertThat(broker.get("/v1/topics/typed/records?decode=schema").getJsonArray("records"))
        .singleElement()
        .satisfies(each -> assertThat(((JsonObject) each).getValue("valueJson")).isEqualTo("12"));
    console.assertUsable("result");
  }

  @Test
  void shouldKeepAFailureInTheWindowUntilItIsDismissed() throws Exception {
    // given
    create("failing", 1);
    write("failing", "k", 0, 60);

    // when
    console.visit("#/topics/failing/records?from=earliest&open=0:60");

    // then
    awaitInWindow("#failure", "That record no longer exists.");
    console.assertUsable("failure");
    console.click("Dismiss");
    var unused = page.await("!document.querySelector('#failure').textContent");
  }

  @Test
  void shouldReturnToThePageOfRowsAndUnderstandATypedRetention() throws Exception {
    // given
    create("paged", 1, "key.index.enable", "true");
    write("paged", "k#", 100, 160);
    console.visit("#/topics/paged/rows");
    console.click("Next");
    page.awaitText("Page 2, 10 rows");

    // when // then
    console.click("k150");
    page.awaitText("Timeline of k150");
    var unused = page.eval("history.back()");
    page.awaitText("Page 2, 10 rows");
    console.visit("#/topics/paged/settings");
    console.click("Change retention.ms");
    console.fill("dialog input", "1.5 h");
    page.awaitText("1 h 30 min");
    console.fill("dialog input", "");
    page.awaitText("Enter a value");
  }

  @Test
  void shouldSayThatASchemaIsRegisteredAlready() throws Exception {
    // given
    broker.post("/registry/subjects/again-value/versions", "{\"schema\":\"\\\"string\\\"\"}");
    console.visit("#/schemas/again-value");

    // when
    console.click("Try a new version");
    console.click("Check compatibility");
    console.click("Register it");

    // then
    awaitInWindow("#said", "This is version 1 already");
  }
}
