package io.millrace.server;

import io.vertx.core.json.JsonObject;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;

/**
 * A file of JSON lines and its numbered older ones, in a directory that only the owner of the
 * process can read. Nothing is synced.
 *
 * <p>Threading: one thread at a time; blocks.
 */
final class RotatingFile implements Closeable {
  private final Path directory;
  private final String name;
  private final long fileBytes;
  private final int files;
  private @Nullable OutputStream out;
  private long writtenBytes;

  RotatingFile(Path directory, String name, long fileBytes, int files) {
    this.directory = directory;
    this.name = name;
    this.fileBytes = fileBytes;
    this.files = files;
  }

  /** Appends a line. After a failure, close the file; the next line opens it again. */
  void write(JsonObject line) throws IOException {
    byte[] bytes = (line.encode() + "\n").getBytes(StandardCharsets.UTF_8);
    OutputStream to = out == null ? open() : out;
    if (writtenBytes > 0 && writtenBytes + bytes.length > fileBytes) {
      close();
      rotate();
      to = open();
    }
    to.write(bytes);
    writtenBytes += bytes.length;
  }

  private OutputStream open() throws IOException {
    makeDirectory();
    OutputStream to =
        new BufferedOutputStream(
            Files.newOutputStream(file(0), StandardOpenOption.CREATE, StandardOpenOption.APPEND));
    out = to;
    writtenBytes = Files.size(file(0));
    try (InputStream in = Files.newInputStream(file(0))) {
      in.skipNBytes(Math.max(0, writtenBytes - 1));
      if (writtenBytes > 0 && in.read() != '\n') {
        to.write('\n'); // A torn line must not take the next one with it.
        writtenBytes++;
      }
    }
    return to;
  }

  private void makeDirectory() throws IOException {
    if (Files.isDirectory(directory)) {
      return; // With the permissions that operators have given it.
    }
    Files.createDirectory(directory);
    PosixFileAttributeView permissions =
        Files.getFileAttributeView(directory, PosixFileAttributeView.class);
    if (permissions != null) {
      permissions.setPermissions(PosixFilePermissions.fromString("rwx------"));
    }
  }

  /** Gives each file the next number; the last one is overwritten. */
  private void rotate() throws IOException {
    for (int number = files - 1; number > 0; number--) {
      if (Files.exists(file(number - 1))) {
        Files.move(file(number - 1), file(number), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    if (files == 1) {
      Files.delete(file(0));
    }
  }

  /** The newest file has the number 0. */
  Path file(int number) {
    return directory.resolve(number == 0 ? name : name + "." + number);
  }

  void flush() throws IOException {
    if (out != null) {
      out.flush();
    }
  }

  @Override
  public void close() throws IOException {
    OutputStream last = out;
    out = null;
    if (last != null) {
      last.close();
    }
  }
}
