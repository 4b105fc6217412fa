package io.millrace.damage;

import static io.millrace.testing.Await.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.TestNodes;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/**
 * The link of a sample, with a mirror that copies and one that was promoted, and the check that a
 * node still knows what they are. The mirror keeps what its source deletes, so a loss in it cannot
 * be hidden by copying again.
 */
final class Link {
  static final String MIRROR = "mirror";
  static final String PROMOTED = "promoted";

  private static final String PATH = "/v1/links/east";

  private final TestNodes nodes;
  private final TestNodes source;
  private final Http http;

  /** By topic, as they were at the end of the writes. */
  private final Map<String, List<Object>> facts = new HashMap<>();

  Link(TestNodes nodes, TestNodes source) {
    this.nodes = nodes;
    this.source = source;
    this.http = Nodes.http(nodes, 1);
  }

  void create() {
    String link =
        "{'settings':{'bootstrap.servers':'%s','schemas':'false','sync.interval.ms':'500','promotion.quiet.ms':'0'},'overrides':{'retention.ms':'-1'}}"
            .formatted(Nodes.kafka(source, 1));
    Await.until(() -> http.tree("PUT", PATH, link));
  }

  void awaitCopied(List<String> topics) {
    for (String topic : topics) {
      Await.until(
          () -> {
            List<Long> theirs = offsets(Nodes.http(source, 1).partition(topic)).subList(1, 3);
            List<Long> ours = offsets(http.partition(topic)).subList(1, 3);
            require(ours.equals(theirs), topic + " is at " + ours + ", its source at " + theirs);
            return topic;
          });
    }
  }

  void promote() {
    switchTo("promote", PROMOTED, "promoted");
  }

  /** Switches a mirror, and waits until all nodes know it in the state that follows. */
  void switchTo(String verb, String topic, String state) {
    Await.until(() -> http.tree("POST", PATH + "/" + verb, "{'topics':['" + topic + "']}"));
    for (int node : nodes.ids()) {
      Await.until(
          () -> {
            JsonNode mirror = describe(Nodes.http(nodes, node), topic);
            require(mirror.get("state").asText().equals(state), "the link has " + mirror);
            return mirror;
          });
    }
  }

  /** Notes what {@link #check} expects. */
  void finish() {
    awaitCopied(List.of(MIRROR));
    Await.until(
        () -> {
          require(describe(http, MIRROR).get("gaps").size() == 1, "the mirror has no hole");
          JsonNode partition = http.partition(MIRROR);
          require(
              partition.get("lastStableOffset").asLong() < partition.get("endOffset").asLong(),
              "the mirror has no open transaction");
          return partition;
        });
    for (String topic : List.of(MIRROR, PROMOTED)) {
      facts.put(topic, Await.until(() -> facts(1, topic)));
    }
  }

  /** Checks a topic as {@link Workload#check} does, beside its records. */
  void check(int node, String topic) throws IOException, InterruptedException {
    if (topic.equals(MIRROR)) {
      requireReadOnly(Nodes.http(nodes, node));
    }
    List<Object> found = facts(node, topic);
    require(found.equals(facts.get(topic)), topic + " has " + found + ", not " + facts.get(topic));
  }

  private static void requireReadOnly(Http node) throws IOException, InterruptedException {
    try {
      JsonNode answer = node.tree("POST", "/v1/topics/" + MIRROR + "/records", "[{'value':'x'}]");
      throw new AssertionError("the mirror takes a record: " + answer);
    } catch (IOException refusal) {
      if (!refusal.getMessage().contains("is a mirror of link")) {
        throw refusal;
      }
    }
  }

  /** A second marker of the promotion would change the offsets, a forgotten one the producers. */
  private List<Object> facts(int node, String topic) throws IOException, InterruptedException {
    JsonNode mirror = describe(Nodes.http(nodes, node), topic);
    return List.of(
        Stream.of("/state", "/cause", "/endedMs", "/gaps", "/partitions/0/sourceEndOffset")
            .map(mirror::at)
            .toList(),
        offsets(Nodes.http(nodes, node).partition(topic)),
        producers(node, topic));
  }

  private List<String> producers(int node, String topic) throws IOException, InterruptedException {
    TopicPartition partition = new TopicPartition(topic, 0);
    try (Admin admin = Nodes.admin(nodes, node)) {
      return admin
          .describeProducers(List.of(partition))
          .partitionResult(partition)
          .get()
          .activeProducers()
          .stream()
          .map(
              each ->
                  "producer %s/%s at %s, open from %s"
                      .formatted(
                          each.producerId(),
                          each.producerEpoch(),
                          each.lastSequence(),
                          each.currentTransactionStartOffset()))
          .sorted()
          .toList();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    }
  }

  private static List<Long> offsets(JsonNode partition) {
    return Stream.of("startOffset", "lastStableOffset", "endOffset")
        .map(name -> partition.path(name).asLong(-1))
        .toList();
  }

  private static JsonNode describe(Http node, String topic)
      throws IOException, InterruptedException {
    JsonNode link = node.tree(PATH);
    for (JsonNode mirror : link.get("mirrors")) {
      if (mirror.get("topic").asText().equals(topic)) {
        return mirror;
      }
    }
    throw new IllegalStateException(topic + " is not in " + link);
  }
}
