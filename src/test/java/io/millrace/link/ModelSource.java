package io.millrace.link;

import io.millrace.model.EpochEnd;
import io.millrace.model.link.LagCause;
import io.millrace.record.BatchHeader;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** A partition of another cluster that answers as Kafka's leader does. */
public final class ModelSource {
  private final NavigableMap<Long, ByteBuffer> batches = new TreeMap<>();
  private final NavigableMap<Integer, Long> epochStarts = new TreeMap<>();
  private final Set<ByteBuffer> everHad = new HashSet<>();
  private long start;
  private long end;
  private int maxBytes = Integer.MAX_VALUE;

  public ModelSource(long start) {
    this.start = start;
    this.end = start;
    epochStarts.put(0, start);
  }

  public long start() {
    return start;
  }

  public long end() {
    return end;
  }

  NavigableMap<Long, ByteBuffer> batches() {
    return batches;
  }

  boolean everHad(ByteBuffer batch) {
    return everHad.contains(batch);
  }

  /** Cuts replies off after so many bytes, though never within their first batch. */
  public void limitReplies(int bytes) {
    maxBytes = bytes;
  }

  public void append(ByteBuffer batch) {
    BatchHeader.setBaseOffset(batch, 0, end);
    BatchHeader.setLeaderEpoch(batch, 0, epochStarts.lastKey());
    batches.put(end, batch);
    everHad.add(batch);
    end = BatchHeader.nextOffset(batch, 0);
  }

  public int leaderEpoch() {
    return epochStarts.lastKey();
  }

  public void elect() {
    int next = epochStarts.lastKey() + 1;
    epochStarts.values().removeIf(offset -> offset >= end);
    epochStarts.put(next, end);
  }

  /** Elects a leader that lacks the batches from this offset on. */
  void electWithout(long baseOffset) {
    batches.tailMap(baseOffset).clear();
    end = baseOffset;
    elect();
  }

  public void deleteBefore(long offset) {
    start = offset;
    batches.values().removeIf(batch -> BatchHeader.nextOffset(batch, 0) <= offset);
    int first =
        epochStarts.entrySet().stream()
            .filter(each -> each.getValue() <= offset)
            .mapToInt(Map.Entry::getKey)
            .max()
            .orElseThrow();
    epochStarts.headMap(first).clear();
    epochStarts.put(first, offset);
  }

  public SourceReply answer(SourceRequest request) {
    if (request.checkedEpoch() != epochStarts.lastKey()) {
      int asked = Math.max(0, request.lastEpoch());
      Map.Entry<Integer, Long> next = epochStarts.higherEntry(asked);
      int found = Objects.requireNonNullElse(epochStarts.floorKey(asked), asked);
      return new SourceReply.EpochEnded(
          epochStarts.lastKey(), new EpochEnd(found, next == null ? end : next.getValue()));
    } else if (request.offset() < start || request.offset() > end) {
      return new SourceReply.OutOfRange(start);
    }
    List<ByteBuffer> wanted =
        batches.values().stream()
            .filter(batch -> BatchHeader.nextOffset(batch, 0) > request.offset())
            .toList();
    ByteBuffer reply = ByteBuffer.allocate(wanted.stream().mapToInt(ByteBuffer::remaining).sum());
    wanted.forEach(batch -> reply.put(batch.duplicate()));
    reply
        .flip()
        .limit(
            wanted.isEmpty()
                ? 0
                : Math.max(wanted.get(0).remaining(), Math.min(maxBytes, reply.limit())));
    return new SourceReply.Fetched(reply, end, start, LagCause.NONE);
  }
}
