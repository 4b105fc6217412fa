package io.millrace.partition.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.AppendOutcome;
import io.millrace.log.AtomicFile;
import io.millrace.log.Batches;
import io.millrace.log.Disk;
import io.millrace.log.HeldFiles;
import io.millrace.log.PartitionLog;
import io.millrace.log.TestDisks;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.HostMachine;
import io.millrace.log.directory.TrashLimits;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.simulation.Loss;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.log.simulation.SimulatedMachine;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.StrayDirectory;
import io.millrace.partition.PartitionLogs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** The storage of one node on a simulated disk, used in the order in which a broker uses it. */
final class StorageNode {
  static final Path ROOT = Path.of("/data");
  static final NodeId SELF = new NodeId(1);
  static final NodeId OTHER = new NodeId(2);
  static final TopicPartition NAME = new TopicPartition(new TopicName("orders"), 0);
  static final Path FOLDER = ROOT.resolve("orders-0");
  static final PartitionId ID = new PartitionId(new TopicId(1, 1), 0);
  static final int EPOCH = 3;
  static final long WRITTEN_MS = System.currentTimeMillis();
  static final long RESERVE_BYTES = 100_000;

  /** Holds ten of the batches of {@link #append}. */
  private static final SettingValues SETTINGS =
      TopicSettings.of(Map.of("segment.bytes", "1750", "index.interval.bytes", "400"));

  static final ClusterImage NO_TOPICS = ClusterImage.empty().withMetadataVersion(7).withVersion(1);
  static final ClusterImage ALONE = image(ID, SELF, EPOCH, List.of(SELF), List.of(SELF), List.of());

  SimulatedDisk disk = new SimulatedDisk();
  Predicate<Path> isHeld = path -> false;
  DataDirectory directory;
  StoredPartitions stored;
  DirectoryLogs logs;
  PartitionLogs.OpenedLog lastOpened;
  long reserveBytes;

  /** Null for a node without a trash. */
  TrashLimits trashLimits;

  TimeSource time = TimeSource.SYSTEM;
  private final Map<PartitionId, PartitionLog> open = new HashMap<>();
  private int boots;

  static ClusterImage image(
      PartitionId id,
      NodeId leader,
      int leaderEpoch,
      List<NodeId> replicas,
      List<NodeId> inSync,
      List<NodeId> adding) {
    PartitionImage partition =
        new PartitionImage(
            0,
            Optional.ofNullable(leader),
            leaderEpoch,
            0,
            replicas,
            inSync,
            adding,
            List.of(),
            List.of(),
            false,
            List.of());
    return NO_TOPICS.withTopic(
        new TopicImage(id.topicId(), NAME.topic(), List.of(partition), SETTINGS, false));
  }

  /** A running node with offsets 0 to 34 in the segments 0, 10, 20 and 30, all checkpointed. */
  static StorageNode withRecords() throws IOException {
    StorageNode node = new StorageNode();
    append(node.start(ALONE), 35, EPOCH);
    node.checkpoint();
    return node;
  }

  static Path segment(long baseOffset) {
    return SegmentFiles.log(FOLDER, baseOffset);
  }

  /** Appends and flushes batches of one record, whose value is its offset. */
  static void append(PartitionLog log, int count, int leaderEpoch) {
    append(log, count, leaderEpoch, WRITTEN_MS);
  }

  /** Logs have the same batches only if they were written at the same time. */
  static void append(PartitionLog log, int count, int leaderEpoch, long timeMs) {
    for (int i = 0; i < count; i++) {
      assertThat(log.append(Batches.of(timeMs, value(log.endOffset())), leaderEpoch))
          .isInstanceOf(AppendOutcome.Appended.class);
    }
    Batches.flush(log);
  }

  private static String value(long offset) {
    return "%0100d".formatted(offset);
  }

  static List<String> values(long from, long toExclusive) {
    return LongStream.range(from, toExclusive).mapToObj(StorageNode::value).toList();
  }

  HostMachine machine() {
    return new SimulatedMachine("boot-" + boots);
  }

