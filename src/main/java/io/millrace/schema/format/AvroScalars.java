package io.millrace.schema.format;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.avro.BoundedDecoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.Encoder;
import org.jspecify.annotations.Nullable;

/**
 * The JSON forms of Avro types without parts: as {@link JsonValues}, with texts for the logical
 * types that are a date, a time, a decimal or a UUID.
 *
 * <p>Threading: stateless.
 */
final class AvroScalars {
  private static final int UUID_BYTES = 16;

  private interface Reader {
    void toJson(BoundedDecoder in, JsonGenerator out) throws IOException;
  }

  private interface Writer {
    void toAvro(JsonNode json, Encoder out) throws IOException;
  }

  private record Scalar(Reader reader, Writer writer) implements AvroForm {
    @Override
    public void toJson(BoundedDecoder in, JsonGenerator out) throws IOException {
      reader.toJson(in, out);
    }

    @Override
    public void toAvro(JsonNode json, Encoder out) throws IOException {
      writer.toAvro(json, out);
    }
  }

  private AvroScalars() {}

  static AvroForm of(Schema schema, boolean truncatesTimes) {
    LogicalType logical = schema.getLogicalType();
    String name = logical == null ? "" : logical.getName();
    return switch (schema.getType()) {
      case NULL ->
          new Scalar(
              (in, out) -> out.writeNull(),
              (json, out) -> JsonValues.require(json.isNull(), json, "null"));
      case BOOLEAN ->
          new Scalar(
              (in, out) -> out.writeBoolean(in.readBoolean()),
              (json, out) -> out.writeBoolean(JsonValues.readBoolean(json)));
      case INT -> ofInt(name, truncatesTimes);
      case LONG -> ofLong(timeOf(schema), truncatesTimes);
      case FLOAT ->
          new Scalar(
              (in, out) -> JsonValues.writeFloat(out, in.readFloat()),
              (json, out) -> out.writeFloat(JsonValues.readFloat(json)));
      case DOUBLE ->
          new Scalar(
              (in, out) -> JsonValues.writeDouble(out, in.readDouble()),
              (json, out) -> out.writeDouble(JsonValues.readDouble(json)));
      case STRING ->
          new Scalar(
              (in, out) -> out.writeString(readText(in)),
              (json, out) -> out.writeBytes(JsonValues.readText(json)));
      case BYTES -> ofBytes(decimalOf(schema));
      case FIXED -> ofFixed(schema.getFixedSize(), decimalOf(schema), name);
      case ENUM -> ofEnum(schema.getEnumSymbols());
      default -> throw new IllegalArgumentException(schema.getType() + " has parts");
    };
  }

  /** The form of values that were read, among which a decimal may exceed its precision. */
  static AvroForm ofStored(Schema schema) {
    DecimalText text = decimalOf(schema);
    if (text == null) {
      return of(schema, false);
    }
    DecimalText unlimited = new DecimalText(Integer.MAX_VALUE, text.scale());
    return schema.getType() == Schema.Type.FIXED
        ? ofFixed(schema.getFixedSize(), unlimited, "decimal")
        : ofBytes(unlimited);
  }

  /** Reads a text, which has the same bytes as a field of bytes. */
  static String readText(BoundedDecoder in) throws IOException {
    return JsonValues.text(readBytes(in));
  }

  private static byte[] readBytes(BoundedDecoder in) throws IOException {
    return in.readBytes(null).array();
  }

  private static byte[] readFixed(BoundedDecoder in, int size) throws IOException {
    if (size > in.remaining()) {
      throw new IOException("the bytes end in the middle of a field");
    }
    byte[] bytes = new byte[size];
    in.readFixed(bytes, 0, size);
    return bytes;
  }

  private static AvroForm ofInt(String logical, boolean truncatesTimes) {
    if (logical.equals("date")) {
      return new Scalar(
          (in, out) -> out.writeString(IsoTime.ofDay(in.readInt())),
          (json, out) -> out.writeInt(IsoTime.parseDay(json)));
    }
    if (logical.equals("time-millis")) {
      IsoTime time = new IsoTime(IsoTime.Kind.TIME, 1_000, truncatesTimes);
      return new Scalar(
          (in, out) -> out.writeString(time.text(in.readInt())),
          (json, out) -> {
            long value = time.parse(json);
            JsonValues.require(value == (int) value, json, "a time of day");
            out.writeInt((int) value);
          });
    }
    return new Scalar(
        (in, out) -> out.writeNumber(in.readInt()),
        (json, out) -> out.writeInt(JsonValues.readInt(json)));
  }

