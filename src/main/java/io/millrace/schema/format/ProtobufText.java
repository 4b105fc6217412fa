package io.millrace.schema.format;

import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.Comparator;
import java.util.List;

/**
 * The text of a {@code .proto} file as Wire formats it, without the lines that Wire puts first.
 *
 * <p>Threading: stateless.
 */
final class ProtobufText {
  private static final int WIRE_LINES = 2;

  private ProtobufText() {}

  static String of(ProtoFileElement file) {
    String text = file.toSchema();
    int start = 0;
    for (int line = 0; line < WIRE_LINES; line++) {
      start = text.indexOf('\n', start) + 1;
    }
    return text.substring(start).stripLeading();
  }

  /** The same file with its imports and options in alphabetical order. */
  static ProtoFileElement sorted(ProtoFileElement file) {
    return file.copy(
        file.getLocation(),
        file.getPackageName(),
        file.getSyntax(),
        file.getImports().stream().sorted().toList(),
        file.getPublicImports().stream().sorted().toList(),
        file.getWeakImports().stream().sorted().toList(),
        file.getTypes().stream().map(ProtobufText::sorted).toList(),
        file.getServices(),
        file.getExtendDeclarations(),
        sorted(file.getOptions()));
  }

  /** The same file with the entries of maps that it lists behind the other nested types. */
  static ProtoFileElement withEntriesLast(ProtoFileElement file) {
    return file.copy(
        file.getLocation(),
        file.getPackageName(),
        file.getSyntax(),
        file.getImports(),
        file.getPublicImports(),
        file.getWeakImports(),
        withEntriesLast(file.getTypes()),
        file.getServices(),
        file.getExtendDeclarations(),
        file.getOptions());
  }

  private static List<TypeElement> withEntriesLast(List<TypeElement> types) {
    return MapEntries.last(types).stream()
        .map(
            type ->
                type instanceof MessageElement message
                    ? copy(
                        message,
                        withEntriesLast(message.getNestedTypes()),
                        message.getOptions(),
                        message.getFields())
                    : type)
        .toList();
  }

  private static List<OptionElement> sorted(List<OptionElement> options) {
    return options.stream().sorted(Comparator.comparing(OptionElement::toSchema)).toList();
  }

  private static TypeElement sorted(TypeElement type) {
    return type instanceof MessageElement message
        ? copy(
            message,
            message.getNestedTypes().stream().map(ProtobufText::sorted).toList(),
            sorted(message.getOptions()),
            message.getFields().stream().map(ProtobufText::sorted).toList())
        : type;
  }

  private static MessageElement copy(
      MessageElement message,
      List<TypeElement> nested,
      List<OptionElement> options,
      List<FieldElement> fields) {
    return message.copy(
        message.getLocation(),
        message.getName(),
        message.getDocumentation(),
        nested,
        options,
        message.getReserveds(),
        fields,
        message.getOneOfs(),
        message.getExtensions(),
        message.getGroups(),
        message.getExtendDeclarations());
  }

  private static FieldElement sorted(FieldElement field) {
    return withOptions(field, sorted(field.getOptions()));
  }

  static FieldElement withOptions(FieldElement field, List<OptionElement> options) {
    return field.copy(
        field.getLocation(),
        field.getLabel(),
        field.getType(),
        field.getName(),
        field.getDefaultValue(),
        field.getJsonName(),
        field.getTag(),
        field.getDocumentation(),
        options);
  }

  /** The lines of the text; Wire gives each comment lines of its own. */
  static List<String> withoutComments(ProtoFileElement file) {
    return of(file).lines().filter(line -> !line.stripLeading().startsWith("//")).toList();
  }
}
