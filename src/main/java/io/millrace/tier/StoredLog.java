package io.millrace.tier;

import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.image.TierPointer;
import io.millrace.record.AbortedBatchFilter;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A partition in the store, for a replica that begins anew from it. A restored topic has another id
 * than the one that was uploaded. It gets none of that one's producers, whose ids the cluster may
 * give again, and whose transactions nobody would end.
 *
 * <p>Threading: one worker at a time; its methods block.
 */
public record StoredLog(NodeTier node, TopicId topicId, TierPointer pointer) {
  private static final Logger LOG = LoggerFactory.getLogger(StoredLog.class);
  private static final int MAX_PRODUCERS_BYTES = 64 << 20;

  private Manifest load(String name) throws IOException {
    return node.manifests().load(node.downloads(), name);
  }

  /** Whether an audit finds no flaw in a range of offsets. */
  public boolean hasAll(long fromOffset, long toOffsetExclusive) throws IOException {
    long from = Math.max(fromOffset, pointer.startOffset());
    return from >= toOffsetExclusive
        || ObjectAudit.of(node.downloads(), pointer, from).stream()
            .noneMatch(flaw -> flaw.baseOffset() < toOffsetExclusive && flaw.nextOffset() > from);
  }

  /** Fails if an audit finds a flaw. */
  public void requireIntact() throws IOException {
    List<ObjectAudit.Flaw> flaws = ObjectAudit.of(node.downloads(), pointer, pointer.startOffset());
    if (!flaws.isEmpty()) {
      throw new IOException(flaws.get(0).problem());
    }
  }

  /**
   * The snapshot of the producers at the pointer's end; without bytes if none applies. If it is
   * lost, a log only cannot tell resent batches, which is better than no log.
   *
   * @param isOnlyWay whether the same holds for a lost manifest, as the replica has no other source
   */
  public ByteBuffer producers(boolean isOnlyWay) throws IOException {
    Manifest manifest;
    try {
      manifest = load(pointer.manifest());
    } catch (DamagedObjectException | MissingObjectException e) {
      if (!isOnlyWay) {
        throw e;
      }
      return withoutProducers(e);
    }
    if (manifest.producers().isEmpty() || !manifest.topicId().equals(topicId)) {
      return ByteBuffer.allocate(0);
    }
    try (InputStream in = node.downloads().get(manifest.producers())) {
      return ByteBuffer.wrap(in.readNBytes(MAX_PRODUCERS_BYTES));
    } catch (DamagedObjectException | MissingObjectException e) {
      return withoutProducers(e);
    }
  }

  private static ByteBuffer withoutProducers(IOException cause) {
    LOG.warn("starting without producers: cause={}", cause.getMessage());
    return ByteBuffer.allocate(0);
  }

  /** The source of the uploaded records. Only those of this topic keep producers and markers. */
  public enum Origin {
    THIS_TOPIC,
    /** The topic that this one was restored from. Its replicas have no other records that old. */
    RESTORE,
    /** Uploads that recovered metadata did not know; see {@link LaterRounds#asRestored}. */
    RECOVERY
  }

  /**
   * The next part of a log.
   *
   * @param offset where it begins; if that is above the log's end, it has no batches
   * @param batches without gaps: empty batches stand for missing offsets, up to the pointer's end
   */
  public record Piece(long offset, ByteBuffer batches, Origin origin) {}

  /** The next block, for a log that ends at this offset. */
  public Piece from(long offset) throws IOException {
    long first = firstOffset();
    Origin origin = origin();
    return first > offset
        ? new Piece(first, ByteBuffer.allocate(0), origin)
        : new Piece(offset, batchesFrom(offset, origin != Origin.THIS_TOPIC), origin);
  }

  private Origin origin() throws IOException {
    TopicId uploader = load(pointer.manifest()).topicId();
    if (uploader.equals(topicId)) {
      return Origin.THIS_TOPIC;
    }
    return uploader.equals(LaterRounds.NO_TOPIC) ? Origin.RECOVERY : Origin.RESTORE;
  }

  private ByteBuffer batchesFrom(long offset, boolean isRestored) throws IOException {
    ByteArrayOutputStream batches = new ByteArrayOutputStream();
    Manifest.Block block = blockAt(offset);
    if (block == null) {
      fill(offset, pointer.endOffset(), pointer.lastEpoch(), batches);
      return ByteBuffer.wrap(batches.toByteArray());
    }
    long end = offset;
    try (BlockInput input = new BlockInput(node.downloads(), block)) {
      ByteBuffer batch = input.next();
      AbortedBatchFilter aborted = new AbortedBatchFilter(input.aborted());
      for (; batch != null; batch = input.next()) {
        boolean isLeftOut = isRestored && isOfNoReader(batch, aborted);
        long next = BatchHeader.nextOffset(batch, 0);
        long base = isLeftOut ? next : BatchHeader.baseOffset(batch, 0);
        if (next > end) {
          fill(end, base, BatchHeader.leaderEpoch(batch, 0), batches);
          if (!isLeftOut) {
            ByteBuffer whole = isRestored ? withoutProducer(batch, input) : batch;
            ByteBuffer part = base < end ? rest(whole, end, input) : whole;
            batches.write(part.array(), part.arrayOffset(), part.limit());
          }
          end = next;
        }
      }
    }
    return ByteBuffer.wrap(batches.toByteArray());
  }

  /** The pointer's start, or the beginning of its block, since batches are copied whole. */
  private long firstOffset() throws IOException {
    Manifest.Block block = blockAt(pointer.startOffset());
    return Math.min(pointer.startOffset(), block == null ? Long.MAX_VALUE : block.baseOffset());
  }

  private Manifest.@Nullable Block blockAt(long offset) throws IOException {
    while (true) {
      Manifests.Located next = node.manifests().locate(pointer.manifest(), offset, 1);
      if (next.missing() == null) {
        return next.blocks().isEmpty() ? null : next.blocks().get(0);
      }
      var _ = load(next.missing());
    }
  }

  static boolean isOfNoReader(ByteBuffer batch, AbortedBatchFilter aborted) {
    boolean isControl = BatchHeader.isControl(batch, 0);
    return aborted.isAborted(
            BatchHeader.producerId(batch, 0),
            BatchHeader.nextOffset(batch, 0),
            BatchHeader.isTransactional(batch, 0),
            isControl)
        || isControl;
  }

  private static void requireChecksum(ByteBuffer batch, BlockInput input) throws IOException {
    if (!BatchHeader.crcMatches(batch, 0)) {
      throw input.damaged("the checksum of a batch is wrong");
    }
  }

  /** A log that has lost its files begins at its start offset, which may lie within a batch. */
  private static ByteBuffer rest(ByteBuffer batch, long offset, BlockInput input)
      throws IOException {
    requireChecksum(batch, input);
    try {
      return BatchRewriter.from(batch, offset);
    } catch (StreamException e) {
      throw new IOException(
          "cannot split the batch at offset " + offset + ": " + e.getMessage(), e);
    }
  }

  static ByteBuffer withoutProducer(ByteBuffer batch, BlockInput input) throws IOException {
    requireChecksum(batch, input);
    BatchHeader.removeProducer(batch, 0);
    return batch;
  }

  private static void fill(long from, long to, int epoch, ByteArrayOutputStream batches) {
    for (long at = from; at < to; at += Integer.MAX_VALUE) {
      long last = Math.min(to, at + Integer.MAX_VALUE) - 1;
      batches.writeBytes(BatchRewriter.inPlaceOf(at, last, epoch, -1).array());
    }
  }
}
