package io.millrace.damage;

import static io.millrace.damage.Link.MIRROR;
import static io.millrace.damage.Link.PROMOTED;
import static io.millrace.testing.Await.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.TestNodes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The writes of a sample, and the check that a node still serves what was acknowledged of them.
 * Every topic has one partition.
 */
final class Workload {
  static final String COMPACTED = "compacted";

  /** A topic that the sweep leaves whole, since the checks of groups and transactions read it. */
  static final String QUIET = "quiet";

  private static final String PLAIN = "plain";
  private static final String DURABLE = "durable";
  private static final String TRIMMED = "trimmed";
  private static final String TRANSACTIONAL = "transactional";
  private static final String NEWEST = "newest";
  private static final String OFFSETS = "__consumer_offsets";
  private static final String TRANSACTIONS = "__transaction_state";
  private static final String SCHEMAS = "_schemas";

  static final List<String> TOPICS =
      List.of(
          PLAIN,
          DURABLE,
          TRIMMED,
          COMPACTED,
          TRANSACTIONAL,
          QUIET,
          NEWEST,
          MIRROR,
          PROMOTED,
          OFFSETS,
          TRANSACTIONS,
          SCHEMAS);

  /** The topics with {@code flush.mode=ack}. */
  private static final List<String> JOURNALED = List.of(PLAIN, DURABLE);

  private static final int KEYS = 3;

  /** By topic and offset: the values that were committed, and those that nothing has removed. */
  private final Map<String, NavigableMap<Long, String>> committed = new HashMap<>();

  private final Map<String, NavigableMap<Long, String>> kept = new HashMap<>();
  private final TestNodes nodes;
  private final TestNodes source;
  private final Link link;
  private final Http http;
  private int rounds;
  private boolean isPromoted;

  /**
   * @param source that of the nodes' link
   */
  Workload(TestNodes nodes, TestNodes source) {
    this.nodes = nodes;
    this.source = source;
    this.link = new Link(nodes, source);
    this.http = Nodes.http(nodes, 1);
  }

  void createTopics() {
    for (String topic : List.of(PLAIN, DURABLE, TRIMMED, COMPACTED, TRANSACTIONAL, QUIET)) {
      create(http, topic);
    }
    create(Nodes.http(source, 1), MIRROR);
    create(Nodes.http(source, 1), PROMOTED);
    link.create();
    for (String topic : JOURNALED) {
      change("PATCH", "/v1/topics/" + topic, "{'settings':{'flush.mode':'ack'}}");
    }
    change("PATCH", "/v1/topics/" + TRIMMED, "{'settings':{'file.delete.delay.ms':'36000000'}}");
    change(
        "PATCH",
        "/v1/topics/" + COMPACTED,
        "{'settings':{'cleanup.policy':'compact','min.cleanable.dirty.ratio':'0.01'}}");
    change("PATCH", "/v1/topics/" + COMPACTED, "{'settings':{'erasure.enable':'true'}}");
  }

  private void create(Http node, String topic) {
    Await.until(
        () -> {
          if (!node.tree("/v1/topics").findValuesAsText("name").contains(topic)) {
            node.tree("POST", "/v1/topics/" + topic, "{'partitions':1}");
          }
          return node.partition(topic);
        });
    committed.put(topic, new TreeMap<>());
    kept.put(topic, new TreeMap<>());
  }

  /** Sends a request that may be repeated. */
  private JsonNode change(String method, String path, String json) {
    return Await.until(() -> http.tree(method, path, json));
  }

  /** Writes so many batches to each topic, and once to each coordinator and the metadata. */
  void write(int batches) throws Exception {
    rounds++;
    try (KafkaProducer<String, String> plain = producer(nodes, Map.of());
        KafkaProducer<String, String> ofPromoted =
            producer(isPromoted ? nodes : source, Map.of())) {
      for (int i = 0; i < batches; i++) {
        for (String topic : List.of(PLAIN, TRIMMED, COMPACTED)) {
          send(plain, topic, true);
        }
        send(ofPromoted, PROMOTED, true);
      }
    }
    writeToJournal();
    transact(nodes, TRANSACTIONAL, batches);
    transact(source, MIRROR, batches);
    link.awaitCopied(isPromoted ? List.of(MIRROR) : List.of(MIRROR, PROMOTED));
    JsonNode written = change("POST", "/v1/transactions", transaction(rounds));
    acknowledge(QUIET, written.findValue("baseOffset").asLong(), "round " + rounds);
    // The marker follows the answer, and until then the latest offset is before the record.
    Await.until(
        () -> {
          http.tree("POST", "/v1/groups/g/positions", "{'topic':'" + QUIET + "','to':'latest'}");
          check(1, OFFSETS);
          return OFFSETS;
        });
    change("POST", "/registry/subjects/s" + rounds + "/versions", schema(rounds));
    change("PATCH", "/v1/topics/" + QUIET, "{'settings':{'retention.ms':'" + retentionMs() + "'}}");
  }

