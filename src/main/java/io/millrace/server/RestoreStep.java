package io.millrace.server;

import io.millrace.model.TimeSource;
import io.millrace.model.image.ClusterImage;
import io.millrace.partition.storage.TrashCopies;
import io.millrace.verticle.NodeReportVerticle;
import io.millrace.verticle.restore.TrashSteps;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The start step of this node's part in restores from the trash, with the thread that copies. */
final class RestoreStep implements StartStep {
  private static final long STOP_SECONDS = 10;

  private final VertxStep loops;
  private final DataDirectoryStep data;
  private final Supplier<ClusterImage> image;
  private final ExecutorService copier = Executors.newSingleThreadExecutor(RestoreStep::thread);
  private @Nullable TrashSteps steps;

  RestoreStep(VertxStep loops, DataDirectoryStep data, Supplier<ClusterImage> image) {
    this.loops = loops;
    this.data = data;
    this.image = image;
  }

  /** A thread for a restore, which does not keep the process alive. */
  static Thread thread(Runnable work) {
    Thread thread = new Thread(work, "restore");
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public String name() {
    return "restores";
  }

  @Override
  public void start() {
    TrashCopies copies = new TrashCopies(data.directory(), TimeSource.SYSTEM);
    steps = new TrashSteps(loops.vertx(), copies, image, copier, TimeSource.SYSTEM);
  }

  Map<String, NodeReportVerticle.Source> reports() {
    return Objects.requireNonNull(steps, "not started").reports();
  }

  @Override
  public void stop() throws InterruptedException {
    if (steps != null) {
      steps.giveUp();
    }
    copier.shutdown();
    if (!copier.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
      copier.shutdownNow();
    }
  }
}
