package io.millrace.schema.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.testing.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.avro.JsonProperties;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;

/** A random record schema, and a later version that can read it by Avro's rules. */
public final class AvroChange {
  public final Schema before;
  public final Schema after;
  private final RandomAvro avro;
  private final Random random;

  public AvroChange(long seed) {
    this.avro = new RandomAvro(seed);
    this.random = Seeds.random(seed);
    this.before = avro.record(3);
    this.after = changed(before);
  }

  private Schema changedPart(Schema type) {
    Schema changed = changed(type);
    if (changed.isUnion() || random.nextInt(5) > 0) {
      return changed;
    }
    return union(Stream.of(changed, Schema.create(Schema.Type.NULL)));
  }

  private Schema changed(Schema type) {
    if (random.nextInt(3) == 0
        && (type.getLogicalType() != null || type.getType() == Schema.Type.LONG)) {
      return withOtherLogicalType(type);
    }
    return switch (type.getType()) {
      case RECORD -> record(type);
      case ARRAY -> Schema.createArray(changedPart(type.getElementType()));
      case MAP -> Schema.createMap(changedPart(type.getValueType()));
      case UNION -> union(type.getTypes().stream().map(this::changed));
      case ENUM ->
          renamed(
              type,
              name ->
                  Schema.createEnum(
                      name,
                      null,
                      null,
                      random.nextBoolean() ? List.of("D", "C", "B", "A") : List.of("B", "D"),
                      "D"));
      case INT -> widened(type, Schema.Type.LONG, Schema.Type.FLOAT, Schema.Type.DOUBLE);
      case LONG -> widened(type, Schema.Type.LONG, Schema.Type.FLOAT, Schema.Type.DOUBLE);
      case FLOAT -> widened(type, Schema.Type.DOUBLE);
      default -> type;
    };
  }

  private Schema withOtherLogicalType(Schema type) {
    if (type.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
      int scale = Math.max(0, decimal.getScale() + random.nextInt(5) - 1);
      return LogicalTypes.decimal(Math.max(20 + random.nextInt(4), scale), scale)
          .addToSchema(raw(type));
    } else if (type.getType() == Schema.Type.FIXED) {
      return LogicalTypes.decimal(38, 2).addToSchema(raw(type));
    }
    List<LogicalType> times =
        List.of(
            LogicalTypes.timestampMillis(),
            LogicalTypes.timestampMicros(),
            LogicalTypes.timestampNanos(),
            LogicalTypes.localTimestampMillis(),
            LogicalTypes.localTimestampMicros(),
            LogicalTypes.timeMicros());
    return times.get(random.nextInt(times.size())).addToSchema(Schema.create(Schema.Type.LONG));
  }

  private static Schema raw(Schema type) {
    return type.getType() == Schema.Type.FIXED
        ? Schema.createFixed(type.getFullName(), null, null, type.getFixedSize())
        : Schema.create(type.getType());
  }

  private Schema widened(Schema type, Schema.Type... wider) {
    return random.nextBoolean() ? type : Schema.create(wider[random.nextInt(wider.length)]);
  }

  private Schema union(Stream<Schema> branches) {
    Set<String> names = new HashSet<>();
    Stream<Schema> added = Stream.of(Schema.create(Schema.Type.BOOLEAN)).limit(random.nextInt(2));
    List<Schema> all =
        new ArrayList<>(
            Stream.concat(branches, added).filter(one -> names.add(one.getFullName())).toList());
    Collections.shuffle(all, random);
    return Schema.createUnion(all);
  }

  private Schema renamed(Schema type, Function<String, Schema> named) {
    if (random.nextInt(5) > 0) {
      return named.apply(type.getFullName());
    }
    Schema renamed = named.apply(type.getFullName() + "New");
    renamed.addAlias(type.getFullName());
    return renamed;
  }

  private Schema record(Schema type) {
    List<Schema.Field> fields = new ArrayList<>();
    for (Schema.Field old : type.getFields()) {
      int change = random.nextInt(6);
      if (change == 0) {
        Schema.Field renamed = new Schema.Field(old.name() + "New", changedPart(old.schema()));
        renamed.addAlias(old.name());
        fields.add(renamed);
      } else if (change > 1) {
        fields.add(new Schema.Field(old.name(), changedPart(old.schema())));
      }
    }
    while (fields.isEmpty() || random.nextInt(3) == 0) {
      fields.add(added("added" + fields.size()));
    }
    Collections.shuffle(fields, random);
    return renamed(type, name -> Schema.createRecord(name, null, null, false, fields));
  }

  private Schema.Field added(String name) {
    Schema number = Schema.create(Schema.Type.LONG);
    return switch (random.nextInt(5)) {
      case 0 -> new Schema.Field(name, Schema.create(Schema.Type.STRING), null, "EUR");
      case 1 ->
          new Schema.Field(name, LogicalTypes.timestampMillis().addToSchema(number), null, 7L);
      case 2 -> new Schema.Field(name, Schema.createArray(number), null, List.of(1L, 2L));
      case 3 ->
          new Schema.Field(
              name, Schema.createUnion(number, Schema.create(Schema.Type.STRING)), null, 5L);
      default ->
          new Schema.Field(
              name,
              Schema.createUnion(Schema.create(Schema.Type.NULL), number),
              null,
              JsonProperties.NULL_VALUE);
    };
  }

  /** The bytes of a random value of the first version. */
  public byte[] value() throws IOException {
    return encode(before, avro.value(before));
  }

  /**
   * The JSON form of what Avro's own reader makes of a value, with {@link ExactValues} in place of
   * its numbers; empty if one of them has none.
   */
  public Optional<JsonNode> expected(byte[] value) throws IOException, InvalidSchemaException {
    try {
      return Optional.of(
          json(ExactValues.of(before, read(value, before), after, read(value, after))));
    } catch (ArithmeticException inexact) {
      return Optional.empty();
    }
  }

  private Object read(byte[] value, Schema reader) throws IOException {
    GenericData plain = new GenericData().setFastReaderEnabled(false);
    return new GenericDatumReader<>(before, reader, plain)
        .read(
            null, DecoderFactory.get().directBinaryDecoder(new ByteArrayInputStream(value), null));
  }

  /** The JSON form of an object of the later version. */
  public JsonNode json(Object datum) throws IOException, InvalidSchemaException {
    ByteBuffer json =
        AvroValues.of(after.toString()).next(ByteBuffer.wrap(encode(after, datum)), 1 << 20);
    return new ObjectMapper().readTree(UTF_8.decode(json).toString());
  }

  private static byte[] encode(Schema schema, Object value) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    new GenericDatumWriter<>(schema)
        .write(value, EncoderFactory.get().directBinaryEncoder(bytes, null));
    return bytes.toByteArray();
  }
}