  /** Writes to two topics in one request, until only node 1's journal has synced the newest. */
  void writeToJournal() {
    if (nodes.isCluster()) {
      try (Admin admin = Nodes.admin(nodes, 1)) {
        JOURNALED.forEach(topic -> Await.until(() -> leadOnFirstNode(admin, topic)));
      }
    }
    try (KafkaProducer<String, String> producer = producer(nodes, Map.of("linger.ms", "20"))) {
      Await.until(
          () -> {
            String value = "together " + committed.get(DURABLE).size();
            List<Future<RecordMetadata>> sent =
                JOURNALED.stream()
                    .map(topic -> producer.send(new ProducerRecord<>(topic, value)))
                    .toList();
            for (Future<RecordMetadata> each : sent) {
              acknowledge(each.get().topic(), each.get().offset(), value);
            }
            require(DirectoryCopy.of(nodes.data(1)).reliesOnJournal(), "the journal is not used");
            return value;
          });
    }
  }

  private String leadOnFirstNode(Admin admin, String topic) throws Exception {
    TopicPartition partition = new TopicPartition(topic, 0);
    admin
        .alterPartitionReassignments(
            Map.of(partition, Optional.of(new NewPartitionReassignment(nodes.ids()))))
        .all()
        .get();
    admin.electLeaders(ElectionType.PREFERRED, Set.of(partition)).partitions().get();
    require(http.partition(topic).get("leader").asInt() == 1, "node 1 does not lead " + topic);
    return topic;
  }

