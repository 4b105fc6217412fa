package io.millrace.test;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unpacked jars in the user's cache directory, which all builds share. Each pair of a jar and a
 * JDK has an entry: a directory with the jar and its {@link ClassArchive}. Entries that were used
 * least recently are deleted.
 */
final class JarCache {
  static final String PROPERTY = "millrace.test.cache.dir";
  static final int MAX_ENTRIES = 4;

  private static final System.Logger LOG = System.getLogger(JarCache.class.getName());
  private static final Pattern ENTRY = Pattern.compile("broker-\\p{XDigit}{8}-\\p{XDigit}{8}");

  /** The file that is written at each use of an entry. */
  private static final String USED = "used-by";

  private final Path directory;

  JarCache(Path directory) {
    this.directory = directory.toAbsolutePath();
  }

  /**
   * The directory that the system property names, or else the usual one of this system. There is
   * none if the property is empty, or for a user without a home, as in some containers.
   */
  static Optional<Path> directory(
      Function<String, @Nullable String> properties,
      Function<String, @Nullable String> environment) {
    String named = properties.apply(PROPERTY);
    if (named != null) {
      return named.isEmpty() ? Optional.empty() : Optional.of(Path.of(named));
    }
    for (String variable : new String[] {"XDG_CACHE_HOME", "LOCALAPPDATA"}) {
      String base = environment.apply(variable);
      if (base != null && !base.isEmpty()) {
        return Optional.of(Path.of(base, "millrace-test"));
      }
    }
    boolean isMac = String.valueOf(properties.apply("os.name")).startsWith("Mac");
    String home = String.valueOf(properties.apply("user.home"));
    return Optional.of(Path.of(home, isMac ? "Library/Caches" : ".cache", "millrace-test"))
        .filter(Path::isAbsolute);
  }

  /** The file of this jar, unpacked if it is not here yet. */
  Path get(ServerJar source) throws IOException {
    String jdk = System.getProperty("java.home") + " " + System.getProperty("java.vm.version");
    // An archive also depends on the path of its jar.
    int rest = Objects.hash(source.sizeBytes(), jdk, directory.toString());
    Path entry = directory.resolve("broker-%08x-%08x".formatted(source.crc(), rest));
    boolean isNew = Files.notExists(entry);
    Files.writeString(Files.createDirectories(entry).resolve(USED), jdk + "\n");
    if (isNew) {
      evictAllButNewest(entry);
    }
    return source.unpack(entry);
  }

  private void evictAllButNewest(Path added) {
    try (Stream<Path> files = Files.list(directory)) {
      Map<Path, Long> usedMs = new HashMap<>();
      files
          .filter(file -> !file.equals(added))
          .filter(file -> ENTRY.matcher(file.getFileName().toString()).matches())
          .forEach(entry -> usedMs.put(entry, entry.resolve(USED).toFile().lastModified()));
      for (Map.Entry<Path, Long> old :
          usedMs.entrySet().stream()
              .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
              .skip(MAX_ENTRIES - 1)
              .toList()) {
        Directories.delete(old.getKey());
      }
    } catch (IOException e) {
      LOG.log(Level.WARNING, "Cannot delete old jars in " + directory, e);
    }
  }
}
