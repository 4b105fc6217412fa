package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.Await;
import io.millrace.testing.SettingPairs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the kernel is told about connections that fall silent, read back from the kernel. */
@EnabledOnOs(OS.LINUX)
final class TcpKeepAliveIT {
  /** Of {@code /proc/net/tcp}: the timer that runs is that of keep-alive. */
  private static final String KEEP_ALIVE = "02";

  private static final String NONE = "00";
  private static final int TICKS_PER_SECOND = 100;
  private static final int MAX_TICKS = 2 * TICKS_PER_SECOND + TICKS_PER_SECOND / 2;

  private static final String UPGRADE =
      "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
          + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==";
  private static final String HELLO =
      "{'type':'hello','minVersion':1,'maxVersion':1,'clientId':'','features':[]}";

  @TempDir Path data;

  @ParameterizedTest
  @EnumSource(Listener.class)
  void shouldProbeAClientThatWasSilentForTwoSeconds(Listener listener) throws Exception {
    // given
    Server server =
        Server.open(BrokerSettings.of(SettingPairs.ofBroker(data, "schema.registry.port", "0")));
    try (Socket client = new Socket(InetAddress.getByName("127.0.0.1"), server.port(listener))) {
      // when
      String[] timer = timerOfTheServersEnd(client);

      // then
      assertThat(timer[0]).isEqualTo(KEEP_ALIVE);
      assertThat(Integer.parseInt(timer[1], 16))
          .as("hundredths of a second until the first probe")
          .isLessThanOrEqualTo(MAX_TICKS);
    } finally {
      server.close();
    }
  }

  @Test
  void shouldProbeAPageRarelyUntilItBecomesAMemberOrAWorker() throws Exception {
    try (Server server =
        Server.open(
            BrokerSettings.of(SettingPairs.ofBroker(data, "stream.ping.interval.ms", "3600000")))) {
      String json = "Content-Type: application/json\r\nContent-Length: 2";
      try (Socket admin = request(server, "POST /v1/topics/t", json)) {
        admin.getOutputStream().write(new byte[] {'{', '}'});
        assertThat(admin.getInputStream().readNBytes(10)).asString().isEqualTo("HTTP/1.1 2");
      }
      try (Socket events = request(server, "GET /v1/topics/t", "Accept: text/event-stream");
          Socket member = request(server, "GET /v1/stream", UPGRADE);
          Socket worker = request(server, "GET /v1/stream", UPGRADE)) {
        // given
        for (Socket page : List.of(events, member, worker)) {
          assertThat(page.getInputStream().readNBytes(12)).asString().matches("HTTP/1.1 (101|200)");
          if (page != events) {
            send(page, HELLO);
          }
          awaitProbe(
              page, ticks -> ticks > 10 * TICKS_PER_SECOND && ticks <= 60 * TICKS_PER_SECOND);
        }

        // when
        send(member, "{'type':'subscribe','streamId':1,'topics':['t'],'group':'g'}");
        send(worker, "{'type':'subscribeQueue','streamId':1,'topics':['t'],'group':'q'}");

        // then
        awaitProbe(member, ticks -> ticks <= MAX_TICKS);
        awaitProbe(worker, ticks -> ticks <= MAX_TICKS);
      }
    }
  }

  private static Socket request(Server server, String target, String headers) throws IOException {
    Socket client = new Socket(InetAddress.getByName("127.0.0.1"), server.port(Listener.HTTP));
    String request = target + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n\r\n";
    client.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
    return client;
  }

  /** Sends short text frames, masked with zeros. */
  private static void send(Socket client, String... messages) throws IOException {
    for (String message : messages) {
      byte[] text = message.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
      client.getOutputStream().write(new byte[] {-127, (byte) (128 | text.length), 0, 0, 0, 0});
      client.getOutputStream().write(text);
    }
  }

  private static void awaitProbe(Socket client, IntPredicate ticksUntilProbe) {
    Await.until(
        "the next probe is due at another time",
        () ->
            find(port(client.getPort()), port(client.getLocalPort()))
                .filter(timer -> timer[0].equals(KEEP_ALIVE))
                .filter(timer -> ticksUntilProbe.test(Integer.parseInt(timer[1], 16)))
                .isPresent());
  }

  private static String port(int number) {
    return String.format(Locale.ROOT, ":%04X", number);
  }

  /** Which timer runs, and for how long, once the server has taken the connection. */
  private static String[] timerOfTheServersEnd(Socket client) throws IOException {
    String local = port(client.getPort());
    String remote = port(client.getLocalPort());
    long deadline = System.nanoTime() + Duration.ofSeconds(10).toNanos();
    Optional<String[]> timer = Optional.empty();
    // The kernel's default applies between the server's two socket options.
    while (timer.filter(found -> Integer.parseInt(found[1], 16) <= MAX_TICKS).isEmpty()
        && System.nanoTime() < deadline) {
      timer = find(local, remote).filter(found -> !found[0].equals(NONE));
      Thread.onSpinWait();
    }
    return timer.orElseThrow(() -> new AssertionError("no timer runs for the connection"));
  }

  /** Linux lists an IPv4 connection with the IPv6 ones if the server's socket takes both. */
  private static Optional<String[]> find(String local, String remote) throws IOException {
    List<String> connections = new ArrayList<>(Files.readAllLines(Path.of("/proc/net/tcp")));
    if (Files.exists(Path.of("/proc/net/tcp6"))) {
      connections.addAll(Files.readAllLines(Path.of("/proc/net/tcp6")));
    }
    return connections.stream()
        .map(line -> line.trim().split("\\s+"))
        .filter(fields -> fields[1].endsWith(local) && fields[2].endsWith(remote))
        .map(fields -> fields[5].split(":"))
        .findFirst();
  }
}
