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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A converter of one Protobuf message to JSON: an object with the fields that are set, under their
 * JSON names. A {@link WellKnownType} has a form of its own.
 *
 * <p>Threading: one thread, one message.
 */
final class ProtobufToJson {
  /** Each {@code Any} within another is parsed again; deeper ones are shown as bytes. */
  private static final int MAX_ANY_DEPTH = 3;

  private static final char REPLACEMENT = '\uFFFD';

  private final MessageTypes types;

  /** The reader's messages, whose defaults are written too; null to write no defaults. */
  private final @Nullable MessageTypes readerTypes;

  private final Map<String, String> unknownFields = new HashMap<>();
  private boolean mayLackBytes;
  private int maxBytes;
  private long pointerBytes;
  private int anyDepth;

  /** Whether this is within a {@code Struct} or the like that is shown by its fields. */
  private boolean byFields;

  ProtobufToJson(MessageTypes types, @Nullable MessageTypes readerTypes) {
    this.readerTypes = readerTypes;
    this.types = types;
  }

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
    WellKnownType kind = WellKnownType.of(message.getDescriptorForType());
    if (byFields
        || !message.getUnknownFields().isEmpty()
        || !writeWellKnown(kind, message, pointer, out)) {
      boolean before = byFields;
      byFields |= kind.holdsJson();
      out.writeStartObject();
      writeFields(message, pointer, out);
      out.writeEndObject();
      byFields = before;
    }
  }

  /** Writes a message in the form of its own, if it has one that loses nothing. */
  private boolean writeWellKnown(
      WellKnownType kind, Message message, String pointer, JsonGenerator out) throws IOException {
    return switch (kind) {
      case NONE -> false;
      case TIMESTAMP -> writeText(WellKnownText.ofTimestamp(message), out);
      case DURATION -> writeText(WellKnownText.ofDuration(message), out);
      case FIELD_MASK -> writeText(WellKnownText.ofFieldMask(message), out);
      case WRAPPER -> {
        FieldDescriptor field = message.getDescriptorForType().findFieldByNumber(1);
        writeValue(field, message.getField(field), pointer, out);
        yield true;
      }
      case STRUCT, VALUE, LIST_VALUE -> {
        boolean hasJson = ProtobufStructs.hasJson(kind, message);
        if (hasJson) {
          ProtobufStructs.write(kind, message, out);
        }
        yield hasJson;
      }
      case ANY -> writeAny(message, pointer, out);
    };
  }

  private static boolean writeText(Optional<String> text, JsonGenerator out) throws IOException {
    if (text.isPresent()) {
      out.writeString(text.get());
    }
    return text.isPresent();
  }

  private boolean writeAny(Message any, String pointer, JsonGenerator out) throws IOException {
    String url = (String) WellKnownText.field(any, 1);
    Message content = contentOf(types.find(url), (ByteString) WellKnownText.field(any, 2));
    if (content == null) {
      return false;
    }
    anyDepth++;
    out.writeStartObject();
    out.writeStringField(WellKnownType.TYPE_MEMBER, url);
    if (WellKnownType.of(content.getDescriptorForType()) == WellKnownType.NONE) {
      writeFields(content, pointer, out);
    } else {
      out.writeFieldName("value");
      writeMessage(content, pointer + "/value", out);
    }
    out.writeEndObject();
    anyDepth--;
    return true;
  }

  /** The message in an {@code Any}; null unless it would be written as the same bytes again. */
  private @Nullable Message contentOf(@Nullable Descriptor type, ByteString bytes)
      throws ValueTooLargeException {
    if (type == null || anyDepth == MAX_ANY_DEPTH) {
      return null;
    }
    try {
      ProtobufParts.requireRoom(type, bytes.asReadOnlyByteBuffer(), maxBytes / MAX_ANY_DEPTH);
      Message content = DynamicMessage.parseFrom(type, bytes);
      return content.toByteString().equals(bytes) ? content : null;
    } catch (ValueTooLargeException e) {
      throw e;
    } catch (IOException e) {
      return null; // No message of that type: its bytes are shown.
    }
  }

  private void writeFields(Message message, String pointer, JsonGenerator out) throws IOException {
    if (!message.getUnknownFields().isEmpty()) {
      pointerBytes += pointer.length();
      ValueTooLargeException.requireOutput(pointerBytes, maxBytes);
      unknownFields.put(
          pointer, Base64.getEncoder().encodeToString(message.getUnknownFields().toByteArray()));
    }
    Map<FieldDescriptor, Object> fields = message.getAllFields();
    if (readerTypes != null) {
      Descriptor read = readerTypes.find(message.getDescriptorForType().getFullName());
      if (read != null) {
        writeReaderFields(message, read, pointer, out);
      }
      fields = new LinkedHashMap<>(fields);
      for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
        if (!field.hasPresence()) {
          fields.putIfAbsent(field, message.getField(field));
        }
      }
    }
    for (Map.Entry<FieldDescriptor, Object> entry : fields.entrySet()) {
      writeField(entry.getKey().getJsonName(), entry.getKey(), entry.getValue(), pointer, out);
    }
  }

  /** Writes the fields that the reader has added or renamed, unless the writer uses their name. */
  private void writeReaderFields(
      Message message, Descriptor read, String pointer, JsonGenerator out) throws IOException {
    Descriptor type = message.getDescriptorForType();
    for (FieldDescriptor field : read.getFields()) {
      String name = field.getJsonName();
      FieldDescriptor written = type.findFieldByNumber(field.getNumber());
      if ((written != null && written.getJsonName().equals(name))
          || type.getFields().stream().anyMatch(other -> other.getJsonName().equals(name))) {
        continue;
      }
      if (written != null) {
        if (!written.hasPresence() || message.hasField(written)) {
          writeField(name, written, message.getField(written), pointer, out);
        }
      } else if (!field.hasPresence() && !message.getUnknownFields().hasField(field.getNumber())) {
        writeField(
            name, field, field.isRepeated() ? List.of() : field.getDefaultValue(), pointer, out);
      }
    }
  }

  private void writeField(
      String name, FieldDescriptor field, Object value, String pointer, JsonGenerator out)
      throws IOException {
    out.writeFieldName(name);
    String inner = pointer + "/" + name;
    if (field.isMapField()) {
      writeMap((List<?>) value, inner, out);
    } else if (field.isRepeated()) {
      writeList(field, (List<?>) value, inner, out);
    } else {
      writeValue(field, value, inner, out);
    }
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
      case ENUM -> writeEnum(field, (EnumValueDescriptor) value, out);
      case MESSAGE, GROUP -> writeMessage((Message) value, pointer, out);
    }
  }

  private void writeEnum(FieldDescriptor field, EnumValueDescriptor value, JsonGenerator out)
      throws IOException {
    // A number that the schema lacks has no place in it.
    if (value.getIndex() < 0) {
      out.writeNumber(value.getNumber());
    } else if (!byFields && value.getNumber() == 0 && WellKnownType.takesNull(field)) {
      out.writeNull();
    } else {
      out.writeString(value.getName());
    }
  }
}
