package io.millrace.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupReply.CommittedOffset;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.Member;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.model.transaction.TransactionVersion;
import io.millrace.testing.Seeds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Producers commit offsets in transactions that commit, abort and time out, while requests come
 * late and twice, and coordinators are lost with what they had not committed yet.
 *
 * <p>{@code AllOrNothing}: the offsets of a transaction take effect together, if it commits. {@code
 * NoUndecidedRead}: whoever asks for stable offsets is told those of the last decided transaction.
 * {@code OpenIsKnown}: each open transaction in the log gets a marker. {@code SameState}: a loaded
 * coordinator knows what the one before knew. {@code NothingHangs}: left alone, nothing stays open.
 */
class TransactionalOffsetsSimulationTest {
  private static final int SEEDS = Seeds.count(Seeds.sample(30, 100));
  private static final int STEPS = 600;

  private CoordinatorDriver driver;
  private Random random;
  private List<SimulatedTransactions> all;
  private final Deque<Answer> answers = new ArrayDeque<>();
  private boolean hasLateCommits;

  /** An answer on its way. */
  private record Answer(VerifyTransaction question, ErrorCode error) {}

  @ParameterizedTest
  @EnumSource
  void shouldKeepTransactionsWhole(TransactionVersion version) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      try {
        run(seed, version);
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private void run(long seed, TransactionVersion version) {
    random = Seeds.random(seed);
    driver = new CoordinatorDriver(Map.of(), seed);
    driver.commitSlowly();
    answers.clear();
    // In the old protocol a late commit cannot be told from one of the next transaction.
    hasLateCommits = version == TransactionVersion.V1;
    all =
        List.of(
            new SimulatedTransactions(driver, random, 1, version, List.of(0, 1)),
            new SimulatedTransactions(driver, random, 2, version, List.of(2, 3)));
    for (int step = 0; step < STEPS; step++) {
      step(true);
    }
    for (int step = 0; step < STEPS; step++) {
      step(false);
    }
    assertThat(all).allMatch(SimulatedTransactions::isIdle);
    assertThat(driver.openProducers()).isEmpty();
    assertThat(all).as("the run did something").allMatch(one -> one.applied() > 5);
  }

  private void step(boolean isWild) {
    int dice = random.nextInt(100);
    if (isWild && dice < 2) {
      loseCoordinator();
    } else if (isWild && dice < 8) {
      commitOutside();
    } else if (dice < 50) {
      driver.commitAll();
    }
    all.get(random.nextInt(all.size())).step(isWild);
    while (!driver.questions().isEmpty()) {
      VerifyTransaction question = driver.questions().remove();
      answers.add(new Answer(question, coordinatorOf(question).verify(question)));
    }
    if (!answers.isEmpty() && random.nextInt(3) == 0) {
      Answer answer = answers.remove();
      driver.answer(answer.question(), answer.error());
    }
    if (dice % 10 == 0) {
      check();
    }
  }

  /** A commit that races with those in transactions. */
  private void commitOutside() {
    TopicPartition partition = new TopicPartition(CoordinatorDriver.TOPIC, 0);
    OffsetCommit offset = new OffsetCommit(partition, 1_000_000 + random.nextInt(1_000), -1, "");
    driver.send(
        new GroupRequest.CommitOffsets(
            "h", new Member("", Optional.empty()), GroupRequest.NO_GENERATION, List.of(offset)));
  }

  private SimulatedTransactions coordinatorOf(VerifyTransaction question) {
    return all.get((int) question.producer().id() - 1);
  }

  private void loseCoordinator() {
    boolean isWhole = random.nextBoolean();
    List<Map<Integer, String>> before = new ArrayList<>();
    if (isWhole) {
      driver.commitAll();
      before.addAll(known());
    }
    answers.clear();
    driver.reload();
    if (isWhole) {
      assertThat(known()).as("SameState").isEqualTo(before);
    }
    all.forEach(SimulatedTransactions::onCoordinatorLost);
  }

  private List<Map<Integer, String>> known() {
    return List.of(fetch("g", false), fetch("g", true), fetch("h", false), fetch("h", true));
  }

  private Map<Integer, String> fetch(String group, boolean requireStable) {
    Map<Integer, String> found = new HashMap<>();
    for (CommittedOffset one :
        driver
            .askNow(new GroupRequest.FetchOffsets(group, null, -1, null, requireStable))
            .offsets()) {
      found.put(
          one.partition().partition(),
          one.error().isError() ? one.error().code().name() : Long.toString(one.offset()));
    }
    return found;
  }

  private void check() {
    Map<Integer, String> committed = fetch("g", false);
    Map<Integer, String> stable = fetch("g", true);
    for (SimulatedTransactions one : all) {
      if (!hasLateCommits) {
        List<String> offsets =
            one.partitions().stream().map(each -> committed.getOrDefault(each, "-1")).toList();
        assertThat(offsets.get(0)).as("AllOrNothing").isEqualTo(offsets.get(1));
        assertThat(Long.parseLong(offsets.get(0)))
            .as("NoAbortedRead")
            .isIn(one.applied(), one.decided());
        assertThat(one.partitions())
            .as("NoUndecidedRead")
            .extracting(each -> stable.getOrDefault(each, "-1"))
            .allMatch(
                each ->
                    each.equals(Long.toString(one.decided()))
                        || each.equals(ErrorCode.UNSTABLE_OFFSET_COMMIT.name()));
      }
      assertThat(one.isMarkerToCome() || !driver.openProducers().contains(one.producerId()))
          .as("OpenIsKnown")
          .isTrue();
    }
  }
}
