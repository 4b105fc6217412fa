package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A comparison of two JSON Schemas: does one allow all that the other allows? For each keyword of
 * the reader, a rule says what in the writer's schema implies it. Where there is no rule, only the
 * same keyword will do.
 *
 * <p>The writer's schema is a list of which all holds for the records: a schema, what it refers to,
 * the parts of its {@code allOf}, and one branch at a time of {@code anyOf} and {@code oneOf}.
 *
 * <p>The comparison recurses through all its steps, so it is in one class.
 *
 * <p>Threading: one thread, one comparison.
 */
final class JsonSchemaCompatibility {
  /** Branches within branches multiply. */
  private static final int MAX_STEPS = 100_000;

  /** Each level takes up to ten frames of a worker's stack. */
  private static final int MAX_DEPTH = 400;

  private static final List<String> UNEVALUATED =
      List.of("unevaluatedProperties", "unevaluatedItems");
  private static final List<String> TOO_COMPLEX = List.of(CompatibilityLevel.TOO_COMPLEX);

  private static final List<String> CHOICES = List.of("anyOf", "oneOf");

  /** The type of value that a keyword is for; others ignore it. */
  private static final Map<String, String> TYPES = types();

  private final JsonSchemaNode reader;
  private final JsonSchemaNode writer;

  /** The problems of a part of the reader's schema with what holds for the records there. */
  private final Map<List<Integer>, List<String>> compared = new HashMap<>();

  private final IdentityHashMap<JsonNode, Integer> numbers = new IdentityHashMap<>();
  private final IdentityHashMap<JsonNode, JsonSchemaNode> withoutChoice = new IdentityHashMap<>();
  private final boolean sameDocuments;
  private int steps;
  private int depth;

  /** The plain forms of the keywords that begin with "unevaluated", by their schema's number. */
  private final Map<String, Optional<JsonSchemaNode>> unevaluated = new HashMap<>();

  JsonSchemaCompatibility(JsonSchemaDocuments reader, JsonSchemaDocuments writer) {
    this.reader = reader.rootNode();
    this.writer = writer.rootNode();
    this.sameDocuments = reader.isSame(writer);
  }

  private static Map<String, String> types() {
    Map<String, List<String>> keywords =
        Map.of(
            "integer",
            List.of("maximum", "exclusiveMaximum", "minimum", "exclusiveMinimum", "multipleOf"),
            "string",
            List.of("maxLength", "minLength", "pattern", "format"),
            "array",
            List.of(
                "items",
                "prefixItems",
                "additionalItems",
                "unevaluatedItems",
                "maxItems",
                "minItems",
                "uniqueItems",
                "contains",
                "minContains",
                "maxContains"),
            "object",
            List.of(
                "properties",
                "patternProperties",
                "additionalProperties",
                "unevaluatedProperties",
                "propertyNames",
                "required",
                "maxProperties",
                "minProperties",
                "dependencies",
                "dependentRequired",
                "dependentSchemas"));
    Map<String, String> types = new HashMap<>();
    keywords.forEach((type, names) -> names.forEach(name -> types.put(name, type)));
    return types;
  }

  /** Why the reader's schema does not allow all that the writer's allows. */
  List<String> problems() {
    return List.copyOf(new LinkedHashSet<>(compare("", reader, List.of(writer))));
  }

  private List<String> compare(
      String path, @Nullable JsonSchemaNode part, List<JsonSchemaNode> writers) {
    return part == null || part.isAnything()
        ? List.of()
        : compareExpanded(path, part, expand(writers));
  }

  private List<JsonSchemaNode> expand(List<JsonSchemaNode> writers) {
    List<JsonSchemaNode> all = JsonSchemaNode.expand(writers);
    for (JsonSchemaNode record : List.copyOf(all)) {
      UNEVALUATED.forEach(keyword -> unevaluated(record, keyword).ifPresent(all::add));
    }
    return all;
  }

  private Optional<JsonSchemaNode> unevaluated(JsonSchemaNode schema, String keyword) {
    return schema.json().has(keyword)
        ? unevaluated.computeIfAbsent(
            keyword + numberOf(schema), key -> Optional.ofNullable(schema.unevaluated(keyword)))
        : Optional.empty();
  }

