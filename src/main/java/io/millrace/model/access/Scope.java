package io.millrace.model.access;

import java.util.Set;

/**
 * The scope of a ticket: what its owner may do at most, whatever the rights of the user who has
 * issued it: operations on topics. Every operation on all records of all topics is everything that
 * the user may do.
 *
 * @param topics names, or prefixes that end with {@code *}
 * @param keyPrefixes what the keys of the records begin with that the owner may read; empty for all
 *     records
 * @param where a valid condition on the records that the owner may read; empty for all records
 */
public record Scope(
    Set<String> topics, Set<Operation> operations, Set<String> keyPrefixes, String where) {
  private static final String ANY = "*";

  public Scope {
    topics = Set.copyOf(topics);
    operations = Set.copyOf(operations);
    keyPrefixes = Set.copyOf(keyPrefixes);
  }

  /** Whether the owner may read only some of the records of a topic. */
  public boolean limitsRecords() {
    return !keyPrefixes.isEmpty() || !where.isEmpty();
  }

  boolean includes(Operation operation, ResourceType type, String name) {
    if (topics.contains(ANY) && operations.contains(Operation.ALL) && !limitsRecords()) {
      return true;
    }
    return type == ResourceType.TOPIC
        && includes(operation)
        && topics.stream().anyMatch(each -> matches(each, name));
  }

  /** Whether there may be a topic with which the owner may do this. */
  boolean includes(Operation operation) {
    return operations.contains(operation)
        || operations.contains(Operation.ALL)
        || (operation == Operation.DESCRIBE && !operations.isEmpty());
  }

  private static boolean matches(String pattern, String name) {
    return pattern.endsWith(ANY)
        ? name.startsWith(pattern.substring(0, pattern.length() - 1))
        : pattern.equals(name);
  }
}
