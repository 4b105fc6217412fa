package io.millrace.log.keys;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.KeyIndexFolder;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The writer of a {@link KeyFile}, in one step or many. It keeps one open page for each level, so a
 * file of any size takes little memory. The file gets its name when it is complete and synced.
 *
 * <p>Threading: one thread at a time; blocks.
 */
final class KeyFileWriter {
  private static final int PAGE_BYTES = 4_096;
  private static final int BUFFER_BYTES = 65_536;

  /** An inner page of the longest keys has 17 KB. */
  private static final int MIN_CHILDREN = 4;

  /** The leaves under one filter, which has at most 17 KB. */
  private static final int MAX_LEAVES = 32;

  private final Disk disk;
  private final Path directory;
  private final PartitionId id;
  private final KeyCoverage coverage;
  private final Level leaves = new Level(0);
  private long[] hashes = new long[16];
  private int hashCount;
  private long keysWithValue;
  private long sizeBytes;

  KeyFileWriter(KeyIndexFolder folder, PartitionId id, KeyCoverage coverage) {
    this.disk = folder.disk();
    this.directory = folder.directoryOf(id);
    this.id = id;
    this.coverage = coverage;
  }

  /** The file while it is written. */
  Path temporaryPath() {
    return directory.resolve(coverage.fileName() + ".tmp");
  }

  /**
   * Adds keys that follow those of earlier steps.
   *
   * @param isKept whether a key with this version goes into the file
   * @param maxBytes after about so many bytes of keys, it stops at the last that it took
   * @return the file if the cursor has ended
   */
  Optional<KeyFile> write(KeyCursor keys, LongPredicate isKept, long maxBytes) throws IOException {
    KeyFile done;
    try (DiskFile file = disk.open(temporaryPath(), true)) {
      file.truncate(sizeBytes);
      Output out = new Output(file);
      done = addAll(keys, isKept, maxBytes, out) ? finish(out) : null;
      out.flush();
      file.sync(); // In each step, or the fsyncs of logs would wait behind a large one at the end.
    }
    if (done != null) {
      disk.rename(temporaryPath(), done.path());
      disk.syncDirectory(directory);
    }
    return Optional.ofNullable(done);
  }

  /** Returns whether the cursor has ended. */
  private boolean addAll(KeyCursor keys, LongPredicate isKept, long maxBytes, Output out)
      throws IOException {
    for (long takenBytes = 0; takenBytes < maxBytes; ) {
      if (!keys.advance()) {
        return true;
      }
      takenBytes += keys.to - keys.from + IndexPage.ENTRY_BYTES;
      if (isKept.test(keys.version)) {
        if (hashCount == hashes.length) {
          hashes = Arrays.copyOf(hashes, 2 * hashCount);
        }
        hashes[hashCount++] = IndexPage.hash(keys.bytes, keys.from, keys.to);
        keysWithValue += KeyVersion.hasValue(keys.version) ? 1 : 0;
        leaves.add(keys.bytes, keys.from, keys.to, keys.version, out);
      }
    }
    return false;
  }

  /** Even a small file gets a root above its leaves, for the filter. */
  private KeyFile finish(Output out) throws IOException {
    Level level = leaves;
    do {
      level.endChild(out);
      level = level.parent();
    } while (level.parent != null);
    Path path = directory.resolve(coverage.fileName());
    KeyFile file = new KeyFile(path, coverage, keysWithValue, level.writePage(out));
    out.append(file.footer(id).array());
    return file;
  }

  /** The open page of one level of the tree. */
  private final class Level {
    private final int height;
    private final KeyList entries = new KeyList();
    private @Nullable Level parent;

    Level(int height) {
      this.height = height;
    }

    void add(byte[] key, int from, int to, long value, Output out) throws IOException {
      entries.add(key, from, to, value);
      boolean isLarge = entries.keyBytes() + entries.size() * IndexPage.ENTRY_BYTES >= PAGE_BYTES;
      if ((isLarge && (height == 0 || entries.size() >= MIN_CHILDREN))
          || (height == 1 && entries.size() == MAX_LEAVES)) {
        endChild(out);
      }
    }

    Level parent() {
      if (parent == null) {
        parent = new Level(height + 1);
      }
      return parent;
    }

    /** Writes the page unless it is empty, and enters it into the level above. */
    void endChild(Output out) throws IOException {
      int last = entries.size() - 1;
      if (last >= 0) {
        parent().add(entries.bytes(), entries.from(last), entries.to(last), writePage(out), out);
        entries.clear();
      }
    }

    /** Returns the page's address. */
    long writePage(Output out) throws IOException {
      int filtered = height == 1 ? hashCount : 0;
      hashCount -= filtered;
      byte[] page = IndexPage.encode(height, entries, hashes, filtered, coverage.saltAt(sizeBytes));
      long address = KeyFile.address(sizeBytes, page.length);
      out.append(page);
      return address;
    }
  }

  /** The end of the file during one step. */
  private final class Output {
    private final DiskFile file;
    private final ByteBuffer unwritten = ByteBuffer.allocate(BUFFER_BYTES);

    Output(DiskFile file) {
      this.file = file;
    }

    void append(byte[] bytes) throws IOException {
      if (bytes.length > unwritten.remaining()) {
        flush();
      }
      unwritten.put(bytes);
      sizeBytes += bytes.length;
    }

    void flush() throws IOException {
      long position = sizeBytes - unwritten.position();
      file.write(unwritten.flip(), position);
      unwritten.clear();
    }
  }
}
