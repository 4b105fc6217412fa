package io.millrace.schema.format;

import com.fasterxml.jackson.core.JsonGenerator;
import io.millrace.avro.BoundedDecoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A reader of Avro values that follow each other without a length, as in the blocks of a data file.
 *
 * <p>Threading: immutable.
 */
public final class AvroValues {
  private final AvroForm form;

  private AvroValues(AvroForm form) {
    this.form = form;
  }

  /** A reader for a writer's schema. Its names and defaults are not checked, as in Avro's own. */
  public static AvroValues of(String schema) throws InvalidSchemaException {
    ParsedSchema parsed = SchemaFormat.AVRO.parse(new SchemaSource(schema, List.of(), true));
    return new AvroValues(((AvroSchema) parsed).form());
  }

  /**
   * Reads the value at the buffer's position, and moves that past it.
   *
   * @return its JSON form
   * @throws IOException if the bytes are not of the schema, or the JSON exceeds {@code maxBytes}
   */
  public ByteBuffer next(ByteBuffer values, int maxBytes) throws IOException {
    BoundedOutput json = new BoundedOutput(maxBytes);
    try (JsonGenerator out = JsonTree.writer(json)) {
      form.toJson(new BoundedDecoder(values), out);
    }
    return json.toBuffer();
  }
}
