package io.millrace.schema.format;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericFixed;
import org.apache.avro.generic.GenericRecord;

/**
 * An oracle for changed logical types. It corrects the result of Avro's own reader by arithmetic on
 * the stored numbers, and shares no code with the product, which converts texts.
 */
final class ExactValues {
  /** A logical type's quantity, and the decimal places of the number that is stored. */
  private record Unit(String quantity, int scale) {}

  private static final Map<String, Unit> UNITS =
      Map.of(
          "date", new Unit("day", 0),
          "uuid", new Unit("uuid", 0),
          "time-millis", new Unit("time of day", 3),
          "time-micros", new Unit("time of day", 6),
          "timestamp-millis", new Unit("instant", 3),
          "timestamp-micros", new Unit("instant", 6),
          "timestamp-nanos", new Unit("instant", 9),
          "local-timestamp-millis", new Unit("local", 3),
          "local-timestamp-micros", new Unit("local", 6));

  private ExactValues() {}

  /**
   * The reader's value that equals the written one.
   *
   * @param read the result of Avro's reader, which is changed
   * @throws ArithmeticException if there is none
   */
  @SuppressWarnings("unchecked")
  static Object of(Schema writer, Object written, Schema reader, Object read) {
    Schema from = branch(writer, written);
    Schema to = branch(reader, read);
    if (read instanceof GenericRecord record) {
      for (Schema.Field field : to.getFields()) {
        Schema.Field source =
            from.getField(field.aliases().stream().findFirst().orElse(field.name()));
        if (source != null) {
          Object member = ((GenericRecord) written).get(source.pos());
          record.put(
              field.pos(), of(source.schema(), member, field.schema(), record.get(field.pos())));
        }
      }
    } else if (read instanceof List<?> items) {
      return IntStream.range(0, items.size())
          .mapToObj(
              at ->
                  of(
                      from.getElementType(),
                      ((List<?>) written).get(at),
                      to.getElementType(),
                      items.get(at)))
          .toList();
    } else if (read instanceof Map<?, ?> entries) {
      ((Map<Object, Object>) entries)
          .replaceAll(
              (key, value) ->
                  of(
                      from.getValueType(),
                      ((Map<?, ?>) written).get(key),
                      to.getValueType(),
                      value));
    } else if (from.getLogicalType() != null
        && to.getLogicalType() != null
        && !unit(from).equals(unit(to))) {
      return converted(unit(from), written, to);
    }
    return read;
  }

  private static Schema branch(Schema type, Object value) {
    return type.isUnion() ? type.getTypes().get(GenericData.get().resolveUnion(type, value)) : type;
  }

  private static Unit unit(Schema type) {
    return type.getLogicalType() instanceof LogicalTypes.Decimal decimal
        ? new Unit("decimal", decimal.getScale())
        : UNITS.get(type.getLogicalType().getName());
  }

  private static Object converted(Unit from, Object written, Schema to) {
    require(from.quantity().equals(unit(to).quantity()));
    BigInteger stored =
        written instanceof Number number
            ? BigInteger.valueOf(number.longValue())
            : new BigInteger(
                written instanceof GenericFixed fixed
                    ? fixed.bytes()
                    : ((ByteBuffer) written).array());
    BigDecimal value = new BigDecimal(stored, from.scale()).setScale(unit(to).scale());
    if (!(to.getLogicalType() instanceof LogicalTypes.Decimal decimal)) {
      return value.unscaledValue().longValueExact();
    }
    require(value.precision() <= decimal.getPrecision());
    byte[] bytes = value.unscaledValue().toByteArray();
    if (to.getType() == Schema.Type.BYTES) {
      return ByteBuffer.wrap(bytes);
    }
    byte[] padded = new byte[to.getFixedSize()];
    Arrays.fill(padded, (byte) (value.signum() < 0 ? -1 : 0));
    System.arraycopy(bytes, 0, padded, padded.length - bytes.length, bytes.length);
    return new GenericData.Fixed(to, padded);
  }

  private static void require(boolean isExact) {
    if (!isExact) {
      throw new ArithmeticException("the reader's type has no such value");
    }
  }
}