  /** Compares with schemas that are expanded, less the choices that are made. */
  private List<String> compareExpanded(
      String path, JsonSchemaNode part, List<JsonSchemaNode> records) {
    if (++steps > MAX_STEPS) {
      return TOO_COMPLEX;
    }
    List<Integer> pair = new ArrayList<>(List.of(numberOf(part)));
    records.forEach(record -> pair.add(numberOf(record)));
    List<String> known = compared.get(pair);
    if (known != null) {
      return known;
    }
    // What a schema says of itself, as a tree of nodes does, holds if all else holds.
    compared.put(pair, List.of());
    List<String> problems = List.of();
    if (records.stream().noneMatch(record -> record.isFalse() || isUnchanged(part, record))) {
      problems =
          ++depth > MAX_DEPTH
              ? List.of(CompatibilityLevel.TOO_DEEP)
              : compareChoices(path, part, records);
      depth--;
    }
    compared.put(pair, problems);
    return problems;
  }

  private boolean isUnchanged(JsonSchemaNode part, JsonSchemaNode record) {
    return part.json().equals(record.json())
        && (sameDocuments || part.json().findValue("$ref") == null);
  }

  private int numberOf(JsonSchemaNode schema) {
    return numbers.computeIfAbsent(schema.json(), json -> numbers.size());
  }

  /** Compares with each branch of the first choice that the writer's schema leaves. */
  private List<String> compareChoices(
      String path, JsonSchemaNode part, List<JsonSchemaNode> records) {
    for (int at = 0; at < records.size(); at++) {
      JsonSchemaNode record = records.get(at);
      for (String choice : CHOICES) {
        if (record.json().has(choice)) {
          List<String> problems = new ArrayList<>();
          for (JsonSchemaNode branch : record.list(choice)) {
            List<JsonSchemaNode> next = new ArrayList<>(records);
            next.set(
                at, withoutChoice.computeIfAbsent(record.json(), json -> record.without(choice)));
            next.addAll(expand(List.of(branch)));
            problems.addAll(compareExpanded(path, part, next));
          }
          return problems;
        }
      }
    }
    return compareKeywords(path, part, records);
  }

  private List<String> compareKeywords(
      String path, JsonSchemaNode part, List<JsonSchemaNode> records) {
    if (part.isFalse()) {
      return List.of(where(path) + " is not allowed, but the records may have it");
    }
    List<String> problems = new ArrayList<>();
    if (part.json().has("$ref")) {
      problems.addAll(compareTarget(path, part, records));
      if (part.isReferenceAlone()) {
        return Collections.unmodifiableList(problems);
      }
    }
    Set<String> types = new TreeSet<>(JsonSchemaNode.TYPES);
    records.forEach(record -> types.retainAll(record.types()));
    for (Map.Entry<String, JsonNode> member : part.json().properties()) {
      String type = TYPES.get(member.getKey());
      if (type == null || types.contains(type)) {
        problems.addAll(compare(path, member.getKey(), part, records, types));
      }
    }
    return Collections.unmodifiableList(problems);
  }

  private List<String> compareTarget(
      String path, JsonSchemaNode part, List<JsonSchemaNode> records) {
    JsonSchemaNode target = part.target();
    if (target != null) {
      return compareExpanded(path, target, records);
    }
    JsonNode ref = part.json().get("$ref");
    return JsonSchemaValidator.isDraft(ref.asText())
        ? problemUnless(
            records.stream().anyMatch(record -> ref.equals(record.json().get("$ref"))),
            where(path) + " must be a schema itself, unlike the records")
        : List.of(where(path) + " refers to a schema that is missing");
  }

