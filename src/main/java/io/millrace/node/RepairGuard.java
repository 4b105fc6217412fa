package io.millrace.node;

import io.millrace.log.AtomicFile;
import io.millrace.log.directory.NodeManifest;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.file.DamagedLogException;
import io.millrace.metadata.raft.StoredJournal;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The checks of the other nodes before a stopped one is repaired. A rejoin gives up a vote that the
 * others may need, and a recovery beside running nodes leaves two clusters that both take writes.
 *
 * <p>Threading: one thread; blocks.
 */
public final class RepairGuard {
  private static final String ADDRESSES = "nodes.properties";
  private static final int MAX_FILE_BYTES = 1024 * 1024;
  private static final Pattern ADDRESS = Pattern.compile("(?m)^(\\d{1,9})=\\[?(.+?)]?:(\\d{1,5})$");

  /** The way to ask other nodes; every call blocks for some seconds at most. */
  public interface Network {
    /** Whether a process accepts connections there. */
    boolean listens(BrokerEndpoint endpoint);

    /** The answer of a node's HTTP port; empty if it cannot be read, as behind TLS. */
    Optional<Health> health(BrokerEndpoint http);
  }

  /**
   * A running node's report on itself.
   *
   * @param serves whether it has started and has a controller
   * @param clusterId empty if only those who log in are told
   */
  public record Health(boolean serves, Optional<String> clusterId) {}

  private final StoppedNode node;
  private final Network network;
  private final Map<NodeId, BrokerEndpoint> buses =
      new TreeMap<>(Comparator.comparingInt(NodeId::value));
  private final Map<NodeId, BrokerEndpoint> https = new HashMap<>();
  private final Set<NodeId> voters = new HashSet<>();

  /** Reads the addresses that the node knows, and changes nothing. */
  public RepairGuard(StoppedNode node, Network network) throws IOException {
    this.node = node;
    this.network = network;
    NodeDisk place = node.place();
    boolean isAside = place.disk().list(place.metadataPath()).isEmpty();
    Optional<Path> metadata = isAside ? node.lastOldMetadata() : Optional.of(place.metadataPath());
    if (metadata.isPresent()) {
      journal(metadata.get()).ifPresent(this::take);
      readAddresses(metadata.get().resolve(ADDRESSES));
    }
    readAddresses(place.path().resolve(ADDRESSES));
    if (voters.isEmpty() || !isWhole()) {
      voters.addAll(buses.keySet()); // Any of them may have become one.
    }
    buses.remove(node.identity().nodeId());
  }

  private boolean isWhole() throws IOException {
    return node.manifest().isPresent()
        && node.place().shortOf(node.manifest().get().metadata()).isEmpty();
  }

  private Optional<StoredJournal> journal(Path folder) throws IOException {
    try {
      return StoredJournal.salvage(
          node.place().opener().open(folder), NodeFiles.memberOf(node.identity()));
    } catch (DamagedLogException e) {
      return Optional.empty(); // The usual reason for a repair. Another file has the addresses too.
    }
  }

  private void take(StoredJournal journal) {
    journal.voters().stream().map(MemberId::nodeId).forEach(voters::add);
    for (BrokerImage broker : journal.metadata().state().cluster().brokers()) {
      broker.endpoint(BrokerListener.BUS).ifPresent(at -> buses.put(broker.id(), at));
      broker.endpoint(BrokerListener.HTTP).ifPresent(at -> https.put(broker.id(), at));
    }
  }

  /** Takes the readable lines, since this file may be damaged as well. */
  private void readAddresses(Path file) throws IOException {
    if (node.place().disk().exists(file)) {
      byte[] bytes = AtomicFile.read(node.place().disk(), file, MAX_FILE_BYTES);
      ADDRESS
          .matcher(new String(bytes, StandardCharsets.UTF_8).replace("\\", ""))
          .results()
          .filter(line -> Integer.parseInt(line.group(3)) <= 65_535)
          .forEach(
              line ->
                  buses.put(
                      new NodeId(Integer.parseInt(line.group(1))),
                      new BrokerEndpoint(
                          BrokerListener.BUS, line.group(2), Integer.parseInt(line.group(3)))));
    }
  }

  /**
   * Checks that no other node runs.
   *
   * @throws StreamException INVALID_REQUEST otherwise
   */
  public void requireOthersStopped() {
    List<String> running =
        running()
            .map(
                other ->
                    "node %s at %s:%s"
                        .formatted(
                            other.getKey(), other.getValue().host(), other.getValue().port()))
            .toList();
    if (!running.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "other nodes still run: "
              + String.join(", ", running)
              + "; nothing was changed. Stop them, and recover only the node with the highest"
              + " entry. If one was recovered already, run 'millrace node rejoin' here. To"
              + " create a second cluster beside them, add --ignore-running");
    }
  }

  /**
   * Checks that the cluster works without this node, or has been recovered from another.
   *
   * @throws StreamException INVALID_REQUEST otherwise
   */
  public void requireMajorityWithout() throws IOException {
    node.requireInCluster();
    if (node.manifest()
        .filter(known -> known.metadata().equals(NodeManifest.SyncedEnd.NONE))
        .isPresent()) {
      return; // It has no vote to give up.
    }
    List<NodeId> working = new ArrayList<>();
    for (Map.Entry<NodeId, BrokerEndpoint> other : running().toList()) {
      // A listener on another host than the bus, such as loopback, may be out of reach from here.
      Optional<Health> health =
          Optional.ofNullable(https.get(other.getKey()))
              .filter(http -> http.host().equals(other.getValue().host()))
              .flatMap(network::health);
      if (health
          .filter(Health::serves)
          .flatMap(Health::clusterId)
          .filter(id -> !id.equals(node.identity().clusterId()))
          .isPresent()) {
        return;
      }
      if (voters.contains(other.getKey()) && health.map(Health::serves).orElse(true)) {
        working.add(other.getKey());
      }
    }
    if (voters.size() == 1 && voters.contains(node.identity().nodeId())) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the other nodes may need this one, which is the only voter by its own metadata;"
              + " nothing was changed. If 'millrace cluster status' shows a controller without"
              + " this node, as after a disk was restored from a snapshot, add --force. Otherwise"
              + " run 'millrace cluster recover' on the node that should continue");
    }
    if (working.size() <= voters.size() / 2) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          String.format(
              "the other nodes may need this one: of the voters %s, those that work are %s, which is no majority;"
                  + " nothing was changed. Start the others first, or use 'millrace cluster recover' if they"
                  + " are lost. If 'millrace cluster status' shows a controller without this node, add --force",
              voters.stream().map(NodeId::value).sorted().toList(), working));
    }
  }

  private Stream<Map.Entry<NodeId, BrokerEndpoint>> running() {
    return buses.entrySet().stream().filter(other -> network.listens(other.getValue()));
  }
}
