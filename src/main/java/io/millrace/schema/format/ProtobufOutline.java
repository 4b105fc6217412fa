package io.millrace.schema.format;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The statements of a {@code .proto} file as sets, with types by their full names. Files with equal
 * outlines differ only in comments, in how they name types, and in order that has no meaning.
 *
 * <p>Threading: one thread.
 */
final class ProtobufOutline {
  private final Set<String> declarations = new HashSet<>();
  private final Set<String> customOptions = new HashSet<>();
  private final Set<String> messageIndexes = new HashSet<>();

  ProtobufOutline(ProtoFileElement source, FileDescriptor file) {
    add(file);
    add(source);
  }

  /** Whether both declare the same types and services, in the same order, with standard options. */
  boolean hasDeclarationsOf(ProtobufOutline other) {
    return declarations.equals(other.declarations);
  }

  boolean hasCustomOptionsOf(ProtobufOutline other) {
    return customOptions.equals(other.customOptions);
  }

  /** Whether records name each message alike; entries of maps count where a file lists them. */
  boolean hasMessageIndexesOf(ProtobufOutline other) {
    return messageIndexes.equals(other.messageIndexes);
  }

  private void declare(Object... words) {
    declarations.add(List.of(words).toString());
  }

  private void add(FileDescriptor file) {
    declare("package", file.getPackage(), file.toProto().getSyntax().equals("proto3"));
    file.getDependencies().forEach(one -> declare("import", one.getName()));
    file.getPublicDependencies().forEach(one -> declare("import public", one.getName()));
    addMessages(file.getMessageTypes());
    file.getEnumTypes().forEach(this::add);
    file.getExtensions().forEach(this::add);
    for (ServiceDescriptor service : file.getServices()) {
      declare("service", service.getFullName());
      for (MethodDescriptor rpc : service.getMethods()) {
        declare(
            "rpc",
            rpc.getFullName(),
            rpc.isClientStreaming(),
            rpc.getInputType().getFullName(),
            rpc.isServerStreaming(),
            rpc.getOutputType().getFullName());
      }
    }
  }

  private void addMessages(List<Descriptor> messages) {
    int position = 0;
    for (Descriptor message : messages) {
      if (!message.getOptions().getMapEntry()) {
        declare("message", message.getFullName(), position++);
        messageIndexes.add(message.getFullName() + " " + message.getIndex());
        message.getFields().forEach(this::add);
        message.getExtensions().forEach(this::add);
        message.getEnumTypes().forEach(this::add);
        message
            .toProto()
            .getExtensionRangeList()
            .forEach(
                one -> declare("extensions", message.getFullName(), one.getStart(), one.getEnd()));
        addMessages(message.getNestedTypes());
      }
    }
  }

  private void add(FieldDescriptor field) {
    OneofDescriptor oneOf = field.getRealContainingOneof();
    declare(
        "field",
        field.getFullName(),
        field.getContainingType().getFullName(),
        field.getNumber(),
        field.toProto().getLabel(),
        field.hasPresence(),
        typeOf(field),
        field.getJsonName(),
        oneOf == null ? "" : oneOf.getName(),
        field.toProto().getDefaultValue());
  }

  private static String typeOf(FieldDescriptor field) {
    return field.isMapField()
        ? field.getMessageType().getFields().stream()
            .map(ProtobufOutline::typeOf)
            .toList()
            .toString()
        : field.getType() + field.toProto().getTypeName();
  }

  /** The first value is the default, and the first name of a number is the one that is shown. */
  private void add(EnumDescriptor type) {
    for (EnumValueDescriptor value : type.getValues()) {
      declare(
          "value",
          type.getFullName(),
          value.getName(),
          value.getNumber(),
          value.getIndex() == 0,
          value.equals(type.findValueByNumber(value.getNumber())));
    }
  }

  /** Adds what Wire's descriptors lack or hold as bytes: reservations and options. */
  private void add(ProtoFileElement file) {
    file.getWeakImports().forEach(path -> declare("import weak", path));
    addOptions("", file.getOptions());
    file.getTypes().forEach(type -> add("", type));
    file.getExtendDeclarations().forEach(extend -> addFields("", extend.getFields()));
    for (ServiceElement service : file.getServices()) {
      addOptions(service.getName(), service.getOptions());
      for (RpcElement rpc : service.getRpcs()) {
        addOptions(service.getName() + "." + rpc.getName(), rpc.getOptions());
      }
    }
  }

  private void add(String scope, TypeElement type) {
    String name = scope + "." + type.getName();
    addOptions(name, type.getOptions());
    if (type instanceof EnumElement enumeration) {
      addReserved(name, enumeration.getReserveds());
      for (EnumConstantElement value : enumeration.getConstants()) {
        addOptions(name + "." + value.getName(), value.getOptions());
      }
    } else if (type instanceof MessageElement message) {
      addReserved(name, message.getReserveds());
      addFields(name, message.getFields());
      addGroups(name, message.getGroups());
      for (OneOfElement oneOf : message.getOneOfs()) {
        addOptions(name + "." + oneOf.getName(), oneOf.getOptions());
        addFields(name, oneOf.getFields());
        addGroups(name, oneOf.getGroups());
      }
      for (ExtendElement extend : message.getExtendDeclarations()) {
        addFields(name, extend.getFields());
      }
      message.getNestedTypes().forEach(nested -> add(name, nested));
    }
  }

  private void addGroups(String scope, List<GroupElement> groups) {
    groups.forEach(group -> addFields(scope + "." + group.getName(), group.getFields()));
  }

  private void addFields(String scope, List<FieldElement> fields) {
    fields.forEach(field -> addOptions(scope + "." + field.getName(), field.getOptions()));
  }

  private void addOptions(String owner, List<OptionElement> options) {
    for (OptionElement option : options) {
      if (option.isParenthesized()) {
        customOptions.add(owner + " " + option.toSchema());
      } else if (!option.getName().equals("map_entry")) {
        declare("option", owner, option.toSchema());
      }
    }
  }

  private void addReserved(String owner, List<ReservedElement> reserved) {
    for (ReservedElement line : reserved) {
      for (Object value : line.getValues()) {
        // Descriptors have a single number as a range, which prints so.
        declare("reserved", owner, value instanceof Integer ? value + ".." + value : value);
      }
    }
  }
}
