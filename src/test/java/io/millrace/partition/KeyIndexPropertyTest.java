package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.keys.TestKeyIndexes;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.TransactionMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Any course of writes, transactions, deletions and reads of the index, against a plain list. */
class KeyIndexPropertyTest {
  private static final int KEYS = 4;
  private static final int PRODUCERS = 2;

  enum Kind {
    WRITE,
    DELETE_KEY,
    WRITE_IN_TRANSACTION,
    COMMIT,
    ABORT,
    APPEND_IF,
    BEGIN_READ,
    END_READ,
    DELETE_RECORDS,
    LOOK_UP,
    REOPEN
  }

  record Step(Kind kind, int key, int amount) {}

  @Property(tries = 300)
  void shouldAgreeWithAPlainListOfRecords(@ForAll("steps") List<Step> steps) {
    // given
    Model model = new Model();

    // when // then
    steps.forEach(model::apply);
    IntStream.range(0, PRODUCERS).forEach(producer -> model.end(producer, producer == 0));
    IntStream.range(0, KEYS).forEach(model::lookUp);
  }

  @Provide
  Arbitrary<List<Step>> steps() {
    return Combinators.combine(
            Arbitraries.of(Kind.class),
            Arbitraries.integers().between(0, KEYS - 1),
            Arbitraries.integers().between(0, 20))
        .as(Step::new)
        .list()
        .ofMinSize(20)
        .ofMaxSize(80);
  }

  /**
   * @param key -1 for a marker or an aborted record
   * @param producer of its open transaction; otherwise -1
   */
  private record Entry(int key, boolean isTombstone, int producer) {}

  private static final class Model {
    private final IndexedReplica replica = new IndexedReplica(TestKeyIndexes.roomy());
    private final List<Entry> log = new ArrayList<>();
    private final int[] epochs = new int[PRODUCERS];
    private final List<Runnable> reads = new ArrayList<>();
    private int start;

    Model() {
      replica.follow(IndexedReplica.SELF, 1, IndexedReplica.SELF);
    }

    void apply(Step step) {
      int producer = step.amount() % PRODUCERS;
      switch (step.kind()) {
        case WRITE -> write(new Entry(step.key(), false, -1));
        case DELETE_KEY -> write(new Entry(step.key(), true, -1));
        case WRITE_IN_TRANSACTION -> write(new Entry(step.key(), step.amount() < 5, producer));
        case COMMIT -> end(producer, true);
        case ABORT -> end(producer, false);
        case APPEND_IF -> appendIf(step.key(), step.amount());
        case BEGIN_READ -> replica.beginRead().ifPresent(reads::add);
        case END_READ -> endReads();
        case DELETE_RECORDS -> {
          start = Math.max(start, stableEnd() - step.amount());
          replica.partition.deleteRecords(start);
        }
        case LOOK_UP -> lookUp(step.key());
        case REOPEN -> replica.reopenIndex();
      }
    }

    private void write(Entry entry) {
      String record = entry.key() + (entry.isTombstone() ? "" : "=v");
      int producer = entry.producer();
      if (producer < 0) {
        replica.append(record);
      } else {
        RecordBatchBuilder builder = TestBatches.from(producer, epochs[producer], log.size());
        replica.append(
            TestBatches.keyed(builder.transactional(), record), AppendOrigin.VERIFIED_CLIENT);
      }
      log.add(entry);
    }

    void end(int producer, boolean isCommit) {
      TransactionMarker marker =
          new TransactionMarker(producer, (short) ++epochs[producer], isCommit, 0);
      replica.append(marker.toBatch(1), AppendOrigin.MARKER);
      log.replaceAll(
          each ->
              each.producer() == producer
                  ? new Entry(isCommit ? each.key() : -1, each.isTombstone(), -1)
                  : each);
      log.add(new Entry(-1, false, -1));
    }

    private void endReads() {
      reads.forEach(Runnable::run);
      reads.clear();
    }

    /** It may be behind, but not when all is decided and read. */
    private void appendIf(int key, int amount) {
      boolean isCurrent = amount % 3 == 0 && stableEnd() == log.size();
      if (isCurrent) {
        endReads();
        replica.readAll();
      }
      long actual = latest(key, log.size());
      long expected = amount % 2 == 0 ? actual : latest(key, Math.max(0, log.size() - amount));
      BatchResult result = replica.appendIf(expected, TestBatches.keyed(key + "=v"));
      if (result.error() == ErrorCode.KEY_INDEX_BEHIND && !isCurrent) {
        return;
      }
      assertThat(last(key, log.size()).stream().mapToObj(at -> log.get(at).producer()))
          .as("the open transaction of the key's record")
          .allMatch(producer -> producer < 0);
      assertThat(result.error())
          .isEqualTo(expected == actual ? ErrorCode.NONE : ErrorCode.APPEND_CONDITION_FAILED);
      if (expected == actual) {
        log.add(new Entry(key, false, -1));
      } else {
        assertThat(result.actualOffset()).isEqualTo(actual);
      }
    }

    void lookUp(int key) {
      endReads();
      assertThat(replica.lookUp(Integer.toString(key)))
          .isEqualTo("[" + latest(key, stableEnd()) + "]");
    }

    private long latest(int key, int end) {
      int at = last(key, end).orElse(-1);
      return at < 0 || log.get(at).isTombstone() ? -1 : at;
    }

    private OptionalInt last(int key, int end) {
      return IntStream.range(start, end).filter(at -> log.get(at).key() == key).max();
    }

    private int stableEnd() {
      return IntStream.range(0, log.size())
          .filter(at -> log.get(at).producer() >= 0)
          .findFirst()
          .orElse(log.size());
    }
  }
}
