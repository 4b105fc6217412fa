package io.millrace.endpoint.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.login.TestIssuer;
import io.millrace.endpoint.session.SessionLogin;
import io.millrace.model.ErrorCode;
import io.millrace.protocol.stream.message.Authenticate;
import io.millrace.protocol.stream.message.Authentication;
import io.millrace.protocol.stream.message.CaughtUp;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.Ping;
import io.millrace.protocol.stream.message.Pong;
import io.millrace.protocol.stream.message.Unsubscribed;
import io.millrace.protocol.stream.message.Welcome;
import io.millrace.testing.LogLines;
import io.millrace.testing.TestAccess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Log-ins of the stream protocol that expire. */
class TokenLoginIT {
  private final TestIssuer issuer = new TestIssuer("key");

  private static SpecificRecord logIn(RawClient client, String token) throws IOException {
    String message = "n,,\u0001auth=Bearer " + token + "\u0001\u0001";
    client.send(
        new Authenticate("OAUTHBEARER", ByteBuffer.wrap(message.getBytes(StandardCharsets.UTF_8))));
    return client.read();
  }

  private RawClient connect(TcpFixture server, long validMs) throws IOException {
    RawClient client = new RawClient(server.port());
    client.send(new Hello(1, 1, "raw", List.of("auth")));
    client.read();
    assertThat(logIn(client, issuer.token("alice", validMs)))
        .isInstanceOfSatisfying(
            Authentication.class, done -> assertThat(done.getExpiresInMs()).isBetween(1L, validMs));
    assertThat(client.read()).isInstanceOf(Welcome.class);
    return client;
  }

  @Test
  void shouldEndAStreamWhenANewTokenLacksTheGroupThatMayReadIt(@TempDir Path folder)
      throws IOException {
    // given
    try (TcpFixture server = new TcpFixture(issuer.settingsWithGroups(folder));
        RawClient client = connect(server, 100_000)) {
      server.metadata.changeAccess(
          access -> access.withAcls(List.of(TestAccess.mayRead("Group:ops", "t"))));
      logIn(client, issuer.token("alice", 100_000, "{\"groups\":[\"ops\"]}"));
      client.subscribe(1, "t", 10, 1_000);
      client.read(CaughtUp.class);
      assertThat(logIn(client, issuer.token("alice", 100_000, "{\"groups\":[\"ops\",\"dev\"]}")))
          .isInstanceOf(Authentication.class);

      // when
      SpecificRecord next = logIn(client, issuer.token("alice", 100_000, "{\"groups\":[\"dev\"]}"));

      // then
      assertThat(next)
          .isInstanceOfSatisfying(
              Error.class,
              error ->
                  assertThat(error.getName())
                      .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED.name()));
      assertThat(client.read()).isInstanceOf(Unsubscribed.class);
    }
  }

  @Test
  void shouldCloseAConnectionWhoseTokenHasExpiredUnlessItIsRenewed(@TempDir Path folder)
      throws IOException {
    // given
    try (TcpFixture server = new TcpFixture(issuer.settings(folder));
        LogLines log = new LogLines(SessionLogin.class);
        RawClient renewed = connect(server, 100_000);
        RawClient taken = connect(server, 100_000);
        RawClient expired = connect(server, 100_000)) {
      // when
      SpecificRecord again = logIn(renewed, issuer.token("alice", 1_000_000));
      SpecificRecord other = logIn(taken, issuer.token("bob", 100_000));
      server.time.skipWallClock(Duration.ofSeconds(101));
      SpecificRecord end = expired.read();

      // then
      assertThat(again).isInstanceOf(Authentication.class);
      assertThat(((Error) other).getName()).isEqualTo(ErrorCode.AUTHENTICATION_FAILED.name());
      assertThat(((Error) end).getName()).isEqualTo(ErrorCode.CREDENTIAL_EXPIRED.name());
      assertThat(log.all()).singleElement().asString().doesNotContain("expired");
      renewed.send(new Ping(7L));
      assertThat(renewed.read()).isEqualTo(new Pong(7L));
    }
  }
}
