package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.millrace.endpoint.Listener;
import io.millrace.testing.BrowserPage;
import io.millrace.testing.TestNodes;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The example of docs/build/outputs.md, and the JavaScript client's outputs. */
@Timeout(180)
final class OutputsGuideIT {
  private static final Path EXAMPLE = Path.of("docs/examples/answers");
  private static final String ANSWER = "document.querySelector('#answer').textContent";
  private static final String STATE = "document.querySelector('#state').textContent";

  @TempDir private Path folder;

  @Test
  void shouldShowOneAnswerThroughAReloadAndAKilledWorker() throws Exception {
    // given
    Tools.require(BrowserPage.CHROMIUM);
    Tools.requireNode();
    HttpServer site =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    String origin = "http://127.0.0.1:" + site.getAddress().getPort();
    Map<String, String> settings =
        Map.of(
            "http.allowed.origins", origin,
            "group.share.record.lock.duration.ms", "3000",
            "offsets.topic.num.partitions", "1",
            "share.coordinator.state.topic.num.partitions", "1");
    List<Process> workers = new ArrayList<>();
    try (TestNodes node = TestNodes.start(folder, 1, settings);
        BrowserPage page = BrowserPage.open(folder.resolve("browser"))) {
      String address = node.address(1, Listener.HTTP);
      serve(site, address);
      node.http(1).post("/v1/topics/questions", "{}");
      node.http(1)
          .post(
              "/v1/topics/answers",
              JsonObject.of(
                  "settings", Map.of("output.enable", "true", "output.queue", "answerers")));
      page.navigate(origin + "/index.html");
      ask(page, "Why?");

      // when
      workers.add(startWorker(address));
      page.awaitText("You asked:");
      workers.getFirst().destroyForcibly().waitFor();
      page.reloadBy(() -> page.eval("location.reload()"));
      page.awaitText("You asked:");
      page.eval(
          """
          var pieces = [], events = new EventSource('http://%s/v1/topics/answers/outputs/' + location.search.slice(5));
          events.onmessage = ({ data }) => {
            const event = JSON.parse(data);
            if (event.type === 'begin') pieces = [];
            else pieces.push(event.state ?? event);
          }"""
              .formatted(address));
      workers.add(startWorker(address));

      // then
      page.await(STATE + " === 'finished'");
      assertThat(page.eval(ANSWER)).isEqualTo("You asked: Why? The answer is 42. ");
      page.await("events.readyState === EventSource.CLOSED");
      assertThat(page.eval("pieces.join('')"))
          .isEqualTo("You asked: Why? The answer is 42. finished");

      ask(page, "again ".repeat(1_000));
      page.awaitText("You asked:");
      page.eval("document.querySelector('#cancel').click()");
      page.await(STATE + " === 'cancelled'");
      page.await(
          "[...document.querySelectorAll('li')].map((each) => each.textContent.split(' ')[1]).sort().join() === 'cancelled,finished'");
    } finally {
      workers.forEach(Process::destroyForcibly);
      site.stop(0);
    }
  }

  private static void ask(BrowserPage page, String question) {
    page.await("document.readyState === 'complete' && document.forms.length === 1");
    page.reloadBy(
        () ->
            page.eval(
                "document.forms[0].question.value = '%s'; document.forms[0].requestSubmit()"
                    .formatted(question)));
  }

  private static String example(String file, String address) throws IOException {
    return Files.readString(EXAMPLE.resolve(file)).replace("127.0.0.1:8080", address);
  }

  private static Process startWorker(String address) throws Exception {
    Path client = Path.of("src/main/resources/io/millrace/javascript/millrace.js");
    String program =
        example("worker.mjs", address).replace("'millrace'", "'" + client.toUri() + "'");
    return JavaScriptClientIT.node("--input-type=module", "--eval", program);
  }

  private static void serve(HttpServer site, String address) throws IOException {
    for (String file : List.of("index.html", "page.js")) {
      byte[] text = example(file, address).getBytes(StandardCharsets.UTF_8);
      site.createContext(
          "/" + file,
          exchange -> {
            try (exchange) {
              String type = file.endsWith(".js") ? "text/javascript" : "text/html";
              exchange.getResponseHeaders().set("Content-Type", type);
              exchange.sendResponseHeaders(200, text.length);
              exchange.getResponseBody().write(text);
            }
          });
    }
    site.start();
  }

  @Test
  void shouldWriteAndReadInJavaScriptWithinATicket() throws Exception {
    // given
    Tools.requireNode();
    try (GuardedBroker broker =
        new GuardedBroker(
            folder,
            "offsets.topic.num.partitions",
            "1",
            "share.coordinator.state.topic.num.partitions",
            "1")) {
      broker.post(
          "/v1/topics/replies", "{\"settings\":{\"output.enable\":true,\"erasure.enable\":true}}");
      broker.post("/v1/topics/requests", "{\"settings\":{\"erasure.enable\":true}}");
      broker.post("/registry/subjects/requests-key/versions", "{\"schema\":\"\\\"string\\\"\"}");

      // when // then
      JavaScriptClientIT.run(
          "src/test/resources/javascript/outputs.mjs",
          broker.uri("/").toString(),
          broker.password());
    }
  }
}
