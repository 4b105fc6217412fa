package io.millrace.link;

import io.millrace.model.TopicPartition;
import io.millrace.model.link.LinkComparison.Kind;
import io.millrace.model.link.LinkComparison.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group or a queue on both sides of a link. Partitions are named as at the source.
 *
 * @param atSource the committed offsets of a group, or the first unfinished ones of a queue
 * @param hasReadHere whether an offset that is ahead is its own progress, which the link leaves
 *     alone
 * @param otherSettings the names of the settings that differ
 * @param note why the link did not copy it; empty if that is not known
 */
public record ReaderPair(
    Kind kind,
    String name,
    Map<TopicPartition, Long> atSource,
    Map<TopicPartition, Long> here,
    boolean hasReadHere,
    Set<String> otherSettings,
    String note) {
  private static final int MAX_NAMED = 3;

  /** Adds the finding for the offsets in these partitions. */
  public void compare(Map<TopicPartition, PartitionPair> partitions, Findings into) {
    List<String> skipping = new ArrayList<>();
    List<String> behind = new ArrayList<>();
    List<PartitionPair> used =
        Stream.concat(atSource.keySet().stream(), here.keySet().stream())
            .distinct()
            .map(partitions::get)
            .filter(Objects::nonNull)
            .toList();
    for (PartitionPair pair : used) {
      Long theirs = atSource.get(pair.name());
      Long ours = here.get(pair.name());
      long wanted = next(pair, theirs);
      // Also behind the source's end, where it would skip the first records that are written here.
      boolean isAhead = ours != null && ours > Math.max(wanted, theirs == null ? 0 : theirs);
      if (theirs != null && wanted < pair.start()) {
        skipping.add(
            "%s is at %s at the source, but the mirror starts at %s"
                .formatted(pair.name(), theirs, pair.start()));
      } else if (isAhead && (theirs == null || hasReadHere)) {
        skipping.add(both(pair, theirs, ours));
      } else if (ours == null || isAhead || next(pair, ours) != wanted) {
        behind.add(both(pair, theirs, ours));
      }
    }
    otherSettings.forEach(setting -> behind.add("it differs in " + setting));
    if (!skipping.isEmpty()) {
      into.addDifference(kind, name, "it would skip records: " + some(skipping));
    }
    // Apart from the difference, so that accepting that does not cut the copying short.
    if (!behind.isEmpty()) {
      into.add(kind, name, Verdict.BEHIND, some(behind) + (note.isEmpty() ? "" : "; " + note));
    } else if (used.isEmpty()) {
      into.add(kind, name, Verdict.LEFT_OUT, "it has no offset in the compared topics");
    } else if (skipping.isEmpty()) {
      into.add(kind, name, Verdict.SAME, "");
    }
  }

  /** The first offset of the source's log that a reader has still to get. */
  private static long next(PartitionPair pair, @Nullable Long offset) {
    return Math.min(pair.sourceEnd(), Math.max(pair.sourceStart(), offset == null ? 0 : offset));
  }

  private static String both(PartitionPair pair, @Nullable Long theirs, @Nullable Long ours) {
    return "%s is at %s at the source, and at %s here"
        .formatted(
            pair.name(),
            Objects.toString(theirs, "no offset"),
            Objects.toString(ours, "no offset"));
  }

  private static String some(List<String> sentences) {
    return sentences.stream().sorted().limit(MAX_NAMED).collect(Collectors.joining("; "))
        + (sentences.size() > MAX_NAMED
            ? "; and %s more".formatted(sentences.size() - MAX_NAMED)
            : "");
  }
}
