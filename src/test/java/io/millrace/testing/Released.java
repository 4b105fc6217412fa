package io.millrace.testing;

import com.github.luben.zstd.ZstdInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The data directories that each release wrote, what clients saw of them, and the lists of the last
 * release's interfaces. The data is never changed, since disks out there are not either.
 */
public final class Released {
  /** The released commits, oldest first. Each names a folder of resources. */
  public static final List<String> COMMITS =
      List.of(
          "190c16c", "95cca10", "fc5fe88", "6782901", "c0a246d", "0352e0b", "a6c5331", "abc47a7",
          "c41b5cb", "e30b40a", "e8959d4");

  private Released() {}

  /** The last of these releases in CI, and all of them in the release check. */
  public static List<String> sample(List<String> commits) {
    return commits.subList(commits.size() - Seeds.sample(1, commits.size()), commits.size());
  }

  /** The lines of a list of the last release's interfaces. */
  public static List<String> lines(String file) {
    return lines(COMMITS.get(COMMITS.size() - 1), file);
  }

  /** The lines of a list of one release, as they are or compressed by gzip. */
  public static List<String> lines(String commit, String file) {
    try (InputStream raw = open(commit, file);
        InputStream text = file.endsWith(".gz") ? new GZIPInputStream(raw) : raw) {
      return new String(text.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Fails with every line of the list that is not among today's. Today may have more.
   *
   * @param file the name of the list
   */
  public static void assertKept(String file, Collection<String> today) {
    Set<String> missing = new TreeSet<>(lines(file));
    if (missing.isEmpty()) {
      throw new AssertionError(file + " is empty");
    }
    missing.removeAll(Set.copyOf(today));
    if (!missing.isEmpty()) {
      throw new AssertionError(
          "Programs rely on what was released, and this is gone or different; add it back:\n  "
              + String.join("\n  ", missing));
    }
  }

  /** Unpacks the data directories whose paths begin so, without that beginning, into a folder. */
  public static void unpack(String commit, String prefix, Path folder) {
    try (ZipInputStream files = new ZipInputStream(openData(commit))) {
      for (ZipEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
        if (file.getName().startsWith(prefix)) {
          Path target = folder.resolve(file.getName().substring(prefix.length()));
          Files.createDirectories(target.getParent());
          Files.copy(files, target);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The archive of a release's data. It is compressed as a whole, since replicas are nearly the
   * same. Zstandard also finds copies that are megabytes apart.
   */
  private static InputStream openData(String commit) throws IOException {
    return Released.class.getResource(resource(commit, "data.zip.gz")) == null
        ? new ZstdInputStream(open(commit, "data.zip.zst"))
        : new GZIPInputStream(open(commit, "data.zip.gz"));
  }

  private static String resource(String commit, String file) {
    return "/released/" + commit + "/" + file;
  }

  private static InputStream open(String commit, String file) {
    InputStream found = Released.class.getResourceAsStream(resource(commit, file));
    if (found == null) {
      throw new IllegalArgumentException("no resource " + resource(commit, file));
    }
    return found;
  }
}
