package io.millrace.schema.format;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files that a Protobuf schema may import without a reference: those that come with Protobuf,
 * and those that Confluent's registry has built in.
 *
 * <p>Threading: any thread.
 */
final class BuiltInImports {
  /** The files that come with Protobuf, compiled, by path. */
  static final Map<String, FileDescriptor> STANDARD =
      Stream.of(
              AnyProto.getDescriptor(),
              ApiProto.getDescriptor(),
              DescriptorProtos.getDescriptor(),
              DurationProto.getDescriptor(),
              EmptyProto.getDescriptor(),
              FieldMaskProto.getDescriptor(),
              SourceContextProto.getDescriptor(),
              StructProto.getDescriptor(),
              TimestampProto.getDescriptor(),
              TypeProto.getDescriptor(),
              WrappersProto.getDescriptor())
          .collect(Collectors.toUnmodifiableMap(FileDescriptor::getName, Function.identity()));

  /** Wire reads this one beside those above. */
  private static final String WIRE_OPTIONS = "wire/extensions.proto";

  /** The texts of the other files, by path. */
  private static final Map<String, String> OTHERS =
      Pattern.compile("(?m)^file ")
          .splitAsStream(resource("io/millrace/schema/format/built-in-imports.txt"))
          .skip(1)
          .map(file -> file.split("\\R", 2))
          .collect(
              Collectors.toUnmodifiableMap(
                  file -> file[0], file -> "syntax = \"proto3\";\n" + file[1]));

  private static final Map<String, ProtoFileElement> PARSED = new ConcurrentHashMap<>();

  private BuiltInImports() {}

  static Optional<ProtoFileElement> find(String path) {
    return STANDARD.containsKey(path) || OTHERS.containsKey(path) || path.equals(WIRE_OPTIONS)
        ? Optional.of(PARSED.computeIfAbsent(path, BuiltInImports::parse))
        : Optional.empty();
  }

  private static ProtoFileElement parse(String path) {
    String text = OTHERS.get(path);
    return ProtoParser.Companion.parse(Location.get(path), text == null ? resource(path) : text);
  }

  private static String resource(String path) {
    try (InputStream file = BuiltInImports.class.getClassLoader().getResourceAsStream(path)) {
      if (file == null) {
        throw new IllegalStateException(path + " is missing in this jar");
      }
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
