package io.millrace.schema.format;

import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/**
 * The difference between the logical types of a writer and a reader. Avro's own resolution ignores
 * it: it reads 1250 with a scale of 2 as 1250 with a scale of 4.
 */
enum LogicalChange {
  /** The stored value means the same to both. */
  NONE,
  /** Only one has a logical type, so the stored number or bytes are all that they share. */
  ANNOTATED,
  /** The reader's decimal has the same scale and fewer digits. */
  NARROWED,
  /** The scale or the unit differs, and a value can be converted. */
  RESCALED,
  /** The types mean different things, such as a date and a timestamp. */
  UNRELATED;

  /** The change between two types without parts, of which Avro reads one as the other. */
  static LogicalChange between(Schema writer, Schema reader) {
    LogicalType written = writer.getLogicalType();
    LogicalType read = reader.getLogicalType();
    if (written == null && read == null) {
      return NONE;
    } else if (written == null || read == null) {
      // The characters of "12.50" are not the bytes of that decimal.
      Schema plain = written == null ? writer : reader;
      return plain.getType() == Schema.Type.STRING && writer.getType() != reader.getType()
          ? UNRELATED
          : ANNOTATED;
    } else if (written instanceof LogicalTypes.Decimal from
        && read instanceof LogicalTypes.Decimal to) {
      if (from.getScale() == to.getScale()) {
        return to.getPrecision() < from.getPrecision() ? NARROWED : NONE;
      }
      return AvroScalars.decimalOf(writer) == null || AvroScalars.decimalOf(reader) == null
          ? UNRELATED
          : RESCALED;
    } else if (written.getName().equals(read.getName())) {
      return NONE;
    }
    return withoutUnit(written).equals(withoutUnit(read)) ? RESCALED : UNRELATED;
  }

  private static String withoutUnit(LogicalType type) {
    return type.getName().replaceFirst("-(millis|micros|nanos)$", "");
  }

  /** Whether Avro's own reader would give another value than the written one. */
  boolean isMisread() {
    return this == RESCALED || this == UNRELATED;
  }

  /** The name of a type for a message, such as {@code decimal(12,2)}. */
  static String nameOf(Schema type) {
    if (type.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
      return "decimal(%s,%s)".formatted(decimal.getPrecision(), decimal.getScale());
    }
    return type.getLogicalType() == null ? type.getName() : type.getLogicalType().getName();
  }
}
