package io.millrace.schema.format;

/**
 * Thrown for a value that would mean something else in another version of its subject. It is no
 * {@link java.io.IOException}, so that no fallback guesses the version.
 */
public final class AmbiguousValueException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String publicMessage;

  AmbiguousValueException(InvalidValueException refusal) {
    super(refusal.getMessage(), null, false, false);
    this.publicMessage = refusal.publicMessage();
  }

  /** The message for those who may not read the value. */
  public String publicMessage() {
    return publicMessage;
  }
}
