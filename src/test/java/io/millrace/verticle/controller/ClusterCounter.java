package io.millrace.verticle.controller;

import static io.millrace.partition.ReplicationHistory.check;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.log.Batches;
import io.millrace.model.BatchResult;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyResult;
import io.millrace.model.PartitionId;
import io.millrace.partition.SimulatedKeys;
import io.millrace.partition.SimulatedKeys.Found;
import io.millrace.partition.TestBatches;
import io.millrace.record.BatchHeader;
import io.millrace.record.TransactionMarker;
import io.millrace.testing.SimulatedTime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Writers in a {@link ClusterWorld} that count one key up: each looks it up, and appends the next
 * number if the key is still at that offset. It sends the same batch again until it has won or
 * lost. Transactions set the counter to 0, unless they are aborted.
 *
 * <p>Held all the while: LookupNeverGoesBack. At the end, against the committed log:
 * NoStepLostOrDoubled, WinnersAreWritten, LookupIsLatest, ConflictIsReal and NothingHangs.
 */
final class ClusterCounter {
  private static final String KEY = "counter";
  static final String RESET = KEY + "=0";

  private static final int WRITERS = 3;
  private static final long FIRST_PRODUCER_ID = 1_000_000;
  private static final long ANSWER_NANOS = 700 * SimulatedTime.MS;

  private final ClusterWorld world;
  private final List<KeyResult> lookups = new ArrayList<>();
  private final Set<Long> conflicts = new HashSet<>();

  /** The producer ids of the steps that have won, by their offsets. */
  private final Map<Long, Long> winners = new HashMap<>();

  /** The highest end offset of an index that has answered, by leader epoch. */
  private final TreeMap<Integer, Long> answeredEnds = new TreeMap<>();

  private PartitionId partition;
  private long nextProducerId = FIRST_PRODUCER_ID;
  private int busyWriters;
  private boolean stopped;

  ClusterCounter(ClusterWorld world) {
    this.world = world;
  }

  void begin(PartitionId id) {
    partition = id;
    for (busyWriters = 0; busyWriters < WRITERS; busyWriters++) {
      lookUp();
    }
  }

  /** Begins no further step. */
  void stop() {
    stopped = true;
  }

  int steps() {
    return winners.size();
  }

  int conflicts() {
    return conflicts.size();
  }

  private void lookUp() {
    if (stopped) {
      busyWriters--;
      return;
    }
    this.<Found>ask(
        this::find,
        found -> {
          if (found.result().error() == ErrorCode.NONE) {
            long next = found.value() == null ? 1 : Long.parseLong(found.value()) + 1;
            append(nextProducerId++, found.result().offsets().get(0), next);
          } else {
            later(this::lookUp);
          }
        },
        this::lookUp);
  }

  /** A leader that others have replaced by consent may lag, until it hears of that. */
  private void find(SimulatedKeys keys, Consumer<Found> back) {
    TreeMap<Integer, Long> before = new TreeMap<>(answeredEnds);
    keys.find(
        KEY,
        found -> {
          if (found.result().error() == ErrorCode.NONE) {
            long end = found.result().indexedEndOffset();
            check(
                before.headMap(found.leaderEpoch(), true).values().stream()
                    .allMatch(earlier -> earlier <= end),
                "LookupNeverGoesBack: %s after %s",
                found,
                before);
            answeredEnds.merge(found.leaderEpoch(), end, Math::max);
            lookups.add(found.result());
          }
          back.accept(found);
        });
  }

  /** Each step has a producer id of its own, so that a late copy is no other step's duplicate. */
  private void append(long producerId, long keyOffset, long number) {
    Runnable again = () -> append(producerId, keyOffset, number);
    this.<BatchResult>ask(
        (keys, back) ->
            keys.append(
                TestBatches.keyed(TestBatches.from(producerId, 0, 0), KEY + "=" + number),
                new ClientCondition.KeyOffset(keyOffset),
                back::accept),
        result -> {
          if (result.error() == ErrorCode.NONE) {
            winners.put(result.baseOffset(), producerId);
            later(this::lookUp);
          } else if (result.error() == ErrorCode.APPEND_CONDITION_FAILED) {
            conflicts.add(result.actualOffset());
            later(this::lookUp);
          } else {
            later(again);
          }
        },
        again);
  }

  private <T> void ask(
      BiConsumer<SimulatedKeys, Consumer<T>> request, Consumer<T> onAnswer, Runnable onSilence) {
    AtomicBoolean isOver = new AtomicBoolean();
    world.<T>fromClient(
        world.likelyLeader(partition),
        (node, back) -> node.keys(partition).ifPresent(keys -> request.accept(keys, back)),
        answer -> {
          if (!isOver.getAndSet(true)) {
            onAnswer.accept(answer);
          }
        });
    world
        .time()
        .after(
            ANSWER_NANOS,
            () -> {
              if (!isOver.getAndSet(true)) {
                onSilence.run();
              }
            });
  }

  private void later(Runnable what) {
    world.time().after(world.time().between(0, 40), what);
  }

  /** Called when the world has healed and ended. */
  void finish() {
    TreeMap<Long, ByteBuffer> records = committedRecords();
    Map<Long, Long> written = new HashMap<>();
    long number = 0;
    for (Map.Entry<Long, ByteBuffer> record : records.entrySet()) {
      ByteBuffer batch = record.getValue();
      long next = Long.parseLong(UTF_8.decode(Batches.recordsIn(batch).get(0).value()).toString());
      if (!BatchHeader.isTransactional(batch, 0)) {
        check(next == number + 1, "NoStepLostOrDoubled: %s follows %s", next, number);
        written.put(record.getKey(), BatchHeader.producerId(batch, 0));
      }
      number = next;
    }
    check(busyWriters == 0, "NothingHangs: %s writers have no answer", busyWriters);
    check(written.equals(winners), "WinnersAreWritten: %s won, the log has %s", winners, written);
    for (KeyResult lookup : lookups) {
      long latest = Objects.requireNonNullElse(records.lowerKey(lookup.indexedEndOffset()), -1L);
      long found = Math.max(-1, lookup.offsets().get(0));
      check(found == latest, "LookupIsLatest: %s, not %s", lookup, latest);
    }
    conflicts.forEach(offset -> check(records.containsKey(offset), "ConflictIsReal: %s", offset));
  }

  /** The batches with the key by their offsets, without those of aborted transactions. */
  private TreeMap<Long, ByteBuffer> committedRecords() {
    TreeMap<Long, ByteBuffer> records = new TreeMap<>();
    Map<Long, Map<Long, ByteBuffer>> open = new HashMap<>();
    for (byte[] bytes : world.history(partition).committedBatches()) {
      ByteBuffer batch = ByteBuffer.wrap(bytes);
      Map<Long, ByteBuffer> ofProducer =
          open.computeIfAbsent(BatchHeader.producerId(batch, 0), any -> new HashMap<>());
      TransactionMarker marker = TransactionMarker.of(batch, 0);
      if (marker != null) {
        records.putAll(marker.isCommit() ? ofProducer : Map.of());
        ofProducer.clear();
      } else if (Batches.recordsIn(batch).get(0).key() != null) {
        (BatchHeader.isTransactional(batch, 0) ? ofProducer : records)
            .put(BatchHeader.baseOffset(batch, 0), batch);
      }
    }
    return records;
  }
}
