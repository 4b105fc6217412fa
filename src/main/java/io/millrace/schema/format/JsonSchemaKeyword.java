package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.FailFastAssertionException;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.annotation.Annotation;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.keyword.TypeValidator;
import com.networknt.schema.path.NodePath;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A keyword of the library, adapted so that references are bounded, and so that stored schemas give
 * the verdicts and messages that they gave with its version 1.5. Some of those depart from the
 * drafts, but programs write values that rely on them.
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
            location,
            node,
            name.equals("$ref") ? new Referrer(parent) : parent,
            name.equals("anyOf") ? new Branches(context) : Parts.of(context));
    return switch (name) {
      case "$ref", "$dynamicRef", "$recursiveRef" ->
          new BoundedReference(validator, isAtLeast(context, SpecificationVersion.DRAFT_2019_09));
      // Under its own name it would run first, and another fault would be the one that is shown.
      case "type" -> new Changed(validator, "type in order", KeywordValidator::validate);
      case "oneOf", "propertyNames" -> new Changed(validator, name, JsonSchemaKeyword::failFast);
      case "const" -> new Changed(validator, name, JsonSchemaKeyword::goOn);
      case "additionalProperties" -> new Changed(validator, name, JsonSchemaKeyword::skipHashes);
      default -> validator;
    };
  }

  private static boolean isAtLeast(SchemaContext context, SpecificationVersion draft) {
    return context.getDialect().getSpecificationVersion().getOrder() >= draft.getOrder();
  }

  /** Goes on after a fault, so that a later one is shown with it or in its place. */
  private static void goOn(
      KeywordValidator validator,
      ExecutionContext context,
      JsonNode value,
      JsonNode root,
      NodePath at) {
    boolean isFailFast = context.isFailFast();
    context.setFailFast(false);
    validator.validate(context, value, root, at);
    context.setFailFast(isFailFast);
  }

  /** Ends the validation at a fault after which the library would go on. */
  private static void failFast(
      KeywordValidator validator,
      ExecutionContext context,
      JsonNode value,
      JsonNode root,
      NodePath at) {
    int known = context.getErrors().size();
    validator.validate(context, value, root, at);
    if (context.isFailFast() && context.getErrors().size() > known) {
      throw new FailFastAssertionException(context.getErrors().get(known));
    }
  }

  /** Lets additional names that begin with a hash, such as {@code #text}, pass as evaluated. */
  private static void skipHashes(
      KeywordValidator additional,
      ExecutionContext context,
      JsonNode value,
      JsonNode root,
      NodePath at) {
    Set<String> skipped = new HashSet<>();
    for (Map.Entry<String, JsonNode> member : value.properties()) {
      if (member.getKey().startsWith("#")) {
        skipped.add(member.getKey());
      }
    }
    additional.validate(
        context, skipped.isEmpty() ? value : JsonTree.copy(value).remove(skipped), root, at);
    if (!skipped.isEmpty() && context.isUnevaluatedPropertiesPresent()) {
      context
          .getAnnotations()
          .put(
              Annotation.builder()
                  .keyword(additional.getKeyword())
                  .schemaLocation(additional.getSchemaLocation())
                  .evaluationPath(context.getEvaluationPath())
                  .instanceLocation(at)
                  .value(skipped)
                  .build());
    }
  }

  /** A way to run a validator of the library. */
  private interface Run {
    void validate(
        KeywordValidator validator,
        ExecutionContext context,
        JsonNode value,
        JsonNode root,
        NodePath at);
  }

  /** A validator under another name, or run in another way. */
  private record Changed(KeywordValidator validator, String name, Run run)
      implements KeywordValidator {
    @Override
    public void validate(ExecutionContext context, JsonNode node, JsonNode root, NodePath at) {
      run.validate(validator, context, node, root, at);
    }

    @Override
    public SchemaLocation getSchemaLocation() {
      return validator.getSchemaLocation();
    }

    @Override
    public String getKeyword() {
      return name;
    }
  }

  /**
   * Makes the parts of a schema. One that is no schema, such as a text, or a boolean in draft 4,
   * allows every value, where the library would refuse it. It can be registered below a keyword
   * that the draft does not know, such as {@code $defs} in draft 7.
   */
  private static class Parts extends SchemaContext {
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

  /** Makes the schemas of an {@code anyOf}. */
  private static final class Branches extends Parts {
    private final SchemaContext parts;

    Branches(SchemaContext context) {
      super(context);
      this.parts = Parts.of(context);
    }

    @Override
    public Schema newSchema(SchemaLocation location, JsonNode node, @Nullable Schema parent) {
      Schema branch = parts.newSchema(location, node, parent);
      return node.path("type").isTextual() ? new TypedBranch(branch) : branch;
    }
  }

  /** Stands for a schema before one keyword, and has no keywords itself. */
  private static class StandIn extends Schema {
    final Schema schema;

    StandIn(Schema schema, SchemaContext context) {
      super(
          List.of(),
          /* validatorsLoaded= */ true,
          /* recursiveAnchor= */ false,
          /* typeValidator= */ null,
          schema.getId(),
          schema.isSuppressSubSchemaRetrieval(),
          schema.getSchemaNode(),
          context,
          schema.getParentSchema(),
          schema.getSchemaLocation(),
          /* errorMessage= */ null);
      this.schema = schema;
    }
  }

  /**
   * A branch that ends at the wrong type, so that its other keywords cost no steps and add no
   * faults.
   */
  private static final class TypedBranch extends StandIn {
    private final TypeValidator type;

    TypedBranch(Schema branch) {
      super(branch, branch.getSchemaContext());
      this.type =
          new TypeValidator(
              branch.getSchemaLocation().append("type"),
              branch.getSchemaNode().get("type"),
              branch,
              branch.getSchemaContext());
    }

    @Override
    public void validate(ExecutionContext context, JsonNode node, JsonNode root, NodePath at) {
      if (type.equalsToSchemaType(node, context)) {
        schema.validate(context, node, root, at);
      } else {
        type.validate(context, node, root, at);
      }
    }
  }

  /**
   * The schema around a {@code $ref}, which is resolved as in draft 7: an {@code $id} beside it
   * does not change its base. Bundlers leave one in parts whose pointers start from the document.
   */
  private static final class Referrer extends StandIn {
    Referrer(Schema parent) {
      super(parent, new Parts(parent.getSchemaContext(), Dialects.getDraft7()));
    }

    @Override
    public Schema findSchemaResourceRoot() {
      return schema.findSchemaResourceRoot();
    }
  }
}
