package io.millrace.verticle.restore;

import io.millrace.model.NodeId;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.restore.KeptLog;
import io.millrace.model.restore.OffsetSpan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The choice of the node, and of its range without a gap, from which a partition is restored.
 * Replicas are never merged, since their histories may differ.
 */
final class PartitionChoice {
  /** A range that a node has. */
  record Offer(NodeId node, int lastEpoch, OffsetSpan span) {}

  private final int partition;
  private final long logStartOffset;
  private final long highWatermark;
  private final boolean hasDeletedRecords;
  private final OffsetSpan known;
  private final Comparator<Offer> rank;
  private List<Offer> offers = new ArrayList<>();

  /**
   * @param logs of one partition; not empty
   * @param existing the partition, unless its topic is deleted
   * @param withDeleted whether records below the log start offset are wanted
   */
  PartitionChoice(
      Map<NodeId, KeptLog> logs, Optional<PartitionImage> existing, boolean withDeleted) {
    Collection<KeptLog> all = logs.values();
    List<OffsetSpan> spans = all.stream().flatMap(log -> log.spans().stream()).toList();
    this.partition = all.iterator().next().partition();
    this.logStartOffset = all.stream().mapToLong(KeptLog::logStartOffset).max().orElseThrow();
    this.highWatermark = all.stream().mapToLong(KeptLog::highWatermark).max().orElseThrow();
    long purged = all.stream().mapToLong(KeptLog::purgedOffset).max().orElseThrow();
    this.hasDeletedRecords =
        spans.stream().anyMatch(span -> span.countBelow(logStartOffset) > span.countBelow(purged));
    long first = spans.stream().mapToLong(OffsetSpan::start).reduce(logStartOffset, Math::min);
    long from = withDeleted ? Math.max(first, purged) : logStartOffset;
    long end = spans.stream().mapToLong(OffsetSpan::end).reduce(highWatermark, Math::max);
    this.known = new OffsetSpan(from, Math.max(from, end));
    logs.forEach(
        (node, log) ->
            log.spans().stream()
                .filter(span -> span.end() > from || span.end() == end)
                .map(
                    span ->
                        new OffsetSpan(Math.max(from, span.start()), Math.max(from, span.end())))
                .forEach(span -> offers.add(new Offer(node, log.lastEpoch(), span))));
    List<NodeId> nodes =
        logs.keySet().stream().sorted(Comparator.comparingInt(NodeId::value)).toList();
    boolean isCompacted = all.stream().anyMatch(KeptLog::isCompacted);
    this.rank =
        existing
            .map(this::forExisting)
            .orElseGet(() -> forDeleted(isCompacted))
            .thenComparingLong(offer -> offer.span().countBelow(Long.MAX_VALUE))
            // Equal nodes take turns, so that they share the work.
            .thenComparingInt(offer -> (nodes.indexOf(offer.node()) + partition) % nodes.size());
  }

  /** The deleted records count first: they were committed, and the topic still has the others. */
  private Comparator<Offer> forExisting(PartitionImage existing) {
    return Comparator.<Offer>comparingLong(offer -> offer.span().countBelow(logStartOffset))
        .thenComparingInt(Offer::lastEpoch)
        .thenComparingLong(offer -> Math.min(offer.span().end(), highWatermark))
        .thenComparing(offer -> existing.isLedBy(offer.node()));
  }

  /** A compacted log needs its end, where the tombstones for its earlier records are. */
  private static Comparator<Offer> forDeleted(boolean isCompacted) {
    return Comparator.comparingInt(Offer::lastEpoch)
        .thenComparingLong(offer -> isCompacted ? offer.span().end() : 0);
  }

  int partition() {
    return partition;
  }

  /** Whether a node has records below the log start offset that were not purged. */
  boolean hasDeletedRecords() {
    return hasDeletedRecords;
  }

  Optional<Offer> best() {
    return offers.stream().max(rank);
  }

  /** The other nodes that have records behind an offer. */
  List<NodeId> othersBeyond(Offer offer) {
    return offers.stream()
        .filter(other -> !other.node().equals(offer.node()))
        .filter(other -> other.span().end() > offer.span().end())
        .map(Offer::node)
        .distinct()
        .toList();
  }

  /** Takes offsets out of the offers of a node. */
  void onDamage(NodeId node, OffsetSpan damaged) {
    List<Offer> left = new ArrayList<>();
    for (Offer offer : offers) {
      if (offer.node().equals(node)) {
        offer
            .span()
            .without(damaged)
            .forEach(span -> left.add(new Offer(node, offer.lastEpoch(), span)));
      } else {
        left.add(offer);
      }
    }
    offers = left;
  }

  /** The wanted offsets that some node knows of, and that a restore of this range lacks. */
  List<OffsetSpan> missing(OffsetSpan restored) {
    return known.without(restored);
  }

  /** The offsets of a range that no checkpoint shows to be committed. */
  List<OffsetSpan> unconfirmed(OffsetSpan restored) {
    return restored.without(new OffsetSpan(0, Math.max(logStartOffset, highWatermark)));
  }
}
