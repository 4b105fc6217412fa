package io.millrace.bus.client;

import io.millrace.bus.LoopBus;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.BackupReply;
import io.millrace.bus.request.BackupRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.vertx.core.Future;
import java.util.concurrent.TimeUnit;

/**
 * The client of the node that writes the backups.
 *
 * <p>Threading: the loop of its {@link LoopBus}.
 */
public final class BackupClient {
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final String SILENT = "the controller does not answer";

  private final LoopBus loop;
  private final NodeId self;

  public BackupClient(LoopBus loop, NodeId self) {
    this.loop = loop;
    this.self = self;
  }

  /** Makes or repeats a request; fails with a retriable error if the node is silent. */
  public Future<BackupReply> request(NodeId controller, String backupId) {
    PendingCall<BackupReply> call =
        new PendingCall<>(loop, BackupReply.class, loop.nowNanos() + WAIT_NANOS, SILENT);
    boolean isHere = controller.equals(self);
    BackupRequest request =
        new BackupRequest(
            call.correlationId(), isHere ? loop.address() : loop.nodeAddress(), backupId);
    Runnable fail = () -> call.fail(ErrorCode.LEADER_NOT_AVAILABLE, SILENT);
    if (!loop.bus()
        .sender(isHere ? Addresses.backups() : Addresses.nodeBackups(controller))
        .send(request, mayHaveLeft -> fail.run())) {
      fail.run();
    }
    return call.future();
  }
}
