package io.millrace.cli.apply;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * A value in a YAML file, whose errors name its line. Scalars stay text, so quotes change nothing.
 *
 * @param name its key; for an element of a list, the list's
 * @param line that of its key, from 1
 * @param files all that were read together
 */
record YamlValue(String file, int line, String name, Node node, Set<String> files) {
  private static final int MAX_CHARACTERS = 64 << 20;
  private static final int MAX_ALIASES = 100_000;

  static YamlValue parse(String file, String text) {
    return parse(Map.of(file, text));
  }

  /**
   * Reads all documents of some files as one, without the keys {@code x-...}, which only hold
   * anchors.
   */
  static YamlValue parse(Map<String, String> texts) {
    List<YamlValue> roots = new ArrayList<>();
    texts.forEach(
        (file, text) ->
            documents(file, text)
                .forEach(
                    root ->
                        roots.add(
                            new YamlValue(
                                file,
                                lineOf(root.getStartMark()),
                                "the file",
                                root,
                                texts.keySet()))));
    roots.forEach(YamlValue::entries);
    Node all = roots.stream().map(YamlValue::node).reduce(YamlValue::joined).orElseThrow();
    if (all instanceof MappingNode map) {
      map.setValue(map.getValue().stream().filter(each -> !keyOf(each).startsWith("x-")).toList());
    }
    YamlValue first = roots.get(0);
    return new YamlValue(first.file, first.line, first.name, all, first.files);
  }

  private static Node joined(Node first, Node second) {
    return joined(first, second, any -> true).orElseThrow();
  }

  /**
   * The entries or elements of both; empty if they are of different kinds.
   *
   * @param isShared the keys whose values are joined too; others stay twice, which is an error
   *     later
   */
  private static Optional<Node> joined(Node first, Node second, Predicate<String> isShared) {
    if (first.getTag().equals(Tag.NULL) || second.getTag().equals(Tag.NULL)) {
      return Optional.of(first.getTag().equals(Tag.NULL) ? second : first);
    }
    if (first instanceof SequenceNode one && second instanceof SequenceNode other) {
      return Optional.of(
          new SequenceNode(
              Tag.SEQ,
              Stream.concat(one.getValue().stream(), other.getValue().stream()).toList(),
              FlowStyle.AUTO));
    }
    if (!(first instanceof MappingNode one && second instanceof MappingNode other)) {
      return Optional.empty();
    }
    List<NodeTuple> all = new ArrayList<>(one.getValue());
    for (NodeTuple next : other.getValue()) {
      String key = keyOf(next);
      int at = isShared.test(key) ? all.stream().map(YamlValue::keyOf).toList().indexOf(key) : -1;
      Optional<Node> both =
          at < 0
              ? Optional.empty()
              : joined(
                  all.get(at).getValueNode(),
                  next.getValueNode(),
                  inner -> key.equals("schemas") && inner.equals("subjects"));
      both.ifPresentOrElse(
          value -> all.set(at, new NodeTuple(all.get(at).getKeyNode(), value)),
          () -> all.add(next));
    }
    return Optional.of(new MappingNode(Tag.MAP, all, FlowStyle.AUTO));
  }

  private static String keyOf(NodeTuple entry) {
    return entry.getKeyNode() instanceof ScalarNode key ? key.getValue() : "";
  }

  private YamlValue child(Node start, String key, Node value) {
    return new YamlValue(
        start.getStartMark().map(Mark::getName).orElse(file),
        lineOf(start.getStartMark()),
        key,
        value,
        files);
  }

  private static List<Node> documents(String file, String text) {
    LoadSettings settings =
        LoadSettings.builder()
            .setLabel(file)
            .setSchema(new CoreSchema())
            .setAllowNonScalarKeys(true)
            .setCodePointLimit(MAX_CHARACTERS)
            .setMaxAliasesForCollections(MAX_ALIASES)
            .build();
    try {
      List<Node> roots = new ArrayList<>();
      new Compose(settings).composeAllFromString(text).forEach(roots::add);
      if (roots.isEmpty()) {
        throw invalid(file, 1, "the file is empty; 'millrace export' writes one");
      }
      return roots;
    } catch (MarkedYamlEngineException e) {
      throw invalid(file, lineOf(e.getProblemMark()), "not YAML: " + e.getProblem());
    } catch (ReaderException e) {
      long breaks =
          text.codePoints()
              .takeWhile(each -> each != e.getCodePoint())
              .filter(each -> each == '\n')
              .count();
      throw invalid(file, (int) breaks + 1, "not YAML: " + e.getMessage());
    } catch (YamlEngineException | IllegalArgumentException e) {
      throw invalid(file, 1, "not YAML: " + e.getMessage());
    } catch (StackOverflowError e) {
      throw invalid(file, 1, "the file is nested too deeply");
    }
  }

