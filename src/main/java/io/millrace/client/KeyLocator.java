package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.message.KeysLocated;
import io.millrace.protocol.stream.message.LocateKeys;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.Welcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The locator of one indexed topic's keys: it asks the broker which partitions hold the keys of the
 * records that wait, many at a time, and passes the records on in their order. Other writers may
 * have hashed a key differently, and only a record in the same partition replaces theirs.
 *
 * <p>Threading: the loop.
 */
final class KeyLocator implements Reply {
  private static final int MAX_RECORDS = 2_000;
  private static final int MAX_BYTES = 128 * 1024;
  private static final int RECORD_OVERHEAD_BYTES = 16;
  private static final int MESSAGE_OVERHEAD_BYTES = 512;
  private static final int IN_SEVERAL_PARTITIONS = -2;
  private static final int INDEX_FULL = -3;
  private static final int INDEX_INCOMPLETE = -4;

  private final TopicQueues queues;
  private final Connection connection;
  private final EventLoop loop;
  private final JitteredBackoff backoff;
  private final int timeoutMs;
  private final Runnable onChange;
  private List<ParkedRecord> round = List.of();
  private long roundBytes;
  private boolean isBusy;
  private int unsettled;
  private int failures;
  private @Nullable StreamException lastFailure;

  /**
   * @param onChange called when records wait no more
   */
  KeyLocator(
      TopicQueues queues,
      Connection connection,
      EventLoop loop,
      JitteredBackoff backoff,
      int timeoutMs,
      Runnable onChange) {
    this.queues = queues;
    this.connection = connection;
    this.loop = loop;
    this.backoff = backoff;
    this.timeoutMs = timeoutMs;
    this.onChange = onChange;
  }

  /** Asks about the first records that wait, unless an answer is still to come. */
  void proceed() {
    if (isBusy || unsettled > 0 || !queues.hasParked()) {
      return;
    }
    isBusy = true;
    round = new ArrayList<>();
    roundBytes = MESSAGE_OVERHEAD_BYTES;
    List<PlainRecord> keys = new ArrayList<>();
    for (ParkedRecord waiting : queues.firstParked(MAX_RECORDS)) {
      ProducerRecord record = waiting.recordFor(queues.topic());
      ByteBuffer key = record.partition() == ProducerRecord.ANY_PARTITION ? record.key() : null;
      long sizeBytes = RECORD_OVERHEAD_BYTES + (key == null ? 0L : key.remaining());
      if (!round.isEmpty()
          && roundBytes + sizeBytes > Math.min(MAX_BYTES, connection.maxFrameBytes())) {
        break;
      }
      roundBytes += sizeBytes;
      round.add(waiting);
      keys.add(
          new PlainRecord(
              key, record.value() == null ? null : ByteBuffer.allocate(0), List.of(), null, null));
    }
    if (keys.stream().allMatch(one -> one.getKey() == null)) {
      passOnAsUsual();
    } else {
      connection.request(
          id -> new LocateKeys(id, queues.topic(), keys, KeyRequests.brokerTimeoutMs(timeoutMs)),
          timeoutMs,
          this);
    }
  }

  @Override
  public @Nullable StreamException beforeSend(Welcome broker) {
    return roundBytes <= broker.getMaxFrameBytes()
        ? null
        : new StreamException(
            ErrorCode.MESSAGE_TOO_LARGE, "a key is larger than the broker accepts");
  }

  @Override
  public void onAnswer(SpecificRecord answer) {
    if (answer instanceof KeysLocated located && located.getPartitions().size() == round.size()) {
      passOn(located.getPartitions());
    } else {
      onFailure(ClientExceptions.unexpected(answer));
    }
  }

  @Override
  public void onFailure(StreamException failure) {
    if (failure.retriable()
        || (failure.code() == ErrorCode.MESSAGE_TOO_LARGE && round.size() > 1)) {
      lastFailure = failure;
      loop.schedule(backoff.delayMs(++failures), this::endRound);
    } else {
      round.forEach(waiting -> queues.fail(waiting, failure));
      endRound();
    }
  }

  private void passOnAsUsual() {
    passOn(Collections.nCopies(round.size(), ProducerRecord.ANY_PARTITION));
  }

  private void passOn(List<Integer> partitions) {
    failures = 0;
    lastFailure = null;
    // A deleted key may change its partition, so the next answer must see the deletion.
    boolean deletes =
        IntStream.range(0, round.size())
            .anyMatch(
                at ->
                    partitions.get(at) >= 0
                        && round.get(at).recordFor(queues.topic()).value() == null);
    for (int at = 0; at < round.size(); at++) {
      ParkedRecord waiting = round.get(at);
      int partition = partitions.get(at);
      if (partition == IN_SEVERAL_PARTITIONS) {
        queues.fail(
            waiting,
            new StreamException(
                ErrorCode.KEY_IN_SEVERAL_PARTITIONS,
                "the key is in several partitions of '%s', which a lookup lists; name each in a record to delete it there"
                    .formatted(queues.topic())));
      } else if (partition == INDEX_FULL || partition == INDEX_INCOMPLETE) {
        queues.fail(
            waiting,
            new StreamException(
                partition == INDEX_FULL ? ErrorCode.KEY_INDEX_FULL : ErrorCode.KEY_INDEX_INCOMPLETE,
                "the key index of '%s' cannot tell where the key is; name its partition"
                    .formatted(queues.topic())));
      } else if (deletes && partition >= 0) {
        unsettled++;
        queues.release(waiting, partition, this::onSettled);
      } else {
        queues.release(waiting, partition, () -> {});
      }
    }
    endRound();
  }

  private void onSettled() {
    if (--unsettled == 0) {
      loop.execute(this::proceed);
    }
  }

  private void endRound() {
    round = List.of();
    isBusy = false;
    onChange.run();
    loop.execute(this::proceed);
  }

  /** The reason why the last question got no answer; null if it got one. */
  @Nullable StreamException lastFailure() {
    return lastFailure;
  }

  /** The error of records that have waited for too long; they are not written. */
  StreamException timedOut() {
    StreamException last = lastFailure;
    return new StreamException(
        last == null || SendFailures.leavesOutcomeOpen(last.code())
            ? ErrorCode.REQUEST_TIMED_OUT
            : last.code(),
        "the partition of the key was not found within delivery.timeout.ms"
            + (last == null ? "" : ": " + last.getMessage()));
  }
}
