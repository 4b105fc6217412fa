package io.millrace.metadata.raft;

import io.millrace.metadata.MemberId;
import io.millrace.metadata.file.AtomicFile;
import io.millrace.metadata.file.DamagedLogException;
import io.millrace.metadata.file.FrameAppender;
import io.millrace.metadata.file.FrameFile;
import io.millrace.metadata.file.MetadataDirectory;
import io.millrace.metadata.file.MetadataDirectory.AppendFile;
import io.millrace.metadata.file.MetadataDirectory.DiskFullException;
import io.millrace.metadata.file.SingleNodeLogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The journal file of a member, {@code <number>.raft}: {@link FrameFile frames} of {@link
 * RaftRecord records}. It only grows, until a compacted file with the next number replaces it. The
 * new file is complete, durable and has its name before the old one is deleted, so the file with
 * the highest number is always the valid one, whenever the power fails.
 *
 * <p>Threading: one thread at a time; every method blocks. After any IOException but {@link
 * DiskFullException} the state of the file is unknown and nothing more may be written.
 */
final class RaftJournal implements AutoCloseable {
  private static final int MAGIC = 0x4D525246;
  private static final int FRAME_BYTES = 1024 * 1024;
  private static final long FIRST_ITEM = 1;

  private final MetadataDirectory directory;
  private final FrameFile<RaftRecord> frames;
  private final List<RaftRecord> recovered;
  private long number;
  private FrameAppender current;

  /**
   * Opens the newest file, or creates the first one.
   *
   * @param first the first records of a new file
   */
  private RaftJournal(MetadataDirectory directory, MemberId self, List<byte[]> first)
      throws IOException {
    this.directory = directory;
    this.frames = frames(self);
    AtomicFile.deleteUnfinished(directory);
    List<Long> numbers = numbers(directory);
    if (numbers.isEmpty()) {
      this.recovered = List.of();
      this.current = begin(1, first);
    } else {
      this.number = numbers.get(numbers.size() - 1);
      FrameFile.Content<RaftRecord> content = read();
      this.recovered = content.items();
      this.current =
          FrameAppender.recover(
              directory, name(number), content.validBytes(), content.isTorn(), content.nextIndex());
      confirmNames(directory);
      deleteOlder();
    }
  }

  private static FrameFile<RaftRecord> frames(MemberId self) {
    return new FrameFile<>(MAGIC, "a Raft journal", body -> RaftRecord.read(body, self));
  }

  /**
   * Reads the records of the journal without changing it; none if there is no journal.
   *
   * @param toDamage whether to stop at a damaged frame instead of failing
   */
  static List<RaftRecord> read(MetadataDirectory directory, MemberId self, boolean toDamage)
      throws IOException {
    List<Long> numbers = numbers(directory);
    if (numbers.isEmpty()) {
      return List.of();
    }
    String name = name(numbers.get(numbers.size() - 1));
    byte[] bytes = directory.readFromDisk(name);
    return (toDamage ? frames(self).readIntact(name, bytes) : frames(self).read(name, bytes, true))
        .items();
  }

  /** Whether the directory has a journal. */
  static boolean isIn(MetadataDirectory directory) throws IOException {
    return !numbers(directory).isEmpty();
  }

  /**
   * Opens the journal, or creates an empty one.
   *
   * @throws DamagedLogException if data that was once durable is missing or damaged; then nothing
   *     was changed
   */
  static RaftJournal open(MetadataDirectory directory, MemberId self) throws IOException {
    return new RaftJournal(directory, self, List.of());
  }

  /** Creates the first file with these records, and closes it. */
  static void create(MetadataDirectory directory, MemberId self, List<byte[]> records)
      throws IOException {
    new RaftJournal(directory, self, records).close();
  }

  /** Makes file names durable that a previous process may not have synced. */
  static void confirmNames(MetadataDirectory directory) throws IOException {
    directory.sync();
  }

  private static String name(long number) {
    return SingleNodeLogFiles.clusteredName(number);
  }

  private static List<Long> numbers(MetadataDirectory directory) throws IOException {
    List<Long> numbers = new ArrayList<>();
    for (String name : directory.names()) {
      if (name.matches("\\d{19,20}\\.raft")) {
        numbers.add(Long.parseLong(name.substring(0, name.indexOf('.'))));
      }
    }
    numbers.sort(null);
    return numbers;
  }

  private FrameFile.Content<RaftRecord> read() throws IOException {
    return frames.read(name(number), directory.readFromDisk(name(number)), true);
  }

  /** The records that were found at the opening, in order. */
  List<RaftRecord> recovered() {
    return recovered;
  }

  /**
   * Appends records as one frame and makes them durable.
   *
   * @throws DiskFullException if there is no space; then nothing was appended, and it may be tried
   *     again
   */
  void append(List<byte[]> records) throws IOException {
    current.append(records);
  }

  /**
   * Replaces the journal by a new file with only these records.
   *
   * @throws DiskFullException if there is no space; then nothing was changed
   */
  void replace(List<byte[]> records) throws IOException {
    String older = name(number);
    FrameAppender next = begin(number + 1, records);
    current.close();
    current = next;
    directory.tryDelete(older);
  }

  private FrameAppender begin(long newNumber, List<byte[]> records) throws IOException {
    List<ByteBuffer> content = new ArrayList<>();
    content.add(ByteBuffer.wrap(frames.header(FIRST_ITEM)));
    long item = FIRST_ITEM;
    int from = 0;
    for (int to = 0, bytes = 0; to < records.size(); to++) {
      bytes += records.get(to).length;
      if (bytes >= FRAME_BYTES || to == records.size() - 1) {
        content.add(FrameFile.frame(item, records.subList(from, to + 1)));
        item += to + 1 - from;
        from = to + 1;
        bytes = 0;
      }
    }
    long newBytes = content.stream().mapToLong(ByteBuffer::remaining).sum();
    AppendFile file = AtomicFile.begin(directory, name(newNumber), content);
    number = newNumber;
    return new FrameAppender(file, newBytes, item);
  }

  private void deleteOlder() throws IOException {
    for (long older : numbers(directory)) {
      if (older < number) {
        directory.tryDelete(name(older));
      }
    }
  }

  @Override
  public void close() throws IOException {
    current.close();
  }
}
