package io.millrace.server;

import io.millrace.bus.report.TrashReport;
import io.millrace.bus.report.TrashReport.Question;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.KeptDirectories;
import io.millrace.log.directory.PartitionDirectory;
import io.millrace.log.directory.PurgedOffsets;
import io.millrace.log.directory.TrashEntry;
import io.millrace.log.directory.TrashEntry.Origin;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.TrashListing;
import io.millrace.model.image.ClusterImage;
import io.millrace.verticle.NodeReportVerticle;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The answers of this node to {@link TrashReport}: it lists and purges its trash, on a worker. */
final class NodeTrash implements NodeReportVerticle.Source {
  private static final Logger LOG = LoggerFactory.getLogger(NodeTrash.class);
  private static final int MAX_LISTED = 1_000;
  private static final long POLL_MS = 50;

  private final Vertx vertx;
  private final NodeId self;
  private final DataDirectory directory;
  private final Supplier<ClusterImage> images;

  NodeTrash(Vertx vertx, NodeId self, DataDirectory directory, Supplier<ClusterImage> images) {
    this.vertx = vertx;
    this.self = self;
    this.directory = directory;
    this.images = images;
  }

  @Override
  public Future<JsonObject> report(String about) {
    return report(Question.parse(about), TrashReport.WAIT_MS / 2);
  }

  /** A purge that overtook the deletion of its topic would leave all its records. */
  private Future<JsonObject> report(Question question, long timeoutMs) {
    boolean isBehind = isBehind(question);
    if (isBehind && timeoutMs > 0) {
      return vertx.timer(POLL_MS).compose(later -> report(question, timeoutMs - POLL_MS));
    }
    return vertx.executeBlocking(
        () -> {
          TrashListing listing = answer(question);
          if (isBehind && question.purges()) {
            throw new IOException(
                "the purge is not confirmed: deleted topics may still be on their way to the trash");
          }
          return new JsonObject(listing.toJson());
        },
        false);
  }

  private boolean isBehind(Question question) {
    ClusterImage image = images.get();
    return image.version() < question.imageVersion()
        || directory.partitions().values().stream()
            .filter(log -> question.isAbout(log.name()))
            .anyMatch(log -> image.deletedTopics().contains(log.id().topicId()));
  }

  private TrashListing answer(Question question) throws IOException {
    List<TrashListing.SetAside> setAside = setAside(question); // First: repair/ moves to the trash.
    Predicate<TrashEntry> isWanted = entry -> question.isAbout(entry.origin().name());
    List<TrashEntry> entries =
        question.purges()
            ? directory.purge(isWanted)
            : directory.trash().settledEntries().stream().filter(isWanted).toList();
    if (question.purges()) {
      new PurgedOffsets(directory).raiseToLogStarts(question::isAbout);
      LOG.info(
          "purged the trash: topic={} entries={}",
          question.topic().isEmpty() ? "*" : question.topic(),
          entries.size());
    }
    return new TrashListing(
        entries.stream()
            .sorted(Comparator.comparingLong(TrashEntry::sizeBytes).reversed())
            .limit(MAX_LISTED)
            .map(this::describe)
            .toList(),
        Math.max(0, entries.size() - MAX_LISTED),
        setAside,
        List.of());
  }

  private List<TrashListing.SetAside> setAside(Question question) throws IOException {
    KeptDirectories kept = directory.kept();
    List<Path> paths = new ArrayList<>();
    for (PartitionId id : kept.inRepair()) {
      kept.repairsOf(id).forEach(former -> former.path().ifPresent(paths::add));
    }
    kept.strays().forEach(stray -> paths.add(Path.of(stray.path())));
    List<TrashListing.SetAside> found = new ArrayList<>();
    for (Path path : paths) {
      TopicPartition name =
          PartitionDirectory.parseName(path.getFileName().toString()).orElseThrow();
      if (question.isAbout(name) && found.size() < MAX_LISTED) {
        found.add(new TrashListing.SetAside(self.value(), name.topic().value(), path.toString()));
      }
    }
    return found;
  }

  private TrashListing.Entry describe(TrashEntry entry) {
    Origin origin = entry.origin();
    long keepMs = Math.min(directory.trash().keepMs(origin), Long.MAX_VALUE - entry.timeMs());
    return new TrashListing.Entry(
        self.value(),
        origin.name().topic().value(),
        origin.id().topicId().toString(),
        origin.id().partition(),
        origin.reason().label(),
        origin.reason().isRestorable(),
        entry.fromOffset(),
        origin.endOffset(),
        entry.sizeBytes(),
        entry.timeMs(),
        entry.timeMs() + keepMs,
        entry.path().toString());
  }
}
