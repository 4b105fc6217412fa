package io.millrace.damage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The content of a data directory, in memory.
 *
 * @param entries files by their relative path; folders end with a slash and have no bytes
 */
record DirectoryCopy(NavigableMap<String, ByteBuffer> entries) {
  static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

  static DirectoryCopy of(Path directory) {
    NavigableMap<String, ByteBuffer> entries = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.skip(1).toList()) {
        String name = directory.relativize(path).toString().replace('\\', '/');
        if (Files.isDirectory(path)) {
          entries.put(name + "/", NO_BYTES);
        } else {
          entries.put(name, ByteBuffer.wrap(Files.readAllBytes(path)));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new DirectoryCopy(entries);
  }

  DirectoryCopy with(String file, byte[] bytes) {
    NavigableMap<String, ByteBuffer> changed = new TreeMap<>(entries);
    changed.put(file, ByteBuffer.wrap(bytes));
    return new DirectoryCopy(changed);
  }

  DirectoryCopy without(Predicate<String> names) {
    NavigableMap<String, ByteBuffer> changed = new TreeMap<>(entries);
    changed.keySet().removeIf(names);
    return new DirectoryCopy(changed);
  }

  /** This copy, but with the other one's entries in place of those whose names begin so. */
  DirectoryCopy taking(String prefix, DirectoryCopy other) {
    DirectoryCopy mixed = without(name -> name.startsWith(prefix));
    mixed.entries.putAll(other.without(name -> !name.startsWith(prefix)).entries);
    return mixed;
  }

  /** The files with records or metadata whose bytes no file of a later copy begins with. */
  List<String> lostIn(DirectoryCopy later) {
    return entries.entrySet().stream()
        .filter(file -> file.getKey().matches(".*\\.(log|raft|snapshot)"))
        .filter(file -> later.entries.values().stream().noneMatch(beginsWith(file.getValue())))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static Predicate<ByteBuffer> beginsWith(ByteBuffer start) {
    return bytes -> bytes.limit() >= start.limit() && bytes.slice(0, start.limit()).equals(start);
  }

  /** Makes the directory have exactly this content. */
  void writeTo(Path directory) throws IOException {
    Files.createDirectories(directory);
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.skip(1).sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
    for (Map.Entry<String, ByteBuffer> entry : entries.entrySet()) {
      Path path = directory.resolve(entry.getKey());
      if (entry.getKey().endsWith("/")) {
        Files.createDirectories(path);
      } else {
        Files.createDirectories(path.getParent());
        Files.write(path, entry.getValue().array());
      }
    }
  }
}
