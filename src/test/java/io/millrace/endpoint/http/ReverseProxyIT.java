package io.millrace.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.login.Tickets;
import io.millrace.diagnosis.Problem;
import io.millrace.endpoint.ConnectionLimits;
import io.millrace.model.TimeSource;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.Scope;
import io.millrace.model.image.Disconnects;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The requests that a reverse proxy on this machine sends. */
class ReverseProxyIT {
  private static final String ANN =
      "Basic " + Base64.getEncoder().encodeToString("ann:secret".getBytes(StandardCharsets.UTF_8));

  @AutoClose
  private final HttpFixture server =
      HttpFixture.ready("http.trusted.proxies", "127.0.0.1,::1", "max.connections.per.ip", "1");

  @BeforeEach
  void addUser() {
    server.users.set("ann", "secret");
  }

  private int status(String client, String protocol, String authorization) {
    return server
        .get(
            "/v1/topics",
            "X-Forwarded-For",
            client,
            "X-Forwarded-Proto",
            protocol,
            "Authorization",
            authorization)
        .statusCode();
  }

  private List<Problem> problems() {
    return server.listener.logins().journal().refusals().problems("", user -> true);
  }

  @Test
  void shouldAuditEachClientOfOneConnection() {
    // when
    List<Integer> statuses =
        List.of(status("192.0.2.7", "https", ANN), status("192.0.2.8", "https", ANN));

    // then
    assertThat(statuses).containsOnly(200);
    assertThat(server.events.toString())
        .contains("192.0.2.7", "192.0.2.8")
        .doesNotContain("127.0.0.1");
  }

  @Test
  void shouldRefuseAPasswordThatReachedTheProxyWithoutTls() {
    assertThat(status("192.0.2.7", "http", ANN)).isEqualTo(403);
    assertThat(problems()).singleElement().asString().contains("http.trusted.proxies");
  }

  @Test
  void shouldLimitTheConnectionsOfEachClient() {
    // given
    ConnectionLimits.Slot held = server.limits.open("192.0.2.7");

    // when
    List<Integer> statuses =
        List.of(status("192.0.2.7", "https", ANN), status("192.0.2.8", "https", ANN));
    held.close();

    // then
    assertThat(statuses).containsExactly(503, 200);
  }

  @Test
  void shouldNameARefusedHostAndOrigin() {
    // when
    server.get("/v1/topics", "Origin", "https://app.example.org");
    try (RawHttp raw = new RawHttp(server.port())) {
      raw.send("GET /v1/topics HTTP/1.1\r\nHost: events.example.org\r\nConnection: close\r\n\r\n")
          .readToEnd();
    }

    // then
    assertThat(problems().toString())
        .contains(
            "https://app.example.org",
            "http.allowed.origins",
            "events.example.org",
            "http.allowed.hosts");
  }

  @Test
  void shouldNotWarnOfAnExpiredTicket() {
    // given
    Scope scope = new Scope(Set.of("t"), Set.of(Operation.READ), Set.of(), "");
    String ticket =
        new Tickets(server.users, () -> Disconnects.NONE, false, TimeSource.SYSTEM)
            .issue(Identity.of(new Principal("ann")), scope, -5_000, "")
            .orElseThrow();

    // when
    int status = status("192.0.2.7", "https", "Bearer " + ticket);

    // then
    assertThat(status).isEqualTo(401);
    assertThat(problems()).isEmpty();
  }
}
