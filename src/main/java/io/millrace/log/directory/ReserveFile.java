package io.millrace.log.directory;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.DiskFullException;
import io.millrace.log.TransientDiskException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;

/**
 * The file {@code reserve}, which holds some space for the writes that must succeed on a full disk:
 * checkpoints, those of a start, and those that retention waits for. Its content means nothing, and
 * is synced only so that a power loss does not free the space.
 *
 * <p>Threading: safe from any thread; blocking.
 */
public final class ReserveFile {
  /** Its name in the data directory. */
  public static final String NAME = "reserve";

  private static final int STEP_BYTES = 64 * 1024;
  private static final int BLOCK_BYTES = 4 * 1024;

  /** A disk with less room counts as full at a start. */
  private static final int START_BYTES = 4 * STEP_BYTES;

  private final Disk disk;
  private final Path directory;
  private final Path path;
  private long wantedBytes;
  private boolean isShort;

  ReserveFile(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
    this.path = directory.resolve(NAME);
  }

  /** Frees all of the space if the disk is full; returns whether it was. */
  public synchronized boolean releaseIfDiskIsFull() throws IOException {
    if (!disk.exists(path)) {
      return false;
    }
    try (DiskFile file = disk.open(path, true)) {
      long size = file.size();
      boolean isFull = !growTo(file, size + START_BYTES);
      file.truncate(isFull ? 0 : size);
      return isFull;
    }
  }

  /** Holds this much space from now on, or as much of it as the disk has. */
  public synchronized void hold(long bytes) throws IOException {
    wantedBytes = bytes;
    isShort = true;
    refill();
  }

  /** Frees space for a file of this size, and for the blocks that it rounds up to. */
  synchronized void release(long bytes) throws IOException {
    if (disk.exists(path)) {
      try (DiskFile file = disk.open(path, true)) {
        file.truncate(Math.max(0, file.size() - bytes - STEP_BYTES));
      }
      isShort = wantedBytes > 0;
    }
  }

  /** Frees one block, unless only the half for checkpoints is left; returns whether it did. */
  synchronized boolean lendBlock() throws IOException {
    if (wantedBytes == 0 || !disk.exists(path)) {
      return false;
    }
    try (DiskFile file = disk.open(path, true)) {
      long rest = file.size() - BLOCK_BYTES;
      if (rest < wantedBytes / 2) {
        return false;
      }
      file.truncate(rest);
    }
    isShort = true;
    return true;
  }

  /** Takes back the space that was released, as far as there is room. */
  synchronized void refill() throws IOException {
    if (!isShort) {
      return;
    }
    if (wantedBytes == 0) {
      disk.delete(path);
      isShort = false;
      return;
    }
    try (DiskFile file = disk.open(path, true)) {
      long before = file.size();
      file.truncate(Math.min(before, wantedBytes));
      isShort = !growTo(file, wantedBytes);
      if (file.size() > before) {
        file.sync();
        disk.syncDirectory(directory);
      }
    } catch (TransientDiskException e) {
      isShort = true; // The next checkpoint tries again.
    }
  }

  private static boolean growTo(DiskFile file, long size) throws IOException {
    // Not zeros, which take no space in a file system that compresses.
    SplittableRandom noise = new SplittableRandom(size);
    byte[] step = new byte[STEP_BYTES];
    try {
      for (long at = file.size(); at < size; at += STEP_BYTES) {
        noise.nextBytes(step);
        file.write(ByteBuffer.wrap(step, 0, (int) Math.min(STEP_BYTES, size - at)), at);
      }
      return true;
    } catch (DiskFullException e) {
      return false;
    }
  }
}
