package io.millrace.diagnosis;

import io.millrace.diagnosis.JournalEntry.Event;
import io.millrace.diagnosis.JournalEntry.Kind;
import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.model.NodeId;
import io.millrace.model.Removal;
import io.millrace.model.RemovalListener;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The history of a topic's removals, joined from the journals of all nodes. Orders stand beside the
 * removals by their time: no node knows which order has caused a removal.
 */
public final class RemovalHistory {
  /** The words of the order that deletes a topic. */
  public static final String DELETED_TOPIC = "deleted the topic";

  private static final int MAX_SENTENCES = 12;
  private static final int MAX_RANGES = 4;

  /** Equal events are told together unless so far apart; the first pause that fits is taken. */
  private static final long[] PAUSES_MS = {10_000, 3_600_000, 86_400_000, Long.MAX_VALUE};

  private final List<Line> lines = new ArrayList<>();

  private record Line(NodeId node, JournalEntry entry) {
    Event event() {
      return entry.event();
    }

    boolean hasOffsets() {
      return entry.fromOffset() < entry.endOffset();
    }

    boolean isRemoval(Removal reason) {
      return event().kind() == Kind.REMOVED && event().reason().equals(reason.label());
    }

    boolean isTrim() {
      return Stream.of(Removal.Trim.values()).anyMatch(this::isRemoval);
    }
  }

  public RemovalHistory(Map<NodeId, List<JournalEntry>> journals) {
    journals.forEach((node, entries) -> entries.forEach(entry -> lines.add(new Line(node, entry))));
    lines.sort(Comparator.comparingLong(line -> line.entry().lastMs()));
  }

  /** When a topic of this name was last deleted. */
  public OptionalLong deletedMs() {
    return lines.stream()
        .filter(
            line ->
                line.isRemoval(Removal.Folder.TOPIC_DELETED)
                    || line.event().reason().equals(DELETED_TOPIC))
        .mapToLong(line -> line.entry().lastMs())
        .max();
  }

  /** Whether the last removal of some replica has left its records in a segment of the log. */
  public boolean hasHiddenRecords(String topicId) {
    Map<List<Integer>, String> lastFates = new HashMap<>();
    for (Line line : lines) {
      if (line.event().kind() == Kind.REMOVED && line.event().topicId().equals(topicId)) {
        lastFates.put(List.of(line.node().value(), line.entry().partition()), line.event().fate());
      }
    }
    return lastFates.containsValue(JournalEntry.label(RemovalListener.Fate.HIDDEN));
  }

  /**
   * Sentences by their time, oldest first; none if nothing was removed.
   *
   * @param withOrders whether the reader may know who did what
   */
  public List<Evidence> describe(boolean withOrders) {
    if (lines.stream().noneMatch(Line::hasOffsets) && deletedMs().isEmpty()) {
      return List.of();
    }
    List<Line> told = worthTelling(withOrders);
    List<List<Line>> groups = group(told, PAUSES_MS[0]);
    for (int i = 1; i < PAUSES_MS.length && groups.size() > MAX_SENTENCES; i++) {
      groups = group(told, PAUSES_MS[i]);
    }
    Map<String, String> byTime = new LinkedHashMap<>();
    int leftOut = Math.max(0, groups.size() - MAX_SENTENCES);
    if (leftOut > 0) {
      byTime.put(
          "earlier",
          "The deletion log in each node's journal/ directory has " + leftOut + " more.");
    }
    for (List<Line> group : groups.subList(leftOut, groups.size())) {
      byTime.merge(time(lastMs(group)), sentence(group), (one, next) -> one + " " + next);
    }
    return byTime.entrySet().stream()
        .map(each -> new Evidence(each.getKey(), each.getValue()))
        .toList();
  }