  /** Aborts and commits so many transactions, in turn. */
  private void transact(TestNodes at, String topic, int count) throws Exception {
    try (KafkaProducer<String, String> producer = producer(at, Map.of("transactional.id", "t"))) {
      producer.initTransactions();
      for (int i = 0; i < count; i++) {
        producer.beginTransaction();
        send(producer, topic, i % 2 == 1);
        if (i % 2 == 1) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
    }
  }

  /** Promotes one mirror. The other gets a hole, and all before that is deleted at the source. */
  void promote() throws Exception {
    link.promote();
    isPromoted = true;
    link.switchTo("pause", MIRROR, "paused");
    try (KafkaProducer<String, String> plain = producer(source, Map.of())) {
      for (int i = 0; i < 3; i++) {
        send(plain, MIRROR, false);
      }
    }
    deleteBefore(source, MIRROR, Nodes.http(source, 1).partition(MIRROR).get("endOffset").asLong());
    link.switchTo("resume", MIRROR, "copying");
  }

  /** The last writes: deleted records, transactions that stay open, and a new topic. */
  void finish() throws Exception {
    long start = kept.get(TRIMMED).size() / 2;
    deleteBefore(nodes, TRIMMED, start);
    kept.get(TRIMMED).headMap(start).clear();
    leaveOpen(nodes, TRANSACTIONAL);
    leaveOpen(source, MIRROR);
    link.finish();
    create(http, NEWEST);
    try (KafkaProducer<String, String> plain = producer(nodes, Map.of())) {
      send(plain, NEWEST, true);
    }
  }

  private static void deleteBefore(TestNodes at, String topic, long offset) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", Nodes.kafka(at, 1)))) {
      admin
          .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
          .all()
          .get();
    }
  }

  /** The timeout outlasts a sweep. */
  private void leaveOpen(TestNodes at, String topic) throws Exception {
    KafkaProducer<String, String> open =
        producer(at, Map.of("transactional.id", "open", "transaction.timeout.ms", "86400000"));
    try {
      open.initTransactions();
      open.beginTransaction();
      send(open, topic, false);
    } finally {
      open.close(Duration.ZERO); // Any other close would abort it.
    }
  }

  private static KafkaProducer<String, String> producer(TestNodes at, Map<String, String> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", Nodes.kafka(at, 1));
    settings.putIfAbsent("linger.ms", 0);
    settings.put("retry.backoff.ms", 10);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private void send(KafkaProducer<String, String> producer, String topic, boolean commits)
      throws Exception {
    int count = committed.get(topic).size();
    String value = (commits ? "committed " : "never committed ") + count + " " + "x".repeat(120);
    long offset =
        producer.send(new ProducerRecord<>(topic, "k" + count % KEYS, value)).get().offset();
    if (commits) {
      acknowledge(topic, offset, value);
    }
  }

  private void acknowledge(String topic, long offset, String value) {
    committed.get(topic).put(offset, value);
    kept.get(topic).put(offset, value);
    if (topic.equals(COMPACTED)) {
      kept.get(topic).remove(offset - KEYS);
    }
  }

  private static String transaction(int round) {
    return "{'transactionalId':'h','commitId':'%d','topics':[{'topic':'%s','records':[{'value':'round %d'}]}]}"
        .formatted(round, QUIET, round);
  }

  private static String schema(int round) {
    return "{'schema':'{\\'type\\':\\'fixed\\',\\'name\\':\\'F\\',\\'size\\':" + round + "}'}";
  }

  private long retentionMs() {
    return Duration.ofDays(100 + rounds).toMillis();
  }

  /**
   * Checks what a node serves of a topic, or of the state in it.
   *
   * @throws IOException if it answers with an error
   * @throws IllegalStateException if the answer lacks something, as while a leader catches up
   * @throws AssertionError if the answer is wrong
   */
  void check(int id, String topic) throws IOException, InterruptedException {
    Http node = Nodes.http(nodes, id);
    switch (topic) {
      case OFFSETS -> {
        List<String> positions = node.tree("/v1/groups/g").findValuesAsText("position");
        String end = Long.toString(kept.get(QUIET).lastKey() + 2);
        require(positions.equals(List.of(end)), "the group is at " + positions + ", not " + end);
      }
      case TRANSACTIONS -> {
        if (!node.tree("POST", "/v1/transactions", transaction(rounds))
            .get("duplicate")
            .asBoolean()) {
          throw new AssertionError("a committed transaction was written again");
        }
      }
      case SCHEMAS -> {
        JsonNode subjects = node.tree("/registry/subjects");
        require(subjects.size() == rounds, "the subjects are " + subjects);
      }
      case MIRROR, PROMOTED -> {
        checkRecords(node, topic);
        link.check(id, topic);
      }
      default -> checkRecords(node, topic);
    }
    if (topic.equals(QUIET)) {
      JsonNode setting = node.tree("/v1/topics/" + QUIET).at("/settings/retention.ms/value");
      require(setting.asLong() == retentionMs(), "an older retention.ms is back: " + setting);
    }
  }

  private void checkRecords(Http node, String topic) throws IOException, InterruptedException {
    NavigableMap<Long, String> missing = new TreeMap<>(kept.get(topic));
    String from = "earliest";
    while (true) {
      JsonNode page =
          node.tree("/v1/topics/" + topic + "/records?partition=0&max=1000&offset=" + from);
      if (!page.path("gaps").isEmpty()) {
        throw new IOException(topic + " has gaps: " + page.get("gaps"));
      }
      for (JsonNode record : page.get("records")) {
        long offset = record.get("offset").asLong();
        if (!record.get("value").asText().equals(committed.get(topic).get(offset))) {
          throw new AssertionError(topic + " serves what was not committed: " + record);
        }
        missing.remove(offset);
      }
      long next = page.get("nextOffset").asLong();
      List<Long> skipped = new ArrayList<>(missing.headMap(next).keySet());
      if (!skipped.isEmpty()) {
        throw new AssertionError(topic + " silently skips the offsets " + skipped);
      }
      if (from.equals(Long.toString(next))) {
        require(missing.isEmpty(), topic + " ends without the offsets " + missing.keySet());
        return;
      }
      from = Long.toString(next);
    }
  }
}
