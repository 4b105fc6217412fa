package io.millrace.endpoint.session.write;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Identity;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.record.MessageStamp;
import io.millrace.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message id with its owner, as 192 bits of their SHA-256. The digests are stored in logs and
 * compared across releases, so their computation never changes.
 *
 * @param salt the part that is not stored. Without the id, a reader cannot test guesses against the
 *     digest of the content
 */
record MessageId(long high, long low, long salt) {
  private static final int MAX_LENGTH = 255;

  /**
   * The owner is the user; with a ticket, its issuer and subject.
   *
   * @throws StreamException INVALID_REQUEST if the id is empty or too long
   */
  static MessageId of(Identity owner, String id) {
    if (id.isEmpty() || id.length() > MAX_LENGTH) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the message id has %s characters, expected 1 to %s; nothing was written"
              .formatted(id.length(), MAX_LENGTH));
    }
    MessageDigest digest = newDigest();
    add(digest, utf8(owner.principal().name()));
    add(digest, owner.scope() == null ? null : utf8(owner.holder().subject()));
    add(digest, utf8(id));
    ByteBuffer bits = ByteBuffer.wrap(digest.digest());
    return new MessageId(bits.getLong(), bits.getLong(), bits.getLong());
  }

  /** The partition for the message's records without a key. */
  int partition(int partitions) {
    return Math.floorMod(high, partitions);
  }

  /**
   * The digest of the keys and values. Timestamps and headers are left out, since a retry may come
   * with another time or trace.
   */
  long contentOf(List<PlainRecord> records) {
    MessageDigest digest = newDigest();
    digest.update(ByteBuffer.allocate(Long.BYTES).putLong(salt).array());
    for (PlainRecord record : records) {
      add(digest, record.getKey());
      add(digest, record.getValue());
    }
    return ByteBuffer.wrap(digest.digest()).getLong();
  }

  /**
   * The stamp of so many records from an index on. Records that need several batches have an id for
   * each, so that a retry completes them.
   */
  RecordHeader stamp(long content, int index, int count) {
    return MessageStamp.header(high, low + index, content + count);
  }

  private static void add(MessageDigest digest, @Nullable ByteBuffer bytes) {
    int size = bytes == null ? -1 : bytes.remaining();
    digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(size).array());
    if (bytes != null) {
      digest.update(bytes.duplicate());
    }
  }

  private static ByteBuffer utf8(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
