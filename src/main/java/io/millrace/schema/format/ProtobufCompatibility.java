package io.millrace.schema.format;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A comparison of two {@code .proto} files by the rules of Protobuf's binary form: a field is its
 * number, and types may change within groups that are written alike. Names of fields are free.
 *
 * <p>Threading: one thread, one comparison.
 */
final class ProtobufCompatibility {
  /** Types that are read as each other. */
  private enum Encoding {
    VARINT,
    ZIG_ZAG,
    FIXED_32,
    FIXED_64,
    FLOAT,
    DOUBLE,
    TEXT,
    MESSAGE,
    GROUP;

    static Encoding of(FieldDescriptor field) {
      return switch (field.getType()) {
        case INT32, INT64, UINT32, UINT64, BOOL, ENUM -> VARINT;
        case SINT32, SINT64 -> ZIG_ZAG;
        case FIXED32, SFIXED32 -> FIXED_32;
        case FIXED64, SFIXED64 -> FIXED_64;
        case FLOAT -> FLOAT;
        case DOUBLE -> DOUBLE;
        case STRING, BYTES -> TEXT;
        case MESSAGE -> MESSAGE;
        case GROUP -> GROUP;
      };
    }
  }

  /** A path of fields that is longer begins anew with the name of its last message. */
  private static final int MAX_PATH_LENGTH = 200;

  /** Two messages to compare, and the fields that lead to them. */
  private record Pair(String path, Descriptor reader, Descriptor writer) {}

  private final Set<List<Descriptor>> compared = new HashSet<>();

  /** A queue in place of recursion, since a chain of messages may be thousands long. */
  private final Deque<Pair> left = new ArrayDeque<>();

  private final List<String> problems = new ArrayList<>();

  /** Why one schema cannot read what was written with the other. */
  List<String> problems(FileDescriptor reader, FileDescriptor writer) {
    List<String> missing = new ArrayList<>();
    boolean samePackage = reader.getPackage().equals(writer.getPackage());
    pair("", samePackage ? reader.getMessageTypes() : List.of(), writer.getMessageTypes(), missing);
    while (!left.isEmpty()) {
      Pair next = left.remove();
      compare(next.path(), next.reader(), next.writer());
    }
    missing.forEach(name -> problems.add("the message " + name + " is missing"));
    return problems;
  }

  /** Pairs messages by name. A record may be of any of them, also of one that no field has. */
  private void pair(
      String scope, List<Descriptor> readers, List<Descriptor> writers, List<String> missing) {
    Map<String, Descriptor> byName = new HashMap<>();
    readers.forEach(read -> byName.put(read.getName(), read));
    for (Descriptor written : writers) {
      Descriptor read = byName.get(written.getName());
      if (written.getOptions().getMapEntry()) {
        continue;
      }
      if (read == null) {
        missing.add(written.getFullName());
      } else {
        enqueue(scope + read.getName(), read, written);
        pair(
            scope + read.getName() + ".", read.getNestedTypes(), written.getNestedTypes(), missing);
      }
    }
  }

  private void enqueue(String path, Descriptor reader, Descriptor writer) {
    if (compared.add(List.of(reader, writer))) {
      left.add(new Pair(path.length() > MAX_PATH_LENGTH ? reader.getName() : path, reader, writer));
    }
  }

  private void compare(String path, Descriptor reader, Descriptor writer) {
    for (FieldDescriptor field : reader.getFields()) {
      String name = "'" + path + "." + field.getName() + "'";
      FieldDescriptor written = writer.findFieldByNumber(field.getNumber());
      if (field.isRequired() && (written == null || !written.isRequired())) {
        problems.add(name + " is required, but the records may lack it");
      }
      if (written != null) {
        compare(path, name, field, written);
      }
    }
    compareOneOfs(path, reader, writer);
    compareRemoved(path, reader, writer);
  }

  /** Other fields may go, but without these a record would seem to say something else. */
  private void compareRemoved(String path, Descriptor reader, Descriptor writer) {
    Set<String> oneOfs = new HashSet<>();
    reader.getRealOneofs().forEach(oneOf -> oneOfs.add(oneOf.getName()));
    // One that was renamed is known by its members.
    for (FieldDescriptor field : reader.getFields()) {
      FieldDescriptor written = writer.findFieldByNumber(field.getNumber());
      OneofDescriptor oneOf = written == null ? null : written.getRealContainingOneof();
      if (oneOf != null && field.getRealContainingOneof() != null) {
        oneOfs.add(oneOf.getName());
      }
    }
    for (FieldDescriptor field : writer.getFields()) {
      OneofDescriptor oneOf = field.getRealContainingOneof();
      boolean isRemoved = reader.findFieldByNumber(field.getNumber()) == null;
      if (isRemoved && field.isRequired()) {
        problems.add(
            "'%s.%s' is missing, but required in the records".formatted(path, field.getName()));
      } else if (isRemoved && oneOf != null && oneOfs.contains(oneOf.getName())) {
        problems.add(
            "'%s.%s' lacks %s, which the records may have"
                .formatted(path, oneOf.getName(), field.getName()));
      }
    }
  }

  private void compare(String path, String name, FieldDescriptor reader, FieldDescriptor writer) {
    Encoding encoding = Encoding.of(reader);
    if (encoding != Encoding.of(writer)) {
      problems.add(name + " is " + typeOf(reader) + ", but " + typeOf(writer) + " in the records");
    } else if (reader.isRepeated() != writer.isRepeated()
        && encoding != Encoding.TEXT
        && encoding != Encoding.MESSAGE) {
      problems.add(
          name + (reader.isRepeated() ? " is" : " is not") + " repeated, unlike in the records");
    } else if (encoding == Encoding.MESSAGE || encoding == Encoding.GROUP) {
      enqueue(path + "." + reader.getName(), reader.getMessageType(), writer.getMessageType());
    }
  }

  /** Fields that were set together must not exclude each other. */
  private void compareOneOfs(String path, Descriptor reader, Descriptor writer) {
    for (OneofDescriptor oneOf : reader.getOneofs()) {
      Map<Object, String> independent = new LinkedHashMap<>();
      for (FieldDescriptor field : oneOf.getFields()) {
        FieldDescriptor written = writer.findFieldByNumber(field.getNumber());
        if (written != null) {
          OneofDescriptor group = written.getContainingOneof();
          independent.putIfAbsent(group == null ? written : group, field.getName());
        }
      }
      if (independent.size() > 1) {
        problems.add(
            "'%s.%s' allows one of %s, but the records may have all"
                .formatted(path, oneOf.getName(), String.join(", ", independent.values())));
      }
    }
  }

  private static String typeOf(FieldDescriptor field) {
    return switch (field.getType()) {
      case MESSAGE, GROUP -> field.getMessageType().getFullName();
      case ENUM -> field.getEnumType().getFullName();
      default -> field.getType().name().toLowerCase(java.util.Locale.ROOT);
    };
  }
}
