package io.millrace.schema.format;

import java.util.List;

/**
 * The text of a schema and of all schemas that it refers to, directly or not.
 *
 * @param references each after those that it refers to itself
 * @param stored whether another release or registry has accepted the schema already; a new one is
 *     held to the rules of today
 */
public record SchemaSource(String text, List<Reference> references, boolean stored) {

  /**
   * A schema that others refer to.
   *
   * @param name how they do: the full name of an Avro type, the URI of a JSON Schema, the path of a
   *     Protobuf import
   */
  public record Reference(String name, String text) {
    public Reference {
      text = withoutMark(text);
    }
  }

  public SchemaSource {
    text = withoutMark(text);
    references = List.copyOf(references);
  }

  /**
   * A schema as Avro prints it, without the property that its compiler adds to strings and maps.
   */
  public static String withoutJavaHints(String printed) {
    return printed.replace(",\"avro.java.string\":\"String\"", "");
  }

  /** Editors on Windows begin a text with a byte-order mark. */
  private static String withoutMark(String text) {
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }
}
