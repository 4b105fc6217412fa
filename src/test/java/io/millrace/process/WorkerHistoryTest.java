package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdict on real workers finds each breach in a journal. */
class WorkerHistoryTest {
  private static final String DONE = "90000 a-k-1 9 begin 90000; 90001 a-k-1 9 done";

  private final WorkerHistory history =
      new WorkerHistory(new WorkerHistory.Queue("q", 3_000, 2, true));

  private void read(String worker, String journal) {
    history.read(worker, true, List.of(journal.split("; ", -1)));
  }

  @ParameterizedTest
  @CsvSource({
    "twice at once, 1 a-k-1 1 begin 1; 2 b-k-2 1 begin 2; 3 a-k-1 1 done; 4 b-k-2 1 done",
    "a last attempt, 1 a-k-1 3 begin 1; 2 b-j-2 1 begin 2; 3 a-k-1 3 done; 4 b-j-2 1 done",
    "an attempt was not, 1 a-k-1 1 begin 1; 2 a-k-1 1 failed; 3 a-k-1 1 begin 3; 4 a-k-1 1 done",
    "done within its lock, 1 a-k-1 1 begin 1; 2 a-k-1 1 done; " + DONE,
    "not finished at a stop, 1 a-k-1 1 begin 1; " + DONE,
    "never done, 1 a-k-1 1 begin 1; 2 a-k-1 1 failed"
  })
  void shouldFind(String breach, String journal) {
    // given
    history.onSent("a-k-1");

    // when
    read("worker", journal);

    // then
    assertThat(history.findings()).singleElement().asString().startsWith(breach);
  }

  @Test
  void shouldLetAWorkerThatHungExplainOneLetterOnly() {
    // given
    history.onStalled("worker", 10, 20);

    // when
    history.onLetter("a-k-1", 2, "", 30);
    history.onLetter("b-k-2", 2, "", 30);
    read("worker", "40 b-k-2 2 begin 40; 41 b-k-2 2 done");

    // then
    assertThat(history.findings()).singleElement().asString().contains("not begun", "b-k-2");
  }

  @Test
  void shouldFindAJobThatDiedOfItsNeighboursCrash() {
    // given
    history.onLetter("a-k-1", 2, "", 30);

    // when
    read("worker", "1 a-k-1 2 begin 1; 2 b-j-2 1 begin 2; 3 b-j-2 1 crashed");

    // then
    assertThat(history.findings()).singleElement().asString().startsWith("a last attempt");
  }
}
