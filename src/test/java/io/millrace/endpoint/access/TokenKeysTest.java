package io.millrace.endpoint.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.millrace.access.login.LoginReply.LoggedIn;
import io.millrace.access.login.TestIssuer;
import io.millrace.access.login.TestUsers;
import io.millrace.access.login.TokenValidator;
import io.millrace.endpoint.EndpointFixture;
import io.millrace.log.ManualTime;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.Disconnects;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestLoop;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TokenKeysTest {
  private final Vertx vertx = Vertx.vertx();
  private final ManualTime time = new ManualTime();
  private final AtomicInteger requests = new AtomicInteger();
  private volatile TestIssuer issuer = new TestIssuer("first");
  private volatile int status = 200;
  private volatile CompletableFuture<Void> answers = CompletableFuture.completedFuture(null);
  private SettingValues settings;
  private HttpServer server;
  private TokenValidator tokens;
  private TokenKeys keys;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/jwks",
        exchange -> {
          requests.incrementAndGet();
          answers.join();
          byte[] body = issuer.jwks().getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(status, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    settings =
        BrokerSettings.of(
            SettingPairs.of(
                TestIssuer.settings(
                    "http://127.0.0.1:" + server.getAddress().getPort() + "/jwks")));
    tokens = TestIssuer.issuers(settings, time).all().iterator().next();
    keys = new TokenKeys(vertx, tokens, time);
  }

  @AfterEach
  void stop() {
    server.stop(0);
    TestLoop.get(vertx.close());
  }

  @Test
  void shouldLetTokensOfANewKeyWaitForOneFetchAfterTheInterval() {
    // given
    TestLoop.get(keys.awaitKeyOf(issuer.token("alice", 10_000)));
    issuer = new TestIssuer("second");
    String token = issuer.token("alice", 10_000);
    time.advanceMs(9_700);

    // when
    Future<Void> known = keys.awaitKeyOf(token);
    Future<Void> again = keys.awaitKeyOf(token);
    TestLoop.get(Future.all(known, again));

    // then
    assertThat(tokens.check(token)).isInstanceOf(LoggedIn.class);
    assertThat(requests).hasValue(2);
  }

  @Test
  void shouldNotJudgeATokenWhileTheIssuerDoesNotAnswer() {
    // given
    TestLoop.get(keys.awaitKeyOf(issuer.token("alice", 10_000)));
    String known = issuer.token("alice", 10_000);
    server.stop(0);
    time.advanceMs(10_000);

    // when // then
    assertThatThrownBy(
            () -> TestLoop.get(keys.awaitKeyOf(new TestIssuer("new").token("alice", 10_000))))
        .hasStackTraceContaining("tokens cannot be checked at the moment");
    TestLoop.get(keys.awaitKeyOf(known));
  }

  @Test
  void shouldNotFetchMoreOftenThanTheIntervalAllows() {
    // given
    TestLoop.get(keys.awaitKeyOf(issuer.token("alice", 10_000)));

    // when
    Future<Void> waiting = keys.awaitKeyOf(new TestIssuer("new").token("alice", 10_000));
    TestLoop.get(vertx.executeBlocking(() -> issuer.jwks()));

    // then
    assertThat(waiting.isComplete()).isFalse();
    assertThat(requests).hasValue(1);
  }

  private ClientLogins logins() {
    return new ClientLogins(
        vertx,
        new TestUsers(),
        () -> Disconnects.NONE,
        settings,
        /* isLocal= */ true,
        TestIssuer.issuers(settings, time),
        time,
        new AccessJournal(AuditTrail.NONE));
  }

  @Test
  void shouldAskAgainForKafkasClientsWhenTheIssuerWasDownAtTheStart() {
    // given
    String token = issuer.token("alice", 10_000);
    TestLoop.get(keys.awaitKeyOf(token));
    status = 503;
    ClientLogins logins = logins();
    assertThatThrownBy(() -> TestLoop.get(logins.check(token, "::1")))
        .hasStackTraceContaining("no keys");

    // when
    status = 200;
    time.advanceMs(10_000);

    // then
    EndpointFixture.until(() -> logins.awaitReady("OAUTHBEARER").succeeded());
  }

  @Test
  void shouldLetKafkasClientsWaitForTheFetchAtTheStart() {
    // given
    answers = new CompletableFuture<>();
    Future<?> ready = logins().awaitReady("OAUTHBEARER");
    boolean wasComplete = ready.isComplete();

    // when
    answers.complete(null);

    // then
    assertThat(wasComplete).isFalse();
    TestLoop.get(ready);
  }

  @Test
  void shouldTurnKafkasClientsAwayWhenTheFetchAtTheStartFails() {
    // given
    status = 503;

    // when // then
    assertThatThrownBy(() -> TestLoop.get(logins().awaitReady("OAUTHBEARER")))
        .hasStackTraceContaining("no keys");
  }

  @Test
  void shouldFetchKeysBeforeItRefusesATokenThatNamesNone() {
    // given
    TestLoop.get(keys.awaitKeyOf(issuer.token("alice", 10_000)));
    issuer = new TestIssuer(null);
    ClientLogins logins = logins();
    TestLoop.get(logins.check(lasting(), "::1"));

    // when
    issuer = new TestIssuer(null);
    time.advanceMs(10_000);

    // then
    assertThat(TestLoop.get(logins.check(lasting(), "::1")).principal().name()).isEqualTo("alice");
  }

  /** A token that is valid by the system's clock and by that of the test. */
  private String lasting() {
    return issuer.token(
        "alice", Math.max(0, time.wallClockMs() - System.currentTimeMillis()) + 60_000);
  }
}
