package io.millrace.server;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.ScramVerifier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hash of the password that {@code security.admin.password.file} had at this node's last start.
 * A missing or corrupt hash shows no change, so a new disk brings no old password back.
 *
 * <pre>
 *   salt (16 bytes) | stored key of SCRAM-SHA-256 (32 bytes) | CRC-32C of both (4 bytes)
 * </pre>
 */
final class LastAdminPassword {
  static final String NAME = "admin.hash";

  private static final Logger LOG = LoggerFactory.getLogger(LastAdminPassword.class);
  private static final int SALT_BYTES = 16;
  private static final int CHECKED_BYTES = SALT_BYTES + 32;
  private static final int FILE_BYTES = CHECKED_BYTES + Integer.BYTES;
  private static final int ITERATIONS = 4_096;

  private final Disk disk;
  private final Path file;
  private final Optional<byte[]> stored;

  LastAdminPassword(Disk disk, Path dataDirectory) {
    this.disk = disk;
    this.file = dataDirectory.resolve(NAME);
    this.stored = read(disk, file);
  }

  private static Optional<byte[]> read(Disk disk, Path file) {
    try {
      byte[] bytes = AtomicFile.read(disk, file, FILE_BYTES);
      if (bytes.length != FILE_BYTES
          || ByteBuffer.wrap(bytes).getInt(CHECKED_BYTES) != checksum(bytes)) {
        throw new IOException("it is corrupt");
      }
      return Optional.of(bytes);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      LOG.warn(
          "cannot read {}, so the password file of admin counts as unchanged: {}",
          file,
          e.getMessage());
      return Optional.empty();
    }
  }

  /** Whether the last start is known to have had another password. */
  boolean differsFrom(String password) {
    return stored
        .filter(last -> !Arrays.equals(last, content(Arrays.copyOf(last, SALT_BYTES), password)))
        .isPresent();
  }

  /** Notes the password of this start. */
  void keep(String password) throws IOException {
    if (stored.isEmpty() || differsFrom(password)) {
      byte[] salt = new byte[SALT_BYTES];
      new SecureRandom().nextBytes(salt);
      AtomicFile.replace(disk, file, content(salt, password));
    }
  }

  private static byte[] content(byte[] salt, String password) {
    ScramVerifier hash = ScramVerifier.of(ScramMechanism.SCRAM_SHA_256, password, salt, ITERATIONS);
    ByteBuffer content = ByteBuffer.allocate(FILE_BYTES).put(salt).put(hash.storedKey().array());
    return content.putInt(checksum(content.array())).array();
  }

  private static int checksum(byte[] content) {
    CRC32C crc = new CRC32C();
    crc.update(content, 0, CHECKED_BYTES);
    return (int) crc.getValue();
  }
}
