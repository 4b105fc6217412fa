package io.millrace.endpoint.session;

import io.millrace.bus.client.KeyClient;
import io.millrace.endpoint.BoundedCalls;
import io.millrace.model.KeyOffsets;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** The search for the partitions that hold keys, in the key indexes of a whole topic. */
public final class KeyHolders {
  /** The offsets in one answer, which has one for each key and partition. */
  private static final int MAX_OFFSETS = 16_384;

  private KeyHolders() {}

  /**
   * Asks all partitions.
   *
   * @param tombstones gets the partitions in which each key was deleted
   * @return the partitions of each key that some partition has; fails as {@link KeyClient#find}
   */
  public static Future<Map<ByteBuffer, List<Integer>>> find(
      SessionLoop loop,
      TopicImage topic,
      List<ByteBuffer> keys,
      long deadlineNanos,
      Map<ByteBuffer, List<Integer>> tombstones) {
    List<ByteBuffer> distinct = keys.stream().distinct().toList();
    int step = Math.max(1, MAX_OFFSETS / topic.partitions().size());
    List<List<ByteBuffer>> questions = new ArrayList<>();
    for (int from = 0; from < distinct.size(); from += step) {
      questions.add(distinct.subList(from, Math.min(distinct.size(), from + step)));
    }
    Map<ByteBuffer, List<Integer>> holders = new HashMap<>();
    return BoundedCalls.forEach(
            questions,
            1,
            some ->
                loop.clients()
                    .keys()
                    .find(topic, OptionalInt.empty(), some, deadlineNanos)
                    .onSuccess(answers -> note(some, answers, holders))
                    .onSuccess(answers -> noteDeleted(some, answers, tombstones)))
        .map(holders);
  }

  private static void noteDeleted(
      List<ByteBuffer> keys, List<KeyOffsets> answers, Map<ByteBuffer, List<Integer>> tombstones) {
    for (KeyOffsets answer : answers) {
      for (int at : answer.deleted()) {
        tombstones.computeIfAbsent(keys.get(at), key -> new ArrayList<>()).add(answer.partition());
      }
    }
  }

  /** Adds the partitions that have these keys to {@code holders}. */
  static void note(
      List<ByteBuffer> keys, List<KeyOffsets> answers, Map<ByteBuffer, List<Integer>> holders) {
    for (KeyOffsets answer : answers) {
      for (int at = 0; at < keys.size(); at++) {
        if (answer.offsets().get(at) != KeyOffsets.ABSENT) {
          holders.computeIfAbsent(keys.get(at), key -> new ArrayList<>()).add(answer.partition());
        }
      }
    }
  }
}
