package io.millrace.schema.format;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A converter of one Protobuf message to JSON: an object with the fields that are set, under their
 * JSON names. Messages of Google's {@code Timestamp} are a text.
 *
 * <p>Threading: one thread, one message.
 */
final class ProtobufToJson {
  /** Since 1970 in UTC, whose seconds and nanoseconds are apart. */
  static final String TIMESTAMP = "google.protobuf.Timestamp";

  private static final char REPLACEMENT = '\uFFFD';

  private final Map<String, String> unknownFields = new HashMap<>();
  private boolean mayLackBytes;
  private int maxBytes;
  private long pointerBytes;

  JsonValue convert(Descriptor type, ByteBuffer value, String messageName, int maxBytes)
      throws IOException {
    int size = value.remaining();
    ProtobufParts.requireRoom(type, value, maxBytes);
    this.maxBytes = maxBytes;
    DynamicMessage message =
        DynamicMessage.parseFrom(type, CodedInputStream.newInstance(value.duplicate()));
    BoundedOutput json = new BoundedOutput(maxBytes);
    try (JsonGenerator out = JsonTree.writer(json)) {
      writeMessage(message, "", out);
    }
    if (mayLackBytes && message.getSerializedSize() != size) {
      throw new IOException("a text is not UTF-8");
    }
    return new JsonValue(json.toBuffer(), messageName, unknownFields);
  }

  private void writeMessage(Message message, String pointer, JsonGenerator out) throws IOException {
    if (!message.getUnknownFields().isEmpty()) {
      pointerBytes += pointer.length();
      ValueTooLargeException.requireOutput(pointerBytes, maxBytes);
      unknownFields.put(
          pointer, Base64.getEncoder().encodeToString(message.getUnknownFields().toByteArray()));
    } else if (message.getDescriptorForType().getFullName().equals(TIMESTAMP)
        && writeTimestamp(message, out)) {
      return;
    }
    out.writeStartObject();
    for (Map.Entry<FieldDescriptor, Object> entry : message.getAllFields().entrySet()) {
      FieldDescriptor field = entry.getKey();
      out.writeFieldName(field.getJsonName());
      String inner = pointer + "/" + field.getJsonName();
      if (field.isMapField()) {
        writeMap((List<?>) entry.getValue(), inner, out);
      } else if (field.isRepeated()) {
        writeList(field, (List<?>) entry.getValue(), inner, out);
      } else {
        writeValue(field, entry.getValue(), inner, out);
      }
    }
    out.writeEndObject();
  }

  private static boolean writeTimestamp(Message message, JsonGenerator out) throws IOException {
    Descriptor type = message.getDescriptorForType();
    long seconds = (Long) message.getField(type.findFieldByNumber(1));
    int nanos = (Integer) message.getField(type.findFieldByNumber(2));
    String text = IsoTime.ofInstant(seconds, nanos);
    if (text.isEmpty()) {
      return false;
    }
    out.writeString(text);
    return true;
  }

  private void writeList(FieldDescriptor field, List<?> items, String pointer, JsonGenerator out)
      throws IOException {
    out.writeStartArray();
    for (int at = 0; at < items.size(); at++) {
      writeValue(field, items.get(at), pointer + "/" + at, out);
    }
    out.writeEndArray();
  }

  private void writeMap(List<?> entries, String pointer, JsonGenerator out) throws IOException {
    out.writeStartObject();
    for (Object item : entries) {
      Message entry = (Message) item;
      Descriptor type = entry.getDescriptorForType();
      FieldDescriptor keyField = type.findFieldByNumber(1);
      FieldDescriptor valueField = type.findFieldByNumber(2);
      String key = keyText(keyField, entry.getField(keyField));
      out.writeFieldName(key);
      String inner = pointer + "/" + key.replace("~", "~0").replace("/", "~1");
      writeValue(valueField, entry.getField(valueField), inner, out);
    }
    out.writeEndObject();
  }

  private static String keyText(FieldDescriptor field, Object key) {
    return switch (field.getType()) {
      case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) key);
      case UINT64, FIXED64 -> Long.toUnsignedString((Long) key);
      default -> key.toString();
    };
  }

  private void writeValue(FieldDescriptor field, Object value, String pointer, JsonGenerator out)
      throws IOException {
    switch (field.getType()) {
      case UINT32, FIXED32 -> out.writeNumber(Integer.toUnsignedLong((Integer) value));
      case INT32, SINT32, SFIXED32 -> out.writeNumber((Integer) value);
      case UINT64, FIXED64 -> out.writeString(Long.toUnsignedString((Long) value));
      case INT64, SINT64, SFIXED64 -> JsonValues.writeLong(out, (Long) value);
      case FLOAT -> JsonValues.writeFloat(out, (Float) value);
      case DOUBLE -> JsonValues.writeDouble(out, (Double) value);
      case BOOL -> out.writeBoolean((Boolean) value);
      case STRING -> {
        mayLackBytes |= ((String) value).indexOf(REPLACEMENT) >= 0;
        out.writeString((String) value);
      }
      case BYTES -> JsonValues.writeBytes(out, ((ByteString) value).toByteArray());
      case ENUM -> writeEnum((EnumValueDescriptor) value, out);
      case MESSAGE, GROUP -> writeMessage((Message) value, pointer, out);
    }
  }

  private static void writeEnum(EnumValueDescriptor value, JsonGenerator out) throws IOException {
    // A number that the schema lacks has no place in it.
    if (value.getIndex() < 0) {
      out.writeNumber(value.getNumber());
    } else {
      out.writeString(value.getName());
    }
  }
}
