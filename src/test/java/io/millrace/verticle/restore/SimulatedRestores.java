package io.millrace.verticle.restore;

import io.millrace.bus.client.BusNodeReportClient;
import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.NodeClients;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.client.TestClients;
import io.millrace.log.directory.DataDirectory;
import io.millrace.model.RestoreRequest;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicRestoreReport;
import io.millrace.partition.storage.TrashCopies;
import io.millrace.verticle.backup.BackupThreads;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The restores from the trash of a simulated node, on the simulation's threads. */
public record SimulatedRestores(
    Context context,
    MetadataClient metadata,
    PartitionClient partitions,
    BusNodeReportClient reports,
    BackupThreads threads,
    TimeSource time) {
  /** The node's answers to the restores of all nodes. */
  public TrashSteps steps(DataDirectory directory) {
    Queue<Runnable> jobs = new ArrayDeque<>();
    Executor copier =
        job -> {
          jobs.add(job);
          if (jobs.size() == 1) {
            threads.start(
                "copier",
                () -> {
                  for (; !jobs.isEmpty(); jobs.remove()) {
                    jobs.element().run();
                  }
                });
          }
        };
    return new TrashSteps(
        context.owner(),
        new TrashCopies(directory, time),
        metadata::image,
        copier,
        time,
        this::latch);
  }

  private CountDownLatch latch() {
    return new CountDownLatch(1) {
      @Override
      public boolean await(long timeout, TimeUnit unit) throws InterruptedException {
        try {
          threads.await(threads.timer(unit.toMillis(timeout)));
        } catch (ExecutionException e) {
          throw new AssertionError(e);
        }
        return getCount() == 0;
      }
    };
  }

  public Future<TopicRestoreReport> run(RestoreRequest request, Random random) {
    NodeClients clients = TestClients.of(metadata, partitions, null);
    BlockingCalls calls = new BlockingCalls(context, clients, time, threads::await);
    TrashRestore trash =
        new TrashRestore(
            calls, new NodeCalls(context, calls, reports, clients, time), request, random);
    Promise<TopicRestoreReport> report = Promise.promise();
    threads.start(
        "restore",
        () -> {
          try {
            report.complete(
                SourceChoice.restore(
                    request,
                    calls.currentImage(),
                    trash,
                    () -> {
                      throw new AssertionError("the store was not asked for");
                    }));
          } catch (StreamException | IOException e) {
            report.fail(e);
          }
        });
    return report.future();
  }
}
