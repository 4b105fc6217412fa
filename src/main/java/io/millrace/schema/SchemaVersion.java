package io.millrace.schema;

import io.millrace.model.schema.SchemaContent;

/**
 * A version of a subject.
 *
 * @param deleted whether it is deleted, but not for good
 * @param others members of the record that this release does not know, as a JSON object; empty for
 *     none
 */
public record SchemaVersion(
    String subject, int version, int id, SchemaContent content, boolean deleted, String others)
    implements SchemaValue {
  public SchemaVersion(String subject, int version, int id, SchemaContent content) {
    this(subject, version, id, content, false, "");
  }

  SchemaVersion toDeleted() {
    return new SchemaVersion(subject, version, id, content, true, others);
  }

  SchemaVersion with(SchemaContent sameContent) {
    return new SchemaVersion(subject, version, id, sameContent, deleted, others);
  }
}
