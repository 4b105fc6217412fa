package io.millrace.partition.storage;

import io.millrace.log.Disk;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.PartitionCheckpoint;
import io.millrace.log.directory.PartitionDirectory;
import io.millrace.log.directory.PurgedOffsets;
import io.millrace.log.directory.RestoredCopies;
import io.millrace.log.directory.TrashEntry;
import io.millrace.log.segment.CompactionCheckpoint;
import io.millrace.log.segment.LogAssembly;
import io.millrace.log.segment.LogSurvey;
import io.millrace.log.segment.StoredMarkers;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.TopicHints;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.restore.CopiedLog;
import io.millrace.model.restore.CopyOrder;
import io.millrace.model.restore.KeptLog;
import io.millrace.model.restore.KeptTopic;
import io.millrace.model.restore.OffsetSpan;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * A node's files as a restore uses them: it tells which records the trash and the logs have, and
 * copies them for a new topic. It never changes their records.
 *
 * <p>Threading: safe from any thread. Blocking.
 */
public final class TrashCopies {
  /** The space that a copy leaves for other writes; on a small volume a twentieth of it. */
  private static final long SPARE_BYTES = 1L << 30;

  private final DataDirectory directory;
  private final Disk disk;
  private final RestoredCopies copies;
  private final TimeSource time;

  public TrashCopies(DataDirectory directory, TimeSource time) {
    this.directory = directory;
    this.disk = directory.disk();
    this.copies = new RestoredCopies(disk, directory);
    this.time = time;
  }

  /**
   * Reads what the node has of the topics with a name.
   *
   * @param sinceMs segments that left a log before this time are left out. The partitions of a
   *     deleted topic never are: each goes at its own time, so the caller chooses among whole
   *     topics
   * @return empty if files are on their way into or out of the trash; ask again
   */
  public Optional<List<KeptTopic>> survey(TopicName name, long sinceMs, ClusterImage image)
      throws IOException {
    Map<TopicId, KeptTopic> topics = new HashMap<>();
    Map<PartitionId, KeptLog> logs = new HashMap<>();
    try {
      // The logs come first, so that a segment which moves meanwhile is seen in the trash.
      for (PartitionDirectory live : directory.partitions().values()) {
        TopicId id = live.id().topicId();
        if (live.name().topic().equals(name)) {
          if (image.topic(id).isEmpty()) {
            return Optional.empty();
          }
          PartitionCheckpoint known = directory.checkpointOf(live.id());
          logs.put(live.id(), read(live.id(), live.path(), known.logStartOffset(), known));
          topics.put(id, new KeptTopic(id, -1, Optional.empty(), List.of()));
        }
      }
      for (TrashEntry entry : restorable()) {
        TrashEntry.Origin origin = entry.origin();
        boolean isWanted =
            origin.reason() == Removal.Folder.TOPIC_DELETED || entry.timeMs() >= sinceMs;
        if (origin.name().topic().equals(name) && isWanted) {
          long start =
              origin.reason() instanceof Removal.Trim
                  ? origin.endOffset()
                  : origin.logStartOffset();
          logs.merge(
              origin.id(),
              read(origin.id(), entry.path(), start, origin.checkpoint()),
              TrashCopies::joined);
          TopicId id = origin.id().topicId();
          topics.put(id, new KeptTopic(id, entry.timeMs(), layout(origin.topic()), List.of()));
        }
      }
    } catch (NoSuchFileException moved) {
      return Optional.empty();
    }
    ToLongFunction<PartitionId> purged = new PurgedOffsets(directory).read();
    logs.replaceAll((id, log) -> log.purgedBelow(purged.applyAsLong(id)));
    logs.replaceAll((id, log) -> hasNoTrash(id.topicId(), image) ? log.withoutDeleted() : log);
    return Optional.of(topics.values().stream().map(topic -> withLogs(topic, logs)).toList());
  }

  /** Whether the node or the topic asks that deleted records are gone at once. */
  private boolean hasNoTrash(TopicId id, ClusterImage image) {
    return directory.trash().keepMs() == 0
        || image
            .topic(id)
            .filter(topic -> TopicHints.ownDeleteDelayMs(topic.settings().given()) == 0)
            .isPresent();
  }

  private static KeptTopic withLogs(KeptTopic topic, Map<PartitionId, KeptLog> logs) {
    List<KeptLog> own =
        logs.entrySet().stream()
            .filter(log -> log.getKey().topicId().equals(topic.id()))
            .map(Map.Entry::getValue)
            .toList();
    return new KeptTopic(topic.id(), topic.removedMs(), topic.layout(), own);
  }

  private List<TrashEntry> restorable() {
    return directory.trash().settledEntries().stream()
        .filter(entry -> entry.origin().reason().isRestorable())
        .toList();
  }

  private static Optional<KeptTopic.Layout> layout(TrashEntry.Topic topic) {
    int factor = topic.replicationGrows() ? -1 : topic.replicationFactor();
    return topic.partitions() == 0
        ? Optional.empty()
        : Optional.of(
            new KeptTopic.Layout(topic.partitions(), factor, topic.settings(), topic.splits()));
  }

  private KeptLog read(PartitionId id, Path folder, long logStartOffset, PartitionCheckpoint known)
      throws IOException {
    LogSurvey survey = LogSurvey.of(disk, folder);
    List<OffsetSpan> spans =
        survey.endOffset() < 0
            ? List.of()
            : List.of(new OffsetSpan(survey.firstOffset(), survey.endOffset()));
    for (LogSurvey.Gap gap : survey.gaps()) {
      OffsetSpan hole = new OffsetSpan(gap.fromOffset(), gap.toOffsetExclusive());
      spans = spans.stream().flatMap(span -> span.without(hole).stream()).toList();
    }
    return new KeptLog(
        id.partition(),
        survey.lastEpoch(),
        logStartOffset,
        known.highWatermark(),
        isCompacted(folder),
        spans);
  }

