package io.millrace.schema.format;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The place of the entries of maps among nested messages, by whose index a record names its
 * message. Confluent's clients count the entries, except that for JavaScript and, if it normalizes,
 * that for Java. Behind the other messages they make no difference.
 *
 * <p>Threading: stateless.
 */
final class MapEntries {
  private MapEntries() {}

  /** The file as a client that skips entries numbers it; see also {@link #withStandIns}. */
  static FileDescriptorProto asSkipped(FileDescriptorProto file) {
    return rearranged(
        file,
        nested -> {
          Set<DescriptorProto> standIns =
              nested.stream()
                  .filter(MapEntries::isEntry)
                  .map(MapEntries::standIn)
                  .collect(Collectors.toSet());
          List<DescriptorProto> plain = new ArrayList<>(nested);
          if (!plain.removeAll(standIns)) {
            plain.sort(Comparator.comparing(MapEntries::isEntry));
          }
          return plain;
        });
  }

  /** The nested types of a text with the entries that it lists last. */
  static List<TypeElement> last(List<TypeElement> nested) {
    return nested.stream().sorted(Comparator.comparing(MapEntries::isEntry)).toList();
  }

  /**
   * The file for a client that skips entries: with an empty message beside each entry that comes
   * before a message, so that the client counts as the writers of the records did.
   */
  static FileDescriptorProto withStandIns(FileDescriptorProto file) {
    return rearranged(
        file,
        nested -> {
          int end = nested.size();
          while (end > 0 && isEntry(nested.get(end - 1))) {
            end--;
          }
          List<DescriptorProto> all = new ArrayList<>();
          for (int at = 0; at < nested.size(); at++) {
            if (at < end && isEntry(nested.get(at))) {
              all.add(standIn(nested.get(at)));
            }
            all.add(nested.get(at));
          }
          return all;
        });
  }

  private static DescriptorProto standIn(DescriptorProto entry) {
    return DescriptorProto.newBuilder().setName("_" + entry.getName()).build();
  }

  private static boolean isEntry(DescriptorProto message) {
    return message.getOptions().getMapEntry();
  }

  private static boolean isEntry(TypeElement type) {
    return type.getOptions().stream()
        .anyMatch(one -> one.getName().equals("map_entry") && one.getValue().equals("true"));
  }

  private static FileDescriptorProto rearranged(
      FileDescriptorProto file, UnaryOperator<List<DescriptorProto>> order) {
    return file.toBuilder()
        .clearMessageType()
        .addAllMessageType(rearranged(file.getMessageTypeList(), order))
        .build();
  }

  private static List<DescriptorProto> rearranged(
      List<DescriptorProto> messages, UnaryOperator<List<DescriptorProto>> order) {
    return messages.stream()
        .map(
            message ->
                message.toBuilder()
                    .clearNestedType()
                    .addAllNestedType(order.apply(rearranged(message.getNestedTypeList(), order)))
                    .build())
        .toList();
  }
}
