package io.millrace.bus.client;

import io.millrace.bus.LoopBus;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.bus.request.ShardRequest.Turn;
import io.millrace.model.ErrorCode;
import io.millrace.record.BatchHeader;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.millrace.record.SlicePart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The division of a fetch's size limit among its partitions, in their order. The first one with
 * records keeps at least a batch.
 *
 * <p>Shards that all read up to the limit would read many times what can be sent. So they first
 * return only what is in memory ({@link Turn#UNDECIDED}), and then read from disk in turn. For
 * example, with a limit of 4 MiB and old records in all partitions:
 *
 * <ol>
 *   <li>All shards return only offsets.
 *   <li>The shard of the first partition reads up to 4 MiB. It has 3 MiB.
 *   <li>The shard of the next partition without records reads up to 1 MiB.
 *   <li>The reader moves the partitions with records to the end, so the others come first next
 *       time.
 * </ol>
 *
 * <p>Threading: the loop that made it.
 */
final class FetchTurns implements PartitionClient.Waiting {
  private final LoopBus loop;
  private final ShardPorts ports;
  private final FetchRequest request;
  private final List<FetchRequest.Entry> news;
  private final List<ReadResult> results;
  private final BitSet counted = new BitSet();
  private @Nullable Consumer<FetchTurns> whenDone;
  private int next;
  private long sizeBytes;
  private boolean mayRead;
  private boolean hasRead;
  private boolean hasMemory;

  /**
   * @param reply of the shards; its list of results is changed in place
   * @param mayRead whether the shards have left their disk reads to this
   */
  FetchTurns(
      LoopBus loop,
      ShardPorts ports,
      FetchRequest request,
      FetchReply reply,
      boolean mayRead,
      Consumer<FetchTurns> whenDone) {
    this.loop = loop;
    this.ports = ports;
    this.request = request;
    this.news = reply.news();
    this.results = reply.results();
    this.mayRead = mayRead;
    this.whenDone = whenDone;
  }

  /**
   * Starts the division; calls back at its end, possibly before this returns.
   *
   * @param isReserved whether the fetch holds memory for records from other nodes
   */
  void start(boolean isReserved) {
    hasMemory = isReserved;
    if (mayRead && ports.port(ports.portOfRead(entry(0))).remote()) {
      // That node has had the first turn.
      int first = ports.portOfRead(entry(0));
      for (int i = 0; i < results.size(); i++) {
        if (ports.portOfRead(entry(i)) == first) {
          count(i);
        }
      }
    }
    run();
  }

  private void run() {
    for (; next < results.size(); next++) {
      if (mayRead && isUnread(next) && read(ports.portOfRead(entry(next)))) {
        return;
      }
      count(next);
    }
    Consumer<FetchTurns> callback = whenDone;
    whenDone = null;
    if (callback != null) {
      callback.accept(this);
    }
  }

  /** Whether the disk reads have found all that there is, and that is less than this. */
  boolean hasReadLessThan(int minBytes) {
    if (!hasRead || sizeBytes >= minBytes) {
      return false;
    }
    for (int i = 0; i < results.size(); i++) {
      ReadResult result = results.get(i);
      if (result.error() != ErrorCode.NONE
          || (sizeBytes > 0 && result.isCutShort(entry(i).offset()))) {
        return false;
      }
    }
    return true;
  }

  private FetchRequest.Entry entry(int position) {
    int listed = request.entries().size();
    return position < listed ? request.entries().get(position) : news.get(position - listed);
  }

  private boolean isUnread(int position) {
    return !counted.get(position) && results.get(position).isOmitted(entry(position).offset());
  }

  /** Starts the read of a port's partitions; false if there is too little room for it. */
  private boolean read(int portNumber) {
    ShardPort port = ports.port(portNumber);
    // Another node returns its first batch whatever its size, and takes a round trip.
    if (sizeBytes > 0
        && sizeBytes >= (port.remote() ? request.maxBytes() / 4 : request.maxBytes())) {
      return false;
    }
    List<Integer> positions = new ArrayList<>();
    for (int i = next; i < results.size(); i++) {
      if (isUnread(i) && ports.portOfRead(entry(i)) == portNumber) {
        positions.add(i);
      }
    }
    hasRead = true;
    long waitNanos = Math.max(0, request.deadlineNanos() - loop.nowNanos());
    long graceNanos = TimeUnit.MILLISECONDS.toNanos(loop.limits().readGraceMs());
    new Read(port, positions, loop.nowNanos() + waitNanos + graceNanos).start();
    return true;
  }

  private void count(int position) {
    if (counted.get(position)) {
      return;
    }
    counted.set(position);
    ReadResult found = results.get(position);
    int bytes = FetchCall.sizeBytes(found);
    if (sizeBytes > 0 && bytes > 0 && sizeBytes + bytes > request.maxBytes()) {
      found = shortened(found, request.maxBytes() - sizeBytes);
      results.set(position, found);
      mayRead = false;
    }
    mayRead &= found.indexed().isEmpty(); // Reads by key have a budget of their own.
    sizeBytes += FetchCall.sizeBytes(found);
  }

  /** The result with those of its batches that fit. A slice with hidden batches is not split. */
  private static ReadResult shortened(ReadResult result, long maxBytes) {
    RecordSlice slice = result.slice().orElseThrow();
    if (maxBytes < BatchHeader.SIZE_BYTES
        || slice.offsetCount() < slice.nextOffset() - slice.baseOffset()) {
      return result.releaseRecords();
    }
    try {
      return SlicePart.upTo(slice, maxBytes)
          .map(result::withRecords)
          .orElseGet(result::releaseRecords);
    } catch (IOException e) {
      slice.release();
      return ReadResult.unreadable(e);
    }
  }

  @Override
  public void cancel() {
    if (whenDone != null) {
      whenDone = null;
      results.replaceAll(ReadResult::releaseRecords);
    }
  }

  /** The turn of one shard, or of another node. */
  private final class Read extends ShardCall {
    private final List<Integer> positions;

    Read(ShardPort port, List<Integer> positions, long deadlineNanos) {
      super(FetchTurns.this.loop, port, 0, deadlineNanos);
      this.positions = positions;
    }

    void start() {
      send(
          id ->
              new ShardRequest.Read(
                  id,
                  replyTo(),
                  positions.stream().map(FetchTurns.this::entry).toList(),
                  (int) (request.maxBytes() - sizeBytes),
                  ShardRequest.WaitFor.NOTHING,
                  request.imageVersion(),
                  deadlineNanos(),
                  sizeBytes == 0 ? Turn.FIRST : Turn.LATER));
    }

    @Override
    public boolean hasMemory() {
      return hasMemory;
    }

    @Override
    void replied(BusReply reply) {
      end();
      take(((ShardReply.ReadDone) reply).results());
    }

    @Override
    void timedOut() {
      abandon();
      take(Collections.nCopies(positions.size(), FetchCall.unanswered()));
    }

    @Override
    void refused(ErrorCode error, String reason) {
      take(Collections.nCopies(positions.size(), ReadResult.failed(error, reason)));
    }

    private void take(List<ReadResult> found) {
      if (whenDone == null) {
        found.forEach(ReadResult::releaseRecords);
        return;
      }
      for (int i = 0; i < found.size(); i++) {
        int position = positions.get(i);
        results.set(position, found.get(i));
        mayRead &= sizeBytes == 0 || !isUnread(position);
        count(position);
      }
      run();
    }
  }
}
