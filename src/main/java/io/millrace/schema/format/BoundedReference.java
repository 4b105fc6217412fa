package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import java.util.regex.Pattern;

/**
 * A keyword of JSON Schema that refers to another schema, with a limit on how often this happens
 * for one value: schemas that refer to each other twice would take longer than anyone can wait.
 *
 * <p>Threading: as the validator.
 *
 * @param isLaterDraft whether the keyword is of draft 2019-09 or later
 */
record BoundedReference(KeywordValidator validator, boolean isLaterDraft)
    implements KeywordValidator {

  /** The references of the later drafts that count as one step. */
  private static final int LATER_PER_STEP = 16;

  /** The library has no type for this failure. */
  private static final Pattern NO_SCHEMA =
      Pattern.compile("Schema at .* must be object( or boolean)? but was [A-Z]+");

  /** The validation of one value. */
  static final class Steps extends ExecutionContext {
    private long left;

    Steps(long max) {
      this.left = max * LATER_PER_STEP;
    }
  }

  @Override
  public void validate(ExecutionContext context, JsonNode node, JsonNode root, NodePath location) {
    if (context instanceof Steps steps) {
      steps.left -= isLaterDraft ? 1 : LATER_PER_STEP;
      if (steps.left < 0) {
        throw new SchemaException("the schema refers to its parts too often for this value");
      }
    }
    try {
      validator.validate(context, node, root, location);
    } catch (SchemaException e) {
      // A target that is no schema allows every value, in another document as in the schema's own.
      if (!NO_SCHEMA.matcher(String.valueOf(e.getMessage())).matches()) {
        throw e;
      }
    }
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
