package io.millrace.filter;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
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

  List<String> canonicalPaths() {
    return paths.stream().map(CanonicalText::of).toList();
  }

  int steps() {
    return paths.stream().mapToInt(List::size).sum();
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
      var _ = text.take("value.");
      paths.add(text.steps(new ArrayList<>(List.of(text.name())), false));
    } while (text.take(","));
    if (!text.isAtEnd()) {
      throw text.expected("a comma or the end");
    }
    return new Projection(paths);
  }

  /**
   * The parts of this selection that a ticket's selection has too.
   *
   * @throws StreamException TOPIC_AUTHORIZATION_FAILED if nothing is left of a path
   */
  Projection within(Projection ticket) {
    List<List<Object>> common = new ArrayList<>();
    for (List<Object> path : paths) {
      List<List<Object>> parts =
          ticket.covers(path)
              ? List.of(path)
              : ticket.paths.stream().filter(shown -> startsWith(shown, path)).toList();
      if (parts.isEmpty()) {
        throw ticket.hidden("select", path);
      }
      common.addAll(parts);
    }
    return new Projection(common);
  }

  /**
   * Requires that the owner of a ticket with this selection sees all of a field. A condition on any
   * other field would let it guess the content.
   *
   * @throws StreamException TOPIC_AUTHORIZATION_FAILED
   */
  void requireTestable(Field field) {
    if (field.source() == Field.Source.VALUE && !covers(field.path())) {
      throw hidden("where", field.path());
    }
  }

  List<List<Object>> paths() {
    return paths;
  }

  private boolean covers(List<Object> path) {
    return paths.stream().anyMatch(selected -> startsWith(path, selected));
  }

  private static boolean startsWith(List<Object> path, List<Object> prefix) {
    return path.size() >= prefix.size() && path.subList(0, prefix.size()).equals(prefix);
  }

  private StreamException hidden(String parameter, List<Object> path) {
    return new StreamException(
        ErrorCode.TOPIC_AUTHORIZATION_FAILED,
        "%s names %s, but the ticket selects only %s"
            .formatted(
                parameter,
                spelled(path),
                paths.stream().map(Projection::spelled).collect(Collectors.joining(", "))));
  }

  private static String spelled(List<Object> path) {
    return path.stream()
        .map(step -> step instanceof Integer ? "[" + step + "]" : "." + step)
        .collect(Collectors.joining("", "value", ""));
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
