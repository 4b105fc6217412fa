package io.millrace.schema.format;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.avro.BoundedDecoder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;

/**
 * The JSON forms of all types of an Avro schema, made once for it. Records and maps are objects; a
 * union with two or more branches beside null is an object with the branch's name, such as {@code
 * {"long":"5"}}; any other value stands bare.
 *
 * <p>Threading: one thread; the forms that it makes are immutable.
 */
final class AvroTypes {
  /** The forms of records, by the writer's type and then the reader's. */
  private final IdentityHashMap<Schema, IdentityHashMap<Schema, RecordForm>> records =
      new IdentityHashMap<>();

  /** Records without their fields: a queue, since a chain of them may be thousands long. */
  private final Deque<Runnable> unfinished = new ArrayDeque<>();

  private final Function<Schema, AvroForm> scalars;

  AvroTypes(boolean truncatesTimes) {
    this(scalar -> AvroScalars.of(scalar, truncatesTimes));
  }

  AvroTypes(Function<Schema, AvroForm> scalars) {
    this.scalars = scalars;
  }

  AvroForm of(Schema schema) {
    return of(schema, schema);
  }

  /** The form whose JSON also has the reader's defaults and aliases, as in {@link Resolution}. */
  AvroForm of(Schema schema, Schema reader) {
    AvroForm form = form(schema, reader);
    while (!unfinished.isEmpty()) {
      unfinished.remove().run();
    }
    return form;
  }

  private AvroForm form(Schema schema, Schema reader) {
    return switch (schema.getType()) {
      case RECORD -> record(schema, counterpart(schema, reader));
      case ARRAY ->
          new ArrayForm(
              form(schema.getElementType(), counterpart(schema, reader).getElementType()));
      case MAP ->
          new MapForm(form(schema.getValueType(), counterpart(schema, reader).getValueType()));
      case UNION -> union(schema, reader);
      default -> scalars.apply(schema);
    };
  }

  /**
   * The reader's type or branch that matches a record, array or map; without one, the type itself.
   */
  private static Schema counterpart(Schema schema, Schema reader) {
    List<Schema> candidates = List.of(reader);
    if (reader.isUnion()) {
      Integer exact = reader.getIndexNamed(schema.getFullName());
      candidates = exact == null ? reader.getTypes() : List.of(reader.getTypes().get(exact));
    }
    for (Schema candidate : candidates) {
      if (candidate.getType() == schema.getType()
          && (candidate.getName().equals(schema.getName())
              || candidate.getAliases().contains(schema.getFullName()))) {
        return candidate;
      }
    }
    return schema;
  }

  private RecordForm record(Schema schema, Schema reader) {
    return records
        .computeIfAbsent(schema, first -> new IdentityHashMap<>(1))
        .computeIfAbsent(
            reader,
            first -> {
              RecordForm form = new RecordForm();
              unfinished.add(() -> addFields(form, schema, reader));
              return form;
            });
  }

  private void addFields(RecordForm record, Schema schema, Schema reader) {
    for (Schema.Field field : schema.getFields()) {
      Schema.Field read = Objects.requireNonNullElse(reader.getField(field.name()), field);
      record.fields.add(new FieldForm(field, form(field.schema(), read.schema())));
    }
    for (Schema.Field read : reader.getFields()) {
      if (schema.getField(read.name()) != null) {
        continue;
      }
      Schema.Field written =
          read.aliases().stream()
              .map(schema::getField)
              .filter(Objects::nonNull)
              .findFirst()
              .orElse(null);
      if (written == null) {
        record.added.add(new FieldForm(read, form(read.schema(), read.schema())));
      } else {
        record.fields.get(written.pos()).renamed =
            new FieldForm(read, form(written.schema(), read.schema()));
      }
    }
  }

  private AvroForm union(Schema schema, Schema reader) {
    List<AvroForm> branches = new ArrayList<>();
    List<SerializedString> names = new ArrayList<>();
    for (Schema branch : schema.getTypes()) {
      branches.add(form(branch, reader));
      names.add(new SerializedString(branch.getFullName()));
    }
    int nullAt = schema.isNullable() ? schema.getIndexNamed("null") : -1;
    return new UnionForm(branches, names, nullAt);
  }

  /** A field of a record. */
  private static final class FieldForm {
    private final SerializedString name;
    private final AvroForm type;
    private final Schema.Field field;
    private volatile byte @Nullable [] defaultBytes;

    /** The reader's field that has this one's name as an alias. */
    private @Nullable FieldForm renamed;

    FieldForm(Schema.Field field, AvroForm type) {
      this.name = new SerializedString(field.name());
      this.type = type;
      this.field = field;
    }

    /**
     * The default in Avro's binary form, null if there is none. It is made when it is first needed,
     * since Avro walks all types that the field leads to.
     */
    byte @Nullable [] defaultBytes() {
      if (defaultBytes == null) {
        defaultBytes = defaultOf(field);
      }
      return defaultBytes;
    }
  }

  /** The default of a field in binary form; null if there is none. */
  static byte @Nullable [] defaultOf(Schema.Field field) {
    if (!field.hasDefaultValue()) {
      return null;
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      BinaryEncoder encoder = EncoderFactory.get().directBinaryEncoder(bytes, null);
      new GenericDatumWriter<Object>(field.schema())
          .write(GenericData.get().getDefaultValue(field), encoder);
      encoder.flush();
      return bytes.toByteArray();
    } catch (IOException | RuntimeException | StackOverflowError e) {
      // Old schemas may have a default of another type, which no reader can use either.
      return null;
    }
  }

  private static final class RecordForm implements AvroForm {
    private final List<FieldForm> fields = new ArrayList<>();

