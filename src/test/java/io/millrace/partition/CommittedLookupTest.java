package io.millrace.partition;

import static io.millrace.partition.IndexedReplica.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.keys.TestKeyIndexes;
import io.millrace.model.AppendOrigin;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyResult;
import io.millrace.record.TransactionMarker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

/** Lookups of a key's record while transactions are open. */
class CommittedLookupTest {
  private final IndexedReplica replica = new IndexedReplica(TestKeyIndexes.roomy());
  private final Map<Long, Integer> sequences = new HashMap<>();
  private final Map<Long, Integer> epochs = new HashMap<>();

  @BeforeEach
  void lead() {
    replica.follow(SELF, 1, SELF);
  }

  private void writeIn(long producer, String record) {
    int sequence = sequences.merge(producer, 1, Integer::sum) - 1;
    replica.append(
        TestBatches.keyed(
            TestBatches.from(producer, epochs.getOrDefault(producer, 0), sequence).transactional(),
            record),
        AppendOrigin.VERIFIED_CLIENT);
  }

  private void end(long producer, boolean commits) {
    int epoch = epochs.merge(producer, 1, Integer::sum);
    sequences.remove(producer);
    replica.append(
        new TransactionMarker(producer, (short) epoch, commits, 0).toBatch(1), AppendOrigin.MARKER);
  }

  private List<KeyResult> ask(String key) {
    List<KeyResult> results = replica.findCommitted(key);
    replica.readAll();
    return results;
  }

  private static List<Long> offsets(List<KeyResult> results) {
    assertThat(results).allMatch(each -> each.error() == ErrorCode.NONE);
    return results.stream().map(each -> Math.max(-1, each.offsets().get(0))).toList();
  }

  @Test
  void shouldAnswerAtOnceForPlainWritesAndForTheKeysOfOpenTransactions() {
    // given
    replica.append("old=1", "held=1", "changed=1");
    writeIn(8, "held=2");
    writeIn(8, "held=3");

    // when
    replica.append("changed=2", "new=1");

    // then
    assertThat(offsets(ask("changed"))).containsExactly(5L);
    assertThat(offsets(ask("new"))).containsExactly(6L);
    assertThat(offsets(ask("held"))).containsExactly(1L);
    assertThat(offsets(ask("old"))).containsExactly(0L);
    assertThat(offsets(ask("absent"))).containsExactly(-1L);
    assertThat(replica.appendIf(-1, TestBatches.keyed("new=2")).error())
        .isEqualTo(ErrorCode.APPEND_CONDITION_FAILED);
  }

  @Test
  void shouldWaitForAKeyOfALaterTransactionAndNameTheCause() {
    // given
    writeIn(8, "other=1");
    writeIn(9, "a=1");
    end(9, true);
    List<KeyResult> expired = ask("a");
    replica.time.advanceMs(2_000);
    replica.readAll();

    // when
    List<KeyResult> waiting = ask("a");
    assertThat(waiting).isEmpty();
    end(8, false);
    replica.readAll();

    // then
    assertThat(offsets(waiting)).containsExactly(1L);
    assertThat(expired.get(0).reason()).contains("the transaction that is open since offset 0");
  }

  @RepeatedTest(20)
  void shouldNeverAnswerWithLessThanWasCommitted(RepetitionInfo round) {
    Random random = new Random(round.getCurrentRepetition());
    Map<String, Long> committed = new HashMap<>();
    Map<Long, Map<String, Long>> open = new HashMap<>();
    int answeredBehindOpen = 0;
    for (int step = 0; step < 100; step++) {
      String key = "k" + random.nextInt(6);
      long producer = random.nextInt(3);
      long offset = replica.log.endOffset();
      int action = random.nextInt(100);
      if (action < 30) {
        replica.append(key + "=1");
        committed.put(key, offset);
      } else if (action < 60) {
        writeIn(producer, key + "=1");
        open.computeIfAbsent(producer, first -> new HashMap<>()).put(key, offset);
      } else if (action < 98 && open.containsKey(producer)) {
        boolean commits = random.nextBoolean();
        end(producer, commits);
        open.remove(producer)
            .forEach((written, at) -> committed.merge(written, commits ? at : -1, Math::max));
      } else if (action >= 98) {
        replica.reopenIndex();
        replica.readAll();
      }
      String asked = "k" + random.nextInt(6);
      List<Long> answer = offsets(ask(asked));
      assertThat(answer).as("step %s", step).isSubsetOf(committed.getOrDefault(asked, -1L));
      assertThat(answer.isEmpty() && open.isEmpty()).as("waits in vain at %s", step).isFalse();
      answeredBehindOpen += open.isEmpty() ? 0 : answer.size();
    }
    assertThat(answeredBehindOpen).isGreaterThan(10);
  }
}
