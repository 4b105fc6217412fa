package io.millrace.bus.request;

import io.millrace.model.control.ControllerCommand;

/**
 * A request to the cluster's controller, answered by one {@link ControllerReply} with its
 * correlation id.
 *
 * @param correlationId unique among the requests of its reply address
 * @param deadlineNanos monotonic; a request that is read later is not executed
 */
public record ControllerRequest(
    long correlationId,
    Address<ReplyBatch> replyTo,
    ControllerCommand<?> command,
    long deadlineNanos)
    implements BusMessage {}
