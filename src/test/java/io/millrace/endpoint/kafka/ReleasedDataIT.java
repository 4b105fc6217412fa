package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.millrace.endpoint.Listener;
import io.millrace.log.NioDisk;
import io.millrace.log.directory.ManifestFile;
import io.millrace.log.directory.NodeManifest;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.file.NioMetadataDirectory;
import io.millrace.metadata.raft.StoredJournal;
import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.Released;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestNodes;
import java.io.IOException;
import java.io.Reader;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Data directories that a release wrote open, and clients see in them what they saw then. */
class ReleasedDataIT {
  private static final String NEVER = Integer.toString(Integer.MAX_VALUE);

  private static final String[] SETTINGS = {
    // The data gets older, and what expires by its age would be missing some day.
    "offsets.retention.minutes", NEVER,
    "log.retention.check.interval.ms", NEVER,
    "http.port", "0"
  };

  @TempDir private Path folder;

  /** The oldest release and the last one, and in the release check all of them. */
  static Stream<Arguments> singleNodes() {
    return Stream.concat(
        Stream.concat(
                Stream.of(Released.COMMITS.get(0)), Released.sample(Released.COMMITS).stream())
            .distinct()
            .map(commit -> arguments(commit, "one-node-killed")),
        Released.sample(Released.COMMITS).stream().map(commit -> arguments(commit, "one-node")));
  }

  @ParameterizedTest
  @MethodSource("singleNodes")
  void shouldShowTheDataOfOneNode(String commit, String name) {
    // given
    Released.unpack(commit, name + "/", folder);

    // when
    try (KafkaBroker broker = new KafkaBroker(folder, SETTINGS)) {

      // then
      assertFacts(commit, "one-node", broker.client(), broker.httpPort());
    }
  }

  @Test
  void shouldShowTheDataOfThreeNodesOfTheLastRelease() {
    shouldShowTheDataOfThreeNodes(Released.COMMITS.get(Released.COMMITS.size() - 1));
  }

  @LongRun
  @ParameterizedTest
  @ValueSource(
      strings = {
        "95cca10", "fc5fe88", "6782901", "c0a246d", "0352e0b", "a6c5331", "abc47a7", "c41b5cb",
        "e30b40a", "e8959d4"
      })
  void shouldShowTheDataOfThreeNodes(String commit) {
    // given
    Released.unpack(commit, "three-nodes/", folder);

    // when
    try (KafkaCluster cluster = new KafkaCluster(folder, 3, SETTINGS)) {

      // then
      awaitFacts(commit, cluster);
    }
  }

  /** The oldest release, and the last one below the floor of metadata versions. */
  @LongRun
  @ParameterizedTest
  @ValueSource(strings = {"190c16c", "e30b40a"})
  void shouldShowTheDataWithoutOneNodeAndAfterItsLateReturn(String commit) throws IOException {
    // given
    Released.unpack(commit, "three-nodes/", folder);
    try (TestNodes nodes =
        new TestNodes(folder, 3, node -> SettingPairs.over(Map.of(), SETTINGS))) {
      for (int node : nodes.ids()) {
        markAsOriginal(nodes.data(node));
      }

      // when
      nodes.start(List.of(2, 3));

      // then
      awaitFacts(commit, nodes, 2);

      // when
      nodes.start(List.of(1));
      KafkaCluster.until(
          "the late node is in sync",
          () ->
              nodes.http(1).tree("/v1/cluster").get("underReplicatedPartitionCount").asInt() == 0);
      nodes.stop(List.of(2));

      // then
      awaitFacts(commit, nodes, 1);
    }
  }

  /** A node whose directory is a copy would wait for all voters. */
  private static void markAsOriginal(Path data) throws IOException {
    Optional<NodeManifest> manifest = ManifestFile.read(new NioDisk(), data);
    if (manifest.isPresent()) {
      ManifestFile.create(new NioDisk(), data, manifest.get().withInodes(""));
    }
  }

  private static void awaitFacts(String commit, TestNodes nodes, int node) {
    Properties client = new Properties();
    client.put("bootstrap.servers", nodes.address(node, Listener.KAFKA));
    awaitFacts(commit, client, nodes.port(node, Listener.HTTP));
  }

