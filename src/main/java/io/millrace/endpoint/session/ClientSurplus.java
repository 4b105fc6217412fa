package io.millrace.endpoint.session;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The number of one listener's clients that a node asks to move in one round, and where to.
 *
 * @param targets the nodes below their share
 */
record ClientSurplus(int clients, List<Integer> targets) {
  private static final ClientSurplus NONE = new ClientSurplus(0, List.of());

  /** A node is far from its share if it differs by more than this part, and this many clients. */
  private static final double TOLERATED_PART = 0.25;

  private static final int TOLERATED_CLIENTS = 2;

  /** A round asks this many clients, or a hundredth of them if that is more. */
  private static final int PER_ROUND = 15;

  /**
   * @param counts the clients by node
   * @param open the nodes among them that take clients; the share of the others is 0
   */
  static ClientSurplus of(int self, Map<Integer, Integer> counts, Set<Integer> open) {
    if (open.isEmpty()) {
      return NONE;
    }
    double share = counts.values().stream().mapToDouble(count -> count).sum() / open.size();
    List<Integer> targets =
        open.stream().filter(node -> counts.getOrDefault(node, 0) < share).sorted().toList();
    int own = counts.getOrDefault(self, 0);
    int most = Math.max(PER_ROUND, own / 100);
    if (!open.contains(self)) {
      return new ClientSurplus(Math.min(own, most), targets);
    }
    double tolerance = Math.max(TOLERATED_CLIENTS, share * TOLERATED_PART);
    if (own <= share
        || open.stream()
            .allMatch(node -> Math.abs(counts.getOrDefault(node, 0) - share) <= tolerance)) {
      return NONE;
    }
    // Half, since the counts may lack the last round's moves.
    int half = (int) Math.ceil((own - share) / 2);
    // A node runs code for the first time for its first clients, and few should wait for that.
    int step = 1 + targets.stream().mapToInt(node -> counts.getOrDefault(node, 0)).sum();
    return new ClientSurplus(Math.min(Math.min(most, step), half), targets);
  }
}
