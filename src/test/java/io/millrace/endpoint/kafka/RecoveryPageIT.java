package io.millrace.endpoint.kafka;

import static io.millrace.endpoint.kafka.KafkaCluster.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.testing.FreePorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands of docs/operate/recovery.md, run as they stand in the situations that the page
 * names.
 */
class RecoveryPageIT {
  private static final String RECORDS =
      IntStream.range(0, 100).mapToObj(i -> i + "\n").collect(Collectors.joining());

  @TempDir private Path folder;
  private final List<Integer> ports = FreePorts.next(12);
  private final Map<Integer, KafkaBroker> running = new ConcurrentSkipListMap<>();
  private final Map<String, Deque<String>> blocks = new LinkedHashMap<>();

  @BeforeEach
  void readPage() throws IOException {
    for (String section :
        Files.readString(Path.of("docs/operate/recovery.md")).split("(?m)^## ", -1)) {
      blocks.put(
          section.lines().findFirst().orElseThrow(),
          Pattern.compile("(?ms)^```sh\n(.*?)^```$")
              .matcher(section)
              .results()
              .map(block -> block.group(1))
              .collect(Collectors.toCollection(ArrayDeque::new)));
    }
  }

  @AfterEach
  void stopAll() {
    stop(running.keySet().toArray(Integer[]::new));
  }

  @Test
  @Timeout(600)
  void shouldKeepTheRecordsThroughEveryStep() throws Exception {
    // given
    startAlone(data(1));
    online("topic", "create", "orders", "--replication-factor", "1").succeeded();
    write("orders");

    // when // then
    backUpAndRestore();
    exportAndAcceptALoss();
    growToACluster();
    rejoinAfterARefusedStart();
    recoverFromOneDisk();
    removeADeadNode();
    assertThat(blocks.values()).as("blocks that were not run").allMatch(Deque::isEmpty);
  }

  private void backUpAndRestore() throws Exception {
    stop(1);
    follow("Backup of a single node", 1);
    follow("Backup of a single node", 1);
    startAlone(folder.resolve("restored"));
    assertThat(read("orders")).isEqualTo(RECORDS);
    follow("A full disk", 1);
    stop(1);
  }

  private void exportAndAcceptALoss() throws Exception {
    Path segment = data(1).resolve("orders-0/00000000000000000000.log");
    Files.move(segment, folder.resolve("lost"));
    startAlone(data(1));
    until(
        "why names the file", () -> online("why").out().contains(segment.getFileName().toString()));
    follow("Corrupt partitions", 1);
    write("orders");
    assertThat(online("consume", "orders", "--from", "earliest", "--max", "1").out())
        .startsWith("0@100");
    follow("Corrupt partitions", 1);
    assertThat(read("saved")).isEqualTo(RECORDS);
    online("topic", "delete", "saved").succeeded();
    stop(1);
  }

  private void growToACluster() throws Exception {
    start(1, 2, 3);
    follow("From one node to a cluster", 1);
    awaitWell();
    follow("# Recovery", 1);
    assertThat(data(3).resolve("orders-0")).isDirectory();
  }

  private void rejoinAfterARefusedStart() throws Exception {
    stop(3);
    try (Stream<Path> files = Files.list(data(3).resolve("metadata"))) {
      Path journal = files.findFirst().orElseThrow();
      Files.write(journal, Arrays.copyOf(Files.readAllBytes(journal), 100));
    }
    assertThatThrownBy(() -> start(3)).hasMessageContaining("millrace node rejoin");
    follow("A node does not start", 3);
    start(3);
    awaitWell();
  }

  private void recoverFromOneDisk() throws Exception {
    stopAll();
    Files.move(data(3), folder.resolve("lost disk"));
    assertThat(TerminalRun.result("node", "rejoin", "--data", data(1).toString()).err())
        .contains("no majority", "--force");
    assertThat(follow("Loss of quorum", 2)).contains("Nothing was changed");
    follow("Loss of quorum", 2);
    start(2);
    until("the survivor serves", () -> read("orders").equals(RECORDS));
    assertThatThrownBy(() -> start(1)).hasMessageContaining("millrace node rejoin");
    assertThat(
            TerminalRun.result("cluster", "recover", "--force", "--data", data(1).toString()).err())
        .contains("node 2 at", "--ignore-running");
    TerminalRun.run("node", "rejoin", "--data", data(1).toString());
    start(1, 3);
    until("the former copies are reported", () -> online("why").out().contains("stray"));
    Files.move(data(1).resolve("stray"), folder.resolve("former copies"));
    awaitWell();
  }

