package io.millrace.filter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.filter.TestRecords.Given;
import io.millrace.record.StoredRecords;
import io.millrace.testing.Seeds;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Random queries on random records, against a plain evaluator that works on JSON trees. */
final class QueryPropertyTest {
  private static final ObjectMapper JSON =
      new ObjectMapper()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
  private static final List<String> NUMBERS =
      List.of(
          "0", "-0.0", "1", "1.0", "10e-1", "-7", "2.5", "9007199254740992", "9007199254740993");
  private static final List<String> TEXTS =
      List.of("", "a", "ab", "b", "1", "01", "2.50", "true", "it's", "\"", "é", "\uFFEE", "🛫");
  private static final List<String> PATHS = List.of("/a", "/b", "/a/a", "/a/b", "/b/0", "/a/1/b");

  private Random random;

  /** A condition, and its truth for a record: null if it is unknown. */
  private record Reference(String text, Function<Given, Boolean> truth) {}

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Seeds.sample(2, 6));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldAnswerAsTheReferenceAloneAndInAnIndex(long seed) {
    // given
    random = new Random(seed);
    List<Given> records = Stream.generate(this::record).limit(150).toList();
    List<Reference> conditions = Stream.generate(() -> condition(3)).limit(250).toList();
    FilterIndex<Integer> index = new FilterIndex<>();
    Map<Integer, List<Long>> byIndex = new HashMap<>();
    for (int i = 0; i < conditions.size(); i++) {
      FilterIndex<Integer>.Entry passing = index.add(Query.of(condition(2).text(), null), -1);
      index.add(Query.of(conditions.get(i).text(), null), i);
      index.remove(passing);
      byIndex.put(i, new ArrayList<>());
    }

    // when
    try (StoredRecords stored = TestRecords.stored(records)) {
      for (; stored.hasMore(); stored.skip()) {
        List<Integer> matched = new ArrayList<>();
        long offset = index.match(stored.current(), TestRecords.NO_SCHEMAS, matched).offset();
        matched.forEach(i -> byIndex.get(i).add(offset));
      }
    }

    // then
    for (int i = 0; i < conditions.size(); i++) {
      Reference condition = conditions.get(i);
      List<Long> expected =
          LongStream.range(0, records.size())
              .filter(at -> Boolean.TRUE.equals(condition.truth().apply(records.get((int) at))))
              .boxed()
              .toList();
      Filtered alone = TestRecords.scan(Query.of(condition.text(), null), records);
      assertThat(List.copyOf(TestRecords.values(alone).keySet()))
          .as(condition.text())
          .isEqualTo(expected);
      assertThat(byIndex.get(i)).as(condition.text()).isEqualTo(expected);
    }
    assertThat(byIndex.values().stream().filter(some -> some.size() % records.size() != 0))
        .hasSizeGreaterThan(conditions.size() / 2);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void shouldSelectAsTheReference(long seed) {
    random = new Random(seed);
    for (int i = 0; i < 500; i++) {
      // given
      String value = damagedSometimes(json(3));
      List<String> paths = List.of(any(PATHS.subList(0, 4)), any(PATHS.subList(0, 4)));
      ObjectNode expected = JSON.createObjectNode();
      for (String path : paths) {
        JsonNode found = tree(value).at(path);
        if (!found.isMissingNode()) {
          int last = path.lastIndexOf('/');
          expected.withObject(path.substring(0, last)).set(path.substring(last + 1), found);
        }
      }

      // when
      String select =
          paths.stream().map(path -> "value" + steps(path)).collect(Collectors.joining(","));
      Filtered filtered =
          TestRecords.scan(Query.of(null, select), List.of(new Given(0, null, value, null)));

      // then
      assertThat(tree(TestRecords.values(filtered).get(0L))).as(select + value).isEqualTo(expected);
    }
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Given record() {
    return new Given(
        random.nextInt(4), content(), content(), random.nextBoolean() ? any(TEXTS) : null);
  }

  private String content() {
    return switch (random.nextInt(8)) {
      case 0 -> null;
      case 1, 2 -> any(TEXTS);
      case 3 -> any(NUMBERS);
      default -> damagedSometimes(json(3));
    };
  }

  private String damagedSometimes(String json) {
    return random.nextInt(10) > 0 ? json : any(List.of(json + "}", json + " 1", "{" + json));
  }

  private String json(int depth) {
    String space = any(List.of("", "", " ", "\n"));
    int kind = depth == 3 ? 0 : random.nextInt(depth == 0 ? 3 : 0, 8);
    StringJoiner parts = new StringJoiner("," + space);
    for (int i = kind < 3 ? random.nextInt(4) : 0; i > 0; i--) {
      parts.add(
          (kind == 2 ? "" : any(List.of("\"a\":", "\"b\" :", "\"\\u0061\":"))) + json(depth - 1));
    }
    String json =
        switch (kind) {
          case 0, 1 -> "{" + parts + "}";
          case 2 -> "[" + parts + "]";
          case 3, 4 -> any(NUMBERS);
          case 5, 6 ->
              new TextNode(any(TEXTS)).toString().replace("b", any(List.of("b", "\\u0062")));
          default -> any(List.of("true", "false", "null"));
        };
    return space + json + space;
  }

  private Reference condition(int depth) {
    int kind = depth == 0 ? 3 : random.nextInt(6);
    if (kind > 2) {
      return comparison();
    }
    Reference one = condition(depth - 1);
    Reference other = condition(depth - 1);
    return switch (kind) {
      case 0 -> new Reference("NOT (" + one.text() + ")", not(one.truth()));
      case 1 ->
          new Reference("(" + one.text() + ") or " + other.text(), or(one.truth(), other.truth()));
      default ->
          new Reference(
              "(" + one.text() + ") AND (" + other.text() + ")",
              not(or(not(one.truth()), not(other.truth()))));
    };
  }

  private static Function<Given, Boolean> not(Function<Given, Boolean> truth) {
    return truth.andThen(one -> one == null ? null : !one);
  }

  private static Function<Given, Boolean> or(
      Function<Given, Boolean> one, Function<Given, Boolean> other) {
    return record -> {
      List<Boolean> both = Arrays.asList(one.apply(record), other.apply(record));
      return both.contains(true) ? Boolean.TRUE : both.contains(null) ? null : Boolean.FALSE;
    };
  }

  private Reference comparison() {
    String path = any(PATHS);
    Map.Entry<String, Function<Given, JsonNode>> field =
        switch (random.nextInt(8)) {
          case 0, 1 -> Map.entry("key", record -> text(record.key()));
          case 2 -> Map.entry("value", record -> text(record.value()));
          case 3 -> Map.entry("header.h", record -> text(record.header()));
          case 4 -> Map.entry("key" + steps(path), record -> tree(record.key()).at(path));
          case 5 -> Map.entry("timestamp", record -> tree("" + record.timestampMs()));
          default -> Map.entry("value" + steps(path), record -> tree(record.value()).at(path));
        };
    boolean isTime = field.getKey().equals("timestamp");
    Function<Given, JsonNode> read = field.getValue();
    JsonNode one = literal(isTime);
    JsonNode other = literal(isTime);
    String operator = any(List.of("=", "=", "!=", "<", "<=", ">", ">=", "IN", "IS", "STARTS"));
    String start = field.getKey() + " " + operator + " ";
    if (operator.equals("IN")) {
      return new Reference(
          start + "(" + spelled(one) + "," + spelled(other) + ")",
          or(read.andThen(it -> holds(it, "=", one)), read.andThen(it -> holds(it, "=", other))));
    } else if (operator.equals("IS") || (operator.equals("STARTS") && !one.isTextual())) {
      return new Reference(
          field.getKey() + " IS NULL", read.andThen(it -> it.isNull() || it.isMissingNode()));
    } else if (operator.equals("STARTS")) {
      return new Reference(
          start + "WITH " + spelled(one),
          read.andThen(it -> it.isTextual() ? it.asText().startsWith(one.asText()) : null));
    }
    return new Reference(start + spelled(one), read.andThen(it -> holds(it, operator, one)));
  }

  private JsonNode literal(boolean isNumber) {
    int kind = isNumber ? 0 : random.nextInt(7);
    return kind < 3
        ? tree(any(NUMBERS))
        : kind < 6 ? text(any(TEXTS)) : tree("" + random.nextBoolean());
  }

  private static String spelled(JsonNode literal) {
    return literal.isTextual()
        ? "'" + literal.asText().replace("'", "''") + "'"
        : literal.toString();
  }

  private static Boolean holds(JsonNode actual, String operator, JsonNode literal) {
    int order;
    if (literal.isNumber()
        && actual.isValueNode()
        && actual.asText().matches("-?[0-9][-0-9.eE+]*")) {
      order = new BigDecimal(actual.asText()).compareTo(literal.decimalValue());
    } else if (literal.isTextual() && actual.isTextual()) {
      order =
          Arrays.compare(
              actual.asText().codePoints().toArray(), literal.asText().codePoints().toArray());
    } else if (literal.isBoolean() && actual.isBoolean()) {
      order = Boolean.compare(actual.asBoolean(), literal.asBoolean());
    } else {
      return null;
    }
    return operator.equals("!=")
        ? order != 0
        : operator.contains(order < 0 ? "<" : order > 0 ? ">" : "=");
  }

  private static String steps(String pointer) {
    return pointer.replaceAll("/([0-9])", "[$1]").replace('/', '.');
  }

  private static JsonNode text(String text) {
    return text == null ? MissingNode.getInstance() : new TextNode(text);
  }

  private static JsonNode tree(String json) {
    try {
      return json == null ? MissingNode.getInstance() : JSON.readTree(json);
    } catch (JsonProcessingException e) {
      return MissingNode.getInstance();
    }
  }
}
