package io.millrace.model;

import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * The effect of planned replica moves on the nodes' disks. It includes the moves in progress.
 *
 * @param moves the number of partitions whose replicas or preferred leader change
 * @param blocked the number of replicas for which no node has enough disk space
 * @param nodes the nodes that are running or are to receive replicas, by id
 */
public record MovePlan(int moves, int blocked, List<Node> nodes) {
  /** The share of its throttle from which a node counts as limited by it. */
  private static final double THROTTLED_SHARE = 0.75;

  public MovePlan {
    nodes = List.copyOf(nodes);
  }

  /** The subject of a plan. */
  public enum Action {
    /** The moves that the cluster makes without a further request. */
    CURRENT,
    /** The moves after a request to rebalance. */
    REBALANCE,
    /** The moves after a request to drain a node. */
    DRAIN;

    /** The name in requests. */
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Parses a {@link #text}, or throws INVALID_REQUEST. */
    public static Action parse(String text) {
      return Arrays.stream(values())
          .filter(action -> action.text().equals(text))
          .findFirst()
          .orElseThrow(
              () ->
                  new StreamException(
                      ErrorCode.INVALID_REQUEST, "action must be current, rebalance or drain"));
    }
  }

  /**
   * One node, before and after the moves.
   *
   * @param capacityBytes the size of its volume; 0 if unknown
   * @param sharesVolume whether another node has the same volume, so that it is balanced by count
   * @param usedBytes the used space of that volume, with the trash counted as free
   * @param bytesToCopy the bytes that it has yet to receive
   * @param missingBytes the space that it lacks for blocked replicas
   * @param bytesPerSecond the rate at which it receives them now
   * @param throttleBytesPerSecond its {@code replication.throttle.bytes.per.sec}; 0 if the node is
   *     down or has not reported yet
   */
  public record Node(
      int nodeId,
      long capacityBytes,
      boolean sharesVolume,
      long usedBytes,
      long usedBytesAfter,
      int replicas,
      int replicasAfter,
      long bytesToCopy,
      long missingBytes,
      long bytesPerSecond,
      long throttleBytesPerSecond) {
    /** These bytes as a percentage of the capacity; 0 if that is unknown. */
    public long percent(long bytes) {
      return capacityBytes == 0 ? 0 : Math.round(100.0 * bytes / capacityBytes);
    }

    private Map<String, Object> fields(LongFunction<Object> number) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("nodeId", nodeId);
      fields.put("capacityBytes", number.apply(capacityBytes));
      fields.put("sharesVolume", sharesVolume);
      fields.put("usedBytes", number.apply(usedBytes));
      fields.put("usedBytesAfter", number.apply(usedBytesAfter));
      fields.put("replicas", replicas);
      fields.put("replicasAfter", replicasAfter);
      fields.put("bytesToCopy", number.apply(bytesToCopy));
      fields.put("missingBytes", number.apply(missingBytes));
      fields.put("bytesPerSecond", number.apply(bytesPerSecond));
      fields.put("throttleBytesPerSecond", number.apply(throttleBytesPerSecond));
      return fields;
    }

    private double secondsLeft() {
      long rate =
          bytesPerSecond > 0
              ? Math.min(bytesPerSecond, throttleBytesPerSecond)
              : throttleBytesPerSecond;
      return rate == 0 ? 0 : (double) bytesToCopy / rate;
    }
  }

  /** The bytes that all nodes have yet to receive. */
  public long bytesToCopy() {
    return nodes.stream().mapToLong(Node::bytesToCopy).sum();
  }

  /** The disk space that the blocked replicas lack. */
  public long missingBytes() {
    return nodes.stream().mapToLong(Node::missingBytes).sum();
  }

  /**
   * An estimate of the time to copy everything. A node that copies nothing now counts at its
   * throttle.
   */
  public long secondsLeft() {
    return slowest().map(node -> (long) Math.ceil(node.secondsLeft())).orElse(0L);
  }

  /** Whether {@link #secondsLeft} follows from a measured rate. Otherwise it is a lower bound. */
  public boolean isRateMeasured() {
    return slowest().filter(node -> node.bytesPerSecond() > 0).isPresent();
  }

  /** The node that finishes last, if its throttle determines {@link #secondsLeft}. */
  public Optional<Node> throttledNode() {
    return slowest()
        .filter(
            node ->
                node.bytesPerSecond() == 0
                    || node.bytesPerSecond() >= THROTTLED_SHARE * node.throttleBytesPerSecond());
  }

  /**
   * The fields of the plan's JSON form.
   *
   * @param number converts an amount of bytes
   */
  public Map<String, Object> fields(LongFunction<Object> number) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("moves", moves);
    fields.put("blocked", blocked);
    fields.put("bytesToCopy", number.apply(bytesToCopy()));
    fields.put("missingBytes", number.apply(missingBytes()));
    fields.put("secondsLeft", secondsLeft());
    fields.put("rateMeasured", isRateMeasured());
    throttledNode().ifPresent(node -> fields.put("throttledNode", node.nodeId()));
    fields.put("nodes", nodes.stream().map(node -> node.fields(number)).toList());
    return fields;
  }

  private Optional<Node> slowest() {
    return nodes.stream()
        .filter(node -> node.secondsLeft() > 0)
        .max(Comparator.comparingDouble(Node::secondsLeft));
  }
}