  /** The rules for keywords with schemas in them; the others are in {@link JsonSchemaLimits}. */
  private List<String> compare(
      String path,
      String keyword,
      JsonSchemaNode part,
      List<JsonSchemaNode> records,
      Set<String> types) {
    return switch (keyword) {
      case "allOf" -> {
        List<String> problems = new ArrayList<>();
        part.list(keyword)
            .forEach(branch -> problems.addAll(compareExpanded(path, branch, records)));
        yield problems;
      }
      case "anyOf", "oneOf" -> compareBranches(path, part.list(keyword), records);
      case "properties" -> compareProperties(path, part, records);
      case "additionalProperties" -> compareAdditionalProperties(path, part, records);
      case "patternProperties" -> comparePatterns(path, part, records);
      case "items", "prefixItems", "additionalItems" -> compareItems(path, part, records);
      case "dependencies", "dependentRequired", "dependentSchemas" ->
          compareDependencies(path, keyword, part, records);
      case "contains" -> compareContains(path, part, records);
      case "propertyNames" ->
          problemUnless(
              JsonSchemaNode.all(records, keyword).stream()
                  .anyMatch(has -> compare(path, part.get(keyword), List.of(has)).isEmpty()),
              where(path) + " has another " + keyword + " than the records");
      case "not" ->
          problemUnless(
              JsonSchemaNode.all(records, keyword).stream()
                  .anyMatch(
                      has ->
                          compare(path, has, JsonSchemaNode.all(List.of(part), "not")).isEmpty()),
              where(path) + " excludes other values than in the records");
      default -> {
        Optional<JsonSchemaNode> plain =
            UNEVALUATED.contains(keyword) ? unevaluated(part, keyword) : Optional.empty();
        if (plain.isPresent()) {
          yield compareExpanded(path, plain.get(), records);
        }
        String problem = JsonSchemaLimits.problem(keyword, part, records, types, sameDocuments);
        yield problemUnless(problem.isEmpty(), where(path) + " " + problem);
      }
    };
  }

  private List<String> compareContains(
      String path, JsonSchemaNode part, List<JsonSchemaNode> records) {
    boolean allowsAll = JsonSchemaLimits.minContains(part) == 0 && !part.json().has("maxContains");
    return problemUnless(
        allowsAll
            || records.stream()
                .filter(record -> record.json().has("contains"))
                .filter(record -> JsonSchemaLimits.hasContainsCounts(part, record, sameDocuments))
                .map(record -> JsonSchemaNode.all(List.of(record), "contains"))
                .anyMatch(has -> compare(path, part.get("contains"), has).isEmpty()),
        where(path) + " has another contains than the records");
  }

  /** Compares what must hold for an object that has a certain property. */
  private List<String> compareDependencies(
      String path, String keyword, JsonSchemaNode part, List<JsonSchemaNode> records) {
    List<String> problems = new ArrayList<>();
    for (String name : part.names(keyword)) {
      JsonSchemaNode wanted = Objects.requireNonNull(part.child(keyword, name));
      if (property(records, name).stream().anyMatch(JsonSchemaNode::isFalse)) {
        continue;
      }
      if (wanted.json().isArray()) {
        Set<String> missing = new TreeSet<>();
        wanted.json().forEach(other -> missing.add(other.asText()));
        missing.removeAll(JsonSchemaLimits.requiredWith(name, records));
        problems.addAll(
            problemUnless(
                missing.isEmpty(),
                "%s requires %s beside %s, which the records may lack"
                    .formatted(where(path), String.join(", ", missing), name)));
      } else {
        List<JsonSchemaNode> known = new ArrayList<>(records);
        for (JsonSchemaNode record : records) {
          Stream.of(record.child("dependencies", name), record.child("dependentSchemas", name))
              .filter(has -> has != null && !has.json().isArray())
              .forEach(has -> known.addAll(expand(List.of(has))));
        }
        problems.addAll(compareExpanded(path, wanted, known));
      }
    }
    return problems;
  }

  /** The problems of the branch that has fewest; most often one is as it was. */
  private List<String> compareBranches(
      String path, List<JsonSchemaNode> branches, List<JsonSchemaNode> records) {
    if (branches.stream()
        .anyMatch(branch -> records.stream().anyMatch(record -> isUnchanged(branch, record)))) {
      return List.of();
    }
    List<String> fewest = TOO_COMPLEX;
    for (int at = 0; at < branches.size() && (at == 0 || !fewest.isEmpty()); at++) {
      List<String> problems = compareExpanded(path, branches.get(at), records);
      fewest = at == 0 || problems.size() < fewest.size() ? problems : fewest;
    }
    return fewest;
  }

