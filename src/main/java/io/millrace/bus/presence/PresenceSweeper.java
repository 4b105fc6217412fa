package io.millrace.bus.presence;

import io.millrace.bus.client.NodeClients;
import io.millrace.model.KeyPage;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.StreamSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.keys.RowBatches;
import io.millrace.model.keys.RowOffsets;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sweeper of the rows that fenced, removed and restarted nodes have left in the partitions that
 * this node leads. It needs nothing but the log and the image, so it also works after an election
 * or a restore.
 *
 * <p>Threading: the event loop of its clients, which calls {@link #tick}.
 */
public final class PresenceSweeper {
  public static final long TICK_MS = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(PresenceSweeper.class);
  private static final int PAGE_ROWS = 64;
  private static final int PAGE_BYTES = 256 << 10;

  /** The interval of passes without a cause, for rows that a lost node's last writes have added. */
  private static final long ROUTINE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final NodeClients clients;
  private final NodePresence node;
  private final NodeId self;
  private final TimeSource time;
  private final RowWrites writes;
  private final long graceNanos;
  private Map<Leadership, Sweep> sweeps = Map.of();
  private Set<String> live = Set.of();
  private long imageVersion = -1;

  private record Leadership(PartitionId partition, int leaderEpoch) {}

  public PresenceSweeper(NodeClients clients, NodePresence node, NodeId self, TimeSource time) {
    this.clients = clients;
    this.node = node;
    this.self = self;
    this.time = time;
    this.writes = new RowWrites(clients, time);
    this.graceNanos = TimeUnit.MILLISECONDS.toNanos(node.get(StreamSettings.PRESENCE_GRACE_MS));
  }

  /** Starts the passes that are due. */
  public void tick() {
    ClusterImage image = clients.image();
    if (image.version() != imageVersion) {
      follow(image);
    }
    sweeps.values().forEach(Sweep::startIfDue);
  }

  private void follow(ClusterImage image) {
    imageVersion = image.version();
    Map<Leadership, Sweep> next = new HashMap<>();
    for (TopicImage topic : image.topics()) {
      if (!topic.settings().get(TopicSettings.PRESENCE_ENABLE)) {
        continue;
      }
      for (PartitionImage partition : topic.partitions()) {
        if (partition.isLedBy(self)) {
          Leadership led =
              new Leadership(topic.partitionId(partition.partition()), partition.leaderEpoch());
          next.put(led, sweeps.getOrDefault(led, new Sweep(led.partition)));
        }
      }
    }
    sweeps = next;
    Set<String> before = live;
    live = node.liveProcesses(image);
    if (!live.equals(before)) {
      sweeps.values().forEach(Sweep::onNodesChanged);
    }
  }

  /** The passes over one partition's rows. */
  private final class Sweep {
    private final PartitionId partition;

    /** The end of the grace period of each lost process that has rows here. */
    private final Map<String, Long> graceEnds = new HashMap<>();

    private final Set<String> seen = new HashSet<>();
    private long dueNanos = time.monotonicNanos();
    private boolean isRunning;

    Sweep(PartitionId partition) {
      this.partition = partition;
    }

    void onNodesChanged() {
      graceEnds.keySet().removeAll(live);
      dueNanos = time.monotonicNanos();
    }

    void startIfDue() {
      if (!isRunning && time.monotonicNanos() - dueNanos >= 0) {
        isRunning = true;
        dueNanos = time.monotonicNanos() + ROUTINE_NANOS;
        seen.clear();
        list(Optional.empty());
      }
    }

    private void list(Optional<OpaqueBytes> after) {
      clients
          .keys()
          .list(
              List.of(partition),
              OpaqueBytes.EMPTY,
              after,
              PAGE_ROWS,
              imageVersion,
              writes.deadlineNanos())
          .compose(
              pages -> {
                KeyPage page = pages.get(0);
                RowWrites.requireNone(page.error(), page.reason());
                return read(page.entries()).map(page.next().map(OpaqueBytes::copyOf));
              })
          .onComplete(this::onPage, this::onFailure);
    }

    private void onPage(Optional<OpaqueBytes> next) {
      if (next.isPresent()) {
        list(next);
      } else {
        graceEnds.keySet().retainAll(seen);
        isRunning = false;
      }
    }

    private void onFailure(Throwable cause) {
      LOG.debug(
          "cannot sweep presence rows, retrying: partition={} cause={}",
          partition,
          cause.getMessage());
      dueNanos = time.monotonicNanos();
      isRunning = false;
    }

    private Future<Void> read(List<KeyPage.Entry> rows) {
      if (rows.isEmpty()) {
        return Future.succeededFuture();
      }
      RowOffsets offsets =
          new RowOffsets(partition, rows.stream().map(KeyPage.Entry::offset).toList());
      return clients
          .keys()
          .read(List.of(offsets), PAGE_BYTES, imageVersion, writes.deadlineNanos())
          .compose(results -> deleteExpired(rows, results.get(0)));
    }

    private Future<Void> deleteExpired(List<KeyPage.Entry> rows, RowBatches found) {
      RowWrites.requireNone(found.error(), found.reason());
      List<ByteBuffer> batches = found.batches();
      List<Future<Boolean>> deletions = new ArrayList<>();
      for (int at = 0; at < batches.size(); at++) {
        if (batches.get(at).hasRemaining()
            && isExpired(RowOwner.processOf(batches.get(at), partition.topicId()))) {
          deletions.add(writes.deleteAt(partition, rows.get(at).key(), rows.get(at).offset()));
        }
      }
      return Future.join(deletions)
          .compose(done -> read(rows.subList(batches.size(), rows.size())));
    }

    /**
     * Whether a process has been lost for the grace period. If not yet, a pass is due at its end.
     */
    private boolean isExpired(String process) {
      if (live.contains(process)) {
        return false;
      }
      seen.add(process);
      long nowNanos = time.monotonicNanos();
      long endNanos = graceEnds.computeIfAbsent(process, first -> nowNanos + graceNanos);
      if (endNanos - nowNanos > 0 && endNanos - dueNanos < 0) {
        dueNanos = endNanos;
      }
      return endNanos - nowNanos <= 0;
    }
  }
}
