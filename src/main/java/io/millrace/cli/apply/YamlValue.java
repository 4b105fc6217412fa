package io.millrace.cli.apply;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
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
 */
record YamlValue(String file, int line, String name, Node node) {
  private static final int MAX_CHARACTERS = 64 << 20;
  private static final int MAX_ALIASES = 100_000;

  static YamlValue parse(String file, String text) {
    LoadSettings settings =
        LoadSettings.builder()
            .setSchema(new CoreSchema())
            .setAllowNonScalarKeys(true)
            .setCodePointLimit(MAX_CHARACTERS)
            .setMaxAliasesForCollections(MAX_ALIASES)
            .build();
    try {
      Node root =
          new Compose(settings)
              .composeString(text)
              .orElseThrow(
                  () -> invalid(file, 1, "the file is empty; 'millrace export' writes one"));
      return new YamlValue(file, lineOf(root.getStartMark()), "the file", root);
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
      int at = lineOf(tuple.getKeyNode().getStartMark());
      if (!(tuple.getKeyNode() instanceof ScalarNode key) || key.getValue().isEmpty()) {
        throw invalid(file, at, "a key in " + name + " is not a name");
      }
      YamlValue earlier =
          entries.put(
              key.getValue(), new YamlValue(file, at, key.getValue(), tuple.getValueNode()));
      if (earlier != null) {
        throw invalid(
            file, at, "%s is given twice, first in line %s".formatted(earlier.name, earlier.line));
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
    return list.getValue().stream()
        .map(each -> new YamlValue(file, lineOf(each.getStartMark()), name, each))
        .toList();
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
      throw String.valueOf(e.getMessage()).startsWith(file + ":")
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
