package io.millrace.model.schema;

/**
 * A reference of a schema to another.
 *
 * @param name the name by which the schema refers to it
 * @param subject of the other schema; in the context of this one unless it names another
 * @param version of the subject
 */
public record SchemaReference(String name, String subject, int version) {
  /** The error for a schema whose reference leads to nothing. */
  public String whyMissing() {
    return "the schema refers to version %s of subject '%s', which does not exist"
        .formatted(version, subject);
  }
}
