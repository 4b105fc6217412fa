package io.millrace.log.history;

import io.millrace.record.Erasure;
import io.millrace.record.RecordReader;
import io.millrace.schema.format.SchemaPrefix;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The byte strings under which an index lists batches. The first byte of a term is its kind. A
 * key's term continues with the first {@value #MAX_KEY_BYTES} bytes of the key.
 */
final class Terms {
  /** A batch whose keys are not listed, so that every read has to look at it. */
  static final byte UNLISTED = 0;

  /** A batch with a key that names a schema. */
  static final byte ENCODED = 1;

  static final byte KEY = 2;
  static final int MAX_KEY_BYTES = 128;
  static final int MAX_BYTES = 1 + MAX_KEY_BYTES;

  private Terms() {}

  static byte[] of(byte[] key) {
    byte[] term = new byte[1 + Math.min(key.length, MAX_KEY_BYTES)];
    term[0] = KEY;
    System.arraycopy(key, 0, term, 1, term.length - 1);
    return term;
  }

  /** The exclusive upper bound of this term, or of all that begin with it. */
  static byte[] above(byte[] term, boolean isPrefix) {
    byte[] bound = Arrays.copyOf(term, 1 + (isPrefix ? MAX_BYTES : term.length));
    Arrays.fill(bound, term.length, bound.length, (byte) (isPrefix ? 0xff : 0));
    return bound;
  }

  /** Whether a record's key names a schema, in its first bytes or in a header. */
  static boolean isEncoded(RecordReader record, ByteBuffer key) {
    Erasure erasure = Erasure.of(record);
    if (erasure != null && erasure.lacksKeySchema(record)) {
      return true;
    }
    return SchemaPrefix.isOfKey(record.headers(), key);
  }
}
