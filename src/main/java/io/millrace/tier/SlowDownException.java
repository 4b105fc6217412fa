package io.millrace.tier;

import java.io.IOException;

/** Thrown if the store asks for fewer requests. */
public final class SlowDownException extends IOException {
  private static final long serialVersionUID = 1L;

  public SlowDownException(String message) {
    super(message);
  }
}
