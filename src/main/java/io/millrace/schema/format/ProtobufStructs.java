package io.millrace.schema.format;

import static io.millrace.schema.format.WellKnownText.field;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.Value;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Protobuf's {@code Struct}, {@code Value} and {@code ListValue} as the JSON that they hold.
 *
 * <p>Programs also give them by their fields, as in {@code {"fields":{"a":{"boolValue":true}}}}.
 * JSON of that look is read so, and a message whose content has that look is shown by its fields.
 *
 * <p>Threading: stateless.
 */
final class ProtobufStructs {
  private static final String FIELDS = "fields";

  private ProtobufStructs() {}

  /** Whether JSON gives a message by its fields. */
  static boolean isByFields(WellKnownType type, JsonNode json) {
    if (type == WellKnownType.LIST_VALUE) {
      return json.isObject();
    } else if (type == WellKnownType.VALUE) {
      return json.isObject()
          && json.size() == 1
          && WellKnownType.isMemberOfValue(json.fieldNames().next());
    }
    JsonNode fields = json.path(FIELDS);
    return json.size() == 1
        && fields.isObject()
        && !fields.isEmpty()
        && fields
            .valueStream()
            .allMatch(
                one -> (one.isObject() && one.isEmpty()) || isByFields(WellKnownType.VALUE, one));
  }

  /** Whether {@link #write} gives JSON from which {@link #read} makes the same message. */
  static boolean hasJson(WellKnownType type, Message message) {
    return isWhole(message) && !looksByFields(type, message);
  }

  private static boolean isWhole(Message message) {
    if (!message.getUnknownFields().isEmpty()) {
      return false;
    }
    Map<FieldDescriptor, Object> fields = message.getAllFields();
    boolean isEntry = message.getDescriptorForType().getOptions().getMapEntry();
    if (isEntry) {
      return isWhole((Message) field(message, 2));
    } else if (fields.isEmpty()) {
      return !message.getDescriptorForType().getName().equals("Value");
    }
    Object content = fields.values().iterator().next();
    return switch (content) {
      case List<?> items -> items.stream().allMatch(item -> isWhole((Message) item));
      case Double number -> Double.isFinite(number) && !number.equals(-0.0);
      case EnumValueDescriptor nothing -> nothing.getNumber() == 0;
      case Message inner -> isWhole(inner);
      default -> true;
    };
  }

  /** The counterpart of {@link #isByFields} for the JSON that a message holds. */
  private static boolean looksByFields(WellKnownType type, Message message) {
    if (type == WellKnownType.LIST_VALUE) {
      return false;
    } else if (type == WellKnownType.VALUE) {
      List<Message> members = membersOf(message);
      return members.size() == 1
          && WellKnownType.isMemberOfValue((String) field(members.get(0), 1));
    }
    List<Message> members = items(message);
    if (members.size() != 1 || !field(members.get(0), 1).equals(FIELDS)) {
      return false;
    }
    List<Message> fields = membersOf((Message) field(members.get(0), 2));
    return !fields.isEmpty()
        && fields.stream()
            .map(entry -> (Message) field(entry, 2))
            .allMatch(
                one ->
                    (kindOf(one) == Value.STRUCT_VALUE_FIELD_NUMBER && membersOf(one).isEmpty())
                        || looksByFields(WellKnownType.VALUE, one));
  }

  /** The entries of the struct in a {@code Value}; none if it holds something else. */
  private static List<Message> membersOf(Message value) {
    return items((Message) field(value, Value.STRUCT_VALUE_FIELD_NUMBER));
  }

  private static List<Message> items(Message structOrList) {
    return ((List<?>) field(structOrList, 1)).stream().map(Message.class::cast).toList();
  }

  private static int kindOf(Message value) {
    return value.getAllFields().keySet().iterator().next().getNumber();
  }

  static void write(WellKnownType type, Message message, JsonGenerator out) throws IOException {
    if (type == WellKnownType.STRUCT) {
      out.writeStartObject();
      for (Message entry : items(message)) {
        out.writeFieldName((String) field(entry, 1));
        writeValue((Message) field(entry, 2), out);
      }
      out.writeEndObject();
    } else if (type == WellKnownType.LIST_VALUE) {
      out.writeStartArray();
      for (Message item : items(message)) {
        writeValue(item, out);
      }
      out.writeEndArray();
    } else {
      writeValue(message, out);
    }
  }

  private static void writeValue(Message value, JsonGenerator out) throws IOException {
    int kind = kindOf(value);
    Object content = field(value, kind);
    switch (kind) {
      case Value.NUMBER_VALUE_FIELD_NUMBER -> out.writeNumber((Double) content);
      case Value.STRING_VALUE_FIELD_NUMBER -> out.writeString((String) content);
      case Value.BOOL_VALUE_FIELD_NUMBER -> out.writeBoolean((Boolean) content);
      case Value.STRUCT_VALUE_FIELD_NUMBER -> write(WellKnownType.STRUCT, (Message) content, out);
      case Value.LIST_VALUE_FIELD_NUMBER -> write(WellKnownType.LIST_VALUE, (Message) content, out);
      default -> out.writeNull();
    }
  }

  static DynamicMessage read(WellKnownType kind, Descriptor type, JsonNode json)
      throws InvalidValueException {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    FieldDescriptor first = type.findFieldByNumber(1);
    if (kind == WellKnownType.STRUCT) {
      JsonValues.require(json.isObject(), json, "an object");
      FieldDescriptor value = first.getMessageType().findFieldByNumber(2);
      for (Map.Entry<String, JsonNode> member : json.properties()) {
        message.addRepeatedField(
            first,
            DynamicMessage.newBuilder(first.getMessageType())
                .setField(
                    first.getMessageType().findFieldByNumber(1),
                    JsonValues.unicode(member.getKey()))
                .setField(value, readValue(value.getMessageType(), member.getValue()))
                .buildPartial());
      }
    } else if (kind == WellKnownType.LIST_VALUE) {
      JsonValues.require(json.isArray(), json, "an array");
      for (JsonNode item : json) {
        message.addRepeatedField(first, readValue(first.getMessageType(), item));
      }
    } else {
      return readValue(type, json);
    }
    return message.buildPartial();
  }

  private static DynamicMessage readValue(Descriptor type, JsonNode json)
      throws InvalidValueException {
    FieldDescriptor field =
        type.findFieldByNumber(
            switch (json.getNodeType()) {
              case NUMBER -> Value.NUMBER_VALUE_FIELD_NUMBER;
              case STRING -> Value.STRING_VALUE_FIELD_NUMBER;
              case BOOLEAN -> Value.BOOL_VALUE_FIELD_NUMBER;
              case OBJECT -> Value.STRUCT_VALUE_FIELD_NUMBER;
              case ARRAY -> Value.LIST_VALUE_FIELD_NUMBER;
              default -> Value.NULL_VALUE_FIELD_NUMBER;
            });
    Object content =
        switch (json.getNodeType()) {
          case NUMBER -> JsonValues.readDouble(json);
          case STRING -> JsonValues.unicode(json.textValue());
          case BOOLEAN -> json.booleanValue();
          case OBJECT -> read(WellKnownType.STRUCT, field.getMessageType(), json);
          case ARRAY -> read(WellKnownType.LIST_VALUE, field.getMessageType(), json);
          default -> field.getDefaultValue();
        };
    return DynamicMessage.newBuilder(type).setField(field, content).buildPartial();
  }
}
