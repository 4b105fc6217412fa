package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A converter that makes one Protobuf message of JSON as {@link ProtobufToJson} writes it. Fields
 * may have their own names too.
 *
 * <p>Threading: one thread, one message.
 */
final class ProtobufFromJson {
  private final MessageTypes types;
  private final Map<String, String> unknownFields;

  /** Whether this is within a {@code Struct} or the like that is given by its fields. */
  private boolean byFields;

  ProtobufFromJson(MessageTypes types, Map<String, String> unknownFields) {
    this.types = types;
    this.unknownFields = unknownFields;
  }

  byte[] convert(Descriptor type, JsonValue json, int maxBytes) throws IOException {
    return bytes(message(type, JsonTree.parseValue(json, maxBytes), "")).toByteArray();
  }

  private static ByteString bytes(DynamicMessage message) throws InvalidValueException {
    if (!message.isInitialized()) {
      throw InvalidValueException.breaking(
          "lacks required fields", ": " + String.join(", ", message.findInitializationErrors()));
    }
    return message.toByteString();
  }

  private DynamicMessage message(Descriptor type, JsonNode json, String pointer)
      throws IOException {
    WellKnownType kind = WellKnownType.of(type);
    if (kind.holdsJson() && !byFields) {
      return struct(kind, type, json, pointer);
    }
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    if (kind == WellKnownType.TIMESTAMP && json.isTextual()) {
      WellKnownText.readTimestamp(json, message);
    } else if (kind == WellKnownType.DURATION && json.isTextual()) {
      WellKnownText.readDuration(json, message);
    } else if (kind == WellKnownType.FIELD_MASK && json.isTextual()) {
      WellKnownText.readFieldMask(json, message);
    } else if (kind == WellKnownType.WRAPPER && !json.isObject()) {
      WellKnownText.set(message, 1, value(type.findFieldByNumber(1), json, pointer));
    } else if (kind == WellKnownType.ANY && json.has(WellKnownType.TYPE_MEMBER)) {
      readAny(json, pointer, message);
    } else {
      readFields(json, pointer, message);
    }
    return message.buildPartial();
  }

  private DynamicMessage struct(WellKnownType kind, Descriptor type, JsonNode json, String pointer)
      throws IOException {
    if (!unknownFields.containsKey(pointer) && !ProtobufStructs.isByFields(kind, json)) {
      return ProtobufStructs.read(kind, type, json);
    }
    byFields = true;
    DynamicMessage message = message(type, json, pointer);
    byFields = false;
    return message;
  }

  private void readAny(JsonNode json, String pointer, DynamicMessage.Builder any)
      throws IOException {
    String url = JsonValues.unicode(json.get(WellKnownType.TYPE_MEMBER).asText());
    Descriptor type = types.find(url);
    if (type == null) {
      throw InvalidValueException.breaking("has a type that the schema lacks", ": " + url);
    }
    ObjectNode rest = JsonTree.copy(json);
    rest.remove(WellKnownType.TYPE_MEMBER);
    boolean isNested = WellKnownType.of(type) != WellKnownType.NONE;
    JsonValues.require(
        !isNested || (rest.size() == 1 && rest.has("value")), json, "an object of @type and value");
    DynamicMessage content =
        isNested
            ? message(type, rest.get("value"), pointer + "/value")
            : message(type, rest, pointer);
    WellKnownText.set(any, 1, url);
    WellKnownText.set(any, 2, bytes(content));
  }

  private void readFields(JsonNode json, String pointer, DynamicMessage.Builder message)
      throws IOException {
    JsonValues.require(json.isObject(), json, "an object");
    Map<Object, String> given = new HashMap<>();
    for (Map.Entry<String, JsonNode> member : json.properties()) {
      String name = member.getKey();
      FieldDescriptor field = find(message.getDescriptorForType(), name);
      if (member.getValue().isNull() && (field == null || !isNullAValue(field))) {
        continue;
      }
      if (field == null) {
        String problem = "is no field of " + message.getDescriptorForType().getName();
        throw new InvalidValueException(problem, "has a member that " + problem)
            .withinUndeclared(name);
      }
      try {
        requireAlone(field, name, given);
        setField(message, field, member.getValue(), pointer + "/" + name);
      } catch (InvalidValueException e) {
        throw e.within(name);
      }
    }
    String unknown = unknownFields.get(pointer);
    if (unknown != null) {
      message.setUnknownFields(UnknownFieldSet.parseFrom(Base64.getDecoder().decode(unknown)));
    }
  }

  private boolean isNullAValue(FieldDescriptor field) {
    return !byFields && !field.isRepeated() && WellKnownType.takesNull(field);
  }

