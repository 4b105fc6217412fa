package io.millrace.filter;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The paths that {@code select} keeps of a value. The result is a JSON object with those that
 * exist, in the order in which they were named, and with their content as it was written.
 */
final class Projection {
  static final int MAX_PATHS = 32;

  private final List<List<Object>> paths;
  private final JsonPaths tree;

  private Projection(List<List<Object>> paths) {
    this.paths = paths;
    this.tree = new JsonPaths(paths);
  }

  /**
   * Parses paths that commas separate. As in conditions, they may begin with {@code value.}.
   *
   * @return null if the text is blank
   * @throws StreamException INVALID_REQUEST
   */
  static @Nullable Projection parse(String select) {
    QueryText text = new QueryText("select", select);
    if (text.isAtEnd()) {
      return null;
    }
    List<List<Object>> paths = new ArrayList<>();
    do {
      if (paths.size() == MAX_PATHS) {
        throw text.invalid(text.position(), "expected at most " + MAX_PATHS + " paths");
      }
      var unused = text.take("value.");
      paths.add(text.steps(new ArrayList<>(List.of(text.name())), false));
    } while (text.take(","));
    if (!text.isAtEnd()) {
      throw text.expected("a comma or the end");
    }
    return new Projection(paths);
  }

  /** The selected parts of a value; null if it is not JSON. */
  @Nullable ByteBuffer of(ByteBuffer json) {
    JsonPaths.Found found = tree.findIn(json);
    if (found == null) {
      return null;
    }
    ByteArrayOutputStream object = new ByteArrayOutputStream();
    write(tree, found, object);
    return ByteBuffer.wrap(object.toByteArray());
  }

  private static void write(JsonPaths wanted, JsonPaths.Found found, ByteArrayOutputStream target) {
    target.write('{');
    int start = target.size();
    for (Map.Entry<Object, JsonPaths> child : wanted.children()) {
      JsonPaths.Found member = found.children().get(child.getKey());
      if (member != null && hasContent(member)) {
        if (target.size() > start) {
          target.write(',');
        }
        target.write('"');
        target.writeBytes(JsonStringEncoder.getInstance().quoteAsUTF8((String) child.getKey()));
        target.write('"');
        target.write(':');
        if (member.json() == null) {
          write(child.getValue(), member, target);
        } else {
          byte[] content = new byte[member.json().remaining()];
          member.json().get(0, content);
          target.writeBytes(content);
        }
      }
    }
    target.write('}');
  }

  private static boolean hasContent(JsonPaths.Found found) {
    return found.json() != null
        || found.children().values().stream().anyMatch(Projection::hasContent);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Projection projection && paths.equals(projection.paths);
  }

  @Override
  public int hashCode() {
    return paths.hashCode();
  }
}
