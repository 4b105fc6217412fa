package io.millrace.client;

import io.millrace.model.collection.Buffers;
import io.millrace.record.RecordHeader;
import io.millrace.schema.format.JsonValue;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.SchemaPrefix;
import io.millrace.schema.format.VisibleFields;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A serde with an Avro schema of its own, for objects that go through their JSON form.
 *
 * <p>Threading: any.
 */
final class OwnSchemaSerde<T> implements Serde<T> {
  private final Subjects subjects;
  private final Serde<T> json;
  private final ParsedSchema own;
  private final BoundedCache<String, Integer> ids = new BoundedCache<>();
  private final BoundedCache<Subjects.Named, ParsedSchema> writers = new BoundedCache<>();

  OwnSchemaSerde(Subjects subjects, Serde<T> json, ParsedSchema own) {
    this.subjects = subjects;
    this.json = json;
    this.own = own;
    ClassFields fields = new ClassFields(json);
    fields.warnOf(fields.missingIn(List.of(own)), "its schema lacks");
  }

  @Override
  public byte[] serialize(String topic, T value) throws IOException {
    int id = ids.get(topic, () -> subjects.idOf(topic, own));
    return Subjects.encode(id, own, new JsonValue(ByteBuffer.wrap(json.serialize(topic, value))));
  }

  @Override
  public T deserialize(String topic, List<RecordHeader> headers, byte[] bytes) throws IOException {
    SchemaPrefix prefix = subjects.prefix(headers, bytes);
    ParsedSchema written =
        writers.get(new Subjects.Named(topic, prefix), () -> subjects.named(topic, prefix));
    ByteBuffer form =
        written.toJson(prefix.indexes(), prefix.content(), Subjects.MAX_VALUE_BYTES).json();
    ByteBuffer resolved = own.resolve(written, form, VisibleFields.ALL, Subjects.MAX_VALUE_BYTES);
    return json.deserialize(topic, headers, Buffers.toArray(resolved));
  }
}