  /** Refuses a second member of a oneof, or a field under its other name: one would be lost. */
  private static void requireAlone(FieldDescriptor field, String name, Map<Object, String> given)
      throws InvalidValueException {
    OneofDescriptor oneOf = field.getRealContainingOneof();
    String other = given.put(oneOf == null ? field : oneOf, name);
    if (other != null) {
      throw new InvalidValueException("excludes '" + other + "'; give only one of them");
    }
  }

  private void setField(
      DynamicMessage.Builder message, FieldDescriptor field, JsonNode json, String pointer)
      throws IOException {
    if (field.isMapField()) {
      JsonValues.require(json.isObject(), json, "an object");
      Set<Object> keys = new HashSet<>();
      for (Map.Entry<String, JsonNode> member : json.properties()) {
        String name = member.getKey().replace("~", "~0").replace("/", "~1");
        DynamicMessage entry = entry(field.getMessageType(), member, pointer + "/" + name);
        if (!keys.add(WellKnownText.field(entry, 1))) {
          throw new InvalidValueException(
              "has the key " + WellKnownText.field(entry, 1) + " twice");
        }
        message.addRepeatedField(field, entry);
      }
    } else if (field.isRepeated()) {
      JsonValues.require(json.isArray(), json, "an array");
      for (int at = 0; at < json.size(); at++) {
        message.addRepeatedField(field, value(field, json.get(at), pointer + "/" + at));
      }
    } else {
      message.setField(field, value(field, json, pointer));
    }
  }

  static @Nullable FieldDescriptor find(Descriptor type, String name) {
    for (FieldDescriptor field : type.getFields()) {
      if (field.getJsonName().equals(name)) {
        return field;
      }
    }
    return type.findFieldByName(name);
  }

  private DynamicMessage entry(Descriptor type, Map.Entry<String, JsonNode> entry, String pointer)
      throws IOException {
    FieldDescriptor keyField = type.findFieldByNumber(1);
    FieldDescriptor valueField = type.findFieldByNumber(2);
    Object key =
        keyField.getType() == FieldDescriptor.Type.BOOL
            ? booleanKey(entry.getKey())
            : value(keyField, JsonTree.text(entry.getKey()), pointer);
    return DynamicMessage.newBuilder(type)
        .setField(keyField, key)
        .setField(valueField, value(valueField, entry.getValue(), pointer))
        .buildPartial();
  }

  private static boolean booleanKey(String key) throws InvalidValueException {
    JsonValues.require(
        key.equalsIgnoreCase("true") || key.equalsIgnoreCase("false"),
        JsonTree.text(key),
        "true or false in its keys");
    return Boolean.parseBoolean(key);
  }

  private Object value(FieldDescriptor field, JsonNode json, String pointer) throws IOException {
    return switch (field.getType()) {
      case UINT32, FIXED32 -> {
        long number = JsonValues.readLong(json);
        JsonValues.require(number == (number & 0xFFFF_FFFFL), json, "an unsigned 32-bit integer");
        yield (int) number;
      }
      case INT32, SINT32, SFIXED32 -> JsonValues.readInt(json);
      case UINT64, FIXED64 -> unsignedLong(json);
      case INT64, SINT64, SFIXED64 -> JsonValues.readLong(json);
      case FLOAT -> JsonValues.readFloat(json);
      case DOUBLE -> JsonValues.readDouble(json);
      case BOOL -> JsonValues.readBoolean(json);
      case STRING -> new String(JsonValues.readText(json), StandardCharsets.UTF_8);
      case BYTES -> ByteString.copyFrom(JsonValues.readBytes(json));
      case ENUM ->
          json.isNull() && WellKnownType.takesNull(field)
              ? field.getEnumType().findValueByNumberCreatingIfUnknown(0)
              : enumValue(field, json);
      case MESSAGE, GROUP -> message(field.getMessageType(), json, pointer);
    };
  }

  private static long unsignedLong(JsonNode json) throws InvalidValueException {
    try {
      return Long.parseUnsignedLong(json.asText());
    } catch (NumberFormatException e) {
      throw InvalidValueException.breaking("must be an unsigned 64-bit integer, best as a text");
    }
  }

  private static EnumValueDescriptor enumValue(FieldDescriptor field, JsonNode json)
      throws InvalidValueException {
    EnumValueDescriptor value =
        json.isTextual()
            ? field.getEnumType().findValueByName(json.textValue())
            : field.getEnumType().findValueByNumberCreatingIfUnknown(JsonValues.readInt(json));
    if (value == null) {
      throw InvalidValueException.breaking("must be one of " + field.getEnumType().getValues());
    }
    return value;
  }
}
