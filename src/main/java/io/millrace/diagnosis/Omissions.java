package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import java.util.List;

/**
 * The parts that an examination has left out, as problems of their own, so that no answer passes
 * for complete when it is not. They name no resource, and so every client sees them.
 */
public final class Omissions {
  private Omissions() {}

  /**
   * Groups or transactions that a node did not get to.
   *
   * @param about the subject that was asked for; empty for everything
   * @param what such as {@code some of its groups}
   * @param cause one sentence
   */
  public static Problem notExamined(NodeId node, String about, String what, String cause) {
    return new Problem(
        Kind.NOT_EXAMINED,
        subjects(node, about),
        Problem.SINCE_SEEN,
        "Node %s did not examine %s.".formatted(node, what),
        cause,
        List.of(),
        "Try again, or examine a single group with 'millrace why group G'.",
        "",
        List.of());
  }

  /** A node of which nothing is known: it did not answer, or could not look at itself. */
  public static Problem unknownNode(NodeId node, String about, String cause) {
    return new Problem(
        Kind.NODE_UNKNOWN,
        subjects(node, about),
        Problem.SINCE_SEEN,
        "The state of node %s is unknown.".formatted(node),
        cause,
        List.of(),
        "Try again. If the problem persists, check that node's log and disk.",
        "millrace cluster nodes",
        List.of());
  }

  private static List<String> subjects(NodeId node, String about) {
    return List.of(about.isEmpty() ? "node " + node : about);
  }
}
