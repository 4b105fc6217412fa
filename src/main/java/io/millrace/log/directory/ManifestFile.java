package io.millrace.log.directory;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The file of a {@link NodeManifest}: two copies of it, each in a block of its own.
 *
 * <pre>
 *   file  := block block
 *   block := lines key=value | blank lines | crc32c of all before, 8 hex digits | newline
 * </pre>
 *
 * Blocks are overwritten in place, which needs no space on a full disk. The second is never older
 * than the first, and at most one of them has unsynced bytes, so a power loss leaves one whole.
 *
 * <p>Threading: one thread at a time; every method blocks.
 */
public final class ManifestFile implements Closeable {

  private static final int BLOCK_BYTES = 4096;
  private static final int TEXT_BYTES = BLOCK_BYTES - 9;

  /** Thrown if neither copy is whole. */
  public static final class DamagedException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedException() {
      super(NodeManifest.FILE + " is corrupt: no copy in it has the right checksum");
    }
  }

  private final DiskFile file;
  private final boolean isEarlier;

  private ManifestFile(DiskFile file, boolean isEarlier) {
    this.file = file;
    this.isEarlier = isEarlier;
  }

  /**
   * Reads the manifest of a data directory; empty if it has none.
   *
   * @throws DamagedException if neither copy is whole
   */
  public static Optional<NodeManifest> read(Disk disk, Path directory) throws IOException {
    Path path = directory.resolve(NodeManifest.FILE);
    if (!disk.exists(path)) {
      return Optional.empty();
    }
    byte[] bytes = AtomicFile.read(disk, path, 2 * BLOCK_BYTES);
    for (int from = BLOCK_BYTES; from >= 0; from -= BLOCK_BYTES) {
      if (bytes.length >= from + BLOCK_BYTES) {
        byte[] text = Arrays.copyOfRange(bytes, from, from + TEXT_BYTES);
        if (block(text).equals(ByteBuffer.wrap(bytes, from, BLOCK_BYTES))) {
          return Optional.of(NodeManifest.decode(text));
        }
      }
    }
    throw new DamagedException();
  }

  /** Whether a node has used the directory, and last with a release before 0.4.0. */
  public static boolean isOfEarlierRelease(Disk disk, Path directory) throws IOException {
    Path path = directory.resolve(NodeManifest.FILE);
    if (!disk.exists(path)) {
      return disk.exists(directory.resolve(DirectoryIdentity.FILE));
    }
    // Those releases do not write this key.
    return !new String(AtomicFile.read(disk, path, 2 * BLOCK_BYTES), StandardCharsets.UTF_8)
        .contains("\ncommit.index=");
  }

  /** Atomically and durably creates the file, or replaces it. */
  public static void create(Disk disk, Path directory, NodeManifest manifest) throws IOException {
    replace(disk, directory, manifest.encode());
  }

  /** Like {@link #create}, for a stopped node: {@link #isOfEarlierRelease} keeps its answer. */
  public static void createOffline(Disk disk, Path directory, NodeManifest manifest)
      throws IOException {
    replace(disk, directory, manifest.encode(isOfEarlierRelease(disk, directory)));
  }

  private static void replace(Disk disk, Path directory, byte[] text) throws IOException {
    ByteBuffer block = block(text);
    ByteBuffer both = ByteBuffer.allocate(2 * BLOCK_BYTES).put(block.duplicate()).put(block);
    AtomicFile.replace(disk, directory.resolve(NodeManifest.FILE), both.array());
  }

  /** Opens an existing file. It stays open, so that a write needs no file descriptor. */
  public static ManifestFile open(Disk disk, Path directory) throws IOException {
    return new ManifestFile(disk.open(directory.resolve(NodeManifest.FILE), true), false);
  }

  /** Like {@link #open}, for a stopped node: {@link #isOfEarlierRelease} keeps its answer. */
  public static ManifestFile openOffline(Disk disk, Path directory) throws IOException {
    boolean isEarlier = isOfEarlierRelease(disk, directory);
    return new ManifestFile(disk.open(directory.resolve(NodeManifest.FILE), true), isEarlier);
  }

  /** Writes a manifest that survives the end of this process, but maybe not a power loss. */
  public void note(NodeManifest manifest) throws IOException {
    file.write(block(manifest.encode(isEarlier)), BLOCK_BYTES);
  }

  /** Writes a manifest that survives a power loss, and damage to either copy. */
  public void store(NodeManifest manifest) throws IOException {
    note(manifest);
    file.sync();
    file.write(block(manifest.encode(isEarlier)), 0);
    file.sync();
  }

  private static ByteBuffer block(byte[] text) {
    byte[] block = new byte[BLOCK_BYTES];
    Arrays.fill(block, (byte) '\n');
    ByteBuffer.wrap(block, 0, TEXT_BYTES).put(text);
    CRC32C crc = new CRC32C();
    crc.update(block, 0, TEXT_BYTES);
    String digits = HexFormat.of().toHexDigits((int) crc.getValue());
    return ByteBuffer.wrap(block).put(TEXT_BYTES, digits.getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
