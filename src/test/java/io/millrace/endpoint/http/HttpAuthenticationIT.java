package io.millrace.endpoint.http;

import static io.millrace.endpoint.http.HttpFixture.errorName;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.login.TestIssuer;
import io.millrace.endpoint.access.AuditTrail;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpAuthenticationIT {
  @AutoClose private final HttpFixture server = HttpFixture.ready();

  private static String basic(String nameAndPassword) {
    return "Basic "
        + Base64.getEncoder().encodeToString(nameAndPassword.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void shouldServeUsersWithTheirPassword() {
    // given
    server.users.set("jürgen", "a:pässword");
    String[] headers = {
      "Authorization", basic("jürgen:a:pässword"), "Content-Type", "application/json"
    };

    // when: the second password is not hashed again
    HttpResponse<String> first = server.send("POST", "/v1/topics/t", "{}", headers);
    HttpResponse<String> second = server.send("POST", "/v1/topics/u", "{}", headers);
    HttpResponse<String> withoutBody = server.get("/v1/topics/u", headers);

    // then
    assertThat(first.statusCode()).isEqualTo(201);
    assertThat(second.statusCode()).isEqualTo(201);
    assertThat(withoutBody.statusCode()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"alice:guess", "bob:secret", "alice", ""})
  void shouldRefuseWrongCredentials(String credentials) {
    // given
    server.users.set("alice", "secret");

    // when
    HttpResponse<String> answer = server.get("/v1/topics", "Authorization", basic(credentials));
    HttpResponse<String> toPage =
        server.get(
            "/v1/topics",
            "Authorization",
            basic(credentials),
            "Origin",
            "http://localhost:" + server.port());

    // then
    assertThat(answer.statusCode()).isEqualTo(401);
    assertThat(errorName(answer)).isEqualTo("AUTHENTICATION_FAILED");
    assertThat(answer.headers().firstValue("WWW-Authenticate")).get().asString().contains("Basic");
    assertThat(toPage.headers().firstValue("WWW-Authenticate")).contains("Bearer");
  }

  @Test
  void shouldShowAPageOnlyRecordsWithTheKeysOfItsTicket() {
    // given
    server.users.set("ann", "secret");
    String[] ann = {"Authorization", basic("ann:secret"), "Content-Type", "application/json"};
    server.send("POST", "/v1/topics/t", "{}", ann);
    server.send(
        "POST",
        "/v1/topics/t/records",
        "[{'key':'ATL-1','value':'a'},{'key':'JFK-1','value':'b'},{'value':'c'}]"
            .replace('\'', '"'),
        ann);
    String wish =
        "{'topics':['t'],'operations':['read'],'keyPrefixes':['ATL-']}".replace('\'', '"');

    // when
    String ticket =
        HttpFixture.json(server.send("POST", "/v1/tickets", wish, ann)).getString("ticket");
    JsonObject read =
        HttpFixture.json(server.get("/v1/topics/t/records", "Authorization", "Bearer " + ticket));

    // then
    assertThat(read.getJsonArray("records"))
        .singleElement()
        .satisfies(record -> assertThat(((JsonObject) record).getString("value")).isEqualTo("a"));
    assertThat(read.getString("nextOffset")).isEqualTo("3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"[]", "['']", "['ann/','']", "null"})
  void shouldRefuseKeyPrefixesThatLimitNothing(String prefixes) {
    // given
    server.users.set("ann", "secret");
    String wish = "{'topics':['t'],'operations':['read'],'keyPrefixes':" + prefixes + "}";

    // when
    HttpResponse<String> answer =
        server.send(
            "POST",
            "/v1/tickets",
            wish.replace('\'', '"'),
            "Authorization",
            basic("ann:secret"),
            "Content-Type",
            "application/json");

    // then
    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body()).contains("keyPrefixes");
  }

  @Test
  void shouldRefuseTicketsForTopicsThatCannotBe() {
    // given
    server.users.set("ann", "secret");

    // when
    HttpResponse<String> answer =
        server.send(
            "POST",
            "/v1/tickets",
            "{\"topics\":[\"a\\nb\"],\"operations\":[\"read\"]}",
            "Authorization",
            basic("ann:secret"),
            "Content-Type",
            "application/json");

    // then
    assertThat(answer.statusCode()).isEqualTo(400);
  }

  @Test
  void shouldIgnoreCredentialsWhileThereAreNoUsers() {
    assertThat(server.get("/v1/topics", "Authorization", "Bearer x").statusCode()).isEqualTo(200);
  }

  @Test
  void shouldServeThoseWhoHaveATokenOfTheIssuer(@TempDir Path folder) {
    // given
    TestIssuer issuer = new TestIssuer("key");
    try (HttpFixture strict =
        HttpFixture.ready(
            Stream.of(issuer.settings(folder), new String[] {"security.mode", "enforce"})
                .flatMap(Stream::of)
                .toArray(String[]::new))) {
      // when
      HttpResponse<String> right = get(strict, issuer.token("alice", 10_000));
      HttpResponse<String> expired = get(strict, issuer.token("alice", -1_000));
      HttpResponse<String> none = strict.get("/v1/topics");

      // then
      assertThat(right.body()).isEqualTo("{\"topics\":[]}");
      assertThat(expired.statusCode()).isEqualTo(401);
      assertThat(errorName(expired)).isEqualTo("CREDENTIAL_EXPIRED");
      assertThat(none.statusCode()).isEqualTo(401);
    }
  }

  private static HttpResponse<String> get(HttpFixture server, String token) {
    return server.get("/v1/topics", "Authorization", "Bearer " + token);
  }

  @Test
  void shouldAuditTheTicketOfAUserWithAColonInItsName() {
    // given
    server.users.set("svc:orders", "a:b");

    // when
    HttpResponse<String> answer =
        server.send(
            "POST",
            "/v1/tickets",
            "{\"topics\":[\"t\"],\"operations\":[\"read\"],\"label\":\"board\"}",
            "Authorization",
            basic("svc:orders:a:b"),
            "Content-Type",
            "application/json");

    // then
    assertThat(answer.statusCode()).isEqualTo(201);
    assertThat(server.events)
        .filteredOn(event -> event.kind() == AuditTrail.Kind.CHANGE)
        .singleElement()
        .asString()
        .contains("User:svc:orders", "IssueTicket", "topics=[t]", "label=board");
  }
}
