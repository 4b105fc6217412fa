package io.millrace.log.scrub;

import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.ReadOutcome;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The background check of one shard's logs: reads all durable data that is not hot and verifies its
 * CRCs, whenever the node's {@link ScrubCycle} reaches one of them, at a bounded rate. A damaged
 * log, which its own reads detect and report, is not checked again.
 *
 * <p>At most one piece is being checked at a time: {@link #next} returns it, {@link #checked} or
 * {@link #failed} receives the result.
 *
 * <p>Threading: the shard's thread; a piece's task runs on the read pool.
 */
public final class Scrubber {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private long bytesPerSecond;
  private final int pieceBytes;
  private final Map<PartitionId, PartitionLog> logs = new HashMap<>();
  private final ScrubCycle cycle;
  private @Nullable ScrubPosition out;

  /**
   * @param bytesPerSecond log.scrub.bytes.per.second; 0 for never
   * @param pieceBytes log.read.step.bytes, the most that one task reads beyond a single batch
   */
  public Scrubber(long bytesPerSecond, int pieceBytes, ScrubCycle cycle) {
    this.bytesPerSecond = bytesPerSecond;
    this.pieceBytes = pieceBytes;
    this.cycle = cycle;
  }

  /** Changes the rate; the next piece does not wait for the old one. */
  public void setRate(long newBytesPerSecond, long nowNanos) {
    bytesPerSecond = newBytesPerSecond;
    cycle.pauseUntil(nowNanos);
  }

  /** A piece of a log that is being checked. */
  public record Piece(PartitionId partition, LogTask<ReadOutcome> task) {}

  /** Adds a log to the cycle. */
  public void add(PartitionId partition, PartitionLog log) {
    if (logs.put(partition, log) == null) {
      cycle.add(partition);
    }
  }

  /** Removes a log that is closed or deleted from the cycle. */
  public void remove(PartitionId partition) {
    if (logs.remove(partition) != null) {
      cycle.remove(partition);
    }
  }

  /**
   * The next piece to check; empty while one is being checked, the rate limit is reached, no data
   * is cold, the next cycle is not due, or a log of another shard has the turn.
   *
   * @param nowNanos monotonic
   */
  public Optional<Piece> next(long nowNanos) {
    while (out == null && bytesPerSecond > 0) {
      ScrubPosition due = cycle.due(nowNanos).orElse(null);
      PartitionLog log = due == null ? null : logs.get(due.partition());
      if (due == null || log == null) {
        break;
      }
      ScrubPosition position =
          new ScrubPosition(
              due.partition(),
              Math.max(due.offset(), log.startOffset()),
              Math.min(due.endOffset(), log.durableEndOffset()));
      Optional<LogTask<ReadOutcome>> cold = coldAt(log, position);
      if (cold.isPresent()) {
        return Optional.of(begin(position, cold.get()));
      }
      cycle.pass(due.partition(), nowNanos);
    }
    return Optional.empty();
  }

  private Piece begin(ScrubPosition position, LogTask<ReadOutcome> read) {
    out = position;
    Runnable saving = cycle.saving(position);
    return new Piece(
        position.partition(),
        () -> {
          saving.run();
          return read.run();
        });
  }

  private Optional<LogTask<ReadOutcome>> coldAt(PartitionLog log, ScrubPosition position) {
    long offset = position.offset();
    if (log.damage().isPresent() || offset >= position.endOffset()) {
      return Optional.empty();
    }
    ReadOutcome outcome = log.read(offset, pieceBytes, log.durableEndOffset());
    if (outcome instanceof ReadOutcome.Cold cold) {
      return Optional.of(cold.task());
    }
    if (outcome instanceof ReadOutcome.Batches hot) {
      hot.slice().release();
    }
    return Optional.empty();
  }

  /**
   * Receives the result of the present piece. A damaged log has reported the damage itself, and
   * leaves the cycle.
   *
   * @return the damage, if there is any
   */
  public Optional<String> checked(ReadOutcome outcome, long nowNanos) {
    ScrubPosition piece = endPiece(nowNanos);
    PartitionId partition = piece.partition();
    if (outcome instanceof ReadOutcome.Damaged damaged) {
      remove(partition);
      return Optional.of(damaged.reason());
    }
    if (outcome instanceof ReadOutcome.Batches batches) {
      int sizeBytes = batches.slice().sizeBytes();
      charge(Math.max(pieceBytes, sizeBytes), nowNanos);
      cycle.advance(
          new ScrubPosition(partition, batches.slice().nextOffset(), piece.endOffset()), sizeBytes);
      batches.slice().release();
    } else {
      cycle.pass(partition, nowNanos);
    }
    return Optional.empty();
  }

  /**
   * Receives the exception of the present piece. Its log leaves the cycle, unless the file was just
   * deleted in the meantime.
   *
   * @return the failure, if there is any
   */
  public Optional<String> failed(IOException cause, long nowNanos) {
    PartitionId partition = endPiece(nowNanos).partition();
    if (cause instanceof NoSuchFileException) {
      return Optional.empty();
    }
    cycle.pass(partition, nowNanos);
    remove(partition);
    return Optional.of("reading " + partition + " failed: " + cause.getMessage());
  }

  private ScrubPosition endPiece(long nowNanos) {
    ScrubPosition piece = out;
    if (piece == null) {
      throw new IllegalStateException("no piece is being checked");
    }
    out = null;
    charge(pieceBytes, nowNanos);
    return piece;
  }

  private void charge(int sizeBytes, long nowNanos) {
    double seconds = (double) sizeBytes / Math.max(1, bytesPerSecond);
    cycle.pauseUntil(nowNanos + (long) (seconds * NANOS_PER_SECOND));
  }
}
