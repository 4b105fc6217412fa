package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A schema or a part of one, with the document that its {@code $ref} starts from. It reads keywords
 * alike in all drafts.
 *
 * <p>Threading: immutable.
 */
record JsonSchemaNode(JsonNode json, JsonNode document, JsonSchemaDocuments documents) {
  static final Set<String> TYPES =
      Set.of("null", "boolean", "integer", "number", "string", "array", "object");

  /** Keywords by which it depends on the value what is evaluated. */
  private static final List<String> CONDITIONAL =
      List.of(
          "anyOf",
          "oneOf",
          "if",
          "dependentSchemas",
          "dependencies",
          "contains",
          "$dynamicRef",
          "$recursiveRef");

  /** A bound of a number's value. */
  record Bound(BigDecimal value, boolean exclusive) {
    /** Whether all numbers below this upper bound are below another. */
    boolean isWithin(Bound other) {
      int order = value.compareTo(other.value);
      return order < 0 || (order == 0 && (exclusive || !other.exclusive));
    }
  }

  private JsonSchemaNode at(JsonNode part) {
    return new JsonSchemaNode(part, document, documents);
  }

  /** The schema under a keyword, null if there is none. */
  @Nullable JsonSchemaNode get(String keyword) {
    JsonNode part = json.get(keyword);
    return part == null ? null : at(part);
  }

  /** The schemas in the array under a keyword. */
  List<JsonSchemaNode> list(String keyword) {
    List<JsonSchemaNode> parts = new ArrayList<>();
    json.path(keyword).forEach(part -> parts.add(at(part)));
    return parts;
  }

  boolean isFalse() {
    return json.isBoolean() && !json.booleanValue();
  }

  /** Whether a {@code $ref} stands alone, as up to draft 7; its neighbours count for nothing. */
  boolean isReferenceAlone() {
    return json.has("$ref") && !isSince2019();
  }

  private boolean isSince2019() {
    return document.path("$schema").asText().contains("/draft/20");
  }

  /**
   * A schema that says the same as {@code unevaluatedProperties} or {@code unevaluatedItems} with
   * the keywords of older drafts; null if there is none, as where branches decide what is
   * evaluated.
   */
  @Nullable JsonSchemaNode unevaluated(String keyword) {
    if (!json.has(keyword) || !isSince2019()) {
      return null;
    }
    boolean ofItems = keyword.equals("unevaluatedItems");
    ObjectNode plain = JsonNodeFactory.instance.objectNode();
    int itemCount = 0;
    for (JsonSchemaNode part : expand(List.of(this))) {
      if (CONDITIONAL.stream().anyMatch(part.json::has)
          || (part.json.has("$ref") && part.target() == null)) {
        return null;
      }
      boolean evaluatesAll =
          ofItems ? part.item(part.itemCount()) != null : part.json.has("additionalProperties");
      if (evaluatesAll || (!part.json.equals(json) && part.json.has(keyword))) {
        return at(JsonNodeFactory.instance.objectNode());
      }
      itemCount = Math.max(itemCount, part.itemCount());
      for (String names :
          ofItems ? List.<String>of() : List.of("properties", "patternProperties")) {
        part.names(names).forEach(name -> plain.withObjectProperty(names).put(name, true));
      }
    }
    for (int at = 0; ofItems && at < itemCount; at++) {
      plain.withArrayProperty("prefixItems").add(true);
    }
    return at(plain.set(ofItems ? "items" : "additionalProperties", json.get(keyword)));
  }

  /** What a {@code $ref} points to, null if there is none or it is lost. */
  @Nullable JsonSchemaNode target() {
    JsonNode ref = json.get("$ref");
    return ref == null || !ref.isTextual() ? null : documents.resolve(ref, document);
  }

  /** The types that a value may have; integers are numbers too. */
  Set<String> types() {
    Set<String> types = new HashSet<>();
    JsonNode type = json.path("type");
    if (type.isTextual()) {
      types.add(type.textValue());
    }
    type.forEach(name -> types.add(name.asText()));
    if (type.isMissingNode()) {
      values().forEach(value -> types.add(typeOf(value)));
    }
    if (types.contains("number")) {
      types.add("integer");
    }
    return types.isEmpty() ? TYPES : types;
  }

  private static String typeOf(JsonNode value) {
    return switch (value.getNodeType()) {
      case NUMBER -> value.isIntegralNumber() ? "integer" : "number";
      default -> value.getNodeType().name().toLowerCase(Locale.ROOT);
    };
  }

