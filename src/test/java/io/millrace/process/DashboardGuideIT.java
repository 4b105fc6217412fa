package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.LiveTable;
import io.millrace.client.MillraceClient;
import io.millrace.client.TableQuery;
import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.BrowserPage;
import io.millrace.testing.TestNodes;
import io.millrace.testing.Tools;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples of docs/build/dashboard.md, through a restart of their node. */
final class DashboardGuideIT {
  private static final Path EXAMPLE = Path.of("docs/examples/dashboard");

  @TempDir private Path folder;
  private HttpServer site;
  private TestNodes node;

  @BeforeEach
  void start() throws IOException {
    site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node = TestNodes.start(folder, 1, Map.of("http.allowed.origins", origin()));
    site.createContext("/", this::serve);
    site.start();
    JsonObject settings = JsonObject.of("cleanup.policy", "compact", "key.index.enable", "true");
    node.http(1).post("/v1/topics/prices", JsonObject.of("settings", settings));
    node.http(1).post("/v1/topics/trades", "{}");
    write("prices", "ACME", "12");
    write("prices", "INIT", "7");
    write("prices", "ZETA", "3");
  }

  @AfterEach
  void stop() {
    site.stop(0);
    node.close();
  }

  @Test
  void shouldKeepThePageCurrentWhileItsKeysChange() throws Exception {
    Tools.require(BrowserPage.CHROMIUM);
    try (BrowserPage page = BrowserPage.open(folder.resolve("browser"))) {
      // given
      page.navigate(origin() + "/index.html");
      page.awaitText("ACME 12\nINIT 7");
      page.eval(
          """
          var shown = document.getElementById('prices'), drawn = [], plain = '';
          new MutationObserver(() => drawn.push(shown.textContent)).observe(shown, { childList: true });
          var draw = (rows) => plain = [...rows.values()].map(({ value }) => value).join();
          import('./socket.js').then(({ followTable }) => {
            followTable('ws://%s/v1/topics/prices', "key IN ('ZETA')", draw, new AbortController().signal);
          })
          """
              .formatted(node.address(1, Listener.HTTP)));
      page.await("plain === '3'");

      // when
      page.eval(
          """
          var field = document.getElementById('keys');
          field.value = 'ACME ZETA';
          field.dispatchEvent(new Event('change'))
          """);
      page.awaitText("ACME 12\nZETA 3");
      write("trades", "ZETA", "bought");
      page.awaitText("ZETA bought");
      restart();
      write("prices", "ZETA", "4");
      write("trades", "ZETA", "sold");

      // then
      page.awaitText("ACME 12\nZETA 4");
      page.awaitText("ZETA sold\nZETA bought");
      page.await("plain === '4'");
      assertThat(page.eval("drawn.every((text) => text.includes('ACME 12'))")).isEqualTo(true);
    }
  }

  @Test
  void shouldKeepAJavaTableOfFiveThousandKeysCurrent() throws Exception {
    Vertx vertx = Vertx.vertx();
    try {
      // given
      LiveTable prices =
          MillraceClient.create(vertx, Map.of("bootstrap.servers", node.addresses(Listener.TCP)))
              .table(TableQuery.of("prices").keys(List.of("ACME", "INIT")));
      prices.ready().await();
      assertThat(prices.rows()).map(ConsumerRecord::valueText).containsOnly("12", "7");

      // when
      prices
          .setKeys(IntStream.range(0, 5_000).mapToObj(i -> i == 0 ? "ZETA" : "key-" + i).toList())
          .await();
      restart();
      write("prices", "key-4999", "1");

      // then
      Await.until(() -> prices.get("key-4999").orElseThrow());
      assertThat(prices.rows()).map(ConsumerRecord::valueText).containsOnly("3", "1");
    } finally {
      vertx.close().await();
    }
  }

  private String origin() {
    return "http://127.0.0.1:" + site.getAddress().getPort();
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      Path file = EXAMPLE.resolve(exchange.getRequestURI().getPath().substring(1));
      if (!Files.isRegularFile(file)) {
        exchange.sendResponseHeaders(404, -1);
        return;
      }
      String text =
          Files.readString(file).replace("127.0.0.1:8080", node.address(1, Listener.HTTP));
      String type = file.toString().endsWith(".js") ? "text/javascript" : "text/html";
      exchange.getResponseHeaders().set("Content-Type", type);
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(text.getBytes(StandardCharsets.UTF_8));
    }
  }

  private void restart() {
    node.stop(node.ids());
    node.start(node.ids());
    // The HTTP client's pool may have a connection to the stopped node.
    Await.until(() -> node.http(1).get("/v1/topics/prices"));
  }

  private void write(String topic, String key, String value) throws IOException {
    node.http(1)
        .post("/v1/topics/" + topic + "/records", JsonObject.of("key", key, "value", value));
  }
}
