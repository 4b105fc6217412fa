package io.millrace.endpoint.session.search;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.group.OpaqueBytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The text form of a {@link RowPosition} in one topic, which is URL-safe Base64 of these bytes:
 *
 * <pre>
 * version (1) | partition (4) | size (2) | key | kind of after (1) | [size (2) | after] | CRC-32C (4)
 * </pre>
 *
 * <p>The checksum also covers the topic's id. A page can end at a key that a ticket's condition
 * hides. The cursors of such a ticket are therefore padded and encrypted with AES-GCM, under a key
 * that is derived from the cluster's ticket key. Their nonce is a keyed hash of the content.
 */
final class RowCursors {
  private static final byte VERSION = 1;
  private static final byte NO_AFTER = 0;
  private static final byte AFTER_KEY = 1;
  private static final byte AFTER_OTHER = 2;
  private static final int FIXED_BYTES = 14;
  private static final int PADDING_BYTES = 256;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final String HASH = "HmacSHA256";

  private final TopicId topic;
  private final List<ClusterKey> secrets;

  /**
   * @param secrets the first one encrypts, and any decrypts; none for cursors in the clear
   */
  RowCursors(TopicId topic, List<ClusterKey> secrets) {
    this.topic = topic;
    this.secrets = secrets;
  }

  String toText(RowPosition position) {
    OpaqueBytes key = position.key();
    Optional<OpaqueBytes> other = position.after().filter(after -> !after.equals(key));
    ByteBuffer out =
        ByteBuffer.allocate(FIXED_BYTES + key.size() + other.map(OpaqueBytes::size).orElse(0));
    out.put(VERSION).putInt(position.partition()).putShort((short) key.size()).put(key.array());
    out.put(other.isPresent() ? AFTER_OTHER : position.after().isPresent() ? AFTER_KEY : NO_AFTER);
    other.ifPresent(after -> out.putShort((short) after.size()).put(after.array()));
    out.putInt(checksum(out));
    byte[] bytes = Arrays.copyOf(out.array(), out.position());
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(secrets.isEmpty() ? bytes : encrypt(bytes));
  }

  /**
   * @throws StreamException INVALID_RESUME_TOKEN
   */
  RowPosition parse(String text) {
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(text);
      ByteBuffer in = ByteBuffer.wrap(secrets.isEmpty() ? bytes : decrypt(bytes));
      byte version = in.get();
      int partition = in.getInt();
      OpaqueBytes key = readKey(in);
      Optional<OpaqueBytes> after =
          switch (in.get()) {
            case AFTER_KEY -> Optional.of(key);
            case AFTER_OTHER -> Optional.of(readKey(in));
            default -> Optional.empty();
          };
      if (checksum(in) != in.getInt() || version != VERSION) {
        throw new IllegalArgumentException("wrong checksum or version");
      }
      return new RowPosition(key, partition, after);
    } catch (IllegalArgumentException | BufferUnderflowException e) {
      throw new StreamException(
          ErrorCode.INVALID_RESUME_TOKEN,
          "the cursor is incomplete, or is from another topic or ticket; pass a page's next unchanged, or begin without a cursor",
          e);
    }
  }

  private static OpaqueBytes readKey(ByteBuffer in) {
    byte[] key = new byte[Short.toUnsignedInt(in.getShort())];
    in.get(key);
    return OpaqueBytes.of(key);
  }

  /** The checksum of the bytes before a buffer's position. */
  private int checksum(ByteBuffer buffer) {
    CRC32C crc = new CRC32C();
    crc.update(topic.toString().getBytes(StandardCharsets.UTF_8));
    crc.update(buffer.slice(0, buffer.position()));
    return (int) crc.getValue();
  }

  private byte[] encrypt(byte[] bytes) {
    byte[] padded = Arrays.copyOf(bytes, (bytes.length / PADDING_BYTES + 1) * PADDING_BYTES);
    try {
      byte[] nonce = Arrays.copyOf(hash(secrets.get(0), "row cursor nonce", padded), NONCE_BYTES);
      byte[] sealed = cipher(Cipher.ENCRYPT_MODE, secrets.get(0), nonce).doFinal(padded);
      return ByteBuffer.allocate(NONCE_BYTES + sealed.length).put(nonce).put(sealed).array();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES-GCM", e);
    }
  }

  private byte[] decrypt(byte[] bytes) {
    if (bytes.length < NONCE_BYTES + TAG_BYTES) {
      throw new IllegalArgumentException("too short");
    }
    AEADBadTagException refusal = null;
    for (ClusterKey secret : secrets) {
      try {
        return cipher(Cipher.DECRYPT_MODE, secret, Arrays.copyOf(bytes, NONCE_BYTES))
            .doFinal(bytes, NONCE_BYTES, bytes.length - NONCE_BYTES);
      } catch (AEADBadTagException e) {
        refusal = e;
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("every JDK has AES-GCM", e);
      }
    }
    throw new IllegalArgumentException("no ticket key decrypts it", refusal);
  }

  private static Cipher cipher(int mode, ClusterKey secret, byte[] nonce)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        new SecretKeySpec(hash(secret, "row cursor key", new byte[0]), "AES"),
        new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    return cipher;
  }

  /** No ticket or producer token, which the same secret signs, begins with such a purpose. */
  private static byte[] hash(ClusterKey secret, String purpose, byte[] content)
      throws GeneralSecurityException {
    Mac mac = Mac.getInstance(HASH);
    mac.init(new SecretKeySpec(secret.value().array(), HASH));
    mac.update((purpose + "\0").getBytes(StandardCharsets.UTF_8));
    return mac.doFinal(content);
  }
}
