package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.testing.BrowserPage;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestLoop;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A move from one broker to another, made in the console in a real browser. */
@LongRun
class ConsoleLinksIT {
  private static final String MARKUP = "<img src=x>";

  @TempDir private static Path folder;
  private static GuardedBroker source;
  private static GuardedBroker broker;
  private static ConsolePage console;
  private static BrowserPage page;

  @BeforeAll
  static void logIn() throws Exception {
    Tools.require(BrowserPage.CHROMIUM);
    Path old = folder.resolve("old");
    source =
        new GuardedBroker(
            old, "transaction.state.log.num.partitions", "1", "offsets.topic.num.partitions", "1");
    broker =
        new GuardedBroker(
            folder.resolve("new"),
            "link.config.dir",
            old.toString(),
            "problem.delay.ms",
            "100",
            "cluster.name",
            "flights-production-eu");
    console = ConsolePage.open(folder.resolve("profile"), broker);
    page = console.page();
    console.logIn("admin", broker.password());
  }

  @AfterAll
  static void stop() {
    if (page != null) {
      page.close();
    }
    if (broker != null) {
      broker.close();
    }
    if (source != null) {
      source.close();
    }
  }

  @Test
  void shouldCreateWatchSwitchAndDeleteALink() throws Exception {
    // given: a topic whose first records are gone, and one whose name is taken here
    for (String topic : new String[] {"orders", "payments", "taken"}) {
      create(source, topic);
    }
    create(broker, "east.taken");
    source.send("DELETE", "/v1/topics/orders/records", "");
    write(source, "orders");

    // when, then
    createLink();
    showMirror();
    failOverStoppedMirror();
    promoteBehindTransaction();
    console.click("Delete…");
    console.confirm("old", "Delete the link");
    page.awaitText("There is no link");
  }

  private static void create(GuardedBroker at, String topic) throws Exception {
    at.post("/v1/topics/" + topic, "{\"partitions\":1}");
    write(at, topic);
  }

  private static void write(GuardedBroker to, String topic) throws Exception {
    to.post("/v1/topics/" + topic + "/records", "[{\"value\":\"a\"},{\"value\":\"b\"}]");
  }

  private static void until(Callable<Boolean> condition) {
    TestLoop.until(
        () -> {
          try {
            return condition.call();
          } catch (Exception e) {
            throw new AssertionError(e);
          }
        });
  }

  /** Opens the link's page once the link is as wanted, which spares the wait for its next look. */
  private static void visitLink(Predicate<JsonObject> isWanted) {
    until(() -> isWanted.test(broker.get("/v1/links/old")));
    console.visit("#/links");
    console.click("old");
  }

  private static JsonObject mirror(JsonObject link, int index) {
    return link.getJsonArray("mirrors").getJsonObject(index);
  }

  private static void awaitRow(String topic, String pattern) {
    var unused =
        page.await(
            "document.querySelector('tr:has([href$=\"/%s\"])').textContent.match(/%s/) !== null"
                .formatted(topic, pattern));
  }

  private static void createLink() throws Exception {
    console.click("Links");
    console.click("Create a link");
    console.fill("[name=name]", "old");
    console.fill("[name='bootstrap.servers']", "nowhere");
    console.fill("[name=topics]", "orders|payments|taken|" + MARKUP);
    console.fill("[name=prefix]", "east.");
    console.fill("[name='client.config']", "admin.properties");
    console.click("Create");
    assertThat(console.text("dialog .failed")).contains("HOST:PORT");
    // The browser reports each answer of 400 and more.
    var unused = page.errors();
    console.assertUsable("create a link");
    console.fill("[name='bootstrap.servers']", source.address(Listener.KAFKA));
    console.click("Create");
    console.awaitNoDialog();
    String quick = "{\"settings\":{\"sync.interval.ms\":\"100\",\"promotion.quiet.ms\":\"0\"}}";
    assertThat(broker.send("PATCH", "/v1/links/old", quick).statusCode()).isEqualTo(200);

    visitLink(link -> !link.getString("cause").isEmpty());
    assertThat(console.text(".note")).contains("would authenticate without TLS");
    assertThat(console.text(".facts")).as("no lag is known").endsWith("Statecopying");
    console.click("Change…");
    console.click("insecure.allow");
    console.click("Change");
    console.awaitNoDialog();

    visitLink(
        link ->
            link.getJsonArray("mirrors").size() == 2
                && link.getLong("lag") == 0
                && link.getLong("behindMs") == 0
                && !mirror(link, 0).getJsonArray("gaps").isEmpty()
                && link.getJsonObject("notes").containsKey("taken"));
    awaitRow("east.orders", "1copying00 s$");
    assertThat(console.text("main"))
        .contains(
            "another topic 'east.taken' exists here",
            "east.orders-0Offsets 0 to 1: the source had deleted",
            MARKUP)
        .doesNotContain("Delete…");
    console.click("Pause");
    console.click("Resume");
    page.awaitText("Mirroring has resumed");
  }

