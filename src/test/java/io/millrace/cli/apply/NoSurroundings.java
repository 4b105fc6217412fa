package io.millrace.cli.apply;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.Optional;

/** A machine without files and variables. */
final class NoSurroundings implements Surroundings {
  @Override
  public String file(String path) {
    throw new StreamException(ErrorCode.NOT_FOUND, "there is no file " + path);
  }

  @Override
  public Optional<String> variable(String name) {
    return Optional.empty();
  }

  @Override
  public Optional<String> passwordFileOf(String user) {
    return Optional.empty();
  }
}
