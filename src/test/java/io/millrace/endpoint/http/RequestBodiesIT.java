package io.millrace.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Bodies of requests count for the node's memory from when they arrive. */
@Timeout(120)
final class RequestBodiesIT {
  private static final int MEMORY_BYTES = 1_000_000;
  private static final int BODY_BYTES = 400_000;

  private final HttpFixture server =
      HttpFixture.ready("request.memory.bytes", Integer.toString(MEMORY_BYTES));

  @BeforeEach
  void createTopic() {
    server.send("POST", "/v1/topics/t", "{}");
  }

  @AfterEach
  void shouldHoldNothingAtTheEnd() {
    HttpFixture.until(() -> reservedBytes() == 0);
    server.close();
  }

  private long reservedBytes() {
    return server.memory.reservedBytes();
  }

  /** Begins an upload and sends a part of it. */
  private RawHttp begin(int partBytes) {
    return new RawHttp(server.port())
        .send(
            "POST /v1/topics/t/records HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                + "Content-Type: application/octet-stream\r\nContent-Length: "
                + BODY_BYTES
                + "\r\n\r\n"
                + "x".repeat(partBytes));
  }

  @Test
  void shouldReserveABodyFromItsHeadOnAndGiveItBackWhenTheClientGoes() {
    // given
    RawHttp client = begin(10);
    HttpFixture.until(() -> reservedBytes() == BODY_BYTES);

    // when
    client.close();

    // then
    HttpFixture.until(() -> reservedBytes() == 0);
  }

  @Test
  void shouldTakeManyLargeBodiesOneAfterTheOther() {
    // when
    List<CompletableFuture<Integer>> uploads = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      uploads.add(
          CompletableFuture.supplyAsync(
              () ->
                  server
                      .send(
                          "POST",
                          "/v1/topics/t/records",
                          "x".repeat(BODY_BYTES),
                          "Content-Type",
                          "application/octet-stream")
                      .statusCode()));
    }

    // then
    assertThat(uploads).allMatch(upload -> upload.join() == 200);
  }

  @Test
  void shouldServeOthersWhileSlowSendersHaveTakenTheMemory() {
    server.time.freeze(); // After a second, slow senders would lose their memory.
    try (RawHttp first = begin(10);
        RawHttp second = begin(10);
        RawHttp third = begin(0)) {
      // given
      HttpFixture.until(() -> server.memory.waiting() == 1);

      // when
      server.time.thaw();
      third.send("x".repeat(BODY_BYTES));
      String answer = third.readToEnd();
      first.send("x".repeat(BODY_BYTES - 10));
      second.send("x".repeat(BODY_BYTES - 10));

      // then
      assertThat(answer).startsWith("HTTP/1.1 200 ");
      assertThat(first.readToEnd()).startsWith("HTTP/1.1 200 ");
      assertThat(second.readToEnd()).startsWith("HTTP/1.1 200 ");
    }
  }

  @Test
  void shouldReadABodyThatComesInChunks() {
    try (RawHttp client = new RawHttp(server.port())) {
      // when
      client.send(
          "POST /v1/topics/t/records HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
              + "Content-Type: application/octet-stream\r\nTransfer-Encoding: chunked\r\n\r\n");
      for (int i = 0; i < 100; i++) {
        client.send("100\r\n" + "x".repeat(256) + "\r\n");
      }
      client.send("0\r\n\r\n");

      // then
      assertThat(client.readToEnd()).startsWith("HTTP/1.1 200 ");
    }
    assertThat(server.get("/v1/topics/t/records").body()).contains("x".repeat(25_600));
  }

  @Test
  void shouldAskForTheBodyOfWhoWaitsToBeAsked() {
    try (RawHttp client = new RawHttp(server.port())) {
      // when
      client.send(
          "POST /v1/topics/t/records HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
              + "Content-Type: application/octet-stream\r\nExpect: 100-continue\r\n"
              + "Content-Length: 1\r\n\r\nx");

      // then
      assertThat(client.readToEnd()).startsWith("HTTP/1.1 100 Continue").contains("HTTP/1.1 200 ");
    }
  }
}
