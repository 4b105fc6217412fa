package beside;

import static org.apache.kafka.common.protocol.ApiKeys.*;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** One of the two brokers during one sequence. It waits for the effects of each request, so that no answer depends on timing. */
final class Broker implements AutoCloseable {

  private static final Set<ApiKeys> CHANGE_METADATA = Set.of(CREATE_TOPICS, DELETE_TOPICS, CREATE_PARTITIONS, ALTER_CONFIGS,
      INCREMENTAL_ALTER_CONFIGS, CREATE_ACLS, DELETE_ACLS, ALTER_CLIENT_QUOTAS, ALTER_USER_SCRAM_CREDENTIALS, ALTER_PARTITION_REASSIGNMENTS);
  private static final Request VERSIONS = new Request(API_VERSIONS, 0, new Fields());
  /** Names that begin with an underscore are left out of answers, like those of internal topics. */
  private static final String BARRIER = "_barrier";
  private static int barriers;

  private final int port;
  private final String prefix;
  private final Ids ids = new Ids();
  private Connection connection;
  private int reconnects;

  /** @param prefix of all names in the sequence */
  Broker(int port, String prefix) {
    this.port = port;
    this.prefix = prefix;
    connection = connect();
  }

  Connection connect() {
    return new Connection(port, ids);
  }

  void reconnect() {
    connection.close();
    connection = connect();
    reconnects++;
  }

  int reconnects() {
    return reconnects;
  }

  /** The answer as it came. */
  Fields ask(Request request) {
    // Without an answer of its own, the next one shows whether the connection is still open.
    boolean isSilent = request.api() == PRODUCE && request.fields().number("acks") == 0;
    connection.send(isSilent ? new Request[] {request, VERSIONS} : new Request[] {request});
    Fields answer = connection.receive(isSilent ? VERSIONS : request);
    if (answer == Connection.CLOSED) {
      reconnect();
      return answer;
    }
    return isSilent ? Fields.of("error_code", "NONE") : answer;
  }

  Fields ask(ApiKeys api, int version, Object... fields) {
    return ask(new Request(api, version, Fields.of(fields)));
  }

  /** The answer for comparing, once the request has had its effects. */
  Fields answer(Request request) {
    Fields answer = request.api() == INIT_PRODUCER_ID ? askUntilDecided(request) : ask(request);
    if (CHANGE_METADATA.contains(request.api())) {
      awaitMetadata();
    } else if (request.api() == END_TXN || request.api() == INIT_PRODUCER_ID) {
      await("the end of a transaction", () -> ask(LIST_TRANSACTIONS, 0, "producer_id_filters", List.of(),
          "state_filters", List.of("PrepareCommit", "PrepareAbort", "PrepareEpochFence")).list("transaction_states").isEmpty());
    }
    Fields comparable = comparable(request.api() == FETCH && answer != Connection.CLOSED ? withTopicsOnce(answer) : answer);
    if (request.api() == LIST_OFFSETS && request.fields().has("timestamp", -3)) {
      // The newest of the records that the broker stamped depends on which share a millisecond.
      comparable.list("topics").forEach(topic -> topic.list("partitions").stream().filter(each -> each.has("timestamp", "now"))
          .forEach(each -> each.remove("offset")));
    }
    return comparable;
  }

  /** Repeats InitProducerId as clients do, and adds whether the broker told them to wait for a transaction. */
  private Fields askUntilDecided(Request request) {
    List<Fields> answers = new ArrayList<>();
    await("an answer to " + request, () -> {
      answers.add(0, ask(request));
      return !List.of("CONCURRENT_TRANSACTIONS", "COORDINATOR_LOAD_IN_PROGRESS").contains(answers.get(0).get("error_code"));
    });
    return answers.get(0).with("concurrent", answers.stream().anyMatch(each -> each.has("error_code", "CONCURRENT_TRANSACTIONS")));
  }

  /** The answer to a fetch has a topic again wherever the order of its partitions asks for that. */
  private static Fields withTopicsOnce(Fields answer) {
    Map<Object, Fields> topics = new LinkedHashMap<>();
    answer.list("responses").forEach(topic -> topics.merge(topic.getOrDefault("topic", topic.get("topic_id")), topic,
        (a, b) -> a.with("partitions", Stream.concat(a.list("partitions").stream(), b.list("partitions").stream()).toList())));
    return answer.with("responses", List.copyOf(topics.values()));
  }

