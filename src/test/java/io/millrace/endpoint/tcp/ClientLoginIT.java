package io.millrace.endpoint.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.Admin;
import io.millrace.endpoint.EndpointFixture;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Log-ins of the Java client. */
class ClientLoginIT {
  @AutoClose private final TcpFixture server = new TcpFixture();

  private Admin client(String mechanism, String password) {
    return Admin.create(
        server.vertx,
        Map.of(
            "bootstrap.servers",
            "127.0.0.1:" + server.port(),
            "sasl.mechanism",
            mechanism,
            "sasl.jaas.config",
            "any.LoginModule required username=\"alice\" password=\"" + password + "\";"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"})
  void shouldLogInWithTheRightPasswordOnly(String mechanism) {
    // given
    server.users.set("alice", "secret");
    Admin right = client(mechanism, "secret");
    Admin wrong = client(mechanism, "guess");

    // when
    List<?> topics = EndpointFixture.await(right.listTopics());

    // then
    assertThat(topics).hasSize(1);
    assertThatThrownBy(() -> EndpointFixture.await(wrong.listTopics()))
        .hasStackTraceContaining("wrong user name or password");
    EndpointFixture.await(right.close());
    EndpointFixture.await(wrong.close());
  }

  @ParameterizedTest
  @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"})
  void shouldTakeAUserAndAPasswordAsTheyAre(String mechanism) {
    // given
    String password = " a\"b\\c; ";
    server.users.set("alice", password);
    Admin admin =
        Admin.create(
            server.vertx,
            Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + server.port(),
                "sasl.mechanism",
                mechanism,
                "sasl.username",
                "alice",
                "sasl.password",
                password));

    // when
    String user = EndpointFixture.await(admin.whoami().eventually(admin::close)).user();

    // then
    assertThat(user).isEqualTo("alice");
  }

  @Test
  void shouldNameTheSettingsOfAWrongPasswordAtTheFirstRefusal() {
    // given
    server.users.set("alice", "secret");
    Admin admin =
        Admin.create(
            server.vertx,
            Map.of(
                "bootstrap.servers", "127.0.0.1:" + server.port(),
                "request.timeout.ms", "3600000",
                "sasl.username", "alice",
                "sasl.password", "guess"));

    // when // then
    assertThatThrownBy(() -> EndpointFixture.await(admin.whoami().eventually(admin::close)))
        .hasStackTraceContaining(
            "wrong user name or password; check sasl.username and sasl.password");
  }

  @Test
  void shouldRefuseHalfALoginAndTwoOfThem() {
    for (String name : List.of("sasl.username", "sasl.password")) {
      assertThatThrownBy(() -> Admin.create(server.vertx, Map.of(name, "a")))
          .hasMessageContaining("sasl.username and sasl.password belong together");
    }
    Map<String, String> both =
        Map.of("sasl.username", "a", "sasl.password", "b", "sasl.oauthbearer.token", "c");
    assertThatThrownBy(() -> Admin.create(server.vertx, both))
        .hasMessageContaining("sasl.username and sasl.oauthbearer.token are both set");
  }

  @Test
  void shouldNotShowAPasswordThatCannotBeRead() {
    assertThatThrownBy(() -> client("PLAIN", "planted\";secret"))
        .isInstanceOfSatisfying(
            StreamException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIG))
        .message()
        .doesNotContain("planted");
  }
}
