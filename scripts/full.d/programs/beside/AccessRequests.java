package beside;

import static org.apache.kafka.common.protocol.ApiKeys.*;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Requests that keep ACLs, quotas and users. None of them applies to the test's own connections. */
final class AccessRequests {

  private static final Fields ANY_ACL = Fields.of("resource_type_filter", 1, "resource_name_filter", null, "pattern_type_filter", 1,
      "principal_filter", null, "host_filter", null, "operation", 1, "permission_type", 1);

  private final Sequence s;
  private final Set<Object> mechanisms = new HashSet<>();

  AccessRequests(Sequence sequence) {
    s = sequence;
  }

  /** Removes all ACLs and quotas; their lists have no names by which to leave out those of other sequences. */
  static void removeAll(Broker broker) {
    if (!broker.ask(new Request(DESCRIBE_ACLS, 1, ANY_ACL)).list("resources").isEmpty()) {
      broker.answer(new Request(DELETE_ACLS, 1, Fields.of("filters", List.of(ANY_ACL))));
    }
    List<Fields> quotas = broker.ask(DESCRIBE_CLIENT_QUOTAS, 0, "components", List.of(), "strict", false).list("entries").stream()
        .map(entry -> entry.with("ops", entry.list("values").stream().map(value -> value.with("remove", true)).toList())).toList();
    if (!quotas.isEmpty()) {
      broker.answer(new Request(ALTER_CLIENT_QUOTAS, 0, Fields.of("entries", quotas, "validate_only", false)));
    }
  }

  void draw() {
    switch (s.below(12)) {
      case 0, 1, 2 -> s.send(CREATE_ACLS, "creations", List.of(acl()));
      case 3, 4 -> s.send(DESCRIBE_ACLS, s.version(DESCRIBE_ACLS), filter());
      case 5 -> s.send(DELETE_ACLS, "filters", List.of(filter()));
      case 6, 7 -> s.send(ALTER_CLIENT_QUOTAS, "entries", List.of(quota()), "validate_only", s.oneIn(6));
      case 8, 9 -> s.send(DESCRIBE_CLIENT_QUOTAS, "components", s.oneIn(5) ? List.of() : entity().stream().map(this::component).toList(),
          "strict", s.oneIn(2));
      case 10 -> alterUser();
      default -> {
        Fields user = Fields.of("name", user());
        s.send(DESCRIBE_USER_SCRAM_CREDENTIALS, "users", s.or("twice", s.any(null, List.of(), List.of(user)), List.of(user, user)));
      }
    }
  }

  private Fields acl() {
    int type = s.or("resource type", s.any(2, 2, 3, 4, 5), 0, 1, 6, 7);
    return Fields.of("resource_type", type, "resource_name", s.or("name", type == 4 ? "kafka-cluster" : s.any("a", "ab", "*"), "", "other"),
        "resource_pattern_type", s.or("pattern type", s.any(3, 3, 4), 0, 1, 2),
        "principal", s.or("principal", s.any("User:ann", "User:bob", "User:*"), "ann", ""), "host", s.any("*", "*", "192.0.2.1"),
        "operation", s.or("operation", 2 + s.below(11), 0, 1, 99), "permission_type", s.or("permission", s.any(2, 3), 0, 1));
  }

  private Fields filter() {
    return Fields.of("resource_type_filter", s.or("resource type", s.any(1, 1, 2, 3), 0), "resource_name_filter", s.any(null, null, "ab", "*"),
        "pattern_type_filter", s.or("pattern type", s.any(1, 1, 2, 3, 4), 0), "principal_filter", s.any(null, null, "User:ann", "User:*"),
        "host_filter", s.any(null, null, null, "*"), "operation", s.or("operation", s.any(1, 1, 1, 2, 3), 0),
        "permission_type", s.or("permission", s.any(1, 1, 2, 3), 0));
  }

  private List<Fields> entity() {
    Fields user = Fields.of("entity_type", "user", "entity_name", s.or("name", s.any("ann", "ann", "b b", null), ""));
    Fields client = Fields.of("entity_type", "client-id", "entity_name", s.any("app", "app", null));
    Fields address = Fields.of("entity_type", "ip", "entity_name", s.any("192.0.2.1", null));
    return s.or("entity", s.any(List.of(user), List.of(client), List.of(user, client), List.of(address)),
        List.of(), List.of(user, address), List.of(user, user), List.of(user.with("entity_type", "other")));
  }

  private Fields component(Fields part) {
    Object name = part.get("entity_name");
    return part.with("match", name, "match_type", s.or("match type", name == null ? s.any(1, 2) : 0, name == null ? 0 : 1, 9));
  }

  private Fields quota() {
    List<Fields> entity = entity();
    String key = entity.stream().anyMatch(part -> part.has("entity_type", "ip")) ? "connection_creation_rate"
        : s.any("producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate");
    Fields change = Fields.of("key", s.or("key", key, "other", "connection_creation_rate", "producer_byte_rate"),
        "value", s.or("value", 1e9 + s.below(5), 0.0, -1.0, 1e9 + 0.5, 1e30), "remove", s.oneIn(4));
    return Fields.of("entity", entity, "ops", s.or("twice", List.of(change), List.of(change, change)));
  }

  private String user() {
    return s.or("name", s.name(s.any("ann", "bob")), "");
  }

  private void alterUser() {
    Fields user = Fields.of("name", user(), "mechanism", s.or("mechanism", s.any(1, 1, 1, 2), 0, 9),
        "iterations", s.or("iterations", s.any(4096, 8192), 4095, 16_385), "salt", "salt");
    List<Fields> one = List.of(user.with("salted_password", "p".repeat(user.has("mechanism", 2) ? 64 : 32)));
    boolean deletes = s.oneIn(3);
    s.send(ALTER_USER_SCRAM_CREDENTIALS, "deletions", deletes ? one : List.of(), "upsertions", !deletes || s.errs("twice") ? one : List.of());
    mechanisms.add(user.get("mechanism"));
    s.endIfDifferent(DESCRIBE_USER_SCRAM_CREDENTIALS, "users", null, "both_mechanisms", mechanisms.containsAll(List.of(1, 2)));
  }
}
