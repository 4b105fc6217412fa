package io.millrace.schema;

/** Thrown where a schema or a value needs more than is left of {@code schema.memory.bytes}. */
public final class SchemaMemoryException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean isRetriable;

  SchemaMemoryException(String message, boolean isRetriable) {
    super(message, null, false, false);
    this.isRetriable = isRetriable;
  }

  /** Whether it fits once other work has ended. */
  public boolean isRetriable() {
    return isRetriable;
  }
}
