package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.JsonNodePath;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaException;
import com.networknt.schema.JsonValidator;
import com.networknt.schema.Keyword;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.ValidationContext;
import com.networknt.schema.ValidationMessage;
import java.util.Set;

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

  private record Validator(JsonValidator validator) implements JsonValidator {
    @Override
    public Set<ValidationMessage> validate(
        ExecutionContext context, JsonNode node, JsonNode rootNode, JsonNodePath location) {
      if (context instanceof Steps steps && --steps.left < 0) {
        throw new JsonSchemaException("the schema refers to its parts too often for this value");
      }
      return validator.validate(context, node, rootNode, location);
    }

    @Override
    public SchemaLocation getSchemaLocation() {
      return validator.getSchemaLocation();
    }

    @Override
    public JsonNodePath getEvaluationPath() {
      return validator.getEvaluationPath();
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
  public JsonValidator newValidator(
      SchemaLocation schemaLocation,
      JsonNodePath evaluationPath,
      JsonNode schemaNode,
      JsonSchema parentSchema,
      ValidationContext validationContext)
      throws Exception {
    return new Validator(
        keyword.newValidator(
            schemaLocation, evaluationPath, schemaNode, parentSchema, validationContext));
  }
}
