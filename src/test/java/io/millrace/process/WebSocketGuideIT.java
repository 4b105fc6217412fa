package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.BrowserPage;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestNodes;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The examples of docs/build/websocket.md, on a node with authentication and compression. */
final class WebSocketGuideIT {
  @TempDir private Path folder;
  private TestNodes node;
  private String url;
  private String ticket;
  private String administrator;

  @BeforeEach
  void startNode() throws IOException {
    node =
        TestNodes.start(
            folder, 1, Map.of("security.mode", "enforce", "websocket.compression.enable", "true"));
    url = "ws://" + node.address(1, Listener.HTTP);
    String password =
        Files.readString(node.data(1).resolve("admin.properties"))
            .replaceFirst("(?s).*password=\"([^\"]+)\".*", "$1");
    administrator =
        "Basic "
            + Base64.getEncoder()
                .encodeToString(("admin:" + password).getBytes(StandardCharsets.UTF_8));
    node.http(1).as(administrator).post("/v1/topics/gates", "{}");
    ticket = ticketFor(3_600);
  }

  private String ticketFor(int seconds) throws IOException {
    String request = "{'topics':['gates'],'operations':['read','write'],'seconds':%s}";
    return node.http(1)
        .as(administrator)
        .tree("POST", "/v1/tickets", request.formatted(seconds))
        .get("ticket")
        .asText();
  }

  @AfterEach
  void stopNode() {
    node.close();
  }

  static List<List<String>> examples() {
    return ReaderProcess.LIBRARIES == null
        ? List.of(ReaderProcess.JDK_EXAMPLE)
        : List.of(ReaderProcess.JDK_EXAMPLE, ReaderProcess.PYTHON_EXAMPLE);
  }

  @ParameterizedTest
  @MethodSource("examples")
  void shouldProduceAndResumeInAProgram(List<String> example) throws IOException {
    Map<String, String> environment = Map.of("MILLRACE_TICKET", ticket);
    String large = "boarding".repeat(5_000);
    try (var consumer = new ReaderProcess(folder, example, environment, url);
        var producer = new ReaderProcess(folder, example, environment, url, "ATL", large)) {
      // given
      assertThat(producer.next(1)).containsExactly("stored at offset 0");
      assertThat(consumer.next(1)).containsExactly("ATL " + large);

      // when
      restartAndWrite();

      // then
      assertThat(consumer.next(1)).containsExactly("JFK delayed");
    }
  }

  @Test
  void shouldProduceAndResumeInABrowser() throws Exception {
    Tools.require(BrowserPage.CHROMIUM);
    try (BrowserPage page = BrowserPage.open(folder.resolve("browser"))) {
      // given
      page.navigate(url.replace("ws:", "http:") + "/health/ready");
      page.eval(
          Files.readString(Path.of("docs/examples/websocket/page.js")).replace("export ", ""));
      page.eval(
          """
          var url = '%s', getTicket = async () => '%s', seen = [], requests = 0;
          var failsAtRestart = () => ++requests === 2 ? Promise.reject(new Error('502')) : getTicket();
          consume([url], (record) => seen.push(record.key + ' ' + record.value.length), failsAtRestart);
          produce(url, { key: 'ATL', value: 'boarding'.repeat(50000) }, getTicket)
          """
              .formatted(url, ticket));
      page.await("seen.length === 1");

      // when
      restartAndWrite();

      // then
      assertThat(page.await("seen.length > 1 && seen.join()")).isEqualTo("ATL 400000,JFK 7");
      assertThat(page.eval("consume([url], () => {}, async () => 'wrong').catch((e) => e.name)"))
          .isEqualTo("Error");
    }
  }

