package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that speak another protocol than the port to which they connect. */
class WrongPortIT {
  @Test
  void shouldNameTheProtocolAndThePort(@TempDir Path data) throws IOException {
    // given
    try (Server server = Server.open(BrokerSettings.of(SettingPairs.ofBroker(data)))) {
      // when // then
      assertThat(
              awaitWhy(
                  server, Listener.KAFKA, "GET / HTTP/1.1\r\n\r\n", "sent HTTP to the Kafka port"))
          .contains("http.port")
          .doesNotContain("exceeds a limit");
      assertThat(awaitWhy(server, Listener.KAFKA, "\26\3\1\2", "sent TLS to the Kafka port"))
          .contains("does not use TLS");
      assertThat(awaitWhy(server, Listener.TCP, "POST", "sent HTTP to the stream"))
          .contains("http.port");
      assertThat(awaitWhy(server, Listener.KAFKA, "\177\0\0\0", "exceeds a limit"))
          .contains("request.max.bytes");
    }
  }

  private static String awaitWhy(Server server, Listener listener, String sent, String expected)
      throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port(listener))) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(sent.getBytes(StandardCharsets.ISO_8859_1));
      var unused = socket.getInputStream().readAllBytes();
    }
    return Await.until(
        () -> {
          String why = Http.at(server.port(Listener.HTTP)).why("client 127.0.0.1").encode();
          Await.require(why.contains(expected), why);
          return why;
        });
  }
}
