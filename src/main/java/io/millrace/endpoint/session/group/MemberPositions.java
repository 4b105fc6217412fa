package io.millrace.endpoint.session.group;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The delivered and acknowledged positions of one group member's stream. The client's first credit
 * in records is its window; each record of credit after it acknowledges one record, in the order of
 * delivery. Credit beyond that enlarges the window.
 *
 * <p>Invariants: an acknowledged position was delivered, or the stream began there; records that
 * are acknowledged are never more than those delivered.
 *
 * <p>Bounded: of more than {@link #MAX_ENTRIES} deliveries that wait, the youngest are acknowledged
 * together.
 *
 * <p>Threading: its session's.
 */
final class MemberPositions {
  static final int MAX_ENTRIES = 1_024;

  private static final int ENTRY_BYTES = 230;

  /**
   * The state of one partition; replaced when the position moves, so that deliveries in progress no
   * longer affect it.
   */
  private static final class PartitionState {
    private final TopicPartition name;
    private long delivered;
    private long acknowledged;
    private long committed;
    private int leaderEpoch;
    private int deliveredEpoch;

    PartitionState(TopicPartition name, long offset, long committed, int leaderEpoch) {
      this.name = name;
      this.delivered = offset;
      this.acknowledged = offset;
      this.committed = committed;
      this.leaderEpoch = leaderEpoch;
      this.deliveredEpoch = leaderEpoch;
    }

    /** A leader epoch in which the log reached this offset; -1 if none is known. */
    int epochOf(long offset) {
      return offset <= delivered ? deliveredEpoch : -1;
    }
  }

  private record Reached(long offset, int leaderEpoch) {}

  /** Records that are acknowledged together. */
  private static final class Entry {
    private final Map<PartitionState, Reached> reached = new LinkedHashMap<>();
    private long records;
  }

  private final boolean byCredit;
  private final Map<PartitionId, PartitionState> partitions = new HashMap<>();
  private final ArrayDeque<Entry> waiting = new ArrayDeque<>();
  private long acknowledged;
  private boolean hasWindow;
  private boolean deliveredSinceSign;

  /**
   * Creates the positions of a stream.
   *
   * @param byCredit whether credit acknowledges; else only commits do, and nothing is kept
   */
  MemberPositions(boolean byCredit) {
    this.byCredit = byCredit;
  }

  /**
   * Starts reading a partition from this position, at first or after a seek.
   *
   * @param committed what the group has committed, -1 if nothing or unknown
   */
  void begin(
      PartitionId partition, TopicPartition name, long offset, long committed, int leaderEpoch) {
    partitions.put(partition, new PartitionState(name, offset, committed, leaderEpoch));
  }

  /** The position moved, by a seek or because the stream was reset. */
  void moved(PartitionId partition, long offset, int leaderEpoch) {
    PartitionState state = partitions.get(partition);
    if (state != null) {
      begin(partition, state.name, offset, state.committed, leaderEpoch);
    }
  }

  /** Removes a partition, of which nothing can be committed any more. */
  void end(PartitionId partition) {
    partitions.remove(partition);
  }

  /**
   * Called when records were written to the client.
   *
   * @param nextOffset the offset after them
   * @param records as they are counted against the credit
   */
  void delivered(PartitionId partition, long nextOffset, int leaderEpoch, long records) {
    PartitionState state = partitions.get(partition);
    deliveredSinceSign |= records > 0;
    if (state != null) {
      state.delivered = nextOffset;
      state.deliveredEpoch = leaderEpoch;
    }
    if (!byCredit) {
      return;
    }
    Entry last = waiting.peekLast();
    if (last == null || waiting.size() < MAX_ENTRIES) {
      last = new Entry();
      waiting.add(last);
    }
    last.records += records;
    if (state != null) {
      last.reached.put(state, new Reached(nextOffset, leaderEpoch));
    }
    settle();
  }

  /** Called when the client grants credit for more records. */
  void credited(long records) {
    deliveredSinceSign = false;
    if (!byCredit || records == 0) {
      return;
    }
    if (hasWindow) {
      acknowledged = Math.min(Long.MAX_VALUE - records, acknowledged) + records;
      settle();
    }
    hasWindow = true;
  }

  private void settle() {
    Entry first = waiting.peek();
    while (first != null && first.records <= acknowledged) {
      waiting.remove();
      acknowledged -= first.records;
      first.reached.forEach(
          (state, reached) -> {
            if (reached.offset() > state.acknowledged) {
              state.acknowledged = reached.offset();
              state.leaderEpoch = reached.leaderEpoch();
            }
          });
      first = waiting.peek();
    }
    if (first == null) {
      acknowledged = 0;
    }
  }

  /**
   * Called when the client wants this position to be committed: from now on no other commit of the
   * stream is about an older one.
   */
  void wanted(PartitionId partition, long offset) {
    PartitionState state = partitions.get(partition);
    if (state != null) {
      state.acknowledged = offset;
      state.leaderEpoch = state.epochOf(offset);
    }
  }

  /** Called when the group's coordinator has committed this position. */
  void committed(PartitionId partition, long offset, boolean byClient) {
    PartitionState state = partitions.get(partition);
    if (state != null) {
      state.committed = offset;
      if (byClient) {
        deliveredSinceSign = false;
      }
    }
  }

  /** Whether the client has received records that it has not acknowledged. */
  boolean areExpected() {
    return byCredit ? !waiting.isEmpty() : deliveredSinceSign;
  }

  /** The acknowledged positions that are not committed yet, of the partitions that match. */
  List<OffsetCommit> uncommitted(Predicate<PartitionId> of) {
    List<OffsetCommit> commits = new ArrayList<>();
    partitions.forEach(
        (partition, state) -> {
          if (of.test(partition) && state.acknowledged != state.committed) {
            commits.add(new OffsetCommit(state.name, state.acknowledged, state.leaderEpoch, ""));
          }
        });
    return commits;
  }

  /** The positions after everything that was delivered. */
  List<OffsetCommit> delivered() {
    return partitions.values().stream()
        .map(state -> new OffsetCommit(state.name, state.delivered, state.deliveredEpoch, ""))
        .toList();
  }

  /**
   * Adds the leader epoch that a client left out, by which the next reader notices a truncation.
   */
  OffsetCommit withEpoch(OffsetCommit commit) {
    PartitionId id = commit.leaderEpoch() < 0 ? find(commit.partition()) : null;
    PartitionState state = id == null ? null : partitions.get(id);
    return state == null
        ? commit
        : new OffsetCommit(
            state.name, commit.offset(), state.epochOf(commit.offset()), commit.metadata());
  }

  /** The id of the partition with this name; null if the stream does not read it. */
  @Nullable PartitionId find(TopicPartition name) {
    for (Map.Entry<PartitionId, PartitionState> entry : partitions.entrySet()) {
      if (entry.getValue().name.equals(name)) {
        return entry.getKey();
      }
    }
    return null;
  }

  /** An estimate of the heap of the deliveries that are not acknowledged. */
  int waitingHeapBytes() {
    return waiting.size() * ENTRY_BYTES;
  }
}
