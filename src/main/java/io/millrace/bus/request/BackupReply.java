package io.millrace.bus.request;

/**
 * The reply to a {@link BackupRequest}; {@link io.millrace.model.BackupProgress} explains its
 * parts.
 */
public record BackupReply(long correlationId, boolean done, long backupMs, String waitsFor)
    implements BusReply {}
