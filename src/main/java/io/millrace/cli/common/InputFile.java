package io.millrace.cli.common;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A file that a command reads, or standard input.
 *
 * @param path null for standard input
 */
public record InputFile(String name, @Nullable Path path) {
  public static final InputFile STANDARD = new InputFile("standard input", null);

  /**
   * The file of this name; standard input for {@code -}.
   *
   * @throws StreamException NOT_FOUND if there is none
   */
  public static InputFile of(String name) {
    if (name.equals("-")) {
      return STANDARD;
    }
    try {
      Path path = Path.of(name);
      if (Files.isRegularFile(path)) {
        return new InputFile(path.getFileName().toString(), path);
      }
      throw new StreamException(
          ErrorCode.NOT_FOUND,
          Files.isDirectory(path) ? name + " is a folder, not a file" : "there is no file " + name);
    } catch (InvalidPathException e) {
      throw new StreamException(
          ErrorCode.NOT_FOUND,
          "the file's name has characters that this terminal's language settings do not know; set"
              + " LC_ALL=C.UTF-8, or give the file as standard input: millrace ... < FILE",
          e);
    }
  }

  public InputStream open() throws IOException {
    return path == null ? System.in : Files.newInputStream(path);
  }

  /** Size in bytes; 0 for standard input, whose size is unknown. */
  public long size() throws IOException {
    return path == null ? 0 : Files.size(path);
  }
}
