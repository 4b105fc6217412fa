package io.millrace.schema;

import static io.millrace.model.limit.StateMemory.bytesOf;

import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SchemaReference;
import io.millrace.model.schema.SubjectName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The ids of schemas, immutable. Each context has its own.
 *
 * <p>Invariants: a schema has its id as long as a version uses it; the highest id of a context is
 * never below one that it ever had.
 *
 * @param schemas by id
 * @param ids by content
 * @param highest by context
 * @param referrers the number of versions that refer to a subject, by its name
 */
record SchemaIds(
    TextMap<UsedSchema> schemas,
    TextMap<Integer> ids,
    Map<String, Integer> highest,
    TextMap<Integer> referrers) {
  static final SchemaIds NONE =
      new SchemaIds(
          TextMap.empty(UsedSchema::sizeBytes),
          TextMap.empty(id -> 0),
          Map.of(),
          TextMap.empty(count -> 0));

  private static final long OBJECT_BYTES = 100;

  /**
   * A schema with the number of versions that use its id.
   *
   * @param contested whether versions with other schemas have had the id, in another registry
   */
  record UsedSchema(SchemaContent content, int versions, boolean contested) {
    /** The two images of a node share the texts, so each counts half of them. */
    long sizeBytes() {
      long texts =
          bytesOf(content.text()) + bytesOf(content.metadata()) + bytesOf(content.ruleSet());
      return OBJECT_BYTES
          + texts / 2
          + content.references().stream()
              .mapToLong(one -> OBJECT_BYTES + bytesOf(one.name()) + bytesOf(one.subject()))
              .sum();
    }
  }

  long sizeBytes() {
    return schemas.sizeBytes()
        + ids.sizeBytes()
        + referrers.sizeBytes()
        + 4 * OBJECT_BYTES * highest.size();
  }

  Optional<SchemaContent> schema(String context, int id) {
    return schemas.get(idKey(context, id)).map(UsedSchema::content);
  }

  /** The id of a schema; 0 if it has none. */
  int idOf(String context, SchemaContent content) {
    return ids.get(contentKey(SchemaGuid.of(content), content.type(), context))
        .filter(id -> schema(context, id).filter(content::equals).isPresent())
        .orElse(0);
  }

  /** The ids of the schemas with this GUID. */
  List<ContextId> find(UUID guid, Collection<String> types) {
    List<ContextId> found = new ArrayList<>();
    for (String context : highest.keySet()) {
      for (String type : types) {
        ids.get(contentKey(guid, type, context))
            .ifPresent(id -> found.add(new ContextId(context, id)));
      }
    }
    return found;
  }

  int highest(String context) {
    return highest.getOrDefault(context, 0);
  }

  /** A copy after one more version uses a schema. */
  SchemaIds withUse(String context, int id, SchemaContent content) {
    String key = idKey(context, id);
    UsedSchema used = schemas.get(key).orElse(null);
    if (used != null) {
      return new SchemaIds(
          schemas.with(
              key,
              new UsedSchema(
                  used.content(),
                  used.versions() + 1,
                  used.contested() || !used.content().equals(content))),
          ids,
          highest,
          referrers);
    }
    String contentKey = contentKey(SchemaGuid.of(content), content.type(), context);
    return new SchemaIds(
            schemas.with(key, new UsedSchema(content, 1, false)),
            ids.get(contentKey).isPresent() ? ids : ids.with(contentKey, id),
            highest,
            referrers)
        .withHighest(Map.of(context, id));
  }

  /** A copy after a version that used a schema is gone; nothing else may use its id then. */
  SchemaIds withoutUse(String context, int id) {
    String key = idKey(context, id);
    UsedSchema used = schemas.get(key).orElseThrow();
    if (used.versions() > 1) {
      return new SchemaIds(
          schemas.with(key, new UsedSchema(used.content(), used.versions() - 1, used.contested())),
          ids,
          highest,
          referrers);
    }
    SchemaContent content = used.content();
    String contentKey = contentKey(SchemaGuid.of(content), content.type(), context);
    boolean known = ids.get(contentKey).filter(one -> one == id).isPresent();
    return new SchemaIds(
        schemas.with(key, null), known ? ids.with(contentKey, null) : ids, highest, referrers);
  }

  boolean isContested(String context, int id) {
    return schemas.get(idKey(context, id)).filter(UsedSchema::contested).isPresent();
  }

  /** A copy in which a contested id stands for this one of its schemas. */
  SchemaIds withSchema(String context, int id, SchemaContent content) {
    String key = idKey(context, id);
    UsedSchema used = schemas.get(key).orElseThrow();
    String before = contentKey(SchemaGuid.of(used.content()), used.content().type(), context);
    String after = contentKey(SchemaGuid.of(content), content.type(), context);
    TextMap<Integer> rest =
        ids.get(before).filter(one -> one == id).isPresent() ? ids.with(before, null) : ids;
    return new SchemaIds(
        schemas.with(key, new UsedSchema(content, used.versions(), true)),
        rest.get(after).isPresent() ? rest : rest.with(after, id),
        highest,
        referrers);
  }

  /** A copy after a version with this content has come (1) or gone (-1). */
  SchemaIds withReferrer(String context, SchemaContent content, int change) {
    TextMap<Integer> next = referrers;
    for (SchemaReference reference : content.references()) {
      String subject = SubjectName.in(context, reference.subject()).toString();
      int count = next.get(subject).orElse(0) + change;
      next = next.with(subject, count == 0 ? null : count);
    }
    return new SchemaIds(schemas, ids, highest, next);
  }

  SchemaIds withHighest(Map<String, Integer> atLeast) {
    Map<String, Integer> raised = new TreeMap<>(highest);
    atLeast.forEach((context, id) -> raised.merge(context, id, Math::max));
    return raised.equals(highest) ? this : new SchemaIds(schemas, ids, raised, referrers);
  }

  private static String idKey(String context, int id) {
    return id + context;
  }

  private static String contentKey(UUID guid, String type, String context) {
    return guid + type + context;
  }
}
