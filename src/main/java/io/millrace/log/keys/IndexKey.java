package io.millrace.log.keys;

import io.millrace.model.KeyPage;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** A key as the indexes of one node know it; see {@link NodeKeyIndexes#keyOf}. Immutable. */
public final class IndexKey {
  private static final int HASH_BYTES = 32;

  private final ByteBuffer bytes;
  private final byte[] stored;
  private final long first;
  private final long second;

  IndexKey(ByteBuffer key, KeyDigest digest) {
    digest.of(key.duplicate());
    this.bytes = key;
    ByteBuffer form = storedForm(key);
    this.stored = new byte[form.remaining()];
    form.get(form.position(), stored);
    this.first = digest.first();
    this.second = digest.second();
  }

  /** The key itself, or the beginning of a long one and its SHA-256, so that pages stay small. */
  static ByteBuffer storedForm(ByteBuffer key) {
    if (key.remaining() <= KeyPage.MAX_EXACT_KEY_BYTES) {
      return key;
    }
    try {
      MessageDigest hash = MessageDigest.getInstance("SHA-256");
      hash.update(key.duplicate());
      return ByteBuffer.allocate(KeyPage.MAX_EXACT_KEY_BYTES + HASH_BYTES)
          .put(key.slice(key.position(), KeyPage.MAX_EXACT_KEY_BYTES))
          .put(hash.digest())
          .flip();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /** The key as it was given. */
  public ByteBuffer bytes() {
    return bytes.duplicate();
  }

  byte[] stored() {
    return stored;
  }

  /** The first half of its digest. */
  public long first() {
    return first;
  }

  public long second() {
    return second;
  }
}
