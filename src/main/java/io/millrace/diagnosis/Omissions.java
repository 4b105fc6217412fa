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
        "Ask again. A question about one group examines only that group: 'millrace why group G'.",
        "",
        List.of());
  }

  /** A node of which nothing is known: it did not answer, or could not look at itself. */
  public static Problem unknownNode(NodeId node, String about, String cause) {
    return new Problem(
        Kind.NODE_UNKNOWN,
        subjects(node, about),
        Problem.SINCE_SEEN,
        "The state of node %s is not known.".formatted(node),
        cause,
        List.of(),
        "Ask again. If it stays so, look at the end of that node's log, and at its disk.",
        "millrace cluster nodes",
        List.of());
  }

  private static List<String> subjects(NodeId node, String about) {
    return List.of(about.isEmpty() ? "node " + node : about);
  }
}
