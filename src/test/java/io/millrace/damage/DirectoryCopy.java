package io.millrace.damage;

import io.millrace.log.simulation.StoredJournal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The content of a data directory, in memory.
 *
 * @param entries files by their relative path; folders end with a slash and have no bytes
 */
record DirectoryCopy(NavigableMap<String, ByteBuffer> entries) {
  static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);
  private static final int MANIFEST_BLOCK_BYTES = 4096;

  static DirectoryCopy of(Path directory) {
    NavigableMap<String, ByteBuffer> entries = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.skip(1).toList()) {
        String name = directory.relativize(path).toString().replace('\\', '/');
        if (Files.isDirectory(path)) {
          entries.put(name + "/", NO_BYTES);
        } else if (name.equals("manifest")) {
          entries.put(name, withoutInodes(Files.readAllBytes(path)));
        } else {
          entries.put(name, ByteBuffer.wrap(Files.readAllBytes(path)));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new DirectoryCopy(entries);
  }

  /**
   * Clears the mark of the original in each whole block of a manifest. What is written back stands
   * for the same disk, and a node that takes it for a copy would distrust all of it, damaged or
   * not.
   */
  private static ByteBuffer withoutInodes(byte[] manifest) {
    String text = new String(manifest, StandardCharsets.ISO_8859_1);
    for (int from = 0; from + MANIFEST_BLOCK_BYTES <= text.length(); from += MANIFEST_BLOCK_BYTES) {
      String lines = text.substring(from, from + MANIFEST_BLOCK_BYTES - 9);
      String cleared = lines.replaceFirst("inodes=.*", "inodes=");
      text =
          text.replace(
              withChecksum(lines),
              withChecksum(cleared + "\n".repeat(lines.length() - cleared.length())));
    }
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static String withChecksum(String lines) {
    CRC32C crc = new CRC32C();
    crc.update(lines.getBytes(StandardCharsets.ISO_8859_1));
    return lines + "%08x".formatted(crc.getValue());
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

  /** This copy without the ends of segments that only the journal of writes has made durable. */
  DirectoryCopy withoutUnsynced() {
    return withSegments(StoredJournal::synced);
  }

  /** This copy with the journal's entries in their segments. */
  DirectoryCopy replayed() {
    return withSegments(StoredJournal::completed);
  }

  private DirectoryCopy withSegments(BiFunction<StoredJournal, String, byte[]> content) {
    StoredJournal journal = new StoredJournal(entries.keySet(), name -> entries.get(name).array());
    NavigableMap<String, ByteBuffer> changed = new TreeMap<>(entries);
    changed.replaceAll((name, bytes) -> ByteBuffer.wrap(content.apply(journal, name)));
    return new DirectoryCopy(changed);
  }

  boolean reliesOnJournal() {
    return !equals(withoutUnsynced());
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
