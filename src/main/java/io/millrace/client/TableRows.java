package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.schema.format.SchemaPrefix;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a {@link LiveTable}, by partition and stored key. A key that is a string with an Avro
 * or JSON schema can also be found by that string.
 *
 * <p>Threading: one thread changes it at a time; any may read.
 */
final class TableRows {
  private record RowId(int partition, ByteBuffer key) {}

  private final Map<RowId, ConsumerRecord> rows = new ConcurrentHashMap<>();
  private final Set<Integer> partitions = ConcurrentHashMap.newKeySet();

  /** The rows whose key is a string with a schema. Each version of that gives other bytes. */
  private final Map<String, List<RowId>> byString = new ConcurrentHashMap<>();

  /** The rows whose key has a schema and is no string. Others of that schema can look like one. */
  private final Set<RowId> otherSchemaRows = ConcurrentHashMap.newKeySet();

  /** True once a key had no schema. */
  private volatile boolean hasPlainKeys;

  /** Applies a record with a key, and returns whether that has changed anything. */
  boolean apply(ConsumerRecord row) {
    RowId id = new RowId(row.partition(), Objects.requireNonNull(row.key()));
    if (row.value() == null) {
      return remove(id);
    }
    partitions.add(row.partition());
    if (rows.put(id, row) == null) {
      String string = stringOf(row);
      if (string != null) {
        byString.merge(
            string,
            List.of(id),
            (known, added) -> Stream.concat(known.stream(), added.stream()).toList());
      } else if (SchemaPrefix.isOfKey(row.headers(), id.key())) {
        otherSchemaRows.add(id);
      } else {
        hasPlainKeys = true;
      }
    }
    return true;
  }

  private boolean remove(RowId id) {
    ConsumerRecord row = rows.remove(id);
    otherSchemaRows.remove(id);
    String string = row == null ? null : stringOf(row);
    if (string != null) {
      byString.computeIfPresent(
          string,
          (same, known) -> {
            List<RowId> left = known.stream().filter(each -> !each.equals(id)).toList();
            return left.isEmpty() ? null : left;
          });
    }
    return row != null;
  }

  /** Removes the rows whose key, as a list of keys names it, fails the test. */
  void retain(Predicate<@Nullable String> isWanted) {
    rows.forEach(
        (id, row) -> {
          String string = stringOf(row);
          if (!isWanted.test(string == null ? row.keyText() : string)) {
            remove(id);
          }
        });
  }

  Collection<ConsumerRecord> all() {
    return rows.values();
  }

  /** See {@link LiveTable#get(byte[])}. */
  Optional<ConsumerRecord> get(byte[] key) {
    return only(idsOf(ByteBuffer.wrap(key)));
  }

  /** See {@link LiveTable#get(String)}. */
  Optional<ConsumerRecord> get(String key) {
    Optional<ConsumerRecord> row =
        only(
            Stream.concat(
                idsOf(StandardCharsets.UTF_8.encode(key)),
                byString.getOrDefault(key, List.of()).stream()));
    if (row.isEmpty() && !otherSchemaRows.isEmpty() && !hasPlainKeys) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the table's keys have a schema that is not a string; give get the bytes of your key's serde");
    }
    return row;
  }

  private Stream<RowId> idsOf(ByteBuffer key) {
    return partitions.stream().map(partition -> new RowId(partition, key));
  }

  /** The newest of a key's rows. Offsets tell that only within a partition. */
  private Optional<ConsumerRecord> only(Stream<RowId> ids) {
    List<ConsumerRecord> found = ids.map(rows::get).filter(Objects::nonNull).toList();
    if (found.stream().anyMatch(row -> row.partition() != found.getFirst().partition())) {
      throw new StreamException(
          ErrorCode.KEY_IN_SEVERAL_PARTITIONS,
          "the key is in the partitions %s of '%s', since its writers chose them differently; rows() has each"
              .formatted(
                  found.stream().map(ConsumerRecord::partition).distinct().sorted().toList(),
                  found.getFirst().topic()));
    }
    return found.stream().max(Comparator.comparingLong(ConsumerRecord::offset));
  }

  /**
   * The string in a key that names a schema; null for any other key. A table has no registry, so
   * the content must be exactly one string of Avro or JSON.
   */
  private static @Nullable String stringOf(ConsumerRecord row) {
    ByteBuffer key = Objects.requireNonNull(row.key());
    if (!SchemaPrefix.isOfKey(row.headers(), key)) {
      return null;
    }
    ByteBuffer content = SchemaPrefix.of(true, row.headers(), key).orElseThrow().content();
    String avro = avroString(content.duplicate());
    return avro != null ? avro : jsonString(content.duplicate());
  }

  private static @Nullable String avroString(ByteBuffer content) {
    long zigzag = 0;
    for (int shift = 0; shift < Integer.SIZE && content.hasRemaining(); shift += 7) {
      byte part = content.get();
      zigzag |= (part & 0x7fL) << shift;
      if (part >= 0) {
        return zigzag == 2L * content.remaining()
            ? StandardCharsets.UTF_8.decode(content).toString()
            : null;
      }
    }
    return null;
  }

  private static @Nullable String jsonString(ByteBuffer content) {
    String json = StandardCharsets.UTF_8.decode(content).toString();
    try {
      return json.startsWith("\"") && Json.decodeValue(json) instanceof String text ? text : null;
    } catch (DecodeException notJson) {
      return null;
    }
  }
}