  /** Leaves out lines about files only, and those of followers whose leader gives the reason. */
  private List<Line> worthTelling(boolean withOrders) {
    Set<String> explained = new HashSet<>();
    for (Line line : lines) {
      if (line.isTrim() && !line.isRemoval(Removal.Trim.LEADER_START)) {
        explained.add(endOf(line));
      }
    }
    return lines.stream()
        .filter(line -> withOrders || line.event().kind() != Kind.ORDER)
        .filter(line -> line.entry().partition() < 0 || line.hasOffsets())
        .filter(
            line -> !line.isRemoval(Removal.Trim.LEADER_START) || !explained.contains(endOf(line)))
        .toList();
  }

  private static String endOf(Line line) {
    return line.event().topicId() + " " + line.entry().partition() + " " + line.entry().endOffset();
  }

  private static List<List<Line>> group(List<Line> lines, long pauseMs) {
    List<List<Line>> groups = new ArrayList<>();
    Map<Event, List<Line>> open = new HashMap<>();
    for (Line line : lines) {
      if (line.event().kind() == Kind.ORDER && line.entry().partition() < 0) {
        open.clear(); // The removals after a change are not the routine from before it.
      }
      List<Line> group = open.get(line.event());
      if (group == null || line.entry().firstMs() - lastMs(group) > pauseMs) {
        group = new ArrayList<>();
        groups.add(group);
        open.put(line.event(), group);
      }
      group.add(line);
    }
    groups.sort(Comparator.comparingLong(RemovalHistory::lastMs));
    return groups;
  }

  private static long lastMs(List<Line> group) {
    return group.get(group.size() - 1).entry().lastMs();
  }

  private static String sentence(List<Line> group) {
    Event event = group.get(0).event();
    List<String> ids =
        group.stream()
            .map(line -> line.node().value())
            .distinct()
            .sorted()
            .map(String::valueOf)
            .toList();
    String nodes = (ids.size() == 1 ? "node " : "nodes ") + String.join(", ", ids);
    String text =
        switch (event.kind()) {
          case ORDER ->
              event.client()
                  + " "
                  + event.reason()
                  + (group.get(0).hasOffsets() ? " " + ranges(group) : "");
          case REMOVED ->
              "Offsets %s were removed from the log of %s (%s) and %s"
                  .formatted(ranges(group), nodes, event.reason(), fate(event.fate()));
          case EVICTED ->
              "Offsets %s were removed from the trash of %s (%s)"
                  .formatted(ranges(group), nodes, event.reason());
          case GAP -> "The deletion log of %s has a gap: %s".formatted(nodes, event.reason());
        };
    long firstMs = group.stream().mapToLong(line -> line.entry().firstMs()).min().orElseThrow();
    return text
        + (lastMs(group) - firstMs > PAUSES_MS[0] ? ", in steps since " + time(firstMs) : "")
        + ".";
  }

  private static String fate(String label) {
    return switch (label) {
      case "hidden" -> "stayed hidden in their segment";
      case "deleted" -> "were not kept";
      default -> "moved to " + label + "/";
    };
  }

  private static String ranges(List<Line> group) {
    Deque<JournalEntry> ranges = new ArrayDeque<>();
    group.stream()
        .map(Line::entry)
        .sorted(
            Comparator.comparingInt(JournalEntry::partition)
                .thenComparingLong(JournalEntry::fromOffset))
        .forEachOrdered(
            next ->
                ranges.add(
                    !ranges.isEmpty() && ranges.getLast().adjoins(next)
                        ? ranges.removeLast().merge(next)
                        : next));
    return ranges.stream()
            .limit(MAX_RANGES)
            .map(RemovalHistory::range)
            .collect(Collectors.joining(", "))
        + (ranges.size() > MAX_RANGES
            ? " and " + Quantities.count(ranges.size() - MAX_RANGES, "more range")
            : "");
  }

  private static String range(JournalEntry entry) {
    return entry.event().kind() == Kind.ORDER
        ? "before offset %s of partition %s".formatted(entry.endOffset(), entry.partition())
        : "%s to %s of partition %s"
            .formatted(entry.fromOffset(), entry.endOffset() - 1, entry.partition());
  }

  private static String time(long ms) {
    return Instant.ofEpochSecond(ms / 1_000).toString();
  }
}
