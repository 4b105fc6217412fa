package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A keyword of the library, adapted so that references are bounded, and so that every schema that
 * the registry stores can check values. The library alone would refuse parts of some.
 *
 * <p>Threading: immutable.
 */
record JsonSchemaKeyword(Keyword keyword) implements Keyword {

  /** The draft with its keywords adapted. The library lets nobody replace {@code format}. */
  static Dialect adaptAll(Dialect draft) {
    return Dialect.builder(draft)
        .keywords(
            draft.getKeywords().values().stream()
                .filter(keyword -> !keyword.getValue().equals("format"))
                .map(JsonSchemaKeyword::new)
                .toList())
        .build();
  }

  /** The schema of a whole document. */
  static Schema rootOf(JsonNode document, SchemaRegistry registry) {
    Dialect draft = registry.getDialect(document.path("$schema").asText());
    return new Parts(new SchemaContext(draft, registry))
        .newSchema(SchemaLocation.DOCUMENT, document, null);
  }

  @Override
  public String getValue() {
    return keyword.getValue();
  }

  @Override
  public KeywordValidator newValidator(
      SchemaLocation location, JsonNode node, Schema parent, SchemaContext context)
      throws Exception {
    String name = getValue();
    KeywordValidator validator =
        keyword.newValidator(
            location, node, name.equals("$ref") ? new Referrer(parent) : parent, Parts.of(context));
    return switch (name) {
      case "$ref", "$dynamicRef", "$recursiveRef" ->
          new BoundedReference(validator, isAtLeast(context, SpecificationVersion.DRAFT_2019_09));
      default -> validator;
    };
  }

  private static boolean isAtLeast(SchemaContext context, SpecificationVersion draft) {
    return context.getDialect().getSpecificationVersion().getOrder() >= draft.getOrder();
  }

  /**
   * The maker of a schema's parts. One that is no schema, such as a text, or a boolean in draft 4,
   * allows every value, where the library would refuse it. It can be registered below a keyword
   * that the draft does not know, such as {@code $defs} in draft 7.
   */
  private static final class Parts extends SchemaContext {
    Parts(SchemaContext context) {
      this(context, context.getDialect());
    }

    Parts(SchemaContext context, Dialect draft) {
      super(
          draft,
          context.getSchemaRegistry(),
          context.getSchemaReferences(),
          context.getSchemaResources(),
          context.getDynamicAnchors());
    }

    static SchemaContext of(SchemaContext context) {
      return context instanceof Parts ? context : new Parts(context);
    }

    @Override
    public Schema newSchema(SchemaLocation location, JsonNode node, @Nullable Schema parent) {
      boolean isSchema =
          node.isObject() || (node.isBoolean() && isAtLeast(this, SpecificationVersion.DRAFT_6));
      return super.newSchema(
          location, isSchema ? node : JsonNodeFactory.instance.objectNode(), parent);
    }
  }

  /**
   * The schema around a {@code $ref}, which is resolved as in draft 7: an {@code $id} beside it
   * does not change its base. Bundlers leave one in parts whose pointers start from the document.
   */
  private static final class Referrer extends Schema {
    private final Schema schema;

    Referrer(Schema schema) {
      super(
          List.of(),
          /* validatorsLoaded= */ true,
          /* recursiveAnchor= */ false,
          /* typeValidator= */ null,
          schema.getId(),
          schema.isSuppressSubSchemaRetrieval(),
          schema.getSchemaNode(),
          new Parts(schema.getSchemaContext(), Dialects.getDraft7()),
          schema.getParentSchema(),
          schema.getSchemaLocation(),
          /* errorMessage= */ null);
      this.schema = schema;
    }

    @Override
    public Schema findSchemaResourceRoot() {
      return schema.findSchemaResourceRoot();
    }
  }
}
