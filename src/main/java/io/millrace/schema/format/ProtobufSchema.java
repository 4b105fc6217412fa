package io.millrace.schema.format;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A {@code .proto} file. Some clients send it compiled, as base64 of its descriptor.
 *
 * <p>Threading: immutable.
 */
final class ProtobufSchema implements ParsedSchema {
  private static final int MAX_NESTING = 100;

  private final ProtoFileElement source;
  private final FileDescriptor file;

  private final MessageTypes types;

  /** The text as it came if that is a descriptor, else empty. */
  private final String descriptor;

  /** Whether it came as a descriptor, whose custom options are not kept. */
  private final boolean wasCompiled;

  private ProtobufSchema(ProtoFileElement source, FileDescriptor file, String descriptor) {
    this.source = source;
    this.file = file;
    this.types = new MessageTypes(file);
    this.descriptor = descriptor;
    this.wasCompiled = !descriptor.isEmpty();
  }

  static ProtobufSchema parse(SchemaSource source) throws InvalidSchemaException {
    try {
      ProtobufCompiler compiler = new ProtobufCompiler(source.references());
      ProtoFileElement file = parseFile(compiler.ownPath(), source.text());
      if (ProtobufText.of(file).isEmpty()) {
        throw new InvalidSchemaException("the schema is empty");
      }
      return new ProtobufSchema(
          file, compiler.compile(file), isText(source.text()) ? "" : source.text());
    } catch (RuntimeException | InvalidProtocolBufferException | DescriptorValidationException e) {
      throw new InvalidSchemaException("the schema is not valid: " + e.getMessage(), e);
    }
  }

  /** Parses a file that may be text or compiled; throws a runtime exception if it is neither. */
  static ProtoFileElement parseFile(String path, String text) {
    // Comments belong to the canonical text, whose lines must not depend on the editor.
    String proto =
        isText(text)
            ? text.lines().map(String::stripTrailing).collect(Collectors.joining("\n"))
            : new DescriptorText().write(decoded(text));
    int depth = 0;
    for (int at = 0; at < proto.length(); at++) {
      depth += proto.charAt(at) == '{' ? 1 : proto.charAt(at) == '}' ? -1 : 0;
      if (depth > MAX_NESTING) {
        throw new IllegalArgumentException("more than 100 braces are open at once");
      }
    }
    return ProtoParser.Companion.parse(Location.get(path), proto);
  }

  static boolean isText(String text) {
    return text.indexOf('{') >= 0 || text.indexOf(';') >= 0;
  }

  private static FileDescriptorProto decoded(String text) {
    try {
      byte[] descriptor = Base64.getMimeDecoder().decode(text);
      if (descriptor.length == 0) {
        throw new IllegalArgumentException("it is empty");
      }
      return FileDescriptorProto.parseFrom(descriptor);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("neither a .proto file nor base64 of a descriptor", e);
    }
  }

  @Override
  public SchemaFormat format() {
    return SchemaFormat.PROTOBUF;
  }

  @Override
  public String canonicalText() {
    return ProtobufText.of(source);
  }

  @Override
  public String normalizedText() {
    return ProtobufText.of(ProtobufText.sorted(source));
  }

  @Override
  public boolean isSame(ParsedSchema stored, boolean normalize) {
    ProtobufSchema other = (ProtobufSchema) stored;
    if (!normalize && !wasCompiled) {
      return ProtobufText.withoutComments(source)
          .equals(ProtobufText.withoutComments(other.source));
    }
    ProtobufOutline own = outline();
    ProtobufOutline others = other.outline();
    return own.hasDeclarationsOf(others)
        && own.hasMessageIndexesOf(others)
        && (wasCompiled || own.hasCustomOptionsOf(others));
  }

  /** The text of a file, and one that an earlier release made of a descriptor, lists no entries. */
  @Override
  public boolean resembles(ParsedSchema stored, boolean normalize) {
    ProtobufOutline own = outline();
    ProtobufOutline others = ((ProtobufSchema) stored).outline();
    return own.hasDeclarationsOf(others)
        && (wasCompiled || (normalize && own.hasCustomOptionsOf(others)));
  }

  /**
   * Earlier releases stored a descriptor without its entries. Their producers must go on finding
   * that text.
   */
  @Override
  public boolean hasOtherIndexes(ParsedSchema stored) {
    return wasCompiled
        && textWithEntriesSkipped()
            .map(text -> ProtobufText.of(parseFile("", text)))
            .filter(stored.canonicalText()::equals)
            .isEmpty();
  }

