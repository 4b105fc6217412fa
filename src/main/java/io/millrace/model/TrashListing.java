package io.millrace.model;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The entries that the trash of the nodes has, or that a purge has deleted.
 *
 * @param omitted the number of further entries; a node names only its largest
 * @param setAside the folders in {@code stray/} and {@code repair/}, which no purge deletes
 * @param missingNodes the nodes that are down, have failed or have not answered in time
 */
public record TrashListing(
    List<Entry> entries, int omitted, List<SetAside> setAside, List<Integer> missingNodes) {

  public TrashListing {
    entries = List.copyOf(entries);
    setAside = List.copyOf(setAside);
    missingNodes = List.copyOf(missingNodes);
  }

  /**
   * The records of one removal on one node.
   *
   * @param reason a {@link Removal#label}
   * @param restorable see {@link Removal#isRestorable}
   * @param endOffset exclusive
   * @param expiresMs the latest time at which it goes, since 1970
   * @param path of its folder on the node, for {@code log export}
   */
  public record Entry(
      int node,
      String topic,
      String topicId,
      int partition,
      String reason,
      boolean restorable,
      long fromOffset,
      long endOffset,
      long sizeBytes,
      long removedMs,
      long expiresMs,
      String path) {

    private Map<String, Object> toJson() {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("node", node);
      json.put("topic", topic);
      json.put("topicId", topicId);
      json.put("partition", partition);
      json.put("reason", reason);
      json.put("restorable", restorable);
      json.put("fromOffset", Long.toString(fromOffset));
      json.put("endOffset", Long.toString(endOffset));
      json.put("sizeBytes", Long.toString(sizeBytes));
      json.put("removedMs", Long.toString(removedMs));
      json.put("expiresMs", Long.toString(expiresMs));
      json.put("path", path);
      return json;
    }
  }

  /** A folder with records of a topic outside its logs and the trash. */
  public record SetAside(int node, String topic, String path) {
    private Map<String, Object> toJson() {
      return new TreeMap<>(Map.of("node", node, "topic", topic, "path", path));
    }
  }

  /** The listing as HTTP and the command line show it; 64-bit numbers are strings. */
  public Map<String, Object> toJson() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("entries", entries.stream().map(Entry::toJson).toList());
    json.put("omitted", omitted);
    json.put("setAside", setAside.stream().map(SetAside::toJson).toList());
    json.put("missingNodes", missingNodes);
    return json;
  }
}