  /** The values of a map, in the order of the file. A key without a value is an empty map. */
  List<YamlValue> entries() {
    if (node.getTag().equals(Tag.NULL)) {
      return List.of();
    }
    if (!(node instanceof MappingNode map)) {
      throw invalid(name + " must have lines of 'key: value'");
    }
    Map<String, YamlValue> entries = new LinkedHashMap<>();
    for (NodeTuple tuple : map.getValue()) {
      YamlValue entry = child(tuple.getKeyNode(), keyOf(tuple), tuple.getValueNode());
      if (entry.name.isEmpty()) {
        throw entry.invalid("a key in " + name + " is not a name");
      }
      YamlValue earlier = entries.put(entry.name, entry);
      if (earlier != null) {
        throw entry.invalid(
            "%s is given twice, first in line %s%s"
                .formatted(
                    earlier.name,
                    earlier.line,
                    earlier.file.equals(entry.file) ? "" : " of " + earlier.file));
      }
    }
    return List.copyOf(entries.values());
  }

  /** The values of the map under a key; none without the key. */
  List<YamlValue> entries(String key) {
    return find(key).map(YamlValue::entries).orElse(List.of());
  }

  List<YamlValue> elements() {
    if (!(node instanceof SequenceNode list)) {
      throw invalid(name + " must be a list; an empty one is []");
    }
    return list.getValue().stream().map(each -> child(each, name, each)).toList();
  }

  /** The elements of a list, or else this value alone. */
  List<YamlValue> oneOrMore() {
    List<YamlValue> all = node instanceof SequenceNode ? elements() : List.of(this);
    if (all.isEmpty()) {
      throw invalid(name + " is an empty list, expected a value");
    }
    return all;
  }

  /** Refuses all other keys of a map. */
  void allow(List<String> keys) {
    for (YamlValue entry : entries()) {
      if (!keys.contains(entry.name)) {
        throw entry.invalid(
            "unknown key '%s' in %s, expected one of %s"
                .formatted(entry.name, name, String.join(", ", keys)));
      }
    }
  }

  Optional<YamlValue> find(String key) {
    return entries().stream().filter(entry -> entry.name.equals(key)).findFirst();
  }

  YamlValue require(String key) {
    return find(key).orElseThrow(() -> invalid("'%s' is missing in %s".formatted(key, name)));
  }

  String text() {
    if (!(node instanceof ScalarNode scalar) || node.getTag().equals(Tag.NULL)) {
      throw invalid(name + " must have a single value");
    }
    return scalar.getValue();
  }

  <T> T as(Function<String, T> parser) {
    String text = text();
    return check(() -> parser.apply(text));
  }

  /** The value as a whole number above 0. */
  int count() {
    if (!text().matches("0*[1-9][0-9]{0,8}")) {
      throw invalid(
          "%s is '%s', expected a whole number from 1 to 999999999".formatted(name, text()));
    }
    return Integer.parseInt(text());
  }

  /** The constant that the value names, in any case, with or without dashes and underscores. */
  <E extends Enum<E>> E oneOf(E[] constants) {
    String word = text().replaceAll("[-_]", "");
    return Stream.of(constants)
        .filter(each -> each.name().replace("_", "").equalsIgnoreCase(word))
        .findFirst()
        .orElseThrow(
            () ->
                invalid(
                    "%s is '%s', expected one of %s"
                        .formatted(
                            name,
                            text(),
                            Stream.of(constants)
                                .map(YamlValue::spelled)
                                .collect(Collectors.joining(", ")))));
  }

  static String spelled(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Runs a check or a request, and adds this value's place to its failure. */
  <T extends @Nullable Object> T check(Supplier<T> action) {
    try {
      return action.get();
    } catch (StreamException e) {
      throw files.stream().anyMatch(each -> String.valueOf(e.getMessage()).startsWith(each + ":"))
          ? e
          : new StreamException(e.code(), file + ":" + line + ": " + e.getMessage(), e);
    }
  }

  /** As {@link #check}, without a result. */
  void run(Runnable action) {
    check(
        () -> {
          action.run();
          return this;
        });
  }

  StreamException invalid(String reason) {
    return invalid(file, line, reason);
  }

  private static StreamException invalid(String file, int line, String reason) {
    return new StreamException(ErrorCode.INVALID_CONFIG, file + ":" + line + ": " + reason);
  }

  private static int lineOf(Optional<Mark> mark) {
    return mark.map(at -> at.getLine() + 1).orElse(1);
  }
}
