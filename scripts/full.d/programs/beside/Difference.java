package beside;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A value in which two answers differ.
 *
 * @param path names from the top of the answer; an entry of a list is named by its key, as in {@code topics[a].partitions[0].offset}
 * @param beside the part of Kafka's answer that holds the value
 */
record Difference(Request request, String path, Object kafka, Object millrace, Fields beside) {

  static final String ABSENT = "absent";

  /** The fields that tell the entries of a list apart. The protocol promises no order of such entries. */
  private static final List<String> KEYS = List.of("name", "topic", "topic_id", "partition_index", "partition", "index", "partition_id",
      "group_id", "member_id", "transactional_id", "producer_id", "first_offset", "resource_type", "resource_name", "pattern_type",
      "principal", "host", "operation", "permission_type", "entity", "entity_type", "key", "user", "mechanism", "api_key");

  static List<Difference> between(Request request, Fields kafka, Fields millrace) {
    List<Difference> found = new ArrayList<>();
    collect(new Difference(request, "", kafka, millrace, kafka), found);
    return found;
  }

  private static void collect(Difference pair, List<Difference> found) {
    if (pair.kafka instanceof Fields kafka && pair.millrace instanceof Fields millrace) {
      // All else follows from another error.
      boolean isSameError = Objects.equals(kafka.get("error_code"), millrace.get("error_code"));
      for (String name : isSameError ? keys(kafka, millrace) : Set.of("error_code")) {
        String path = pair.path.isEmpty() ? name : pair.path + "." + name;
        collect(new Difference(pair.request, path, kafka.getOrDefault(name, ABSENT), millrace.getOrDefault(name, ABSENT), kafka), found);
      }
    } else if (pair.kafka instanceof List<?> first && pair.millrace instanceof List<?> second) {
      Map<String, Object> kafka = byKey(first);
      Map<String, Object> millrace = byKey(second);
      for (String key : keys(kafka, millrace)) {
        String path = pair.path + "[" + key + "]";
        collect(new Difference(pair.request, path, kafka.getOrDefault(key, ABSENT), millrace.getOrDefault(key, ABSENT), pair.beside), found);
      }
    } else if (!Objects.equals(pair.kafka, pair.millrace)) {
      found.add(pair);
    }
  }

  private static Set<String> keys(Map<String, ?> first, Map<String, ?> second) {
    return Stream.concat(first.keySet().stream(), second.keySet().stream()).collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private static Map<String, Object> byKey(List<?> entries) {
    Map<String, Object> byKey = new TreeMap<>();
    for (Object entry : entries) {
      String key = key(entry);
      while (byKey.containsKey(key)) {
        key += "'";
      }
      byKey.put(key, entry);
    }
    return byKey;
  }

  private static String key(Object entry) {
    if (entry instanceof Fields fields) {
      return fields.containsKey("base_offset") && fields.containsKey("entries") ? "" + fields.get("base_offset")
          : KEYS.stream().filter(fields::containsKey).map(name -> key(fields.get(name))).collect(Collectors.joining(" "));
    }
    return entry instanceof List<?> entries
        ? entries.stream().map(each -> ((Fields) each).values().toString()).sorted().collect(Collectors.joining()).replaceAll("[\\[\\]]", "")
        : String.valueOf(entry);
  }

  /** The API and the path without its keys, such as {@code ListOffsets topics.partitions.offset}. */
  String place() {
    return request.api().name + " " + path.replaceAll("\\[[^]]*]", "");
  }

  /** Whether the brokers may hold different state afterwards, so that later answers cannot be compared. */
  boolean diverges() {
    if (request.api().name.matches(".*(Describe|List).*|OffsetFetch|OffsetForLeaderEpoch|ApiVersions|FindCoordinator|ElectLeaders")
        || isAt(".*(error_message|configs|authorized_operations|record_errors|log_append_time_ms|last_stable_offset|aborted_transactions).*")
        || (isAt(".*concurrent") && (request.version() < 3 || asked("producer_id", -1)))
        || (isAt("Fetch responses.*") && request.fields().number("session_epoch") == -1)) {
      return false;
    } else if (path.endsWith("error_code")) {
      return isAt("Metadata .*") || Stream.of(kafka, millrace).anyMatch(List.of("NONE", ABSENT)::contains);
    }
    return !isBesideError();
  }

  /** Whether both brokers refuse with the same error, and another field differs. */
  boolean isBesideError() {
    return beside.containsKey("error_code") && !beside.isOk() && !path.endsWith("error_code");
  }

  /** Whether an error code differs, and API and codes match these regular expressions. */
  boolean isError(String api, String inKafka, String inMillrace) {
    return is("(" + api + ") .*error_code", inKafka, inMillrace);
  }

  boolean hasMistake() {
    return request.fields().containsKey("mistake");
  }

  /** Whether the request has one of these mistakes. */
  boolean after(String... mistakes) {
    return List.of(mistakes).contains(String.valueOf(request.fields().get("mistake")));
  }

  /** Whether place and values match these regular expressions. */
  boolean is(String place, String inKafka, String inMillrace) {
    return place().matches(place) && String.valueOf(kafka).matches(inKafka) && String.valueOf(millrace).matches(inMillrace);
  }

  boolean isAt(String place) {
    return place().matches(place);
  }

  /** The request's entry for the partition that differs. */
  Fields entry() {
    return request.fields().list("topics").stream().filter(topic -> path.startsWith("topics[" + topic.get("name") + "]"))
        .flatMap(topic -> topic.list("partitions").stream()).filter(each -> path.contains(".partitions[" + each.get("partition_index") + "]"))
        .findFirst().orElseGet(Fields::new);
  }

  /** Whether the request has a field with this value. */
  boolean asked(String name, Object value) {
    return request.fields().has(name, value);
  }

  @Override
  public String toString() {
    return request.api().name + " " + path + " is " + kafka + " in Kafka and " + millrace + " in Millrace";
  }
}
