package io.millrace.endpoint.session;

import io.millrace.bus.client.RestoreClient;
import io.millrace.bus.request.BackupReply;
import io.millrace.model.NodeId;
import io.millrace.model.RestoreReport;
import io.millrace.model.RestoreRequest;
import io.millrace.model.RestoreSource;
import io.millrace.model.TopicRestoreReport;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;

/** Restores that run until the test ends them. */
final class FakeRestores implements RestoreClient {
  final Promise<Void> end = Promise.promise();

  @Override
  public Future<RestoreReport> restoreCluster(boolean isReadOnly, boolean isForced) {
    return end.future().map(new RestoreReport(1, 1, 0, 0, List.of()));
  }

  @Override
  public Future<Integer> claimStore(boolean isForced) {
    return end.future().map(2);
  }

  @Override
  public Future<TopicRestoreReport> restoreTopic(RestoreRequest request) {
    return end.future()
        .map(new TopicRestoreReport(RestoreSource.STORE, 1, 0, List.of(), List.of()));
  }

  @Override
  public Future<BackupReply> backUp(NodeId controller, String backupId) {
    throw new UnsupportedOperationException();
  }
}
