package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Await;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A name with several addresses, of which only the last one listens. */
class HostAddressesIT {
  /** The client. It needs a JVM of its own, since only the JDK's hosts file takes such a name. */
  public static void main(String[] arguments) {
    Admin.create(Vertx.vertx(), Map.of("bootstrap.servers", arguments[0]));
  }

  @Test
  void shouldTryEveryAddressOfAName(@TempDir Path folder) throws Exception {
    // given
    Path hosts =
        Files.writeString(
            folder.resolve("hosts"),
            "127.0.0.2 brokers.test\n127.0.0.3 brokers.test\n127.0.0.1 brokers.test\n");
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      server.setSoTimeout((int) Await.LIMIT.toMillis());

      // when
      Process client =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-Dvertx.disableDnsResolver=true",
                  "-Djdk.net.hosts.file=" + hosts,
                  "-cp",
                  System.getProperty("java.class.path"),
                  HostAddressesIT.class.getName(),
                  "brokers.test:" + server.getLocalPort())
              .redirectErrorStream(true)
              .redirectOutput(folder.resolve("client.log").toFile())
              .start();

      // then
      try (Socket accepted = server.accept()) {
        assertThat(accepted.getInputStream().read())
            .as("the first byte of its handshake")
            .isNotNegative();
      } finally {
        client.destroyForcibly().waitFor();
      }
    }
  }
}
