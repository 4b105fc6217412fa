package io.millrace.endpoint.session;

import static io.millrace.model.quota.QuotaKey.CONSUMER_BYTE_RATE;
import static io.millrace.model.quota.QuotaKey.PRODUCER_BYTE_RATE;
import static io.millrace.model.quota.QuotaKey.REQUEST_PERCENTAGE;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.quota.QuotaKey;
import io.millrace.protocol.stream.message.CancelOutput;
import io.millrace.protocol.stream.message.OpenOutput;
import io.millrace.protocol.stream.message.Produce;
import io.millrace.protocol.stream.message.ProduceBatches;
import io.millrace.protocol.stream.message.ProduceIf;
import io.millrace.protocol.stream.message.ProduceOnce;
import io.millrace.protocol.stream.message.ProducePlaced;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.ProduceRound;
import io.millrace.protocol.stream.message.ProduceTransaction;
import io.millrace.protocol.stream.message.ProduceWithId;
import io.millrace.protocol.stream.message.SetPresence;
import io.millrace.protocol.stream.message.Throttle;
import io.millrace.protocol.stream.message.WriteOutput;
import io.millrace.quota.ClientQuotas;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;
import org.apache.avro.specific.SpecificRecord;

/**
 * The throttling of a session by the quotas of its client. If it sends too much, the socket is not
 * read for a while; if it reads too much, its records wait in the log.
 *
 * <p>Threading: its session's.
 */
public final class SessionThrottle {
  /** Clients take a server for dead that is silent for some seconds. */
  private static final long REPEATED_AFTER_MS = 1_000;

  /** Credit, acknowledgements and commits grow by less than this when they are inflated. */
  private static final int FREE_INFLATION_BYTES = 4_096;

  private final StreamSession session;
  private long inflationBytes;
  private boolean isPaused;
  private long pausedUntilNanos;

  /**
   * Whether a write was refused that the client will resend. The session takes no later one, and
   * ends after the pause.
   */
  private boolean hasRefused;

  private boolean isReceiving = true;

  SessionThrottle(StreamSession session) {
    this.session = session;
  }

  /** Notes by how much the next message has grown when it was inflated. */
  public void onInflated(long addedBytes) {
    inflationBytes += addedBytes > FREE_INFLATION_BYTES ? addedBytes : 0;
  }

  /** Has the session handle a message, and counts it. */
  void admit(SpecificRecord message, ByteBuf frame) {
    long inflatedBytes = inflationBytes;
    inflationBytes = 0;
    if (session.quotas().isUnlimited() && !hasRefused) {
      session.handle(message, frame);
      return;
    }
    boolean isWrite = hasRecords(message) || message instanceof SetPresence;
    if (hasRecords(message) && (hasRefused || session.quotas().refusesWrites())) {
      hasRefused |= Request.silentTopic(message) == null;
      refuse(message, ClientQuotas.OVERDRAWN);
    } else {
      session.handle(message, frame);
      long bytes =
          isWrite ? Math.max(frame.readableBytes(), WrittenBytes.of(message)) : inflatedBytes;
      session.quotas().use(PRODUCER_BYTE_RATE, (double) bytes);
    }
    pause(isWrite || inflatedBytes > 0);
  }

  void refuse(SpecificRecord message, String reason) {
    session.loop().meters(message).onError(ErrorCode.QUOTA_EXCEEDED.name());
    session.fail(message, new StreamException(ErrorCode.QUOTA_EXCEEDED, reason));
  }

  boolean isPaused() {
    return isPaused;
  }

  private static boolean hasRecords(SpecificRecord message) {
    return message instanceof Produce
        || message instanceof ProducePlaced
        || message instanceof ProduceRound
        || message instanceof ProduceRecords
        || message instanceof ProduceIf
        || message instanceof ProduceOnce
        || message instanceof ProduceBatches
        || message instanceof ProduceWithId
        || message instanceof ProduceTransaction
        || message instanceof OpenOutput
        || message instanceof WriteOutput
        || message instanceof CancelOutput;
  }

  /** See {@link ClientQuotas#hasLowWriteRate}. */
  public boolean hasLowWriteRate() {
    return session.quotas().hasLowWriteRate();
  }

  /** Counts the bytes by which a partition has expanded a compressed batch. */
  public void onExpanded(long addedBytes) {
    if (addedBytes > 0) {
      session.quotas().use(PRODUCER_BYTE_RATE, (double) addedBytes);
      pause(true);
    }
  }

  private int pauseMs(boolean hasWritten) {
    ClientQuotas quotas = session.quotas();
    if (hasRefused) {
      return Math.max(1, quotas.pauseMs(PRODUCER_BYTE_RATE));
    }
    return hasWritten ? quotas.pauseAfterWriteMs() : quotas.pauseMs(REQUEST_PERCENTAGE);
  }

  private void pause(boolean hasWritten) {
    // A single request cannot pause; the next one is refused.
    int pauseMs = session.transport().isLasting() ? pauseMs(hasWritten) : 0;
    if (pauseMs > 0) {
      pausedUntilNanos = session.loop().inMs(pauseMs);
      if (!isPaused) {
        isPaused = true;
        session.setPaused(true);
        continuePause();
      }
    }
  }

  private void continuePause() {
    SessionLoop loop = session.loop();
    long nowNanos = loop.nowNanos();
    long leftNanos =
        session.quotas().remainingPauseNanos(pausedUntilNanos - nowNanos, !session.isClosed());
    pausedUntilNanos = nowNanos + leftNanos;
    long leftMs = TimeUnit.NANOSECONDS.toMillis(leftNanos);
    if (leftMs <= 0) {
      isPaused = false;
      if (hasRefused) {
        session.goaway(ClientQuotas.OVERDRAWN);
      }
      session.setPaused(false);
      return;
    }
    session.send(new Throttle((int) leftMs, "the client has used up a quota"));
    loop.after(Math.min(leftMs, REPEATED_AFTER_MS), this::continuePause);
  }

  /** Counts records that were sent to the client. */
  public void onDelivered(long sizeBytes) {
    if (sizeBytes > 0) {
      session.loop().scheduler().onDelivered();
    }
    ClientQuotas quotas = session.quotas();
    if (quotas.isUnlimited()) {
      return;
    }
    quotas.use(CONSUMER_BYTE_RATE, (double) sizeBytes);
    pauseRecordsFor(CONSUMER_BYTE_RATE);
  }

  /** Holds records back if filtering has used up a quota. */
  public void onFiltered() {
    pauseRecordsFor(CONSUMER_BYTE_RATE, REQUEST_PERCENTAGE);
  }

  private void pauseRecordsFor(QuotaKey... keys) {
    int pauseMs = isReceiving ? session.quotas().pauseMs(keys) : 0;
    if (pauseMs > 0) {
      isReceiving = false;
      session
          .loop()
          .after(
              pauseMs,
              () -> {
                isReceiving = true;
                session.streams().pump();
              });
    }
  }

  /** Whether records of a queue may be locked: the client owes no time from any connection. */
  public boolean mayLock() {
    onDelivered(0);
    return isReceiving;
  }

  /** Whether the client may get records now. */
  public boolean isReceiving() {
    return isReceiving;
  }
}