  /** Begins a start, up to the node's registration. */
  StoredPartitions check() throws IOException {
    Disk used = new HeldFiles(TestDisks.over(disk), path -> isHeld.test(path));
    directory = DataDirectory.open(used, ROOT, machine());
    if (trashLimits != null) {
      directory.trash().configure(trashLimits, time);
    }
    stored = StoredPartitions.check(directory, used, reserveBytes);
    logs = new DirectoryLogs(stored, SELF, LogLimits.DEFAULTS, TimeSource.SYSTEM);
    if (directory.identity().isEmpty()) {
      directory.establish(
          new DirectoryIdentity("AAAAAAAAAAAAAAAAAAAAAQ", SELF, "AAAAAAAAAAAAAAAAAAAAAg"));
    }
    return stored;
  }

  /** Starts, and opens the log that the image assigns; the start completes also if that fails. */
  PartitionLog start(ClusterImage image) throws IOException {
    check().inUseBeforeRecovery();
    try {
      TopicImage topic = image.topic(NAME.topic()).orElse(null);
      return topic != null && topic.partitions().get(0).replicas().contains(SELF)
          ? open(topic.partitionId(0), image)
          : null;
    } finally {
      stored.recovered(image, SELF);
    }
  }

  PartitionLog open(PartitionId id, ClusterImage image) throws IOException {
    lastOpened = logs.open(id, NAME, SETTINGS, image).run();
    open.put(id, lastOpened.log());
    return log(id);
  }

  PartitionLog log(PartitionId id) {
    return open.get(id);
  }

  /** Applies an image that no longer assigns the partition. */
  void remove(ClusterImage image) throws IOException {
    open.remove(ID).close().run();
    logs.remove(List.of(ID), image).run();
  }

  void checkpoint() throws IOException {
    Map<PartitionId, PartitionLogs.Progress> progress = new HashMap<>();
    open.forEach(
        (id, log) ->
            progress.put(
                id,
                new PartitionLogs.Progress(
                    log.durableEndOffset(), log.durableEndOffset(), log.startOffset())));
    logs.checkpoint(progress).run();
  }

  void stop() throws IOException {
    for (PartitionLog log : open.values()) {
      log.close().run();
    }
    checkpoint();
    stored.close(true);
    open.clear();
  }

  void kill() {
    disk = disk.afterKill();
    open.clear();
  }

  void losePower() {
    disk = disk.afterPowerLoss(Loss.ALL_DROPPED, 0);
    boots++;
    open.clear();
  }

  /** The content of all files below a directory. */
  Map<Path, ByteBuffer> files(Path path) throws IOException {
    Map<Path, ByteBuffer> files = new TreeMap<>();
    for (String name : disk.list(path)) {
      try {
        files.putAll(files(path.resolve(name)));
      } catch (NotDirectoryException e) {
        files.put(path.resolve(name), ByteBuffer.wrap(disk.bytes(path.resolve(name))));
      }
    }
    return files;
  }

  void write(Path file, byte[] bytes) throws IOException {
    disk.createDirectories(file.getParent());
    disk.syncDirectory(ROOT);
    AtomicFile.replace(disk, file, bytes);
  }

  void restore(Map<Path, ByteBuffer> files) throws IOException {
    for (Map.Entry<Path, ByteBuffer> file : files.entrySet()) {
      write(file.getKey(), file.getValue().array());
    }
  }

  void delete(Path path) throws IOException {
    disk.delete(path);
    disk.syncDirectory(path.getParent());
  }

  void cut(Path file, int sizeBytes) throws IOException {
    write(file, Arrays.copyOf(disk.bytes(file), sizeBytes));
  }

  List<StrayDirectory> strays() throws IOException {
    return directory.kept().strays();
  }

  /** The values in all segments below a directory. */
  List<String> valuesBelow(Path path) throws IOException {
    return files(path).entrySet().stream()
        .filter(file -> file.getKey().toString().endsWith(SegmentFiles.LOG_SUFFIX))
        .flatMap(file -> Batches.recordsIn(file.getValue()).stream())
        .map(record -> StandardCharsets.UTF_8.decode(record.value()).toString())
        .toList();
  }
}
