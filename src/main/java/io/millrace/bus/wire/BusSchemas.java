package io.millrace.bus.wire;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.apache.avro.Schema;

/**
 * The Avro schemas of messages between nodes. The build generates them from {@code
 * src/main/avro/bus} into the resource folder {@code bus-schemas/}. Each has the name of its
 * record, and is parsed at its first use. No classes are generated from them, because {@link
 * ShapeFactory} fills the bus's own records.
 *
 * <p>Threading: any thread.
 */
final class BusSchemas {
  private static final Map<String, Schema> PARSED = new HashMap<>();

  private BusSchemas() {}

  /**
   * The schema of a record.
   *
   * @param name without its namespace
   * @throws IllegalStateException if there is none of that name
   */
  static synchronized Schema named(String name) {
    Schema schema = PARSED.get(name);
    if (schema == null) {
      schema = new Schema.Parser().parse(read(name));
      PARSED.put(name, schema);
    }
    return schema;
  }

  private static String read(String name) {
    String resource = "/bus-schemas/" + name + ".avsc";
    try (InputStream in = BusSchemas.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw new IllegalStateException("the class path lacks " + resource);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
