package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.SchemaPrefix;
import java.util.List;

/**
 * The registered schemas, as a serde asks for them when its own cache misses. No failure is
 * INVALID_RECORD, since applications skip records for that.
 *
 * <p>Threading: any.
 */
interface Schemas {
  /** One version of a subject. */
  record Version(int number, int id, ParsedSchema schema) {}

  /** The schema that a key or value names. */
  ParsedSchema named(String subject, SchemaPrefix prefix);

  /**
   * The latest version of a subject.
   *
   * @throws StreamException NOT_FOUND if it has none
   */
  Version latest(String subject);

  /** The versions that are not deleted, the latest first; none for an unknown subject. */
  List<Version> versions(String subject);
}
