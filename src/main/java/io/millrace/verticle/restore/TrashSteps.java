package io.millrace.verticle.restore;

import io.millrace.bus.report.RestoreSteps;
import io.millrace.bus.report.RestoreSteps.Subject;
import io.millrace.model.TimeSource;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.restore.CopyOrder;
import io.millrace.partition.storage.TrashCopies;
import io.millrace.verticle.NodeReportVerticle;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's answers to {@link RestoreSteps}. It copies for one restore at a time.
 *
 * <p>Threading: any thread.
 */
public final class TrashSteps {
  private final Vertx vertx;
  private final TrashCopies copies;
  private final Supplier<ClusterImage> image;
  private final Executor copier;
  private final TimeSource time;
  private final Supplier<CountDownLatch> latches;
  private @Nullable CopyJob job;

  private interface DiskStep {
    JsonObject run(Subject subject, ClusterImage image) throws IOException;
  }

  /**
   * @param copier runs one task after the other, on a thread that they may block
   */
  public TrashSteps(
      Vertx vertx,
      TrashCopies copies,
      Supplier<ClusterImage> image,
      Executor copier,
      TimeSource time) {
    this(vertx, copies, image, copier, time, () -> new CountDownLatch(1));
  }

  /**
   * @param latches those on which copies wait for their decision, which a simulation replaces
   */
  TrashSteps(
      Vertx vertx,
      TrashCopies copies,
      Supplier<ClusterImage> image,
      Executor copier,
      TimeSource time,
      Supplier<CountDownLatch> latches) {
    this.latches = latches;
    this.vertx = vertx;
    this.copies = copies;
    this.image = image;
    this.copier = copier;
    this.time = time;
  }

  /** The steps by their names. */
  public Map<String, NodeReportVerticle.Source> reports() {
    return Map.of(
        RestoreSteps.SURVEY, about -> onWorker(about, this::survey),
        RestoreSteps.PIN, about -> onWorker(about, (subject, now) -> pin()),
        RestoreSteps.MARKERS, about -> markers(RestoreSteps.MarkersFrom.decode(about)),
        RestoreSteps.COPY, about -> Future.succeededFuture(begin(RestoreSteps.order(about))),
        RestoreSteps.STATUS, id -> ask(id, CopyJob::status),
        RestoreSteps.PLACE, id -> ask(id, CopyJob::place),
        RestoreSteps.CANCEL, this::cancel,
        RestoreSteps.TIDY, about -> onWorker(about, this::tidy));
  }

  private Future<JsonObject> onWorker(String about, DiskStep step) {
    Subject subject = Subject.decode(about);
    ClusterImage now = image.get();
    if (now.version() < subject.imageVersion()) {
      return Future.succeededFuture(JsonObject.of(RestoreSteps.PENDING, "its metadata is behind"));
    }
    return vertx
        .executeBlocking(() -> step.run(subject, now), false)
        .otherwise(cause -> JsonObject.of(RestoreSteps.ERROR, "cannot use its files: " + cause));
  }

  private JsonObject survey(Subject subject, ClusterImage now) throws IOException {
    return copies
        .survey(subject.topic(), subject.sinceMs(), now)
        .map(RestoreSteps::ofTopics)
        .orElseGet(() -> JsonObject.of(RestoreSteps.PENDING, "it is still removing records"));
  }

  private Future<JsonObject> markers(RestoreSteps.MarkersFrom from) {
    return vertx
        .executeBlocking(
            () -> copies.markers(from.partition(), from.offset(), RestoreSteps::ofMarkers), false)
        .otherwise(
            cause ->
                cause instanceof NoSuchFileException
                    ? JsonObject.of(RestoreSteps.PENDING, "it is still removing records")
                    : JsonObject.of(RestoreSteps.ERROR, "cannot use its files: " + cause));
  }

  private JsonObject pin() throws IOException {
    copies.pin();
    return new JsonObject();
  }

  private JsonObject tidy(Subject subject, ClusterImage now) throws IOException {
    copies.deleteSuperseded(subject.topic(), now);
    return new JsonObject();
  }

  /** An order for the same name replaces the present one, whose restore has probably died. */
  private synchronized JsonObject begin(CopyOrder order) {
    if (job != null && job.order().id().equals(order.id())) {
      return new JsonObject();
    } else if (job != null && job.isActive() && !job.order().name().equals(order.name())) {
      return JsonObject.of(
          RestoreSteps.ERROR,
          "it is restoring topic '" + job.order().name() + "'; repeat this restore afterwards");
    }
    giveUp();
    job = new CopyJob(order, copies, time, latches.get());
    copier.execute(job);
    return new JsonObject();
  }

  private synchronized Optional<CopyJob> jobOf(String id) {
    return Optional.ofNullable(job).filter(present -> present.order().id().toString().equals(id));
  }

  private Future<JsonObject> ask(String id, Function<CopyJob, JsonObject> question) {
    String unknown = "it has restarted, or another restore has taken over; repeat the restore";
    return Future.succeededFuture(
        jobOf(id).map(question).orElseGet(() -> JsonObject.of(RestoreSteps.ERROR, unknown)));
  }

  private Future<JsonObject> cancel(String id) {
    jobOf(id).ifPresent(CopyJob::cancel);
    return Future.succeededFuture(new JsonObject());
  }

  /** Ends the present copy soon, unless it is placed. */
  public synchronized void giveUp() {
    if (job != null) {
      job.cancel();
    }
  }
}
