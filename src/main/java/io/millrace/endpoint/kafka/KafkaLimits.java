package io.millrace.endpoint.kafka;

import io.millrace.endpoint.ConnectionMemory;
import io.millrace.model.config.KafkaSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.RequestSizes;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SecuritySettings.SecurityMode;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import java.util.concurrent.TimeUnit;

/**
 * The limits of one connection.
 *
 * @param isEnforced whether {@code security.mode} is {@code enforce}
 * @param maxHandshakeBytes size of a request before the client has logged in, if it must
 * @param requestSetting the name of the setting behind {@code maxRequestBytes}
 * @param maxInFlightRequests requests without a response
 * @param handshakeNanos time for the log-in or, while connections run short, the first request
 * @param requestNanos time for the rest of a request to arrive
 * @param maxReauthMs time until a client must log in again; 0 for never
 */
record KafkaLimits(
    boolean isEnforced,
    int maxHandshakeBytes,
    int maxRequestBytes,
    String requestSetting,
    int maxBatchBytes,
    int maxInFlightRequests,
    long maxInFlightBytes,
    long handshakeNanos,
    long requestNanos,
    long idleNanos,
    long maxReauthMs) {
  static KafkaLimits of(SettingValues settings, ConnectionMemory memory) {
    return new KafkaLimits(
        settings.get(SecuritySettings.SECURITY_MODE) == SecurityMode.ENFORCE,
        settings.get(ListenerSettings.HANDSHAKE_MAX_BYTES),
        memory.kafkaRequestBytes(settings),
        RequestSizes.kafkaRequestSetting(settings).name(),
        RequestSizes.batchBytes(settings),
        settings.get(KafkaSettings.CONNECTION_INFLIGHT_REQUESTS),
        settings.get(ListenerSettings.CONNECTION_INFLIGHT_BYTES),
        TimeUnit.MILLISECONDS.toNanos(settings.get(ListenerSettings.HANDSHAKE_TIMEOUT_MS)),
        TimeUnit.MILLISECONDS.toNanos(settings.get(ServerSettings.REQUEST_TIMEOUT_MS)),
        TimeUnit.MILLISECONDS.toNanos(settings.get(ListenerSettings.CONNECTIONS_MAX_IDLE_MS)),
        settings.get(KafkaSettings.CONNECTIONS_MAX_REAUTH_MS));
  }
}
