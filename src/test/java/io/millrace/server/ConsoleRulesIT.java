package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Await;
import io.millrace.testing.BrowserPage;
import io.millrace.testing.LongRun;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.Tools;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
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

  /** Lets the next request with this method fail that is no preview. */
  private static void loseNext(String method) {
    var unused =
        page.eval(
            """
        { const reach = fetch;
          window.fetch = (url, how) => how?.method !== '%s' || how.body.includes('validateOnly') ? reach(url, how)
            : (window.fetch = reach, Promise.reject(new TypeError('lost'))); } 0\
        """
                .formatted(method));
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

  @Test
  void shouldResetTheOffsetsOfAQueue() throws Exception {
    // given
    create("jobs", 1);
    write("jobs", "k", 0, 10);
    StartedQueue.in(broker, "workers", "jobs");
    console.visit("#/groups/workers");
    console.click("Reset offsets…");
    console.fill("dialog label:nth-child(2) select", "latest");
    page.awaitText("10 records would be skipped");

    // when
    write("jobs", "k", 10, 13);
    console.click("Reset 1 offset");

    // then
    awaitInWindow("#said", "1 offset reset.");
    assertThat(broker.get("/v1/groups/workers").getString("lag")).isEqualTo("3");
  }

  @Test
  void shouldKeepThePreviewOfADeletionUpToDate() throws Exception {
    // given
    create("emptied", 2);
    write("emptied", "k#", 0, 10);
    console.visit("#/topics/emptied/settings");
    console.click("Empty the topic…");
    page.awaitText("about 10 records");

    // when
    write("emptied", "k#", 10, 13);

    // then
    page.awaitText("about 13 records");
  }

  @Test
  void shouldDropAnErrorOnceItsFormSucceeds() throws Exception {
    // given
    broker.post("/registry/subjects/draft-value/versions", "{\"schema\":\"\\\"int\\\"\"}");
    console.visit("#/schemas/draft-value");
    console.click("Try a new version");
    console.fill("textarea", "\"long\"");
    loseNext("POST");
    console.click("Check compatibility");
    awaitInWindow(".failed", "not responding");

    // when
    console.click("Check compatibility");

    // then
    page.awaitText("The schema is compatible.");
    var unused = page.await("!document.querySelector('.failed')");
  }

  @Test
  void shouldShowAVersionThatSomebodyElseRegisters() throws Exception {
    // given
    broker.post("/registry/subjects/shared-value/versions", "{\"schema\":\"\\\"int\\\"\"}");
    console.visit("#/schemas/shared-value");
    page.awaitText("\"int\"");

    // when
    broker.post("/registry/subjects/shared-value/versions", "{\"schema\":\"\\\"long\\\"\"}");

    // then
    page.awaitText("\"long\"");
  }

  @Test
  void shouldLeadToEveryTopicInTheTrash() throws Exception {
    // given
    for (int i = 0; i < 12; i++) {
      create("trashed-" + i, 1);
      write("trashed-" + i, "k", 0, 1);
      broker.send("DELETE", "/v1/topics/trashed-" + i, "");
    }
    Await.until(
        "all are in the trash", () -> broker.get("/v1/trash").encode().contains("trashed-11"));
    console.visit("#/topics");

    // when
    console.click("Restore a topic…");
    console.click("Show more");

    // then
    page.awaitText("trashed-0");
    console.assertUsable("trash");
  }

  @Test
  void shouldLeadToEventsBehindManyOthers() throws Exception {
    // given
    for (int i = 0; i < 110; i++) {
      create("one-of-many-" + i, 1);
    }

    // when
    console.visit("#/why");
    console.click("Show more");

    // then
    var unused = page.await("document.querySelectorAll('.events li').length >= 110");
  }

  @Test
  void shouldStayOnItsPageWhenAnEarlierOneLoadsLate() {
    // given
    page.send(
        "Fetch.enable",
        JsonObject.of("patterns", List.of(JsonObject.of("urlPattern", "*/links.js"))));
    console.visit("#/links");
    var unused = page.await("document.title.startsWith('Links')");
    console.visit("#/why");
    page.awaitText("Current problems");

    // when
    page.send("Fetch.disable", new JsonObject());
    unused =
        page.eval(
            "import(new URL('links.js', document.querySelector('script').src)).then(() => new Promise(requestAnimationFrame))");

    // then
    page.awaitText("Current problems");
  }

  @Test
  void shouldWriteAKeyWithItsSchemaAndACopyAsANewRecord() throws Exception {
    // given
    create("keyed", 1);
    for (String part : List.of("key", "value")) {
      broker.post(
          "/registry/subjects/keyed-" + part + "/versions", "{\"schema\":\"\\\"long\\\"\"}");
    }
    console.visit("#/topics/keyed");
    console.click("Write a record");
    console.fill("dialog input", "7");
    console.fill("dialog textarea", "12");
    console.click("Write");
    awaitInWindow("#said", "offset 0.");
    console.visit("#/topics/keyed/records?open=0:0");

    // when
    console.click("Write one like it");
    page.awaitText("Written as it is stored.");
    console.click("Write");
    awaitInWindow("#said", "offset 1.");
    console.click("Write a record");
    console.fill("dialog input", "7");
    var unused = page.eval("document.querySelector('dialog [type=checkbox]').click()");
    console.click("Write");

    // then
    awaitInWindow("#said", "offset 2.");
    assertThat(broker.get("/v1/topics/keyed/records?decode=schema").getJsonArray("records"))
        .extracting(each -> ((JsonObject) each).getValue("keyJson"))
        .containsExactly("7", "7", "7");
  }

  @Test
  void shouldShowTheRecordsOfAPartitionThatIsAdded() throws Exception {
    // given
    create("growing", 1);
    write("growing", "k", 0, 1);
    console.visit("#/topics/growing");
    awaitRows(1);

    // when
    broker.send("PATCH", "/v1/topics/growing", "{\"partitions\":2}");
    broker.post("/v1/topics/growing/records", "{\"partition\":1,\"value\":\"in the new one\"}");

    // then
    page.awaitText("in the new one");
  }

  @Test
  void shouldSayWhatHasBecomeOfAUserAndItsAcl() {
    // given
    console.visit("#/users");
    console.click("Create a user");
    console.fill("dialog input", "visitor");
    console.fill("dialog [type=password]", "a secret of visitor");
    console.click("Create");
    console.fill("[aria-label=user]", "visitor");
    console.fill("[aria-label=name]", "orders");
    console.click("Allow");

    // when // then
    console.click("Remove: visitor may read topic orders");
    awaitInWindow("#said", "Removed: visitor may read topic orders.");
    assertThat(console.text("main")).doesNotContain("From now on");
    var unused =
        page.eval(
            "[...document.querySelectorAll('tr')].find((r) => r.textContent.startsWith('visitor')).querySelector('td:last-child button').click()");
    console.confirm("visitor", "Delete the user");
    awaitInWindow("#said", "visitor is deleted.");
  }

  @Test
  void shouldPromiseNoRetryOfAnAction() throws Exception {
    // given
    create("unreached", 1, "retention.ms", "86400000");
    console.visit("#/topics/unreached/settings");
    console.click("Change retention.ms");
    page.awaitText("Reset to default");

    // when
    loseNext("PATCH");
    console.click("Reset to default");

    // then
    awaitInWindow("dialog .failed", "not responding");
    assertThat(console.text("dialog .failed")).doesNotContain("Retrying");
  }

  @Test
  void shouldOfferToDrainANodeOnAPhone() throws Exception {
    // given: the page is told of a second node
    var unused =
        page.eval(
            """
            { const reach = fetch;
              window.fetch = (url, how) => url !== 'v1/cluster' || location.hash !== '#/nodes' ? reach(url, how) : reach(url, how)
                .then((reply) => reply.json()).then((c) => Response.json({...c, brokers: [...c.brokers, {...c.brokers[0], nodeId: 1}]})); } 0\
            """);
    page.look(ConsolePage.PHONE, true);

    // when
    console.visit("#/nodes");

    // then
    page.awaitText("Drain…");
    console.assertUsable("two nodes");
  }
}
