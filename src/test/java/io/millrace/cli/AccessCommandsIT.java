package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.BlockingAdmin;
import io.millrace.client.TicketRequest;
import io.millrace.client.TopicPermissions;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestAccess;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands for users, ACLs and quotas, with a broker. */
@Timeout(120)
class AccessCommandsIT {
  private static final String ORDERS =
      "[{'key':'ann/1','valueJson':{'sum':1}},{'key':'ann/2','valueJson':{'sum':2,'cost':1}},"
          + "{'key':'bob/1','valueJson':{'sum':3}}]";

  @TempDir private Path data;
  private CommandBroker broker;

  @BeforeEach
  void start() {
    broker = new CommandBroker(data);
  }

  private void restartForAcls(String... settings) {
    broker.close();
    broker = new CommandBroker(data, TestAccess.reporting(settings));
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  /** What the command prints, on either stream, and its exit code if that is not 0. */
  private String run(String... words) {
    CommandResult result = broker.talk(words);
    return (result.out() + result.err()).strip()
        + (result.exitCode() == 0 ? "" : " (" + result.exitCode() + ")");
  }

  @Test
  void shouldCreateListAndDeleteUsers() throws Exception {
    // given
    Path password = Files.writeString(data.resolve("password"), "secret\n");
    String file = password.toString();

    // when, then
    assertThat(run("user", "create", "ann", "--password-file", file)).isEqualTo("created: ann");
    assertThat(run("user", "create", "ann", "--password-file", file))
        .isEqualTo("millrace: user 'ann' exists already [POLICY_VIOLATION] (1)");
    assertThat(run("user", "set-password", "ann", "--password-file", file))
        .isEqualTo("changed: ann");
    assertThat(run("user", "list").lines().toList())
        .containsExactly("USER  ADMIN  MECHANISMS", "ann   no     SCRAM-SHA-256, SCRAM-SHA-512");
    assertThat(run("user", "delete", "ann")).isEqualTo("deleted: ann");
    assertThat(run("user", "delete", "ann"))
        .isEqualTo("millrace: there is no user 'ann' [NOT_FOUND] (1)");
  }

  @Test
  void shouldConfirmAChangeThatEndsItsOwnLogin() throws Exception {
    // given
    String first = Files.writeString(data.resolve("first"), "first").toString();
    String second = Files.writeString(data.resolve("second"), "second").toString();
    run("user", "create", "ann", "--password-file", first);

    // when, then
    assertThat(runAsAnn("first", "user", "set-password", "ann", "--password-file", second))
        .isEqualTo("changed: ann");
    assertThat(runAsAnn("first", "user", "list")).contains("wrong user name or password");
    assertThat(runAsAnn("second", "user", "delete", "ann")).isEqualTo("deleted: ann");
  }

  @ParameterizedTest
  @ValueSource(strings = {"always", "changed"})
  void shouldNameAFileThatWouldBringTheOldPasswordOfAdminBack(String apply) throws Exception {
    // given
    String file = Files.writeString(data.resolve("password"), "secret").toString();
    broker.close();
    broker =
        new CommandBroker(
            data, "security.admin.password.file", file, "security.admin.password.apply", apply);

    // when
    String said = run("user", "set-password", "admin", "--password-file", file);

    // then
    assertThat(said).startsWith("changed: admin").hasLineCount(apply.equals("always") ? 2 : 1);
    assertThat(said.contains("gives admin the password in " + file))
        .isEqualTo(apply.equals("always"));
    assertThat(run("user", "set-password", "ann", "--password-file", file))
        .isEqualTo("changed: ann");
  }

  private String runAsAnn(String password, String... words) throws Exception {
    Path login =
        Files.writeString(data.resolve("login"), "sasl.username=ann\nsasl.password=" + password);
    return run(
        Stream.concat(Stream.of(words), Stream.of("--login", login.toString()))
            .toArray(String[]::new));
  }

  @Test
  void shouldRefuseAnAclOnADefaultNodeAndKeepStoredOnes() throws Exception {
    // given
    Path file =
        Files.writeString(
            data.resolve("acls.yaml"),
            "topics: {never: }\nacls: [{principal: 'User:a', topic: t, operations: read}]");

    // when, then
    assertThat(run("acl", "add", "*", "read", "events", "--deny"))
        .contains("security.mode=report", "(1)");
    assertThat(run("apply", file.toString())).contains("security.mode=report", "(1)");
    assertThat(run("topic", "list")).doesNotContain("never");

    restartForAcls();
    assertThat(run("apply", file.toString())).contains("made 2 changes");
    broker.close();
    start();
    assertThat(run("apply", file.toString())).contains("no changes");
  }

  @Test
  void shouldSayWhichAclDecides() {
    // given
    restartForAcls();
    assertThat(run("acl", "add", "ann", "read", "flights.*")).isEqualTo("added");
    run("acl", "add", "*", "read", "flights.secret", "--deny");
    run("acl", "add", "ann", "read", "group:delays");

    // when, then
    assertThat(run("acl", "list").lines().toList())
        .containsExactly(
            "USER  OPERATION  RESOURCE        HOST  PERMISSION",
            "ann   read       flights.*       *     allow",
            "*     read       flights.secret  *     deny",
            "ann   read       group:delays    *     allow");
    assertThat(run("acl", "explain", "ann", "describe", "flights.eu"))
        .isEqualTo("allowed: ACL 'ann read flights.*'");
    assertThat(run("acl", "explain", "ann", "read", "flights.secret"))
        .isEqualTo("denied: ACL '* read flights.secret --deny'");
    assertThat(run("acl", "explain", "bob", "write", "flights.eu"))
        .isEqualTo("denied: the resource has ACLs, but none allows this");
    assertThat(run("acl", "explain", "ann", "describe", "subject:flights.eu-value"))
        .isEqualTo("allowed: ACL 'ann read flights.*'");
    assertThat(run("acl", "add", "ann", "write", "subject:flights-*"))
        .startsWith("millrace: 'subject:flights-*' stands for many subjects");
    assertThat(run("acl", "explain", "ann", "read", "flights*"))
        .startsWith("millrace: 'flights*' stands for many resources, expected one");
  }

  @Test
  void shouldSayThatTheFirstAclShutsOthersOut() {
    // given
    broker.close();
    broker =
        new CommandBroker(
            data, "security.mode", "report", "allow.everyone.if.no.acl.found", "true");

    // when, then
    assertThat(run("acl", "add", "ann", "read", "flights").lines())
        .containsExactly(
            "added",
            "flights had no ACLs, so everybody could use it; now only those can whom its ACLs"
                + " allow");
    assertThat(run("acl", "add", "bob", "read", "flights")).isEqualTo("added");
  }

  @Test
  void shouldRenewTheKeyOfTickets() {
    assertThat(run("cluster", "renew-ticket-key"))
        .isEqualTo("renewed; old tickets end within 3600 s");
    assertThat(run("cluster", "renew-ticket-key", "--old-tickets", "0"))
        .isEqualTo("renewed; old tickets have ended");
    assertThat(run("cluster", "renew-ticket-key", "--old-tickets", "3601"))
        .contains("expected 0 to 3600");
  }

  @Test
  void shouldNotStartWithoutLogInWhereThatIsRequired() {
    // given
    run("cluster", "require-login");
    broker.close();

    // then
    assertThatThrownBy(this::start).hasMessageContaining("security.mode=enforce");
  }

  @Test
  void shouldRemoveAclsAsTheyWereAdded() {
    // given
    restartForAcls();
    run("acl", "add", "ann", "all", "cluster:", "--host", "10.0.0.7");

    // when, then
    assertThat(run("acl", "remove", "ann", "all", "cluster:"))
        .isEqualTo("there is no such ACL; 'acl list' shows all (1)");
    assertThat(run("acl", "remove", "ann", "all", "cluster:", "--host", "10.0.0.7"))
        .isEqualTo("removed");
  }

  @Test
  void shouldSetListAndDeleteQuotas() {
    // when
    assertThat(run("quota", "set", "--user", "ann", "producer_byte_rate=1000000")).isEqualTo("set");
    run("quota", "set", "--user", "*", "--client-id", "*", "request_percentage=12.5");
    run("quota", "set", "--address", "10.0.0.7", "connection_creation_rate=5");

    // then
    assertThat(run("quota", "list").lines().toList())
        .containsExactly(
            "USER  CLIENT-ID  ADDRESS   QUOTA                       VALUE",
            "ann                        producer_byte_rate        1000000",
            "*     *                    request_percentage           12.5",
            "                 10.0.0.7  connection_creation_rate        5");
    assertThat(run("quota", "delete", "--user", "ann")).isEqualTo("deleted");
    assertThat(run("quota", "delete", "--user", "ann", "producer_byte_rate"))
        .isEqualTo("there is no such quota; 'quota list' shows all (1)");
    assertThat(run("quota", "set", "--address", "10.0.0.7", "producer_byte_rate=5"))
        .contains("IP addresses have connection_creation_rate");
  }

  @Test
  void shouldStoreOnlyRulesAndUsersThatCanTakeEffect() throws Exception {
    // given
    String password = Files.writeString(data.resolve("password"), "secret").toString();
    restartForAcls();
    run("acl", "add", "ann", "read", "pay");

    // when
    run("acl", "add", "User:ann", "read", "pay", "--deny", "--host", "10.0.0.0/8");
    run("quota", "set", "--user", "User:ann", "producer_byte_rate=1");

    // then
    assertThat(run("acl", "explain", "User:ann", "read", "pay", "--host", "10.1.2.3"))
        .isEqualTo("denied: ACL 'ann read pay --host 10.0.0.0/8 --deny'");
    assertThat(run("acl", "explain", "ann", "read", "pay", "--host", "11.1.2.3"))
        .startsWith("allowed");
    assertThat(run("acl", "remove", "User:ann", "read", "pay")).isEqualTo("removed");
    assertThat(run("quota", "list")).contains("ann").doesNotContain("User:");
    assertThat(run("acl", "add", "ann", "read", "pay", "--deny", "--host", "localhost"))
        .contains("which no client has", "(1)");
    assertThat(run("acl", "add", "ann", "read", "pay", "--host", "10.0.0.0/33"))
        .contains("which no client has", "(1)");
    assertThat(run("acl", "add", "ann", "read", "pay", "--host", "localhost"))
        .contains("added", "applies to no client");
    assertThat(run("acl", "add", "ann", "read", "*.pay", "--deny"))
        .contains("added", "it has no effect: no topic has '*.pay'");
    assertThat(run("user", "create", "jürgen", "--password-file", password))
        .contains("ASCII", "(1)");
  }

  @Test
  void shouldIssueTicketsToAJavaClientOfADefaultBrokerOnceItHasAUser() throws Exception {
    // given
    TopicPermissions own =
        TopicPermissions.of("orders", Operation.READ, Operation.WRITE)
            .keyPrefixes(List.of("ann/"))
            .where("value.sum > 1")
            .select("sum")
            .writeKeyPrefixes(List.of("ann/new/"));
    TicketRequest request = TicketRequest.of(own).subject("ann").seconds(600);
    Map<String, String> nobody = Map.of("bootstrap.servers", broker.address());
    Map<String, String> shop =
        SettingPairs.over(nobody, "sasl.username", "shop", "sasl.password", "secret");
    broker.done("topic", "create", "orders");
    broker.web().tree("POST", "/v1/topics/orders/records", ORDERS);
    try (BlockingAdmin anonymous = BlockingAdmin.open(nobody)) {
      assertThatThrownBy(() -> anonymous.issueTicket(request))
          .hasMessageContainingAll("millrace user create", "sasl.username");
      anonymous.storeUser("shop", "secret", true);
    }

    try (BlockingAdmin admin = BlockingAdmin.open(shop)) {
      // when
      Http page = broker.web().as("Bearer " + admin.issueTicket(request));

      // then
      assertThat(page.tree("/v1/topics/orders/records?offset=0").get("records"))
          .map(record -> record.get("key").asText() + " " + record.get("value").asText())
          .containsExactly("ann/2 {\"sum\":2}");
      assertThat(Http.number(page.get("/v1/whoami"), "expiresInMs")).isBetween(1L, 600_000L);
      assertThat(Stream.of("ann/3", "ann/new/3"))
          .map(key -> JsonObject.of("key", key, "value", "v"))
          .map(record -> page.send("POST", "/v1/topics/orders/records", record).statusCode())
          .containsExactly(403, 200);
      for (TicketRequest invalid :
          List.of(
              TicketRequest.of(),
              TicketRequest.of(own, own),
              TicketRequest.of(own.keyPrefixes(List.of())),
              TicketRequest.of(own.where(" ")),
              TicketRequest.of(TopicPermissions.of("orders", Operation.DELETE)),
              TicketRequest.of(own).producerByteRate(1),
              request.consumerByteRate(0),
              request.label("x".repeat(101)),
              request.seconds(3_601))) {
        assertThatThrownBy(() -> admin.issueTicket(invalid))
            .isInstanceOfSatisfying(
                StreamException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_REQUEST));
      }
    }
  }
}
