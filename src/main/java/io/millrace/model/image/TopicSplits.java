package io.millrace.model.image;

import io.millrace.model.ChildPartition;
import io.millrace.model.OffsetResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;

/**
 * The splits of a topic, oldest first. A split doubles the partitions: a key stays in its
 * <i>parent</i> {@code p}, or moves to the <i>child</i> {@code p + parents}. All earlier records of
 * a moved key lie before the parent's <i>boundary</i>.
 *
 * <p>A key's records are those in its ancestors before their boundaries, followed by those in its
 * own partition.
 *
 * <p>Invariants: each split has at least twice the parents of the one before; only the last can be
 * unfinished.
 */
public record TopicSplits(List<Split> all) {
  public static final TopicSplits NONE = new TopicSplits(List.of());

  /** The partition count of a batch whose writer takes no part in splits. */
  public static final int NO_COUNT = 0;

  /**
   * One split.
   *
   * @param parents the partition count before it
   * @param boundaries one for each parent; empty while it is unfinished, and the children do not
   *     exist
   * @param finishedVersion the first image version that could have the children; 0 if unknown
   */
  public record Split(int parents, List<Boundary> boundaries, long finishedVersion) {
    public Split {
      boundaries = List.copyOf(boundaries);
    }

    /** The boundaries in a copy of the topic, whose partitions may end before them. */
    public List<Boundary> boundariesWithin(IntToLongFunction endOffset) {
      return boundaries.stream()
          .map(
              each ->
                  new Boundary(
                      each.partition(),
                      Math.min(each.offset(), endOffset.applyAsLong(each.partition())),
                      each.leaderEpoch()))
          .toList();
    }

    public boolean isFinished() {
      return !boundaries.isEmpty();
    }
  }

  /** The committed end of a parent at a split, and the epoch of the leader that reported it. */
  public record Boundary(int partition, long offset, int leaderEpoch) {
    /** True if an open transaction hides records before it from a reader with this end. */
    public boolean isHiddenAt(OffsetResult end) {
      return end.offset() < Math.min(offset, end.highWatermark());
    }
  }

  public TopicSplits {
    all = List.copyOf(all);
  }

  /** A copy with a further split, or with the result of the unfinished one. */
  public TopicSplits with(Split next) {
    List<Split> splits = new ArrayList<>(all.subList(0, all.size() - (isInProgress() ? 1 : 0)));
    splits.add(next);
    return new TopicSplits(splits);
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  /** True from the start of a split until its children exist. */
  public boolean isInProgress() {
    return !all.isEmpty() && !all.get(all.size() - 1).isFinished();
  }

  /** The first split that has outdated a partition count, or is about to. */
  public Optional<Split> outdating(int partitionCount) {
    for (Split split : all) {
      if (partitionCount != NO_COUNT && partitionCount <= split.parents()) {
        return Optional.of(split);
      }
    }
    return Optional.empty();
  }

  /** True if a finished split has outdated a partition count. */
  public boolean isStale(int partitionCount) {
    return outdating(partitionCount).filter(Split::isFinished).isPresent();
  }

  /** The partitions that finished splits have created, in order. */
  public List<ChildPartition> children() {
    List<ChildPartition> children = new ArrayList<>();
    for (Split split : all) {
      for (Boundary each : split.boundaries()) {
        children.add(
            new ChildPartition(
                each.partition() + split.parents(), each.partition(), each.offset()));
      }
    }
    return children;
  }

  /** The split that has created a partition. */
  public Optional<Split> originOf(int partition) {
    for (Split split : all) {
      if (split.isFinished() && partition / split.parents() == 1) {
        return Optional.of(split);
      }
    }
    return Optional.empty();
  }

  /** The split before whose boundary a record lies; empty if it came after the last one. */
  public Optional<Split> following(int partition, long offset) {
    return all.stream()
        .filter(split -> partition < split.boundaries().size())
        .filter(split -> offset < split.boundaries().get(partition).offset())
        .findFirst();
  }

  /**
   * True if a split has moved a key into this child. A later one may have moved it on.
   *
   * @param placement the key's partition for each partition count
   */
  public boolean hasMovedTo(int child, IntUnaryOperator placement) {
    return originOf(child)
        .filter(by -> placement.applyAsInt(2 * by.parents()) == child)
        .isPresent();
  }

  /**
   * The boundaries that a reader passes before it reads a partition: its parent's, and then those
   * of that parent.
   */
  public List<Boundary> ancestorsOf(int partition) {
    Split origin = originOf(partition).orElse(null);
    if (origin == null) {
      return new ArrayList<>();
    }
    Boundary parent = origin.boundaries().get(partition - origin.parents());
    List<Boundary> ancestors = new ArrayList<>(List.of(parent));
    ancestors.addAll(ancestorsOf(parent.partition()));
    return ancestors;
  }

  /** The finished splits, as {@code offset:epoch,offset:epoch;...}. */
  public String toText() {
    return all.stream()
        .filter(Split::isFinished)
        .map(
            split ->
                split.boundaries().stream()
                    .map(each -> each.offset() + ":" + each.leaderEpoch())
                    .collect(Collectors.joining(",")))
        .collect(Collectors.joining(";"));
  }

  /**
   * @throws IllegalArgumentException if the text is not of {@link #toText}
   */
  public static TopicSplits parse(String text) {
    List<Split> splits = new ArrayList<>();
    for (String split : text.isEmpty() ? new String[0] : text.split(";", -1)) {
      List<Boundary> boundaries = new ArrayList<>();
      for (String boundary : split.split(",", -1)) {
        int colon = boundary.indexOf(':');
        boundaries.add(
            new Boundary(
                boundaries.size(),
                Long.parseLong(boundary.substring(0, Math.max(0, colon))),
                Integer.parseInt(boundary.substring(colon + 1))));
      }
      splits.add(new Split(boundaries.size(), boundaries, 0));
    }
    return new TopicSplits(splits);
  }
}
