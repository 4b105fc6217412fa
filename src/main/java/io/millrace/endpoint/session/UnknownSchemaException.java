package io.millrace.endpoint.session;

/**
 * Thrown where a filter meets a schema that this node does not know. It may be on its way, so the
 * record is looked at again after {@link RecordSchemas#readToEnd}.
 */
public final class UnknownSchemaException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UnknownSchemaException() {
    super("a schema is unknown", null, false, false);
  }
}
