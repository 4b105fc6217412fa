package io.millrace.bus.client;

import io.millrace.bus.LoopBus;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.record.ReadResult;
import io.netty.util.collection.LongObjectHashMap;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The standing reads of one event loop at the shards of its node. Each follows the end of one
 * partition. A shard pushes the new records of all of them in one message, and sends the next when
 * the loop has taken that. So a reader that keeps up needs no request of its own.
 *
 * <p>A read that gets records while nobody waits for them keeps those, and ends at its shard.
 *
 * <p>Threading: the loop of its {@link LoopBus}.
 */
public final class StandingReads {
  private static final ReadResult MOVED =
      ReadResult.failed(
          ErrorCode.NOT_LEADER_OR_FOLLOWER, "this node's replica does not serve the partition");

  private final LoopBus loop;
  private final ShardPorts ports;
  private final LongSupplier imageVersion;
  private final Executor afterReaders;
  private final Map<Isolation, List<Line>> lines = new EnumMap<>(Isolation.class);
  private long lastId;

  /**
   * @param afterReaders runs a task on the loop once the readers have handled their results
   */
  StandingReads(LoopBus loop, ShardPorts ports, LongSupplier imageVersion, Executor afterReaders) {
    this.loop = loop;
    this.ports = ports;
    this.imageVersion = imageVersion;
    this.afterReaders = afterReaders;
  }

  /** A read for one partition and isolation level, of which a loop has one at a time. */
  public Read open() {
    return new Read();
  }

  /** Called for a new image: fails the reads whose records have to come from another node. */
  void onImage() {
    lines.values().stream().flatMap(List::stream).toList().forEach(Line::onImage);
  }

  private Line lineTo(int shard, Isolation isolation) {
    return lines
        .computeIfAbsent(
            isolation, _ -> IntStream.range(0, ports.localCount()).mapToObj(Line::new).toList())
        .get(shard);
  }

  /** The reader's side of a standing read. */
  public final class Read {
    private ShardRequest.@Nullable StandingRead begun;
    private @Nullable Line line; // Null unless the shard has the read.
    private long nextOffset;
    private @Nullable ReadResult kept;
    private @Nullable Consumer<ReadResult> reader;

    private Read() {}

    /**
     * Waits for records or an error, without a deadline.
     *
     * @param onResult called once, possibly before this returns
     * @return false if another node has to be asked; nothing is called then
     */
    public boolean next(FetchRequest.Entry entry, Consumer<ReadResult> onResult) {
      boolean continues = isContinuedBy(entry);
      ReadResult ready = kept;
      if (continues && ready != null) {
        kept = null;
        begun = null;
        onResult.accept(ready);
        return true;
      } else if (!continues) {
        cancel();
        int shard = ports.portOfRead(entry);
        if (shard < 0 || shard >= ports.localCount()) {
          return false;
        }
        nextOffset = entry.offset();
        begun = new ShardRequest.StandingRead(++lastId, entry);
        line = lineTo(shard, entry.isolation());
        line.begin(this, begun);
      }
      reader = onResult;
      return true;
    }

    private boolean isContinuedBy(FetchRequest.Entry entry) {
      return begun != null
          && entry.offset() == nextOffset
          && entry.currentLeaderEpoch() == begun.entry().currentLeaderEpoch()
          && entry.maxBytes() == begun.entry().maxBytes()
          && entry.fromFollower() == begun.entry().fromFollower();
    }

    private void onResult(ReadResult result) {
      Consumer<ReadResult> waiting = reader;
      reader = null;
      if (waiting == null) {
        leaveShard();
        kept = result;
        return;
      } else if (result.error() == ErrorCode.NONE) {
        nextOffset = result.slice().orElseThrow().nextOffset();
      } else {
        cancel();
      }
      waiting.accept(result);
    }

    private void leaveShard() {
      if (line != null && begun != null) {
        line.end(begun);
      }
      line = null;
    }

    /** Ends the read, and releases what it has kept. A waiting reader is not called. */
    public void cancel() {
      leaveShard();
      begun = null;
      reader = null;
      if (kept != null) {
        kept.releaseRecords();
        kept = null;
      }
    }
  }

  /** The reads of one isolation level at one shard. */
  private final class Line implements LoopBus.Pending {
    private final int shard;
    private final LongObjectHashMap<Read> reads = new LongObjectHashMap<>();
    private final Map<Long, ShardRequest.StandingRead> begun = new LinkedHashMap<>();
    private final List<ShardRequest.StandingRead> ended = new ArrayList<>();
    private long correlationId = LoopBus.UNASKED;
    private boolean isSendDue;

    Line(int shard) {
      this.shard = shard;
    }

    void begin(Read read, ShardRequest.StandingRead standing) {
      reads.put(standing.id(), read);
      begun.put(standing.id(), standing);
      sendSoon();
    }

    void end(ShardRequest.StandingRead standing) {
      reads.remove(standing.id());
      if (begun.remove(standing.id()) == null) {
        ended.add(standing);
        sendSoon();
      }
    }

    private void sendSoon() {
      if (!isSendDue) {
        isSendDue = true;
        loop.execute(() -> send(false));
      }
    }

    private void send(boolean hasTakenRound) {
      isSendDue = false;
      if (!hasTakenRound && begun.isEmpty() && ended.isEmpty()) {
        return;
      } else if (correlationId == LoopBus.UNASKED) {
        correlationId = loop.await(this);
      }
      ShardRequest.Follow request =
          new ShardRequest.Follow(
              correlationId,
              loop.address(),
              List.copyOf(begun.values()),
              List.copyOf(ended),
              hasTakenRound,
              imageVersion.getAsLong(),
              deadlineNanos());
      begun.clear();
      ended.clear();
      if (!ports.port(shard).sender().send(request)) {
        List.copyOf(reads.values()).forEach(Line::fail);
      }
    }

    void onImage() {
      for (Read read : List.copyOf(reads.values())) {
        if (read.begun != null && ports.portOfRead(read.begun.entry()) != shard) {
          fail(read);
        }
      }
    }

    private static void fail(Read read) {
      if (read.line != null) { // Unless the reader of another has cancelled it.
        read.onResult(MOVED);
      }
    }

    @Override
    public void onReply(BusReply reply) {
      try {
        for (ShardReply.News news : ((ShardReply.Pushed) reply).news()) {
          Read read = reads.get(news.readId());
          if (read == null) {
            news.result().releaseRecords();
          } else {
            read.onResult(news.result());
          }
        }
      } finally {
        afterReaders.execute(() -> send(true));
      }
    }

    @Override
    public long deadlineNanos() {
      return loop.nowNanos() + Long.MAX_VALUE / 2;
    }

    @Override
    public boolean expires() {
      return false;
    }

    @Override
    public void onDeadline() {
      throw new IllegalStateException("standing reads have no deadline");
    }
  }
}
