package io.millrace.model.access;

import java.util.Set;

/**
 * The scope of a ticket: what its owner may do at most, whatever the rights of the user who has
 * issued it: operations on topics. Every operation on all records of all topics is everything that
 * the user may do.
 *
 * @param topics names, or prefixes that end with {@code *}
 * @param operations beside a limit on records, ALL stands for reading, writing and describing: the
 *     owner must not delete or reconfigure a topic with the records of others
 * @param keyPrefixes what the keys of the records begin with that the owner may read; empty for all
 *     records
 * @param where a valid condition on the records that the owner may read; empty for all records
 * @param select valid paths of the only fields of values that the owner may read; empty for all
 * @param writeKeyPrefixes what the keys of the records begin with that the owner may write; empty
 *     for all records
 */
public record Scope(
    Set<String> topics,
    Set<Operation> operations,
    Set<String> keyPrefixes,
    String where,
    String select,
    Set<String> writeKeyPrefixes) {
  private static final String ANY = "*";
  private static final Set<Operation> ON_RECORDS =
      Set.of(Operation.READ, Operation.WRITE, Operation.DESCRIBE, Operation.DESCRIBE_CONFIGS);

  public Scope {
    topics = Set.copyOf(topics);
    keyPrefixes = Set.copyOf(keyPrefixes);
    writeKeyPrefixes = Set.copyOf(writeKeyPrefixes);
    boolean isLimited =
        !(keyPrefixes.isEmpty()
            && where.isEmpty()
            && select.isEmpty()
            && writeKeyPrefixes.isEmpty());
    operations =
        isLimited && operations.contains(Operation.ALL) ? ON_RECORDS : Set.copyOf(operations);
  }

  /** A scope that limits neither fields nor writes. */
  public Scope(
      Set<String> topics, Set<Operation> operations, Set<String> keyPrefixes, String where) {
    this(topics, operations, keyPrefixes, where, "", Set.of());
  }

  /** Whether the owner may read only some of the records of a topic, or parts of them. */
  public boolean limitsRecords() {
    return !keyPrefixes.isEmpty() || !where.isEmpty() || !select.isEmpty();
  }

  /** Whether an operation is allowed for only some records, so that each must be looked at. */
  public boolean limits(Operation operation) {
    return operation == Operation.READ
        ? limitsRecords()
        : operation == Operation.WRITE && !writeKeyPrefixes.isEmpty();
  }

  /** Whether it has limits that nodes below metadata version 8 do not know. */
  public boolean limitsWritesOrFields() {
    return !select.isEmpty() || !writeKeyPrefixes.isEmpty();
  }

  boolean includes(Operation operation, ResourceType type, String name) {
    if (topics.contains(ANY) && operations.contains(Operation.ALL)) {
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
