package io.millrace.endpoint.session;

import io.millrace.endpoint.BoundedCalls;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyResult;
import io.millrace.model.StreamException;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.record.KeyHash;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The partitions that hold the keys of records which name no partition, in a topic with a key
 * index. Writers such as librdkafka hash keys differently, and a record in another partition would
 * neither replace nor delete the one that is there. A deleted key stays in the partition of its
 * tombstone, or a reader could get that after the next value.
 *
 * <p>Threading: its loop's event loop.
 */
public final class KeyPartitions {
  /** The record goes where it would without an index. */
  public static final int AS_USUAL = -1;

  /** The record cannot have its effect, because several partitions hold its key. */
  public static final int SEVERAL = -2;

  // The record might miss its key, because an index does not answer.
  private static final int INDEX_FULL = -3;
  private static final int INDEX_INCOMPLETE = -4;

  private static final int PARTITIONS_AT_ONCE = 16;

  /** Errors of an index that waiting does not end; INVALID_REQUEST if it was just turned off. */
  private static final Set<ErrorCode> NO_INDEX =
      EnumSet.of(
          ErrorCode.KEY_INDEX_FULL, ErrorCode.KEY_INDEX_INCOMPLETE, ErrorCode.INVALID_REQUEST);

  private final SessionLoop loop;
  private final TopicImage topic;
  private final List<PlainRecord> records;
  private final boolean isConditional;
  private boolean hasMisplacedKey;

  /**
   * @param records must not change while they are looked up
   * @param isConditional whether they are written under a condition on their key
   */
  public KeyPartitions(
      SessionLoop loop, TopicImage topic, List<PlainRecord> records, boolean isConditional) {
    this.loop = loop;
    this.topic = topic;
    this.records = records;
    this.isConditional = isConditional;
  }

  /** Whether writes to a topic look up their keys first. */
  public static boolean areLookedUp(TopicImage topic) {
    return topic.partitions().size() > 1 && topic.settings().get(TopicSettings.KEY_INDEX_ENABLE);
  }

  public TopicImage topic() {
    return topic;
  }

  public List<PlainRecord> records() {
    return records;
  }

  /** Whether the last lookup has met a key or its tombstone outside the partition of its hash. */
  public boolean hasMisplacedKey() {
    return hasMisplacedKey;
  }

  /**
   * Looks the keys up. A value whose key is in the partition of its hash needs no other partition.
   *
   * @return for each record a partition, {@link #AS_USUAL} or a refusal such as {@link #SEVERAL}
   */
  public Future<List<Integer>> find(long deadlineNanos) {
    List<PlainRecord> open =
        areLookedUp(topic) ? records.stream().filter(KeyPartitions::goesByKey).toList() : List.of();
    Map<ByteBuffer, List<Integer>> holders = new HashMap<>();
    Map<ByteBuffer, List<Integer>> tombstones = new HashMap<>();
    Map<Integer, List<ByteBuffer>> byHash =
        open.stream()
            .filter(record -> !needsOnlyHolder(record))
            .map(PlainRecord::getKey)
            .distinct()
            .collect(Collectors.groupingBy(this::hashed));
    return BoundedCalls.forEach(
            List.copyOf(byHash.entrySet()),
            PARTITIONS_AT_ONCE,
            own ->
                loop.clients()
                    .keys()
                    .find(topic, OptionalInt.of(own.getKey()), own.getValue(), deadlineNanos)
                    .onSuccess(answers -> KeyHolders.note(own.getValue(), answers, holders)))
        .map(
            asked ->
                open.stream()
                    .filter(
                        record -> needsOnlyHolder(record) || !holders.containsKey(record.getKey()))
                    .map(PlainRecord::getKey)
                    .toList())
        .compose(rest -> KeyHolders.find(loop, topic, rest, deadlineNanos, tombstones))
        .map(
            found -> {
              hasMisplacedKey =
                  Stream.concat(found.entrySet().stream(), tombstones.entrySet().stream())
                      .anyMatch(key -> !key.getValue().equals(List.of(hashed(key.getKey()))));
              return records.stream().map(record -> choose(record, found, tombstones)).toList();
            })
        .recover(
            cause ->
                !isConditional && isIndexMissing(cause)
                    ? withoutIndex(StreamException.of(cause).code(), deadlineNanos)
                    : Future.failedFuture(cause))
        .recover(this::unanswered);
  }

  private Future<List<Integer>> unanswered(Throwable cause) {
    if (isConditional || !(cause instanceof StreamException error)) {
      return Future.failedFuture(cause);
    }
    return Future.failedFuture(
        new StreamException(
            error.code(),
            "nothing was written, because the partitions of the keys in '%s' are not known (records that name their partition need no lookup): %s"
                .formatted(topic.name(), error.getMessage()),
            error));
  }

