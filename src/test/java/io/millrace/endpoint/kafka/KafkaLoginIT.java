package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.access.login.TestIssuer;
import io.millrace.endpoint.access.AuditTrail.AuditEvent;
import io.millrace.testing.TestAccess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Log-ins of Kafka clients. */
class KafkaLoginIT {
  private static final String SCRAM = "SCRAM-SHA-256";

  private static Admin client(
      KafkaFixture fixture, String mechanism, String user, String password) {
    String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
    Properties properties = new Properties();
    properties.put("bootstrap.servers", "127.0.0.1:" + fixture.port());
    properties.put("security.protocol", "SASL_PLAINTEXT");
    properties.put("sasl.mechanism", mechanism);
    properties.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s\";"
            .formatted(module, user, password));
    return Admin.create(properties);
  }

  private static String clusterId(Admin admin) throws Exception {
    return admin.describeCluster().clusterId().get(KafkaBroker.TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }

  @ParameterizedTest
  @ValueSource(strings = {SCRAM, "SCRAM-SHA-512", "PLAIN"})
  void shouldTellClientsWhetherTheyAreLoggedIn(String mechanism) throws Exception {
    // given
    try (KafkaFixture fixture = new KafkaFixture()) {
      fixture.users.set("alice", "secret");
      try (Admin right = client(fixture, mechanism, "alice", "secret");
          Admin wrong = client(fixture, mechanism, "alice", "guess");
          Admin unknown = client(fixture, mechanism, "bob", "secret")) {
        // when // then
        assertThat(clusterId(right)).isNotNull();
        for (Admin refused : new Admin[] {wrong, unknown}) {
          assertThatThrownBy(() -> clusterId(refused))
              .isInstanceOf(ExecutionException.class)
              .cause()
              .isInstanceOf(SaslAuthenticationException.class)
              .hasMessageContaining("wrong user name or password");
        }
        assertThat(fixture.events)
            .filteredOn(event -> !event.allowed())
            .extracting(AuditEvent::principal, AuditEvent::request)
            .contains(tuple("User:alice", mechanism), tuple("User:bob", mechanism));
      }
    }
  }

  @Test
  void shouldNameItsMechanismsToClientsThatWantAnother() throws Exception {
    // given
    try (KafkaFixture fixture = new KafkaFixture()) {
      // when
      SaslHandshakeResponseData response =
          (SaslHandshakeResponseData)
              fixture.ask(
                  ApiMessageType.SASL_HANDSHAKE,
                  1,
                  new SaslHandshakeRequestData().setMechanism("GSSAPI"));

      // then
      assertThat(response.errorCode()).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM.code());
      assertThat(response.mechanisms())
          .containsExactly(SCRAM, "SCRAM-SHA-512", "PLAIN", "OAUTHBEARER");
    }
  }

  @Test
  void shouldLetClientsRenewTheirLogInOnTheOpenConnection() throws Exception {
    // given
    try (KafkaFixture fixture = new KafkaFixture("connections.max.reauth.ms", "500")) {
      // The client may send until 25 ms before the end of its session.
      fixture.time.freeze();
      fixture.users.set("alice", "secret");
      try (Admin client = client(fixture, SCRAM, "alice", "secret")) {
        // when
        for (int renewals = 1; renewals <= 2; renewals++) {
          while (metric(client, "successful-reauthentication-total") < renewals) {
            clusterId(client);
          }
          fixture.time.skip(Duration.ofMillis(300));
        }
        clusterId(client);

        // then: on the connections to the bootstrap address and to the broker
        assertThat(metric(client, "connection-creation-total")).isLessThanOrEqualTo(2);
      }
    }
  }

  private static double metric(Admin client, String name) {
    return client.metrics().values().stream()
        .filter(metric -> metric.metricName().name().equals(name))
        .filter(metric -> metric.metricName().group().equals("admin-client-metrics"))
        .mapToDouble(metric -> (Double) metric.metricValue())
        .sum();
  }

  @Test
  void shouldNotGiveAConnectionToAnotherUser() throws Exception {
    // given
    try (KafkaFixture fixture = new KafkaFixture();
        RawKafkaClient client = fixture.connect()) {
      fixture.users.set("alice", "secret");
      fixture.users.set("bob", "secret");

      // when
      SaslAuthenticateResponseData first = logIn(client, "alice");
      SaslAuthenticateResponseData again = logIn(client, "alice");
      SaslAuthenticateResponseData other = logIn(client, "bob");

      // then
      assertThat(first.errorCode()).isZero();
      assertThat(again.errorCode()).isZero();
      assertThat(other.errorCode()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
      assertThat(client.isClosedByPeer()).isTrue();
    }
  }

  @Test
  void shouldRenewATokenAndRefuseOthers(@TempDir Path folder) throws Exception {
    // given
    TestIssuer issuer = new TestIssuer("key");
    try (KafkaFixture fixture = new KafkaFixture(issuer.settings(folder));
        RawKafkaClient client = fixture.connect();
        RawKafkaClient late = fixture.connect()) {
      // when
      SaslAuthenticateResponseData first = logInWith(client, issuer.token("alice", 100_000));
      SaslAuthenticateResponseData again = logInWith(client, issuer.token("alice", 1_000_000));
      SaslAuthenticateResponseData other = logInWith(client, issuer.token("bob", 100_000));
      SaslAuthenticateResponseData expired = logInWith(late, issuer.token("alice", -1_000));

      // then
      assertThat(first.errorCode()).isZero();
      assertThat(first.sessionLifetimeMs()).isBetween(1L, 100_000L);
      assertThat(again.sessionLifetimeMs()).isGreaterThan(100_000);
      assertThat(other.errorCode()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
      assertThat(expired.errorCode()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
      assertThat(expired.errorMessage()).isEqualTo("the token has expired");
    }
  }

  @Test
  void shouldDecideByTheGroupsOfTheNewestToken(@TempDir Path folder) throws Exception {
    // given
    TestIssuer issuer = new TestIssuer("key");
    try (KafkaFixture fixture = new KafkaFixture(issuer.settingsWithGroups(folder));
        RawKafkaClient client = fixture.connect()) {
      fixture.metadata.changeAccess(
          access -> access.withAcls(List.of(TestAccess.mayRead("Group:ops", "none"))));
      MetadataRequestData request =
          new MetadataRequestData()
              .setAllowAutoTopicCreation(false)
              .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName("none")));
      List<Errors> answers = new ArrayList<>();

      // when
      for (String group : List.of("dev", "ops", "dev")) {
        logInWith(client, issuer.token("alice", 100_000, "{\"groups\":\"" + group + "\"}"));
        client.send(ApiMessageType.METADATA, 12, 3, request);
        MetadataResponseData response =
            (MetadataResponseData) client.receive(ApiMessageType.METADATA, 12, 3);
        answers.add(Errors.forCode(response.topics().find("none").errorCode()));
      }

      // then
      assertThat(answers)
          .containsExactly(
              Errors.TOPIC_AUTHORIZATION_FAILED,
              Errors.UNKNOWN_TOPIC_OR_PARTITION,
              Errors.TOPIC_AUTHORIZATION_FAILED);
    }
  }

  private static SaslAuthenticateResponseData logInWith(RawKafkaClient client, String token)
      throws Exception {
    return logIn(client, "OAUTHBEARER", "n,,\u0001auth=Bearer " + token + "\u0001\u0001");
  }

  /** Logs in by PLAIN, with the password "secret". */
  static SaslAuthenticateResponseData logIn(RawKafkaClient client, String user) throws Exception {
    return logIn(client, "PLAIN", "\0" + user + "\0secret");
  }

  static SaslAuthenticateResponseData logIn(RawKafkaClient client, String mechanism, String text)
      throws Exception {
    client.send(
        ApiMessageType.SASL_HANDSHAKE,
        1,
        1,
        new SaslHandshakeRequestData().setMechanism(mechanism));
    client.receive(ApiMessageType.SASL_HANDSHAKE, 1, 1);
    byte[] message = text.getBytes(StandardCharsets.UTF_8);
    client.send(
        ApiMessageType.SASL_AUTHENTICATE,
        2,
        2,
        new SaslAuthenticateRequestData().setAuthBytes(message));
    return (SaslAuthenticateResponseData) client.receive(ApiMessageType.SASL_AUTHENTICATE, 2, 2);
  }

  @Test
  void shouldLogInWithoutHeadersAfterTheFirstVersionOfTheHandshake() throws Exception {
    // given
    try (KafkaFixture fixture = new KafkaFixture("security.mode", "enforce");
        RawKafkaClient right = fixture.connect();
        RawKafkaClient wrong = fixture.connect()) {
      fixture.users.set("alice", "secret");
      for (RawKafkaClient client : List.of(right, wrong)) {
        client.send(
            ApiMessageType.SASL_HANDSHAKE,
            0,
            1,
            new SaslHandshakeRequestData().setMechanism("PLAIN"));
        client.receive(ApiMessageType.SASL_HANDSHAKE, 0, 1);
      }

      // when
      right.send("\0alice\0secret".getBytes(StandardCharsets.UTF_8));
      wrong.send("\0alice\0guess".getBytes(StandardCharsets.UTF_8));

      // then
      assertThat(right.receiveFrame()).isEmpty();
      right.send(ApiMessageType.METADATA, 12, 2, new MetadataRequestData());
      assertThat(right.receive(ApiMessageType.METADATA, 12, 2)).isNotNull();
      assertThat(wrong.isClosedByPeer()).isTrue();
    }
  }
}
