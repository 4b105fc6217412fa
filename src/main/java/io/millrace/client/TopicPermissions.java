package io.millrace.client;

import io.millrace.model.access.Operation;
import io.millrace.protocol.stream.message.TicketPermission;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The operations and restrictions of a {@link TicketRequest} for one topic. It is immutable, so
 * each method returns a copy. The broker refuses an empty restriction.
 */
public final class TopicPermissions {
  private final TicketPermission entry;

  private TopicPermissions(TicketPermission entry) {
    this.entry = entry;
  }

  /**
   * Operations on all records.
   *
   * @param topic a name, or a prefix that ends with {@code *}
   * @param operations of READ, WRITE, CANCEL, DESCRIBE, DESCRIBE_CONFIGS and ALL, which means those
   *     five
   */
  public static TopicPermissions of(String topic, Operation... operations) {
    List<String> names =
        Stream.of(operations)
            .map(each -> each.name().toLowerCase(Locale.ROOT).replace('_', '-'))
            .toList();
    return new TopicPermissions(
        new TicketPermission(
            Objects.requireNonNull(topic, "topic"), names, null, null, null, null));
  }

  /**
   * Restricts reads to the keys that begin with one of these. Writes are restricted to them too,
   * except with {@link #writeKeyPrefixes} or {@link #writeAllKeys}.
   */
  public TopicPermissions keyPrefixes(List<String> prefixes) {
    return with(
        List.copyOf(prefixes), entry.getWhere(), entry.getSelect(), entry.getWriteKeyPrefixes());
  }

  /** Restricts reads to the records that meet a condition. */
  public TopicPermissions where(String condition) {
    Objects.requireNonNull(condition, "condition");
    return with(entry.getKeyPrefixes(), condition, entry.getSelect(), entry.getWriteKeyPrefixes());
  }

  /** Restricts reads to these fields of each value. */
  public TopicPermissions select(String paths) {
    Objects.requireNonNull(paths, "paths");
    return with(entry.getKeyPrefixes(), entry.getWhere(), paths, entry.getWriteKeyPrefixes());
  }

  /** Restricts writes and deletions to the keys that begin with one of these. */
  public TopicPermissions writeKeyPrefixes(List<String> prefixes) {
    return with(entry.getKeyPrefixes(), entry.getWhere(), entry.getSelect(), List.copyOf(prefixes));
  }

  /** Allows writing and deleting every key, also those of records that the holder cannot read. */
  public TopicPermissions writeAllKeys() {
    List<String> operations =
        Stream.concat(entry.getOperations().stream(), Stream.of("write-all-keys")).toList();
    return new TopicPermissions(
        new TicketPermission(
            entry.getTopic(),
            operations,
            entry.getKeyPrefixes(),
            entry.getWhere(),
            entry.getSelect(),
            entry.getWriteKeyPrefixes()));
  }

  private TopicPermissions with(
      @Nullable List<String> keyPrefixes,
      @Nullable String where,
      @Nullable String select,
      @Nullable List<String> writeKeyPrefixes) {
    return new TopicPermissions(
        new TicketPermission(
            entry.getTopic(), entry.getOperations(), keyPrefixes, where, select, writeKeyPrefixes));
  }

  TicketPermission entry() {
    return entry;
  }
}
