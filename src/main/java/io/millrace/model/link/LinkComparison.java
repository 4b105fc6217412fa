package io.millrace.model.link;

import io.millrace.model.collection.JsonMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A comparison of all that a link's source shows with this cluster.
 *
 * @param isDone false while it runs, and has no findings yet
 * @param comparedOffsets the number of offsets whose records are compared so far
 * @param totalOffsets the number of offsets whose records are to be compared
 * @param counts of all findings, also of those beyond the limit
 * @param findings the gravest {@link #MAX_FINDINGS}
 * @param caveats sentences about what was not compared, or may be hidden
 */
public record LinkComparison(
    String id,
    boolean isDone,
    long comparedOffsets,
    long totalOffsets,
    List<Count> counts,
    List<Finding> findings,
    List<String> caveats) {
  public static final int MAX_FINDINGS = 10_000;

  /** The kinds of things that are compared. */
  public enum Kind {
    TOPIC,
    PARTITION,
    GROUP,
    QUEUE,
    SCHEMA;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The results of comparing one thing, the gravest first. */
  public enum Verdict {
    /** It holds a promotion up until somebody mends or accepts it. */
    DIFFERENT,
    /** The link is still to copy it; a promotion waits for that. */
    BEHIND,
    /** The source deleted records before they were copied, so neither side has them. */
    MISSED,
    ACCEPTED,
    LEFT_OUT,
    SAME;

    public boolean holdsPromotion() {
      return this == DIFFERENT || this == BEHIND;
    }

    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /**
   * The result for one thing.
   *
   * @param name as at the source
   * @param acceptAs the name by which it can be accepted; empty if it cannot or need not be
   */
  public record Finding(Kind kind, String name, Verdict verdict, String detail, String acceptAs) {
    /** The finding as a sentence, with its override. */
    public String text() {
      return "%s %s: %s%s"
          .formatted(
              kind.text(), name, detail, acceptAs.isEmpty() ? "" : " (--accept " + acceptAs + ")");
    }
  }

  /** The number of findings of one kind with one verdict. */
  public record Count(Kind kind, Verdict verdict, int count) {}

  /** A comparison that is done. */
  public static LinkComparison of(
      String id, long offsets, List<Finding> all, List<String> caveats) {
    List<Count> counts = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      for (Verdict verdict : Verdict.values()) {
        long count =
            all.stream().filter(each -> each.kind() == kind && each.verdict() == verdict).count();
        if (count > 0) {
          counts.add(new Count(kind, verdict, (int) count));
        }
      }
    }
    List<Finding> gravest =
        all.stream()
            .sorted(Comparator.comparing(Finding::verdict).thenComparing(Finding::kind))
            .limit(MAX_FINDINGS)
            .toList();
    return new LinkComparison(id, true, offsets, offsets, counts, gravest, caveats);
  }

  public int count(Verdict verdict) {
    return counts.stream().filter(each -> each.verdict() == verdict).mapToInt(Count::count).sum();
  }

  /** The comparison as members of a JSON object, as HTTP and the command line show it. */
  public Map<String, Object> toJson() {
    return JsonMap.of(
        "id",
        id,
        "done",
        isDone,
        "comparedOffsets",
        comparedOffsets,
        "totalOffsets",
        totalOffsets,
        "counts",
        counts.stream().map(LinkComparison::json).toList(),
        "findings",
        findings.stream().map(LinkComparison::json).toList(),
        "caveats",
        caveats);
  }

  private static Map<String, Object> json(Count of) {
    return JsonMap.of(
        "kind", of.kind().text(), "verdict", of.verdict().text(), "count", of.count());
  }

  private static Map<String, Object> json(Finding of) {
    return JsonMap.of(
        "kind",
        of.kind().text(),
        "name",
        of.name(),
        "verdict",
        of.verdict().text(),
        "detail",
        of.detail(),
        "acceptAs",
        of.acceptAs());
  }
}