  @Test
  void shouldRenewTheTicketAndResumeWithFetch() throws Exception {
    Tools.require(BrowserPage.CHROMIUM);
    try (Backend backend = new Backend();
        BrowserPage page = BrowserPage.open(folder.resolve("browser"))) {
      // given
      write("ATL", "boarding".repeat(50_000));
      page.navigate(url.replace("ws:", "http:") + "/health/ready");
      page.eval(
          Files.readString(Path.of("docs/examples/websocket/fetch-events.js"))
              .replace("export ", ""));
      page.eval(
          """
          var seen = [], getTicket = async () => {
            const response = await fetch('%s');
            if (!response.ok) throw new Error(response.status);
            return response.text();
          };
          void follow(['/v1/topics/gates'], getTicket, (record) => seen.push(record.key + ' ' + record.value.length))
          """
              .formatted(backend.url()));
      page.await("seen.length === 1");

      // when
      backend.awaitRenewal();
      restartAndWrite();

      // then
      assertThat(page.await("seen.length > 1 && seen.join()")).isEqualTo("ATL 400000,JFK 7");
      assertThat(
              page.eval("follow(['/v1/topics/pay'], getTicket, () => {}).catch((e) => e.message)"))
          .asString()
          .contains("may not");
    }
  }

  @Test
  @LongRun
  @EnabledIfSystemProperty(named = "millrace.websocket.libraries", matches = ".+")
  void shouldRenewTheTicketAndResumeWithOkHttp() throws Exception {
    List<String> example =
        ReaderProcess.java(
            ReaderProcess.LIBRARIES + "/lib/*", "docs/examples/websocket/OkHttpEvents.java");
    String topics = url.replace("ws:", "http:") + "/v1/topics/";
    String large = "boarding".repeat(5_000);
    write("ATL", large);
    try (Backend backend = new Backend()) {
      try (var reader =
          new ReaderProcess(folder, example, Map.of(), topics + "gates", backend.url())) {
        // given
        assertThat(reader.next(1)).containsExactly("ATL " + large);

        // when
        backend.awaitRenewal();
        restartAndWrite();

        // then
        assertThat(reader.next(1)).containsExactly("JFK delayed");
        assertThat(reader.errors()).contains("CREDENTIAL_EXPIRED", "no ticket: status 502");
      }
      try (var refused =
          new ReaderProcess(folder, example, Map.of(), topics + "pay", backend.url())) {
        Await.until("a refusal", () -> refused.errors().contains("IllegalStateException: User:"));
      }
    }
  }

  /**
   * A route for tickets. They expire in two seconds. The second request fails, and the third gets
   * the expired ticket.
   */
  private final class Backend implements AutoCloseable {
    private final HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final AtomicInteger requests = new AtomicInteger();
    private String last = "";

    Backend() throws IOException {
      server.createContext("/ticket", this::answer);
      server.start();
    }

    private void answer(HttpExchange exchange) throws IOException {
      try (exchange) {
        int request = requests.incrementAndGet();
        boolean fails = request == 2;
        if (request != 2 && request != 3) {
          last = ticketFor(2);
        }
        byte[] body = (fails ? "busy" : last).getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().add("Access-Control-Allow-Origin", "*");
        exchange.sendResponseHeaders(fails ? 502 : 200, body.length);
        exchange.getResponseBody().write(body);
      }
    }

    String url() {
      return "http://127.0.0.1:" + server.getAddress().getPort() + "/ticket";
    }

    void awaitRenewal() {
      Await.until("requests until a valid ticket", () -> requests.get() > 3);
    }

    @Override
    public void close() {
      server.stop(0);
    }
  }

  private void restartAndWrite() throws IOException {
    node.stop(node.ids());
    node.start(node.ids());
    write("JFK", "delayed");
  }

  private void write(String key, String value) throws IOException {
    Http writer = node.http(1).as("Bearer " + ticket);
    // A GET first, since the client's pool may have a connection to the stopped node.
    Await.until(() -> writer.get("/v1/topics/gates"));
    writer.post("/v1/topics/gates/records", JsonObject.of("key", key, "value", value));
  }
}
