package io.millrace.bus.request;

import io.millrace.model.control.ControllerCommand;

/**
 * A request to this node's metadata service, answered by one {@link MetadataReply} with its
 * correlation id.
 */
public sealed interface MetadataRequest extends BusMessage {
  /** Unique among the requests of its reply address. */
  long correlationId();

  Address<ReplyBatch> replyTo();

  /** Answered by {@link MetadataReply.ProducerIdAllocated}. */
  record AllocateProducerId(long correlationId, Address<ReplyBatch> replyTo)
      implements MetadataRequest {}

  /** A command for the controller; answered by {@link MetadataReply.CommandExecuted}. */
  record ExecuteCommand(
      long correlationId, Address<ReplyBatch> replyTo, ControllerCommand<?> command)
      implements MetadataRequest {}
}