  /** The values that {@code enum} or {@code const} allow, empty if any. */
  Set<JsonNode> values() {
    Set<JsonNode> values = new HashSet<>();
    json.path("enum").forEach(values::add);
    if (json.has("const")) {
      values.add(json.get("const"));
    }
    return values;
  }

  /** Upper bounds, or lower ones with the sign turned, so that both compare alike. */
  List<Bound> bounds(boolean upper) {
    JsonNode inclusive = json.path(upper ? "maximum" : "minimum");
    JsonNode exclusive = json.path(upper ? "exclusiveMaximum" : "exclusiveMinimum");
    List<Bound> bounds = new ArrayList<>();
    if (inclusive.isNumber()) {
      // In draft 4 the other keyword says of which kind this one is.
      bounds.add(bound(inclusive, upper, exclusive.asBoolean() && exclusive.isBoolean()));
    }
    if (exclusive.isNumber()) {
      bounds.add(bound(exclusive, upper, true));
    }
    return bounds;
  }

  private static Bound bound(JsonNode value, boolean upper, boolean exclusive) {
    return new Bound(upper ? value.decimalValue() : value.decimalValue().negate(), exclusive);
  }

  /** How many items of an array have a schema of their own. */
  int itemCount() {
    return json.has("prefixItems")
        ? json.get("prefixItems").size()
        : json.path("items").isArray() ? json.get("items").size() : 0;
  }

  /** The schema of an item, null if it may be anything. */
  @Nullable JsonSchemaNode item(int index) {
    if (index < itemCount()) {
      return at((json.has("prefixItems") ? json.get("prefixItems") : json.get("items")).get(index));
    }
    return get(json.path("items").isArray() ? "additionalItems" : "items");
  }

  /** The schemas that a property must fulfil; none if it may be anything. */
  List<JsonSchemaNode> property(String name) {
    List<JsonSchemaNode> schemas = new ArrayList<>();
    if (json.path("properties").has(name)) {
      schemas.add(at(json.get("properties").get(name)));
    }
    for (Map.Entry<String, JsonNode> pattern : json.path("patternProperties").properties()) {
      if (JsonSchemaValidator.matches(pattern.getKey(), name)) {
        schemas.add(at(pattern.getValue()));
      }
    }
    JsonSchemaNode other = get("additionalProperties");
    if (schemas.isEmpty() && other != null) {
      schemas.add(other);
    }
    return schemas;
  }

  /** The names in the object under a keyword, such as {@code properties}. */
  Set<String> names(String keyword) {
    Set<String> names = new LinkedHashSet<>();
    json.path(keyword).fieldNames().forEachRemaining(names::add);
    return names;
  }

  /** A schema in the object under a keyword, null if there is none. */
  @Nullable JsonSchemaNode child(String keyword, String name) {
    JsonNode part = json.path(keyword).get(name);
    return part == null ? null : at(part);
  }

  /** The schemas that some of these have under a keyword. */
  static List<JsonSchemaNode> all(List<JsonSchemaNode> schemas, String keyword) {
    return schemas.stream().map(schema -> schema.get(keyword)).filter(Objects::nonNull).toList();
  }

  JsonSchemaNode without(String keyword) {
    ObjectNode rest = JsonTree.copy(json);
    rest.remove(keyword);
    return at(rest);
  }

  boolean isAnything() {
    return (json.isObject() && json.isEmpty()) || (json.isBoolean() && json.booleanValue());
  }

  /** Schemas that hold together, with what they refer to and the parts of their {@code allOf}. */
  static List<JsonSchemaNode> expand(List<JsonSchemaNode> schemas) {
    List<JsonSchemaNode> all = new ArrayList<>();
    Set<JsonNode> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<JsonSchemaNode> left = new ArrayDeque<>(schemas);
    while (!left.isEmpty()) {
      JsonSchemaNode next = left.removeFirst();
      if (!next.isAnything() && seen.add(next.json)) {
        JsonSchemaNode target = next.target();
        if (target != null) {
          left.addFirst(target);
        }
        if (!next.isReferenceAlone()) {
          all.add(next);
          left.addAll(next.list("allOf"));
        } else if (target == null) {
          // Such as the schema of a draft, of which only the name is compared.
          all.add(
              next.at(JsonNodeFactory.instance.objectNode().set("$ref", next.json.get("$ref"))));
        }
      }
    }
    return all;
  }
}
