package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.bytes;

import io.millrace.model.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * The load of a node's sockets, and the warnings that it needs more heap or another node.
 *
 * @param isNearLimit whether their memory is
 * @param waiting the subscriptions that wait for their turn
 * @param overloadedMs the time since none has waited
 */
public record SocketLoad(
    NodeId node,
    int connections,
    long usedBytes,
    long limitBytes,
    boolean isNearLimit,
    int waiting,
    long overloadedMs) {
  /** A shorter wait is usual after a deployment. */
  private static final long OVERLOAD_MS = 20_000;

  public List<Problem> problems() {
    List<Problem> problems = new ArrayList<>();
    if (isNearLimit) {
      problems.add(
          problem(
              Problem.Kind.SOCKETS_NEAR_BUDGET,
              "The sockets of node %s take %s of the %s that socket.memory.bytes allows."
                  .formatted(node, bytes(usedBytes), bytes(limitBytes)),
              "Each connection, subscription and subscribed partition takes heap. At the limit, newcomers are refused with THROTTLED.",
              "Add a node, or raise the heap. If socket.memory.bytes is set, raise that too."));
    }
    if (overloadedMs >= OVERLOAD_MS) {
      problems.add(
          problem(
              Problem.Kind.SUBSCRIPTIONS_WAIT,
              "Subscriptions on node %s have been waiting for their turn for %s s."
                  .formatted(node, overloadedMs / 1_000),
              "More readers are starting or catching up than the node has CPU time for. Writes and readers at the end of the log come first.",
              "If this continues, add a node or processors, or let pages start with fewer old records."));
    }
    return problems;
  }

  private Problem problem(Problem.Kind kind, String text, String cause, String todo) {
    List<Problem.Evidence> evidence =
        List.of(
            new Problem.Evidence("connections", Integer.toString(connections)),
            new Problem.Evidence("waiting subscriptions", Integer.toString(waiting)));
    return new Problem(
        kind,
        List.of("node " + node),
        Problem.SINCE_SEEN,
        text,
        cause,
        evidence,
        todo,
        "millrace cluster status",
        List.of());
  }
}
