package io.millrace.log.scrub;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.segment.CheckedFile;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file from which scrubbing resumes after a restart. It holds two frames of a {@link
 * CheckedFile}. The first has this payload:
 *
 * <pre>
 *  byte  size  field
 *     0    16  topic id
 *    16     4  partition
 *    20     8  offset
 *    28     8  end offset
 * </pre>
 *
 * <p>The second has the start of the cycle: 8 bytes, in milliseconds since 1970. Releases up to
 * 0.9.0 read and write only the first.
 *
 * <p>The file is overwritten in place and never synced, because a lost, stale or corrupt file only
 * makes the node read records again.
 *
 * <p>Threading: thread-safe; blocking.
 */
public final class ScrubPositionFile {
  static final String NAME = "scrub-position";

  private static final Logger LOG = LoggerFactory.getLogger(ScrubPositionFile.class);
  private static final int MAGIC = 0x4d525350; // MRSP
  private static final int VERSION = 1;
  private static final int PAYLOAD_BYTES = 36;
  private static final int POSITION_FRAME_BYTES = 52;
  private static final int START_FRAME_BYTES = 24;

  private final Disk disk;
  private final Path path;
  private final TimeSource time;
  private boolean isFailing;

  public ScrubPositionFile(Disk disk, Path dataDirectory, TimeSource time) {
    this.time = time;
    this.disk = disk;
    this.path = dataDirectory.resolve(NAME);
  }

  /** The saved position; empty if the file is missing or unusable. */
  public synchronized Optional<ScrubProgress> read() {
    try (DiskFile file = disk.open(path, false)) {
      ByteBuffer bytes = ByteBuffer.allocate(POSITION_FRAME_BYTES);
      file.read(bytes, 0);
      // A short file is padded with zeros, so that only a payload of the right size passes.
      ByteBuffer payload = CheckedFile.unframe(MAGIC, VERSION, bytes.clear());
      TopicId topic = new TopicId(payload.getLong(), payload.getLong());
      PartitionId partition = new PartitionId(topic, payload.getInt());
      ScrubPosition position = new ScrubPosition(partition, payload.getLong(), payload.getLong());
      return Optional.of(new ScrubProgress(position, time.monotonicNanos() - cycleAgeNanos(file)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      LOG.warn("cannot read {}, scrubbing from the first log: cause={}", path, e.getMessage());
      return Optional.empty();
    }
  }

  /** A start that is missing or in the future does not delay the next cycle. */
  private long cycleAgeNanos(DiskFile file) throws IOException {
    if (file.size() == POSITION_FRAME_BYTES) {
      return ScrubCycle.PERIOD_NANOS;
    }
    ByteBuffer bytes = ByteBuffer.allocate(START_FRAME_BYTES);
    file.read(bytes, POSITION_FRAME_BYTES);
    long ageMs = time.wallClockMs() - CheckedFile.unframe(MAGIC, VERSION, bytes.clear()).getLong();
    return ageMs < 0
        ? ScrubCycle.PERIOD_NANOS
        : Math.min(ScrubCycle.PERIOD_NANOS, TimeUnit.MILLISECONDS.toNanos(ageMs));
  }

  /** Saves a position. A failure is only logged, since scrubbing works without the file. */
  public synchronized void write(ScrubProgress progress) {
    ScrubPosition position = progress.position();
    long ageMs = TimeUnit.NANOSECONDS.toMillis(time.monotonicNanos() - progress.cycleStartNanos());
    ByteBuffer start = ByteBuffer.allocate(Long.BYTES).putLong(time.wallClockMs() - ageMs);
    TopicId topic = position.partition().topicId();
    ByteBuffer payload =
        ByteBuffer.allocate(PAYLOAD_BYTES)
            .putLong(topic.mostSignificantBits())
            .putLong(topic.leastSignificantBits())
            .putInt(position.partition().partition())
            .putLong(position.offset())
            .putLong(position.endOffset());
    try (DiskFile file = disk.open(path, true)) {
      file.write(CheckedFile.frame(MAGIC, VERSION, payload.flip()), 0);
      file.write(CheckedFile.frame(MAGIC, VERSION, start.flip()), POSITION_FRAME_BYTES);
      isFailing = false;
    } catch (IOException e) {
      if (!isFailing) {
        LOG.warn("cannot write {}, will retry: cause={}", path, e.getMessage());
      }
      isFailing = true;
    }
  }
}
