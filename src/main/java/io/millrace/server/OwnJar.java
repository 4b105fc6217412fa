package io.millrace.server;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jars of the class path as they were at the start. The JVM reads classes from them when it
 * first needs them, and fails if a file was overwritten. A file that was replaced by renaming or
 * deleted stays readable.
 *
 * <p>Threading: any thread. The check needs no class of a jar that is not loaded yet.
 */
final class OwnJar {
  private static final Logger LOG = LoggerFactory.getLogger(OwnJar.class);

  private final Map<Path, BasicFileAttributes> atStart = new HashMap<>();

  OwnJar(String classPath) {
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      BasicFileAttributes file = entry.endsWith(".jar") ? read(Path.of(entry)) : null;
      if (file != null) {
        atStart.put(Path.of(entry).toAbsolutePath(), file);
      }
    }
  }

  /** Names each jar that was overwritten since the start. */
  void logIfOverwritten() {
    for (Map.Entry<Path, BasicFileAttributes> jar : atStart.entrySet()) {
      BasicFileAttributes before = jar.getValue();
      BasicFileAttributes now = read(jar.getKey());
      if (now != null
          && Objects.equals(now.fileKey(), before.fileKey())
          && (now.size() != before.size()
              || !now.lastModifiedTime().equals(before.lastModifiedTime()))) {
        LOG.warn(
            "{} was overwritten while this node ran, so classes may fail to load; stop a node before"
                + " you copy a jar, or copy it to another name and rename it",
            jar.getKey());
      }
    }
  }

  private static @Nullable BasicFileAttributes read(Path jar) {
    try {
      return Files.readAttributes(jar, BasicFileAttributes.class);
    } catch (IOException e) {
      LOG.debug("cannot examine {}: {}", jar, e.toString());
      return null;
    }
  }
}
