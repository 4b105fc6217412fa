package io.millrace.metadata.file;

import io.millrace.metadata.MetadataState;
import io.millrace.metadata.codec.MetadataRecordCodec;
import io.millrace.metadata.file.MetadataDirectory.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The files of the metadata log of a single node, written so that every acknowledged entry survives
 * a power loss at any moment:
 *
 * <ul>
 *   <li>an entry is acknowledged after its frame was fsynced, and its file's name before that;
 *   <li>a snapshot or a new log file is written under another name, fsynced, renamed, and the
 *       directory fsynced;
 *   <li>the previous snapshot and every entry after it are kept, in case the newest one is damaged.
 * </ul>
 *
 * After any IOException but {@link DiskFullException} the state of the files is unknown, and
 * nothing more may be written.
 *
 * <p>Threading: one thread at a time; every method blocks.
 */
final class MetadataFiles implements AutoCloseable {
  private final MetadataDirectory directory;
  private final ProposalBytes bytes;
  private FrameAppender current;

  /**
   * Opens the directory for appending. An unfinished write at the end, which was never
   * acknowledged, is cut off.
   */
  MetadataFiles(MetadataDirectory directory, MetadataRecordCodec codec, Recovery.Result recovered)
      throws IOException {
    this.directory = directory;
    this.bytes = new ProposalBytes(codec);
    long nextIndex = recovered.state().index() + 1;
    AtomicFile.deleteUnfinished(directory);
    if (recovered.lastLogIndex() == 0) {
      this.current = newLog(directory, bytes, nextIndex);
    } else {
      this.current =
          FrameAppender.recover(
              directory,
              FileNames.log(recovered.lastLogIndex()),
              recovered.validBytes(),
              recovered.isTorn(),
              nextIndex);
    }
  }

  /**
   * Appends encoded proposals as one frame and makes them durable.
   *
   * @throws DiskFullException if there is no space; then nothing was appended, and it may be tried
   *     again
   */
  void append(List<byte[]> proposals) throws IOException {
    current.append(proposals);
  }

  /**
   * Writes a snapshot of this state, begins a new log file after the last entry, and deletes files
   * that are older than the previous snapshot.
   *
   * @throws DiskFullException if there is no space; then nothing was changed
   */
  void snapshot(MetadataState state) throws IOException {
    List<String> names = directory.names();
    List<Long> older = FileNames.snapshots(names);
    writeSnapshot(directory, bytes, state);
    // The directory sync for the new log also makes the snapshot's name durable.
    FrameAppender next = newLog(directory, bytes, current.nextIndex());
    current.close();
    current = next;
    deleteBefore(older.isEmpty() ? 0 : older.get(older.size() - 1), names);
  }

  /** Deletes those of these files that are not needed besides the snapshot of this index. */
  private void deleteBefore(long keptSnapshot, List<String> names) throws IOException {
    for (long snapshot : FileNames.snapshots(names)) {
      if (snapshot < keptSnapshot && !directory.tryDelete(FileNames.snapshot(snapshot))) {
        return; // The next snapshot continues here.
      }
    }
    List<Long> logs = FileNames.logs(names);
    for (int i = 0; i + 1 < logs.size(); i++) {
      if (logs.get(i + 1) <= keptSnapshot + 1 && !directory.tryDelete(FileNames.log(logs.get(i)))) {
        return;
      }
    }
  }

  static void writeSnapshot(MetadataDirectory directory, ProposalBytes bytes, MetadataState state)
      throws IOException {
    AtomicFile.write(
        directory,
        FileNames.snapshot(state.index()),
        List.of(ByteBuffer.wrap(new SnapshotFile(bytes).encode(state))));
  }

  static FrameAppender newLog(MetadataDirectory directory, ProposalBytes bytes, long firstIndex)
      throws IOException {
    return new FrameAppender(
        AtomicFile.begin(
            directory,
            FileNames.log(firstIndex),
            List.of(ByteBuffer.wrap(LogFile.of(bytes).header(firstIndex)))),
        FrameFile.HEADER_BYTES,
        firstIndex);
  }

  @Override
  public void close() throws IOException {
    current.close();
  }
}
