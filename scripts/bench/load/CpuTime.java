import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The CPU time of a JVM without that of its compiler, which is busy for the first minutes only. It
 * is told by /proc, to the nanosecond.
 */
final class CpuTime {
  private final Path threads;
  private final String uncounted;

  /**
   * @param pid of the JVM, or "self"
   * @param others begins the names of more threads that do not count; empty for none
   */
  CpuTime(String pid, String others) {
    this.threads = Path.of("/proc", pid, "task");
    this.uncounted = "(?s)(C[12] Compiler" + (others.isEmpty() ? "" : "|" + others) + ").*";
  }

  /** The nanoseconds of a whole process. */
  static long withCompiler(String pid) throws IOException {
    return ProcessHandle.of(Long.parseLong(pid))
        .flatMap(process -> process.info().totalCpuDuration())
        .orElseThrow(() -> new IOException("the measured process " + pid + " has ended"))
        .toNanos();
  }

  long nanos() throws IOException {
    return nanos(true);
  }

  /** The nanoseconds of the threads that {@link #nanos()} leaves out. */
  long uncountedNanos() throws IOException {
    return nanos(false);
  }

  private long nanos(boolean ofCounted) throws IOException {
    long nanos = 0;
    try (DirectoryStream<Path> all = Files.newDirectoryStream(threads)) {
      for (Path thread : all) {
        nanos += nanos(thread, ofCounted);
      }
    }
    return nanos;
  }

  private long nanos(Path thread, boolean ofCounted) throws IOException {
    try {
      return Files.readString(thread.resolve("comm")).matches(uncounted) == ofCounted
          ? 0
          : Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ")[0]);
    } catch (IOException e) {
      if (Files.exists(thread)) {
        throw e;
      }
      return 0; // The thread has just ended.
    }
  }
}
