package io.millrace.model;

import java.util.List;
import java.util.function.Predicate;

/**
 * The progress of the partitions that move, or that a drain has yet to move.
 *
 * @param count the number of all such partitions
 * @param bytesLeft the sum over those whose size is known
 * @param moves those that the reader may know, at most {@link #MAX_MOVES}: first those that wait,
 *     last those that are queued
 */
public record MoveProgress(int count, long bytesLeft, long bytesPerSecond, List<Move> moves) {
  public static final int MAX_MOVES = 1_000;

  public MoveProgress {
    moves = List.copyOf(moves);
  }

  /**
   * The move of one partition.
   *
   * @param adding the nodes that get a replica
   * @param removing the nodes that lose theirs
   * @param state {@code waiting}, {@code copying}, {@code verifying} or {@code queued}
   * @param bytesLeft an estimate of what is to be copied or verified; -1 if a node did not tell
   * @param waitsFor a phrase such as "node 4, which is down"
   */
  public record Move(
      String topic,
      int partition,
      List<Integer> adding,
      List<Integer> removing,
      String state,
      long bytesLeft,
      long bytesPerSecond,
      String waitsFor) {
    public Move {
      adding = List.copyOf(adding);
      removing = List.copyOf(removing);
    }
  }

  /** Sums up all these moves, and lists the first of those whose topic is visible. */
  public static MoveProgress of(List<Move> all, Predicate<String> isVisible) {
    return new MoveProgress(
        all.size(),
        all.stream().mapToLong(move -> Math.max(0, move.bytesLeft())).sum(),
        all.stream().mapToLong(Move::bytesPerSecond).sum(),
        all.stream().filter(move -> isVisible.test(move.topic())).limit(MAX_MOVES).toList());
  }
}
