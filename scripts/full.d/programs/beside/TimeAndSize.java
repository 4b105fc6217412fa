package beside;

import static org.apache.kafka.common.protocol.ApiKeys.API_VERSIONS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_PRODUCERS;
import static org.apache.kafka.common.protocol.ApiKeys.FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.FIND_COORDINATOR;
import static org.apache.kafka.common.protocol.ApiKeys.PRODUCE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_ACKNOWLEDGE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_GROUP_HEARTBEAT;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Scenarios that need time or size, each run against both brokers, whose outcomes must be equal. The brokers expire producers after a few
 * seconds, and compact without delay.
 *
 * <pre>TimeAndSize KAFKA_PORT MILLRACE_PORT</pre>
 */
public final class TimeAndSize {

  /** Longer than Millrace's handshake.timeout.ms. */
  private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(12);

  private final Broker broker;
  private final Admin admin;

  private TimeAndSize(Broker broker, Admin admin) {
    this.broker = broker;
    this.admin = admin;
  }

  public static void main(String[] args) throws Exception {
    Map<String, Object> kafka = outcomes(Integer.parseInt(args[0]));
    Map<String, Object> millrace = outcomes(Integer.parseInt(args[1]));
    kafka.forEach((name, expected) -> System.out.println(expected.equals(millrace.get(name))
        ? "ok      " + name + ": " + expected
        : "FAILED  " + name + ": Kafka " + expected + ", Millrace " + millrace.get(name)));
    System.exit(kafka.equals(millrace) ? 0 : 1);
  }

