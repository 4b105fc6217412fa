package io.millrace.cli.setup;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;

/** The reading and writing of a setup's files. A running node never sees half of one. */
final class SetupFiles {
  static final boolean HAS_PERMISSIONS =
      FileSystems.getDefault().supportedFileAttributeViews().contains("posix");

  private static final int SECRET_BITS = 130;
  private static final SecureRandom RANDOM = new SecureRandom();

  private SetupFiles() {}

  /** A random password of letters and digits, which no file format has to escape. */
  static String newPassword() {
    return new BigInteger(SECRET_BITS, RANDOM).toString(Character.MAX_RADIX);
  }

  /** A way of {@link io.millrace.model.system.UserText} to read a file. */
  @FunctionalInterface
  interface Reader {
    String read(Path file) throws IOException;
  }

  /**
   * Reads a file.
   *
   * @throws StreamException INVALID_CONFIG with its name if it is no text
   */
  static String read(Path file, Reader reader) throws IOException {
    try {
      return reader.read(file);
    } catch (FileSystemException e) {
      throw e;
    } catch (IOException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, file + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** True if every user of this machine may read the file, as after a checkout from git. */
  static boolean isPublic(Path file) throws IOException {
    return HAS_PERMISSIONS
        && Files.exists(file)
        && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
  }

  /** Creates a folder that only its owner can open, unless it exists. */
  static Path privateFolder(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      permit(Files.createDirectories(folder), "rwx------");
    }
    return folder;
  }

  static void writeSecret(Path file, String text) throws IOException {
    write(file, text, "rw-------");
  }

  static void writePublic(Path file, String text) throws IOException {
    write(file, text, "rw-r--r--");
  }

  private static void write(Path file, String text, String permissions) throws IOException {
    // Only its owner can read a temporary file.
    Path fresh = Files.createTempFile(file.toAbsolutePath().getParent(), ".", ".tmp");
    try {
      Files.writeString(fresh, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      permit(fresh, permissions);
      // A node that runs as another user must be able to read a renewed key.
      if (HAS_PERMISSIONS && Files.exists(file)) {
        Files.setOwner(fresh, Files.getOwner(file));
      }
      Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      discard(fresh);
    }
  }

  static void discard(Path temporary) throws IOException {
    Files.deleteIfExists(temporary);
  }

  private static void permit(Path path, String permissions) throws IOException {
    if (HAS_PERMISSIONS) {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    }
  }
}
