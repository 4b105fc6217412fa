package io.millrace.metadata;

import io.millrace.model.NodeId;
import java.util.List;

/**
 * The unfinished balancing that the placement does not show. It is in the metadata log, so that a
 * new controller can plan the rest.
 *
 * @param isRequested whether an operator has asked for a rebalance
 * @param growing the brokers that are getting their share. A large disk needs more replicas after
 *     the counts are even.
 * @param wasEnabled whether {@code cluster.balance.enable} has been true since the work began, so
 *     that false cancels it
 */
public record BalanceIntent(boolean isRequested, List<NodeId> growing, boolean wasEnabled) {
  public static final BalanceIntent NONE = new BalanceIntent(false, List.of(), false);
  static final BalanceIntent REQUESTED = new BalanceIntent(true, List.of(), false);

  public BalanceIntent {
    growing = List.copyOf(growing);
  }

  static BalanceIntent ofGrowth(List<NodeId> growing) {
    return growing.isEmpty() ? NONE : new BalanceIntent(false, growing, true);
  }

  boolean isPending() {
    return !equals(NONE);
  }

  /** The intent under this value of {@code cluster.balance.enable}. */
  BalanceIntent under(boolean isEnabled) {
    return !isPending() || (wasEnabled && !isEnabled)
        ? NONE
        : new BalanceIntent(isRequested, growing, isEnabled);
  }
}
