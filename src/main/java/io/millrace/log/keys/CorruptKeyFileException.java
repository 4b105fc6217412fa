package io.millrace.log.keys;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown when a file of a key index is missing or corrupt, or its disk fails. */
final class CorruptKeyFileException extends IOException {
  private static final long serialVersionUID = 1L;

  private final transient Path path;

  CorruptKeyFileException(Path path, IOException cause) {
    super("cannot read " + path + ": " + cause, cause);
    this.path = path;
  }

  Path path() {
    return path;
  }
}
