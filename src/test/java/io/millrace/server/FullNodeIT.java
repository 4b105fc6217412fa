package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose clients have taken all of its connections. */
final class FullNodeIT {
  @TempDir private Path folder;
  private final List<Socket> clients = new ArrayList<>();
  private GuardedBroker broker;

  @AfterEach
  void stop() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
    broker.close();
  }

  /** Asks on a new connection, which stays open. */
  private int status(String path) throws IOException {
    Socket socket = new Socket("127.0.0.1", broker.uri("/").getPort());
    clients.add(socket);
    String request = "GET %s HTTP/1.1\r\nHost: localhost\r\nAuthorization: %s\r\n\r\n";
    socket
        .getOutputStream()
        .write(request.formatted(path, broker.authorization()).getBytes(StandardCharsets.UTF_8));
    byte[] head = socket.getInputStream().readNBytes("HTTP/1.1 200".length());
    return Integer.parseInt(new String(head, StandardCharsets.UTF_8).split(" ")[1]);
  }

  private CommandResult run(String command) {
    String line =
        "%s -b %s --login %s"
            .formatted(command, broker.address(Listener.TCP), folder.resolve("admin.properties"));
    return TerminalRun.result(Map.of(), line.split(" "));
  }

  @Test
  void shouldServeProbesMetricsAndAdministratorsButNobodyElse() throws IOException {
    // given
    broker = new GuardedBroker(folder, "max.connections", "4");
    for (int i = 0; i < 4; i++) {
      assertThat(status("/v1/topics")).isEqualTo(200);
    }

    // when // then
    for (String path : List.of("/health/live", "/health/serving", "/metrics", "/v1/problems")) {
      assertThat(status(path)).as(path).isEqualTo(200);
    }
    for (String path : List.of("/v1/topics", "/health/accepting", "/health/../v1/topics")) {
      assertThat(status(path)).as(path).isEqualTo(503);
    }
    assertThat(run("topic list --property client.id=shop --property request.timeout.ms=500").err())
        .contains("max.connections");
    run("config set max.connections=100").succeeded();
    Await.until("there is room", () -> status("/v1/topics") == 200);
  }
}
