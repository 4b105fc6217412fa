package io.millrace.link;

import io.millrace.model.link.LinkComparison.Finding;
import io.millrace.model.link.LinkComparison.Kind;
import io.millrace.model.link.LinkComparison.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The findings of one comparison of a link's sides, as they are collected. */
public final class Findings {
  private final Set<String> accepted;
  private final List<Finding> all = new ArrayList<>();

  /**
   * @param accepted names of differences, such as {@code group:billing}
   */
  public Findings(List<String> accepted) {
    this.accepted = Set.copyOf(accepted);
  }

  /** Adds a finding that cannot be accepted, or need not be. */
  public void add(Kind kind, String name, Verdict verdict, String detail) {
    all.add(new Finding(kind, name, verdict, detail, ""));
  }

  /** Adds a difference that can be accepted by its name. */
  void addDifference(Kind kind, String name, String detail) {
    addOfTopic("", kind, name, Verdict.DIFFERENT, detail);
  }

  /** Adds a finding that can be accepted by its name, or by that of its topic. */
  void addOfTopic(String topic, Kind kind, String name, Verdict verdict, String detail) {
    String acceptAs = kind.text() + ":" + name;
    if (accepted.contains(acceptAs) || accepted.contains("topic:" + topic)) {
      add(kind, name, Verdict.ACCEPTED, detail);
    } else {
      all.add(new Finding(kind, name, verdict, detail, acceptAs));
    }
  }

  public List<Finding> all() {
    return List.copyOf(all);
  }
}
