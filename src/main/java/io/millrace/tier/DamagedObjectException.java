package io.millrace.tier;

import java.io.IOException;

/** Thrown for an object whose bytes are not those that were uploaded, or are archived. */
public final class DamagedObjectException extends IOException {
  private static final long serialVersionUID = 1L;

  DamagedObjectException(String name, String what) {
    this("the object " + name + " is corrupt: " + what);
  }

  private DamagedObjectException(String sentence) {
    super(sentence);
  }

  public static DamagedObjectException archived(String name) {
    return new DamagedObjectException(
        "the object " + name + " is in an archive class, from which it cannot be read");
  }

  /** Whether asking the store again cannot help: the object is damaged or missing. */
  public static boolean isLasting(IOException failure) {
    return failure instanceof DamagedObjectException || failure instanceof MissingObjectException;
  }
}
