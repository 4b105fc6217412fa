package io.millrace.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** The deletion of directories. */
final class Directories {
  private Directories() {}

  /** Deletes a directory, if it exists, with all that is in it; follows no link. */
  static void delete(Path directory) throws IOException {
    if (Files.notExists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        deleteFile(file);
      }
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Windows deletes no file that is read-only, as a class archive is. */
  private static void deleteFile(Path file) throws IOException {
    try {
      Files.deleteIfExists(file);
    } catch (AccessDeniedException e) {
      if (Files.isSymbolicLink(file) || !file.toFile().setWritable(true)) {
        throw e;
      }
      Files.deleteIfExists(file);
    }
  }
}
