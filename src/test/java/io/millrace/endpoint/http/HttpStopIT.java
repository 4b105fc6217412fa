package io.millrace.endpoint.http;

import static io.millrace.endpoint.http.HttpFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What becomes of requests while the node stops. */
@Timeout(60)
class HttpStopIT {
  private static final String RECORDS = "/v1/topics/t/records";

  @AutoClose private final HttpFixture server = HttpFixture.ready();

  @BeforeEach
  void createTopic() {
    server.send("POST", "/v1/topics/t", "{}");
  }

  @Test
  void shouldAnswerAWriteThatIsUnderWay() {
    // given
    server.partitions.holdProduces();
    CompletableFuture<HttpResponse<String>> written =
        CompletableFuture.supplyAsync(() -> server.send("POST", RECORDS, "{\"value\":\"v\"}"));
    HttpFixture.until(() -> server.partitions.producesHeld() == 1);

    // when
    Future<Void> stopped = server.stop();
    boolean waits = !stopped.isComplete();
    server.partitions.releaseProduces();

    // then
    assertThat(waits).isTrue();
    assertThat(written.join().statusCode()).isEqualTo(200);
    assertThat(
            json(written.join()).getJsonArray("results").getJsonObject(0).getString("baseOffset"))
        .isEqualTo("0");
    HttpFixture.await(stopped);
  }

  @Test
  void shouldAnswerAReaderThatWaits() {
    // given
    CompletableFuture<HttpResponse<String>> read =
        CompletableFuture.supplyAsync(() -> server.get(RECORDS + "?waitMs=30000"));
    HttpFixture.until(() -> server.partitions.waiting() == 1);

    // when
    Future<Void> stopped = server.stop();

    // then
    assertThat(read.join().statusCode()).isEqualTo(200);
    assertThat(json(read.join()).getJsonArray("records")).isEmpty();
    HttpFixture.await(stopped);
  }

  @Test
  void shouldHaveAnEventSourceConnectAgain() {
    // given
    server.state.toStopping();

    // when
    HttpResponse<String> events = server.get("/v1/topics/t", "Accept", "text/event-stream");

    // then
    assertThat(events.statusCode()).isEqualTo(200);
    assertThat(events.headers().firstValue("Content-Type"))
        .contains("text/event-stream; charset=utf-8");
    assertThat(events.body()).startsWith("retry: 1000\n: SHUTTING_DOWN: ");
  }
}