  private void removeADeadNode() throws Exception {
    stop(3);
    assertThat(follow("A node is not coming back", 1)).contains("partitions that got a leader");
    assertThat(follow("A node is down", 1)).contains("orders");
    follow("A node is down", 1);
    assertThat(online("cluster", "nodes", "--output", "json").out()).doesNotContain("\"nodeId\":3");
    assertThat(read("orders")).isEqualTo(RECORDS);
  }

  /** Runs the next block of a section for a node; a command may have to wait for the one before. */
  private String follow(String section, int node) throws Exception {
    StringBuilder printed = new StringBuilder();
    for (String line : blocks.get(section).remove().lines().toList()) {
      String[] parts =
          line.replace("/var/lib/millrace", data(node).toString())
              .replace("/var/lib", folder.toString())
              .replace("saved.jsonl", folder.resolve("saved.jsonl").toString())
              .split(" > ", -1);
      if (!line.startsWith("millrace ")) {
        assertThat(
                new ProcessBuilder("bash", "-c", parts[0])
                    .directory(folder.toFile())
                    .start()
                    .waitFor())
            .as(line)
            .isZero();
        continue;
      }
      String[] words = parts[0].substring("millrace ".length()).split(" ");
      until(
          line,
          () -> {
            CommandResult result =
                line.contains("/var/lib") ? TerminalRun.result(words) : online(words);
            assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
            if (parts.length > 1) {
              Files.write(Path.of(parts[1]), result.bytes());
            }
            printed.append(result.out());
            return true;
          });
    }
    return printed.toString();
  }

  private void awaitWell() {
    until(
        "all is well with three voters",
        () -> {
          CommandResult status = online("cluster", "status", "--check", "--output", "json");
          assertThat(status.exitCode()).as(status.out() + status.err()).isZero();
          return new JsonObject(status.out()).getJsonArray("voters").size() == 3;
        });
  }

  private void write(String topic) throws IOException {
    Path file = Files.writeString(folder.resolve("records"), RECORDS);
    CommandResult result = online("produce", topic, file.toString());
    assertThat(result.exitCode()).as(result.err()).isZero();
  }

  private String read(String topic) {
    return online("consume", topic, "--from", "earliest", "--format", "raw").out();
  }

  private CommandResult online(String... words) {
    String address = "127.0.0.1:" + running.values().iterator().next().tcpPort();
    return TerminalRun.result(
        Stream.concat(Stream.of(words), Stream.of("-b", address)).toArray(String[]::new));
  }

  private Path data(int node) {
    return folder.resolve("node-" + node);
  }

  private void startAlone(Path data) {
    running.put(
        1,
        new KafkaBroker(
            data, "node.id", "1", "tcp.port", port(1, 0), "log.trash.min.free.percent", "0"));
  }

  /** Starts nodes side by side, since each waits for the others. */
  private void start(Integer... nodes) {
    together(
        nodes,
        node ->
            running.put(
                node,
                new KafkaBroker(
                    data(node),
                    "node.id",
                    node.toString(),
                    "tcp.port",
                    port(node, 0),
                    "cluster.port",
                    port(node, 1),
                    "http.port",
                    port(node, 3),
                    "cluster.bus.port",
                    port(node, 2),
                    "cluster.seeds",
                    "127.0.0.1:%s,127.0.0.1:%s,127.0.0.1:%s"
                        .formatted(port(1, 1), port(2, 1), port(3, 1)),
                    "controlled.shutdown.enable",
                    "false",
                    "cluster.balance.interval.ms",
                    "200")));
  }

  private void stop(Integer... nodes) {
    together(nodes, node -> running.remove(node).close());
  }

  private static void together(Integer[] nodes, Consumer<Integer> action) {
    CompletableFuture.allOf(
            Stream.of(nodes)
                .map(
                    node ->
                        CompletableFuture.runAsync(
                            () -> action.accept(node), task -> new Thread(task).start()))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  private String port(int node, int number) {
    return ports.get(4 * (node - 1) + number).toString();
  }
}
