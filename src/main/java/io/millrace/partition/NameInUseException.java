package io.millrace.partition;

import java.io.IOException;

/**
 * Thrown when a log is not opened yet, because that of a deleted topic of the same name is still
 * open. Until it is closed, it creates and deletes files under that name.
 */
public final class NameInUseException extends IOException {
  private static final long serialVersionUID = 1L;

  public NameInUseException(String message) {
    super(message);
  }
}
