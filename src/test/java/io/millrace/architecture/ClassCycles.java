package io.millrace.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The groups of top-level classes that all depend on each other. A nested class counts as its
 * top-level class, and a dependency is what {@code jdeps} calls one.
 */
final class ClassCycles {
  private static final Pattern CLASS_IN_DESCRIPTOR = Pattern.compile("L([^;]+);");

  private ClassCycles() {}

  /** The cycles of two or more classes, each with its classes' full names. */
  static List<SortedSet<String>> of(JavaClasses classes) {
    Map<String, Set<String>> uses = new HashMap<>();
    for (JavaClass user : classes) {
      Set<String> used = uses.computeIfAbsent(topLevel(user.getName()), name -> new HashSet<>());
      user.getDirectDependenciesFromSelf()
          .forEach(
              each -> used.add(topLevel(each.getTargetClass().getBaseComponentType().getName())));
      namedInConstantPool(user).forEach(name -> used.add(topLevel(name)));
    }
    Map<String, Set<String>> users = new HashMap<>();
    uses.keySet().forEach(name -> users.put(name, new HashSet<>()));
    uses.values().forEach(used -> used.retainAll(users.keySet()));
    uses.forEach((user, used) -> used.forEach(name -> users.get(name).add(user)));

    List<SortedSet<String>> cycles = new ArrayList<>();
    Set<String> open = new HashSet<>(uses.keySet());
    while (!open.isEmpty()) {
      String start = open.iterator().next();
      SortedSet<String> cycle = new TreeSet<>(reach(start, users, reach(start, uses, open)));
      open.removeAll(cycle);
      if (cycle.size() > 1) {
        cycles.add(cycle);
      }
    }
    return cycles;
  }

  /** The start, and the classes to which a path leads that stays among the allowed ones. */
  private static Set<String> reach(
      String start, Map<String, Set<String>> edges, Set<String> allowed) {
    Set<String> seen = new HashSet<>(Set.of(start));
    ArrayDeque<String> queue = new ArrayDeque<>(seen);
    while (!queue.isEmpty()) {
      for (String next : edges.get(queue.remove())) {
        if (allowed.contains(next) && seen.add(next)) {
          queue.add(next);
        }
      }
    }
    return seen;
  }

  private static String topLevel(String name) {
    int nested = name.indexOf('$');
    return (nested < 0 ? name : name.substring(0, nested)).replace('/', '.');
  }

  /**
   * The classes that a class file's constant pool names (JVMS 4.4). ArchUnit leaves some of them
   * out: permitted subclasses, the owners of inlined constants, and the types in the signatures of
   * called methods.
   */
  private static List<String> namedInConstantPool(JavaClass type) {
    try (InputStream file = type.getSource().orElseThrow().getUri().toURL().openStream()) {
      return namedInConstantPool(
          new DataInputStream(new ByteArrayInputStream(file.readAllBytes())));
    } catch (IOException e) {
      throw new UncheckedIOException(type.getName(), e);
    }
  }

  private static List<String> namedInConstantPool(DataInputStream in) throws IOException {
    in.skipNBytes(8); // The magic number and the version.
    String[] texts = new String[in.readUnsignedShort()];
    List<Integer> namesAndDescriptors = new ArrayList<>();
    for (int index = 1; index < texts.length; index++) {
      int tag = in.readUnsignedByte();
      switch (tag) {
        case 1 -> texts[index] = in.readUTF();
        case 7 -> namesAndDescriptors.add(in.readUnsignedShort()); // A class.
        case 12 -> { // A member's name and descriptor.
          in.skipNBytes(2);
          namesAndDescriptors.add(in.readUnsignedShort());
        }
        case 8, 16, 19, 20 -> in.skipNBytes(2);
        case 15 -> in.skipNBytes(3);
        case 3, 4, 9, 10, 11, 17, 18 -> in.skipNBytes(4);
        case 5, 6 -> { // A long or a double, which takes two entries.
          in.skipNBytes(8);
          index++;
        }
        default -> throw new IOException("a constant with the unknown tag " + tag);
      }
    }
    List<String> names = new ArrayList<>();
    for (int index : namesAndDescriptors) {
      if (texts[index].contains(";")) {
        CLASS_IN_DESCRIPTOR
            .matcher(texts[index])
            .results()
            .forEach(each -> names.add(each.group(1)));
      } else {
        names.add(texts[index]);
      }
    }
    return names;
  }
}
