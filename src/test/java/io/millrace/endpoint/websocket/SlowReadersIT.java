package io.millrace.endpoint.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.StrictWebSocket;
import io.millrace.endpoint.http.HttpFixture;
import io.millrace.testing.LongRun;
import io.millrace.testing.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Many subscribers of a backlog that read nothing for a while, and then all of it. */
@Timeout(180)
final class SlowReadersIT {
  private static final int READERS = 60;
  private static final int RECORDS = Seeds.sample(400, 1_500);
  private static final int SOCKET_BYTES = 16_384;
  private static final int MEMORY_BYTES = 1 << 20;
  private static final int MESSAGE_BYTES = 65_536;

  @AutoClose
  private final HttpFixture server =
      StreamFixture.ready(
          "response.memory.bytes",
          Integer.toString(MEMORY_BYTES),
          "socket.send.buffer.bytes",
          Integer.toString(SOCKET_BYTES));

  @BeforeEach
  void writeABacklog() {
    StreamFixture.createTopic(server, "t", 1);
    String record = "{\"value\":\"" + "x".repeat(1_000) + "\"}";
    for (int i = 0; i < RECORDS; i += 100) {
      String body = "[" + String.join(",", java.util.Collections.nCopies(100, record)) + "]";
      server.send("POST", "/v1/topics/t/records", body);
    }
  }

  @Test
  void shouldShareTheMemoryAndSendEverythingToEverybody() {
    List<StrictWebSocket> readers = new ArrayList<>();
    try {
      // given
      long mostBytes = 0;
      for (int i = 0; i < READERS; i++) {
        readers.add(
            StrictWebSocket.open(
                server.uri("/v1/topics/t?from=earliest"), "millrace.json.v1", SOCKET_BYTES));
        mostBytes = Math.max(mostBytes, server.outgoing.waitingBytes());
      }
      HttpFixture.until(() -> server.outgoing.waitingBytes() > MEMORY_BYTES / 4);

      // when
      for (StrictWebSocket reader : readers) {
        mostBytes = Math.max(mostBytes, server.outgoing.waitingBytes());
        readToTheEnd(reader);
      }

      // then
      assertThat(mostBytes).isLessThanOrEqualTo(MEMORY_BYTES + MESSAGE_BYTES);
      HttpFixture.until(() -> server.outgoing.waitingBytes() == 0);
    } finally {
      readers.forEach(StrictWebSocket::close);
    }
  }

  @Test
  @LongRun
  void shouldFreeTheMemoryOfADeadReader() {
    try (StrictWebSocket dead =
        StrictWebSocket.open(server.uri("/v1/stream"), "millrace.json.v1", SOCKET_BYTES)) {
      // given
      dead.fragment(
          true,
          """
          {"type":"hello","minVersion":1,"maxVersion":1,"clientId":"t","features":["heartbeat"]}
          """,
          true);

      // when
      dead.fragment(
          true,
          """
          {"type":"subscribe","streamId":1,"topics":["t"],"start":"earliest",
           "creditRecords":"200","creditBytes":"1000000"}
          """,
          true);
      HttpFixture.until(() -> server.outgoing.waitingBytes() > 0);

      // then
      HttpFixture.until(() -> server.outgoing.waitingBytes() == 0);
    }
  }

  private static void readToTheEnd(StrictWebSocket reader) {
    String message = "";
    while (!message.contains("\"nextOffset\":\"" + RECORDS + "\"")) {
      message = new String(reader.message(), StandardCharsets.UTF_8);
    }
  }
}
