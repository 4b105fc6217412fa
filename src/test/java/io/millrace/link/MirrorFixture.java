package io.millrace.link;

import io.millrace.log.Batches;
import io.millrace.log.ManualTime;
import io.millrace.log.ReadOutcome;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.OpenRequest;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.EpochEnd;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorState;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionEnvironment;
import io.millrace.partition.PartitionLogs;
import io.millrace.record.BatchHeader;
import io.millrace.record.OldPromotionMarker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** The only replica of a mirror's partition, with a real log on a simulated disk. */
final class MirrorFixture {
  static final int FIRST_OWN_EPOCH = 70_000;
  private static final NodeId SELF = new NodeId(1);
  private static final TopicPartition NAME = new TopicPartition(new TopicName("orders"), 0);

  final ManualTime time = new ManualTime();
  private final SimulatedDisk disk = new SimulatedDisk();
  private SettingValues settings;
  private int leaderEpoch = 1_000;
  private MirrorImage image;
  SegmentedLog log;
  Partition partition;
  MirrorPartition mirror;

  /** Whether it stands for a cluster of metadata version 7, which a link may have as its source. */
  boolean isOfVersion7;

  MirrorFixture(Map<String, String> settings, Set<String> overridden) {
    this.settings = TopicSettings.of(settings).with(Map.of("flush.mode", "async"));
    this.image =
        new MirrorImage(
            "east",
            NAME.topic(),
            "id",
            MirrorState.COPYING,
            "",
            overridden,
            time.wallClockMs(),
            List.of(),
            Optional.empty());
    open(0);
  }

  private void open(long logStartOffset) {
    TopicId id = new TopicId(1, 2);
    try {
      log =
          SegmentedLog.open(
              new OpenRequest(
                  disk,
                  Path.of("/orders-0"),
                  NAME,
                  id,
                  settings,
                  LogLimits.DEFAULTS,
                  time,
                  LastStop.PROCESS_DIED,
                  OpenRequest.UNKNOWN_OFFSET,
                  logStartOffset));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    partition =
        new Partition(
            new PartitionId(id, 0),
            NAME,
            PartitionEnvironment.alone(SELF, time, 10),
            new PartitionLogs.OpenedLog(log, 0),
            settings);
    lead();
    mirror = new MirrorPartition(partition, image, time);
    Batches.run(mirror.readLastBatch()).ifPresent(mirror::onLastBatch);
  }

  private void lead() {
    leaderEpoch++;
    partition.mirror().follow(Optional.of(image));
    partition.follow(
        new PartitionImage(
            0, Optional.of(SELF), leaderEpoch, leaderEpoch, List.of(SELF), List.of(SELF)),
        settings);
  }

  void follow(Map<String, String> next) {
    settings = TopicSettings.of(next).with(Map.of("flush.mode", "async"));
    lead();
    mirror.follow(image);
  }

  /** Lets a leader that knows only the log and the image take over. */
  void restart() {
    Batches.run(log.close());
    open(log.startOffset());
  }

  /** The same from the segments alone, as on a replica that has copied them. */
  void rebuild() throws IOException {
    Batches.run(log.close());
    for (Path file : disk.files(Path.of("/orders-0"))) {
      if (file.toString().endsWith(".producers")) {
        disk.delete(file);
      }
    }
    open(log.startOffset());
  }

  void failOver() {
    failOver(List.of());
  }

  /** Ends the mirror, with the ends that the controller has heard of. */
  void failOver(List<MirrorImage.PartitionEnd> ends) {
    image =
        image.ended(
            MirrorState.FAILED_OVER,
            new MirrorImage.Ending(FIRST_OWN_EPOCH, time.wallClockMs(), ends));
    leaderEpoch = FIRST_OWN_EPOCH;
    if (isOfVersion7 && log.endOffset() > 0) {
      appendOldMarker();
    }
    lead();
  }

  void appendOldMarker() {
    ByteBuffer marker = OldPromotionMarker.toBatch();
    BatchHeader.setBaseOffset(marker, 0, log.endOffset());
    BatchHeader.setLeaderEpoch(marker, 0, FIRST_OWN_EPOCH);
    log.appendAsFollower(marker, FIRST_OWN_EPOCH);
  }

  /** Raises the leader epoch above that of a source that has failed over. */
  void linkBack() {
    leaderEpoch = FIRST_OWN_EPOCH + 1_000;
    restart();
  }

  /** Answers as the source of another mirror, with one batch at a time. */
  SourceReply answer(SourceRequest request) {
    if (request.checkedEpoch() != leaderEpoch) {
      int asked = Math.max(0, request.lastEpoch());
      OffsetResult end = partition.reader().endOfEpoch(asked);
      boolean tells = !isOfVersion7;
      long offset = tells ? end.offset() : log.endOfEpoch(asked).endOffset();
      return new SourceReply.EpochEnded(
          leaderEpoch, new EpochEnd(end.leaderEpoch(), offset), 0, tells);
    } else if (request.offset() < log.startOffset() || request.offset() > log.endOffset()) {
      return new SourceReply.OutOfRange(log.startOffset());
    }
    ByteBuffer batch =
        request.offset() == log.endOffset()
            ? ByteBuffer.allocate(0)
            : batches().floorEntry(request.offset()).getValue();
    return new SourceReply.Fetched(batch, log.endOffset(), log.startOffset(), LagCause.NONE);
  }

  /** Makes one request, if the mirror has one. */
  void step(Function<SourceRequest, SourceReply> source) {
    mirror.nextRequest().map(source).ifPresent(mirror::onReply);
    mirror.newStartOffset().ifPresent(start -> Batches.run(partition.mirror().deleteBefore(start)));
    Batches.flush(log);
  }

  void catchUp(Function<SourceRequest, SourceReply> source) {
    for (int i = 0; i < 100; i++) {
      step(source);
    }
  }

  BatchResult append(ByteBuffer batch) {
    List<BatchResult> results = new ArrayList<>();
    partition.append(batch, Acks.ALL, AppendOrigin.CLIENT, Optional.empty(), results::add);
    return results.get(0);
  }

  /** All batches that the log has, by their base offsets. */
  NavigableMap<Long, ByteBuffer> batches() {
    NavigableMap<Long, ByteBuffer> batches = new TreeMap<>();
    for (long next = log.firstOffset(); next < log.endOffset(); ) {
      ReadOutcome outcome = log.readForReplica(next, 1 << 20);
      outcome = outcome instanceof ReadOutcome.Cold cold ? Batches.run(cold.task()) : outcome;
      ByteBuffer bytes = Batches.bytesOf(((ReadOutcome.Batches) outcome).slice());
      for (int at = 0; at < bytes.limit(); at += BatchHeader.sizeBytes(bytes, at)) {
        batches.put(
            BatchHeader.baseOffset(bytes, at), bytes.slice(at, BatchHeader.sizeBytes(bytes, at)));
        next = BatchHeader.nextOffset(bytes, at);
      }
    }
    return batches;
  }
}
