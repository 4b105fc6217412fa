package io.millrace.model;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The connection on which a node wants a reply. It is part of the reply address, such as {@code
 * node.2.loop.7.via.in-sync-3.from.1.mail}. Earlier releases reply to any address, on their one
 * connection for records.
 *
 * @param leader the node that replies with records; empty for control messages
 */
public record ReplyRoute(String connection, Optional<NodeId> leader) {
  public static final ReplyRoute CONTROL = new ReplyRoute("control", Optional.empty());

  /** The connections from each leader that the shards of a follower share. */
  private static final int IN_SYNC_CONNECTIONS = 4;

  private static final String CATCH_UP = "catch-up";
  private static final Pattern IN_ADDRESS =
      Pattern.compile("\\.via\\.(?:control|(catch-up|in-sync-\\d)\\.from\\.(\\d{1,10}))\\.mail$");

  /** The route of records for the in-sync replicas of a shard. */
  public static ReplyRoute inSync(NodeId leader, int shard) {
    return new ReplyRoute("in-sync-" + shard % IN_SYNC_CONNECTIONS, Optional.of(leader));
  }

  /** The route of records for all replicas that are catching up. */
  public static ReplyRoute catchUp(NodeId leader) {
    return new ReplyRoute(CATCH_UP, Optional.of(leader));
  }

  /** The route that an address names, if it names a valid one. */
  public static Optional<ReplyRoute> of(String address) {
    Matcher found = IN_ADDRESS.matcher(address);
    if (!found.find()) {
      return Optional.empty();
    } else if (found.group(1) == null) {
      return Optional.of(CONTROL);
    }
    long leader = Long.parseLong(found.group(2));
    return leader > Integer.MAX_VALUE
        ? Optional.empty()
        : Optional.of(new ReplyRoute(found.group(1), Optional.of(new NodeId((int) leader))));
  }

  /** True for the address of replies to a follower's fetches, or to forwarded requests. */
  public static boolean carriesRecords(String address) {
    return address.endsWith(".mail") && !address.endsWith(CONTROL.addressSuffix());
  }

  public boolean isCatchUp() {
    return connection.equals(CATCH_UP);
  }

  /** The end of an address with this route. */
  public String addressSuffix() {
    return ".via." + connection + leader.map(node -> ".from." + node).orElse("") + ".mail";
  }
}
