package io.millrace.schema.format;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.millrace.schema.format.Column.Choice;
import io.millrace.schema.format.Column.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Column} of a field, in each format.
 *
 * <p>Threading: stateless.
 */
final class Columns {
  private static final Map<String, Kind> JSON_KINDS =
      Map.of(
          "integer", Kind.LONG,
          "number", Kind.NUMBER,
          "boolean", Kind.BOOLEAN,
          "object", Kind.OBJECT,
          "array", Kind.ARRAY);

  /** Keywords of a string that leave no room for an empty one. */
  private static final List<String> SYMBOLS = List.of("format", "enum", "const");

  private Columns() {}

  static Column of(Schema record, String name) {
    Schema.Field field = record.getType() == Schema.Type.RECORD ? record.getField(name) : null;
    if (field == null) {
      return Column.UNKNOWN;
    }
    Schema type = field.schema();
    List<Schema> branches =
        (type.isUnion() ? type.getTypes() : List.of(type))
            .stream().filter(branch -> branch.getType() != Schema.Type.NULL).toList();
    List<Choice> choices = new ArrayList<>();
    for (Schema branch : branches) {
      String branchName = branches.size() > 1 ? branch.getFullName() : "";
      choices.add(new Choice(kindOf(branch), branchName, AvroScalars.timeOf(branch)));
    }
    return new Column(choices, type.isNullable());
  }

  private static Kind kindOf(Schema type) {
    if (type.getLogicalType() != null) {
      return Kind.SYMBOL;
    }
    return switch (type.getType()) {
      case LONG -> Kind.LONG;
      case INT -> Kind.INT;
      case DOUBLE -> Kind.DOUBLE;
      case FLOAT -> Kind.FLOAT;
      case BOOLEAN -> Kind.BOOLEAN;
      case RECORD, MAP -> Kind.OBJECT;
      case ARRAY -> Kind.ARRAY;
      case STRING, BYTES -> Kind.STRING;
      case ENUM, FIXED, NULL, UNION -> Kind.SYMBOL;
    };
  }

  static Column of(@Nullable FieldDescriptor field) {
    if (field == null) {
      return Column.UNKNOWN;
    } else if (field.isRepeated()) {
      return Column.of(field.isMapField() ? Kind.OBJECT : Kind.ARRAY);
    }
    Kind kind = kindOf(field);
    // A table has a column for each member of a oneof, and all but one are empty.
    boolean isMember = kind == Kind.STRING && field.getRealContainingOneof() != null;
    return Column.of(isMember ? Kind.SYMBOL : kind);
  }

  private static Kind kindOf(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case INT, LONG -> Kind.LONG;
      case FLOAT, DOUBLE -> Kind.DOUBLE;
      case BOOLEAN -> Kind.BOOLEAN;
      case STRING, BYTE_STRING -> Kind.STRING;
      // By its number; a name stays a text.
      case ENUM -> Kind.INT;
      case MESSAGE ->
          switch (WellKnownType.of(field.getMessageType())) {
            case WRAPPER -> kindOf(field.getMessageType().findFieldByNumber(1));
            case TIMESTAMP, DURATION, FIELD_MASK -> Kind.SYMBOL;
            case LIST_VALUE -> Kind.ARRAY;
            case NONE, STRUCT, VALUE, ANY -> Kind.OBJECT;
          };
    };
  }

  static Column of(JsonSchemaNode row, String name) {
    List<JsonSchemaNode> schemas =
        JsonSchemaNode.expand(
            JsonSchemaNode.expand(List.of(row)).stream()
                .flatMap(part -> part.property(name).stream())
                .toList());
    Set<String> types = typesOf(schemas);
    boolean isSymbol = isSymbol(schemas);
    for (JsonSchemaNode schema : schemas) {
      for (String keyword : List.of("anyOf", "oneOf")) {
        Set<String> ofBranches = new HashSet<>();
        for (JsonSchemaNode branch : schema.list(keyword)) {
          List<JsonSchemaNode> parts = JsonSchemaNode.expand(List.of(branch));
          ofBranches.addAll(typesOf(parts));
          isSymbol |= isSymbol(parts);
        }
        types.removeIf(type -> schema.json().has(keyword) && !ofBranches.contains(type));
      }
    }
    if (types.equals(JsonSchemaNode.TYPES)) {
      return Column.UNKNOWN;
    }
    Kind text = isSymbol ? Kind.SYMBOL : Kind.STRING;
    boolean nullable = types.remove("null");
    return new Column(
        types.stream().map(type -> new Choice(JSON_KINDS.getOrDefault(type, text))).toList(),
        nullable);
  }

  private static Set<String> typesOf(List<JsonSchemaNode> schemas) {
    Set<String> types = new HashSet<>(JsonSchemaNode.TYPES);
    schemas.forEach(schema -> types.retainAll(schema.types()));
    return types;
  }

  private static boolean isSymbol(List<JsonSchemaNode> schemas) {
    return schemas.stream().anyMatch(one -> SYMBOLS.stream().anyMatch(one.json()::has));
  }
}
