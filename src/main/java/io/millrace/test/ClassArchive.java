package io.millrace.test;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The archive of a broker's classes, parsed and checked, which halves the time of a start. A broker
 * without one lists the classes that it loads, and another JVM archives them when it is closed.
 * With {@code -XX:ArchiveClassesAtExit} the broker would do that itself, and outlive a killed test
 * by seconds.
 */
final class ClassArchive {
  private static final System.Logger LOG = System.getLogger(ClassArchive.class.getName());
  private static final long TIMEOUT_SECONDS = 60;

  /** A JVM tries each archive once, so that a JDK that cannot write it slows down one test. */
  private static final Set<Path> TRIED = ConcurrentHashMap.newKeySet();

  private final Path jar;
  private final Path archive;
  private final Path classList;

  /**
   * @param jar in the cache; the archive is beside it
   * @param temporary the directory of one broker
   */
  ClassArchive(Path jar, Path temporary) {
    this.jar = jar;
    this.archive = jar.resolveSibling("millrace.jsa");
    this.classList = temporary.resolve("classes.txt");
  }

  /** Options of the broker's JVM. */
  List<String> options() {
    return List.of(
        Files.exists(archive)
            ? "-XX:SharedArchiveFile=" + archive
            : "-XX:DumpLoadedClassList=" + classList);
  }

  /** The lines that the broker has listed; none if it had the archive. */
  List<String> loadedClasses() throws IOException {
    return Files.exists(classList) ? Files.readAllLines(classList, ISO_8859_1) : List.of();
  }

  /** Writes the archive, unless another build is doing so. A failure only costs time later. */
  void writeIfMissing(List<String> classes) {
    if (classes.isEmpty() || !TRIED.add(archive)) {
      return;
    }
    try (FileChannel lock = FileChannel.open(jar.resolveSibling("lock"), CREATE, WRITE)) {
      if (lock.tryLock() != null && Files.notExists(archive)) {
        write(classes);
      }
    } catch (IOException | OverlappingFileLockException e) {
      LOG.log(Level.WARNING, "Brokers start slower without " + archive, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void write(List<String> classes) throws IOException, InterruptedException {
    Path list = Files.write(jar.resolveSibling("classes.txt"), classes, ISO_8859_1);
    Path output = jar.resolveSibling("archive.log");
    Path part = jar.resolveSibling("millrace.jsa.part");
    List<String> arguments =
        List.of(
            "-Xshare:dump",
            "-XX:SharedClassListFile=" + list,
            "-XX:SharedArchiveFile=" + part,
            "-cp",
            jar.toString());
    Process dump =
        ChildJvm.of(arguments).redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      if (!dump.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) || dump.exitValue() != 0) {
        throw new IOException("the JVM wrote no archive; see " + output);
      }
      Files.move(part, archive, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      dump.destroyForcibly().onExit().join();
      Files.deleteIfExists(part);
    }
  }
}
