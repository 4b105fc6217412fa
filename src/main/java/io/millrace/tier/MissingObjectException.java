package io.millrace.tier;

import java.io.IOException;

/** Thrown if the store works, and has no object of a name. */
public final class MissingObjectException extends IOException {
  private static final long serialVersionUID = 1L;

  public MissingObjectException(String name) {
    super("the object " + name + " is missing from the store");
  }
}
