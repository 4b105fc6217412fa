package io.millrace.endpoint.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.MemoryBudget;
import io.millrace.endpoint.StrictWebSocket;
import io.millrace.endpoint.http.HttpFixture;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.TestNodes;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compressed messages in both directions, and messages that wait for memory. */
final class CompressionIT {
  private static final String OFFER = "permessage-deflate; client_max_window_bits";
  private static final int COMPRESSED_TEXT = 0xC1;
  private static final int MEMORY_BYTES = 2 << 20;

  @AutoClose
  private final HttpFixture server =
      StreamFixture.ready(
          "websocket.compression.enable",
          "true",
          "request.memory.bytes",
          "" + MEMORY_BYTES,
          "socket.request.max.bytes",
          "1500000");

  @BeforeEach
  void createTopic() {
    StreamFixture.createTopic(server, "t", 1);
  }

  @Test
  void shouldCompressBacklogAndSharedMessagesOnlyForAUsableOffer() {
    // given
    StreamFixture.write(server, "t", 0, 0, 900);
    String path = "/v1/topics/t?from=earliest&tokens=true";
    try (StrictWebSocket small = open(path, "x-other, " + OFFER);
        StrictWebSocket plain = open(path, "permessage-deflate; server_max_window_bits=10")) {
      assertThat(values(small, 900)).isEqualTo(values(plain, 900));
      next(small, "caughtUp");
      long smallBytes = small.payloadBytes();
      long plainBytes = plain.payloadBytes();

      // when
      StreamFixture.write(server, "t", 0, 900, 1_800);

      // then
      assertThat(values(small, 900)).isEqualTo(values(plain, 900)).endsWith("v1799");
      assertThat(smallBytes).isLessThan(plainBytes / 3);
      assertThat(small.payloadBytes() - smallBytes)
          .isLessThan((plain.payloadBytes() - plainBytes) / 3);
    }
  }

  @Test
  void shouldJoinCompressedFragmentsAroundAPing() {
    try (StrictWebSocket socket = greeted()) {
      // given
      byte[] message = deflate(produce(1, 500_000));

      // when
      socket.send(0x41, Arrays.copyOf(message, 100)).ping("between");
      socket.send(0x80, Arrays.copyOfRange(message, 100, message.length));

      // then
      next(socket, "produced");
      assertThat(server.get("/v1/topics/t/records?partition=0&offset=0").body())
          .contains("x".repeat(500_000));
    }
  }

  @Test
  void shouldRefuseWhatIsTooLargeInflatedOrBroken() {
    assertRefused(
        greeted().send(COMPRESSED_TEXT, deflate(produce(1, 1_500_000))),
        "inflates to more than 1500000");
    assertRefused(
        open("/v1/stream", OFFER).send(COMPRESSED_TEXT, deflate(" ".repeat(1_000_000))),
        "inflates to more");
    assertRefused(greeted().send(COMPRESSED_TEXT, new byte[] {7, 7, 7}), "corrupt");
    assertRefused(greeted().send(0xC9, new byte[0]), "reserved bit");
    assertRefused(greeted().send(0xA1, new byte[1]), "reserved bit");
    assertRefused(open("/v1/stream", "").send(COMPRESSED_TEXT, deflate("{}")), "RFC 6455");
    HttpFixture.until(() -> server.listener.memory().incoming().reservedBytes() == 0);
  }

  @Test
  void shouldInflateNothingUntilThereIsMemoryForIt() {
    MemoryBudget memory = server.listener.memory().incoming();
    try (StrictWebSocket socket = greeted()) {
      // given
      HttpFixture.until(() -> memory.reservedBytes() == 0);
      MemoryBudget.Reservation all = memory.reserve(MEMORY_BYTES, () -> {});
      byte[] message = deflate(produce(1, 500_000));
      socket.send(COMPRESSED_TEXT, message).send(COMPRESSED_TEXT, message);
      HttpFixture.until(() -> memory.waiting() == 1);

      // when
      all.release();

      // then
      next(socket, "produced");
      assertThat(next(socket, "produced").encode()).contains("\"baseOffset\":\"1\"");
    }
  }

