package io.millrace.bus.request;

/**
 * A message on the event bus. Messages are immutable, except for buffers, which have one owner at a
 * time.
 */
public sealed interface BusMessage
    permits ShardRequest,
        MetadataRequest,
        CoordinatorRequest,
        ControllerRequest,
        ImageUpdate,
        ReplicaFetchRequest,
        BusReply,
        ReplyBatch,
        HelloRequest,
        NodeReportRequest,
        BackupRequest,
        RaftEnvelope,
        RelayEnvelope,
        MetadataFetchRequest,
        OutboundMessage {
  /** The approximate size between nodes in bytes, without a few hundred for the envelope. */
  default long sizeBytes() {
    return 0;
  }

  /** Releases the buffers in the message, for a sender or receiver that does not use it. */
  default void discard() {}
}
