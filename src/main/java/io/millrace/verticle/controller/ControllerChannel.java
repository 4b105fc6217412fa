package io.millrace.verticle.controller;

import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.vertx.core.Future;

/** The channel to the controller, on whichever node it is. */
@FunctionalInterface
interface ControllerChannel {
  /**
   * Sends a command; completes once its changes are committed, and fails with {@link
   * io.millrace.model.StreamException}.
   */
  Future<ControllerResult> send(ControllerCommand<?> command, int timeoutMs);

  /** As {@link #send}, for a caller that reads the result. */
  default <R extends ControllerResult> Future<R> execute(
      ControllerCommand<R> command, int timeoutMs) {
    return send(command, timeoutMs).map(command::resultOf);
  }
}
