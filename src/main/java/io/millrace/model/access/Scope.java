package io.millrace.model.access;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The scope of a ticket: what its owner may do at most, whatever the rights of the user who has
 * issued it: operations on topics. Every operation on all records of all topics is everything that
 * the user may do.
 *
 * @param topics names, or prefixes that end with {@code *}
 * @param keyPrefixes what the keys of the records begin with that the owner may read; empty for all
 *     records
 */
public record Scope(Set<String> topics, Set<Operation> operations, Set<String> keyPrefixes) {
  private static final String ANY = "*";

  public Scope {
    topics = Set.copyOf(topics);
    operations = Set.copyOf(operations);
    keyPrefixes = Set.copyOf(keyPrefixes);
  }

  boolean includesKey(@Nullable ByteBuffer key) {
    return key != null
        && keyPrefixes.stream()
            .map(prefix -> ByteBuffer.wrap(prefix.getBytes(StandardCharsets.UTF_8)))
            .anyMatch(
                prefix ->
                    prefix.remaining() <= key.remaining()
                        && key.slice(key.position(), prefix.remaining()).equals(prefix));
  }

  boolean includes(Operation operation, ResourceType type, String name) {
    if (topics.contains(ANY) && operations.contains(Operation.ALL) && keyPrefixes.isEmpty()) {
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
