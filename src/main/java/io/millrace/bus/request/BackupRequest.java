package io.millrace.bus.request;

/**
 * A request for a backup to the controller's node; answered at once by {@link BackupReply}.
 *
 * @param backupId the same in each repetition
 */
public record BackupRequest(long correlationId, Address<ReplyBatch> replyTo, String backupId)
    implements BusMessage {}