  private static Map<String, Object> outcomes(int port) throws Exception {
    try (Broker broker = new Broker(port, ""); Broker silent = new Broker(port, "");
        Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port))) {
      long connected = System.nanoTime();
      TimeAndSize scenarios = new TimeAndSize(broker, admin);
      Map<String, Object> outcomes = new LinkedHashMap<>();
      outcomes.put("an expired producer", scenarios.expiredProducer());
      outcomes.put("a recreated topic", scenarios.recreatedTopic());
      outcomes.put("a compacted log", scenarios.compactedLog());
      outcomes.put("a request of 50 MiB", scenarios.largeRequest());
      outcomes.put("a share session on a second connection", scenarios.secondConnection());
      Broker.await("the end of the silence", () -> System.nanoTime() - connected > SILENT_NANOS);
      outcomes.put("a silent connection", silent.ask(API_VERSIONS, 0).get("error_code"));
      return outcomes;
    }
  }

  private List<Object> expiredProducer() throws Exception {
    create("quiet", 1, Map.of());
    Object first = write("quiet", 1, 0, "a");
    Broker.await("the producer's expiry", () -> broker.ask(DESCRIBE_PRODUCERS, 0, "topics",
        List.of(Fields.of("name", "quiet", "partition_indexes", List.of(0)))).first("topics").first("partitions").list("active_producers").isEmpty());
    return List.of(first, write("quiet", 1, 1, "b"), write("quiet", 1, 1, "b"), write("quiet", 1, 0, "a"), read("quiet"));
  }

  private List<Object> recreatedTopic() throws Exception {
    create("again", 1, Map.of());
    Object first = write("again", 2, 0, "a");
    admin.deleteTopics(List.of("again")).all().get();
    create("again", 1, Map.of());
    return List.of(first, write("again", 2, 1, "b"), write("again", 2, 2, "c"), read("again"));
  }

  private List<String> compactedLog() throws Exception {
    create("table", 1, Map.of("cleanup.policy", "compact", "segment.ms", "1000", "min.cleanable.dirty.ratio", "0"));
    List<String> keys = List.of("a", "b", "b", "b", "b", "c");
    for (int i = 0; i < keys.size(); i++) {
      write("table", 3, i, keys.get(i));
    }
    AtomicInteger sequence = new AtomicInteger();
    Broker.await("the compaction", () -> {
      write("table", 4, sequence.getAndIncrement(), "roll");
      return !read("table").contains("3=b");
    });
    return read("table").subList(0, 3);
  }

  private List<Object> largeRequest() throws Exception {
    create("large", 53, Map.of());
    Fields answer = produce("large", 53, MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[990_000])));
    return answer.first("responses").list("partition_responses").stream().map(each -> each.get("error_code")).distinct().toList();
  }

  /** A worker closes as franz-go does: it drops the connection of its waiting fetch, and acknowledges on a new one. */
  private List<Object> secondConnection() throws Exception {
    admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, "workers"),
        List.of(new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET)))).all().get();
    Uuid topic = create("jobs", 1, Map.of());
    write("jobs", 5, 0, "job");
    Fields member = Fields.of("group_id", "workers", "member_id", Uuid.randomUuid().toString());
    Broker.await("an assignment", () -> broker.ask(FIND_COORDINATOR, 0, "key", "workers").isOk() && broker.ask(new Request(SHARE_GROUP_HEARTBEAT, 1,
        member.with("member_epoch", 0, "rack_id", null, "subscribed_topic_names", List.of("jobs")))).has("topic_id", topic));
    Request fetch = new Request(SHARE_FETCH, 1, member.with("max_wait_ms", 3_000, "min_bytes", 1, "max_bytes", 1 << 20, "max_records", 10,
        "batch_size", 10, "forgotten_topics_data", List.of(), "topics", shared(topic, List.of())));
    AtomicInteger epoch = new AtomicInteger();
    try (Connection first = broker.connect()) {
      Broker.await("the job", () -> {
        first.send(fetch.with("share_session_epoch", epoch.getAndIncrement()));
        return first.receive(fetch).has("delivery_count", 1);
      });
      first.send(fetch.with("share_session_epoch", epoch.get()));
      broker.ask(API_VERSIONS, 0);
    }
    broker.reconnect();
    Fields acknowledged = broker.ask(new Request(SHARE_ACKNOWLEDGE, 1, member.with("share_session_epoch", -1,
        "topics", shared(topic, List.of(Fields.of("first_offset", 0, "last_offset", 0, "acknowledge_types", List.of(1)))))));
    Fields next = broker.ask(fetch.with("member_id", Uuid.randomUuid().toString()).with("share_session_epoch", 0));
    return List.of(acknowledged.get("error_code"), next.get("error_code"), "delivered again: " + next.has("first_offset", 0));
  }

  private static List<Fields> shared(Uuid topic, List<Fields> acknowledgements) {
    return List.of(Fields.of("topic_id", topic, "partitions", List.of(Fields.of("partition_index", 0, "acknowledgement_batches", acknowledgements))));
  }

  private Uuid create(String topic, int partitions, Map<String, String> settings) throws Exception {
    Uuid id = admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(settings))).topicId(topic).get();
    broker.awaitMetadata();
    return id;
  }

  private Object write(String topic, long producer, int sequence, String key) {
    SimpleRecord record = new SimpleRecord(System.currentTimeMillis(), key.getBytes(StandardCharsets.UTF_8), new byte[1]);
    return produce(topic, 1, MemoryRecords.withIdempotentRecords(Compression.NONE, producer, (short) 0, sequence, record))
        .first("responses").first("partition_responses").get("error_code");
  }

  private Fields produce(String topic, int partitions, MemoryRecords batch) {
    return broker.ask(PRODUCE, 7, "transactional_id", null, "acks", -1, "timeout_ms", Connection.TIMEOUT_MS, "topic_data", List.of(Fields.of(
        "name", topic, "partition_data", IntStream.range(0, partitions).mapToObj(index -> Fields.of("index", index, "records", batch)).toList())));
  }

  /** The offset and key of each record in the first response, and "empty" for each batch without records. */
  private List<String> read(String topic) {
    Fields answer = broker.ask(FETCH, 4, "replica_id", -1, "max_wait_ms", 0, "min_bytes", 0, "max_bytes", 1 << 20, "isolation_level", 0, "topics",
        List.of(Fields.of("topic", topic, "partitions", List.of(Fields.of("partition", 0, "fetch_offset", 0, "partition_max_bytes", 1 << 20)))));
    List<String> found = new ArrayList<>();
    for (var batch : ((MemoryRecords) answer.first("responses").first("partitions").get("records")).batches()) {
      batch.forEach(record -> found.add(record.offset() + "=" + StandardCharsets.UTF_8.decode(record.key())));
      if (batch.countOrNull() == 0) {
        found.add("empty");
      }
    }
    return found;
  }
}
