package io.millrace.endpoint.kafka;

import static io.millrace.endpoint.kafka.KafkaCluster.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.endpoint.TestTls;
import io.millrace.testing.LongRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The blocks of docs/operate/cluster-links.md, run as they stand, with single nodes for all its
 * clusters.
 */
class LinksPageIT {
  private static final Path PAGE = Path.of("docs/operate/cluster-links.md");

  @TempDir private Path folder;
  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private final Map<LinkSite, String> registries = new HashMap<>();

  @AfterEach
  void closeAll() throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }

  @Test
  @LongRun
  void shouldKeepRecordsOffsetsAndSchemasThroughEveryStep() throws Exception {
    // given
    Deque<String> blocks = blocks("sh");
    Deque<String> move = blocks("console");
    LinkSite old = site("old");
    LinkSite active = site("active");
    LinkSite standby = site("standby");
    for (String topic : List.of("orders", "orders-eu", "payments", "other")) {
      old.create(topic, 1, Map.of());
    }
    old.write("orders", "a", "b");
    old.commit("billing", "orders", 1);
    Path schema = Files.writeString(folder.resolve("order.avsc"), "\"string\"");
    schema(old, "register orders-value " + schema);

    // when // then
    show(move.remove(), active, old);
    old.write("orders", "c");
    active.awaitValues("orders", "a", "b", "c");
    awaitAllCopied(active);
    active.command("consume orders --group billing");
    while (!move.isEmpty()) {
      show(move.remove(), active, old);
    }
    assertThat(active.read("orders")).isEqualTo(old.read("orders")).hasSize(3);
    active.write("orders", "d");

    follow(blocks.remove(), standby, active);
    awaitAllCopied(standby);
    standby.awaitCommitted("billing", "orders", 1);
    assertThat(follow(blocks.remove(), standby, active)).contains("orders-0 lacks");
    standby.write("orders", "e");

    follow(blocks.remove(), active, standby);
    active.write("orders", "f");
    assertThat(active.values("orders")).containsExactly("a", "b", "c", "d", "e", "f");
    active.awaitCommitted("billing", "orders", 1);
    schema(active, "register payments-value " + schema);
    assertThat(schema(active, "list")).contains("orders-value", "payments-value");
    assertThat(blocks).as("blocks that were not run").isEmpty();
  }

  private String schema(LinkSite site, String words) {
    return TerminalRun.run(("schema " + words + " --registry " + registries.get(site)).split(" "));
  }

  private static void awaitAllCopied(LinkSite site) {
    until(
        "the link has no lag",
        () -> site.command("link list --output json").matches("(?s).*\"lag\":0,[^{]*\"settings.*"));
  }

  @Test
  @LongRun
  void shouldLogInByThePropertiesWithTheRightsThatThePageNames() throws Exception {
    // given
    KafkaBroker old =
        broker(
            "old",
            "security.mode",
            "enforce",
            "kafka.tls.enable",
            "true",
            "tls.certificate.file",
            TestTls.pem("server", "cert"),
            "tls.key.file",
            TestTls.pem("server", "key"));
    Path secret = Files.writeString(folder.resolve("secret"), "secret");
    Path records = Files.writeString(folder.resolve("records"), "a\n");
    for (String command :
        List.of(
            "topic create orders",
            "produce orders " + records,
            "consume orders --group billing",
            "user create link --password-file " + secret,
            "acl add link read orders",
            "acl add link describe_configs orders",
            "acl add link describe group:billing")) {
      TerminalRun.run(
          "%s -b 127.0.0.1:%s --login %s"
              .formatted(command, old.tcpPort(), folder.resolve("old/admin.properties"))
              .split(" "));
    }
    Deque<String> blocks = blocks("properties");
    Files.writeString(
        folder.resolve("old.properties"),
        blocks
            .remove()
            .replace("kafka.example:9092", old.bootstrap())
            .replace("/etc/millrace/old-ca.pem", TestTls.pem("ca", "cert")));
    LinkSite here = site("here");

    // when
    here.command("link create old --client-config old.properties --from " + old.bootstrap());

    // then
    here.awaitValues("orders", "a");
    assertThat(here.command("group list")).contains("billing");
    assertThat(here.command("link describe old")).doesNotContain("problem", "not copied");
    assertThat(blocks).as("blocks that were not used").isEmpty();
  }

  private static Deque<String> blocks(String language) throws IOException {
    return Pattern.compile("(?ms)^```" + language + "\n(.*?)^```$")
        .matcher(Files.readString(PAGE))
        .results()
        .map(block -> block.group(1))
        .collect(Collectors.toCollection(ArrayDeque::new));
  }

  /** Runs a block of one command, and compares its output, in which three dots match any text. */
  private static void show(String block, LinkSite here, LinkSite source) {
    String[] parts = block.split("\n", 2);
    String words =
        parts[0]
            .replace("$ millrace ", "")
            .replace("'", "")
            .replace("kafka.example:9092", source.address() + " --set promotion.quiet.ms=0");
    CommandResult result = here.tryCommand(words);
    String expected =
        Pattern.quote(parts[1].replace("millrace.example:9092", here.address()))
            .replace("...", "\\E.*\\Q");
    assertThat(result.out()).as(result.err()).matches(expected);
  }

  /** Runs a block at a site. Its new links get no quiet time, so that no promotion waits for it. */
  private static String follow(String block, LinkSite here, LinkSite source) throws Exception {
    StringBuilder printed = new StringBuilder();
    for (String line : block.lines().toList()) {
      assertThat(line).matches("millrace link [^#;]*");
      printed.append(
          TerminalRun.paste(
              line.replaceAll("--from \\S+", "--from " + source.address())
                  + " -b 127.0.0.1:"
                  + here.tcpPort()));
      if (line.startsWith("millrace link create ")) {
        here.command("link alter %s --set promotion.quiet.ms=0".formatted(line.split(" ", -1)[3]));
      }
    }
    return printed.toString();
  }

  private LinkSite site(String name) {
    KafkaBroker broker = broker(name, "link.config.dir", folder.toString());
    LinkSite site = new LinkSite(broker.client(), broker.tcpPort());
    open.push(site);
    registries.put(site, "http://127.0.0.1:" + broker.httpPort() + "/registry");
    return site;
  }

  private KafkaBroker broker(String name, String... more) {
    List<String> settings =
        new ArrayList<>(
            List.of("tcp.port", "0", "http.port", "0", "offsets.topic.num.partitions", "1"));
    settings.addAll(List.of(more));
    KafkaBroker broker = new KafkaBroker(folder.resolve(name), settings.toArray(String[]::new));
    open.push(broker);
    return broker;
  }
}