  /** On a real node, whose native transport reads a closed socket to its end. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldAppendWritesThatWaitedWhenTheirSenderLeft(boolean compresses, @TempDir Path folder)
      throws IOException {
    try (TestNodes node =
        TestNodes.start(
            folder,
            1,
            Map.of(
                "websocket.compression.enable",
                "true",
                "request.memory.bytes",
                "" + MEMORY_BYTES))) {
      // given
      Http http = node.http(1);
      http.post("/v1/topics/t", "{}");
      URI stream = http.request("/v1/stream").build().uri();
      try (StrictWebSocket sender = greeted(stream);
          StrictWebSocket slow = greeted(stream)) {
        slow.announce(MEMORY_BYTES);
        Await.until(
            "all memory is in use",
            () ->
                http.text("GET", "/metrics").contains("request_memory_used_bytes " + MEMORY_BYTES));

        // when
        String message = produce(0, 6_000);
        for (int i = 0; i < 5; i++) {
          if (compresses) {
            sender.send(COMPRESSED_TEXT, deflate(message));
          } else {
            sender
                .fragment(true, message.substring(0, 3_000), false)
                .fragment(false, message.substring(3_000), true);
          }
        }
        sender.shutdownOutput();

        // then
        try (SocketClient reader =
            SocketClient.open(stream.resolve("/v1/topics/t?from=earliest"))) {
          List<JsonObject> records = new ArrayList<>();
          while (records.size() < 5) {
            records.addAll(Http.objects(reader.next("records"), "records"));
          }
          assertThat(records)
              .hasSize(5)
              .allMatch(record -> record.getString("value").equals("x".repeat(6_000)));
        }
      }
    }
  }

  private static void assertRefused(StrictWebSocket socket, String reason) {
    try (socket) {
      assertThat(next(socket, "error").getString("message")).contains(reason);
      assertThat(socket.message()).isNull();
    }
  }

  private StrictWebSocket open(String path, String extensions) {
    return StrictWebSocket.open(server.uri(path), "millrace.json.v1", 1 << 16, extensions);
  }

  private StrictWebSocket greeted() {
    return greeted(server.uri("/v1/stream"));
  }

  private static StrictWebSocket greeted(URI stream) {
    StrictWebSocket socket = StrictWebSocket.open(stream, "millrace.json.v1", 1 << 16, OFFER);
    next(
        socket.send(
            COMPRESSED_TEXT,
            deflate(
                "{\"type\":\"hello\",\"minVersion\":1,\"maxVersion\":1,\"features\":[],\"clientId\":\"t\"}")),
        "welcome");
    return socket;
  }

  private static String produce(int acks, int valueBytes) {
    return JsonObject.of(
            "type",
            "produceRecords",
            "requestId",
            1,
            "topic",
            "t",
            "acks",
            acks,
            "records",
            JsonArray.of(JsonObject.of("value", "x".repeat(valueBytes))))
        .encode();
  }

  private static byte[] deflate(String text) {
    return ByteBufUtil.getBytes(
        new MessageDeflater()
            .deflate(
                Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8)), Unpooled.buffer()));
  }

  private static JsonObject next(StrictWebSocket socket, String type) {
    while (true) {
      JsonObject message = new JsonObject(new String(socket.message(), StandardCharsets.UTF_8));
      if (message.getString("type").equals(type)) {
        return message;
      }
    }
  }

  private static List<String> values(StrictWebSocket socket, int count) {
    List<String> values = new ArrayList<>();
    while (values.size() < count) {
      Http.objects(next(socket, "records"), "records")
          .forEach(record -> values.add(record.getString("value")));
    }
    return values;
  }
}
