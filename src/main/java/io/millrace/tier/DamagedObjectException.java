package io.millrace.tier;

import java.io.IOException;

/** Thrown for an object whose bytes are not those that were uploaded. */
public final class DamagedObjectException extends IOException {
  private static final long serialVersionUID = 1L;

  DamagedObjectException(String name, String what) {
    super("the object " + name + " is damaged: " + what);
  }

  /** Whether asking the store again cannot help: the object is damaged or missing. */
  public static boolean isLasting(IOException failure) {
    return failure instanceof DamagedObjectException || failure instanceof MissingObjectException;
  }
}
