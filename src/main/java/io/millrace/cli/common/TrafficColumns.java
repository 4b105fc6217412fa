package io.millrace.cli.common;

import io.millrace.model.ByteRates;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.function.ToLongFunction;

/** The traffic of partitions or nodes by their numbers, as the last columns of a table. */
public record TrafficColumns(Map<Integer, ByteRates> rates) {
  public static final String IN = "BYTES IN/S";
  public static final String OUT = "BYTES OUT/S";

  public String in(int id) {
    return cell(id, ByteRates::bytesInPerSecond);
  }

  public String out(int id) {
    return cell(id, ByteRates::bytesOutPerSecond);
  }

  private String cell(int id, ToLongFunction<ByteRates> rate) {
    ByteRates known = rates.get(id);
    return known == null ? "-" : Long.toString(rate.applyAsLong(known));
  }

  /** Adds the rates to each object whose field of this name has a known number. */
  public JsonArray addTo(JsonArray rows, String idField) {
    for (int i = 0; i < rows.size(); i++) {
      JsonObject row = rows.getJsonObject(i);
      ByteRates known = rates.get(row.getInteger(idField));
      if (known != null) {
        row.put("bytesInPerSecond", known.bytesInPerSecond())
            .put("bytesOutPerSecond", known.bytesOutPerSecond());
      }
    }
    return rows;
  }
}
