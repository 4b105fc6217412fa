package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The rules that compare keywords of JSON Schema without other schemas in them, such as {@code
 * maximum}: what the writer's schema has to say so that the reader's keyword holds for all records.
 *
 * <p>Threading: stateless.
 */
final class JsonSchemaLimits {
  private JsonSchemaLimits() {}

  /**
   * Why a keyword may refuse some records; empty if it cannot.
   *
   * @param records the schemas that hold for them
   * @param types the types that those allow
   * @param sameDocuments whether a reference means the same in both schemas
   */
  static String problem(
      String keyword,
      JsonSchemaNode part,
      List<JsonSchemaNode> records,
      Set<String> types,
      boolean sameDocuments) {
    JsonNode value = part.json().get(keyword);
    return switch (keyword) {
      case "type" -> compareTypes(part, types);
      case "enum", "const" -> compareValues(part, records);
      case "required" -> compareRequired(part, records);
      case "maximum", "exclusiveMaximum" -> compareBounds(keyword, part, records, true);
      case "minimum", "exclusiveMinimum" -> compareBounds(keyword, part, records, false);
      case "multipleOf" ->
          unless(hasAny(records, keyword, has -> isMultiple(has, value)), part, keyword);
      case "maxLength", "maxItems", "maxProperties" ->
          unless(hasAny(records, keyword, has -> has.asLong() <= value.asLong()), part, keyword);
      case "minLength", "minItems", "minProperties" ->
          unless(
              value.asLong() <= 0
                  || hasAny(records, keyword, has -> has.asLong() >= value.asLong()),
              part,
              keyword);
      case "uniqueItems" ->
          unless(
              !value.asBoolean() || hasAny(records, keyword, JsonNode::asBoolean), part, keyword);
      case "pattern", "format" -> unless(hasAny(records, keyword, value::equals), part, keyword);
      case "if",
          "then",
          "else",
          "unevaluatedItems",
          "unevaluatedProperties",
          "$dynamicRef",
          "$recursiveRef" ->
          isUnchanged(keyword, part, records, sameDocuments)
              ? ""
              : "has another " + keyword + ", and what that changes has no rule";
      // A title says nothing of values, and neither does a keyword that no draft knows.
      default -> "";
    };
  }

  /** Whether the records have as many items as {@code contains} wants, and no more. */
  static boolean hasContainsCounts(
      JsonSchemaNode part, JsonSchemaNode record, boolean sameDocuments) {
    JsonNode most = part.json().path("maxContains");
    // More items may fit another schema than were counted.
    return minContains(record) >= minContains(part)
        && (most.isMissingNode()
            || (record.json().path("maxContains").asLong(Long.MAX_VALUE) <= most.asLong()
                && isUnchanged("contains", part, List.of(record), sameDocuments)));
  }

  static long minContains(JsonSchemaNode schema) {
    return schema.json().path("minContains").asLong(1);
  }

  /** The properties that the records have whenever they have this one. */
  static Set<String> requiredWith(String name, List<JsonSchemaNode> records) {
    Set<String> required = new HashSet<>(Set.of(name));
    for (JsonSchemaNode record : records) {
      JsonNode json = record.json();
      Stream.of(
              json.path("required"),
              json.path("dependencies").path(name),
              json.path("dependentRequired").path(name))
          .filter(JsonNode::isArray)
          .forEach(names -> names.forEach(other -> required.add(other.asText())));
    }
    return required;
  }

  private static String unless(boolean fine, JsonSchemaNode part, String keyword) {
    return fine ? "" : "has " + keyword + " " + part.json().get(keyword) + ", unlike the records";
  }

  private static boolean hasAny(
      List<JsonSchemaNode> records, String keyword, Predicate<JsonNode> fine) {
    return records.stream()
        .map(record -> record.json().get(keyword))
        .filter(Objects::nonNull)
        .anyMatch(fine);
  }

  private static String compareTypes(JsonSchemaNode part, Set<String> types) {
    Set<String> others = new TreeSet<>(types);
    others.removeAll(part.types());
    if (others.contains("number")) {
      others.remove("integer");
    }
    return others.isEmpty()
        ? ""
        : "cannot be " + String.join(" or ", others) + ", as in the records";
  }

  private static String compareValues(JsonSchemaNode part, List<JsonSchemaNode> records) {
    Set<JsonNode> missing = null;
    for (JsonSchemaNode record : records) {
      Set<JsonNode> others = new HashSet<>(record.values());
      if (!others.isEmpty()) {
        others.removeAll(part.values());
        missing = others;
        if (others.isEmpty()) {
          return "";
        }
      }
    }
    return missing == null
        ? "allows single values only, unlike the records"
        : "lacks values of the records: " + missing;
  }

  private static String compareRequired(JsonSchemaNode part, List<JsonSchemaNode> records) {
    Set<String> missing = new TreeSet<>();
    part.json().path("required").forEach(name -> missing.add(name.asText()));
    records.forEach(
        record -> record.json().path("required").forEach(name -> missing.remove(name.asText())));
    // Readers fill in a default.
    missing.removeIf(name -> part.json().path("properties").path(name).has("default"));
    return missing.isEmpty()
        ? ""
        : "requires " + String.join(", ", missing) + ", which the records may lack";
  }

  private static String compareBounds(
      String keyword, JsonSchemaNode part, List<JsonSchemaNode> records, boolean upper) {
    boolean fine =
        part.bounds(upper).stream()
            .allMatch(
                bound ->
                    records.stream()
                        .flatMap(record -> record.bounds(upper).stream())
                        .anyMatch(has -> has.isWithin(bound)));
    return unless(fine, part, keyword);
  }

  private static boolean isMultiple(JsonNode value, JsonNode of) {
    BigDecimal divisor = of.decimalValue();
    return divisor.signum() > 0 && value.decimalValue().remainder(divisor).signum() == 0;
  }

  /** Whether the records have the same, and it means the same there. */
  private static boolean isUnchanged(
      String keyword, JsonSchemaNode part, List<JsonSchemaNode> records, boolean sameDocuments) {
    JsonNode value = part.json().get(keyword);
    // These two depend on all that stands beside them.
    boolean alone = !keyword.startsWith("unevaluated");
    String text = part.json().toString();
    boolean refers = text.contains("$ref\"") || text.contains("Ref\"");
    return (sameDocuments || !refers)
        && records.stream()
            .anyMatch(
                record ->
                    alone
                        ? value.equals(record.json().get(keyword))
                        : part.json().equals(record.json()));
  }
}
