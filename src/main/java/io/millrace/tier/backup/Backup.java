package io.millrace.tier.backup;

import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.TierChange;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.Catalog.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The writing of catalogs. It reads the positions, then waits until all that was written by then is
 * uploaded, then takes the pointers, then the schemas. So whatever an application wrote before it
 * committed a position is in the catalog, with its schema, unless the partition is named as late.
 *
 * <p>Threading: one thread, which it blocks.
 */
public final class Backup {
  private static final long MAX_POLL_MS = 1_000;
  private static final int NAMED_PARTITIONS = 5;

  private final ObjectStore store;
  private final ClusterPort cluster;
  private final SettingValues settings;
  private final NodeSettings inForce;
  private final long stateBudgetBytes;
  private final TimeSource time;
  private final BackupRequests requests;

  /**
   * @param settings those that this node was started with
   */
  public Backup(
      ObjectStore store,
      ClusterPort cluster,
      SettingValues settings,
      long stateBudgetBytes,
      TimeSource time) {
    this.store = store;
    this.cluster = cluster;
    this.settings = settings;
    this.inForce = new NodeSettings(settings, cluster::image);
    this.stateBudgetBytes = stateBudgetBytes;
    this.time = time;
    this.requests = new BackupRequests(time);
  }

  public BackupRequests requests() {
    return requests;
  }

  /**
   * Claims the store if need be, and writes one catalog; takes about an upload interval unless it
   * is requested.
   *
   * @throws NotOwnerException after it has stopped this cluster's uploads
   */
  public Catalog write() throws IOException {
    boolean isRequested = requests.onRound();
    requests.onWaiting("the object store");
    Ownership.confirm(store, cluster);
    requests.onWaiting("the offsets of groups and queues");
    ClusterImage before = cluster.image();
    List<Position> positions = cluster.positions();
    Set<PartitionId> late = awaitUploads();

    int owner = Ownership.confirm(store, cluster);
    requests.onWaiting("the object store");
    long index = cluster.image().version();
    cluster.change(new TierChange.BeginBackup(index));
    ClusterImage image = cluster.image();
    if (image.tiers().owner().backupIndex() != index) {
      throw new IOException("another controller has begun a later catalog");
    }
    Catalog catalog =
        new Catalog(
            new Catalog.Id(owner, index, time.wallClockMs()),
            image,
            positions.stream().flatMap(each -> bounded(each, before, image).stream()).toList(),
            late.stream()
                .flatMap(
                    id ->
                        image
                            .topic(id.topicId())
                            .map(topic -> new TopicPartition(topic.name(), id.partition()))
                            .stream())
                .toList());
    Path scratch = Path.of(settings.get(ServerSettings.DATA_DIR));
    try (LastRecords schemas = new LastRecords(scratch, stateBudgetBytes)) {
      cluster.schemas(schemas::add);
      Catalogs.write(store, catalog, schemas, scratch);
    }
    if (isRequested && late.isEmpty()) {
      requests.onComplete(catalog.id().timeMs());
    }
    return catalog;
  }

  /**
   * Returns the partitions that are late. An end counts only once the transactions that were open
   * at the first look are decided: a position may be committed before its transaction's markers are
   * written, and a restore aborts a transaction without them.
   */
  private Set<PartitionId> awaitUploads() throws IOException {
    Set<PartitionId> waiting = new LinkedHashSet<>(uploading(cluster.image()));
    Map<PartitionId, Long> firstEnds = new HashMap<>();
    Map<PartitionId, Long> ends = new HashMap<>();
    long deadlineNanos =
        time.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(RemoteSettings.lateAfterMs(settings));
    while (true) {
      List<PartitionId> open = waiting.stream().filter(id -> !ends.containsKey(id)).toList();
      Set<PartitionId> answering = waiting;
      if (requests.isUrgent() && !waiting.isEmpty()) {
        Map<PartitionId, Long> logEnds = cluster.upload(List.copyOf(waiting));
        // A new leader's log may be shorter.
        logEnds.forEach((id, end) -> firstEnds.merge(id, end, Math::min));
        answering = logEnds.keySet();
        open = open.stream().filter(answering::contains).toList();
      }
      if (!open.isEmpty()) {
        Map<PartitionId, Long> stable = cluster.ends(open, Isolation.COMMITTED);
        cluster
            .ends(open, Isolation.UNCOMMITTED)
            .forEach(
                (id, end) -> {
                  if (stable.getOrDefault(id, -1L) >= firstEnds.computeIfAbsent(id, first -> end)) {
                    ends.put(id, end);
                  }
                });
      }
      ClusterImage image = cluster.image();
      waiting.removeIf(
          id ->
              image.topic(id.topicId()).filter(this::uploads).isEmpty()
                  || (ends.containsKey(id) && uploadedEnd(image, id) >= ends.get(id)));
      if (waiting.isEmpty() || time.monotonicNanos() - deadlineNanos >= 0) {
        return waiting;
      } else if (image.tierOwner().isEmpty()) {
        throw new IOException("this cluster's uploads were suspended");
      }
      requests.onWaiting(describe(waiting, answering, ends, image));
      cluster.pause(Math.min(MAX_POLL_MS, settings.get(RemoteSettings.UPLOAD_INTERVAL_MS) / 2));
    }
  }

  private static String describe(
      Set<PartitionId> waiting,
      Set<PartitionId> answering,
      Map<PartitionId, Long> ends,
      ClusterImage image) {
    List<String> some = new ArrayList<>();
    for (PartitionId id : waiting.stream().limit(NAMED_PARTITIONS).toList()) {
      Long end = ends.get(id);
      String cause =
          !answering.contains(id)
              ? "no leader answers"
              : end == null
                  ? "a transaction is open, or a replica lags"
                  : "records to upload: " + (end - uploadedEnd(image, id));
      some.add(
          "%s-%s (%s)"
              .formatted(image.topic(id.topicId()).orElseThrow().name(), id.partition(), cause));
    }
    int more = waiting.size() - some.size();
    return String.join(", ", some) + (more > 0 ? " and " + more + " more" : "");
  }

  private List<PartitionId> uploading(ClusterImage image) {
    return image.topics().stream()
        .filter(this::uploads)
        .flatMap(
            topic -> topic.partitions().stream().map(each -> topic.partitionId(each.partition())))
        .toList();
  }

  private boolean uploads(TopicImage topic) {
    SettingValues own = inForce.ofTopic(topic);
    return own.get(TopicSettings.REMOTE_STORAGE_ENABLE)
        && !own.get(TopicSettings.REMOTE_LOG_COPY_DISABLE);
  }

  /** 0 without a pointer, since the partition is restored empty. */
  private static long uploadedEnd(ClusterImage image, PartitionId id) {
    return image.tier(id).map(TierPointer::nextOffset).orElse(0L);
  }

  /** The position, at most at the end of what is restored; empty if its topic is another by now. */
  private static Optional<Position> bounded(
      Position position, ClusterImage before, ClusterImage image) {
    TopicPartition partition = position.partition();
    return before
        .topic(partition.topic())
        .flatMap(topic -> image.topic(topic.id()))
        .filter(topic -> topic.hasPartition(partition.partition()))
        .map(topic -> uploadedEnd(image, topic.partitionId(partition.partition())))
        .map(
            end ->
                position.offset() <= end
                    ? position
                    : new Position(
                        position.group(),
                        position.isQueue(),
                        partition,
                        end,
                        -1,
                        position.metadata()));
  }
}
