package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.BrowserPage;
import io.millrace.testing.TestNodes;
import io.millrace.testing.Tools;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page of docs/build/http-api.md that reads server-sent events. */
final class EventSourceGuideIT {
  @TempDir private Path folder;

  @Test
  void shouldResumeAfterAProxyHasAnsweredForTheBroker() throws Exception {
    Tools.require(BrowserPage.CHROMIUM);
    try (TestNodes node = TestNodes.start(folder, 1, Map.of());
        BrowserPage page = BrowserPage.open(folder.resolve("browser"))) {
      // given
      URI url = URI.create("http://" + node.address(1, Listener.HTTP));
      node.http(1).post("/v1/topics/delays", "{}");
      write(node, "ATL");
      page.navigate(url + "/health/ready");
      page.eval(
          Files.readString(Path.of("docs/examples/websocket/events.js")).replace("export ", ""));
      page.eval("var seen = []; follow('/v1/topics/delays', (m) => seen.push(m), 'earliest')");
      page.await("seen.some((m) => m.records) && seen.at(-1).type === 'nodeStatus'");

      // when
      node.stop(node.ids());
      refuseOneStream(new InetSocketAddress(url.getHost(), url.getPort()));
      node.start(node.ids());
      write(node, "JFK");

      // then
      String keys = "seen.flatMap((m) => m.records ?? []).map((record) => record.key)";
      assertThat(page.await(keys + ".length > 1 && " + keys + ".join()")).isEqualTo("ATL,JFK");
    }
  }

  private static void write(TestNodes node, String key) throws Exception {
    // A GET first, since the client's pool may have a connection to the stopped node.
    Await.until(() -> node.http(1).get("/v1/topics/delays"));
    node.http(1).tree("POST", "/v1/topics/delays/records", "{'key':'" + key + "','value':'v'}");
  }

  private static void refuseOneStream(InetSocketAddress address) throws Exception {
    CountDownLatch refused = new CountDownLatch(1);
    HttpServer proxy = HttpServer.create(address, 0);
    proxy.createContext(
        "/v1/topics",
        exchange -> {
          exchange.sendResponseHeaders(503, -1);
          exchange.close();
          refused.countDown();
        });
    proxy.start();
    try {
      assertThat(refused.await(30, TimeUnit.SECONDS)).isTrue();
    } finally {
      proxy.stop(0);
    }
  }
}
