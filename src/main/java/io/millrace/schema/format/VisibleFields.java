package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a JSON value that a reader may see.
 *
 * @param paths each the names of the members that lead to a visible part
 */
public record VisibleFields(List<List<Object>> paths) {
  /** The whole value. */
  public static final VisibleFields ALL = new VisibleFields(List.of(List.of()));

  boolean isAll() {
    return paths.contains(List.of());
  }

  boolean isNothing() {
    return paths.isEmpty();
  }

  /** The visible parts of one member. */
  VisibleFields of(String member) {
    return isAll()
        ? ALL
        : new VisibleFields(
            paths.stream()
                .filter(path -> path.get(0).equals(member))
                .map(path -> path.subList(1, path.size()))
                .toList());
  }

  /** The visible parts of a value; null if it has none. */
  @Nullable JsonNode in(JsonNode value) {
    if (isAll() || isNothing()) {
      return isAll() ? value : null;
    }
    ObjectNode kept = JsonNodeFactory.instance.objectNode();
    for (Map.Entry<String, JsonNode> member : value.properties()) {
      JsonNode part = of(member.getKey()).in(member.getValue());
      if (part != null) {
        kept.set(member.getKey(), part);
      }
    }
    return kept.isEmpty() ? null : kept;
  }
}
