package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.BrowserPage;
import io.millrace.testing.Http;
import io.millrace.testing.TestNodes;
import io.millrace.testing.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The examples of docs/websocket.md, on a node with authentication and compression. */
final class WebSocketGuideIT {
  @TempDir private Path folder;
  private TestNodes node;
  private String url;
  private String ticket;

  @BeforeEach
  void startNode() throws IOException {
    node =
        TestNodes.start(
            folder, 1, Map.of("security.mode", "enforce", "websocket.compression.enable", "true"));
    url = "ws://" + node.address(1, Listener.HTTP);
    String password =
        Files.readString(node.data(1).resolve("admin.properties"))
            .replaceFirst("(?s).*password=\"([^\"]+)\".*", "$1");
    Http admin =
        node.http(1)
            .as(
                "Basic "
                    + Base64.getEncoder()
                        .encodeToString(("admin:" + password).getBytes(StandardCharsets.UTF_8)));
    admin.post("/v1/topics/gates", "{}");
    ticket =
        admin
            .tree(
                "POST",
                "/v1/tickets",
                "{'topics':['gates'],'operations':['read','write'],'seconds':3600}")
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

  private void restartAndWrite() throws IOException {
    node.stop(node.ids());
    node.start(node.ids());
    Http writer = node.http(1).as("Bearer " + ticket);
    // A GET first, since the client's pool may have a connection to the stopped node.
    Await.until(() -> writer.get("/v1/topics/gates"));
    writer.tree("POST", "/v1/topics/gates/records", "{'key':'JFK','value':'delayed'}");
  }
}
