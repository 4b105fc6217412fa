package io.millrace.schema.format;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The messages that have a form of their own in Protobuf's JSON mapping. Each can also be given by
 * its fields, as any other message, and is shown so where its own form would lose something.
 */
enum WellKnownType {
  /** Every other message. */
  NONE,
  TIMESTAMP,
  DURATION,
  FIELD_MASK,
  /** A message of one field, such as {@code StringValue}. */
  WRAPPER,
  STRUCT,
  VALUE,
  LIST_VALUE,
  ANY;

  /** The member of an {@code Any} that names its type. */
  static final String TYPE_MEMBER = "@type";

  /** Ten thousand years, the limit of a {@code Duration}. */
  static final long MAX_DURATION_SECONDS = 315_576_000_000L;

  private static final Map<String, Descriptor> STANDARD = new HashMap<>();
  private static final Set<String> VALUE_MEMBERS = new HashSet<>();

  static {
    BuiltInImports.STANDARD.values().stream()
        .flatMap(file -> file.getMessageTypes().stream())
        .forEach(type -> STANDARD.put(type.getFullName(), type));
    for (FieldDescriptor field : com.google.protobuf.Value.getDescriptor().getFields()) {
      VALUE_MEMBERS.addAll(List.of(field.getName(), field.getJsonName()));
    }
  }

  static WellKnownType of(Descriptor type) {
    Descriptor standard = STANDARD.get(type.getFullName());
    // A schema may be one of these files itself, or only use their names.
    if (standard == null || !(standard.equals(type) || shape(standard).equals(shape(type)))) {
      return NONE;
    }
    return switch (type.getName()) {
      case "Timestamp" -> TIMESTAMP;
      case "Duration" -> DURATION;
      case "FieldMask" -> FIELD_MASK;
      case "Struct" -> STRUCT;
      case "Value" -> VALUE;
      case "ListValue" -> LIST_VALUE;
      case "Any" -> ANY;
      default -> standard.getFile().getName().endsWith("/wrappers.proto") ? WRAPPER : NONE;
    };
  }

  /** The fields of a type and of the first few types that it leads to; no standard one has more. */
  private static List<String> shape(Descriptor type) {
    List<Descriptor> types = new ArrayList<>(List.of(type));
    List<String> shape = new ArrayList<>();
    for (int at = 0; at < Math.min(types.size(), 5); at++) {
      for (FieldDescriptor field : types.get(at).getFields()) {
        shape.add(
            List.of(
                    field.getFullName(),
                    field.getNumber(),
                    field.getType(),
                    field.isRepeated(),
                    field.hasPresence())
                + field.toProto().getTypeName());
        if (field.getType() == FieldDescriptor.Type.MESSAGE
            && !types.contains(field.getMessageType())) {
          types.add(field.getMessageType());
        }
      }
    }
    return shape;
  }

  /** A message that comes with Protobuf, by its full name. */
  static @Nullable Descriptor standard(String fullName) {
    return STANDARD.get(fullName);
  }

  /** Whether this is one of the three types that hold any JSON, and each other. */
  boolean holdsJson() {
    return this == STRUCT || this == VALUE || this == LIST_VALUE;
  }

  /** Whether an object with this one member is a {@code Value} given by its fields. */
  static boolean isMemberOfValue(String name) {
    return VALUE_MEMBERS.contains(name);
  }

  /** Whether JSON's null is a value of the field, not its absence. */
  static boolean takesNull(FieldDescriptor field) {
    return switch (field.getType()) {
      case ENUM -> field.getEnumType().getFullName().equals("google.protobuf.NullValue");
      case MESSAGE -> of(field.getMessageType()) == VALUE;
      default -> false;
    };
  }
}
