package io.millrace.verticle.controller;

import io.millrace.metadata.RegistrationRecord;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.ProcessIncarnation;
import io.vertx.core.Future;
import java.util.concurrent.Callable;

/**
 * A channel to the controller that answers a registration only once its grant is in the node's
 * {@link RegistrationRecord}. Other commands pass through.
 *
 * <p>Threading: the metadata verticle's context.
 */
final class RecordedRegistration implements ControllerChannel {

  /** The runner of tasks that block. */
  @FunctionalInterface
  interface Worker {
    <T> Future<T> run(Callable<T> task);
  }

  private final ControllerChannel controller;
  private final RegistrationRecord record;
  private final Worker worker;

  RecordedRegistration(ControllerChannel controller, RegistrationRecord record, Worker worker) {
    this.controller = controller;
    this.record = record;
    this.worker = worker;
  }

  @Override
  public Future<ControllerResult> send(ControllerCommand<?> command, int timeoutMs) {
    if (!(command instanceof ControllerCommand.RegisterBroker register)) {
      return controller.send(command, timeoutMs);
    }
    return worker.run(record::next).compose(next -> register(register, next, timeoutMs));
  }

  private Future<ControllerResult> register(
      ControllerCommand.RegisterBroker command, ProcessIncarnation process, int timeoutMs) {
    BrokerRegistration registration = command.registration().of(process);
    // Replicas are marked as synced only in a cluster whose controllers all know the longer form.
    ControllerCommand<ControllerResult.Registered> sent =
        registration.synced().isEmpty()
            ? new ControllerCommand.RegisterBroker(command.clusterId(), registration)
            : new ControllerCommand.RegisterSyncedBroker(command.clusterId(), registration);
    return controller
        .execute(sent, timeoutMs)
        .compose(answer -> onGranted(process, answer), this::onRefused)
        .compose(
            answer ->
                process.equals(record.own())
                    ? Future.succeededFuture(answer)
                    : register(command, record.own(), timeoutMs));
  }

  private Future<ControllerResult> onGranted(
      ProcessIncarnation process, ControllerResult.Registered answer) {
    return worker.run(
        () -> {
          record.granted(process, answer.incarnation());
          return answer;
        });
  }

  private Future<ControllerResult> onRefused(Throwable error) {
    if (error instanceof StreamException known
        && known.code() == ErrorCode.DATA_DIRECTORY_INVALID) {
      return worker
          .run(() -> record.superseded(String.valueOf(known.getMessage())))
          .compose(Future::failedFuture);
    }
    return Future.failedFuture(error);
  }
}
