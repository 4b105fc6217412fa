package io.millrace.damage;

import static io.millrace.testing.Await.require;

import io.millrace.damage.DamageCase.Order;
import io.millrace.damage.Sample.Stop;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;

/**
 * The run of one case. The damaged node starts twice, and each time either serves all that was
 * acknowledged, or refuses, names the file and has deleted nothing. An offline partition counts as
 * a refusal. The other nodes serve everything, and putting the file back cures a refusal.
 */
final class Trial {
  /** Long enough for discovery and for a node to elect itself, should it think that it may. */
  private static final Duration HEAD_START = Duration.ofSeconds(4);

  /** The answer of a node to its damage. */
  enum Outcome {
    SERVED,
    OFFLINE,
    REFUSED
  }

  private final Sample sample;
  private final TestNodes nodes;
  private final DamageCase damage;
  private final int victim;
  private final Path data;
  private final List<Integer> others;
  private String phase = "first start";

  Trial(Sample sample, DamageCase damage) {
    this.sample = sample;
    this.nodes = sample.nodes;
    this.damage = damage;
    this.victim = damage.victim();
    this.data = nodes.data(victim);
    this.others = nodes.ids().stream().filter(node -> node != victim).toList();
  }

  /** Returns the outcome of the second start. */
  Outcome run() throws IOException, InterruptedException {
    Stop ofOthers = damage.stop() == Stop.CLEAN ? Stop.CLEAN : Stop.KILLED;
    for (int node : others) {
      sample.directory(node, ofOthers).writeTo(nodes.data(node));
    }
    damage.damaged().writeTo(data);
    try {
      startAll();
      judge();
      phase = "second start";
      nodes.stop(List.of(victim));
      nodes.begin(victim);
      Outcome outcome = judge();
      if (outcome != Outcome.SERVED) {
        phase = "file put back after " + outcome;
        putBack();
      }
      return outcome;
    } catch (AssertionError e) {
      throw new AssertionError(phase + ": " + e.getMessage(), e);
    } finally {
      nodes.stop(nodes.ids());
    }
  }

  private void startAll() throws InterruptedException {
    int before =
        switch (damage.order()) {
          case FIRST -> 0;
          case BETWEEN -> Math.min(1, others.size());
          case LAST -> others.size();
        };
    others.subList(0, before).forEach(nodes::begin);
    if (damage.order() == Order.LAST) {
      awaitOthers();
    }
    nodes.begin(victim);
    if (before < others.size()) {
      boolean settled = nodes.settles(victim, HEAD_START);
      if (before == 0 && settled && nodes.refusal(victim).isEmpty()) {
        throw new AssertionError("the node is ready without any other");
      }
      others.subList(before, others.size()).forEach(nodes::begin);
      awaitOthers();
    }
  }

  private void awaitOthers() throws InterruptedException {
    for (int node : others) {
      nodes.awaitReady(node);
    }
  }

  private Outcome judge() throws InterruptedException {
    Optional<String> refusal = nodes.refusal(victim);
    if (refusal.isPresent()) {
      if (!namesTarget(refusal.get())) {
        throw new AssertionError("the refusal does not name the file: " + refusal.get());
      }
      requireNothingDeleted("");
      others.stream().limit(1).forEach(this::requireEverythingFrom);
      return Outcome.REFUSED;
    }
    List<String> offline = offlineTopics();
    requireNothingDeleted("stray/");
    offline.forEach(topic -> requireNothingDeleted(topic + "-0/"));
    return offline.isEmpty() ? Outcome.SERVED : Outcome.OFFLINE;
  }

  private void putBack() throws IOException, InterruptedException {
    nodes.stop(List.of(victim));
    String target = damage.target();
    String files =
        damage.damage() == Damage.REMOVED_WITH_INDEXES ? target.replaceAll("log$", "") : target;
    DirectoryCopy.of(data).taking(files, damage.whole().replayed()).writeTo(data);
    nodes.begin(victim);
    nodes.awaitReady(victim);
    List<String> offline = offlineTopics();
    if (!offline.isEmpty()) {
      throw new AssertionError(offline + " stay offline: " + why(offline.get(0)));
    }
  }

