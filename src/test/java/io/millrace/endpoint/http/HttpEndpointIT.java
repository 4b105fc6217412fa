package io.millrace.endpoint.http;

import static io.millrace.endpoint.http.HttpFixture.errorName;
import static io.millrace.endpoint.http.HttpFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.testing.Await;
import io.vertx.core.json.JsonObject;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpEndpointIT {
  @AutoClose private HttpFixture server = HttpFixture.ready();

  private void restart(HttpFixture other) {
    server.close();
    server = other;
  }

  @Test
  void shouldBeAliveBeforeItIsReady() {
    // given
    restart(HttpFixture.starting((fixture, sessions) -> List.of()));

    // when
    HttpResponse<String> live = server.get("/health/live");
    HttpResponse<String> notYet = server.get("/health/ready");
    HttpResponse<String> notCaughtUp = server.get("/health/caught-up");
    server.state.toReady();
    HttpResponse<String> ready = server.get("/health/ready");
    HttpResponse<String> caughtUp = server.get("/health/caught-up");
    HttpResponse<String> withQuery = server.get("/health/caught-up?key=balancer");
    server.state.toStopping();
    HttpResponse<String> stopping = server.get("/health/ready");

    // then
    assertThat(live.statusCode()).isEqualTo(200);
    assertThat(notYet.statusCode()).isEqualTo(503);
    assertThat(json(notYet).getString("status")).isEqualTo("starting");
    assertThat(ready.statusCode()).isEqualTo(200);
    assertThat(notCaughtUp.statusCode()).isEqualTo(503);
    assertThat(caughtUp.statusCode()).isEqualTo(200);
    assertThat(withQuery.statusCode()).isEqualTo(200);
    assertThat(stopping.statusCode()).isEqualTo(503);
  }

  @Test
  void shouldBeReadyButNotServingWhileIsolated() {
    // when
    server.leaseLapsedMs = 1_999;
    int inElection = server.get("/health/serving").statusCode();
    server.leaseLapsedMs = 2_000;
    int isolated = server.get("/health/serving").statusCode();
    int accepting = server.get("/health/accepting").statusCode();
    int ready = server.get("/health/ready").statusCode();
    server.leaseLapsedMs = 0;

    // then
    assertThat(List.of(inElection, isolated, accepting, ready)).containsExactly(200, 503, 503, 200);
  }

  @Test
  void shouldTakeNoWorkWhileStopping() {
    // given
    server.state.toStopping();

    // when
    HttpResponse<String> answer = server.get("/v1/topics");

    // then
    assertThat(answer.statusCode()).isEqualTo(503);
    assertThat(errorName(answer)).isEqualTo("SHUTTING_DOWN");
  }

  @Test
  void shouldCreateDescribeAlterListAndDeleteATopic() {
    // when
    HttpResponse<String> created =
        server.send(
            "POST",
            "/v1/topics/flights",
            "{\"partitions\":2,\"settings\":{\"retention.ms\":60000}}");
    HttpResponse<String> altered =
        server.send(
            "PATCH",
            "/v1/topics/flights",
            "{\"partitions\":3,\"settings\":{\"retention.ms\":null,\"segment.bytes\":\"2048\"}}");
    HttpResponse<String> listed = server.get("/v1/topics");
    HttpResponse<String> deleted = server.send("DELETE", "/v1/topics/flights", "");
    HttpResponse<String> gone = server.get("/v1/topics/flights");

    // then
    assertThat(created.statusCode()).isEqualTo(201);
    assertThat(json(created).getJsonArray("partitions")).hasSize(2);
    assertThat(setting(json(created), "retention.ms").getString("value")).isEqualTo("60000");
    assertThat(setting(json(created), "retention.ms").getBoolean("default")).isFalse();
    JsonObject partition = json(altered).getJsonArray("partitions").getJsonObject(2);
    assertThat(json(altered).getJsonArray("partitions")).hasSize(3);
    assertThat(partition.getString("startOffset")).isEqualTo("0");
    assertThat(partition.getString("endOffset")).isEqualTo("0");
    assertThat(partition.getInteger("leader")).isEqualTo(0);
    assertThat(setting(json(altered), "retention.ms").getBoolean("default")).isTrue();
    assertThat(setting(json(altered), "segment.bytes").getString("value")).isEqualTo("2048");
    assertThat(json(listed).getJsonArray("topics").getJsonObject(0).getString("name"))
        .isEqualTo("flights");
    assertThat(json(deleted).getBoolean("deleted")).isTrue();
    assertThat(gone.statusCode()).isEqualTo(404);
    assertThat(errorName(gone)).isEqualTo("UNKNOWN_TOPIC_OR_PARTITION");
  }

  private static JsonObject setting(JsonObject topic, String name) {
    return topic.getJsonObject("settings").getJsonObject(name);
  }

  @Test
  void shouldCheckATopicWithoutCreatingIt() {
    // when
    HttpResponse<String> answer =
        server.send("POST", "/v1/topics/later", "{\"partitions\":4,\"validateOnly\":true}");

    // then
    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(json(answer).getInteger("partitionCount")).isEqualTo(4);
    assertThat(server.get("/v1/topics/later").statusCode()).isEqualTo(404);
  }

  @Test
  void shouldSayWhyAPartitionDoesNotAnswer() {
    // given
    server.send("POST", "/v1/topics/t", "{}");
    server.partitions.failWith(ErrorCode.STORAGE_ERROR);

    // when
    HttpResponse<String> answer = server.get("/v1/topics/t");

    // then
    JsonObject partition = json(answer).getJsonArray("partitions").getJsonObject(0);
    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(partition.getJsonObject("error").getString("name")).isEqualTo("STORAGE_ERROR");
    assertThat(partition.containsKey("endOffset")).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "POST|/v1/topics/a%20b|{}|400|INVALID_TOPIC",
        "POST|/v1/topics/t|{\"partitions\":0}|400|INVALID_PARTITIONS",
        "POST|/v1/topics/t|{\"partitions\":\"x\"}|400|INVALID_REQUEST",
        "POST|/v1/topics/t|{\"partitions\":1e99}|400|INVALID_REQUEST",
        "POST|/v1/topics/t|{\"partition\":1}|400|INVALID_REQUEST",
        "POST|/v1/topics/t|{\"settings\":{\"no.such\":\"1\"}}|400|INVALID_CONFIG",
        "POST|/v1/topics/t|{\"settings\":{\"retention.ms\":[1]}}|400|INVALID_REQUEST",
        "POST|/v1/topics/t|{\"settings\":[]}|400|INVALID_REQUEST",
        "POST|/v1/topics/t|[1]|400|INVALID_REQUEST",
        "POST|/v1/topics/t|{\"partitions\":|400|INVALID_REQUEST",
        "POST|/v1/topics/exists|{}|409|TOPIC_ALREADY_EXISTS",
        "PATCH|/v1/topics/exists|{}|400|INVALID_REQUEST",
        "PATCH|/v1/topics/exists|{\"partitions\":1}|400|INVALID_PARTITIONS",
        "PATCH|/v1/topics/nobody|{\"partitions\":2}|404|UNKNOWN_TOPIC_OR_PARTITION",
        "DELETE|/v1/topics/nobody||404|UNKNOWN_TOPIC_OR_PARTITION",
        "GET|/no/such/thing||404|NOT_FOUND"
      })
  void shouldAnswerErrorsAsJson(String method, String path, String body, int status, String name) {
    // given
    server.send("POST", "/v1/topics/exists", "{}");

    // when
    HttpResponse<String> answer = server.send(method, path, body == null ? "" : body);

    // then
    JsonObject error = json(answer).getJsonObject("error");
    assertThat(answer.statusCode()).isEqualTo(status);
    assertThat(error.getString("name")).isEqualTo(name);
    assertThat(error.getInteger("code")).isEqualTo(ErrorCode.valueOf(name).id());
    assertThat(error.getString("message")).isNotBlank().doesNotContain("io.vertx", "Exception");
    assertThat(error.getBoolean("retriable")).isNotNull();
    assertThat(answer.headers().firstValue("Content-Type")).contains("application/json");
  }

  @Test
  void shouldListTheMethodsOfAResource() {
    // when
    HttpResponse<String> answer = server.send("PUT", "/v1/topics/t", "{}");

    // then
    assertThat(answer.statusCode()).isEqualTo(405);
    assertThat(answer.headers().firstValue("Allow")).contains("GET, HEAD, POST, PATCH, DELETE");
    assertThat(errorName(answer)).isEqualTo("INVALID_REQUEST");
  }

  @ParameterizedTest
  @CsvSource({
    "text/plain",
    "application/x-www-form-urlencoded",
    "multipart/form-data; boundary=x",
    "application/jsonx"
  })
  void shouldReadNothingThatAFormCanSend(String type) {
    // when
    HttpResponse<String> answer =
        server.send("POST", "/v1/topics/t", "{\"partitions\":1}", "Content-Type", type);

    // then
    assertThat(answer.statusCode()).isEqualTo(415);
    assertThat(errorName(answer)).isEqualTo("UNSUPPORTED_MEDIA_TYPE");
    assertThat(server.metadata.image().topics()).isEmpty();
  }

  @Test
  void shouldReadNoEncodedBody() {
    // when
    HttpResponse<String> answer =
        server.send(
            "POST",
            "/v1/topics/t",
            "x",
            "Content-Type",
            "application/json",
            "Content-Encoding",
            "gzip");

    // then
    assertThat(answer.statusCode()).isEqualTo(415);
  }

  @Test
  void shouldRefuseALargeBodyBeforeItIsSent() {
    // when
    HttpResponse<String> answer = server.send("POST", "/v1/topics/t", " ".repeat(300_000) + "{}");

    // then
    assertThat(answer.statusCode()).isEqualTo(413);
    assertThat(errorName(answer)).isEqualTo("FRAME_TOO_LARGE");
    assertThat(answer.body()).contains("the limit is 262144 bytes (of a topic's settings)");
  }

  @Test
  void shouldRefuseABodyThatGrowsTooLargeWhileItStreams() {
    // given
    try (RawHttp client = new RawHttp(server.port())) {
      client.send(
          "POST /v1/topics/t HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
              + "Transfer-Encoding: chunked\r\n\r\n");

      // when
      client.send("50000\r\n" + " ".repeat(0x50000) + "\r\n");

      // then
      assertThat(client.readToEnd()).startsWith("HTTP/1.1 413 ").contains("FRAME_TOO_LARGE");
    }
  }

  @Test
  void shouldDescribeTheCluster() {
    // given
    server.send("POST", "/v1/topics/t", "{\"partitions\":5}");

    // when
    JsonObject cluster = json(server.get("/v1/cluster"));

    // then
    assertThat(cluster.getString("clusterId")).hasSize(22);
    assertThat(cluster.getInteger("topicCount")).isEqualTo(1);
    assertThat(cluster.getInteger("partitionCount")).isEqualTo(5);
    assertThat(cluster.getJsonArray("brokers").getJsonObject(0).getInteger("nodeId")).isZero();
    assertThat(cluster.getString("state")).isEqualTo("ready");
    assertThat(cluster.getInteger("controller")).isGreaterThanOrEqualTo(-1);
    assertThat(cluster.getInteger("underReplicatedPartitionCount")).isZero();
    assertThat(cluster.getJsonArray("brokers").getJsonObject(0).getInteger("leads")).isEqualTo(5);
  }

  @Test
  void shouldDrainABrokerAndTakeItBack() {
    // when
    HttpResponse<String> drained = server.send("POST", "/v1/cluster/brokers/0/drain", "");
    HttpResponse<String> described = server.get("/v1/cluster");
    HttpResponse<String> back = server.send("DELETE", "/v1/cluster/brokers/0/drain", "");
    HttpResponse<String> balanced = server.send("POST", "/v1/cluster/rebalance", "");

    // then
    assertThat(json(drained).getMap())
        .containsAllEntriesOf(Map.of("nodeId", 0, "draining", true, "replicas", 0))
        .containsKeys("voters", "reducedTopics", "warnings");
    assertThat(json(described).getJsonArray("brokers").getJsonObject(0).getBoolean("draining"))
        .isTrue();
    assertThat(json(back).getBoolean("draining")).isFalse();
    assertThat(json(balanced).getInteger("moves")).isZero();
  }

  @Test
  void shouldSayWhichBrokerThereIsNot() {
    // when
    HttpResponse<String> unknown = server.send("POST", "/v1/cluster/brokers/7/drain", "");
    HttpResponse<String> nonsense = server.send("POST", "/v1/cluster/brokers/x/drain", "");

    // then
    assertThat(errorName(unknown)).isEqualTo("BROKER_NOT_FOUND");
    assertThat(errorName(nonsense)).isEqualTo("INVALID_REQUEST");
    assertThat(nonsense.statusCode()).isEqualTo(400);
  }

  @Test
  void shouldShowMetricsAsPrometheusReadsThem() {
    // when
    HttpResponse<String> answer = server.get("/metrics");

    // then
    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(answer.headers().firstValue("Content-Type"))
        .contains("text/plain; version=0.0.4; charset=utf-8");
    assertThat(answer.body())
        .contains("connections_open{listener=\"http\"} 1.0")
        .contains("jvm_memory_used_bytes");
  }

  @Test
  void shouldServeTheConsoleFromItsOwnOriginOnly() {
    // when
    HttpResponse<String> page = server.get("/");

    // then
    assertThat(page.body()).contains("<title>Millrace</title>").doesNotContain("http://");
    assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
        .contains("default-src 'none'", "frame-ancestors 'none'");
  }

  @Test
  void shouldLetBrowsersKeepTheFilesOfTheConsoleUntilAnUpgrade() {
    // given
    Matcher address = Pattern.compile("src=\"(.*?)app.js\"").matcher(server.get("/").body());
    assertThat(address.find()).isTrue();

    // when
    HttpResponse<String> file = server.get("/" + address.group(1) + "lib/htm.js");
    HttpResponse<String> ofAnotherRelease = server.get("/console/0/lib/htm.js");

    // then
    assertThat(file.headers().map())
        .containsEntry("content-type", List.of("text/javascript; charset=utf-8"))
        .containsEntry("cache-control", List.of("public, max-age=31536000, immutable"));
    assertThat(ofAnotherRelease.body()).isEqualTo(file.body());
    assertThat(ofAnotherRelease.headers().firstValue("cache-control")).contains("no-store");
    assertThat(server.get("/console/0/lib/../index.html").statusCode()).isEqualTo(404);
    assertThat(server.get("/console/0/lib/htm.js", "Accept-Encoding", "gzip").headers().map())
        .containsEntry("content-encoding", List.of("gzip"));
  }

  @Test
  void shouldServeTheManualWithTheHeadersOfTheConsole() {
    // when
    HttpResponse<String> index = server.get("/docs/");
    String tag = index.headers().firstValue("etag").orElseThrow();

    // then
    assertThat(index.body()).contains("<h1 id=");
    for (String header : List.of("content-type", "cache-control", "content-security-policy")) {
      assertThat(index.headers().allValues(header))
          .isNotEmpty()
          .isEqualTo(server.get("/").headers().allValues(header));
    }
    assertThat(server.get("/docs/index.html", "If-None-Match", tag).statusCode()).isEqualTo(304);
    assertThat(server.get("/docs/README.html", "If-None-Match", tag).statusCode()).isEqualTo(200);
    assertThat(server.get("/docs/", "Accept-Encoding", "gzip").headers().map())
        .containsEntry("content-encoding", List.of("gzip"));
    assertThat(server.get("/docs").headers().firstValue("location")).contains("docs/");
    assertThat(server.get("/docs/", "Origin", "https://app.example.org").statusCode())
        .isEqualTo(403);
    for (String path : List.of("none.html", "assets", "..%2Fmanual/index.html", "a%5Cb", "a%00")) {
      HttpResponse<String> missing = server.get("/docs/" + path);
      assertThat(missing.statusCode()).as(path).isEqualTo(404);
      assertThat(missing.body()).as(path).contains("the manual has no such page");
    }
  }

  @Test
  void shouldLeaveTheMemoryOfResponsesToUsersWhileStrangersDownloadSlowly() throws Exception {
    // given
    List<Socket> strangers = new ArrayList<>();
    try {
      // when
      for (int i = 0; i < 4; i++) {
        Socket socket = new Socket();
        strangers.add(socket);
        socket.setReceiveBufferSize(4_096);
        socket.connect(new InetSocketAddress("127.0.0.1", server.port()));
        // More than the buffers of the kernel take.
        String request = "GET /docs/assets/sections.json HTTP/1.1\r\nHost: localhost\r\n\r\n";
        socket.getOutputStream().write(request.repeat(5).getBytes(StandardCharsets.US_ASCII));
        Await.until("the download begins", () -> socket.getInputStream().available() > 0);
      }

      // then
      assertThat(server.get("/docs/assets/sections.json").body().strip()).matches("(?s).*[]}]");
      assertThat(server.outgoing.waitingBytes()).isZero();
    } finally {
      for (Socket socket : strangers) {
        socket.close();
      }
    }
  }

  @Test
  void shouldLeadFromAnInexactAddressToThePageOfTheManual() {
    Map.of(
            "operate/tls", "tls.html",
            "operate/tls.md", "tls.html",
            "reference", "reference/",
            "reference/README.md", "./",
            "conf/server.yaml", "server.yaml.html")
        .forEach(
            (typed, page) ->
                assertThat(server.get("/docs/" + typed).headers().firstValue("location"))
                    .as(typed)
                    .contains(page));
  }

  @Test
  void shouldShowABrowserTheWayFromAMissingPageToTheManual() {
    // when
    HttpResponse<String> missing = server.get("/docs/operate/tsl.html", "Accept", "text/html");

    // then
    assertThat(missing.statusCode()).isEqualTo(404);
    assertThat(missing.headers().firstValue("content-type").orElseThrow()).startsWith("text/html");
    assertThat(missing.body()).contains("href=\"../index.html\"").doesNotContain("tsl");
  }
}
