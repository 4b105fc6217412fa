package io.millrace.endpoint;

import io.millrace.bus.MemoryBudget;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SettingValues;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests that are being received on one event loop, each with its deadline. When the memory
 * for requests is used up, slow senders first lose the memory reserved for bytes that they have not
 * sent; if nobody can go on after that, the slowest request is refused.
 *
 * <p>A large request keeps its memory, because two halves would block each other. It is refused if
 * it stalls while others wait.
 *
 * <p>Threading: one event loop.
 */
public final class IncomingRequests {
  private static final Logger LOG = LoggerFactory.getLogger(IncomingRequests.class);

  /** How long requests may wait for memory, with no progress at all, before one is refused. */
  private static final long STANDSTILL_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long STALLED_TURN_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final MemoryBudget memory;
  private final long timeoutNanos;
  private final TimeSource time;
  private final Set<IncomingRequest> requests = new LinkedHashSet<>();
  private long tickedNanos;
  private long standstillNanos;
  private long grantsSeen;
  private long nextLogNanos;

  public IncomingRequests(MemoryBudget memory, SettingValues settings, TimeSource time) {
    this.memory = memory;
    this.time = time;
    this.timeoutNanos =
        TimeUnit.MILLISECONDS.toNanos(
            settings.get(ListenerSettings.SOCKET_REQUEST_RECEIVE_TIMEOUT_MS));
    this.tickedNanos = time.monotonicNanos();
    this.nextLogNanos = tickedNanos;
  }

  public void add(IncomingRequest request) {
    requests.add(request);
  }

  public void remove(IncomingRequest request) {
    requests.remove(request);
  }

  /** Checks every request; call it several times a second. */
  public void tick() {
    long nowNanos = time.monotonicNanos();
    long passedNanos = nowNanos - tickedNanos;
    tickedNanos = nowNanos;
    requests.stream()
        .filter(IncomingRequest::isIncomplete)
        .forEach(request -> request.memory().waited(passedNanos, request.receivedBytes()));
    refuseLate();
    if (memory.waiting() > 0 || memory.isTurnAwaited()) {
      requests.stream()
          .filter(one -> one.memory().hasTurn() && one.memory().stalledNanos() > STALLED_TURN_NANOS)
          .toList()
          .forEach(this::refuseSlow);
    }
    if (memory.waiting() == 0) {
      standstillNanos = 0;
    } else {
      makeRoom(passedNanos, nowNanos);
    }
  }

  private void refuseLate() {
    List<IncomingRequest> late =
        requests.stream().filter(one -> one.memory().waitedNanos() > timeoutNanos).toList();
    for (IncomingRequest request : late) {
      requests.remove(request);
      request.refuse(
          new StreamException(
              ErrorCode.REQUEST_TIMED_OUT,
              "the rest of a frame did not arrive in time: send a whole frame within "
                  + TimeUnit.NANOSECONDS.toMillis(timeoutNanos)
                  + " ms (socket.request.receive.timeout.ms)"));
    }
  }

  private void makeRoom(long passedNanos, long nowNanos) {
    List<IncomingRequest> slow =
        requests.stream()
            .filter(one -> one.isIncomplete() && one.memory().heldBytes() > one.receivedBytes())
            .filter(one -> !one.memory().hasTurn() && one.memory().isSlow(one.receivedBytes()))
            .toList();
    if (!slow.isEmpty()) {
      log(slow, nowNanos);
      slow.forEach(IncomingRequest::releaseRest);
    }
    long grants = memory.grants();
    standstillNanos = grants == grantsSeen ? standstillNanos + passedNanos : 0;
    grantsSeen = grants;
    if (standstillNanos > STANDSTILL_NANOS) {
      standstillNanos = 0;
      refuseSlowest();
    }
  }

  private void log(List<IncomingRequest> slow, long nowNanos) {
    if (nowNanos - nextLogNanos < 0) {
      return;
    }
    nextLogNanos = nowNanos + LOG_INTERVAL_NANOS;
    IncomingRequest first = slow.get(0);
    LOG.warn(
        "memory for requests is used up (request.memory.bytes={}): released the memory reserved for"
            + " unsent bytes of {} slow senders; {} has sent {} of {} bytes in {} ms",
        memory.limitBytes(),
        slow.size(),
        first.peer(),
        first.receivedBytes(),
        first.memory().sizeBytes(),
        TimeUnit.NANOSECONDS.toMillis(first.memory().waitedNanos()));
  }

  /** All memory is held by incomplete requests, so one of them is refused. */
  private void refuseSlowest() {
    Optional<IncomingRequest> slowest =
        requests.stream()
            .filter(one -> one.heldBytes() > 0)
            .filter(
                one ->
                    !one.memory().hasTurn() && !(one.isIncomplete() && one.memory().isArriving()))
            .max(Comparator.comparingLong(one -> one.memory().waitedNanos()));
    slowest.ifPresent(this::refuseSlow);
  }

  private void refuseSlow(IncomingRequest request) {
    LOG.warn(
        "memory for requests is used up (request.memory.bytes={}) and other requests wait:"
            + " closing the connection of {}, which holds {} bytes for an incomplete request",
        memory.limitBytes(),
        request.peer(),
        request.heldBytes());
    requests.remove(request);
    request.refuse(
        new StreamException(
            ErrorCode.THROTTLED,
            "this request arrived too slowly while others waited for its memory"
                + " (request.memory.bytes): send it again, faster or in smaller parts"));
  }
}