  /**
   * Places values by the indexes that do answer. One that does not can hide a key of another
   * partition's hash only if it has seen such keys, so most topics stay writable.
   */
  private Future<List<Integer>> withoutIndex(ErrorCode error, long deadlineNanos) {
    if (error == ErrorCode.INVALID_REQUEST) {
      return Future.succeededFuture(records.stream().map(record -> AS_USUAL).toList());
    }
    int refusal = error == ErrorCode.KEY_INDEX_FULL ? INDEX_FULL : INDEX_INCOMPLETE;
    List<ByteBuffer> keys =
        records.stream()
            .filter(KeyPartitions::goesByKey)
            .map(PlainRecord::getKey)
            .distinct()
            .toList();
    Map<ByteBuffer, List<Integer>> holders = new HashMap<>();
    List<Integer> hiding = new ArrayList<>();
    return BoundedCalls.forEach(
            IntStream.range(0, topic.partitions().size()).boxed().toList(),
            PARTITIONS_AT_ONCE,
            partition ->
                loop.clients()
                    .keys()
                    .find(topic, OptionalInt.of(partition), keys, deadlineNanos)
                    .transform(
                        asked -> {
                          if (asked.succeeded()) {
                            KeyHolders.note(keys, asked.result(), holders);
                          } else if (!isIndexMissing(asked.cause())) {
                            return Future.failedFuture(asked.cause());
                          } else if (String.valueOf(asked.cause().getMessage())
                              .endsWith(KeyResult.MISPLACED_KEYS)) {
                            hiding.add(partition);
                          }
                          return Future.succeededFuture(partition);
                        }))
        .map(
            asked ->
                records.stream()
                    .map(
                        one ->
                            mayMiss(one, holders.keySet(), hiding)
                                ? refusal
                                : choose(one, holders, Map.of()))
                    .toList());
  }

  private boolean mayMiss(PlainRecord record, Set<ByteBuffer> found, List<Integer> hiding) {
    ByteBuffer key = record.getKey();
    return goesByKey(record)
        && (record.getValue() == null
            || (!found.contains(key) && hiding.stream().anyMatch(one -> one != hashed(key))));
  }

  /** Whether an index that has failed like this will not answer later either. */
  public static boolean isIndexMissing(Throwable cause) {
    return NO_INDEX.contains(StreamException.of(cause).code());
  }

  private int choose(
      PlainRecord record,
      Map<ByteBuffer, List<Integer>> holders,
      Map<ByteBuffer, List<Integer>> tombstones) {
    ByteBuffer key = record.getKey();
    List<Integer> holding =
        goesByKey(record) ? (holders.containsKey(key) ? holders : tombstones).get(key) : null;
    if (holding == null) {
      return AS_USUAL;
    } else if (holding.size() > 1 && holders.containsKey(key) && needsOnlyHolder(record)) {
      return SEVERAL;
    }
    return holding.contains(hashed(key)) ? AS_USUAL : holding.get(0);
  }

  /** True if a record has a key, and names no partition. */
  public static boolean goesByKey(PlainRecord record) {
    return record.getKey() != null && record.getPartition() == null;
  }

  private boolean needsOnlyHolder(PlainRecord record) {
    return isConditional || record.getValue() == null;
  }

  private int hashed(ByteBuffer key) {
    return KeyHash.partitionFor(key, topic.partitions().size());
  }

  /**
   * Names the partitions that {@link #find} has returned in the records.
   *
   * @return the records that have got one
   * @throws StreamException KEY_IN_SEVERAL_PARTITIONS, KEY_INDEX_FULL or KEY_INDEX_INCOMPLETE
   */
  public List<PlainRecord> assign(List<Integer> partitions) {
    List<PlainRecord> moved = new ArrayList<>();
    for (int index = 0; index < records.size(); index++) {
      int partition = partitions.get(index);
      if (partition == SEVERAL) {
        throw new StreamException(
            ErrorCode.KEY_IN_SEVERAL_PARTITIONS,
            "the key of record %s is in several partitions of '%s', which a lookup lists; name one in each record. Nothing was written"
                .formatted(index, topic.name()));
      } else if (partition == INDEX_FULL || partition == INDEX_INCOMPLETE) {
        throw new StreamException(
            partition == INDEX_FULL ? ErrorCode.KEY_INDEX_FULL : ErrorCode.KEY_INDEX_INCOMPLETE,
            "the key index of '%s' cannot tell where the key of record %s is; name its partition. Nothing was written"
                .formatted(topic.name(), index));
      } else if (partition != AS_USUAL) {
        records.get(index).put("partition", partition);
        moved.add(records.get(index));
      }
    }
    return moved;
  }
}
