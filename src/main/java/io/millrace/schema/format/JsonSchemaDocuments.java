package io.millrace.schema.format;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.AbsoluteIri;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A JSON Schema with the schemas that it refers to, where {@code $ref} is resolved. Nothing is
 * fetched.
 *
 * <p>Threading: immutable.
 */
final class JsonSchemaDocuments {
  /** Keywords whose values are data, in which {@code $ref} and {@code $id} mean nothing. */
  private static final Set<String> DATA = Set.of("examples", "default", "enum", "const");

  /** Keywords whose values have a schema under each name. */
  private static final Set<String> BY_NAME =
      Set.of(
          "properties",
          "patternProperties",
          "definitions",
          "$defs",
          "dependencies",
          "dependentSchemas");

  /** Each nested {@code $id} adds to the base of those within it. */
  private static final int MAX_URI_LENGTH = 1_000;

  private final JsonNode root;
  private final Map<String, JsonNode> references = new LinkedHashMap<>();

  /** Documents and their parts by {@code $id}, and references by the URIs that lead to them. */
  private final Map<String, JsonNode> ids = new HashMap<>();

  private final Map<String, JsonNode> anchors = new HashMap<>();

  /** The scope of each {@code $ref}, by the node of its text. */
  private final IdentityHashMap<JsonNode, Scope> scopes = new IdentityHashMap<>();

  /** The URI of each {@code $ref} beside an {@code $id}, by the one that the validator asks for. */
  private final Map<String, String> besideIds = new HashMap<>();

  /** The {@code $ref}s of the schema itself. */
  private final List<JsonNode> refs = new ArrayList<>();

  /**
   * The schema that fragments start from, and the URI that other references are relative to.
   *
   * @param base null if no {@code $id} or reference gives one
   */
  private record Scope(JsonNode resource, @Nullable String base) {
    /** As the validator resolves it. */
    String absolute(String uri) {
      return base == null || base.length() + uri.length() > MAX_URI_LENGTH
          ? uri
          : AbsoluteIri.resolve(base, uri);
    }
  }

  JsonSchemaDocuments(SchemaSource source) throws InvalidSchemaException {
    this.root = JsonTree.parse(source.text());
    for (SchemaSource.Reference reference : source.references()) {
      references.put(reference.name(), JsonTree.parse(reference.text()));
    }
    index(root, new Scope(root, null), refs);
    Set<String> waiting = new LinkedHashSet<>(references.keySet());
    Deque<JsonNode> left = new ArrayDeque<>(refs);
    // A reference without an $id has the URI by which it is reached, so referrers come first.
    while (!left.isEmpty() || !waiting.isEmpty()) {
      JsonNode ref = left.poll();
      String name = ref == null ? waiting.iterator().next() : uriOf(ref);
      String uri = ref == null ? name : scopeOf(ref, root).absolute(name);
      name = references.containsKey(name) ? name : uri;
      JsonNode document = references.get(name);
      if (document != null && waiting.remove(name)) {
        index(document, new Scope(document, uri), left);
      }
      if (document != null) {
        ids.putIfAbsent(uri, document);
      }
    }
  }

  private void index(JsonNode part, Scope outer, Collection<JsonNode> refsFound) {
    Scope scope = outer;
    String id = idOf(part);
    if (id.startsWith("#")) {
      anchors.putIfAbsent(id.substring(1), part);
    } else if (!id.isEmpty()) {
      scope = new Scope(part, outer.absolute(id));
      ids.putIfAbsent(id, part);
      ids.putIfAbsent(outer.absolute(id), part);
    }
    for (String keyword : List.of("$anchor", "$dynamicAnchor")) {
      if (part.path(keyword).isTextual()) {
        anchors.putIfAbsent(part.get(keyword).textValue(), part);
      }
    }
    if (part.path("$ref").isTextual()) {
      scopes.put(part.get("$ref"), scope);
      refsFound.add(part.get("$ref"));
      if (!Objects.equals(scope.base(), outer.base())) {
        String uri = uriOf(part.get("$ref"));
        besideIds.put(outer.absolute(uri), scope.absolute(uri));
      }
    }
    for (JsonNode inner : schemasIn(part)) {
      index(inner, scope, refsFound);
    }
  }

