package io.millrace.model.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The operating system's cache of files. Linux keeps the pages of a failed write-back there, and
 * marks them as clean. Reads then return bytes that the disk never got, and later fsyncs succeed
 * (Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020).
 *
 * <p>Threading: safe from any thread; blocks.
 */
public final class PageCache {
  private static final int O_RDONLY = 0;
  private static final int POSIX_FADV_DONTNEED = 4;

  private static final boolean CAN_DROP =
      Linker.nativeLinker().defaultLookup().find("posix_fadvise").isPresent();

  /** The functions of the C library. Java does not tell the descriptor of a file that it opens. */
  private static final class C {
    static final MethodHandle OPEN =
        link(
            "open",
            FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
            Linker.Option.firstVariadicArg(2));
    static final MethodHandle FADVISE =
        link(
            "posix_fadvise",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
    static final MethodHandle CLOSE = link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

    @SuppressWarnings("restricted")
    private static MethodHandle link(
        String name, FunctionDescriptor type, Linker.Option... options) {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
    }
  }

  private PageCache() {}

  /**
   * Writes a file's pages back and drops them, so that reads show what the disk has. It does
   * nothing on a system without {@code posix_fadvise}. It ends this process's locks on the file.
   *
   * @return the error of a write-back that nobody had been told of
   * @throws IOException if the file cannot be opened
   */
  public static Optional<IOException> drop(Path file) throws IOException {
    if (!CAN_DROP || !file.getFileSystem().equals(FileSystems.getDefault())) {
      return Optional.empty();
    }
    Optional<IOException> failure = Optional.empty();
    try (FileChannel channel = FileChannel.open(file)) {
      try {
        channel.force(false); // Dirty pages cannot be dropped.
      } catch (IOException e) {
        failure = Optional.of(e);
      }
    }
    if (!adviseDrop(file)) {
      throw new IOException("cannot drop " + file + " from the page cache");
    }
    return failure;
  }

  private static boolean adviseDrop(Path file) {
    try (Arena arena = Arena.ofConfined()) {
      int descriptor = (int) C.OPEN.invokeExact(arena.allocateFrom(file.toString()), O_RDONLY);
      if (descriptor < 0) {
        return false;
      }
      int error = (int) C.FADVISE.invokeExact(descriptor, 0L, 0L, POSIX_FADV_DONTNEED);
      return (int) C.CLOSE.invokeExact(descriptor) == 0 && error == 0;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the C library", e);
    }
  }
}
