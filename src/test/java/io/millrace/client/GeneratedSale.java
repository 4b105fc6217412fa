package io.millrace.client;

import java.nio.ByteBuffer;
import java.time.Instant;
import org.apache.avro.Conversions;
import org.apache.avro.Schema;
import org.apache.avro.data.TimeConversions;
import org.apache.avro.specific.SpecificData;
import org.apache.avro.specific.SpecificRecordBase;

/**
 * A class like those of Avro 1.12.2 without {@code enableDecimalLogicalType}: its model converts a
 * decimal, but its field holds bytes.
 */
public final class GeneratedSale extends SpecificRecordBase {
  static final String TEXT =
      """
      {"type":"record","name":"GeneratedSale","namespace":"io.millrace.client","fields":[
        {"name":"placed","type":{"type":"long","logicalType":"timestamp-micros"}},
        {"name":"amount","type":["null",{"type":"bytes","logicalType":"decimal","precision":12,"scale":2}]}]}
      """;

  public static final Schema SCHEMA$ = new Schema.Parser().parse(TEXT);
  private static final SpecificData MODEL$ = new SpecificData();
  private static final long serialVersionUID = 1L;

  static {
    MODEL$.addLogicalTypeConversion(new TimeConversions.TimestampMicrosConversion());
    MODEL$.addLogicalTypeConversion(new Conversions.DecimalConversion());
  }

  private Instant placed;
  private ByteBuffer amount;

  @Override
  public Schema getSchema() {
    return SCHEMA$;
  }

  @Override
  public SpecificData getSpecificData() {
    return MODEL$;
  }

  @Override
  public Object get(int field) {
    return field == 0 ? placed : amount;
  }

  @Override
  public void put(int field, Object value) {
    if (field == 0) {
      placed = (Instant) value;
    } else {
      amount = (ByteBuffer) value;
    }
  }
}
