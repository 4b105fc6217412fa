package beside;

import static org.apache.kafka.common.protocol.ApiKeys.*;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/** Requests that create, describe, change and delete topics, and those about the cluster. */
final class TopicRequests {

  private static final int TIMEOUT_MS = 30_000;

  private final Sequence s;
  private final List<String> names;
  /** The last id of each topic, which may be deleted by now. */
  private final Map<String, Object> ids = new HashMap<>();
  private final Map<String, Integer> partitions = new HashMap<>();
  private boolean wasAnyDeleted;

  TopicRequests(Sequence sequence) {
    s = sequence;
    names = List.of(s.name("a"), s.name("b"));
  }

  void begin() {
    s.send(CREATE_TOPICS, "timeout_ms", TIMEOUT_MS, "validate_only", false, "topics", List.of(
        newTopic(names.get(0)).with("num_partitions", 2),
        newTopic(names.get(1)).with("configs", s.oneIn(2) ? List.of() : List.of(SettingRequests.ofRecords(s)))));
    look();
  }

  private static Fields newTopic(String name) {
    return Fields.of("name", name, "num_partitions", 1, "replication_factor", 1, "assignments", List.of(), "configs", List.of());
  }

  private void look() {
    Set<String> before = Set.copyOf(partitions.keySet());
    partitions.clear();
    for (Fields topic : s.kafka.topics()) {
      ids.put((String) topic.get("name"), s.kafka.comparable(topic).get("topic_id"));
      partitions.put((String) topic.get("name"), topic.list("partitions").size());
    }
    wasAnyDeleted |= !partitions.keySet().containsAll(before);
  }

  boolean wasAnyDeleted() {
    return wasAnyDeleted;
  }

  List<String> names() {
    return names;
  }

  /** A topic's name, which by mistake is unknown or invalid. */
  String name() {
    return mistaken(s.anyOf(names));
  }

  private String mistaken(String name) {
    return s.or("invalid topic", s.or("unknown topic", name, s.name("none")), s.name("a/b"), "");
  }

  /** A topic under the names that requests have for it. */
  Fields topic(String name) {
    return Fields.of("name", name, "topic", name, "topic_id", ids.getOrDefault(name, Ids.NO_SUCH_TOPIC));
  }

  private List<Integer> partitionsOf(String topic) {
    return IntStream.range(0, partitions.getOrDefault(topic, 1)).boxed().toList();
  }

  int partition(String topic) {
    return s.or("unknown partition", s.anyOf(partitionsOf(topic)), 99, -1);
  }

  /** Some topics, each with an entry for some of its partitions in the field of this name. */
  List<Fields> some(String field, BiFunction<String, Integer, Object> entry) {
    return s.some(names).stream().map(this::mistaken).map(name -> topic(name).with(field,
        s.some(partitionsOf(name)).stream().map(index -> entry.apply(name, s.or("unknown partition", index, 99, -1))).toList())).toList();
  }

  List<Fields> some(String field) {
    return some(field, (topic, index) -> index);
  }

  void draw() {
    s.<Runnable>any(this::create, this::create, this::create, this::delete, this::grow, this::metadata, this::metadata, this::describe,
        this::cluster, this::replicas).run();
  }

  private void create() {
    Fields topic = newTopic(s.or("invalid topic", s.any(names.get(0), names.get(1), s.name("c" + s.below(9)), s.name("d" + s.below(99))),
        "", ".", s.name("a b"), s.name("x".repeat(250))));
    if (s.oneIn(4)) {
      topic = topic.with("num_partitions", s.or("count and assignments", -1, 1), "replication_factor", -1, "assignments", List.of(
          Fields.of("partition_index", s.or("gap", 0, 1), "broker_ids", brokers())));
    } else {
      topic = topic.with("num_partitions", s.or("partitions", s.any(1, 3, -1), 0, -2),
          "replication_factor", s.or("replicas", s.any(1, -1), 0, 2, -2));
    }
    topic = topic.with("configs", s.oneIn(2) ? List.of() : List.of(SettingRequests.ofTopic(s)));
    s.send(CREATE_TOPICS, "topics", twice(topic), "timeout_ms", TIMEOUT_MS, "validate_only", s.oneIn(4));
    look();
  }