  private static Iterable<JsonNode> schemasIn(JsonNode part) {
    if (part.isArray()) {
      return part;
    }
    List<JsonNode> inner = new ArrayList<>();
    for (Map.Entry<String, JsonNode> member : part.properties()) {
      if (BY_NAME.contains(member.getKey())) {
        member.getValue().forEach(inner::add);
      } else if (!DATA.contains(member.getKey())) {
        inner.add(member.getValue());
      }
    }
    return inner;
  }

  /** A {@code $ref} without its fragment. */
  private static String uriOf(JsonNode ref) {
    int hash = ref.textValue().indexOf('#');
    return hash < 0 ? ref.textValue() : ref.textValue().substring(0, hash);
  }

  private Scope scopeOf(JsonNode ref, JsonNode document) {
    return scopes.getOrDefault(ref, new Scope(document, null));
  }

  private static String idOf(JsonNode schema) {
    String id = schema.path("$id").asText(schema.path("id").asText());
    return id.endsWith("#") ? id.substring(0, id.length() - 1) : id;
  }

  JsonNode root() {
    return root;
  }

  JsonSchemaNode rootNode() {
    return new JsonSchemaNode(root, root, this);
  }

  /** Whether both have the same schema and references. */
  boolean isSame(JsonSchemaDocuments other) {
    return root.equals(other.root) && references.equals(other.references);
  }

  /**
   * The document of a URI without a fragment, null if there is none: a reference with this name, a
   * document or part with this {@code $id}, or one where the shorter of both is the end of the
   * longer.
   */
  @Nullable JsonNode find(String uri) {
    JsonNode found =
        references.getOrDefault(uri, ids.getOrDefault(uri, ids.get(besideIds.get(uri))));
    if (found != null) {
      return found;
    }
    for (Map.Entry<String, JsonNode> reference : references.entrySet()) {
      if (uri.endsWith("/" + reference.getKey())) {
        return reference.getValue();
      }
    }
    for (Map.Entry<String, JsonNode> part : ids.entrySet()) {
      if (part.getKey().endsWith("/" + uri)) {
        return part.getValue();
      }
    }
    return null;
  }

  /** What a {@code $ref} in a document points to, null if that is missing. */
  @Nullable JsonSchemaNode resolve(JsonNode ref, JsonNode document) {
    String uri = uriOf(ref);
    String fragment =
        ref.textValue().substring(Math.min(uri.length() + 1, ref.textValue().length()));
    Scope scope = scopeOf(ref, document);
    if (uri.isEmpty() || uri.equals(idOf(document))) {
      // Bundlers leave an $id in parts whose pointers start from the whole document.
      JsonSchemaNode found = uri.isEmpty() ? node(scope.resource(), fragment, document) : null;
      return found == null ? node(document, fragment, document) : found;
    }
    JsonNode target = references.get(uri);
    target = target == null ? ids.get(scope.absolute(uri)) : target;
    target = target == null ? find(uri) : target;
    return target == null ? null : node(target, fragment, target);
  }

  private @Nullable JsonSchemaNode node(JsonNode resource, String fragment, JsonNode document) {
    JsonNode part = part(resource, fragment);
    return part == null || part.isMissingNode() ? null : new JsonSchemaNode(part, document, this);
  }

  private @Nullable JsonNode part(JsonNode document, String encodedFragment) {
    try {
      String fragment =
          URLDecoder.decode(encodedFragment.replace("+", "%2B"), StandardCharsets.UTF_8);
      return fragment.isEmpty()
          ? document
          : fragment.startsWith("/")
              ? document.at(JsonPointer.compile(fragment))
              : anchors.get(fragment);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /** Refuses a schema with a {@code $ref} to a document that it does not bring. */
  void requireReferences() throws InvalidSchemaException {
    for (JsonNode ref : refs) {
      if (resolve(ref, root) == null
          && !JsonSchemaValidator.isDraft(ref.textValue())
          && ids.values().stream().noneMatch(part -> resolve(ref, part) != null)) {
        throw new InvalidSchemaException(
            "the $ref " + ref.textValue() + " is neither in the schema nor its references");
      }
    }
  }
}