    /** The reader's fields that the writer lacks. */
    private final List<FieldForm> added = new ArrayList<>();

    @Override
    public void toJson(BoundedDecoder in, JsonGenerator out) throws IOException {
      out.writeStartObject();
      for (FieldForm field : added) {
        byte[] bytes = field.defaultBytes();
        if (bytes != null) {
          out.writeFieldName(field.name);
          field.type.toJson(new BoundedDecoder(bytes, 0, bytes.length), out);
        }
      }
      for (FieldForm field : fields) {
        FieldForm renamed = field.renamed;
        if (renamed != null) {
          out.writeFieldName(renamed.name);
          renamed.type.toJson(in.duplicate(), out);
        }
        out.writeFieldName(field.name);
        field.type.toJson(in, out);
      }
      out.writeEndObject();
    }

    @Override
    public void toAvro(JsonNode json, Encoder out) throws IOException {
      JsonValues.require(json.isObject(), json, "an object");
      int found = 0;
      for (FieldForm field : fields) {
        String name = field.name.getValue();
        JsonNode value = json.get(name);
        byte[] otherwise = value == null ? field.defaultBytes() : null;
        if (value != null) {
          found++;
          writeField(field.type, name, value, out);
        } else if (otherwise != null) {
          out.writeFixed(otherwise);
        } else {
          throw InvalidValueException.breaking("is missing").within(name);
        }
      }
      if (found < json.size()) {
        throw unknownMember(json);
      }
    }

    private InvalidValueException unknownMember(JsonNode json) {
      Set<String> unknown = new HashSet<>();
      json.fieldNames().forEachRemaining(unknown::add);
      fields.forEach(field -> unknown.remove(field.name.getValue()));
      return InvalidValueException.breaking(
          "has members that the schema does not", ": " + String.join(", ", unknown));
    }
  }

  private static void writeField(AvroForm type, String name, JsonNode value, Encoder out)
      throws IOException {
    try {
      type.toAvro(value, out);
    } catch (InvalidValueException e) {
      throw e.within(name);
    }
  }

  private record ArrayForm(AvroForm item) implements AvroForm {
    @Override
    public void toJson(BoundedDecoder in, JsonGenerator out) throws IOException {
      out.writeStartArray();
      for (long left = in.readArrayStart(); left > 0; left = in.arrayNext()) {
        for (; left > 0; left--) {
          item.toJson(in, out);
        }
      }
      out.writeEndArray();
    }

    @Override
    public void toAvro(JsonNode json, Encoder out) throws IOException {
      JsonValues.require(json.isArray(), json, "an array");
      out.writeArrayStart();
      out.setItemCount(json.size());
      for (int at = 0; at < json.size(); at++) {
        out.startItem();
        writeField(item, "[" + at + "]", json.get(at), out);
      }
      out.writeArrayEnd();
    }
  }

  private record MapForm(AvroForm value) implements AvroForm {
    @Override
    public void toJson(BoundedDecoder in, JsonGenerator out) throws IOException {
      out.writeStartObject();
      for (long left = in.readMapStart(); left > 0; left = in.mapNext()) {
        for (; left > 0; left--) {
          out.writeFieldName(AvroScalars.readText(in));
          value.toJson(in, out);
        }
      }
      out.writeEndObject();
    }

    @Override
    public void toAvro(JsonNode json, Encoder out) throws IOException {
      JsonValues.require(json.isObject(), json, "an object");
      out.writeMapStart();
      out.setItemCount(json.size());
      for (Map.Entry<String, JsonNode> entry : json.properties()) {
        out.startItem();
        out.writeBytes(JsonValues.utf8(entry.getKey()));
        try {
          value.toAvro(entry.getValue(), out);
        } catch (InvalidValueException e) {
          throw e.withinUndeclared(entry.getKey());
        }
      }
      out.writeMapEnd();
    }
  }

  /** A union; {@code nullAt} is -1 if no branch is null. */
  private static final class UnionForm implements AvroForm {
    private final List<AvroForm> branches;
    private final List<SerializedString> names;
    private final Map<String, Integer> indexes = new HashMap<>();
    private final int nullAt;
    private final boolean bare;

    UnionForm(List<AvroForm> branches, List<SerializedString> names, int nullAt) {
      this.branches = branches;
      this.names = names;
      this.nullAt = nullAt;
      this.bare = branches.size() - (nullAt < 0 ? 0 : 1) < 2;
      for (int at = 0; at < names.size(); at++) {
        indexes.put(names.get(at).getValue(), at);
      }
    }

    @Override
    public void toJson(BoundedDecoder in, JsonGenerator out) throws IOException {
      int index = in.readIndex();
      if (index < 0 || index >= branches.size()) {
        throw new IOException("a union of " + branches.size() + " branches has no " + index);
      }
      if (bare || index == nullAt) {
        branches.get(index).toJson(in, out);
        return;
      }
      out.writeStartObject();
      out.writeFieldName(names.get(index));
      branches.get(index).toJson(in, out);
      out.writeEndObject();
    }

    @Override
    public void toAvro(JsonNode json, Encoder out) throws IOException {
      if (json.isNull() && nullAt >= 0) {
        out.writeIndex(nullAt);
        return;
      }
      if (bare) {
        int other = nullAt == 0 ? branches.size() - 1 : 0;
        out.writeIndex(other);
        branches.get(other).toAvro(json, out);
        return;
      }
      String name = json.isObject() && json.size() == 1 ? json.fieldNames().next() : "";
      Integer index = indexes.get(name);
      if (index == null) {
        throw InvalidValueException.breaking(
            "must be an object with one member, which names the type: " + names);
      }
      out.writeIndex(index);
      branches.get(index).toAvro(json.get(name), out);
    }
  }
}
