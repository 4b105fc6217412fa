package io.millrace.schema.format;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The messages that an {@code Any} may hold: those of a file, of all that it imports, and of
 * Protobuf itself.
 *
 * <p>Threading: any thread.
 */
final class MessageTypes {
  private final FileDescriptor file;

  /** Made when it is first needed; made twice, it is the same. */
  private volatile @Nullable Map<String, Descriptor> byName;

  MessageTypes(FileDescriptor file) {
    this.file = file;
  }

  /** The message whose full name ends a URL such as {@code type.googleapis.com/shop.Order}. */
  @Nullable Descriptor find(String typeUrl) {
    Map<String, Descriptor> known = byName;
    if (known == null) {
      known = collect();
      byName = known;
    }
    String name = typeUrl.substring(typeUrl.lastIndexOf('/') + 1);
    return known.getOrDefault(name, WellKnownType.standard(name));
  }

  private Map<String, Descriptor> collect() {
    Set<FileDescriptor> seen = new HashSet<>();
    Deque<FileDescriptor> files = new ArrayDeque<>(List.of(file));
    Deque<Descriptor> messages = new ArrayDeque<>();
    while (!files.isEmpty()) {
      FileDescriptor next = files.remove();
      if (seen.add(next)) {
        files.addAll(next.getDependencies());
        messages.addAll(next.getMessageTypes());
      }
    }
    Map<String, Descriptor> all = new HashMap<>();
    while (!messages.isEmpty()) {
      Descriptor next = messages.remove();
      all.put(next.getFullName(), next);
      messages.addAll(next.getNestedTypes());
    }
    return all;
  }
}
