package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.TerminalRun;
import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ChangeQuestions;
import io.millrace.cli.group.GroupDeletion;
import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.BrowserPage;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The console in a real browser: a change does what it has shown, its numbers are true, and it
 * loses no input.
 */
@LongRun
final class ConsolePromisesIT {
  private static final String PASSWORD = "a secret of the user";
  private static final String ORDER =
      "{\"type\":\"record\",\"name\":\"Order\",\"fields\":[{\"name\":\"quantity\",\"type\":\"int\"}%s]}";

  @TempDir private static Path folder;
  private static GuardedBroker broker;
  private static ConsolePage console;
  private static BrowserPage page;
  private static boolean isAdmin;

  @BeforeAll
  static void start() throws Exception {
    Tools.require(BrowserPage.CHROMIUM);
    broker = new GuardedBroker(folder.resolve("data"));
    Files.writeString(folder.resolve("password"), PASSWORD);
    console = ConsolePage.open(folder.resolve("profile"), broker);
    page = console.page();
    page.send(
        "Browser.setDownloadBehavior",
        JsonObject.of("behavior", "allow", "downloadPath", folder.toString()));
  }

  @BeforeEach
  void beginAsAdmin() throws Exception {
    page.answerQuestions(true);
    if (!isAdmin) {
      logIn("admin", broker.password());
    }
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

  private static void logIn(String user, String password) {
    page.reloadBy(() -> page.eval("sessionStorage.clear(); setTimeout(() => location.reload())"));
    console.logIn(user, password);
    isAdmin = user.equals("admin");
    var unused = page.errors(); // The requests before the login were refused.
  }

  private static void logInWith(String user, String right) {
    createUser(user, right);
    logIn(user, PASSWORD);
  }

  private static void createUser(String user, String... rights) {
    command("user create %s --password-file %s".formatted(user, folder.resolve("password")));
    for (String right : rights) {
      command("acl add %s %s".formatted(user, right));
    }
  }

  private static String command(String words) {
    return command(folder.resolve("data/admin.properties"), words);
  }

  private static String command(Path login, String words) {
    return TerminalRun.run(
        (words + " --login " + login + " -b " + broker.address(Listener.TCP)).split(" "));
  }

  private static String commandOf(String user, String words) throws IOException {
    String login = "sasl.username=%s\nsasl.password=%s".formatted(user, PASSWORD);
    return command(Files.writeString(folder.resolve("login"), login), words);
  }

  private static void create(String topic, int partitions, String... settings) throws Exception {
    JsonObject body =
        JsonObject.of("partitions", partitions, "settings", SettingPairs.of(settings));
    broker.post("/v1/topics/" + topic, body.encode());
  }

  private static void write(String topic, int partition, int count) throws Exception {
    JsonObject record = JsonObject.of("partition", partition, "value", "v");
    broker.post(records(topic), new JsonArray(Collections.nCopies(count, record)).encode());
  }

  private static String records(String topic) {
    return "/v1/topics/" + topic + "/records";
  }

  private static void register(String subject, String schema) throws Exception {
    broker.post(
        "/registry/subjects/" + subject + "/versions", JsonObject.of("schema", schema).encode());
  }

  /** A topic with one Avro record of six bytes, whose key is a string. */
  private static void createOrders(String topic, String... settings) throws Exception {
    create(topic, 1, settings);
    register(topic + "-key", "\"string\"");
    register(topic + "-value", ORDER.formatted(""));
    order(topic, "eu/1");
  }

  private static void order(String topic, String key) throws Exception {
    JsonObject record = JsonObject.of("key", key, "valueJson", JsonObject.of("quantity", 3));
    broker.post(records(topic) + "?encode=schema", record.encode());
  }

  /** Takes so many jobs, and gives all the same answer. */
  private static void work(String topic, int jobs, String answer) throws Exception {
    String queue = "/v1/queues/" + topic + "-workers";
    for (int done = 0; done < jobs; ) {
      JsonObject take =
          JsonObject.of("topics", List.of(topic), "maxRecords", jobs - done, "waitMs", 20_000);
      JsonArray items = new JsonArray();
      for (JsonObject job : Http.objects(broker.post(queue + "/take", take.encode()), "records")) {
        items.add(
            JsonObject.of(
                "topic", topic,
                "partition", job.getValue("partition"),
                "first", job.getValue("offset"),
                "deliveryCount", job.getValue("deliveryCount"),
                "type", answer));
      }
      assertThat(items).isNotEmpty();
      broker.post(queue + "/acknowledge", JsonObject.of("items", items).encode());
      done += items.size();
    }
  }

  /** A queue with a job for tomorrow, and behind it ten others, of which eight are finished. */
  private static void scheduleAndWork(String topic) throws Exception {
    create(topic, 1);
    String due = String.valueOf(System.currentTimeMillis() + Duration.ofDays(1).toMillis());
    JsonArray headers = JsonArray.of(JsonObject.of("name", "deliver-at", "value", due));
    broker.post(records(topic), JsonObject.of("value", "tomorrow", "headers", headers).encode());
    write(topic, 0, 10);
    work(topic, 7, "accept");
    work(topic, 1, "reject");
  }

  private static void awaitRows(int count) {
    var unused = page.await("document.querySelectorAll('td.value').length === " + count);
  }

  private static String download(String name, int format) throws IOException {
    console.fill("dialog select", "" + format);
    console.click("Download");
    Path file = folder.resolve(name);
    Await.until("the file is there", () -> file.toFile().length() > 0);
    return Files.readString(file);
  }

  /** Types the name that a dialog asks for, once it has this preview. */
  private static void confirmAfter(String preview, String name) {
    page.awaitText(preview);
    console.fill("dialog input", name);
  }

  @Test
  void shouldEmptyOnlyThePreviewedRecords() throws Exception {
    // given
    create("emptied", 2);
    write("emptied", 0, 10);
    console.visit("#/topics/emptied/settings");
    console.click("Empty the topic…");
    confirmAfter("about 10 records", "emptied");

    // when
    write("emptied", 0, 3);
    write("emptied", 1, 4);
    console.click("Delete the records");

    // then
    console.awaitNoDialog();
    assertThat(broker.get("/v1/topics/emptied").getString("recordCount")).isEqualTo("7");
  }

  @Test
  void shouldAskAgainBeforeItDeletesATopicThatIsWrittenTo() throws Exception {
    // given
    create("written", 1);
    console.visit("#/topics/written/settings");
    console.click("Delete the topic…");
    confirmAfter("Deletes nothing now.", "written");

    // when
    write("written", 0, 50);
    console.click("Delete the topic");

    // then
    page.awaitText("A producer is active");
    assertThat(broker.get("/v1/topics/written").getString("recordCount")).isEqualTo("50");
    console.assertUsable("producer is active");
    confirmAfter("about 50 records", "written");
    write("written", 0, 1);
    console.click("Delete it anyway");
    page.awaitText("written is deleted.");
  }

  @Test
  void shouldCountTheFinishedJobsThatAResetRunsAgain() throws Exception {
    // given
    scheduleAndWork("mails");
    console.visit("#/groups/mails-workers");
    console.click("Reset offsets…");
    console.fill("dialog input", "30m");
    page.awaitText("8 finished jobs would run again.");
    console.assertUsable("reset of a queue");

    // when
    work("mails", 2, "accept");
    console.click("Reset 1 offset");

    // then
    page.awaitText("has changed since the preview");
    page.awaitText("10 finished jobs would run again.");
    assertThat(broker.get("/v1/queues/mails-workers").getString("lag")).isEqualTo("1");
    assertThat(command("group reset mails-workers --topic mails --to-earliest --dry-run"))
        .contains("10 finished jobs run again");
  }

  @Test
  void shouldRefuseAResetInATopicThatWasCreatedAgain() throws Exception {
    // given
    for (String topic : List.of("again", "other")) {
      create(topic, 1);
      write(topic, 0, 110);
      command("group reset readers --to-earliest --topic " + topic);
    }
    console.visit("#/groups/readers");
    console.click("Reset offsets…");
    console.fill("dialog label:nth-child(2) select", "latest");
    page.awaitText("110 records would be skipped");

    // when
    broker.send("DELETE", "/v1/topics/again", "");
    create("again", 1);
    write("again", 0, 5);
    console.click("Reset 1 offset");

    // then
    page.awaitText("was deleted and created again");
    assertThat(broker.get("/v1/groups/readers").encode()).doesNotContain("\"position\":\"110\"");
  }

  @Test
  void shouldLeaveDeletedRecordsOutOfAReset() throws Exception {
    // given
    create("cut", 1);
    write("cut", 0, 10);
    command("group reset cutters --to-earliest --topic cut");
    command("topic delete-records cut --before 6");

    // when
    console.visit("#/groups/cutters");
    console.click("Reset offsets…");
    console.fill("dialog label:nth-child(2) select", "latest");

    // then
    page.awaitText("4 records would be skipped");
  }

  @Test
  void shouldCountTheJobsOfAQueueThatItDeletes() throws Exception {
    // given
    scheduleAndWork("bills");
    console.visit("#/groups/bills-workers");
    console.click("Delete…");
    confirmAfter("8 finished jobs, with 1 dead letter", "bills-workers");
    page.awaitText("3 unfinished jobs, with 1 scheduled");

    // when
    work("bills", 2, "accept");
    console.click("Delete the queue");

    // then
    page.awaitText("has changed since the preview");
    assertThat(console.text("dialog")).contains("10 finished jobs");
    console.assertUsable("deletion of a queue");
    assertThat(broker.get("/v1/queues/bills-workers").getString("delayed")).isEqualTo("1");
  }

  @Test
  void shouldPurgeOnlyThePreviewedJobs() throws Exception {
    // given
    create("flooded", 2);
    write("flooded", 0, 10);
    work("flooded", 1, "accept");
    console.visit("#/groups/flooded-workers/records");
    console.click("Purge all…");
    confirmAfter("The queue will never deliver", "flooded-workers");

    // when
    write("flooded", 0, 3);
    write("flooded", 1, 4);
    console.click("Purge all records");

    // then
    console.awaitNoDialog();
    assertThat(console.text("#said")).isEqualTo("9 records purged.");
    assertThat(broker.get("/v1/queues/flooded-workers").getString("lag")).isEqualTo("7");
  }

  @Test
  void shouldAskAgainBeforeItPurgesNewDeadLetters() throws Exception {
    // given
    create("dying", 1);
    write("dying", 0, 6);
    work("dying", 2, "reject");
    console.visit("#/groups/dying-workers/dead");
    console.click("Purge all…");
    confirmAfter("The queue will never deliver", "dying-workers");

    // when
    work("dying", 3, "reject");
    console.click("Purge all dead letters");

    // then
    page.awaitText("More jobs have failed");
    assertThat(broker.get("/v1/queues/dying-workers").getString("deadLetters")).isEqualTo("5");
    console.assertUsable("purge of new dead letters");
    confirmAfter("never deliver 5 dead letters", "dying-workers");
    work("dying", 1, "reject");
    console.click("Purge them anyway");
    page.awaitText("6 dead letters purged.");
  }

  @Test
  void shouldPreviewTheResetOfAQueueForAUserWhoMayOnlyDescribeIt() throws Exception {
    // given
    scheduleAndWork("audited");
    createUser("auditor", "describe audited", "describe group:audited-workers");

    // when
    String said =
        commandOf("auditor", "group reset audited-workers --topic audited --to-earliest --dry-run");

    // then
    assertThat(said).contains("8 finished jobs run again");
  }

  @Test
  void shouldTellACommandOfTopicsThatItsUserMayNotSee() throws Exception {
    // given
    scheduleAndWork("private");
    command("group reset private-readers --to-earliest --topic private");
    createUser("janitor", "delete group:private-*");
    Map<String, String> login =
        Map.of(
            "bootstrap.servers",
            broker.address(Listener.TCP),
            "sasl.username",
            "janitor",
            "sasl.password",
            PASSWORD);

    // when // then
    assertThat(commandOf("janitor", "queue list"))
        .containsPattern("private-workers +\\(hidden\\) +0( +-){6}");
    assertThat(commandOf("janitor", "queue describe private-workers"))
        .contains("topics that you may not describe")
        .doesNotContain("no worker has asked");
    assertThat(commandOf("janitor", "queue describe private-workers --output json"))
        .contains("\"lag\":null", "\"incomplete\":true");
    try (AdminSession session = AdminSession.of(login)) {
      for (String group : List.of("private-workers", "private-readers")) {
        StringWriter shown = new StringWriter();
        var declining = new ChangeQuestions(session.admin(), new PrintWriter(shown), _ -> true);
        assertThatThrownBy(() -> GroupDeletion.run(session.admin(), group, Optional.of(declining)))
            .hasMessageContaining("not confirmed");
        assertThat(shown.toString()).contains("topics that you may not describe");
      }
    }
  }

  @Test
  void shouldCountTheDefaultRetentionFromTheAppend() throws Exception {
    // given
    create("imported", 1, "retention.ms", "-1");
    broker.post(records("imported"), "{\"value\":\"old\",\"timestampMs\":1000}");
    console.visit("#/topics/imported/settings");
    page.awaitText("the same as retention.ms");
    var unused =
        page.eval(
            """
            { const reach = fetch;
              window.fetch = (url, how) => how?.method !== 'PATCH' ? reach(url, how)
                : new Promise((go) => { window.answer = () => go((window.fetch = reach)(url, how)); }); } 0\
            """);

    // when
    console.click("Change retention.ms");

    // then: the button waits for its preview
    unused = page.await("window.answer && document.querySelector('dialog .actions :last-child')");
    Object isDisabled = page.eval("document.querySelector('dialog .actions :last-child').disabled");
    unused = page.eval("answer()");
    assertThat(isDisabled).isEqualTo(true);
    unused = page.await("!document.querySelector('dialog .actions :last-child').disabled");
    assertThat(console.text("dialog")).doesNotContain("Deletes from");
    console.fill("dialog input", "7 days");
    page.awaitText("about 1 record");
  }

  @Test
  void shouldRegisterNothingByADoubleClick() throws Exception {
    // given
    register("twice-value", "\"int\"");
    console.visit("#/schemas/twice-value");
    console.click("Try a new version");
    console.fill("textarea", "\"long\"");
    String corner = "document.querySelector('form .actions button').getBoundingClientRect().";
    double x = ((Number) page.eval(corner + "x")).doubleValue() + 10;
    double y = ((Number) page.eval(corner + "y")).doubleValue() + 10;

    // when
    page.click(x, y, 1);
    page.awaitText("The schema is compatible.");
    page.click(x, y, 2);

    // then
    console.assertUsable("checked schema");
    assertThat(broker.get("/registry/subjects/twice-value/versions/latest").getValue("version"))
        .isEqualTo(1);
  }

  @Test
  void shouldShowThePresentDeadLettersOfAllPartitions() throws Exception {
    // given: three jobs have died twice
    create("failing", 2);
    write("failing", 0, 1);
    write("failing", 1, 2);
    work("failing", 3, "reject");
    broker.post("/v1/queues/failing-workers/redeliver", "{\"all\":true}");
    work("failing", 3, "reject");

    // when
    console.visit("#/groups/failing-workers");

    // then
    page.awaitText("It has 3 dead letters in all.");
    page.awaitText("Queue failing-workers has dead letters.");
    assertThat(console.text(".facts")).contains("Dead letters3");
    assertThat(command("queue list")).containsPattern("failing-workers +failing( +0){5} +3 ");
    console.assertUsable("dead letters");
    console.visit("#/groups");
    page.awaitText("failing-workers dead letters");
    console.assertUsable("groups");
    broker.post("/v1/queues/failing-workers/purge", "{\"all\":true,\"dead\":true}");
    assertThat(broker.get("/v1/queues/failing-workers").getMap())
        .containsEntry("deadLetters", "0")
        .containsEntry("dead", "6");
  }

  @Test
  void shouldListTheNewestRecordsOfABusyPartition() throws Exception {
    // given
    create("uneven", 6);
    write("uneven", 0, 1);
    write("uneven", 3, 20);

    // when
    console.visit("#/topics/uneven");

    // then
    awaitRows(21);
  }

  @Test
  void shouldPointToTheCopiesOfDeletedDeadLetters() throws Exception {
    // given
    create("copied", 1);
    command("queue set copied-workers --dead-letter-topic copies");
    write("copied", 0, 3);
    work("copied", 3, "reject");
    Await.until(
        "all are copied",
        () -> "3".equals(broker.get("/v1/queues/copied-workers").getString("dead")));

    // when
    broker.send("DELETE", records("copied"), "");
    console.visit("#/groups/copied-workers/dead");

    // then
    page.awaitText("Their copies are in copies, and millrace queue requeue copied-workers");
    page.awaitText("the topic no longer has 3 dead letters");
    console.assertUsable("copies");
  }

  @Test
  void shouldShowALagThatMayNotBeSeenAsUnknown() throws Exception {
    // given
    create("secret", 1);
    write("secret", 0, 5);
    command("group reset lagging --to-earliest --topic secret");
    logInWith("watcher", "describe cluster:");

    // when
    console.visit("#/groups");

    // then
    String row =
        "[...document.querySelectorAll('tr')].find((r) => r.textContent.startsWith('lagging'))";
    assertThat(page.await(row + ".textContent.includes('no members0') && " + row + ".innerText"))
        .asString()
        .containsPattern("\\t0\\t–");
    console.assertUsable("hidden lag");
    command("acl add watcher describe group:lagging");
    console.visit("#/groups/lagging");
    page.awaitText("You may not see its committed offsets.");
    assertThat(console.text(".facts")).contains("Lagunknown");
  }

  @Test
  void shouldLeadAUserWhoMayOnlyChangeSettingsToThem() {
    // when
    logInWith("tuner", "alter_configs cluster:");
    console.click("Settings");

    // then
    page.awaitText("max.connections");
    assertThat(page.eval("document.title")).asString().startsWith("Settings");
  }

  @Test
  void shouldShowTheStoredBytesOfADecodedRecord() throws Exception {
    // given
    createOrders("sized");
    console.visit("#/topics/sized");
    assertThat(console.text("td.size")).isEqualTo("6 B");

    // when
    console.visit("#/topics/sized/records?from=earliest&open=0:0");
    var unused =
        page.await(
            "(document.querySelector('[name=shape]').closest('fieldset').lastChild.click(), true)");

    // then
    unused =
        page.await(
            "/^0000  00 00 00 00 .. 06  /.test(document.querySelector('pre.whole').textContent)");
    assertThat(console.text("td.size")).isEqualTo("6 B");
    console.assertUsable("hex");
  }

  @Test
  void shouldFindKeysByTheirSchema() throws Exception {
    // given
    createOrders("keyed", "key.index.enable", "true");
    order("keyed", "eu/22");
    order("keyed", "us/1");

    // when // then
    console.visit("#/topics/keyed/rows?prefix=eu%2F");
    page.awaitText("Page 1, 2 rows");
    console.visit("#/topics/keyed/records?from=earliest&match=key%3Aeu%2F1");
    page.awaitText("1 record");
    assertThat(console.text("td.rkey")).isEqualTo("\"eu/1\"");
  }

  @Test
  void shouldOfferNoSplitOfATable() {
    // given
    console.visit("#/topics");
    console.click("Create a topic");
    console.fill("dialog input", "prices");

    // when
    console.fill("dialog select", "table");

    // then
    page.awaitText("A table cannot be split");
    console.click("Create");
    page.awaitText("No record yet");
    console.visit("#/topics/prices/settings");
    page.awaitText("topic 'prices' cannot be split");
    assertThat(console.text("main")).doesNotContain("Split the topic");
  }

  @Test
  void shouldKeepATypedOffsetThroughARefresh() throws Exception {
    // given
    create("typed", 1);
    write("typed", 0, 20);
    console.visit("#/topics/typed/records?from=offset&at=1");
    awaitRows(19);

    // when
    var unused = page.eval("document.querySelector('input.offset').setSelectionRange(1, 1)");
    console.type("input.offset", "5");
    write("typed", 0, 1);
    page.awaitText("≤ 21");

    // then
    assertThat(page.eval("document.querySelector('input.offset').value")).isEqualTo("15");
    assertThat(console.text("td.offset")).isEqualTo("15");
  }

  @Test
  void shouldAskBeforeEscOrBackTakesADraft() throws Exception {
    // given
    create("drafted", 1);
    register("kept-value", "\"int\"");
    console.visit("#/topics/drafted");
    console.click("Write a record");
    console.type("dialog[open] textarea", "draft");
    page.answerQuestions(false);
    int before = page.questions();

    // when // then
    page.press("Escape", "Escape");
    assertThat(page.questions()).isEqualTo(before + 2);
    assertThat(page.eval("document.querySelector('dialog textarea').value")).isEqualTo("draft");
    page.answerQuestions(true);
    page.press("Escape");
    console.awaitNoDialog();

    console.visit("#/schemas/kept-value");
    console.click("Try a new version");
    console.fill("textarea", "\"long\"");
    page.answerQuestions(false);
    var unused = page.eval("history.back()");
    Await.until("it has asked", () -> page.questions() == before + 4);
    unused = page.await("location.hash === '#/schemas/kept-value'");
    assertThat(page.eval("document.querySelector('textarea').value")).isEqualTo("\"long\"");
  }

  @Test
  void shouldDownloadAFileThatProduceWritesAgain() throws Exception {
    // given
    createOrders("saved");
    broker.post(
        records("saved"),
        "[{\"keyBase64\":\"/w==\",\"value\":null},{\"value\":\"a\\nb\",\"headers\":[{\"name\":\"h\",\"valueBase64\":\"/g==\"}]}]");
    create("loaded", 1);
    console.visit("#/topics/saved");
    console.click("Download…");

    // when
    assertThat(download("saved.jsonl", 0)).contains("\"valueJson\":{\"quantity\":3}");
    command("produce loaded --input records " + folder.resolve("saved.jsonl"));

    // then
    assertThat(broker.get(records("loaded")).getJsonArray("records"))
        .hasSize(3)
        .isEqualTo(broker.get(records("saved")).getJsonArray("records"));
    console.assertUsable("download again");
  }

  @Test
  void shouldDownloadUndecodedRecordsOfTheTypedSearchAsBase64() throws Exception {
    // given
    createOrders("raw");
    order("raw", "us/1");
    console.visit("#/topics/raw/records?from=earliest");
    console.fill("[name=match]", "us/");
    console.click("Download…");

    // when
    var unused = page.await("(document.querySelector('dialog [type=checkbox]').click(), true)");
    String csv = download("raw.csv", 1);

    // then
    assertThat(csv).doesNotContain("\0").contains("\"base64\",\"base64\"").hasLineCount(2);
  }

  @Test
  void shouldRefuseAUserWithAStraySpace() {
    // given
    console.visit("#/users");
    console.click("Create a user");
    console.fill("dialog input", "bob ");
    console.fill("dialog [type=password]", PASSWORD);

    // when
    console.click("Create");

    // then
    page.awaitText("so 'bob' could not log in");
    assertThat(command("user list")).doesNotContain("bob");
  }

  @Test
  void shouldWriteWithAnotherVersionAndNameADeletedOne() throws Exception {
    // given
    createOrders("versioned");
    register(
        "versioned-value", ORDER.formatted(",{\"name\":\"n\",\"type\":\"int\",\"default\":7}"));
    Object id = broker.get("/registry/subjects/versioned-value/versions/2").getValue("id");
    register("another-value", ORDER.formatted(""));
    console.visit("#/topics/versioned/records?from=earliest&open=0:0");
    console.click("Write one like it");

    // when
    console.fill("[name=schemaId]", id.toString());
    console.assertUsable("version");
    console.click("Write");

    // then
    page.awaitText("Written to partition 0, offset 1.");
    assertThat(broker.get(records("versioned") + "?decode=schema&offset=1").encode())
        .contains("{\"quantity\":3,\"n\":7}");
    broker.send("DELETE", "/registry/subjects/versioned-value/versions/1", "");
    console.visit("#/topics/versioned/records?from=earliest&open=0:0");
    page.awaitText("versioned-value, version 1");
  }

  @Test
  void shouldRestoreATopicFromItsPage() throws Exception {
    // given
    create("missed", 1);
    write("missed", 0, 2);
    broker.send("DELETE", "/v1/topics/missed", "");
    Await.until("it is in the trash", () -> broker.get("/v1/trash").encode().contains("missed"));
    console.visit("#/topics/missed");

    // when
    console.click("Restore it…");
    console.click("Restore");

    // then
    console.click("Open the topic");
    awaitRows(2);
  }

  @Test
  void shouldKeepThePageOfASearchThroughAReload() throws Exception {
    // given
    create("paged", 1);
    write("paged", 0, 60);
    console.visit("#/topics/paged/records?from=earliest");
    awaitRows(50);
    console.click("Newer");
    awaitRows(10);
    var unused = page.await("history.state");

    // when
    page.reloadBy(() -> page.send("Page.reload", new JsonObject()));

    // then
    assertThat(console.text("td.offset")).isEqualTo("50");
  }

  @Test
  void shouldSayThatAChangeWaitsAndKeepTheSpellingOfNames() {
    // given
    console.visit("#/config");
    console.click("Change num.partitions");
    console.fill("dialog [name=value]", "many");
    var unused =
        page.eval(
            """
            { const reach = fetch;
              window.fetch = (url, how) => how?.method !== 'PATCH' ? reach(url, how)
                : new Promise((go) => { window.fetch = reach; window.answer = () => go(reach(url, how)); }); } 0\
            """);

    // when
    console.click("Set for the cluster");

    // then
    page.awaitText("Waiting for the cluster to answer.");
    unused = page.eval("answer()");
    assertThat(page.await("document.querySelector('dialog .failed').innerText"))
        .asString()
        .startsWith("num.partitions");
  }
}
