package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.TerminalRun;
import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.BrowserPage;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestNodes;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The console of a cluster in a real browser, while the cluster changes under its previews. */
@LongRun
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConsoleNodesIT {
  private static final String PASSWORD = "a-long-password";
  private static final String CHANGED = "The preview has changed, so nothing was done.";

  @TempDir private static Path folder;
  private static TestNodes nodes;
  private static Http admin;
  private static ConsolePage console;
  private static BrowserPage page;

  @BeforeAll
  static void start() throws Exception {
    Tools.require(BrowserPage.CHROMIUM);
    Path password = Files.writeString(folder.resolve("password"), PASSWORD);
    nodes =
        TestNodes.start(
            folder,
            3,
            Map.of(
                "security.mode", "enforce", "security.admin.password.file", password.toString()));
    byte[] login = ("admin:" + PASSWORD).getBytes(StandardCharsets.UTF_8);
    admin = nodes.http(1).as("Basic " + Base64.getEncoder().encodeToString(login));
    Await.until(
        "the administrator exists", () -> admin.send("GET", "/v1/cluster").statusCode() == 200);
    for (String topic : List.of("first", "second")) {
      admin.post("/v1/topics/" + topic, "{\"partitions\":1,\"replicationFactor\":3}");
    }
    Files.writeString(
        folder.resolve("login"), "sasl.username=admin\nsasl.password=" + PASSWORD + "\n");
    console = new ConsolePage(BrowserPage.open(folder.resolve("profile")));
    page = console.page();
    page.look(ConsolePage.WIDE, false);
    page.navigate("http://" + nodes.address(1, Listener.HTTP) + "/");
    console.logIn("admin", PASSWORD);
  }

  @AfterAll
  static void stop() {
    if (page != null) {
      page.close();
    }
    if (nodes != null) {
      nodes.close();
    }
  }

  private static String command(String words) {
    String login = " --login " + folder.resolve("login");
    return TerminalRun.run((words + login + " -b " + nodes.address(1, Listener.TCP)).split(" "));
  }

  private static void logIn(String user) {
    page.reloadBy(() -> page.eval("sessionStorage.clear(); setTimeout(() => location.reload())"));
    console.logIn(user, PASSWORD);
  }

  private static void awaitNoMoves() {
    Await.until("nothing moves", () -> admin.get("/v1/cluster/moves").getInteger("count") == 0);
  }

  private static JsonObject third() throws IOException {
    return Http.objects(admin.get("/v1/cluster"), "brokers").get(2);
  }

  @Test
  @Order(1)
  void shouldNotReportAReaderOnTheOverviewAsRejected() throws Exception {
    // given
    command("user create ann --password-file " + folder.resolve("password"));
    command("acl add ann read first");

    // when
    logIn("ann");
    page.awaitText("Busiest topics");
    var unused =
        page.await(
            "performance.getEntriesByType('resource').filter((r) => r.name.endsWith('/problems')).length > 1");
    logIn("admin");

    // then
    assertThat(admin.get("/v1/problems").encode()).doesNotContainPattern("\\bann\\b");
  }

  @Test
  @Order(2)
  void shouldRebalanceOnlyAsPreviewed() throws Exception {
    // given
    awaitNoMoves();
    console.visit("#/nodes");
    console.click("Rebalance…");
    var unused = page.await("document.querySelector('dialog table')");

    // when
    String jaas =
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"admin\" password=\"%s\";";
    try (Admin kafka =
        Admin.create(
            Map.of(
                "bootstrap.servers",
                nodes.address(1, Listener.KAFKA),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                jaas.formatted(PASSWORD)))) {
      Map<Integer, List<Integer>> onFirst = new HashMap<>();
      IntStream.range(0, 9).forEach(partition -> onFirst.put(partition, List.of(1)));
      kafka.createTopics(List.of(new NewTopic("uneven", onFirst))).all().get();
    }
    Await.until(
        "the plan is even",
        () -> admin.get("/v1/cluster/plan?action=rebalance").getInteger("moves") == 6);
    console.click("Rebalance");

    // then
    page.awaitText(CHANGED);
    assertThat(admin.get("/v1/cluster/moves").getInteger("count")).isZero();
    page.awaitText("6 partitions to move");
    var _ = page.errors(); // The browser reports each refused request.
    console.assertUsable("rebalance");
    console.click("Rebalance");
    page.awaitText("6 partitions move.");
    awaitNoMoves();
    admin.send("DELETE", "/v1/topics/uneven");
  }

  @Test
  @Order(3)
  void shouldForgetNoNodeAfterItsPreviewHasChanged() throws Exception {
    // given
    nodes.stop(List.of(3));
    Await.until("node 3 is down", () -> third().getBoolean("fenced"));
    console.visit("#/nodes");
    console.click("Forget… node 3");
    var unused = page.await("document.querySelector('dialog').textContent.includes('first')");

    // when
    admin.send("DELETE", "/v1/topics/first");
    console.click("Forget node 3");

    // then
    page.awaitText(CHANGED);
    assertThat(third().getInteger("nodeId")).isEqualTo(3);
    console.click("Close");
    console.awaitNoDialog();
  }

  @Test
  @Order(4)
  void shouldDrainAndForgetANodeAsPreviewed() throws Exception {
    // given
    console.visit("#/nodes");
    page.awaitText("Voters: 1, 2, 3.");
    var _ = page.errors(); // The browser reports each refused request.
    console.assertUsable("node down");
    console.click("Drain… node 3");
    var unused = page.await("document.querySelector('dialog').textContent.includes('second')");

    // when
    admin.send("DELETE", "/v1/topics/second");
    console.click("Drain node 3");

    // then
    page.awaitText(CHANGED);
    assertThat(third().getBoolean("draining")).isFalse();
    unused = page.await("!document.querySelector('dialog').textContent.includes('second')");
    console.click("Drain node 3");
    page.awaitText("Node 3 is being drained.");
    Await.until("it has no replica", () -> third().getInteger("replicas") == 0);
    console.click("Forget… node 3");
    console.click("Forget node 3");
    page.awaitText("Node 3 is forgotten.");
    page.awaitText("Two nodes have one voter");
    console.assertUsable("two nodes of a cluster");
  }
}