  /** The time that a type counts; null if it counts none, or days. */
  static @Nullable IsoTime timeOf(Schema schema) {
    String logical = schema.getLogicalType() == null ? "" : schema.getLogicalType().getName();
    long unitsPerSecond =
        logical.endsWith("-millis")
            ? 1_000
            : logical.endsWith("-micros") ? 1_000_000 : 1_000_000_000;
    return switch (logical) {
      case "timestamp-millis", "timestamp-micros", "timestamp-nanos" ->
          new IsoTime(IsoTime.Kind.TIMESTAMP, unitsPerSecond);
      case "local-timestamp-millis", "local-timestamp-micros", "local-timestamp-nanos" ->
          new IsoTime(IsoTime.Kind.LOCAL_TIMESTAMP, unitsPerSecond);
      case "time-millis", "time-micros" -> new IsoTime(IsoTime.Kind.TIME, unitsPerSecond);
      default -> null;
    };
  }

  private static AvroForm ofLong(@Nullable IsoTime time, boolean truncatesTimes) {
    return time != null
        ? ofTime(new IsoTime(time.kind(), time.unitsPerSecond(), truncatesTimes))
        : new Scalar(
            (in, out) -> JsonValues.writeLong(out, in.readLong()),
            (json, out) -> out.writeLong(JsonValues.readLong(json)));
  }

  private static AvroForm ofTime(IsoTime time) {
    return new Scalar(
        (in, out) -> out.writeString(time.text(in.readLong())),
        (json, out) -> out.writeLong(time.parse(json)));
  }

  /** The text form of a decimal; null for other types, and for decimals too long to have one. */
  static @Nullable DecimalText decimalOf(Schema schema) {
    if (!(schema.getLogicalType() instanceof LogicalTypes.Decimal decimal)) {
      return null;
    }
    int size = schema.getType() == Schema.Type.FIXED ? schema.getFixedSize() : 1;
    DecimalText text = new DecimalText(decimal.getPrecision(), decimal.getScale());
    return text.isUsable() && size > 0 && size <= DecimalText.MAX_BYTES ? text : null;
  }

  private static AvroForm ofBytes(@Nullable DecimalText text) {
    if (text != null) {
      return new Scalar(
          (in, out) -> out.writeString(text.text(readBytes(in))),
          (json, out) -> out.writeBytes(text.unscaled(json)));
    }
    return new Scalar(
        (in, out) -> JsonValues.writeBytes(out, readBytes(in)),
        (json, out) -> out.writeBytes(JsonValues.readBytes(json)));
  }

  private static AvroForm ofFixed(int size, @Nullable DecimalText text, String logical) {
    if (text != null) {
      return new Scalar(
          (in, out) -> out.writeString(text.text(readFixed(in, size))),
          (json, out) -> out.writeFixed(extended(text.unscaled(json), size)));
    }
    if (logical.equals("uuid") && size == UUID_BYTES) {
      return new Scalar(
          (in, out) -> {
            ByteBuffer bytes = ByteBuffer.wrap(readFixed(in, size));
            out.writeString(new UUID(bytes.getLong(), bytes.getLong()).toString());
          },
          (json, out) -> out.writeFixed(uuid(json)));
    }
    return new Scalar(
        (in, out) -> JsonValues.writeBytes(out, readFixed(in, size)),
        (json, out) -> {
          byte[] bytes = JsonValues.readBytes(json);
          JsonValues.require(bytes.length == size, json, size + " bytes as base64");
          out.writeFixed(bytes);
        });
  }

  /** A whole number with as many bytes as the schema says. */
  private static byte[] extended(byte[] number, int size) throws InvalidValueException {
    if (number.length > size) {
      throw InvalidValueException.breaking("is too large for " + size + " bytes");
    }
    byte[] bytes = new byte[size];
    Arrays.fill(bytes, number[0] < 0 ? (byte) -1 : 0);
    System.arraycopy(number, 0, bytes, size - number.length, number.length);
    return bytes;
  }

  private static byte[] uuid(JsonNode json) throws InvalidValueException {
    String text = json.asText();
    try {
      UUID uuid = UUID.fromString(text);
      JsonValues.require(uuid.toString().equalsIgnoreCase(text), json, "a UUID");
      return ByteBuffer.allocate(UUID_BYTES)
          .putLong(uuid.getMostSignificantBits())
          .putLong(uuid.getLeastSignificantBits())
          .array();
    } catch (IllegalArgumentException e) {
      throw new InvalidValueException("is no UUID");
    }
  }

  private static AvroForm ofEnum(List<String> symbols) {
    return new Scalar(
        (in, out) -> {
          int index = in.readEnum();
          if (index < 0 || index >= symbols.size()) {
            throw new IOException("an enum of " + symbols.size() + " symbols has no " + index);
          }
          out.writeString(symbols.get(index));
        },
        (json, out) -> {
          int index = symbols.indexOf(json.asText());
          JsonValues.require(json.isTextual() && index >= 0, json, "one of " + symbols);
          out.writeEnum(index);
        });
  }
}
