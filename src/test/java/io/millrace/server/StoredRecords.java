package io.millrace.server;

import io.millrace.log.simulation.DiskOperation;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.log.simulation.StoredJournal;
import io.millrace.model.TopicPartition;
import io.millrace.record.BatchHeader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The records on a simulated disk, read without the program's help. Each batch has one record,
 * whose timestamp tells its number.
 */
final class StoredRecords {
  /** The timestamp of record 0, a month before the simulation's present. */
  static final long FIRST_TIMESTAMP_MS = 1_700_000_000_000L - TimeUnit.DAYS.toMillis(30);

  private static final Path TRASH = OperatedNode.DATA.resolve("trash");
  private static final int MAX_RECORDS = 1 << 20;

  private final Map<Path, BitSet> intactByFolder = new HashMap<>();
  private final Map<Path, BitSet> presentByFolder = new HashMap<>();
  private final BitSet anywhere = new BitSet();

  private final BitSet inTrash = new BitSet();
  private final BitSet inLogs = new BitSet();
  private final Map<Integer, Place> places = new HashMap<>();

  /** The place of a record in a log. */
  record Place(Path folder, long offset) {}

  /** The records that a start would find, in the segments and the journal of writes. */
  StoredRecords(SimulatedDisk disk) {
    this(disk, completedBy(journal(disk)));
  }

  private StoredRecords(SimulatedDisk disk, Function<Path, byte[]> segments) {
    for (Path file : disk.files(OperatedNode.DATA)) {
      if (isSegment(file)
          && !file.getParent().toString().endsWith(".deleted")
          && !file.toString().contains("/" + Undo.SAVED + "-")) {
        read(file.getParent(), ByteBuffer.wrap(segments.apply(file)));
      }
    }
  }

  /** The records that a running process can read. */
  static StoredRecords inSegments(SimulatedDisk disk) {
    return new StoredRecords(disk, file -> OperatedNode.bytes(disk, file));
  }

  static StoredJournal journal(SimulatedDisk disk) {
    return new StoredJournal(
        disk.files(OperatedNode.DATA).stream().map(StoredRecords::name).collect(Collectors.toSet()),
        name -> OperatedNode.bytes(disk, OperatedNode.DATA.resolve(name)));
  }

  private static Function<Path, byte[]> completedBy(StoredJournal journal) {
    return file -> journal.completed(name(file));
  }

  private static String name(Path file) {
    return file.toString().substring(OperatedNode.DATA.toString().length() + 1).replace('\\', '/');
  }

  static boolean isSegment(Path file) {
    String path = file.toString();
    return (path.endsWith(".log") || path.endsWith(".log.swap")) && !path.contains("metadata");
  }

  static long baseOffset(Path segment) {
    return Long.parseLong(segment.getFileName().toString().replace(".log", ""));
  }

  /** Whether an operation can change the records on its disk. */
  static boolean areChangedBy(DiskOperation operation) {
    return switch (operation.kind()) {
      case WRITE, TRUNCATE -> isSegment(operation.path());
      case DELETE -> isSegment(operation.path()) || operation.path().startsWith(TRASH);
      case RENAME -> !operation.path().toString().contains("checkpoints");
      default -> false;
    };
  }

  /** The positions of the whole batches of a segment. */
  static List<Integer> batches(ByteBuffer segment) {
    List<Integer> positions = new ArrayList<>();
    int at = 0;
    while (segment.limit() - at >= BatchHeader.SIZE_BYTES) {
      int size = BatchHeader.LENGTH_PREFIX_BYTES + segment.getInt(at + Long.BYTES);
      if (size < BatchHeader.SIZE_BYTES || size > segment.limit() - at) {
        break;
      }
      positions.add(at);
      at += size;
    }
    return positions;
  }

  /** The number of a batch's record; negative if it has none. */
  static int number(ByteBuffer segment, int at) {
    long number = BatchHeader.maxTimestampMs(segment, at) - FIRST_TIMESTAMP_MS;
    return number < 0 || number >= MAX_RECORDS || BatchHeader.recordCount(segment, at) != 1
        ? -1
        : (int) number;
  }

  private void read(Path folder, ByteBuffer segment) {
    BitSet intact = intactByFolder.computeIfAbsent(folder, none -> new BitSet());
    BitSet present = presentByFolder.computeIfAbsent(folder, none -> new BitSet());
    BitSet shelf = folder.startsWith(TRASH) ? inTrash : anywhere;
    boolean isLog = folder.getParent().equals(OperatedNode.DATA);
    for (int at : batches(segment)) {
      int number = number(segment, at);
      if (number >= 0) {
        present.set(number);
        if (BatchHeader.crcMatches(segment, at)) {
          intact.set(number);
          shelf.set(number);
          if (isLog) {
            inLogs.set(number);
            places.put(number, new Place(folder, BatchHeader.baseOffset(segment, at)));
          }
        }
      }
    }
  }

  /** The intact records in the partition's own folder. */
  BitSet intact(TopicPartition partition) {
    return in(intactByFolder, partition);
  }

  /** The records in the partition's own folder, including those that have rotted in their place. */
  BitSet present(TopicPartition partition) {
    return in(presentByFolder, partition);
  }

  /** The intact records outside the trash, including those that were set aside. */
  BitSet anywhere() {
    return (BitSet) anywhere.clone();
  }

  BitSet inTrash() {
    return (BitSet) inTrash.clone();
  }

  /** All intact records of the disk. */
  BitSet withTrash() {
    BitSet all = anywhere();
    all.or(inTrash);
    return all;
  }

  /** The intact records in the partitions' own folders. */
  BitSet inLogs() {
    return (BitSet) inLogs.clone();
  }

  Place placeInLog(int number) {
    return places.get(number);
  }

  /** The intact records of a folder. */
  BitSet intact(Path folder) {
    return (BitSet) intactByFolder.getOrDefault(folder, new BitSet()).clone();
  }

  private static BitSet in(Map<Path, BitSet> folders, TopicPartition partition) {
    return (BitSet) folders.getOrDefault(OperatedNode.folder(partition), new BitSet()).clone();
  }
}
