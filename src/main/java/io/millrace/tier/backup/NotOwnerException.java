package io.millrace.tier.backup;

import java.io.IOException;

/** Thrown if the store answers, and shows that this cluster may neither write nor delete there. */
public final class NotOwnerException extends IOException {
  private static final long serialVersionUID = 1L;

  NotOwnerException(String message) {
    super(message);
  }
}
