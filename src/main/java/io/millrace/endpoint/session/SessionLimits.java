package io.millrace.endpoint.session;

import io.millrace.model.config.GroupSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SecuritySettings.SecurityMode;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StreamSettings;
import java.util.concurrent.TimeUnit;

/** The limits of sessions, read once from the settings, where each is documented. */
public record SessionLimits(
    boolean loginRequired,
    int maxStreams,
    int maxMembers,
    int maxPartitions,
    int maxLockedRecords,
    int maxPatternSize,
    int maxInFlightRequests,
    long maxInFlightBytes,
    int handshakeMaxBytes,
    int maxFrameBytes,
    int messageMaxBytes,
    int fetchMaxBytes,
    int tailBufferBytes,
    int batchBytes,
    int batchLingerMs,
    int requestTimeoutMs,
    int goawayDelayMs,
    long urlCreditRecords,
    long urlCreditBytes,
    long pingIntervalNanos,
    boolean isPingIntervalSet,
    long pingTimeoutNanos,
    long handshakeTimeoutNanos,
    long idleTimeoutNanos) {
  static SessionLimits of(SettingValues settings) {
    return new SessionLimits(
        settings.get(SecuritySettings.SECURITY_MODE) == SecurityMode.ENFORCE,
        settings.get(StreamSettings.STREAM_MAX_PER_CONNECTION),
        settings.get(StreamSettings.STREAM_MAX_GROUP_MEMBERS),
        settings.get(StreamSettings.STREAM_MAX_PARTITIONS),
        settings.get(StreamSettings.STREAM_MAX_LOCKED_RECORDS),
        settings.get(GroupSettings.GROUP_CONSUMER_PATTERN_MAX_SIZE),
        settings.get(StreamSettings.STREAM_MAX_INFLIGHT_REQUESTS),
        settings.get(ListenerSettings.CONNECTION_INFLIGHT_BYTES),
        settings.get(ListenerSettings.HANDSHAKE_MAX_BYTES),
        settings.get(ListenerSettings.SOCKET_REQUEST_MAX_BYTES),
        settings.get(StreamSettings.STREAM_MESSAGE_MAX_BYTES),
        settings.get(StreamSettings.STREAM_FETCH_MAX_BYTES),
        settings.get(StreamSettings.STREAM_TAIL_BUFFER_BYTES),
        settings.get(StreamSettings.STREAM_BATCH_BYTES),
        settings.get(StreamSettings.STREAM_BATCH_LINGER_MS),
        settings.get(ServerSettings.REQUEST_TIMEOUT_MS),
        settings.get(StreamSettings.STREAM_GOAWAY_DELAY_MS),
        settings.get(StreamSettings.STREAM_URL_CREDIT_RECORDS),
        settings.get(StreamSettings.STREAM_URL_CREDIT_BYTES),
        TimeUnit.MILLISECONDS.toNanos(settings.get(StreamSettings.STREAM_PING_INTERVAL_MS)),
        settings.given().containsKey(StreamSettings.STREAM_PING_INTERVAL_MS.name()),
        TimeUnit.MILLISECONDS.toNanos(settings.get(StreamSettings.STREAM_PING_TIMEOUT_MS)),
        TimeUnit.MILLISECONDS.toNanos(settings.get(ListenerSettings.HANDSHAKE_TIMEOUT_MS)),
        TimeUnit.MILLISECONDS.toNanos(settings.get(ListenerSettings.CONNECTIONS_MAX_IDLE_MS)));
  }
}
