package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.TerminalRun;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.TestTls;
import io.millrace.testing.Await;
import io.millrace.testing.BrowserPage;
import io.millrace.testing.LongRun;
import io.millrace.testing.Tools;
import io.vertx.core.Vertx;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who sees what in the console, in a real browser: sessions, rights, TLS and a sign-on proxy. */
@LongRun
final class ConsoleSessionsIT {
  private static final String SECRET = "only-for-readers";
  private static final String PASSWORD = "a secret of ann";
  private static final String TICKET = "Object.values(sessionStorage)[0]";

  /** Pages, each with the resource that it needs, and a text that it then shows. */
  private static final List<String> PAGES =
      List.of(
          "transactions transactional-id:ledger ledger", // First, since it times out.
          "overview hidden hidden",
          "topics hidden hidden",
          "topics/hidden/settings hidden retention.ms",
          "schemas hidden hidden-value",
          "schemas/hidden-value hidden double",
          "groups group:billing billing",
          "groups/billing group:billing Time lag",
          "why?about=group+billing group:billing Nothing is known to be wrong",
          "nodes cluster: is the controller",
          "links cluster: There is no link",
          "users cluster: describe topic pay",
          "quotas cluster: user bob",
          "config cluster: max.connections");

  @TempDir private Path folder;
  private GuardedBroker broker;
  private ConsolePage console;
  private BrowserPage page;

  private void start(String... settings) throws Exception {
    Tools.require(BrowserPage.CHROMIUM);
    broker = new GuardedBroker(folder.resolve("data"), settings);
    for (String topic : List.of("pay", "hidden")) {
      broker.post(
          "/v1/topics/" + topic, "{\"partitions\":1,\"settings\":{\"key.index.enable\":true}}");
      broker.post(
          "/v1/topics/" + topic + "/records", JsonObject.of("key", "k", "value", SECRET).encode());
    }
    Files.writeString(folder.resolve("password"), PASSWORD);
    command("user create ann --password-file " + folder.resolve("password"));
    command("acl add ann describe pay");
    console = ConsolePage.open(folder.resolve("profile"), broker);
    page = console.page();
  }

  @AfterEach
  void stop() {
    if (page != null) {
      page.close();
    }
    if (broker != null) {
      broker.close();
    }
  }

  private void command(String words) {
    String login = " --login " + folder.resolve("data/admin.properties");
    TerminalRun.run((words + login + " -b " + broker.address(Listener.TCP)).split(" "));
  }

  private String ticket(int seconds) throws Exception {
    JsonObject all =
        JsonObject.of("topics", List.of("*"), "operations", List.of("all"), "seconds", seconds);
    return broker.post("/v1/tickets", all.encode()).getString("ticket");
  }

  private void awaitGone(String text) {
    var unused = page.await("!document.body.textContent.includes(" + Json.encode(text) + ")");
  }

  @Test
  void shouldEndOnlyThisSessionAtTheLogOut() throws Exception {
    // given
    start();
    console.logIn("admin", broker.password());
    assertThat(console.text(".who")).isEqualTo("admin");
    String ended = (String) page.eval(TICKET);
    String other = ticket(600);

    // when
    page.reloadBy(() -> console.click("Log out"));

    // then
    assertThat(Stream.of(ended, other))
        .map(each -> broker.http().as("Bearer " + each).send("GET", "/v1/topics", "").statusCode())
        .containsExactly(401, 200);
  }

  @ParameterizedTest
  @CsvSource({"#/topics/pay/records?from=earliest, " + SECRET, "#/users, describe topic pay"})
  void shouldEmptyThePageAtTheEndOfItsSession(String address, String text) throws Exception {
    // given
    start();
    console.logIn("admin", broker.password());
    console.visit(address);
    String brief = Json.encode(ticket(8));
    page.reloadBy(
        () ->
            page.eval(
                "sessionStorage[Object.keys(sessionStorage)[0]] = "
                    + brief
                    + "; location.reload()"));
    page.awaitText(text);

    // when
    Await.until("the session ends", () -> page.eval("sessionStorage.length").equals(0));

    // then
    awaitGone(text);
    console.logIn("ann", PASSWORD);
    page.awaitText("You do not have permission");
    awaitGone(text);
  }

  @Test
  void shouldShowARestrictedUserItsTopicsAndRecordsOnlyWhileItMayReadThem() throws Exception {
    // given
    start();
    console.logIn("ann", PASSWORD);
    console.visit("#/topics");
    page.awaitText("1 topic");
    assertThat(console.text("main")).contains("pay").doesNotContain("hidden");

    // when // then
    for (String tab :
        List.of("records", "records?from=earliest", "rows", "timeline?key=aw%3D%3D")) {
      console.visit("#/topics/pay/" + tab);
      page.awaitText("may not READ");
      command("acl add ann read pay");
      page.awaitText(SECRET);
      command("acl remove ann read pay");
      awaitGone(SECRET);
    }
  }