  @Override
  public Optional<String> textWithEntriesSkipped() {
    if (!wasCompiled) {
      ProtoFileElement moved = ProtobufText.withEntriesLast(source);
      return moved.equals(source) ? Optional.empty() : Optional.of(ProtobufText.of(moved));
    }
    FileDescriptorProto sent = decoded(descriptor);
    FileDescriptorProto moved = MapEntries.asSkipped(sent);
    return moved.equals(sent) ? Optional.empty() : Optional.of(encoded(moved));
  }

  private ProtobufOutline outline() {
    return new ProtobufOutline(source, file);
  }

  @Override
  public String serializedText() {
    return encoded(file.toProto());
  }

  @Override
  public String serializedTextForEntriesSkipped() {
    return encoded(MapEntries.withStandIns(file.toProto()));
  }

  private static String encoded(FileDescriptorProto file) {
    return Base64.getEncoder().encodeToString(file.toByteArray());
  }

  @Override
  public List<String> problemsReading(ParsedSchema written) {
    return new ProtobufCompatibility().problems(file, ((ProtobufSchema) written).file);
  }

  @Override
  public JsonValue toJson(ByteBuffer indexes, ByteBuffer value, int maxBytes) throws IOException {
    return convert(indexes, value, maxBytes, null);
  }

  @Override
  public JsonValue toJsonWithDefaults(ByteBuffer indexes, ByteBuffer value, int maxBytes)
      throws IOException {
    return convert(indexes, value, maxBytes, types);
  }

  @Override
  public Optional<Resolution> resolutionFor(ParsedSchema reader) {
    if (!(reader instanceof ProtobufSchema other)) {
      return Optional.empty();
    }
    return Optional.of(
        (indexes, value, maxBytes) -> convert(indexes, value, maxBytes, other.types));
  }

  @Override
  public boolean lacksField(List<String> path) {
    return file.getMessageTypes().stream().allMatch(message -> lacksField(message, path));
  }

  private static boolean lacksField(Descriptor message, List<String> path) {
    if (path.isEmpty() || WellKnownType.of(message) != WellKnownType.NONE) {
      return false;
    }
    for (FieldDescriptor field : message.getFields()) {
      if (field.getJsonName().equals(path.get(0))) {
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
            && !field.isMapField()
            && lacksField(field.getMessageType(), path.subList(1, path.size()));
      }
    }
    return true;
  }

  private JsonValue convert(
      ByteBuffer indexes, ByteBuffer value, int maxBytes, @Nullable MessageTypes readerTypes)
      throws IOException {
    int indexesAt = indexes.position();
    int valueAt = value.position();
    try {
      return convert(MessageIndexes.read(indexes, file), value, maxBytes, readerTypes);
    } catch (ValueTooLargeException e) {
      throw e;
    } catch (IOException e) {
      indexes.position(indexesAt);
      value.position(valueAt);
      try {
        return convert(MessageIndexes.readUnsigned(indexes, file), value, maxBytes, readerTypes);
      } catch (ValueTooLargeException again) {
        throw again;
      } catch (IOException again) {
        // What usual clients write counts.
        throw e;
      }
    }
  }

  private JsonValue convert(
      Descriptor message, ByteBuffer value, int maxBytes, @Nullable MessageTypes readerTypes)
      throws IOException {
    boolean first = message == file.getMessageTypes().get(0);
    return new ProtobufToJson(types, readerTypes)
        .convert(message, value, first ? "" : message.getFullName(), maxBytes);
  }

  @Override
  public byte[] fromRow(ByteBuffer row, int maxBytes) throws IOException {
    Descriptor message = MessageIndexes.find("", file);
    return fromJson(
        Column.typed(row, name -> Columns.of(ProtobufFromJson.find(message, name)), maxBytes),
        maxBytes);
  }

  @Override
  public byte[] fromJson(JsonValue value, int maxBytes) throws IOException {
    Descriptor message = MessageIndexes.find(value.message(), file);
    byte[] indexes = MessageIndexes.write(message);
    byte[] bytes =
        new ProtobufFromJson(types, value.unknownFields()).convert(message, value, maxBytes);
    ValueTooLargeException.requireOutput(indexes.length + bytes.length, maxBytes);
    return ByteBuffer.allocate(indexes.length + bytes.length).put(indexes).put(bytes).array();
  }
}
