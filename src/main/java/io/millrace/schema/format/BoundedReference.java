package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;

/**
 * A keyword of JSON Schema that refers to another schema, with a limit on how often this happens
 * for one value: schemas that refer to each other twice would take longer than anyone can wait.
 *
 * <p>Threading: as the keyword.
 */
record BoundedReference(Keyword keyword) implements Keyword {

  /** The validation of one value. */
  static final class Steps extends ExecutionContext {
    private long left;

    Steps(long max) {
      this.left = max;
    }
  }

  private record Validator(KeywordValidator validator) implements KeywordValidator {
    @Override
    public void validate(
        ExecutionContext context, JsonNode node, JsonNode rootNode, NodePath location) {
      if (context instanceof Steps steps && --steps.left < 0) {
        throw new SchemaException("the schema refers to its parts too often for this value");
      }
      validator.validate(context, node, rootNode, location);
    }

    @Override
    public SchemaLocation getSchemaLocation() {
      return validator.getSchemaLocation();
    }

    @Override
    public String getKeyword() {
      return validator.getKeyword();
    }
  }

  @Override
  public String getValue() {
    return keyword.getValue();
  }

  @Override
  public KeywordValidator newValidator(
      SchemaLocation schemaLocation,
      JsonNode schemaNode,
      Schema parentSchema,
      SchemaContext validationContext)
      throws Exception {
    return new Validator(
        keyword.newValidator(schemaLocation, schemaNode, parentSchema, validationContext));
  }
}