  /** Waits until both coordinators answer. */
  void awaitCoordinators() {
    for (int type : List.of(0, 1)) {
      await("a coordinator", () -> ask(FIND_COORDINATOR, 1, "key", BARRIER, "key_type", type).isOk());
    }
    await("the groups", () -> ask(OFFSET_FETCH, 2, "group_id", BARRIER, "topics", null).isOk());
    await("the transactions", () -> ask(INIT_PRODUCER_ID, 0, "transactional_id", BARRIER, "transaction_timeout_ms", 60_000).isOk());
  }

  /**
   * Kafka's controller answers before its broker knows of a change. The broker applies changes in order, and shows each before it acts
   * on it. So it has acted on everything once it shows the second of two later changes.
   */
  void awaitMetadata() {
    for (int i = 0; i < 2; i++) {
      String name = "consumer.session.timeout.ms";
      String value = Integer.toString(45_001 + barriers++ % 10_000);
      Fields group = Fields.of("resource_type", 32, "resource_name", BARRIER, "configuration_keys", List.of(name),
          "configs", List.of(Fields.of("name", name, "config_operation", 0, "value", value)));
      ask(INCREMENTAL_ALTER_CONFIGS, 1, "resources", List.of(group), "validate_only", false);
      await("a changed setting", () -> ask(DESCRIBE_CONFIGS, 1, "resources", List.of(group), "include_synonyms", false).has("value", value));
    }
    // This waits for the group coordinator's earlier writes, such as the removal of a deleted topic's offsets.
    ask(DELETE_GROUPS, 0, "groups_names", List.of(BARRIER));
    topics().forEach(topic -> ids.alias("topic", topic.get("topic_id")));
  }

  /** The topics of the sequence, by name. */
  List<Fields> topics() {
    return ask(METADATA, 12, "topics", null, "allow_auto_topic_creation", false, "include_topic_authorized_operations", false)
        .list("topics").stream()
        .filter(topic -> !isForeign(topic))
        .sorted(Comparator.comparing(topic -> (String) topic.get("name")))
        .toList();
  }

  static void await(String what, BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Connection.TIMEOUT_MS);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("waited in vain for " + what);
      }
      LockSupport.parkNanos(1_000_000);
    }
  }

  /** An answer without what must differ: ids become aliases, and times, addresses and other sequences' entries are taken out. */
  Fields comparable(Fields answer) {
    Fields fields = new Fields();
    answer.forEach((name, value) -> fields.put(name, comparable(name, value)));
    return fields;
  }

  private Object comparable(String name, Object value) {
    if (value instanceof Fields fields) {
      return comparable(fields);
    } else if (value instanceof List<?> entries) {
      return entries.stream().filter(each -> !isForeign(each)).map(each -> comparable(name, each)).toList();
    } else if (value instanceof MemoryRecords records) {
      return comparable(name, Batch.decode(records));
    } else if (value instanceof Uuid id && !id.equals(Uuid.ZERO_UUID) && !id.equals(Ids.NO_SUCH_TOPIC)) {
      return ids.knows("topic", id) ? ids.alias("topic", id) : "an id of no topic";
    } else if (value instanceof Long time && Math.abs(time - System.currentTimeMillis()) < 3_600_000) {
      return "now";
    } else if (value == null || value.equals("")) {
      return value;
    }
    return switch (name) {
      case "producer_id" -> value.equals(-1L) || value.equals(Ids.NO_SUCH_PRODUCER) ? value : ids.alias("producer", value);
      case "session_id" -> value.equals(0) || value.equals(Ids.NO_SUCH_SESSION) ? value : ids.alias("session", value);
      case "member_id", "leader" -> value.toString().startsWith(Ids.OWN_MEMBER) ? value : ids.alias("member", value);
      case "port" -> value.equals(port) ? "its port" : value;
      case "cluster_id" -> "its cluster";
      default -> value;
    };
  }

  private boolean isForeign(Object entry) {
    return entry instanceof Fields fields && fields.values().stream()
        .anyMatch(value -> value instanceof String name && name.matches("_\\w+|s\\d+-\\S*") && !name.startsWith(prefix));
  }

  @Override
  public void close() {
    connection.close();
  }
}