  private static void showMirror() throws Exception {
    String origin = "mirror of orders at " + source.address(Listener.KAFKA);
    console.visit("#/topics/east.orders/records?from=earliest&open=0:2");
    page.awaitText("Partition 0, offset 2");
    assertThat(console.text("main"))
        .contains(origin + ", by the link old: copying")
        .doesNotContain("Write", "Retention");
    console.assertUsable("a mirror");
    console.visit("#/topics/east.orders/settings");
    page.awaitText("Delete the topic");
    assertThat(console.text("main")).doesNotContain("Empty the topic");

    // Who may not describe the cluster does not learn where the source is.
    String wanted = "{\"topics\":[\"east.orders\"],\"operations\":[\"read\"]}";
    assertThat(
            page.eval(
                "fetch('v1/topics/east.orders', {headers: {Authorization: 'Bearer %s'}}).then((r) => r.text())"
                    .formatted(broker.post("/v1/tickets", wanted).getString("ticket"))))
        .asString()
        .contains("\"link\":\"old\"", "\"source\":\"\"");
  }

  private static void failOverStoppedMirror() throws Exception {
    source.send("DELETE", "/v1/topics/payments", "");
    create(source, "payments");
    until(
        () ->
            broker
                .send("GET", "/metrics", "")
                .body()
                .contains("millrace_link_partitions{cause=\"stopped\",link=\"old\"} 1"));
    console.visit("#/links");
    assertThat(console.text("tbody"))
        .contains(
            "old from " + source.address(Listener.KAFKA), "created again", "copying, 1 stopped");
    console.assertUsable("links");
    until(() -> broker.get("/v1/why?about=link+old").getString("level").equals("warn"));
    console.visit("#/why?about=link+old");
    console.click("Open the link");
    awaitRow("east.payments", "created again.*stopped");
    console.click("Only east.payments");
    console.assertUsable("a stopped mirror");
    console.click("Fail over…");
    assertThat(console.text("dialog strong"))
        .contains("east.payments can be written to", "will be missing")
        .doesNotContain("orders");
    console.assertUsable("fail over");
    console.confirm("old", "Fail over");

    visitLink(link -> mirror(link, 1).getString("state").equals("failed over"));
    page.awaitText("The source's records from offset 2 on");
    awaitRow("east.orders", "copying");
  }

  private static void promoteBehindTransaction() throws Exception {
    console.click("Compare");
    page.awaitText("1 topic different");
    console.click("Accept topic:taken");
    console.assertUsable("a comparison");
    try (KafkaProducer<String, String> open = source.openTransaction("shop", "orders", 1)) {
      console.click("Promote…");
      assertThat(console.text("dialog strong"))
          .contains("mirroring stops permanently, and east.orders");
      console.assertUsable("promote");
      console.confirm("old", "Promote");
      visitLink(link -> link.getString("waitsFor").contains("transaction"));
      page.awaitText("The promotion waits: east.orders-0: a transaction is open");
      page.awaitText("Cancel the promotion");
      console.assertUsable("a promotion waits");
      console.visit("#/topics/east.orders/partitions");
      page.awaitText("Only the source can end it");
      assertThat(
              broker
                  .send(
                      "POST",
                      "/v1/topics/east.orders/abort-transaction",
                      "{\"partition\":0,\"startOffset\":\"4\"}")
                  .body())
          .contains("is a mirror of link 'old'");
      open.commitTransaction();
    }
    visitLink(link -> link.getString("state").equals("promoted"));
    page.awaitText(
        "bootstrap.servers=" + broker.address(Listener.KAFKA).replace("127.0.0.1", "localhost"));
    console.assertUsable("promoted");
    console.visit("#/topics/east.orders");
    page.awaitText("Write a record");
    console.visit("#/links/old");
  }
}
