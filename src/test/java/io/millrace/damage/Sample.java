package io.millrace.damage;

import static io.millrace.testing.Await.require;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.log.NioDisk;
import io.millrace.log.WatchedDisk;
import io.millrace.log.directory.CheckpointFile;
import io.millrace.log.directory.PartitionCheckpoint;
import io.millrace.log.scrub.ScrubPosition;
import io.millrace.log.scrub.ScrubPositionFile;
import io.millrace.log.scrub.ScrubProgress;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.testing.Await;
import io.millrace.testing.Released;
import io.millrace.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The data directories of a single node or a cluster, prepared once and copied for each case. A
 * killed process leaves its files as they are, so the copy of a node at rest stands for a kill.
 */
final class Sample implements AutoCloseable {
  /**
   * The nodes of a cluster in the order of their clean stops. Node 1 is the founder; node 4 goes
   * before it could take a voter's place.
   */
  private static final List<Integer> STOP_ORDER = List.of(4, 1, 2, 3);

  /** The way in which the nodes ended. */
  enum Stop {
    CLEAN,
    KILLED,
    /** The damaged node's machine has stopped, and the others were killed. */
    POWER_LOSS
  }

  final TestNodes nodes;
  final Workload workload;

  /** The source of their link, which runs until the sample is closed. */
  private final TestNodes source;

  /** From before and from after the nodes' last start. */
  private final List<Map<Integer, DirectoryCopy>> older = new ArrayList<>();

  private final Map<Integer, DirectoryCopy> killed = new HashMap<>();
  private final Map<Integer, DirectoryCopy> clean = new HashMap<>();

  Sample(Path folder, int size) throws IOException {
    this.nodes = Nodes.of(folder, size);
    this.source = Nodes.of(folder.resolve("source"), 1);
    this.workload = new Workload(nodes, source);
  }

  void prepare() throws Exception {
    source.begin(1);
    source.awaitReady(1);
    try {
      fill();
    } finally {
      nodes.stop(nodes.ids());
    }
    for (Map<Integer, DirectoryCopy> copies : List.of(killed, clean)) {
      for (DirectoryCopy copy : copies.values()) {
        assertThat(copy.entries().keySet())
            .as("files that FileKind lists")
            .allMatch(FileKind::isListed);
      }
    }
  }

  private void fill() throws Exception {
    if (nodes.isCluster()) {
      start(List.of(1, 2, 3), false);
      Await.until(() -> voters());
      start(List.of(4), false);
    } else {
      start(nodes.ids(), false);
    }
    workload.createTopics();
    workload.write(8);
    older.add(copiesAtRest());
    nodes.stop(nodes.ids());
    for (int node : nodes.ids()) {
      // A partition that the metadata does not know, for stray/.
      Released.unpack("95cca10", "one-node/orders-0/", nodes.data(node).resolve("orders-0"));
      // A node writes this file only while its disk is slow.
      new WatchedDisk(new NioDisk(), TimeSource.SYSTEM).probe(nodes.data(node));
      // These logs are too new for the scrubber to save a position.
      new ScrubPositionFile(new NioDisk(), nodes.data(node), TimeSource.SYSTEM)
          .write(
              new ScrubProgress(
                  new ScrubPosition(new PartitionId(new TopicId(1, 1), 0), 1, 2),
                  TimeSource.SYSTEM.monotonicNanos() - TimeUnit.DAYS.toNanos(1)));
    }
    start(nodes.ids(), true);
    workload.write(8);
    older.add(copiesAtRest());
    workload.promote();
    workload.write(2);
    workload.finish();
    killed.putAll(copiesAtRest());
    // On a slow machine, the logs have synced those records themselves by now.
    for (int left = 5; left > 0 && !killed.get(1).reliesOnJournal(); left--) {
      workload.writeToJournal();
      killed.putAll(copiesAtRest());
    }
    assertThat(killed.get(1).reliesOnJournal())
        .as("only the journal has synced some records")
        .isTrue();
    for (int node : STOP_ORDER) {
      nodes.stop(List.of(node));
    }
    nodes.ids().forEach(node -> clean.put(node, DirectoryCopy.of(nodes.data(node))));
  }

  private void start(List<Integer> ids, boolean handOver) {
    // The last node has nobody to hand over to, and would wait in vain.
    ids.forEach(
        node ->
            nodes.begin(
                node, "controlled.shutdown.enable", Boolean.toString(handOver && node != 3)));
    for (int node : ids) {
      nodes.awaitReady(node);
    }
  }

  private JsonNode voters() throws Exception {
    JsonNode voters = Nodes.http(nodes, 1).tree("/v1/cluster").get("voters");
    require(voters.size() == Nodes.VOTERS, "the voters are " + voters);
    return voters;
  }

  /** Copies once every replica is in sync, compacted and checkpointed, and no file changes. */
  private Map<Integer, DirectoryCopy> copiesAtRest() {
    return Await.until(
        () -> {
          Map<Integer, DirectoryCopy> copies = copies();
          for (String topic : Workload.TOPICS) {
            if (copies.get(1).entries().containsKey(topic + "-0/")) {
              requireCheckpointed(topic, copies);
            }
          }
          require(copies.equals(copies()), "files still change");
          return copies;
        });
  }

  private Map<Integer, DirectoryCopy> copies() {
    Map<Integer, DirectoryCopy> copies = new HashMap<>();
    for (int node : nodes.ids()) {
      DirectoryCopy copy = DirectoryCopy.of(nodes.data(node));
      require(copy.entries().containsKey(Workload.COMPACTED + "-0/compaction"), "not compacted");
      require(
          copy.entries().keySet().stream()
              .noneMatch(name -> name.matches(".*\\.(tmp|cleaned|swap)")),
          "a file is being replaced");
      copies.put(node, copy);
    }
    return copies;
  }

  private void requireCheckpointed(String topic, Map<Integer, DirectoryCopy> copies)
      throws IOException, InterruptedException {
    JsonNode description = Nodes.http(nodes, 1).tree("/v1/topics/" + topic);
    JsonNode partition = description.get("partitions").get(0);
    require(partition.get("inSyncReplicas").size() == copies.size(), topic + " is " + partition);
    long end = partition.get("endOffset").asLong();
    PartitionCheckpoint wanted =
        new PartitionCheckpoint(end, end, partition.get("startOffset").asLong());
    for (DirectoryCopy copy : copies.values()) {
      Map<PartitionId, PartitionCheckpoint> found =
          CheckpointFile.decode(copy.entries().get(CheckpointFile.NAME).array());
      String id = description.get("topicId").asText();
      require(
          found.entrySet().stream()
              .anyMatch(
                  each ->
                      each.getKey().topicId().toString().equals(id)
                          && each.getValue().equals(wanted)),
          topic + " is not checkpointed at " + wanted + ": " + found);
    }
  }

  DirectoryCopy directory(int node, Stop stop) {
    return switch (stop) {
      case CLEAN -> clean.get(node);
      case KILLED -> killed.get(node);
      case POWER_LOSS -> ofAnotherBoot(killed.get(node).withoutUnsynced());
    };
  }

  private static DirectoryCopy ofAnotherBoot(DirectoryCopy copy) {
    byte[] marker = copy.entries().get("running").array().clone();
    marker[0] = 'x'; // It begins with the boot id.
    return copy.with("running", marker);
  }

  List<DirectoryCopy> olderCopies(int node) {
    return older.stream().map(copies -> copies.get(node)).toList();
  }

  @Override
  public void close() {
    source.close();
  }
}
