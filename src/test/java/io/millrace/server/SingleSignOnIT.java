package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import io.millrace.access.login.TestIssuer;
import io.millrace.access.login.TestProvider;
import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.TestTls;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestLoop;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A broker with two identity providers, of which one is as Kubernetes', and all its clients. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SingleSignOnIT {
  private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
  private static final long HOUR_MS = 3_600_000;

  private final TestIssuer staff = new TestIssuer("key");
  private final TestIssuer pods = new TestIssuer("https://kubernetes.test", "key");
  private final TestProvider staffProvider = new TestProvider(staff, false);
  private final TestProvider podsProvider = new TestProvider(pods, true);
  private Path folder;
  private Server server;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    folder = temporary;
    podsProvider.bearer = "service-account";
    System.setProperty(ALLOWED_URLS, staffProvider.url("/token"));
    String issuers =
        """
        k8s:
          jwks.endpoint.url: %s
          jwks.endpoint.ca.file: %s
          jwks.endpoint.token.file: %s
          expected.issuer: https://kubernetes.test
          expected.audience: millrace
          groups.claim.names: kubernetes.io.namespace
        """
            .formatted(
                podsProvider.url("/jwks"), TestTls.pem("ca", "cert"), file(podsProvider.bearer));
    Map<String, String> settings =
        SettingPairs.ofBroker(
            folder.resolve("data"),
            "kafka.port",
            "0",
            "security.mode",
            "enforce",
            "audit.enable",
            "true",
            "super.users",
            "Group:admins",
            "sasl.oauthbearer.user.prefix",
            "sso:",
            "sasl.oauthbearer.groups.claim.names",
            "realm_access.roles",
            "sasl.oauthbearer.issuers.file",
            file(issuers));
    settings.putAll(SettingPairs.of(TestIssuer.settings(staffProvider.url("/jwks"))));
    server = Server.open(BrokerSettings.of(settings));
    for (String topic : List.of("orders.eu", "orders.secret")) {
      assertThat(asAdmin("topic", "create", topic)).startsWith("0");
      assertThat(asAdmin("produce", topic, file("of " + topic))).startsWith("0");
    }
    assertThat(asAdmin("acl", "add", "Group:ops", "read", "orders.*")).isEqualTo("0 added");
    assertThat(asAdmin("acl", "add", "Group:ops", "read", "group:*")).isEqualTo("0 added");
    try (Admin kafka = Admin.create(kafka(token("root", "admins")))) {
      AclBinding denied =
          new AclBinding(
              new ResourcePattern(ResourceType.TOPIC, "orders.secret", PatternType.LITERAL),
              new AccessControlEntry(
                  "Group:guests", "*", AclOperation.READ, AclPermissionType.DENY));
      kafka.createAcls(List.of(denied)).all().get();
      assertThat(kafka.describeAcls(denied.toFilter()).values().get()).containsExactly(denied);
    }
  }

  @AfterAll
  void stop() {
    System.clearProperty(ALLOWED_URLS);
    staffProvider.close();
    podsProvider.close();
    server.close();
  }

  private String file(String content) throws IOException {
    return Files.writeString(Files.createTempFile(folder, "", ".txt"), content).toString();
  }

  private String token(String user, String... roles) {
    return staff.token(
        user, HOUR_MS, "{\"realm_access\":{\"roles\":" + new JsonArray(List.of(roles)) + "}}");
  }

  private String address(Listener listener) {
    return "127.0.0.1:" + server.port(listener);
  }

  /** The exit code and the output of a command. */
  private String run(Listener listener, String token, String... words) throws IOException {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("-b", address(listener), "--token-file", file(token)));
    CommandResult result = TerminalRun.result(all.toArray(String[]::new));
    return result.exitCode() + " " + (result.out() + result.err()).strip();
  }

  private String asAdmin(String... words) throws IOException {
    return run(Listener.TCP, token("root", "admins"), words);
  }

  private HttpResponse<String> http(String token, String path, String posted) throws Exception {
    HttpRequest.Builder request =
        Http.at(address(Listener.HTTP))
            .as("Bearer " + token)
            .request(path)
            .header("Content-Type", "application/json");
    if (!posted.isEmpty()) {
      request.POST(HttpRequest.BodyPublishers.ofString(posted));
    }
    return Http.send(request);
  }

  private int statusOfReading(String token, String topic) throws Exception {
    return http(token, "/v1/topics/" + topic + "/records?partition=0&offset=0", "").statusCode();
  }

  /** The settings of Kafka's client, which gets this token from the provider. */
  private Map<String, Object> kafka(String token) {
    String id = UUID.randomUUID().toString();
    staffProvider.addClient(id, token);
    return new HashMap<>(
        Map.of(
            "bootstrap.servers",
            address(Listener.KAFKA),
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "OAUTHBEARER",
            "sasl.login.callback.handler.class",
            OAuthBearerLoginCallbackHandler.class,
            "sasl.oauthbearer.token.endpoint.url",
            staffProvider.url("/token"),
            "sasl.jaas.config",
            "%s required clientId=\"%s\" clientSecret=\"s\";"
                .formatted(OAuthBearerLoginModule.class.getName(), id),
            "auto.offset.reset",
            "earliest"));
  }

  @Test
  void shouldAllowAndDenyByGroupOverHttpAndWithTickets() throws Exception {
    // given
    String guest = token("ann", "ops", "guests");
    String wish = "{\"topics\":[\"*\"],\"operations\":[\"read\"]}";

    // when
    String ticket = new JsonObject(http(guest, "/v1/tickets", wish).body()).getString("ticket");

    // then: the same user on the same connection, with other groups each time
    for (String credential : List.of(guest, ticket)) {
      assertThat(statusOfReading(token("ann", "ops"), "orders.secret")).isEqualTo(200);
      assertThat(statusOfReading(credential, "orders.secret")).isEqualTo(403);
      assertThat(statusOfReading(credential, "orders.eu")).isEqualTo(200);
      assertThat(statusOfReading(token("ann"), "orders.eu")).isEqualTo(403);
    }
    assertThat(http(ticket, "/v1/whoami", "").body())
        .startsWith(
            "{\"user\":\"sso:ann\",\"groups\":[\"Group:guests\",\"Group:ops\"],\"superUser\":false,\"ticket\":true,");
  }

  @ParameterizedTest
  @CsvSource({"TCP,tcp", "HTTP,websocket"})
  void shouldAllowAndDenyByGroupInStreams(Listener listener, String via) throws IOException {
    String guest = token("bob", "ops", "guests");

    assertThat(run(listener, guest, "consume", "orders.eu", "--via", via)).contains("of orders.eu");
    assertThat(run(listener, guest, "consume", "orders.secret", "--via", via))
        .contains("TOPIC_AUTHORIZATION_FAILED");
  }

  @Test
  void shouldGiveAPatternOfKafkasConsumerTheTopicsOfItsGroups() {
    // given
    Map<String, Object> settings = kafka(token("cat", "ops", "guests"));
    settings.putAll(Map.of("group.id", "by-pattern", "group.protocol", "consumer"));
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      // when
      consumer.subscribe(new SubscriptionPattern("orders.*"));
      int records = consumer.poll(Duration.ofSeconds(60)).count();

      // then
      assertThat(records).isOne();
      assertThat(consumer.assignment()).containsExactly(new TopicPartition("orders.eu", 0));
      consumer.unsubscribe();
      consumer.assign(List.of(new TopicPartition("orders.secret", 0)));
      assertThatThrownBy(() -> consumer.poll(Duration.ofSeconds(60)))
          .isInstanceOf(TopicAuthorizationException.class);
    }
  }

  @Test
  void shouldKeepApartTheSameNamesOfAPasswordAndOfTwoIssuers() throws Exception {
    // given
    String pod = pods.token("dan", HOUR_MS, "{\"kubernetes.io\":{\"namespace\":\"admins\"}}");
    assertThat(asAdmin("user", "create", "dan", "--password-file", file("secret"))).startsWith("0");

    // when
    assertThat(asAdmin("acl", "add", "dan", "read", "orders.eu")).isEqualTo("0 added");

    // then
    assertThat(run(Listener.TCP, pod, "whoami"))
        .matches("0 k8s:dan, for another \\d+ s\\RGroup:k8s:admins");
    assertThat(statusOfReading(pod, "orders.eu")).isEqualTo(403);
    assertThat(statusOfReading(token("dan"), "orders.eu")).isEqualTo(403);
    for (String name : List.of("sso:dan", "k8s:dan", "Group:admins")) {
      assertThat(asAdmin("user", "create", name, "--password-file", file("secret")))
          .contains("use another name");
    }
    Path audit = folder.resolve("data/audit/audit.log");
    TestLoop.until(
        () ->
            contentOf(audit.toFile(), StandardCharsets.UTF_8)
                .contains("\"principal\":\"User:k8s:dan\",\"groups\":[\"Group:k8s:admins\"]"));
  }

  @Test
  void shouldExplainGroupsAndRefuseRulesThatWouldMatchNobody() throws IOException {
    assertThat(asAdmin("whoami")).startsWith("0 sso:root, a super user");
    assertThat(asAdmin("acl", "explain", "sso:ann", "read", "orders.secret", "--group", "ops"))
        .contains("allowed: ACL 'Group:ops");
    assertThat(
            asAdmin(
                "acl",
                "explain",
                "sso:ann",
                "read",
                "orders.secret",
                "--group",
                "ops",
                "--group",
                "Group:guests"))
        .contains("denied: ACL 'Group:guests");
    assertThat(asAdmin("acl", "add", "Group:*", "read", "other", "--deny"))
        .contains("expected the name of one group");
    assertThat(asAdmin("acl", "add", "User:Group:ops", "read", "other"))
        .contains("expected User:NAME or Group:NAME");
    assertThat(asAdmin("acl", "add", "group:ops", "read", "other", "--deny"))
        .contains("is written Group:NAME");
    assertThat(asAdmin("quota", "set", "--user", "Group:ops", "producer_byte_rate=1"))
        .contains("groups have no quotas");
  }

  @Test
  @LongRun
  void shouldEndAReaderWhoseOnlyTokenHasExpired() {
    String token = staff.token("fay", 2_500, "{\"realm_access\":{\"roles\":\"ops\"}}");

    assertThat(
            TerminalRun.result(
                    "consume", "orders.eu", "-f", "-b", address(Listener.TCP), "--token", token)
                .err())
        .contains("the token has expired", "CREDENTIAL_EXPIRED");
  }

  @Test
  void shouldGiveTheRegistryTheToken() {
    // given
    String registry = "http://" + address(Listener.HTTP) + "/registry";

    // when
    CommandResult known =
        TerminalRun.result("schema", "list", "--registry", registry, "--token", token("eve"));
    CommandResult late =
        TerminalRun.result(
            "schema", "list", "--registry", registry, "--token", staff.token("eve", -1_000));

    // then
    assertThat(known.exitCode()).as(known.err()).isZero();
    assertThat(late.err()).contains("the token has expired");
  }
}