  /**
   * As in an upgrade from 190c16c, which did not write nodes.properties: nodes that discovery does
   * not show to each other have only the metadata log to go by. Before that they start once on free
   * ports, which the log knows from then on.
   */
  @Test
  @LongRun
  void shouldShowTheDataOfThreeNodesThatOnlyTheMetadataLogBringsTogether() throws Exception {
    // given
    Released.unpack("190c16c", "three-nodes/", folder);
    try (KafkaCluster cluster = new KafkaCluster(folder, 3, SETTINGS)) {
      KafkaCluster.until(
          "every copy of the metadata log has the new ports", () -> areLogged(cluster, 3));
      cluster.stop();
      for (int node = 1; node <= 3; node++) {
        Files.delete(cluster.data(node).resolve("nodes.properties"));
      }

      // when
      cluster.reopenWithoutDiscovery();

      // then
      awaitFacts("190c16c", cluster);
    }
  }

  private static void awaitFacts(String commit, KafkaCluster cluster) {
    awaitFacts(commit, cluster.client(), cluster.httpPort(1));
  }

  /** Groups whose coordinator has no leader yet are not listed. */
  private static void awaitFacts(String commit, Properties client, int httpPort) {
    KafkaCluster.until(
        "every partition has a leader and shows its data",
        () -> {
          assertFacts(commit, "three-nodes", client, httpPort);
          return true;
        });
  }

  /** A member may have seen a registration that its own copy of the log does not have yet. */
  private boolean areLogged(KafkaCluster cluster, int nodes) throws IOException {
    Map<Integer, Integer> ports = new HashMap<>();
    for (int node = 1; node <= nodes; node++) {
      ports.put(node, cluster.port(node));
    }
    for (int node = 1; node <= nodes; node++) {
      if (!loggedPorts(cluster.data(node), node).equals(ports)) {
        return false;
      }
    }
    return true;
  }

  /** The ports of the brokers in a copy of the node's log, since the log itself is open. */
  private Map<Integer, Integer> loggedPorts(Path data, int node) throws IOException {
    Path copy = Files.createTempDirectory(folder, "log-");
    try (Stream<Path> files = Files.list(data.resolve("metadata"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    Properties identity = new Properties();
    try (Reader reader = Files.newBufferedReader(data.resolve("meta.properties"))) {
      identity.load(reader);
    }
    MemberId self = new MemberId(new NodeId(node), identity.getProperty("directory.id"));
    Map<Integer, Integer> ports = new HashMap<>();
    for (BrokerImage broker :
        StoredJournal.read(NioMetadataDirectory.open(copy), self)
            .orElseThrow()
            .metadata()
            .state()
            .cluster()
            .brokers()) {
      broker
          .endpoint(BrokerListener.KAFKA)
          .ifPresent(endpoint -> ports.put(broker.id().value(), endpoint.port()));
    }
    return ports;
  }

  private static void assertFacts(String commit, String sample, Properties client, int httpPort) {
    Set<String> seen = KafkaFacts.seenBy(client);
    Set<String> known = new TreeSet<>(Released.lines(commit, sample + ".facts.gz"));
    // Transactional ids expire.
    known.removeIf(fact -> fact.startsWith("transaction "));
    if (known.contains("config _schemas schema.registry=true")) {
      known.add("config _schemas flush.mode=ack"); // The upgrade sets it.
    }
    if (!commit.equals("190c16c")) {
      seen.addAll(UserFacts.seenBy(client));
      seen.addAll(registryFacts(known, httpPort));
    }
    Set<String> missing = new TreeSet<>(known);
    missing.removeAll(seen);
    Set<String> added = new TreeSet<>(seen);
    added.removeAll(known);
    assertThat(missing).as("lost").isEmpty();
    assertThat(added).as("not there before").isEmpty();
  }

  /** Today's answers to the requests that the facts {@code registry PATH ANSWER} name. */
  private static List<String> registryFacts(Set<String> known, int httpPort) {
    List<String> facts = new ArrayList<>();
    for (String fact : known) {
      if (fact.startsWith("registry ")) {
        String path = fact.split(" ")[1];
        String answer =
            KafkaBroker.await(
                    Http.CLIENT.sendAsync(
                        Http.at(httpPort).request("/registry" + path).build(),
                        BodyHandlers.ofString()))
                .body();
        facts.add("registry " + path + " " + answer.replaceAll("\\s+", " "));
      }
    }
    return facts;
  }
}
