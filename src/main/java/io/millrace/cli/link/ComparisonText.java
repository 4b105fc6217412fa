package io.millrace.cli.link;

import io.millrace.cli.common.Escapes;
import io.millrace.model.link.LinkComparison;
import io.millrace.model.link.LinkComparison.Finding;
import io.millrace.model.link.LinkComparison.Kind;
import io.millrace.model.link.LinkComparison.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A comparison of a link's sides as lines for a terminal. */
final class ComparisonText {
  private static final int MAX_NAMED = 50;

  private ComparisonText() {}

  /** The result in a few words, which claim nothing about what was not compared. */
  static String summary(LinkComparison comparison) {
    return "of what the source shows, "
        + Stream.of(Verdict.values())
            .filter(verdict -> verdict == Verdict.SAME || comparison.count(verdict) > 0)
            .map(verdict -> comparison.count(verdict) + " " + words(verdict))
            .collect(Collectors.joining(", "));
  }

  private static String words(Verdict verdict) {
    return switch (verdict) {
      case MISSED -> "with missed records";
      case ACCEPTED -> "different but accepted";
      case SAME -> "the same";
      default -> verdict.text();
    };
  }

  /**
   * The findings and caveats. They may quote the source, which is not trusted with the terminal.
   */
  static List<String> lines(LinkComparison comparison) {
    List<String> lines = new ArrayList<>();
    List<LinkComparison.Count> counts = new ArrayList<>(comparison.counts());
    counts.sort(Comparator.comparing(LinkComparison.Count::verdict));
    for (LinkComparison.Count count : counts) {
      List<Finding> found =
          comparison.findings().stream()
              .filter(each -> each.kind() == count.kind() && each.verdict() == count.verdict())
              .toList();
      if (count.verdict() == Verdict.SAME) {
        lines.add(same(count, found));
        continue;
      }
      int named =
          count.verdict() == Verdict.BEHIND ? Math.min(MAX_NAMED, found.size()) : found.size();
      found
          .subList(0, named)
          .forEach(each -> lines.add(each.verdict().text() + ": " + each.text()));
      if (named < count.count()) {
        lines.add(
            "%s: %s more %ss"
                .formatted(count.verdict().text(), count.count() - named, count.kind().text()));
      }
    }
    if (comparison.totalOffsets() > 0) {
      lines.add(
          "note: the records were compared, over %s offsets".formatted(comparison.totalOffsets()));
    }
    comparison.caveats().forEach(caveat -> lines.add("note: " + caveat));
    return lines.stream().map(Escapes::show).toList();
  }

  private static String same(LinkComparison.Count count, List<Finding> found) {
    String number =
        "same: %s %s%s"
            .formatted(count.count(), count.kind().text(), count.count() == 1 ? "" : "s");
    if (count.kind() == Kind.PARTITION || count.kind() == Kind.SCHEMA) {
      return number;
    }
    return number
        + ": "
        + found.stream()
            .map(Finding::name)
            .sorted()
            .limit(MAX_NAMED)
            .collect(Collectors.joining(", "))
        + (count.count() > MAX_NAMED ? ", and more (--output json)" : "");
  }
}
