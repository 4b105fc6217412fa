package io.millrace.schema.format;

import io.millrace.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The schema that a key or value names: 0 and an id of 4 bytes, or 1 and a GUID of 16 bytes, in a
 * header of the record or else before the content.
 *
 * @param id 0 if there is a GUID
 * @param indexes what follows the id or GUID: message indexes, in Protobuf
 * @param content the same buffer as {@code indexes} unless a header names the schema
 */
public record SchemaPrefix(int id, @Nullable UUID guid, ByteBuffer indexes, ByteBuffer content) {
  /** The header that names the schema of the value. */
  public static final String VALUE_HEADER = "__value_schema_id";

  /** The header that names the schema of the key. */
  public static final String KEY_HEADER = "__key_schema_id";

  /** The size of a prefix with an id. */
  public static final int ID_BYTES = 1 + Integer.BYTES;

  private static final byte WITH_ID = 0;
  private static final byte WITH_GUID = 1;

  /**
   * The schema that a key or value names, empty if it names none. Of several headers with the name
   * the last one counts, as for Kafka's clients.
   */
  public static Optional<SchemaPrefix> of(
      boolean isKey, Iterable<RecordHeader> headers, ByteBuffer content) {
    String name = isKey ? KEY_HEADER : VALUE_HEADER;
    ByteBuffer last = null;
    for (RecordHeader header : headers) {
      last = header.key().equals(name) ? header.value() : last;
    }
    Optional<SchemaPrefix> found = last == null ? Optional.empty() : read(last, content);
    return found.isPresent() ? found : read(content, null);
  }

  /** Whether a key names a schema, in its first bytes or in a header. */
  public static boolean isOfKey(List<RecordHeader> headers, ByteBuffer key) {
    boolean mayBe = !headers.isEmpty() || (key.hasRemaining() && (key.get(0) & ~1) == 0);
    return mayBe && of(true, headers, key).isPresent();
  }

  /** Whether a key or value begins with this id, and no header names its schema. */
  public static boolean beginsWithId(
      boolean isKey, List<RecordHeader> headers, byte[] content, int id) {
    for (int at = 0; at < headers.size(); at++) {
      if (headers.get(at).key().equals(isKey ? KEY_HEADER : VALUE_HEADER)) {
        return false;
      }
    }
    return content.length >= ID_BYTES
        && content[0] == WITH_ID
        && ByteBuffer.wrap(content).getInt(1) == id;
  }

  private static Optional<SchemaPrefix> read(ByteBuffer source, @Nullable ByteBuffer value) {
    ByteBuffer in = source.slice();
    byte magic = in.hasRemaining() ? in.get() : -1;
    ByteBuffer content = value == null ? in : value.slice();
    if (magic == WITH_ID && in.remaining() >= Integer.BYTES) {
      return Optional.of(new SchemaPrefix(in.getInt(), null, in, content));
    }
    if (magic == WITH_GUID && in.remaining() >= 2 * Long.BYTES) {
      UUID guid = new UUID(in.getLong(), in.getLong());
      return Optional.of(new SchemaPrefix(0, guid, in, content));
    }
    return Optional.empty();
  }

  /** A value with the id of its schema before it. */
  public static byte[] write(int id, byte[] content) {
    return ByteBuffer.allocate(ID_BYTES + content.length)
        .put(WITH_ID)
        .putInt(id)
        .put(content)
        .array();
  }
}
