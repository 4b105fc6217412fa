package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The unsettled records of a worker. It renews the locks that are needed, and returns the records
 * that the program will not get in time, so that they keep their attempt.
 *
 * <p>Threading: the loop.
 */
final class WorkerLocks {
  private final EventLoop loop;
  private final WorkerAcknowledgements acknowledgements;
  private final BiConsumer<QueueRecord, StreamException> whenNotRenewed;
  private final List<QueueRecord> records = new ArrayList<>();

  /**
   * @param whenNotRenewed is told of a failed renewal of a record that the program has
   */
  WorkerLocks(
      EventLoop loop,
      WorkerAcknowledgements acknowledgements,
      BiConsumer<QueueRecord, StreamException> whenNotRenewed) {
    this.loop = loop;
    this.acknowledgements = acknowledgements;
    this.whenNotRenewed = whenNotRenewed;
  }

  void addAll(List<QueueRecord> arrived) {
    records.addAll(arrived);
  }

  /** Notes that the program will still take the records that wait. */
  void keepWaiting() {
    long nowNanos = loop.nanoTime();
    for (QueueRecord record : records) {
      if (record.lock().isWaiting()) {
        record.lock().needFrom(nowNanos);
      }
    }
  }

  /** Renews or returns the records for which it is time. */
  void onTick(boolean isConnected) {
    long nowNanos = loop.nanoTime();
    for (QueueRecord record : records) {
      RecordLock lock = record.lock();
      if (lock.isWaiting() && lock.isNearlyOver(nowNanos)) {
        returnIfWaiting(record);
      }
      if (isConnected && !lock.isSettled() && lock.isDueForRenewal(nowNanos)) {
        renew(record, nowNanos);
      }
    }
    records.removeIf(record -> record.lock().isSettled() || record.lock().isLongOver(nowNanos));
  }

  /**
   * Renews the locks of the program's records, by which a new stream learns that it holds them.
   *
   * @return completes when all are answered
   */
  Future<?> carryOver() {
    long nowNanos = loop.nanoTime();
    List<Future<Void>> renewals = new ArrayList<>();
    for (QueueRecord record : records) {
      if (!record.lock().isSettled() && record.lock().isNeeded(nowNanos)) {
        renewals.add(renew(record, nowNanos));
      }
    }
    return Future.join(renewals);
  }

  private Future<Void> renew(QueueRecord record, long nowNanos) {
    record.lock().onRenewing(nowNanos);
    return acknowledgements
        .addOwn(record, WorkerAcknowledgements.RENEW, null, "")
        .onSuccess(renewed -> record.lock().onRenewed(nowNanos))
        .onFailure(failure -> onNotRenewed(record, ClientExceptions.of(failure)));
  }

  /**
   * A queue that forbids renewals refuses with the code of an ended lock, and names its setting.
   */
  static boolean isLost(StreamException refusal) {
    return refusal.code() == ErrorCode.INVALID_RECORD_STATE
        && !String.valueOf(refusal.getMessage()).contains("share.renew.acknowledge.enable");
  }

  private void onNotRenewed(QueueRecord record, StreamException failure) {
    if (isLost(failure)) {
      record.lock().withdraw();
    }
    if (!record.lock().isWaiting() && !record.lock().isSettled()) {
      whenNotRenewed.accept(record, failure);
    }
  }

  /** Whether the program has a record that it may still answer for. */
  boolean hasGiven() {
    long nowNanos = loop.nanoTime();
    return records.stream()
        .map(QueueRecord::lock)
        .anyMatch(lock -> !lock.isWaiting() && !lock.isSettled() && lock.isNeeded(nowNanos));
  }

  /** Returns the records that the program was not given. */
  void returnWaiting() {
    records.forEach(this::returnIfWaiting);
  }

  private void returnIfWaiting(QueueRecord record) {
    if (record.lock().withdraw()) {
      acknowledgements.addOwn(record, WorkerAcknowledgements.RETURN, 0L, "");
    }
  }

  /** Lets go of all records. Those that the program was given have used their attempt. */
  void releaseAll() {
    returnWaiting();
    for (QueueRecord record : records) {
      if (record.lock().settle()) {
        acknowledgements.addOwn(record, WorkerAcknowledgements.RELEASE, null, "");
      }
    }
    records.clear();
  }
}
