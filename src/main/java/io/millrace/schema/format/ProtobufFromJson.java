package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A converter that makes one Protobuf message of JSON as {@link ProtobufToJson} writes it. Fields
 * may have their own names too.
 *
 * <p>Threading: one thread, one message.
 */
final class ProtobufFromJson {
  private final Map<String, String> unknownFields;

  ProtobufFromJson(Map<String, String> unknownFields) {
    this.unknownFields = unknownFields;
  }

  byte[] convert(Descriptor type, ByteBuffer json, int maxBytes) throws IOException {
    DynamicMessage message = message(type, JsonTree.parseValue(json, maxBytes), "");
    if (!message.isInitialized()) {
      throw new InvalidValueException(
          "lacks required fields: " + String.join(", ", message.findInitializationErrors()));
    }
    return message.toByteArray();
  }

  private DynamicMessage message(Descriptor type, JsonNode json, String pointer)
      throws IOException {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    if (type.getFullName().equals(ProtobufToJson.TIMESTAMP) && json.isTextual()) {
      Instant time = IsoTime.parseInstant(json.textValue());
      setUnlessZero(message, type.findFieldByNumber(1), time.getEpochSecond());
      setUnlessZero(message, type.findFieldByNumber(2), time.getNano());
      return message.buildPartial();
    }
    JsonValues.require(json.isObject(), json, "an object");
    for (Map.Entry<String, JsonNode> member : json.properties()) {
      if (!member.getValue().isNull()) {
        try {
          setField(message, member.getKey(), member.getValue(), pointer + "/" + member.getKey());
        } catch (InvalidValueException e) {
          throw e.within(member.getKey());
        }
      }
    }
    String unknown = unknownFields.get(pointer);
    if (unknown != null) {
      message.setUnknownFields(UnknownFieldSet.parseFrom(Base64.getDecoder().decode(unknown)));
    }
    return message.buildPartial();
  }

  private static void setUnlessZero(
      DynamicMessage.Builder message, FieldDescriptor field, Number value) {
    if (value.longValue() != 0) {
      message.setField(field, value);
    }
  }

  private void setField(DynamicMessage.Builder message, String name, JsonNode json, String pointer)
      throws IOException {
    FieldDescriptor field = find(message.getDescriptorForType(), name);
    if (field == null) {
      throw new InvalidValueException("is no field of " + message.getDescriptorForType().getName());
    }
    if (field.isMapField()) {
      JsonValues.require(json.isObject(), json, "an object");
      for (Map.Entry<String, JsonNode> entry : json.properties()) {
        String key = entry.getKey().replace("~", "~0").replace("/", "~1");
        message.addRepeatedField(field, entry(field.getMessageType(), entry, pointer + "/" + key));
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

  private static @Nullable FieldDescriptor find(Descriptor type, String name) {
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
            ? Boolean.valueOf(entry.getKey())
            : value(keyField, JsonTree.text(entry.getKey()), pointer);
    return DynamicMessage.newBuilder(type)
        .setField(keyField, key)
        .setField(valueField, value(valueField, entry.getValue(), pointer))
        .buildPartial();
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
      case ENUM -> enumValue(field, json);
      case MESSAGE, GROUP -> message(field.getMessageType(), json, pointer);
    };
  }

  private static long unsignedLong(JsonNode json) throws InvalidValueException {
    try {
      return Long.parseUnsignedLong(json.asText());
    } catch (NumberFormatException e) {
      throw new InvalidValueException("must be an unsigned 64-bit integer, best as a text");
    }
  }

  private static EnumValueDescriptor enumValue(FieldDescriptor field, JsonNode json)
      throws InvalidValueException {
    EnumValueDescriptor value =
        json.isTextual()
            ? field.getEnumType().findValueByName(json.textValue())
            : field.getEnumType().findValueByNumberCreatingIfUnknown(JsonValues.readInt(json));
    if (value == null) {
      throw new InvalidValueException("must be one of " + field.getEnumType().getValues());
    }
    return value;
  }
}