  @Test
  void shouldEmptyEveryPageWhenItsPermissionEnds() throws Exception {
    // given
    start(
        "transaction.state.log.num.partitions",
        "1",
        "share.coordinator.state.topic.num.partitions",
        "1");
    broker.post("/registry/subjects/hidden-value/versions", "{\"schema\":\"\\\"double\\\"\"}");
    broker.post("/v1/groups/billing/positions", "{\"topic\":\"hidden\",\"to\":\"earliest\"}");
    broker.openTransaction("ledger", "pay", 1).close(Duration.ZERO);
    command("quota set --user bob producer_byte_rate=1000");
    console.logIn("ann", PASSWORD);

    // when // then
    for (String each : PAGES) {
      String[] words = each.split(" ", 3);
      command("acl add ann all " + words[1]);
      console.visit("#/" + words[0]);
      page.awaitText(words[2]);
      command("acl remove ann all " + words[1]);
      awaitGone(words[2]);
    }
  }

  @Test
  void shouldFollowTheUserOfASignOnProxy() throws Exception {
    // given
    start();
    AtomicReference<String> token = new AtomicReference<>("Bearer " + ticket(600));
    Vertx vertx = Vertx.vertx();
    try {
      page.navigate("http://127.0.0.1:" + proxy(vertx, token) + "/#/topics/pay");
      page.awaitText(SECRET);
      assertThat(console.text(".who")).isEqualTo("admin");

      // when
      token.set(
          "Basic "
              + Base64.getEncoder()
                  .encodeToString(("ann:" + PASSWORD).getBytes(StandardCharsets.UTF_8)));

      // then
      var unused = page.await("document.querySelector('.who').textContent === 'ann'");
      page.awaitText("may not READ");
      awaitGone(SECRET);
    } finally {
      vertx.close().await();
    }
  }

  /** Starts a proxy that adds a log-in to each request, and returns its port. */
  private int proxy(Vertx vertx, AtomicReference<String> authorization) {
    NetClient client = vertx.createNetClient();
    return vertx
        .createNetServer()
        .connectHandler(
            browser -> {
              browser.pause();
              client
                  .connect(broker.uri("/").getPort(), "127.0.0.1")
                  .onFailure(cause -> browser.close())
                  .onSuccess(
                      node -> {
                        node.pipeTo(browser);
                        browser.closeHandler(closed -> node.close());
                        browser.handler(
                            data -> {
                              String line = " HTTP/1.1\r\n";
                              String text =
                                  data.toString(StandardCharsets.ISO_8859_1)
                                      .replace(
                                          line,
                                          line + "Authorization: " + authorization.get() + "\r\n");
                              node.write(text, "ISO-8859-1");
                            });
                        browser.resume();
                      });
            })
        .listen(0, "127.0.0.1")
        .await()
        .actualPort();
  }

  @Test
  void shouldLogInAndFollowRecordsOverTls() throws Exception {
    // given
    start();
    String password = broker.password();
    broker.close();
    broker =
        new GuardedBroker(
            folder.resolve("data"),
            "http.tls.enable",
            "true",
            "tls.certificate.file",
            TestTls.pem("server", "cert"),
            "tls.key.file",
            TestTls.pem("server", "key"));
    page.send("Security.setIgnoreCertificateErrors", JsonObject.of("ignore", true));

    // when
    page.navigate("https://127.0.0.1:" + broker.uri("/").getPort() + "/#/topics/pay");
    console.logIn("admin", password);

    // then
    page.awaitText(SECRET);
    page.awaitText("wss://127.0.0.1:");
  }

  @Test
  void shouldRestoreATopicFromTheObjectStore() throws Exception {
    // given
    start("remote.storage.url", folder.resolve("bucket").toString(), "log.trash.ms", "0");
    command("topic alter pay --config remote.storage.enable=true");
    command("cluster backup --partial");
    broker.send("DELETE", "/v1/topics/pay", "");
    console.logIn("admin", broker.password());
    console.visit("#/topics");

    // when
    console.click("Restore a topic…");
    console.fill("dialog [name=topic]", "pay");
    console.click("Restore");

    // then
    page.awaitText("pay is restored from a backup");
    console.click("Open the topic");
    page.awaitText(SECRET);
  }
}
