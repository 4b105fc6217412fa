package io.millrace.server;

import io.millrace.bus.report.ErasureReport;
import io.millrace.bus.report.ErasureReport.Question;
import io.millrace.diagnosis.OlderBackups;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.KeptDirectories;
import io.millrace.log.directory.PartitionDirectory;
import io.millrace.log.directory.TrashEntry;
import io.millrace.model.ErasureReceipt.Marker;
import io.millrace.model.ErasureStatus;
import io.millrace.model.ErasureStatus.Copy;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicPartition;
import io.millrace.partition.NodeErasures;
import io.millrace.partition.NodeErasures.Progress;
import io.millrace.verticle.NodeReportVerticle;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The answers of this node to {@link ErasureReport}, which it makes on a worker. */
final class NodeErasureReports implements NodeReportVerticle.Source {
  private static final int MAX_NAMED_FOLDERS = 20;

  private final Vertx vertx;
  private final NodeId self;
  private final DataDirectory directory;
  private final NodeErasures erasures;
  private final Supplier<OlderBackups> backups;

  NodeErasureReports(
      Vertx vertx,
      NodeId self,
      DataDirectory directory,
      NodeErasures erasures,
      Supplier<OlderBackups> backups) {
    this.backups = backups;
    this.vertx = vertx;
    this.self = self;
    this.directory = directory;
    this.erasures = erasures;
  }

  @Override
  public Future<JsonObject> report(String about) {
    return vertx.executeBlocking(() -> answer(Question.parse(about)).toJson(), false);
  }

  /**
   * Files move from a replica to repair/, and from there to the trash, so it looks in that order.
   */
  private ErasureReport answer(Question question) throws IOException {
    List<ErasureReport.Replica> replicas = new ArrayList<>();
    Map<Integer, Long> markerOffsets = new HashMap<>();
    for (Marker marker : question.markers()) {
      PartitionId id = new PartitionId(question.id(), marker.partition());
      markerOffsets.put(marker.partition(), marker.offset());
      if (directory.hasPartition(id)) {
        replicas.add(replica(id, marker.offset(), question.rewritesNow()));
      }
    }
    List<Copy> copies = new ArrayList<>(setAside(question, markerOffsets));
    List<TrashEntry> entries =
        directory.trash().settledEntries().stream()
            .filter(entry -> mayHaveRecords(entry, question, markerOffsets))
            .toList();
    if (!entries.isEmpty()) {
      copies.add(
          new Copy(
              "trash",
              "node %s may have the records in %s of its trash; 'millrace trash purge %s' deletes them"
                  .formatted(
                      self,
                      entries.size() == 1 ? "1 entry" : entries.size() + " entries",
                      question.topic()),
              entries.stream().mapToLong(this::expiresMs).max().orElseThrow()));
    }
    olderBackups(question).ifPresent(copies::add);
    return new ErasureReport(replicas, copies);
  }

  /** Only the controller's node writes and sweeps backups. */
  private Optional<Copy> olderBackups(Question question) {
    OlderBackups known = backups.get();
    Map<PartitionId, Long> markers = new HashMap<>();
    for (Marker marker : question.markers()) {
      markers.put(new PartitionId(question.id(), marker.partition()), marker.offset());
    }
    return known.image().controller().equals(Optional.of(self))
        ? known.of(question.topic(), markers, TimeSource.SYSTEM.wallClockMs())
        : Optional.empty();
  }

  private ErasureReport.Replica replica(PartitionId id, long markerOffset, boolean rewritesNow) {
    Progress progress = erasures.of(id).orElse(null);
    if (progress == null) {
      String obstacle = "it is offline, or has not received the marker";
      return new ErasureReport.Replica(id.partition(), obstacle, "");
    }
    boolean isErased = progress.erasedBelow() > markerOffset;
    boolean isStoreErased = progress.storeErasedBelow() > markerOffset;
    if (rewritesNow && !(isErased && isStoreErased)) {
      erasures.hurry(id);
    }
    return new ErasureReport.Replica(
        id.partition(),
        isErased ? "" : progress.obstacle(),
        isStoreErased ? "" : progress.storeObstacle());
  }

  /**
   * A replica that has the marker rewrites the entries that its log has given up. Any other may
   * have missed the marker, and folders from stray/ and repair/ can arrive later.
   */
  private boolean mayHaveRecords(TrashEntry entry, Question question, Map<Integer, Long> markers) {
    TrashEntry.Origin origin = entry.origin();
    Long markerOffset = markers.get(origin.id().partition());
    if (!origin.id().topicId().equals(question.id())) {
      return origin.name().topic().equals(question.topic());
    } else if (markerOffset == null) {
      return false;
    }
    boolean hasMarker =
        erasures.of(origin.id()).filter(now -> now.firstOffset() <= markerOffset).isPresent();
    return origin.reason() instanceof Removal.Trim
        ? !hasMarker && entry.fromOffset() < markerOffset
        : !hasMarker
            || origin.reason() instanceof Removal.Folder
            || origin.reason() == Removal.Cut.UNCONFIRMED;
  }

  private long expiresMs(TrashEntry entry) {
    long keepMs = directory.trash().keepMs(entry.origin());
    return entry.timeMs() + Math.min(keepMs, Long.MAX_VALUE - entry.timeMs());
  }

  private List<Copy> setAside(Question question, Map<Integer, Long> markers) throws IOException {
    KeptDirectories kept = directory.kept();
    List<Path> paths = new ArrayList<>();
    for (PartitionId id : kept.inRepair()) {
      kept.repairsOf(id).forEach(former -> former.path().ifPresent(paths::add));
    }
    kept.strays().forEach(stray -> paths.add(Path.of(stray.path())));
    List<String> folders = new ArrayList<>();
    for (Path path : paths) {
      TopicPartition name =
          PartitionDirectory.parseName(path.getFileName().toString()).orElseThrow();
      if (name.topic().equals(question.topic()) && markers.containsKey(name.partition())) {
        folders.add(path.toString());
      }
    }
    if (folders.size() > MAX_NAMED_FOLDERS) {
      folders = List.of(folders.size() + " folders in stray/ and repair/");
    }
    return folders.stream()
        .map(folder -> "node %s may have the records in %s".formatted(self, folder))
        .map(description -> new Copy("stray", description, ErasureStatus.UNTIL_DELETED))
        .toList();
  }
}
