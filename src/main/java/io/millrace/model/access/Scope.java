package io.millrace.model.access;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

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
 * @param permissions a scope for each name or prefix, in place of all of the above; empty if the
 *     ticket treats its topics alike. Limits on records are read from {@link #forTopic}
 */
public record Scope(
    Set<String> topics,
    Set<Operation> operations,
    Set<String> keyPrefixes,
    String where,
    String select,
    Set<String> writeKeyPrefixes,
    Map<String, Scope> permissions) {
  private static final String ANY = "*";
  private static final Set<Operation> ON_RECORDS =
      Set.of(Operation.READ, Operation.WRITE, Operation.DESCRIBE, Operation.DESCRIBE_CONFIGS);

  private static final Scope NOTHING = new Scope(Set.of(), Set.of(), Set.of(), "");

  /** No older release has issued a ticket whose prefixes have more characters. */
  private static final int OLD_MAX_PREFIX_CHARS = 8_192;

  private static final int SCOPE_BYTES = 150;
  private static final int TEXT_BYTES = 56;

  public Scope {
    permissions = Map.copyOf(permissions);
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

  /** A scope that treats its topics alike. */
  public Scope(
      Set<String> topics,
      Set<Operation> operations,
      Set<String> keyPrefixes,
      String where,
      String select,
      Set<String> writeKeyPrefixes) {
    this(topics, operations, keyPrefixes, where, select, writeKeyPrefixes, Map.of());
  }

  /** A scope that limits neither fields nor writes. */
  public Scope(
      Set<String> topics, Set<Operation> operations, Set<String> keyPrefixes, String where) {
    this(topics, operations, keyPrefixes, where, "", Set.of());
  }

  /** A scope with separate permissions for each name or prefix. They cover only records. */
  public static Scope of(Map<String, Scope> permissions) {
    Map<String, Scope> onRecords = new HashMap<>();
    permissions.forEach(
        (topic, own) ->
            onRecords.put(
                topic,
                new Scope(
                    Set.of(topic),
                    own.operations.contains(Operation.ALL) ? ON_RECORDS : own.operations,
                    own.keyPrefixes,
                    own.where,
                    own.select,
                    own.writeKeyPrefixes)));
    return new Scope(Set.of(), Set.of(), Set.of(), "", "", Set.of(), onRecords);
  }

  /** The permissions for a topic: those of its name, or else of its longest prefix. */
  public Scope forTopic(String name) {
    Scope exact = permissions.isEmpty() ? this : permissions.get(name);
    return exact != null
        ? exact
        : permissions.entrySet().stream()
            .filter(each -> matches(each.getKey(), name))
            .max(Comparator.comparingInt(each -> each.getKey().length()))
            .map(Map.Entry::getValue)
            .orElse(NOTHING);
  }

  /**
   * The permissions under which a topic with such a name may be read, now or later. Those of all
   * prefixes are among them.
   */
  public List<Scope> forReading(Predicate<String> names) {
    return permissions.isEmpty()
        ? List.of(this)
        : permissions.entrySet().stream()
            .filter(each -> each.getKey().endsWith(ANY) || names.test(each.getKey()))
            .map(Map.Entry::getValue)
            .filter(each -> each.includes(Operation.READ))
            .toList();
  }

  /** An estimate of the heap that it takes. */
  long heapBytes() {
    return SCOPE_BYTES
        + Stream.of(topics, keyPrefixes, writeKeyPrefixes, List.of(where, select))
            .flatMap(Collection::stream)
            .mapToLong(Scope::heapBytesOf)
            .sum()
        + permissions.values().stream().mapToLong(Scope::heapBytes).sum();
  }

  /** The heap of a text in a set. The JVM keeps Latin-1 in one byte for each character. */
  static long heapBytesOf(String text) {
    int charBytes = text.chars().allMatch(one -> one <= 0xff) ? 1 : 2;
    return text.isEmpty() ? 0 : TEXT_BYTES + (long) charBytes * text.length();
  }

  /** Whether it names the operation CANCEL, which nodes below metadata version 16 cannot read. */
  public boolean namesCancel() {
    return operations.contains(Operation.CANCEL)
        || permissions.values().stream().anyMatch(Scope::namesCancel);
  }

  /** True if nodes below metadata version 9 would not understand it, or refuse its size. */
  public boolean needsPersonalTickets() {
    return !permissions.isEmpty()
        || Stream.concat(keyPrefixes.stream(), writeKeyPrefixes.stream())
                .mapToInt(String::length)
                .sum()
            > OLD_MAX_PREFIX_CHARS;
  }

  /** Whether the owner may do everything that the issuer may, as in the console. */
  public boolean isUnlimited() {
    return topics.contains(ANY) && operations.contains(Operation.ALL);
  }

  /** Whether the owner may read only some of the records of a topic, or parts of them. */
  public boolean limitsRecords() {
    return !keyPrefixes.isEmpty()
        || !where.isEmpty()
        || !select.isEmpty()
        || (!permissions.isEmpty() && permissions.values().stream().anyMatch(Scope::limitsRecords));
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
    if (!permissions.isEmpty()) {
      return forTopic(name).includes(operation, type, name);
    }
    if (isUnlimited()) {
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
        || (operation == Operation.CANCEL && operations.contains(Operation.WRITE))
        || (operation == Operation.DESCRIBE && !operations.isEmpty())
        || permissions.values().stream().anyMatch(each -> each.includes(operation));
  }

  private static boolean matches(String pattern, String name) {
    return pattern.endsWith(ANY)
        ? name.startsWith(pattern.substring(0, pattern.length() - 1))
        : pattern.equals(name);
  }
}
