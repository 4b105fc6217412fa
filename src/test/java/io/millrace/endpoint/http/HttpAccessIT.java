package io.millrace.endpoint.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.AuditTrail;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.TopicName;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.model.quota.QuotaKey;
import io.vertx.core.http.HttpMethod;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds HTTP clients to what ACLs allow. */
class HttpAccessIT {
  private static final String ANN =
      "Basic " + Base64.getEncoder().encodeToString("ann:secret".getBytes(UTF_8));

  /** What lists answer to a user who may see nothing of what they list. */
  private static final Map<String, String> EMPTY =
      Map.of(
          "/v1/topics",
          "{\"topics\":[]}",
          "/v1/groups",
          "{\"groups\":[]}",
          "/v1/queues",
          "{\"queues\":[]}",
          "GET /v1/connections",
          "{\"count\":0,\"connections\":[],\"missing\":[],\"issuer\":\"ann\"}",
          "DELETE /v1/connections",
          "{\"disconnected\":0,\"stored\":true,\"missing\":[],\"issuer\":\"ann\"}",
          "/v1/events",
          "{\"events\":[]}",
          "/v1/transactions/open",
          "{\"transactions\":[],\"count\":0}",
          "/v1/problems",
          "{\"sentence\":\"Ready, there is no topic to show yet.\","
              + "\"headline\":\"Ready, there is no topic to show yet.\",\"problems\":[],\"missing\":[]}");

  /** What some requests need to name a topic. */
  private static final Map<String, String> QUERIES =
      Map.of(
          "/v1/why",
          "?about=topic+",
          "/v1/history",
          "?of=topic:",
          "DELETE /v1/connections",
          "?subject=");

  @Test
  void shouldTellAUserWithoutRightsNothing() {
    // given
    List<Resources> mounted = new ArrayList<>();
    try (HttpFixture server =
        HttpFixture.ready(
            (fixture, sessions) -> List.of(mounted::add), "security.mode", "enforce")) {
      server.users.set("ann", "secret");
      HttpFixture.await(server.metadata.createTopic(new TopicName("existing"), 1, Map.of(), false));
      for (Resources.Request request : mounted.get(0).requests()) {
        if (request.needs() == Needs.NOTHING || request.needs() == Needs.PRINCIPAL) {
          continue;
        }

        // when
        HttpResponse<String> existing = send(server, request, "existing");
        HttpResponse<String> unknown = send(server, request, "unknown");

        // then
        String which = request.method() + " " + request.path();
        assertThat(existing.body().replace("existing", "?"))
            .as(which)
            .isEqualTo(unknown.body().replace("unknown", "?"));
        String empty = EMPTY.getOrDefault(which, EMPTY.get(request.path()));
        if (empty == null) {
          assertThat(existing.statusCode()).as(which).isEqualTo(403);
        } else {
          assertThat(existing.body()).as(which).isEqualTo(empty);
        }
      }
    }
  }

  @Test
  void shouldWriteAdminRequestsToTheAuditLog() {
    // given
    try (HttpFixture server = HttpFixture.ready("security.mode", "enforce")) {
      server.users.set("ann", "secret");

      // when
      server.get("/v1/groups/g", "Authorization", ANN);
      server.send("DELETE", "/v1/groups/g", "", "Authorization", ANN);
      server.get("/v1/why?about=topic+t", "Authorization", ANN);
      server.send("POST", "/v1/cluster/rebalance", "", "Authorization", ANN);

      // then
      assertThat(server.events)
          .filteredOn(event -> event.kind() == AuditTrail.Kind.ACCESS)
          .extracting(event -> event.request() + " " + event.operation() + " " + event.resource())
          .containsExactly(
              "DescribeGroup DESCRIBE group:g",
              "DeleteGroup DELETE group:g",
              "DescribeProblems DESCRIBE topic:t",
              "POST /v1/cluster/rebalance ALTER cluster:kafka-cluster");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1/groups", "/v1/problems"})
  void shouldCountAdminRequestsAgainstTheQuota(String path) {
    // given
    try (HttpFixture server = HttpFixture.ready()) {
      server.quotas.set(
          new Quota(QuotaEntity.ofUser(QuotaEntity.DEFAULT), QuotaKey.REQUEST_PERCENTAGE, 1e-6));

      // when
      int first = server.get(path).statusCode();

      // then
      assertThat(first).isEqualTo(200);
      assertThat(server.get(path).statusCode()).isEqualTo(429);
    }
  }

  private static HttpResponse<String> send(
      HttpFixture server, Resources.Request request, String topic) {
    String path = request.path().replace(":topic", topic).replace(":node", "0");
    String query = QUERIES.getOrDefault(request.method() + " " + path, QUERIES.get(path));
    boolean hasBody =
        (request.method().equals(HttpMethod.POST) && !path.startsWith("/v1/cluster"))
            || request.method().equals(HttpMethod.PATCH);
    return server.send(
        request.method().name(),
        query == null ? path : path + query + topic,
        hasBody ? body(path, topic) : "",
        "Content-Type",
        "application/json",
        "Authorization",
        ANN);
  }

  private static String body(String path, String topic) {
    String record = "{\"value\":\"v\"}";
    if (path.endsWith("/records")) {
      return record;
    }
    if (path.contains("/outputs/")) {
      return "{\"epoch\":0,\"sequence\":0,\"pieces\":[\"p\"]}";
    }
    if (path.endsWith("/erasures")) {
      return "{\"key\":\"k\"}";
    }
    if (path.endsWith("/erasures/status")) {
      return "{\"id\":\"any\"}";
    }
    if (path.endsWith("/abort")) {
      return "{\"transactionalId\":\"" + topic + "\",\"startMs\":0}";
    }
    if (path.endsWith("/abort-transaction")) {
      return "{\"partition\":0,\"startOffset\":0}";
    }
    if (path.endsWith("/split")) {
      return "{\"fromPartitions\":1}";
    }
    if (path.endsWith("/accept-loss")) {
      return "{\"partition\":0}";
    }
    return path.endsWith("/transactions")
        ? "{\"topics\":[{\"topic\":\"" + topic + "\",\"records\":[" + record + "]}]}"
        : "{\"partitions\":2}";
  }
}
