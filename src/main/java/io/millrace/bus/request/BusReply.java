package io.millrace.bus.request;

/** A reply to the message that was sent with this correlation id. */
public sealed interface BusReply extends BusMessage
    permits ShardReply,
        MetadataReply,
        CoordinatorReply,
        ReplicaFetchReply,
        HelloReply,
        NodeReportReply,
        BackupReply,
        ControllerReply,
        MetadataFetchReply {
  long correlationId();
}
