package io.millrace.schema.format;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.avro.NameValidator;
import org.apache.avro.ParseContext;
import org.apache.avro.Schema;
import org.apache.avro.util.SchemaResolver.ResolvingVisitor;
import org.apache.avro.util.Schemas;

/**
 * Avro's parser, in linear time. Left to itself, it resolves names after each text, and for each
 * named type it walks all that this leads to: half a minute for a chain of 8,000 records.
 *
 * <p>Threading: stateless.
 */
final class AvroParser {
  private AvroParser() {}

  /** The named types that references define; their names are resolved with the schema's. */
  static List<Schema> types(List<SchemaSource.Reference> references) throws InvalidSchemaException {
    ParseContext context =
        new ParseContext(NameValidator.NO_VALIDATION) {
          @Override
          public Schema resolve(Schema schema) {
            return schema;
          }
        };
    for (SchemaSource.Reference reference : references) {
      try {
        new Schema.Parser(context)
            .setValidateDefaults(false)
            .parse(AvroNames.plain(reference.text()));
      } catch (RuntimeException e) {
        // Avro's parser answers some faults with exceptions of the JDK.
        throw new InvalidSchemaException(
            "the referenced schema " + reference.name() + " is not valid: " + e.getMessage(), e);
      }
    }
    return List.copyOf(context.typesByName().values());
  }

  /**
   * Parses a schema; throws a runtime exception if it is not valid.
   *
   * @param types those that it may refer to
   * @param validates whether names and defaults are checked
   */
  static Schema parse(String text, List<Schema> types, boolean validates) {
    ParseContext context =
        new ParseContext(validates ? NameValidator.STRICT_VALIDATOR : NameValidator.NO_VALIDATION) {
          @Override
          public Schema resolve(Schema schema) {
            return resolved(schema, this);
          }
        };
    types.forEach(context::put);
    context.commit();
    return new Schema.Parser(context).setValidateDefaults(validates).parse(text);
  }

  private static Schema resolved(Schema schema, ParseContext context) {
    ResolvingVisitor visitor = new ResolvingVisitor(context::getNamedSchema);
    List<Schema> types = new ArrayList<>(context.typesByName().values());
    // A name that the visitor has met begins no walk of its own.
    for (Schema type : types) {
      if (type.getType() == Schema.Type.RECORD) {
        visitor.visitNonTerminal(type);
      } else {
        visitor.visitTerminal(type);
      }
    }
    // The walk begins with the last branch, and a default needs its type complete.
    Collections.reverse(types);
    Schemas.visit(Schema.createUnion(types), visitor);
    Schemas.visit(schema, visitor);
    return visitor.getResolved(schema);
  }
}
