package io.millrace.schema.format;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The JSON form of a writer's values for readers of another schema version. Fields that only the
 * reader has get their defaults, and renamed fields appear under both names. No written field is
 * dropped or converted, so classes of both versions find theirs.
 *
 * <p>Threading: immutable.
 */
@FunctionalInterface
public interface Resolution {
  /** As {@link ParsedSchema#toJsonWithDefaults}. */
  JsonValue toJson(ByteBuffer indexes, ByteBuffer value, int maxBytes) throws IOException;
}
