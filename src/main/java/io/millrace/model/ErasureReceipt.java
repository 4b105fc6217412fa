package io.millrace.model;

import io.millrace.model.collection.JsonMap;
import java.util.List;
import java.util.Map;

/**
 * An erasure that is committed: readers no longer get its records.
 *
 * @param id names the erasure in requests for its status; it does not contain the key
 * @param markers the last marker in each partition that it concerns
 */
public record ErasureReceipt(String id, List<Marker> markers) {
  /** The place of an erasure marker. */
  public record Marker(int partition, long offset) {}

  /** As JSON, with offsets as strings. */
  public Map<String, Object> toJson() {
    return JsonMap.of("id", id, "markers", markers.stream().map(ErasureReceipt::toJson).toList());
  }

  private static Map<String, Object> toJson(Marker marker) {
    return JsonMap.of("partition", marker.partition(), "offset", Long.toString(marker.offset()));
  }
}
