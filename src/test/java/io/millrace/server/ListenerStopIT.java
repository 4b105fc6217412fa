package io.millrace.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.TestNodes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The listeners of a stopping node share one grace period. */
class ListenerStopIT {
  private static final String UNFINISHED_REQUEST =
      """
      POST /v1/topics/t HTTP/1.1\r
      Host: localhost\r
      Content-Type: application/json\r
      Content-Length: 2\r
      Expect: 100-continue\r
      \r
      """;

  @TempDir Path folder;

  @Test
  void shouldCloseTheOtherListenersWhileOneWaitsForARequest() throws Exception {
    try (TestNodes nodes = TestNodes.start(folder, 1, Map.of("shutdown.timeout.ms", "600000"))) {
      int tcpPort = nodes.port(1, Listener.TCP);
      CompletableFuture<Void> stopped;
      try (Socket http = connect(nodes.port(1, Listener.HTTP))) {
        // given
        http.getOutputStream().write(UNFINISHED_REQUEST.getBytes(US_ASCII));
        var answer = new BufferedReader(new InputStreamReader(http.getInputStream(), US_ASCII));
        assertThat(answer.readLine()).contains("100 Continue");

        // when
        stopped = CompletableFuture.runAsync(() -> nodes.stop(List.of(1)));

        // then
        Await.until("the TCP listener is closed", () -> isClosed(tcpPort));
        assertThat(stopped).isNotDone();
      }
      stopped.join();
    }
  }

  private static Socket connect(int port) throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), port);
  }

  private static boolean isClosed(int port) throws IOException {
    try (var _ = connect(port)) {
      return false;
    } catch (ConnectException _) {
      return true;
    }
  }
}
