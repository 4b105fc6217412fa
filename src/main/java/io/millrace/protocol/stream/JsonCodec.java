package io.millrace.protocol.stream;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.collection.Buffers;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.avro.specific.SpecificRecord;

/**
 * The codec for messages as JSON objects: {@code type} names the message, the other members are the
 * schema's fields by name. 64-bit numbers are written as strings, because JavaScript's numbers hold
 * 53 bits, and read from either. A field of bytes is written as a string under its name if it is
 * UTF-8, otherwise as base64 under its name with the suffix {@code Base64}; it is read from either,
 * or from any JSON value under its name with the suffix {@code Json}, whose bytes are kept
 * unchanged. A field that is null or missing has its default; an unknown member is an error,
 * because it is usually a misspelled one.
 *
 * <p>Threading: one thread.
 */
final class JsonCodec {
  static final String TYPE = "type";

  /**
   * A JsonFactory keeps all names that it has seen; replacing it after this many bytes limits them.
   */
  private static final long BYTES_PER_FACTORY = 4L << 20;

  private final StreamReadConstraints constraints;
  private final JsonInput input;
  private final JsonOutput output = new JsonOutput();
  private JsonFactory factory;
  private long factoryBytes;

  JsonCodec(DecodeLimits limits) {
    this.constraints =
        StreamReadConstraints.builder()
            .maxNestingDepth(limits.maxDepth())
            // Limited by the frame's size.
            .maxStringLength(Integer.MAX_VALUE)
            .maxNameLength(Integer.MAX_VALUE)
            .maxNumberLength(Integer.MAX_VALUE)
            .build();
    this.input = new JsonInput(limits.maxItems());
    this.factory = newFactory();
  }

  private JsonFactory newFactory() {
    return new JsonFactoryBuilder()
        .streamReadConstraints(constraints)
        // Names come from untrusted clients and must not stay in the JVM's string table.
        .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
        .build();
  }

  private JsonFactory factoryFor(int sizeBytes) {
    factoryBytes += sizeBytes;
    if (factoryBytes > BYTES_PER_FACTORY) {
      factory = newFactory();
      factoryBytes = sizeBytes;
    }
    return factory;
  }

  /** Decodes the remaining bytes as one message. */
  SpecificRecord decode(ByteBuffer frame) {
    byte[] bytes = Buffers.toArray(frame);
    JsonFactory parsers = factoryFor(bytes.length);
    try {
      MessageType type = findType(parsers, bytes);
      try (JsonParser parser = parsers.createParser(bytes)) {
        parser.nextToken();
        SpecificRecord message = input.readMessage(parser, bytes, type);
        if (parser.nextToken() != null) {
          throw MessageFormatError.request("there is more data after the end of the JSON object");
        }
        return message;
      }
    } catch (IOException e) {
      throw MessageFormatError.request("the message is not JSON: " + firstLine(e), e);
    }
  }

  private static MessageType findType(JsonFactory parsers, byte[] bytes) throws IOException {
    try (JsonParser parser = parsers.createParser(bytes)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw MessageFormatError.request(
            "a message is a JSON object, for example {\"type\":\"ping\"}");
      }
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        boolean found = TYPE.equals(parser.currentName());
        JsonToken value = parser.nextToken();
        if (found) {
          return knownType(value == JsonToken.VALUE_STRING ? parser.getText() : "" + value);
        }
        parser.skipChildren();
      }
    }
    throw MessageFormatError.request("the JSON object has no \"type\", which names the message");
  }

  private static MessageType knownType(String name) {
    return MessageType.ofJsonName(name)
        .orElseThrow(
            () ->
                new StreamException(
                    ErrorCode.UNKNOWN_MESSAGE,
                    "unknown message type '%s'; expected one of %s"
                        .formatted(MessageFormatError.shown(name), MessageType.allNames())));
  }

  private static String firstLine(IOException e) {
    String text = String.valueOf(e.getMessage());
    int end = text.indexOf('\n');
    return MessageFormatError.shown(end < 0 ? text : text.substring(0, end));
  }

  void encode(SpecificRecord message, ByteBuf target) {
    output.writeMessage(message, target);
  }
}