  private boolean isCompacted(Path folder) throws IOException {
    return disk.exists(folder.resolve(CompactionCheckpoint.FILE_NAME));
  }

  private static KeptLog joined(KeptLog one, KeptLog other) {
    return new KeptLog(
        one.partition(),
        Math.max(one.lastEpoch(), other.lastEpoch()),
        Math.max(one.logStartOffset(), other.logStartOffset()),
        Math.max(one.highWatermark(), other.highWatermark()),
        one.isCompacted() || other.isCompacted(),
        OffsetSpan.joined(Stream.concat(one.spans().stream(), other.spans().stream()).toList()));
  }

  /** The directories with segments of a partition, oldest first. */
  private List<Path> folders(PartitionId id) {
    return Stream.concat(
            restorable().stream()
                .filter(entry -> entry.origin().id().equals(id))
                .map(TrashEntry::path),
            directory.partition(id).map(PartitionDirectory::path).stream())
        .toList();
  }

  /**
   * Searches one segment for erasure markers; see {@link StoredMarkers#search}.
   *
   * @param result makes the result from their batches, and the offset at which to continue
   */
  public <T> T markers(
      PartitionId id, long fromOffset, BiFunction<List<ByteBuffer>, Long, T> result)
      throws IOException {
    StoredMarkers found = StoredMarkers.search(disk, folders(id), fromOffset);
    return result.apply(found.batches(), found.nextOffset());
  }

  /** See {@link RestoredCopies#deleteSuperseded}. */
  public void deleteSuperseded(TopicName name, ClusterImage image) throws IOException {
    copies.deleteSuperseded(name, image);
  }

  /** Keeps the logs that a restore adds from pushing the present entries out of the trash. */
  public void pin() throws IOException {
    directory.trash().pin();
  }

  /** Begins an order. Until it is closed, only a full disk or a purge takes its source away. */
  public Copying begin(CopyOrder order) {
    return new Copying(order, directory.trash().hold(order.source()));
  }

  /** The files of one order; for one thread. */
  public final class Copying implements Closeable {
    private final CopyOrder order;
    private final Closeable hold;

    private Copying(CopyOrder order, Closeable hold) {
      this.order = order;
      this.hold = hold;
    }

    /** Makes the logs of the new topic, which the next start would delete. */
    public List<CopiedLog> copy(BooleanSupplier isCancelled) throws IOException {
      requireSpace();
      List<CopiedLog> copied = new ArrayList<>();
      for (CopyOrder.Part part : order.parts()) {
        PartitionId source = new PartitionId(order.source(), part.partition());
        PartitionId id = new PartitionId(order.id(), part.partition());
        Optional<PartitionDirectory> live = directory.partition(source);
        LogAssembly assembly =
            new LogAssembly(
                disk, () -> folders(source), copies.begin(id, order.name()), part, isCancelled);
        copied.add(assembly.run(order.id(), order.name(), time));
        if (live.isPresent()
            && (!directory.hasPartition(source) || isCompacted(live.get().path()))) {
          throw new IOException(
              live.get().name() + " was removed or compacted meanwhile; repeat the restore");
        }
        copies.complete(id, part.span().start(), assembly.endOffset());
      }
      return copied;
    }

    /** A copy that filled the disk would evict its own source. */
    private void requireSpace() throws IOException {
      Disk.Space space = disk.space(directory.path());
      long needed = Math.min(SPARE_BYTES, space.totalBytes() / 20);
      for (CopyOrder.Part part : order.parts()) {
        NavigableMap<Long, Long> sizes =
            segmentSizes(new PartitionId(order.source(), part.partition()));
        long first = Objects.requireNonNullElse(sizes.floorKey(part.span().start()), 0L);
        needed += sizes.subMap(first, part.span().end()).values().stream().reduce(0L, Long::sum);
      }
      if (needed > space.usableBytes()) {
        throw new IOException(
            "that takes %d free bytes, and the disk has %d; free space, as by purging restored topics from the trash, or export the records to another disk"
                .formatted(needed, space.usableBytes()));
      }
    }

    private NavigableMap<Long, Long> segmentSizes(PartitionId id) throws IOException {
      NavigableMap<Long, Long> sizes = new TreeMap<>();
      for (Path folder : folders(id)) {
        sizes.putAll(LogSurvey.segmentSizes(disk, folder));
      }
      return sizes;
    }

    /** Durably lets the logs wait for the metadata to name them. */
    public void place() throws IOException {
      // The first batch of a copy may begin with purged records.
      Map<PartitionId, Long> starts = new HashMap<>();
      for (CopyOrder.Part part : order.parts()) {
        starts.put(new PartitionId(order.id(), part.partition()), part.span().start());
      }
      new PurgedOffsets(directory).raise(starts);
      for (CopyOrder.Part part : order.parts()) {
        copies.place(new PartitionId(order.id(), part.partition()));
      }
    }

    /** Deletes the logs that were not placed. */
    @Override
    public void close() throws IOException {
      try (hold) {
        for (CopyOrder.Part part : order.parts()) {
          copies.abandon(new PartitionId(order.id(), part.partition()));
        }
      }
    }
  }
}
