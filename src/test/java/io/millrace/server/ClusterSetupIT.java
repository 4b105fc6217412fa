package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.cli.setup.ClusterSetup;
import io.millrace.cli.setup.SetupRequest;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.testing.Await;
import io.millrace.testing.FreePorts;
import io.millrace.testing.KafkaClients;
import io.millrace.testing.SettingPairs;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of {@code cluster setup}, and nodes that start with them. */
final class ClusterSetupIT {
  /** An address for documentation. The node on it is never started. */
  private static final String HOST = "192.0.2.1";

  @TempDir private static Path original;
  private static String firstOutput;
  @TempDir private Path folder;
  private Path out;

  @BeforeAll
  static void setUpOneNode() {
    firstOutput =
        TerminalRun.run(
            "cluster", "setup", "--out", original.toString(), "--set", "data.dir=/var/lib/x", HOST);
  }

  @BeforeEach
  void copySetup() throws IOException {
    out = folder.resolve("copy");
    try (Stream<Path> files = Files.walk(original)) {
      for (Path file : files.toList()) {
        Files.copy(
            file, out.resolve(original.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  @Test
  void shouldAdoptAnOpenNodeAndLetAnotherJoinIt() throws Exception {
    // given
    Path data = folder.resolve("data");
    try (Server open = Server.open(BrokerSettings.of(SettingPairs.ofBroker(data)))) {
      TerminalRun.run("topic", "create", "kept", "-b", "127.0.0.1:" + open.tcpPort());
    }
    List<Integer> ports = FreePorts.next(10);
    Path former =
        Files.writeString(folder.resolve("old.yaml"), "log.retention.hours: -1\ntcp.host: 0.0.0.0");
    out = folder.resolve("my setup");

    // when
    CommandResult first =
        setupAt(
            ports.subList(0, 5), "--adopt", data.toString(), "-c", former.toString(), "localhost");
    setupAt(ports.subList(5, 10), "localhost", "localhost").succeeded();

    // then
    assertThat(first.err()).contains("took none of them from " + former + ": tcp.host");
    assertThat(first.out())
        .contains("Discovery has no TLS", "localhost:" + ports.get(3))
        .doesNotContain("--adopt");
    Path login = out.resolve("admin.properties");
    try (Server adopted = start("node-0");
        Server joined = start("node-1");
        Admin kafka = new KafkaClients(properties(login)).admin()) {
      String address = "localhost:" + joined.tcpPort();
      assertThat(TerminalRun.run("topic", "list", "-b", address, "--login", login.toString()))
          .contains("kept");
      Await.until(
          "Kafka's client sees both nodes",
          () -> kafka.describeCluster().nodes().get(10, TimeUnit.SECONDS).size() == 2);
      assertThat(List.of(adopted, joined))
          .map(node -> node.settings().given().get("topic.defaults.retention.ms"))
          .containsOnly("-1");
      List<String> anonymous = new ArrayList<>(List.of("topic", "list"));
      properties(out.resolve("clients/millrace.properties"))
          .forEach((name, value) -> anonymous.add("--property=" + name + "=" + value));
      assertThat(TerminalRun.result(anonymous.toArray(String[]::new)).err())
          .contains("AUTHENTICATION");
    }
  }

  @Test
  void shouldKeepSecretsPrivateAndAuthoritiesAwayFromNodes() throws IOException {
    // given
    Map<String, String> files = contents();
    String password = files.get("admin.password").strip();
    assertThat(files.get("node-1/server.yaml"))
        .contains("security.admin.password.apply: \"changed\"");

    // when // then
    for (Map.Entry<String, String> file : files.entrySet()) {
      if (file.getValue().contains("PRIVATE KEY") || file.getValue().contains(password)) {
        assertThat(Files.getPosixFilePermissions(original.resolve(file.getKey())))
            .as(file.getKey())
            .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(file.getKey()).doesNotStartWith("clients");
      }
    }
    assertThat(files.values())
        .containsOnlyOnce(files.get("authorities/ca.key"), files.get("authorities/nodes-ca.key"));
    assertThat(files.get("node-1/nodes-ca.pem")).isNotEqualTo(files.get("clients/ca.pem"));
    assertThat(files.keySet()).noneMatch(name -> name.endsWith(".tmp"));
  }

  @Test
  void shouldChangeOnlyTheAddressesOfClientsForANewNode() throws IOException {
    // given
    Path client = out.resolve("clients/millrace.properties");
    Files.writeString(client, "sasl.username=ann\n", StandardOpenOption.APPEND);
    Map<String, String> before = contents();

    // when
    CommandResult result = setup("192.0.2.2");

    // then
    assertThat(result.out())
        .contains("node-1 for " + HOST, "The setup now has 2 nodes", "misspelled")
        .doesNotContain("not trusted", "new setup", "profile");
    assertThat(changedSince(before))
        .containsExactly(
            "admin.properties",
            "clients/kafka.properties",
            "clients/librdkafka.properties",
            "clients/millrace.properties",
            "clients/urls.json",
            "setup.json");
    assertThat(properties(client))
        .containsEntry("bootstrap.servers", "192.0.2.1:7070,192.0.2.2:7070")
        .containsEntry("sasl.username", "ann");
    assertThat(load("node-2", Map.of()).settings().get(ServerSettings.NODE_ID)).isEqualTo(2);
  }

  @Test
  void shouldRenewOnlyItsOwnCertificates() throws IOException {
    // given
    assertThat(setup(HOST).out()).as("the copy's own paths").contains("updated");
    Files.copy(
        Path.of("src/test/resources/tls/server-test-only.cert.pem"),
        out.resolve("node-1/server.pem"),
        StandardCopyOption.REPLACE_EXISTING);
    Map<String, String> before = contents();

    // when
    CommandResult result = setup("--renew");

    // then
    assertThat(result.out()).contains("server.pem is from another authority");
    assertThat(changedSince(before)).containsExactly("node-1/node.key", "node-1/node.pem");
  }

  @Test
  void shouldSayThatASetupIsNewAndWhenToRenewIt() {
    assertThat(firstOutput)
        .contains("This is a new setup", "--adopt", "expire in 365 days", " --renew")
        .doesNotContain("misspelled");
  }

  @Test
  void shouldSayWhatRemainsAfterRenewingAMovedFolderForClientsWithAnotherAuthority()
      throws IOException {
    // given
    Files.move(out.resolve("node-1"), folder.resolve("moved"));
    Files.copy(
        Path.of("src/test/resources/tls/server-test-only.cert.pem"),
        out.resolve("clients/ca.pem"),
        StandardCopyOption.REPLACE_EXISTING);

    // when
    CommandResult result = setup("--renew");

    // then
    assertThat(result.out())
        .contains("not trusted: " + out.resolve("node-1/server.pem"), "Copy each folder's new")
        .doesNotContain("Start each new node");
  }

  @Test
  void shouldSayHowToSaveTheProfileAfterAnInterruptedFirstRun() throws IOException {
    // given
    Files.delete(out.resolve("node-1/server.yaml"));

    // when
    CommandResult result = setup(HOST);

    // then
    assertThat(result.out()).contains("millrace serve", "millrace profile create");
  }

  @Test
  void shouldSayThatItCannotWriteToTheDirectory() {
    // given
    out = out.resolve("setup.json/below");

    // when // then
    setup(HOST).assertFailed(1, "the setup must be able to read and write all of " + out);
  }

  @Test
  void shouldNeverReplaceAMissingAuthority() throws IOException {
    // given
    Files.delete(out.resolve("authorities/nodes-ca.key"));
    Files.delete(out.resolve("authorities/nodes-ca.pem"));
    Map<String, String> before = contents();

    // when
    CommandResult result = setup("192.0.2.2");

    // then
    result.assertFailed(1, "nodes-ca.pem is missing");
    assertThat(contents()).isEqualTo(before);
  }

  @Test
  void shouldNotRenewWithAnExpiredAuthority() throws IOException {
    // given
    Map<String, String> before = contents();
    ClusterSetup late =
        new ClusterSetup(
            out,
            Instant.parse("2200-01-01T00:00:00Z"),
            file -> Map.of(),
            new StartChecks(),
            line -> {});

    // when // then
    assertThatThrownBy(
            () -> late.run(new SetupRequest(List.of(), Map.of(), Optional.empty(), true)))
        .hasMessageContaining("ca.pem is valid only until");
    assertThat(contents()).isEqualTo(before);
  }

  @Test
  void shouldRefuseMistakesBeforeItWrites() throws IOException {
    // given
    Map<String, String> before = contents();

    // when // then
    setup("--adopt", folder.toString(), "a").assertFailed(1, "has no meta.properties");
    setup("--set", "http.prot=1", "a").assertFailed(1, "did you mean http.port");
    assertThat(setup("--set", "security.mode=open", "a").err()).contains("decides: security.mode");
    TerminalRun.result("cluster", "setup", "--out", folder.toString(), "a")
        .assertFailed(1, "name a new or empty directory");
    assertThat(contents()).isEqualTo(before);
  }

  @Test
  void shouldGiveValidSettingsToTheServiceAndTheImageWhereverTheFolderIs() throws IOException {
    // given
    Files.move(out.resolve("node-1"), out.resolve("etc"));
    Map<String, String> image = new HashMap<>();
    Pattern.compile("(MILLRACE_\\w+)=(\\S+)")
        .matcher(Files.readString(Path.of("packaging/Containerfile")))
        .results()
        .forEach(variable -> image.put(variable.group(1), variable.group(2)));

    // when
    Configuration ofService = load("etc", Map.of());
    Configuration ofImage = load("etc", image);

    // then
    assertThat(ofService.warnings()).isEmpty();
    assertThat(ofService.settings().given())
        .containsEntry("data.dir", "/var/lib/x")
        .containsEntry("tls.key.file", out.resolve("etc/server.key").toString());
    assertThat(ofImage.warnings()).isEmpty();
    assertThat(ofImage.settings().given())
        .containsEntry("data.dir", "/var/lib/millrace")
        .containsEntry("security.mode", "enforce");
  }

  @Test
  void shouldCompareACertificateWithTheStoredIdOfANodeThatNamesNone() throws IOException {
    // given
    Path data = Files.createDirectory(folder.resolve("data"));
    String identity = "version=1\ncluster.id=c\ndirectory.id=d\nnode.id=";
    String[] flags = {"node.id=-1", "data.dir=" + data};
    assertThatThrownBy(() -> load("node-1", Map.of(), flags))
        .hasMessageContaining("empty data directory must be given");
    Files.writeString(data.resolve("meta.properties"), identity + "0\n");
    assertThatThrownBy(() -> load("node-1", Map.of(), flags))
        .hasMessageContaining("use a certificate with CN=0");
    Files.writeString(data.resolve("meta.properties"), identity + "1\n");

    // when
    Configuration configuration = load("node-1", Map.of(), flags);

    // then
    assertThat(configuration.settings().get(ServerSettings.NODE_ID)).isEqualTo(1);
  }

  @Test
  void shouldReadItsFilesAsEditorsSaveThem() throws IOException {
    // given
    String password = "Grü\"ße\\€";
    Files.writeString(out.resolve("admin.password"), "\uFEFF" + password + "\r\n");
    Files.delete(out.resolve("admin.properties"));
    for (String name :
        List.of(
            "setup.json",
            "authorities/ca.pem",
            "clients/millrace.properties",
            "node-1/server.yaml",
            "node-1/node.pem",
            "node-1/server.key",
            "node-1/admin.password")) {
      String text = Files.readString(out.resolve(name)).replace("servers=", "servers : ");
      Files.writeString(out.resolve(name), text, StandardCharsets.UTF_16);
    }
    Path kafka = out.resolve("clients/kafka.properties");
    Files.writeString(kafka, "# Köln\r\n  bootstrap.servers = a:1,\\\r\n b:2\r\nx=y");
    Files.writeString(out.resolve("clients/librdkafka.properties"), "metadata.broker.list=a:1");

    // when
    CommandResult result = setup("192.0.2.2");

    // then
    assertThat(result.out())
        .contains(
            "kafka.properties had the addresses a:1,b:2",
            "librdkafka.properties has no bootstrap.servers")
        .doesNotContain("millrace.properties had");
    assertThat(out.resolve("node-2/admin.password"))
        .usingCharset(StandardCharsets.UTF_8)
        .hasContent(password);
    assertThat(properties(out.resolve("admin.properties")).getProperty("sasl.jaas.config"))
        .endsWith("password=\"Grü\\\"ße\\\\€\";");
    assertThat(properties(out.resolve("clients/millrace.properties")))
        .containsEntry("bootstrap.servers", "192.0.2.1:7070,192.0.2.2:7070");
    assertThat(Files.readString(kafka))
        .isEqualTo("# Köln\r\nbootstrap.servers=192.0.2.1:9092,192.0.2.2:9092\r\nx=y");
    assertThat(load("node-1", Map.of()).users().administratorsPassword())
        .contains(Files.readString(original.resolve("admin.password")).strip());
  }

  @Test
  void shouldCorrectThePathsOfAMovedSetupAndNameItsPublicSecrets() throws IOException {
    // given
    Path key = out.resolve("authorities/ca.key");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));

    // when
    CommandResult result = setup(HOST);

    // then
    assertThat(result.out()).contains("chmod 600 " + key + "\n");
    assertThat(firstOutput).doesNotContain("chmod");
    assertThat(contents().values()).noneMatch(text -> text.contains(original.toString()));
    assertThat(properties(out.resolve("clients/librdkafka.properties")))
        .containsEntry("ssl.ca.location", out.resolve("clients/ca.pem").toString());
  }

  @Test
  void shouldChangeASettingInAllFoldersAndKeepOtherEdits() throws IOException {
    // given
    Path first = out.resolve("node-1/server.yaml");
    String edits = "# mine\nbroker.rack: a\nhttp.allowed.origins:\n  - https://old.example.org\n";
    Files.writeString(first, edits + Files.readString(first));
    assertThat(setup("192.0.2.2").out())
        .contains(first + " has its own broker.rack, http.allowed.origins;");
    String[] change = {
      "--set=http.allowed.origins=https://new.example.org", "--set=http.allowed.hosts=proxy"
    };

    // when
    CommandResult result = setup(change);

    // then
    assertThat(result.out())
        .contains(
            "had its own http.allowed.origins: https://old.example.org",
            "  node 1 on " + HOST,
            "  node 2 on 192.0.2.2")
        .containsOnlyOnce("replaced");
    assertThat(Files.readString(first))
        .startsWith("# mine\nbroker.rack: a\nhttp.allowed.origins: \"https://new.example.org\"\n#");
    assertThat(load("node-2", Map.of()).settings().given())
        .containsEntry("http.allowed.origins", "https://new.example.org")
        .containsEntry("http.allowed.hosts", "192.0.2.2,proxy");
    assertThat(setup(change).out()).doesNotContain("restart");
    assertThat(contents().get("setup.json")).contains("new.example.org");
    assertThat(setup("--unset=http.allowed.origins", "--unset=http.allowed.hosts").out())
        .contains("restart");
    assertThat(contents().values())
        .noneMatch(text -> text.contains("new.example.org") || text.contains("proxy"));
  }

  @Test
  void shouldChangeNoFolderIfTheChangeIsWrong() throws IOException {
    // given
    Files.writeString(
        out.resolve("node-1/server.yaml"), "num:\n  partitions: 2\n", StandardOpenOption.APPEND);
    Map<String, String> before = contents();

    // when // then
    setup("--set=broker.rack=a", "--set=num.partitions=3")
        .assertFailed(1, "num.partitions cannot be changed in");
    setup("--unset=num.partitions").assertFailed(1, "it is nested");
    setup("--set=tcp.port=1").assertFailed(1, "each node has its own tcp.port");
    setup("--remove=2").assertFailed(1, "has no node 2");
    setup("--remove=1").assertFailed(1, "no node would remain");
    assertThat(setup("--unset=num.partition").err()).contains("there is no setting");
    assertThat(setup("--unset=security.mode").err()).contains("decides");
    assertThat(contents()).isEqualTo(before);
  }

  @Test
  void shouldRemoveANodeFromTheSeedsAndTheClients() throws IOException {
    // given
    assertThat(setup("192.0.2.2").out()).contains("created");
    assertThat(setup("192.0.2.3").out()).contains("created");

    // when
    CommandResult result = setup("--remove=1");

    // then
    assertThat(result.out()).contains("removed: node 1 on " + HOST).doesNotContain("replaced");
    Map<String, String> files = contents();
    assertThat(files.keySet())
        .filteredOn(name -> files.get(name).contains(HOST))
        .containsExactly("node-1/server.yaml");
    assertThat(files.get("node-2/server.yaml")).contains("cluster.seeds: \"192.0.2.3:7800\"");
    setup("1=192.0.2.4").assertFailed(1, "belongs to a removed node");
  }

  @Test
  void shouldWarnOfAKeyThatOtherUsersCanRead() throws IOException {
    // given
    Path key = out.resolve("node-1/node.key");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
    assertThat(load("node-1", Map.of()).warnings()).isEmpty();

    // when
    for (Path each : List.of(folder, out, key.getParent())) {
      Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    // then
    assertThat(load("node-1", Map.of()).warnings())
        .singleElement()
        .asString()
        .contains("cluster.tls.key", "chmod o-r " + key);
  }

  private CommandResult setup(String... arguments) {
    return TerminalRun.result(
        Stream.concat(Stream.of("cluster", "setup", "--out", out.toString()), Stream.of(arguments))
            .toArray(String[]::new));
  }

  private CommandResult setupAt(List<Integer> ports, String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    List<String> listeners = List.of("tcp", "http", "kafka", "cluster", "cluster.bus");
    for (int i = 0; i < listeners.size(); i++) {
      words.add("--set=" + listeners.get(i) + ".port=" + ports.get(i));
    }
    return setup(words.toArray(String[]::new));
  }

  private Configuration load(String node, Map<String, String> environment, String... flags) {
    Path file = out.resolve(node).resolve("server.yaml");
    return Configuration.load(Optional.of(file), environment, List.of(flags), folder);
  }

  private Server start(String node) {
    Configuration loaded = load(node, Map.of(), "log.write.journal.bytes=4194304");
    return Server.open(loaded.settings(), loaded.origins(), loaded.users());
  }

  private static Properties properties(Path file) throws IOException {
    Properties properties = new Properties();
    try (Reader lines = Files.newBufferedReader(file)) {
      properties.load(lines);
    }
    return properties;
  }

  private Map<String, String> contents() throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(out)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        contents.put(out.relativize(file).toString(), Files.readString(file));
      }
    }
    return contents;
  }

  private List<String> changedSince(Map<String, String> before) throws IOException {
    Map<String, String> now = contents();
    return before.keySet().stream()
        .filter(name -> !before.get(name).equals(now.get(name)))
        .toList();
  }
}
