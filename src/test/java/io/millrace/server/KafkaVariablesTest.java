package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.access.AccessChange;
import io.millrace.model.access.User;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaVariablesTest {
  private static final String LOGINS = "KAFKA_LISTENERS=SASL_PLAINTEXT://:9092,CONTROLLER://:9093";
  private static final String TWO_LOGINS =
      "KAFKA_LISTENERS=SASL://:9092,SASL_HOST://:9094"
          + " KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=SASL:SASL_PLAINTEXT,SASL_HOST:SASL_PLAINTEXT";
  private static final String VOTERS =
      "KAFKA_CONTROLLER_QUORUM_VOTERS=1@127.0.0.1:9093,2@127.0.0.2:9093,3@127.0.0.3:9093";

  @TempDir Path root;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "KAFKA_LOG_RETENTION_HOURS=-1 | topic.defaults.retention.ms | -1",
        "KAFKA_LOG_RETENTION_MS=1 MILLRACE_LOG_RETENTION_HOURS=-1 | topic.defaults.retention.ms | -1",
        "KAFKA_LOG_CLEANUP_POLICY= | topic.defaults.cleanup.policy | none",
        "KAFKA_ZOOKEEPER_CONNECT=z KAFKA_BROKER_ID=1 | node.id | 1",
        "KAFKA_NUM_PARTITIONS=2 KAFKA_CFG_NUM_PARTITIONS=3 | num.partitions | 3",
        "KAFKA_MESSAGE_MAX_BYTES=20000000 | socket.request.max.bytes | 21048576",
        "KAFKA_MESSAGE_MAX_BYTES=20000000 MILLRACE_REQUEST_MEMORY_BYTES=67108864 | kafka.request.max.bytes | 58720256",
        "KAFKA_LISTENERS=Q://:1,PLAINTEXT://:2 KAFKA_CONTROLLER_LISTENER_NAMES=q | listeners | PLAINTEXT://:2",
        "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://a.test:1 | listeners | PLAINTEXT://:1",
        "KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://a.test:1 | listeners | PLAINTEXT://:9092",
        "KAFKA_ADVERTISED_HOST_NAME=a.test MILLRACE_HTTP_ALLOWED_HOSTS=b.test | http.allowed.hosts | b.test,a.test",
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:SASL_PLAINTEXT | security.mode | enforce",
        "KAFKA_LISTENERS=PLAINTEXT://localhost:9092 | http.host | 127.0.0.1",
        "KAFKA_LISTENERS=PLAINTEXT://10.0.0.5:9092 | http.host | 127.0.0.1",
        "KAFKA_LISTENERS=PLAINTEXT://kafka:9092 | http.host | 127.0.0.1",
        "KAFKA_LISTENERS=PLAINTEXT://:9092 | http.host | 0.0.0.0",
        "KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9092 | http.host | 0.0.0.0",
        "KAFKA_LISTENERS=PLAINTEXT://[::]:9092 | http.host | 0.0.0.0",
        "KAFKA_LISTENERS=SSL://:1 KAFKA_SSL_CLIENT_AUTH=required MILLRACE_TLS_KEY_FILE=k MILLRACE_TLS_CERTIFICATE_FILE=c MILLRACE_TLS_CLIENT_CA_FILE=a | http.tls.enable | true",
        "MILLRACE_LISTENERS=SSL://:1 KAFKA_SSL_CLIENT_AUTH=required MILLRACE_TLS_KEY_FILE=k MILLRACE_TLS_CERTIFICATE_FILE=c MILLRACE_TLS_CLIENT_CA_FILE=a | http.tls.enable | true",
        LOGINS + " | security.mode | enforce",
        LOGINS + " KAFKA_CLIENT_USERS=a,b KAFKA_CLIENT_PASSWORDS=x,y | super.users | User:a;User:b",
        LOGINS + ",PLAINTEXT://:1 | super.users | User:ANONYMOUS",
        LOGINS
            + ",PLAINTEXT://:1 KAFKA_AUTHORIZER_CLASS_NAME=kafka.security.authorizer.AclAuthorizer | super.users |",
        VOTERS + " KAFKA_NODE_ID=2 | cluster.seeds | 127.0.0.1:7800,127.0.0.2:7800,127.0.0.3:7800",
        VOTERS + " KAFKA_NODE_ID=2 | cluster.host | 127.0.0.2",
        "KAFKA_PROCESS_ROLES=broker KAFKA_NODE_ID=4 MILLRACE_CLUSTER_SEEDS=127.0.0.1:7800 | node.id | 4"
      })
  void shouldTranslate(String variables, String name, String value) {
    assertThat(load(variables).settings().given().get(name)).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "KAFKA_LOG_RETENTION_DAYS=90 | log.retention.ms",
        "KAFKA_CREATE_TOPICS=a:1:1:compact | --apply",
        "KAFKA_PRINCIPAL_BUILDER_CLASS=a.B | security.mode=enforce",
        "KAFKA_LISTENERS=SSL://:1 KAFKA_SSL_KEYSTORE_PASSWORD=hush | tls.certificate.file",
        "KAFKA_LISTENERS=PLAINTEXT://:1 MILLRACE_KAFKA_TLS_ENABLE=true | would not obey",
        "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://a:1 MILLRACE_SECURITY_MODE=enforce | would not obey",
        LOGINS + " KAFKA_SASL_ENABLED_MECHANISMS=GSSAPI | expected PLAIN",
        LOGINS + " KAFKA_CLIENT_USERS=a,b KAFKA_CLIENT_PASSWORDS=hush | a password for each user",
        LOGINS + " KAFKA_CLIENT_USERS=a,a KAFKA_CLIENT_PASSWORDS=hush,b | two passwords",
        LOGINS + " KAFKA_CLIENT_USERS=a KAFKA_CLIENT_PASSWORDS=hush\uFFFD | LC_ALL=C.UTF-8",
        LOGINS + " KAFKA_OPTS=-Djava.security.auth.login.config=/none | cannot be read",
        LOGINS + " KAFKA_NODE_ID=1 " + VOTERS + " | cluster.tls",
        VOTERS + " KAFKA_NODE_ID=4 | MILLRACE_CLUSTER_SEEDS",
        "KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:1,2@a:2 KAFKA_NODE_ID=1 | MILLRACE_CLUSTER_SEEDS",
        "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=a:1,b:1 | MILLRACE_CLUSTER_SEEDS",
        "KAFKA_PROCESS_ROLES=broker | MILLRACE_CLUSTER_SEEDS",
        "KAFKA_PROCESS_ROLES=controller | remove this service",
        "KAFKA_ZOOKEEPER_CONNECT=z KAFKA_BROKER_ID=2 | MILLRACE_CLUSTER_SEEDS",
        "KAFKA_ZOOKEEPER_CONNECT=z KAFKA_BROKER_ID=0 | MILLRACE_CLUSTER_SEEDS",
        "KAFKA_ZOOKEEPER_CONNECT=z KAFKA_ADVERTISED_HOST_NAME=kafka-b | MILLRACE_CLUSTER_SEEDS",
        "KAFKA_ZOOKEEPER_CONNECT=z KAFKA_BROKER_ID=1001 | MILLRACE_CLUSTER_SEEDS",
        "KAFKA_ZOOKEEPER_CONNECT=z KAFKA_BROKER_ID=1 KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=3 | MILLRACE_CLUSTER_SEEDS"
      })
  void shouldRefuseAndSayWhatToWrite(String variables, String advice) {
    assertThatThrownBy(() -> load(variables))
        .hasMessageContaining(advice)
        .hasMessageNotContaining("hush");
  }

  @Test
  void shouldNameTheSettingForClientsOnTheHostUntilItIsSet() {
    assertThat(load("KAFKA_NODE_ID=1").warnings())
        .anyMatch(line -> line.contains("KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092"));
    assertThat(load("KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092").warnings())
        .noneMatch(line -> line.contains("Docker Desktop"));
  }

  @Test
  void shouldListWhatIsIgnoredInOneLine() {
    assertThat(
            load("KAFKA_NUM_IO_THREADS=8 KAFKA_ZOOKEEPER_SSL_KEYSTORE_PASSWORD=x KAFKA_PORT=tcp://a")
                .warnings())
        .contains(
            "these settings of Kafka have no effect here: KAFKA_NUM_IO_THREADS, KAFKA_PORT, KAFKA_ZOOKEEPER_SSL_KEYSTORE_PASSWORD");
  }

  @Test
  void shouldReadMountedSettingsBelowTheVariables() throws IOException {
    // given
    write("mnt/shared/config/server.properties", "log.retention.hours=-1\nnum.partitions=2");

    // when // then
    assertThat(load("KAFKA_NUM_PARTITIONS=3").settings().given())
        .containsEntry("topic.defaults.retention.ms", "-1")
        .containsEntry("num.partitions", "3");
  }

  @Test
  void shouldTakeOnlyTheBrokersUsersFromAJaasFile() throws IOException {
    // given
    write(
        "jaas.conf",
        """
        Server { a.Digest required user_zookeeper="z"; };
        KafkaServer { a.Plain required username="admin" user_admin="a//\\"b user_no=1"
          // user_gone="g"
          /* user_left="l" */ user_bob=bare; };
        controller.KafkaServer { a.Plain required user_quorum="q"; };
        """);

    // when
    Configuration loaded =
        load(LOGINS + " KAFKA_OPTS=-Djava.security.auth.login.config=/jaas.conf");

    // then
    assertThat(loaded.settings().given()).containsEntry("super.users", "User:admin;User:bob");
    assertThat(loaded.users().administratorsPassword()).contains("a//\"b user_no=1");
  }

  @ParameterizedTest
  @CsvSource({
    "SASL_PLAIN, SASL_HOST_PLAIN, user_ann=b, SASL_HOST",
    "SASL_HOST_PLAIN, SASL_PLAIN, user_ann=b, SASL",
    "SASL_PLAIN, SASL_HOST_OAUTHBEARER, required, SASL_HOST",
    "GONE_PLAIN, SASL_PLAIN, user_ann=b, SASL"
  })
  void shouldRefuseAUserThatAnotherListenerKeepsOut(
      String inner, String outer, String outerList, String closed) {
    // given
    String variables = TWO_LOGINS + jaas(inner, "user_admin=a;user_ann=b") + jaas(outer, outerList);

    // when // then
    assertThatThrownBy(() -> load(variables))
        .hasMessageContaining("'admin' is not listed for the listener " + closed + ",");
  }

  @Test
  void shouldLetAListenersOwnUsersReplaceThoseOfTheJaasFile() throws IOException {
    // given
    write("jaas.conf", "KafkaServer { user_admin=a; }; sasl_host.KafkaServer { user_ann=b; };");
    String variables = TWO_LOGINS + " KAFKA_OPTS=-Djava.security.auth.login.config=/jaas.conf";

    // when // then
    assertThatThrownBy(() -> load(variables))
        .hasMessageContaining("'admin' is not listed for the listener SASL_HOST,");
  }

  @Test
  void shouldTakeUsersThatEveryListenerLists() {
    // when
    Configuration loaded =
        load(TWO_LOGINS + jaas("SASL_PLAIN", "user_ann=b") + jaas("SASL_HOST_PLAIN", "user_ann=b"));

    // then
    assertThat(loaded.settings().given()).containsEntry("super.users", "User:ann");
  }

  private static String jaas(String listenerAndMechanism, String options) {
    return " KAFKA_LISTENER_NAME_" + listenerAndMechanism + "_SASL_JAAS_CONFIG=" + options;
  }

  @Test
  void shouldChangeOnlyTheUsersThatTheListHasChanged() {
    // given
    List<User> stored =
        users("a,b,c", "1,2,3").changes(List.of(), "disk").stream()
            .map(change -> ((AccessChange.StoreUser) change).user())
            .toList();

    // when
    List<AccessChange> changes = users("a,b", "1,new").changes(stored, "disk");

    // then
    assertThat(changes).hasSize(2);
    assertThat(((AccessChange.StoreUser) changes.get(0)).user().name()).isEqualTo("b");
    assertThat(((AccessChange.DeleteVerifiers) changes.get(1)).name()).isEqualTo("c");
    assertThat(users("a", "1").changes(stored, "another node's disk")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "/bitnami ext4, , bitnami/kafka/data",
    "/var/lib/kafka/data ext4, /tmp/kraft-combined-logs, var/lib/kafka/data",
    "/own ext4, /own/logs, own/logs",
    "/own tmpfs, /own/logs, /var/lib/millrace",
    "/tmp ext4, , /var/lib/millrace"
  })
  void shouldKeepTheDataOnTheVolume(String mount, String logDirs, String expected)
      throws IOException {
    // given
    mount(mount);

    // when
    Configuration loaded = load("KAFKA_LOG_DIRS=" + Objects.toString(logDirs, ""));

    // then
    assertThat(loaded.settings().given())
        .containsEntry("data.dir", root.resolve(expected).toString());
  }

  @Test
  void shouldStayWithItsDataAndNameTheUnusedVolume() throws IOException {
    // given
    mount("/var/lib/kafka/data ext4");
    write("var/lib/millrace/meta.properties", "");

    // when
    Configuration loaded = load("KAFKA_LOG_DIRS=/var/lib/kafka/data");

    // then
    assertThat(loaded.settings().given()).containsEntry("data.dir", "/var/lib/millrace");
    assertThat(loaded.warnings()).anyMatch(line -> line.contains("is on a volume, and unused"));
  }

  @ParameterizedTest
  @CsvSource({
    "kafka/meta.properties, name one with --data",
    "kafka/bootstrap.checkpoint, has Kafka's files",
    "kafka/kafka-logs-1/replication-offset-checkpoint, has Kafka's files"
  })
  void shouldRefuseAVolumeWithOtherData(String file, String reason) throws IOException {
    // given
    mount("/kafka ext4");
    write("var/lib/millrace/meta.properties", "");
    write(file, "");

    // when // then
    assertThatThrownBy(() -> load("KAFKA_NODE_ID=1")).hasMessageContaining(reason);
  }

  private ListedUsers users(String names, String passwords) {
    return load(LOGINS + " KAFKA_CLIENT_USERS=" + names + " KAFKA_CLIENT_PASSWORDS=" + passwords)
        .users();
  }

  private void mount(String pointAndType) throws IOException {
    write("proc/self/mounts", "overlay / overlay rw 0 0\n/dev/vda " + pointAndType + " rw 0 0\n");
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), text);
  }

  /** The settings in the image with insecure.allow and these further variables. */
  private Configuration load(String variables) {
    String image =
        "MILLRACE_KAFKA_VARIABLES_ENABLE=true MILLRACE_DATA_DIR=/var/lib/millrace"
            + " MILLRACE_HTTP_HOST=0.0.0.0 MILLRACE_KAFKA_HOST=0.0.0.0 MILLRACE_INSECURE_ALLOW=true ";
    Map<String, String> environment =
        Arrays.stream((image + variables).split(" "))
            .map(pair -> pair.split("=", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    return Configuration.load(Optional.empty(), environment, List.of(), root);
  }
}
