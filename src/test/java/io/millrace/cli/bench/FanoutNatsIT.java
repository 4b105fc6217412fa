package io.millrace.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What {@code bench fanout --system nats} sends, and what it makes of the answers. */
@Timeout(30)
final class FanoutNatsIT {
  private final List<String> commands = new CopyOnWriteArrayList<>();
  private ServerSocket server;

  @BeforeEach
  void listen() throws IOException {
    server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  @AfterEach
  void close() throws IOException {
    server.close();
  }

  /** A server that gives these answers to what is published, one after the other. */
  private FanoutNats connect(boolean keyed, String... answers) {
    CompletableFuture.runAsync(
        () -> {
          try (Socket socket = server.accept()) {
            serve(socket, answers);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    return FanoutNats.open(
        new InetSocketAddress(server.getInetAddress(), server.getLocalPort()),
        "events",
        FanoutNats.Mode.STORED,
        keyed);
  }

  private void serve(Socket socket, String... answers) throws IOException {
    write(socket, "INFO {}\r\nPING\r\n");
    BufferedReader in =
        new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
    int answered = 0;
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      commands.add(line);
      if (line.startsWith("PUB ")) {
        commands.add(in.readLine());
        String answer = answers[answered++];
        write(socket, "MSG _INBOX.fanout 1 " + answer.length() + "\r\n" + answer + "\r\n");
      }
    }
  }

  private static void write(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  @Test
  void shouldMakeAStreamAndWaitForWhatItAcknowledges() {
    // given
    try (FanoutNats nats = connect(false, "{\"type\":\"created\"}", "{\"seq\":1}")) {
      // when
      nats.send(0, null, "landed".getBytes(StandardCharsets.US_ASCII));
      nats.flush();

      // then
      assertThat(commands)
          .containsSubsequence("SUB _INBOX.fanout 1", "PUB events _INBOX.fanout 6", "landed")
          .anyMatch(line -> line.startsWith("PUB $JS.API.STREAM.CREATE.FANOUT _INBOX.fanout "))
          .anyMatch(line -> line.contains("\"subjects\":[\"events\"]"));
    }
  }

  @Test
  void shouldGiveEachKeyASubjectThatTheStreamStores() {
    // given
    try (FanoutNats nats = connect(true, "{}", "{}")) {
      // when
      nats.send(0, "k7", new byte[0]);
      nats.flush();

      // then
      assertThat(commands)
          .contains("PUB events.k7 _INBOX.fanout 0")
          .anyMatch(line -> line.contains("\"subjects\":[\"events.*\"]"));
      assertThat(greeting(FanoutNats.Mode.STORED, 10)).endsWith("SUB events.k7 1\r\n");
      assertThat(greeting(FanoutNats.Mode.FROM_STREAM, 10))
          .contains("\"filter_subject\":\"events.k7\"");
    }
  }

  @Test
  void shouldFailWhenAMessageIsRefused() {
    // given
    try (FanoutNats nats = connect(false, "{}", "{\"error\":{\"code\":503}}")) {
      // when
      nats.send(0, null, new byte[0]);

      // then
      assertThatThrownBy(nats::flush).hasMessageContaining("503");
    }
  }

  @Test
  void shouldSubscribeToTheSubjectOrAsAConsumerOfTheStream() {
    // when
    String subscriber = greeting(FanoutNats.Mode.STORED, 0);
    String consumer = greeting(FanoutNats.Mode.FROM_STREAM, 0);

    // then
    assertThat(subscriber).endsWith("SUB events 1\r\n");
    assertThat(consumer)
        .contains("SUB fanout.deliver.7 1\r\nPUB $JS.API.CONSUMER.CREATE.FANOUT ")
        .contains("\"deliver_policy\":\"new\"");
  }

  private static String greeting(FanoutNats.Mode mode, int keys) {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    FanoutTarget target = FanoutNats.target(address, "events", mode, new FanoutLanes(1, keys));
    return new String(target.greeting().apply(7), StandardCharsets.ISO_8859_1);
  }
}
