package io.millrace.schema;

import io.millrace.model.group.OpaqueBytes;
import java.util.ArrayList;
import java.util.List;

/**
 * The keys of records that other registries have written in forms of their own, immutable.
 * Compaction keeps the last record of each form, so what is removed under one form only comes back.
 *
 * @param byKey the forms that have a value, by what they are about
 * @param bySequence the key that came first with each of Redpanda's sequence numbers
 */
record ForeignKeys(TextMap<List<OpaqueBytes>> byKey, TextMap<OpaqueBytes> bySequence) {
  static final ForeignKeys NONE =
      new ForeignKeys(
          TextMap.empty(forms -> forms.stream().mapToLong(ForeignKeys::sizeOf).sum()),
          TextMap.empty(ForeignKeys::sizeOf));

  private static long sizeOf(OpaqueBytes key) {
    return 64L + key.size();
  }

  long sizeBytes() {
    return byKey.sizeBytes() + bySequence.sizeBytes();
  }

  List<OpaqueBytes> of(SchemaKey key) {
    return byKey.get(key.toString()).orElse(List.of());
  }

  /** Whether the record counts: several nodes of Redpanda may have written one sequence number. */
  boolean allow(SchemaRecord record) {
    return !record.hasSequence()
        || bySequence
            .get(Long.toString(record.sequence()))
            .filter(first -> !first.equals(record.foreignKey()))
            .isEmpty();
  }

  ForeignKeys with(SchemaRecord record) {
    if (record.foreignKey().size() == 0) {
      return this;
    }
    List<OpaqueBytes> forms = new ArrayList<>(of(record.key()));
    forms.remove(record.foreignKey());
    if (record.value() != null) {
      forms.add(record.foreignKey());
    }
    boolean isFirst = record.hasSequence() && allow(record);
    return new ForeignKeys(
        byKey.with(record.key().toString(), forms.isEmpty() ? null : List.copyOf(forms)),
        isFirst
            ? bySequence.with(Long.toString(record.sequence()), record.foreignKey())
            : bySequence);
  }
}
