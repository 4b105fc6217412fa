package io.millrace.endpoint.session.write;

import io.millrace.model.StreamException;
import io.millrace.schema.format.SchemaPrefix;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The bytes under which one key may be stored. Without the id of a schema, the same bytes can be
 * two keys: Avro encodes 25 as the text {@code 2}. A record is tagged if it has the header {@link
 * SchemaPrefix#KEY_HEADER}, which tells them apart.
 *
 * @param usable the forms that a write may take, first that of a new key; none if there is no key
 * @param texts those of them that are another key in a tagged record
 * @param bare the key's other bytes in a tagged record
 * @param isSpelled whether the key is a JSON object or array that is stored as text
 * @param refusal why the key can be written only if it is stored; null if it may be new
 */
record KeyForms(
    List<ByteBuffer> usable,
    List<ByteBuffer> texts,
    List<ByteBuffer> bare,
    boolean isSpelled,
    @Nullable StreamException refusal) {
  static final KeyForms NONE = new KeyForms(List.of(), List.of(), List.of(), false, null);

  /** The one form of a key that stays as it is. */
  static KeyForms only(ByteBuffer key) {
    return new KeyForms(List.of(key), List.of(), List.of(), false, null);
  }

  /** Whether a record that is stored under one of the forms has this key. */
  boolean matches(ByteBuffer form, boolean isTagged) {
    return isTagged ? !texts.contains(form) : usable.contains(form);
  }
}
