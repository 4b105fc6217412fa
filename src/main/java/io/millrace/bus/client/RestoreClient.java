package io.millrace.bus.client;

import io.millrace.bus.request.BackupReply;
import io.millrace.model.NodeId;
import io.millrace.model.RestoreReport;
import io.millrace.model.RestoreRequest;
import io.millrace.model.TopicRestoreReport;
import io.vertx.core.Future;

/**
 * The interface of endpoints to backups, and to restores from the object store or the trash. It
 * checks no rights. A restore has no time limit, goes on without its client, and continues if it is
 * repeated after a failure.
 *
 * <p>Threading: one client per event loop; called and completing on that loop.
 */
public interface RestoreClient {
  /**
   * Loads the newest backup into this cluster, which must be empty.
   *
   * @param isReadOnly whether the store stays as it is, and with its owner
   * @param isForced whether the store is taken even from an owner that still runs
   */
  Future<RestoreReport> restoreCluster(boolean isReadOnly, boolean isForced);

  /**
   * Makes this cluster the owner of an empty store, and returns its owner number.
   *
   * @param isForced whether it also takes back a store that it has owned before
   */
  Future<Integer> claimStore(boolean isForced);

  /** Brings a deleted topic back, or the deleted records of a topic into a new one. */
  Future<TopicRestoreReport> restoreTopic(RestoreRequest request);

  /** See {@link BackupClient#request}. */
  Future<BackupReply> backUp(NodeId controller, String backupId);
}
