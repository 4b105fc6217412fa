package io.millrace.verticle.restore;

import io.millrace.bus.client.BackupClient;
import io.millrace.bus.client.BusNodeReportClient;
import io.millrace.bus.client.NodeClients;
import io.millrace.bus.client.RestoreClient;
import io.millrace.bus.request.BackupReply;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.RestoreReport;
import io.millrace.model.RestoreRequest;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicRestoreReport;
import io.millrace.model.config.SettingValues;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.StoreClaim;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The restores of a node, one at a time. Those of several nodes may overlap, since every step can
 * be repeated.
 *
 * <p>Threading: any thread.
 */
public final class NodeRestores {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRestores.class);

  private final SettingValues settings;
  private final Supplier<ObjectStore> store;
  private final Executor threads;
  private final TimeSource time;
  private final AtomicBoolean isBusy = new AtomicBoolean();

  private interface Work<T> {
    T run(Restore restore) throws IOException;
  }

  /**
   * @param settings those that the node was started with
   * @param threads gives each restore one that it may block
   */
  public NodeRestores(
      SettingValues settings, Supplier<ObjectStore> store, Executor threads, TimeSource time) {
    this.settings = settings;
    this.store = store;
    this.threads = threads;
    this.time = time;
  }

  /** The client for a context, which the given clients belong to. */
  public RestoreClient clientOf(
      Context context, NodeClients clients, BusNodeReportClient reports, BackupClient backups) {
    BlockingCalls calls = new BlockingCalls(context, clients, time);
    NodeCalls nodes = new NodeCalls(context, calls, reports, clients, time);
    return new RestoreClient() {
      @Override
      public Future<BackupReply> backUp(NodeId controller, String backupId) {
        return backups.request(controller, backupId);
      }

      @Override
      public Future<RestoreReport> restoreCluster(boolean isReadOnly, boolean isForced) {
        return start(
            context,
            calls,
            restore ->
                new ClusterRestore(restore, calls, store.get(), settings)
                    .run(isReadOnly, isForced));
      }

      @Override
      public Future<Integer> claimStore(boolean isForced) {
        return start(
                context,
                calls,
                restore -> StoreClaim.run(store.get(), calls::image, calls::change, isForced))
            .onSuccess(owner -> LOG.info("the object store is claimed: owner={}", owner));
      }

      @Override
      public Future<TopicRestoreReport> restoreTopic(RestoreRequest request) {
        TrashRestore trash = new TrashRestore(calls, nodes, request, new SecureRandom());
        return start(
            context,
            calls,
            restore ->
                SourceChoice.restore(
                    request,
                    calls.currentImage(),
                    trash,
                    () -> fromStore(restore, calls, nodes, request)));
      }
    };
  }

  private RestoreReport fromStore(
      Restore restore, BlockingCalls calls, NodeCalls nodes, RestoreRequest request)
      throws IOException {
    return new TopicRestore(restore, calls, nodes, store.get(), settings)
        .run(request.topic(), request.name(), request.beforeMs());
  }

  private <T> Future<T> start(Context context, BlockingCalls calls, Work<T> work) {
    if (!isBusy.compareAndSet(false, true)) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "a restore is running on this node; its log tells when that has ended");
    }
    CompletableFuture<T> report = new CompletableFuture<>();
    threads.execute(
        () -> {
          try {
            report.complete(run(calls, work));
          } catch (RuntimeException e) {
            LOG.warn(
                "the restore has failed: {}",
                e.getMessage(),
                e instanceof StreamException ? null : e);
            report.completeExceptionally(e);
          }
        });
    return Future.fromCompletionStage(report, context);
  }

  private <T> T run(BlockingCalls calls, Work<T> work) {
    try {
      T report = work.run(new Restore(calls, store.get()));
      LOG.info("the restore has ended: {}", report);
      return report;
    } catch (IOException e) {
      throw new StreamException(
          ErrorCode.STORAGE_ERROR, "the restore cannot use the object store: " + e.getMessage(), e);
    } finally {
      isBusy.set(false);
    }
  }
}
