package io.millrace.model.schema;

import org.jspecify.annotations.Nullable;

/** A request to the schema coordinator; each is answered by one {@link SchemaReply}. */
public sealed interface SchemaRequest {
  /** The subject; empty for the whole registry, {@code :.context:} for a context. */
  String subject();

  /**
   * Registers a schema that a node has parsed and found compatible; answered with its id.
   *
   * @param id that it must get, in a subject that is in mode IMPORT; 0 for a new one
   * @param version that it must get; 0 for the next one
   */
  record Register(String subject, SchemaContent content, int id, int version, SchemaBasis basis)
      implements SchemaRequest {}

  /**
   * Deletes versions; answered with their numbers.
   *
   * @param version 0 for all
   * @param permanent whether versions that are deleted already are removed permanently
   */
  record Delete(String subject, int version, boolean permanent) implements SchemaRequest {}

  /**
   * Changes settings.
   *
   * @param config null to unset them
   */
  record SetConfig(String subject, @Nullable SubjectConfig config) implements SchemaRequest {}

  /**
   * Changes the mode.
   *
   * @param mode null to unset it
   * @param force whether there may be schemas already if the mode is IMPORT
   */
  record SetMode(String subject, @Nullable SchemaMode mode, boolean force)
      implements SchemaRequest {}

  /**
   * Changes one setting, and leaves those of {@link SetConfig} as they are.
   *
   * @param validates whether new schemas are held to today's rules, not only to those of stored
   *     ones
   */
  record SetValidation(String subject, boolean validates) implements SchemaRequest {}
}
