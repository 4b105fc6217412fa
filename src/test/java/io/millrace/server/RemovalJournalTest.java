package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.JournalEntry;
import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.RemovalHistory;
import io.millrace.log.ManualTime;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal;
import io.millrace.model.RemovalListener.Eviction;
import io.millrace.model.RemovalListener.Fate;
import io.millrace.model.RemovalListener.Records;
import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemovalJournalTest {
  private static final TopicId ID = new TopicId(1, 2);

  @TempDir Path data;
  private final ManualTime time = new ManualTime();
  private RemovalJournal journal;
  private Path file;

  @BeforeEach
  void start() {
    journal = new RemovalJournal(data, 65_536, time);
    file = data.resolve("journal/removals.jsonl");
  }

  private static Records records(Removal reason, int partition, long from, long end) {
    return new Records(
        new PartitionId(ID, partition), TopicPartition.of("t", partition), reason, from, end, 1);
  }

  private void expire(int partition, long from, long end) {
    journal.onRemoved(records(Removal.Trim.RETENTION, partition, from, end), Fate.TRASH);
  }

  private RemovalHistory history() {
    return new RemovalHistory(Map.of(new NodeId(1), journal.read("t")));
  }

  private static String told(RemovalHistory history) {
    return history.describe(true).stream().map(Evidence::value).collect(Collectors.joining(" "));
  }

  @Test
  void shouldNeedWritesOnlyUntilItsRepetitionsAreWritten() throws IOException {
    // given
    AtomicInteger added = new AtomicInteger();
    journal.onAdded(added::incrementAndGet);
    assertThat(journal.isIdle()).isTrue();
    time.advanceMs(3_600_000);

    // when
    for (int offset = 0; offset < 3; offset++) {
      expire(0, offset, offset + 1);
      journal.write(false);
    }

    // then
    assertThat(added).hasValue(3);
    assertThat(Files.readAllLines(file)).hasSize(1);
    for (int minute = 0; minute < 2; minute++) {
      assertThat(journal.isIdle()).isFalse();
      time.advanceMs(60_000);
      journal.write(false);
    }
    assertThat(journal.isIdle()).isTrue();
    assertThat(Files.readAllLines(file)).hasSize(2);
  }

  @Test
  void shouldMergeRepetitionsForAMinute() throws IOException {
    // when
    for (int i = 0; i < 50; i++) {
      expire(0, i, i + 1);
      journal.write(false);
    }

    // then
    assertThat(Files.readAllLines(file)).hasSize(1);
    String before = told(history());
    time.advanceMs(60_000);
    journal.write(false);
    assertThat(Files.readAllLines(file)).hasSize(2);
    start();
    assertThat(List.of(before, told(history())))
        .containsOnly(
            "Offsets 0 to 49 of partition 0 were removed from the log of node 1 (retention) and"
                + " moved to trash/.");
    assertThat(journal.read("trash")).isEmpty();
  }

  @Test
  void shouldTellRemovalsBeforeAndAfterAnOrderApart() {
    // given
    expire(0, 0, 10);
    time.advanceMs(1_000);
    journal.add(JournalEntry.order(time.wallClockMs(), "t", "set retention.ms=7", "User:ann"));
    time.advanceMs(1_000);
    expire(0, 10, 500);
    time.advanceMs(1_000);
    journal.onEvicted(records(Removal.Trim.RETENTION, 0, 0, 500), Eviction.DISK_FULL);

    // when // then
    assertThat(told(history()))
        .containsSubsequence(
            "0 to 9 ",
            "User:ann set retention.ms=7.",
            "10 to 499 ",
            "0 to 499 of partition 0 were removed from the trash of node 1 (disk-full)");
    assertThat(history().describe(false).toString()).contains("retention").doesNotContain("ann");
  }

  @Test
  void shouldTellOfAFollowerOnlyWhatItsLeaderDoesNot() {
    // given
    expire(0, 0, 10);
    List<JournalEntry> ofLeader = journal.read("t");
    start();
    journal.onRemoved(records(Removal.Trim.LEADER_START, 0, 0, 10), Fate.TRASH);
    journal.onRemoved(records(Removal.Trim.LEADER_START, 1, 0, 7), Fate.TRASH);

    // when
    String told =
        told(new RemovalHistory(Map.of(new NodeId(1), ofLeader, new NodeId(2), journal.read("t"))));

    // then
    assertThat(told)
        .containsOnlyOnce("partition 0")
        .contains("partition 1 were removed from the log of node 2 (leader-start)");
  }

  @Test
  void shouldWriteLaterWhatTheDiskRefused() throws IOException {
    // given
    Path obstacle = Files.createFile(data.resolve("journal"));
    expire(0, 0, 10);
    journal.write(false);
    Files.delete(obstacle);

    // when
    journal.write(false);

    // then
    assertThat(Files.readAllLines(file)).hasSize(1);
  }

  @Test
  void shouldStayWithinItsLimitsAndAdmitTheGaps() throws IOException {
    // when
    for (int partition = 0; partition < 20_005; partition++) {
      expire(partition, 0, 1);
    }
    journal.write(false);

    // then
    assertThat(told(history()))
        .contains("5 lines could not be written", "earlier lines may be left out");
    try (Stream<Path> files = Files.list(data.resolve("journal"))) {
      assertThat(files.mapToLong(each -> each.toFile().length()).sum()).isBetween(40_000L, 65_536L);
    }
  }

  @Test
  void shouldGoOnBehindALineThatIsTornAnywhere() throws IOException {
    // given
    expire(0, 0, 10);
    journal.write(true);
    byte[] whole = Files.readAllBytes(file);

    for (int length = 1; length < whole.length - 1; length++) {
      Files.write(file, Arrays.copyOf(whole, length));

      // when
      expire(0, 10, 20);
      journal.write(true);

      // then
      assertThat(told(history())).contains("line is corrupt", "Offsets 10 to 19 ");
    }
  }
}
