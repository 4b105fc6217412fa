package io.millrace.endpoint.kafka;

import static io.millrace.model.quota.QuotaKey.CONSUMER_BYTE_RATE;
import static io.millrace.model.quota.QuotaKey.PRODUCER_BYTE_RATE;
import static io.millrace.model.quota.QuotaKey.REQUEST_PERCENTAGE;

import io.millrace.protocol.kafka.ResponseEncoder;
import io.millrace.quota.ClientQuotas;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.jspecify.annotations.Nullable;

/**
 * The throttling of a connection by the quotas of its client. Requests are answered at once, with
 * the time for which the connection is not read afterwards (KIP-219). Before the log-in nothing is
 * limited, since until then all clients are the same user.
 *
 * <p>Threading: the connection's event loop.
 */
final class RequestThrottle {
  private final KafkaConnection connection;
  private boolean isPaused;
  private long pausedUntilNanos;

  /**
   * Whether a write was refused that the client will resend. The connection ends after the pause.
   */
  private boolean hasRefused;

  RequestThrottle(KafkaConnection connection) {
    this.connection = connection;
  }

  /** Called when a call starts; errors of quotas are only for versions that know them (KIP-599). */
  void onStart(KafkaCall call) {
    ClientQuotas quotas = connection.quotas();
    if (!quotas.isUnlimited()) {
      String clientId = call.head().clientId();
      quotas.identify(clientId == null ? "" : clientId);
      quotas.setLenient(
          switch (call.head().api()) {
            case CREATE_TOPICS -> call.version() < 6;
            case DELETE_TOPICS -> call.version() < 5;
            case CREATE_PARTITIONS -> call.version() < 3;
            default -> true;
          });
    }
  }

  /**
   * Counts a call that is about to be answered, except for the bytes that it has written. If its
   * client must pause, the answer says so.
   *
   * @param answer null if the client wants none
   */
  void onAnswer(KafkaCall call, @Nullable ApiMessage answer) {
    ClientQuotas quotas = connection.quotas();
    if (quotas.isUnlimited() || connection.mustLogIn()) {
      return;
    }
    int pauseMs = quotas.pauseAfterChangesMs();
    if (call.head().api() == ApiMessageType.PRODUCE) {
      pauseMs = hasRefused ? quotas.pauseMs(PRODUCER_BYTE_RATE) : quotas.pauseAfterWriteMs();
    } else if (answer instanceof FetchResponseData || answer instanceof ShareFetchResponseData) {
      quotas.use(CONSUMER_BYTE_RATE, (double) recordBytes(answer));
      pauseMs = quotas.pauseMs(REQUEST_PERCENTAGE, CONSUMER_BYTE_RATE);
    } else {
      pauseMs = Math.max(pauseMs, quotas.pauseMs(REQUEST_PERCENTAGE));
    }
    if (pauseMs > 0) {
      isPaused = true;
      pausedUntilNanos = connection.loop().nowNanos() + TimeUnit.MILLISECONDS.toNanos(pauseMs);
      if (answer != null) {
        tell(answer, pauseMs);
      }
    }
  }

  private static long recordBytes(ApiMessage answer) {
    return ResponseEncoder.recordsOf(answer).mapToLong(BaseRecords::sizeInBytes).sum();
  }

  /** Nearly all responses have this field, but no type in common that has it. */
  private static void tell(ApiMessage answer, int pauseMs) {
    try {
      answer.getClass().getMethod("setThrottleTimeMs", int.class).invoke(answer, pauseMs);
    } catch (NoSuchMethodException e) {
      // As in SaslAuthenticate; the connection pauses all the same.
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot set the throttle time of " + answer.getClass(), e);
    }
  }

  /**
   * Decides whether a write is refused. After one with acks, all are, so that none overtakes it.
   */
  boolean refusesWrite(boolean isSilent) {
    boolean refuses = hasRefused || connection.quotas().refusesWrites();
    hasRefused |= refuses && !isSilent;
    return refuses;
  }

  boolean hasRefused() {
    return hasRefused;
  }

  boolean isPaused() {
    return isPaused;
  }

  /** Ends the pause if its time is over; true if it does. */
  boolean tryResume(long nowNanos) {
    long leftNanos =
        connection
            .quotas()
            .remainingPauseNanos(pausedUntilNanos - nowNanos, !connection.isDisconnected());
    pausedUntilNanos = nowNanos + leftNanos;
    boolean isOver = isPaused && leftNanos <= 0;
    isPaused &= !isOver;
    return isOver;
  }
}
