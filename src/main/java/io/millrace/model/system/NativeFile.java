package io.millrace.model.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A file that is opened through Linux's C library, for the calls that Java lacks.
 *
 * <p>Threading: one thread; blocks.
 */
final class NativeFile implements Closeable {
  private static final int O_RDONLY = 0;
  private static final int POSIX_FADV_DONTNEED = 4;

  // The request, the structures and the flag of linux/fiemap.h.
  private static final long FS_IOC_FIEMAP = 0xC020660BL;
  private static final int FM_START = 0;
  private static final int FM_LENGTH = 8;
  private static final int FM_MAPPED_EXTENTS = 20;
  private static final int FM_EXTENT_COUNT = 24;
  private static final int FM_EXTENTS = 32;
  private static final int FE_LENGTH = 16;
  private static final int FE_FLAGS = 40;
  private static final int EXTENT_BYTES = 56;
  private static final int FIEMAP_EXTENT_DELALLOC = 4;
  private static final int EXTENTS_PER_CALL = 64;

  private static final Linker.Option VARIADIC = Linker.Option.firstVariadicArg(2);
  private static final MethodHandle OPEN =
      link("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), VARIADIC);
  private static final MethodHandle FADVISE =
      link(
          "posix_fadvise",
          FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
  private static final MethodHandle IOCTL =
      link("ioctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS), VARIADIC);
  private static final MethodHandle CLOSE =
      link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  private final Path path;
  private final int descriptor;

  /** A range of bytes. */
  record Extent(long position, long endExclusive) {}

  private interface Call {
    int run() throws Throwable;
  }

  NativeFile(Path path) throws IOException {
    this.path = path;
    try (Arena arena = Arena.ofConfined()) {
      descriptor =
          call(() -> (int) OPEN.invokeExact(arena.allocateFrom(path.toString()), O_RDONLY));
    }
    if (descriptor < 0) {
      throw new IOException("cannot open " + path);
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle link(String name, FunctionDescriptor type, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
  }

  private static int call(Call call) {
    try {
      return call.run();
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the C library", e);
    }
  }

  /** Drops the file's clean pages from the cache. */
  void dropPages() throws IOException {
    int error = call(() -> (int) FADVISE.invokeExact(descriptor, 0L, 0L, POSIX_FADV_DONTNEED));
    if (error != 0) {
      throw new IOException("cannot drop %s from the page cache: error %d".formatted(path, error));
    }
  }

  /** The ranges that were written, and have no blocks yet; none if the file system does not say. */
  List<Extent> delayedExtents() {
    List<Extent> delayed = new ArrayList<>();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment map = arena.allocate(FM_EXTENTS + EXTENTS_PER_CALL * EXTENT_BYTES, Long.BYTES);
      map.set(JAVA_INT, FM_EXTENT_COUNT, EXTENTS_PER_CALL);
      long end = 0;
      for (int count = EXTENTS_PER_CALL; count == EXTENTS_PER_CALL; ) {
        map.set(JAVA_LONG, FM_START, end);
        map.set(JAVA_LONG, FM_LENGTH, Long.MAX_VALUE - end);
        int result = call(() -> (int) IOCTL.invokeExact(descriptor, FS_IOC_FIEMAP, map));
        count = result == 0 ? map.get(JAVA_INT, FM_MAPPED_EXTENTS) : 0;
        for (long index = 0; index < count; index++) {
          MemorySegment extent = map.asSlice(FM_EXTENTS + index * EXTENT_BYTES);
          long position = extent.get(JAVA_LONG, 0);
          end = position + extent.get(JAVA_LONG, FE_LENGTH);
          if ((extent.get(JAVA_INT, FE_FLAGS) & FIEMAP_EXTENT_DELALLOC) != 0) {
            delayed.add(new Extent(position, end));
          }
        }
      }
    }
    return delayed;
  }

  @Override
  public void close() throws IOException {
    if (call(() -> (int) CLOSE.invokeExact(descriptor)) != 0) {
      throw new IOException("cannot close " + path);
    }
  }
}