  private static List<String> problemUnless(boolean fine, String problem) {
    return fine ? List.of() : List.of(problem);
  }

  private static String where(String path) {
    return path.isEmpty()
        ? "the schema"
        : "'" + (path.startsWith(".") ? path.substring(1) : path) + "'";
  }

  private List<JsonSchemaNode> property(List<JsonSchemaNode> records, String name) {
    // Each name is matched with each pattern.
    records.forEach(record -> steps += record.json().path("patternProperties").size());
    return records.stream().flatMap(record -> record.property(name).stream()).toList();
  }

  private List<String> compareProperties(
      String path, JsonSchemaNode part, List<JsonSchemaNode> records) {
    List<String> problems = new ArrayList<>();
    for (String name : part.names("properties")) {
      if (steps > MAX_STEPS) {
        return TOO_COMPLEX;
      }
      String inner = path + "." + name;
      List<JsonSchemaNode> written = property(records, name);
      List<String> found = compare(inner, part.child("properties", name), written);
      problems.addAll(
          written.isEmpty() && !found.isEmpty()
              ? List.of(
                  where(inner)
                      + " is new, and the records may have anything there, since their schema"
                      + " allows additional properties")
              : found);
    }
    return Collections.unmodifiableList(problems);
  }

  /** Compares properties that the reader does not name. */
  private List<String> compareAdditionalProperties(
      String path, JsonSchemaNode part, List<JsonSchemaNode> records) {
    JsonSchemaNode additional = part.get("additionalProperties");
    Set<String> others = new TreeSet<>();
    records.forEach(record -> others.addAll(record.names("properties")));
    List<String> problems = new ArrayList<>();
    for (String name : others) {
      if (part.property(name).contains(additional)) {
        problems.addAll(compare(path + "." + name, additional, property(records, name)));
      }
    }
    for (JsonSchemaNode record : records) {
      for (String pattern : record.names("patternProperties")) {
        if (part.child("patternProperties", pattern) == null) {
          problems.addAll(
              compare(
                  path + "." + pattern,
                  additional,
                  List.of(Objects.requireNonNull(record.child("patternProperties", pattern)))));
        }
      }
    }
    problems.addAll(
        compare(path + ".*", additional, JsonSchemaNode.all(records, "additionalProperties")));
    return problems;
  }

  private List<String> comparePatterns(
      String path, JsonSchemaNode part, List<JsonSchemaNode> records) {
    List<String> problems = new ArrayList<>();
    for (String pattern : part.names("patternProperties")) {
      JsonSchemaNode schema = part.child("patternProperties", pattern);
      List<JsonSchemaNode> same =
          records.stream()
              .map(record -> record.child("patternProperties", pattern))
              .filter(Objects::nonNull)
              .toList();
      problems.addAll(
          compare(
              path + "." + pattern,
              schema,
              same.isEmpty() ? JsonSchemaNode.all(records, "additionalProperties") : same));
      for (JsonSchemaNode record : records) {
        for (String name : record.names("properties")) {
          if (JsonSchemaValidator.matches(pattern, name)) {
            problems.addAll(compare(path + "." + name, schema, property(records, name)));
          }
        }
      }
    }
    return problems;
  }

  private List<String> compareItems(
      String path, JsonSchemaNode part, List<JsonSchemaNode> records) {
    int count = part.itemCount();
    for (JsonSchemaNode record : records) {
      count = Math.max(count, record.itemCount());
    }
    List<String> problems = new ArrayList<>();
    // The last one stands for all that follow.
    for (int at = 0; at <= count; at++) {
      int index = at;
      List<JsonSchemaNode> written =
          records.stream().map(record -> record.item(index)).filter(Objects::nonNull).toList();
      problems.addAll(
          compare(path + (at == count ? "[]" : "[" + at + "]"), part.item(at), written));
    }
    return problems;
  }
}
