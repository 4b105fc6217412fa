package io.millrace.schema.format;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The source of a compiled {@code .proto} file, without what the wire does not show: comments, and
 * options that the file or its imports define.
 *
 * <p>Threading: one thread, one file.
 */
final class DescriptorText {
  private final StringBuilder out = new StringBuilder();
  private boolean proto3;

  String write(FileDescriptorProto file) {
    proto3 = file.getSyntax().equals("proto3");
    line("syntax = \"" + (file.getSyntax().isEmpty() ? "proto2" : file.getSyntax()) + "\"");
    if (!file.getPackage().isEmpty()) {
      line("package " + file.getPackage());
    }
    for (int at = 0; at < file.getDependencyCount(); at++) {
      String kind =
          file.getPublicDependencyList().contains(at)
              ? "public "
              : file.getWeakDependencyList().contains(at) ? "weak " : "";
      line("import " + kind + quoted(file.getDependency(at)));
    }
    options(file.getOptions());
    file.getMessageTypeList().forEach(this::message);
    file.getEnumTypeList().forEach(this::enumeration);
    file.getExtensionList().forEach(this::extension);
    file.getServiceList().forEach(this::service);
    return out.toString();
  }

  private void line(String text) {
    out.append(text).append(";\n");
  }

  private void begin(String text) {
    out.append(text).append(" {\n");
  }

  private void end() {
    out.append("}\n");
  }

  private static String quoted(String text) {
    return '"'
        + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n").replace("\r", "\\r")
        + '"';
  }

  private void options(Message options) {
    optionTexts(options).forEach(option -> line("option " + option));
  }

  private static List<String> optionTexts(Message options) {
    List<String> texts = new ArrayList<>();
    for (Map.Entry<FieldDescriptor, Object> option : options.getAllFields().entrySet()) {
      FieldDescriptor field = option.getKey();
      if (!field.isRepeated() && field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
        String value = option.getValue().toString();
        boolean isText = field.getJavaType() == FieldDescriptor.JavaType.STRING;
        texts.add(field.getName() + " = " + (isText ? quoted(value) : value));
      }
    }
    return texts;
  }

  private void message(DescriptorProto message) {
    begin("message " + message.getName());
    options(message.getOptions());
    Set<Integer> oneOfs = new HashSet<>();
    for (FieldDescriptorProto field : message.getFieldList()) {
      if (!field.hasOneofIndex() || field.getProto3Optional()) {
        field(field, message);
      } else if (oneOfs.add(field.getOneofIndex())) {
        // Its fields follow each other.
        oneOf(message, field.getOneofIndex());
      }
    }
    message
        .getExtensionRangeList()
        .forEach(range -> line("extensions " + range.getStart() + " to " + (range.getEnd() - 1)));
    message
        .getReservedRangeList()
        .forEach(range -> line("reserved " + range.getStart() + " to " + (range.getEnd() - 1)));
    message.getReservedNameList().forEach(name -> line("reserved " + quoted(name)));
    message.getExtensionList().forEach(this::extension);
    message.getEnumTypeList().forEach(this::enumeration);
    boolean listsEntries = shiftsMessage(message);
    for (DescriptorProto nested : message.getNestedTypeList()) {
      if (listsEntries || !nested.getOptions().getMapEntry()) {
        message(nested);
      }
    }
    end();
  }

  /**
   * Whether the entry of a map comes before a nested message. Records name a message by its index,
   * in which entries count, while the entry of a {@code map<>} in a text comes last. Such a message
   * is written with its entries as messages, as Confluent's registry writes it.
   */
  private static boolean shiftsMessage(DescriptorProto message) {
    return message.getNestedTypeList().stream()
        .dropWhile(nested -> !nested.getOptions().getMapEntry())
        .anyMatch(nested -> !nested.getOptions().getMapEntry());
  }

  private void oneOf(DescriptorProto message, int index) {
    begin("oneof " + message.getOneofDecl(index).getName());
    message.getFieldList().stream()
        .filter(field -> field.hasOneofIndex() && field.getOneofIndex() == index)
        .forEach(field -> field(field, message));
    end();
  }

  private void extension(FieldDescriptorProto field) {
    begin("extend " + field.getExtendee());
    field(field, DescriptorProto.getDefaultInstance());
    end();
  }

  private void field(FieldDescriptorProto field, DescriptorProto message) {
    List<String> options = new ArrayList<>(optionTexts(field.getOptions()));
    if (field.hasDefaultValue()) {
      boolean isText =
          field.getType() == FieldDescriptorProto.Type.TYPE_STRING
              || field.getType() == FieldDescriptorProto.Type.TYPE_BYTES;
      options.add(
          "default = " + (isText ? quoted(field.getDefaultValue()) : field.getDefaultValue()));
    }
    if (field.hasJsonName()) {
      options.add("json_name = " + quoted(field.getJsonName()));
    }
    line(
        typeOf(field, message)
            + " "
            + field.getName()
            + " = "
            + field.getNumber()
            + (options.isEmpty() ? "" : " [" + String.join(", ", options) + "]"));
  }

  private String typeOf(FieldDescriptorProto field, DescriptorProto message) {
    for (DescriptorProto nested : message.getNestedTypeList()) {
      if (nested.getOptions().getMapEntry()
          && field.getTypeName().endsWith("." + message.getName() + "." + nested.getName())
          && !shiftsMessage(message)) {
        return "map<" + typeName(nested.getField(0)) + ", " + typeName(nested.getField(1)) + ">";
      }
    }
    boolean inOneOf = field.hasOneofIndex() && !field.getProto3Optional();
    boolean bare =
        inOneOf
            || (proto3 && field.getLabel() == Label.LABEL_OPTIONAL && !field.getProto3Optional());
    String label = field.getLabel().name().substring("LABEL_".length()).toLowerCase(Locale.ROOT);
    return (bare ? "" : label + " ") + typeName(field);
  }

  private static String typeName(FieldDescriptorProto field) {
    return field.getTypeName().isEmpty()
        ? field.getType().name().substring("TYPE_".length()).toLowerCase(Locale.ROOT)
        : field.getTypeName();
  }

  private void enumeration(EnumDescriptorProto type) {
    begin("enum " + type.getName());
    options(type.getOptions());
    for (EnumValueDescriptorProto value : type.getValueList()) {
      List<String> options = optionTexts(value.getOptions());
      line(
          value.getName()
              + " = "
              + value.getNumber()
              + (options.isEmpty() ? "" : " [" + String.join(", ", options) + "]"));
    }
    type.getReservedRangeList()
        .forEach(range -> line("reserved " + range.getStart() + " to " + range.getEnd()));
    type.getReservedNameList().forEach(name -> line("reserved " + quoted(name)));
    end();
  }

  private void service(ServiceDescriptorProto service) {
    begin("service " + service.getName());
    options(service.getOptions());
    for (MethodDescriptorProto method : service.getMethodList()) {
      begin(
          "rpc %s (%s%s) returns (%s%s)"
              .formatted(
                  method.getName(),
                  method.getClientStreaming() ? "stream " : "",
                  method.getInputType(),
                  method.getServerStreaming() ? "stream " : "",
                  method.getOutputType()));
      options(method.getOptions());
      end();
    }
    end();
  }
}
