package io.millrace.protocol.stream;

import io.millrace.record.Erasure;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A writer of single records as JSON: offset, timestamp, key, value and headers.
 *
 * <p>Keys, values and headers may be cut. Then a member such as {@code valueBytes} has the whole
 * length. Beside a decoded value, {@code storedBytes} has its length in the log.
 *
 * <p>Threading: as its decoder.
 */
public final class JsonRecordWriter {
  private final @Nullable ContentDecoder decoder;
  private final int maxContentBytes;

  /**
   * @param decoder shows content that names its schema; null for none
   * @param maxContentBytes what is longer is cut
   */
  public JsonRecordWriter(@Nullable ContentDecoder decoder, int maxContentBytes) {
    this.decoder = decoder;
    this.maxContentBytes = maxContentBytes;
  }

  /** Writes a record as an object. */
  public void write(RecordReader record, ByteBuf target) {
    target.writeByte('{');
    writeMembers(record, target);
    target.writeByte('}');
  }

  /** Writes a record's members, without the braces around them. */
  public void writeMembers(RecordReader record, ByteBuf target) {
    ByteBufUtil.writeAscii(target, "\"offset\":");
    JsonText.writeQuotedLong(target, record.offset());
    ByteBufUtil.writeAscii(target, ",\"timestampMs\":");
    JsonText.writeQuotedLong(target, record.timestampMs());
    target.writeByte(',');
    writeContent(true, record.key(), record, target);
    target.writeByte(',');
    writeContent(false, record.value(), record, target);
    writeHeaders(record, target);
    Erasure erasure = Erasure.of(record);
    if (erasure != null) {
      writeErasure(erasure, record, target);
    }
  }

  /** Without a key that the reader can compare, the object is empty. */
  private void writeErasure(Erasure erasure, RecordReader marker, ByteBuf target) {
    ByteBufUtil.writeAscii(target, ",\"erased\":{");
    if (!erasure.isOfWholeKey()) {
      ByteBufUtil.writeAscii(target, "\"offset\":");
      JsonText.writeQuotedLong(target, erasure.erasedOffset());
    } else if (erasure.key() != null && !erasure.lacksKeySchema(marker)) {
      writeContent(true, erasure.key(), marker, target);
    }
    target.writeByte('}');
  }

  private void writeContent(
      boolean isKey, @Nullable ByteBuffer content, RecordReader record, ByteBuf target) {
    String name = isKey ? "key" : "value";
    ContentDecoder.Decoded decoded =
        decoder == null || content == null
            ? null
            : decoder.decode(isKey, content, record.headers()).orElse(null);
    if (decoded == null) {
      writeBytes(name, content, target);
      if (decoder != null && decoder.readsSelection() && !isKey && content != null) {
        writeErrorOfSelection(record, target);
      }
      return;
    }
    if (!decoded.error().isEmpty()) {
      writeBytes(name, content, target);
      writeMember(isKey, "schemaError", target);
      JsonText.writeString(target, decoded.error());
    } else if (decoded.json().remaining() > maxContentBytes) {
      // The beginning of a JSON value is only a text.
      writeBytes(name, decoded.json(), target);
    } else {
      ByteBufUtil.writeAscii(target, "\"" + name + JsonFields.JSON_SUFFIX + "\":");
      target.writeBytes(decoded.json().duplicate());
      ByteBuffer text = decoded.text();
      if (isKey && text != null && text.remaining() <= maxContentBytes) {
        // A key is its bytes, so a write needs these to replace the record.
        writeMember(true, "text", target);
        JsonText.writeString(target, StandardCharsets.UTF_8.decode(text.duplicate()).toString());
      }
    }
    if (!isKey && decoded.error().isEmpty()) {
      writeMember(false, "storedBytes", target);
      JsonText.writeLong(target, Objects.requireNonNull(content).remaining());
    }
    writeSchema(isKey, decoded, target);
  }

  private static void writeErrorOfSelection(RecordReader record, ByteBuf target) {
    ByteBuffer last = null;
    for (RecordHeader header : record.headers()) {
      last = header.key().equals(ContentDecoder.ERROR_HEADER) ? header.value() : last;
    }
    if (last != null) {
      writeMember(false, "schemaError", target);
      JsonText.writeString(target, StandardCharsets.UTF_8.decode(last.duplicate()).toString());
    }
  }

  private static void writeSchema(boolean isKey, ContentDecoder.Decoded decoded, ByteBuf target) {
    if (decoded.schemaId() != 0) {
      writeMember(isKey, "schemaId", target);
      JsonText.writeLong(target, decoded.schemaId());
    }
    if (!decoded.messageType().isEmpty()) {
      writeMember(isKey, "messageType", target);
      JsonText.writeString(target, decoded.messageType());
    }
    if (!decoded.unknownFields().isEmpty()) {
      writeMember(isKey, "unknownFields", target);
      char separator = '{';
      for (Map.Entry<String, String> field : decoded.unknownFields().entrySet()) {
        target.writeByte(separator);
        separator = ',';
        JsonText.writeString(target, field.getKey());
        target.writeByte(':');
        JsonText.writeString(target, field.getValue());
      }
      target.writeByte('}');
    }
  }

  /** Begins a member such as {@code schemaId}, or {@code keySchemaId} for a key. */
  private static void writeMember(boolean isKey, String name, ByteBuf target) {
    String shown = isKey ? "key" + Character.toUpperCase(name.charAt(0)) + name.substring(1) : name;
    ByteBufUtil.writeAscii(target, ",\"" + shown + "\":");
  }

  private void writeHeaders(RecordReader record, ByteBuf target) {
    boolean first = true;
    for (RecordHeader header : record.headers()) {
      ByteBufUtil.writeAscii(target, first ? ",\"headers\":[{\"name\":" : ",{\"name\":");
      first = false;
      JsonText.writeString(target, header.key());
      target.writeByte(',');
      writeBytes("value", header.value(), target);
      target.writeByte('}');
    }
    if (!first) {
      target.writeByte(']');
    }
  }

  private void writeBytes(String name, @Nullable ByteBuffer content, ByteBuf target) {
    if (content == null || content.remaining() <= maxContentBytes) {
      JsonOutput.writeBytesMember(target, name, content);
      return;
    }
    JsonOutput.writeBytesMember(target, name, cut(content));
    ByteBufUtil.writeAscii(target, ",\"" + name + "Bytes\":");
    JsonText.writeLong(target, content.remaining());
  }

  /** The beginning of the content, without a part of a UTF-8 character at its end. */
  private ByteBuffer cut(ByteBuffer content) {
    int length = maxContentBytes;
    while (length > maxContentBytes - 3
        && (content.get(content.position() + length) & 0xC0) == 0x80) {
      length--;
    }
    return content.slice(content.position(), length);
  }
}
