package io.millrace.link;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkComparison.Kind;
import io.millrace.model.link.LinkComparison.Verdict;
import io.millrace.model.link.MirrorImage;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A partition of a link's source, and its mirror. The offsets here are read first, so that copying
 * in between cannot put the mirror ahead.
 *
 * @param name as at the source
 */
public record PartitionPair(
    TopicPartition name,
    TopicImage mirror,
    long sourceStart,
    long sourceEnd,
    long start,
    long end) {
  public PartitionId id() {
    return mirror.partitionId(name.partition());
  }

  /** The first offset that both sides can have. */
  public long commonStart() {
    return Math.max(start, sourceStart);
  }

  /** The end of the offsets that both sides have; never before {@link #commonStart}. */
  public long commonEnd() {
    return Math.max(commonStart(), Math.min(end, sourceEnd));
  }

  /**
   * Adds the partition's finding.
   *
   * @param recordDifference a sentence about records that differ; empty if none is known
   */
  public void compare(String recordDifference, Findings into) {
    MirrorImage origin = mirror.mirror().orElseThrow();
    String ends = "it ends at offset %s at the source, and at %s here".formatted(sourceEnd, end);
    String deleted =
        "the source has offsets %s to %s, which are deleted here".formatted(sourceStart, start - 1);
    String topic = name.topic().value();
    String gaps = gaps(origin);
    if (origin.state().isEnded()) {
      compareEnded(origin.ending().orElseThrow().ends(), into);
    } else if (end > sourceEnd) {
      into.add(
          Kind.PARTITION,
          name.toString(),
          Verdict.DIFFERENT,
          ends + "; " + TopicComparison.wayOut(mirror));
    } else if (!recordDifference.isEmpty()) {
      into.addOfTopic(topic, Kind.PARTITION, name.toString(), Verdict.DIFFERENT, recordDifference);
    } else if (start > sourceStart && !origin.hasOwnRetention()) {
      into.addOfTopic(topic, Kind.PARTITION, name.toString(), Verdict.DIFFERENT, deleted);
    } else if (!gaps.isEmpty()) {
      into.addOfTopic(
          topic,
          Kind.PARTITION,
          name.toString(),
          Verdict.MISSED,
          "the source had deleted offsets %s before they were copied%s"
              .formatted(gaps, end < sourceEnd ? "; " + ends : ""));
    } else if (end < sourceEnd) {
      into.add(Kind.PARTITION, name.toString(), Verdict.BEHIND, ends);
    } else if (start > sourceStart) {
      into.add(
          Kind.PARTITION,
          name.toString(),
          Verdict.LEFT_OUT,
          deleted + " by the link's own retention");
    } else {
      into.add(Kind.PARTITION, name.toString(), Verdict.SAME, "");
    }
  }

  /** Whether the source had deleted offsets before the first record was copied. */
  public boolean lacksFirstOffsets() {
    return mirror.mirror().orElseThrow().gaps().stream()
        .anyMatch(gap -> gap.partition() == name.partition() && gap.fromOffset() == 0);
  }

  /** Offsets that the source had deleted before the first record was copied are no gap. */
  private String gaps(MirrorImage origin) {
    return origin.gaps().stream()
        .filter(gap -> gap.partition() == name.partition() && gap.fromOffset() > 0)
        .map(gap -> gap.fromOffset() + " to " + (gap.endOffset() - 1))
        .collect(Collectors.joining(", "));
  }

  private void compareEnded(List<MirrorImage.PartitionEnd> ends, Findings into) {
    long copied = name.partition() < ends.size() ? ends.get(name.partition()).endOffset() : 0;
    if (sourceEnd > copied) {
      into.addOfTopic(
          name.topic().value(),
          Kind.PARTITION,
          name.toString(),
          Verdict.DIFFERENT,
          "the source got offsets %s to %s after the promotion; send those records again here"
              .formatted(copied, sourceEnd - 1));
    }
  }
}
