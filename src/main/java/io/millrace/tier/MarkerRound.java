package io.millrace.tier;

import io.millrace.log.ReadOutcome;
import io.millrace.model.TopicId;
import io.millrace.model.collection.Buffers;
import io.millrace.model.image.TierPointer;
import io.millrace.record.BatchHeader;
import io.millrace.record.BufferSlice;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The erasure markers that followed the backup of a partition, and the round that appends them to
 * it. A topic that is restored from that round has them before it serves a record.
 *
 * <p>Threading: one thread, which it blocks.
 */
public final class MarkerRound {
  private final ObjectStore store;
  private final TierPointer backup;
  private final Set<ByteBuffer> markers = new LinkedHashSet<>();
  private int sizeBytes;
  private boolean isOverfull;

  public MarkerRound(ObjectStore store, TierPointer backup) {
    this.store = store;
    this.backup = backup;
  }

  /** Copies a batch if it is a later marker that may name records of the backup. */
  public void add(ByteBuffer batch) {
    Erasure erasure = ErasureMarker.read(batch, 0);
    if (erasure == null
        || erasure.markerOffset() < backup.endOffset()
        || erasure.erasedOffset() >= backup.endOffset()
        || markers.contains(batch)) {
      return;
    }
    isOverfull |= batch.remaining() > ObjectDraft.BLOCK_BYTES - sizeBytes;
    if (!isOverfull) {
      markers.add(ByteBuffer.wrap(Buffers.toArray(batch)));
      sizeBytes += batch.remaining();
    }
  }

  /** Adds the markers that a topic has uploaded since the backup. */
  public void addUploaded(TopicId topic) throws IOException {
    TierPointer last = LaterRounds.last(store, topic, backup).orElse(null);
    if (last == null || last.erasedBelow() == 0) {
      return;
    }
    for (Manifest.Block block :
        Manifests.blocks(store, last.manifest(), backup.endOffset(), Long.MAX_VALUE)) {
      try (BlockInput input = new BlockInput(store, block)) {
        for (ByteBuffer batch = input.next(); batch != null; batch = input.next()) {
          if (ErasureMarker.isAt(batch, 0) && BatchHeader.crcMatches(batch, 0)) {
            add(batch);
          }
        }
      }
    }
  }

  public boolean isEmpty() {
    return markers.isEmpty();
  }

  /** Whether markers were left out, because a round has only one block. */
  public boolean isOverfull() {
    return isOverfull;
  }

  /**
   * Uploads the round, and returns its pointer.
   *
   * @param before the backup's pointer, or that of its copy
   */
  public TierPointer upload(TierPointer before) throws IOException {
    ByteBuffer all = ByteBuffer.allocate(sizeBytes);
    long end = before.endOffset();
    long newestMs = 0;
    for (ByteBuffer marker : markers) {
      int at = all.position();
      all.put(marker.duplicate());
      BatchHeader.setBaseOffset(all, at, end++);
      BatchHeader.setLeaderEpoch(all, at, before.lastEpoch());
      newestMs = Math.max(newestMs, BatchHeader.maxTimestampMs(all, at));
    }
    UUID hash = UUID.nameUUIDFromBytes(all.array());
    long round = before.round() + 1;
    String stem = "%s/%s-%016x".formatted(before.folder(), round, hash.getLeastSignificantBits());
    List<Manifest.Part> parts =
        new ArrayList<>(Manifests.download(store, before.manifest()).parts());
    ObjectDraft object = new ObjectDraft();
    object.add(new ReadOutcome.Batches(BufferSlice.of(all.flip())));
    parts.add(object.upload(store, stem + ".records", newestMs));
    object.clear();
    // No topic has this id, so none takes the round for a later one of its own.
    Manifest manifest =
        new Manifest(
            new TopicId(hash.getMostSignificantBits(), hash.getLeastSignificantBits()), "", parts);
    String name = stem + TierPointer.manifestSuffix(before.erasedBelow());
    store.put(name, ObjectStore.Content.of(ManifestCodec.encode(manifest)));
    return new TierPointer(
        before.folder(),
        round,
        name,
        before.startOffset(),
        end,
        before.lastEpoch(),
        manifest.sizeBytes());
  }
}