  private List<Integer> brokers() {
    return s.or("brokers", List.of(1), List.of(), List.of(1, 1), List.of(7), List.of(-1));
  }

  /** A list with this entry, which by mistake is there twice. */
  <T> List<T> twice(T entry) {
    return s.errs("twice") ? List.of(entry, entry) : List.of(entry);
  }

  private void delete() {
    String name = name();
    Fields topic = s.oneIn(2) ? topic(name).with("name", null) : topic(name).with("topic_id", Uuid.ZERO_UUID);
    topic = s.or("name and id", s.or("no name or id", topic, Fields.of("name", null, "topic_id", Uuid.ZERO_UUID)), topic(name));
    List<Fields> topics = twice(topic);
    s.send(DELETE_TOPICS, "topics", topics, "topic_names", topics.stream().map(each -> name).toList(), "timeout_ms", TIMEOUT_MS);
    look();
  }

  private void grow() {
    String name = name();
    int count = partitionsOf(name).size();
    List<Fields> assignments = s.oneIn(3) ? s.or("assignments", List.of(Fields.of("broker_ids", brokers())), List.of()) : null;
    Fields topic = Fields.of("name", name, "count", s.or("count", count + 1, count, 0, -1), "assignments", assignments);
    s.send(CREATE_PARTITIONS, "topics", twice(topic), "timeout_ms", TIMEOUT_MS, "validate_only", s.oneIn(4));
    look();
  }

  private void metadata() {
    int version = s.version(METADATA);
    String name = name();
    Fields topic = version >= 10 && s.oneIn(3) ? topic(name).with("name", null) : topic(name).with("topic_id", Uuid.ZERO_UUID);
    s.send(METADATA, version, Fields.of("topics", s.oneIn(4) ? s.any(null, List.of()) : twice(topic), "allow_auto_topic_creation", s.oneIn(6),
        "include_cluster_authorized_operations", s.oneIn(2), "include_topic_authorized_operations", s.oneIn(2)));
  }

  private void describe() {
    List<Fields> topics = s.some(names).stream().map(this::mistaken).map(this::topic).toList();
    Object first = s.or("cursor", topics.get(0).get("name"), s.name("other"));
    Fields cursor = s.oneIn(2) ? null : Fields.of("topic_name", first, "partition_index", s.or("cursor", s.below(2), -1, 99));
    s.send(DESCRIBE_TOPIC_PARTITIONS, "topics", topics, "response_partition_limit", s.or("limit", s.any(1, 2, 2000), 0, -1), "cursor", cursor);
  }

  private void cluster() {
    switch (s.below(3)) {
      case 0 -> s.send(DESCRIBE_CLUSTER, "include_cluster_authorized_operations", s.oneIn(2), "endpoint_type", s.or("type", 1, 2, 0, 9),
          "include_fenced_brokers", s.oneIn(2));
      case 1 -> s.send(API_VERSIONS, "client_software_name", s.or("name", "beside", "", "a b"), "client_software_version", "1.0");
      default -> {
        String key = s.or("key", s.name("g"), "");
        s.send(FIND_COORDINATOR, "key", key, "key_type", s.or("type", s.below(2), 9), "coordinator_keys", twice(key));
      }
    }
  }

  private void replicas() {
    switch (s.below(3)) {
      case 0 -> s.send(ELECT_LEADERS, "election_type", s.or("type", s.below(2), 9), "topic_partitions", s.oneIn(4) ? null : some("partitions"),
          "timeout_ms", TIMEOUT_MS);
      case 1 -> s.send(LIST_PARTITION_REASSIGNMENTS, "topics", s.oneIn(4) ? null : some("partition_indexes"), "timeout_ms", TIMEOUT_MS);
      default -> s.send(ALTER_PARTITION_REASSIGNMENTS, "allow_replication_factor_change", s.oneIn(2), "timeout_ms", TIMEOUT_MS, "topics",
          some("partitions", (topic, index) -> Fields.of("partition_index", index, "replicas", s.oneIn(3) ? null : brokers())));
    }
  }
}
