package io.millrace.endpoint.session;

import static io.millrace.model.quota.QuotaKey.CONSUMER_BYTE_RATE;
import static io.millrace.model.quota.QuotaKey.PRODUCER_BYTE_RATE;
import static io.millrace.model.quota.QuotaKey.REQUEST_PERCENTAGE;

import io.millrace.model.quota.QuotaKey;
import io.millrace.protocol.stream.message.Produce;
import io.millrace.protocol.stream.message.ProduceIf;
import io.millrace.protocol.stream.message.ProduceOnce;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.ProduceTransaction;
import io.millrace.protocol.stream.message.ProduceWithId;
import io.millrace.protocol.stream.message.SetPresence;
import io.millrace.protocol.stream.message.Throttle;
import io.millrace.quota.ClientQuotas;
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

  private final StreamSession session;
  private boolean isReceiving = true;

  SessionThrottle(StreamSession session) {
    this.session = session;
  }

  /** Counts a message of the client that was handled. */
  void onHandled(SpecificRecord message, int sizeBytes) {
    ClientQuotas quotas = session.quotas();
    if (quotas.isUnlimited()) {
      return;
    }
    boolean isWrite =
        message instanceof Produce
            || message instanceof ProduceRecords
            || message instanceof ProduceIf
            || message instanceof ProduceOnce
            || message instanceof ProduceWithId
            || message instanceof SetPresence
            || message instanceof ProduceTransaction;
    if (isWrite) {
      quotas.use(PRODUCER_BYTE_RATE, (double) Math.max(sizeBytes, WrittenBytes.of(message)));
    }
    // A single request cannot pause; the next one is refused.
    if (session.transport().isLasting()) {
      int pauseMs =
          isWrite
              ? quotas.pauseMs(REQUEST_PERCENTAGE, PRODUCER_BYTE_RATE)
              : quotas.pauseMs(REQUEST_PERCENTAGE);
      if (pauseMs > 0) {
        session.setPaused(true);
        pauseUntil(session.loop().inMs(pauseMs));
      }
    }
  }

  private void pauseUntil(long untilNanos) {
    SessionLoop loop = session.loop();
    long leftMs = TimeUnit.NANOSECONDS.toMillis(untilNanos - loop.nowNanos());
    if (leftMs <= 0) {
      session.setPaused(false);
      return;
    }
    session.send(new Throttle((int) leftMs, "the client has used up a quota"));
    loop.after(Math.min(leftMs, REPEATED_AFTER_MS), () -> pauseUntil(untilNanos));
  }

  /** Counts records that were sent to the client. */
  public void onDelivered(long sizeBytes) {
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