  /** Checks the running victim; returns the topics whose replica it refuses to serve. */
  private List<String> offlineTopics() {
    List<String> offline = new ArrayList<>();
    if (!nodes.isCluster()) {
      Workload.TOPICS.stream().filter(this::isRefusedAlone).forEach(offline::add);
      return offline;
    }
    requireEverythingFrom(victim);
    // Only a leader shows what its own replica has.
    try (Admin admin = Nodes.admin(nodes, victim)) {
      Await.until(() -> admin.alterPartitionReassignments(victimFirst()).all().get());
      Workload.TOPICS.stream().filter(topic -> !leads(admin, topic)).forEach(offline::add);
    }
    requireEverythingFrom(victim);
    return offline;
  }

  private boolean isRefusedAlone(String topic) {
    return Await.until(
        () -> {
          try {
            sample.workload.check(victim, topic);
            return false;
          } catch (IOException e) {
            String said = e.getMessage() + " " + why(topic);
            require(
                excuses(topic, said),
                topic + " is not served, and nothing names the file: " + said);
            return true;
          }
        });
  }

  private void requireEverythingFrom(int node) {
    for (String topic : Workload.TOPICS) {
      Await.until(
          () -> {
            sample.workload.check(node, topic);
            return topic;
          });
    }
  }

  private Map<TopicPartition, Optional<NewPartitionReassignment>> victimFirst() {
    List<Integer> replicas = Stream.concat(Stream.of(victim), others.stream()).toList();
    Map<TopicPartition, Optional<NewPartitionReassignment>> all = new HashMap<>();
    for (String topic : Workload.TOPICS) {
      all.put(new TopicPartition(topic, 0), Optional.of(new NewPartitionReassignment(replicas)));
    }
    return all;
  }

  /** Makes the victim serve a topic as its leader; false if it refuses and names the file. */
  private boolean leads(Admin admin, String topic) {
    Http http = Nodes.http(nodes, victim);
    return Await.until(
        () -> {
          admin.electLeaders(ElectionType.PREFERRED, victimFirst().keySet()).partitions().get();
          if (http.partition(topic).get("leader").asInt() == victim) {
            sample.workload.check(victim, topic);
            require(http.partition(topic).get("leader").asInt() == victim, "it gave up " + topic);
            return true;
          }
          String why = why(topic);
          require(
              excuses(topic, why) && why.contains("offline"),
              "it neither leads " + topic + " nor names the file: " + http.partition(topic) + why);
          return false;
        });
  }

  /** The node's word on a partition and on itself, to which the former refers. */
  private String why(String topic) {
    Http http = Nodes.http(nodes, victim);
    String self = nodes.isCluster() ? "node+" + victim : "node+0";
    return Await.until(
        () ->
            http.tree("/v1/why?about=partition+" + topic + "+0")
                + " "
                + http.tree("/v1/why?about=" + self));
  }

  /** Damage in one partition excuses no other. */
  private boolean excuses(String topic, String message) {
    String folder = FileKind.folderOf(damage.target());
    return (folder.isEmpty() || folder.equals(topic + "-0/")) && namesTarget(message);
  }

  /** Of what is missing or old in a folder, a node may know no more than the folder. */
  private boolean namesTarget(String message) {
    String target = damage.target();
    String folder = FileKind.folderOf(target);
    String file = target.substring(folder.length());
    if (!file.isEmpty() && message.contains(file)) {
      return true;
    }
    boolean folderSuffices =
        file.isEmpty() || (!folder.isEmpty() && !damage.damage().leavesWrongBytes());
    return folderSuffices
        && (message.contains(data.resolve(folder).toString())
            || (!folder.isEmpty() && message.contains(folder)));
  }

  private void requireNothingDeleted(String folder) {
    DirectoryCopy now = Await.until(() -> DirectoryCopy.of(data));
    List<String> lost = damage.damaged().without(name -> !name.startsWith(folder)).lostIn(now);
    // A replay may write the right bytes over damaged ones.
    lost = lost.stream().filter(damage.damaged().replayed().lostIn(now)::contains).toList();
    if (!lost.isEmpty()) {
      throw new AssertionError("the node has deleted or cut " + lost);
    }
  }
}
