package io.millrace.log.scrub;

import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.ReadOutcome;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The background check of one shard's logs: reads all durable data that is not hot and verifies its
 * CRCs, one log after the other in an endless cycle, at a bounded rate. A damaged log, which its
 * own reads detect and report, is not checked again.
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
  private final ArrayDeque<PartitionId> turns = new ArrayDeque<>();
  private long nextOffset;

  /** The end of the present log when its turn began, so that a growing log does not keep it. */
  private long turnEndOffset;

  private int passedLogs;
  private long notBeforeNanos;
  private @Nullable Piece out;

  /**
   * @param bytesPerSecond log.scrub.bytes.per.second; 0 for never
   * @param pieceBytes log.read.step.bytes, the most that one task reads beyond a single batch
   * @param nowNanos monotonic
   */
  public Scrubber(long bytesPerSecond, int pieceBytes, long nowNanos) {
    this.bytesPerSecond = bytesPerSecond;
    this.pieceBytes = pieceBytes;
    this.notBeforeNanos = nowNanos;
  }

  /** Changes the rate; the next piece does not wait for the old one. */
  public void setRate(long newBytesPerSecond, long nowNanos) {
    bytesPerSecond = newBytesPerSecond;
    notBeforeNanos = nowNanos;
  }

  /** A piece of a log that is being checked. */
  public record Piece(PartitionId partition, LogTask<ReadOutcome> task) {}

  /** Adds a log to the cycle. */
  public void add(PartitionId partition, PartitionLog log) {
    if (logs.put(partition, log) == null) {
      turns.addLast(partition);
    }
  }

  /** Removes a log that is closed or deleted from the cycle. */
  public void remove(PartitionId partition) {
    if (logs.remove(partition) != null) {
      if (partition.equals(turns.peekFirst())) {
        nextOffset = 0;
      }
      turns.remove(partition);
    }
  }

  /**
   * The next piece to check; empty while one is being checked, the rate limit is reached, or no
   * data is cold. Visits each log at most once.
   *
   * @param nowNanos monotonic
   */
  public Optional<Piece> next(long nowNanos) {
    if (out != null || logs.isEmpty() || bytesPerSecond == 0 || nowNanos - notBeforeNanos < 0) {
      return Optional.empty();
    }
    // One more visit than there are logs: the first one may have reached its end, and begins again.
    for (int looked = 0; looked <= logs.size(); looked++) {
      PartitionId partition = turns.getFirst();
      PartitionLog log = logs.get(partition);
      if (log != null && nextOffset == 0) {
        turnEndOffset = log.durableEndOffset();
      }
      Optional<LogTask<ReadOutcome>> cold =
          log == null ? Optional.empty() : coldAt(log, Math.max(nextOffset, log.startOffset()));
      if (cold.isPresent()) {
        out = new Piece(partition, cold.get());
        return Optional.of(out);
      }
      moveOn();
    }
    return Optional.empty();
  }

  private Optional<LogTask<ReadOutcome>> coldAt(PartitionLog log, long offset) {
    if (log.damage().isPresent() || offset >= Math.min(turnEndOffset, log.durableEndOffset())) {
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
    PartitionId partition = endPiece();
    if (outcome instanceof ReadOutcome.Damaged damaged) {
      remove(partition);
      return Optional.of(damaged.reason());
    }
    boolean stillItsTurn = partition.equals(turns.peekFirst());
    if (outcome instanceof ReadOutcome.Batches batches) {
      charge(batches.slice().sizeBytes(), nowNanos);
      if (stillItsTurn) {
        nextOffset = batches.slice().nextOffset();
      }
      batches.slice().release();
    } else if (stillItsTurn) {
      moveOn();
    }
    return Optional.empty();
  }

  /**
   * Receives the exception of the present piece. Its log leaves the cycle, unless the file was just
   * deleted in the meantime.
   *
   * @return the failure, if there is any
   */
  public Optional<String> failed(IOException cause) {
    PartitionId partition = endPiece();
    if (cause instanceof NoSuchFileException) {
      return Optional.empty();
    }
    remove(partition);
    return Optional.of("reading " + partition + " failed: " + cause.getMessage());
  }

  private PartitionId endPiece() {
    Piece piece = out;
    if (piece == null) {
      throw new IllegalStateException("no piece is being checked");
    }
    out = null;
    return piece.partition();
  }

  private void charge(int sizeBytes, long nowNanos) {
    double seconds = (double) sizeBytes / Math.max(1, bytesPerSecond);
    notBeforeNanos = nowNanos + (long) (seconds * NANOS_PER_SECOND);
  }

  /** The monotonic time until which the last piece has used up the rate. */
  public long notBeforeNanos() {
    return notBeforeNanos;
  }

  /** Whether it has gone through all its logs since this last returned true. */
  public boolean endsCycle() {
    boolean isOver = passedLogs >= logs.size();
    if (isOver) {
      passedLogs = 0;
    }
    return isOver;
  }

  private void moveOn() {
    passedLogs++;
    nextOffset = 0;
    turns.addLast(turns.removeFirst());
  }
}
