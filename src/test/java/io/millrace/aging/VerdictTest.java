package io.millrace.aging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VerdictTest {
  private static final String HEAP = Sampler.subject(Cluster.OLDEST, Sampler.HEAP);
  private static final String OUTAGE = "PeerOutage - cannot reach node (once): nodeId=1 cause=gone";

  @TempDir private Path run;

  private static Instant minute(int minute) {
    return Instant.EPOCH.plus(Duration.ofMinutes(minute));
  }

  private void period(String name, int from, int to) {
    Journal.course(run).add(minute(from), name, AgingRun.BEGINS);
    Journal.course(run).add(minute(to), name, AgingRun.ENDS);
  }

  private void warn(int minute, String message) throws IOException {
    LocalDateTime time = LocalDateTime.ofInstant(minute(minute), ZoneOffset.UTC);
    String line = time + " WARN  [loop] " + message + "\n";
    Files.writeString(new Node(run, Cluster.OLDEST).log(), line, StandardOpenOption.APPEND);
  }

  /** Writes a run with these values for each minute. */
  private void write(IntUnaryOperator heap, IntUnaryOperator expiries) throws IOException {
    write(90, HEAP, heap, expiries);
  }

  private void write(int minutes, String varied, IntUnaryOperator values, IntUnaryOperator expiries)
      throws IOException {
    period(AgingRun.RUN, 0, minutes + 1);
    period(AgingRun.LOAD, 0, minutes);
    period("STOP 1", 3, 4);
    period("KILL 2", 9, 10);
    period("REPLACE 1", 15, 16);
    for (int node = 1; node <= Node.SOURCE; node++) {
      Files.createFile(new Node(run, node).log());
    }
    for (int at = 0; at <= minutes; at += minutes / 30) {
      for (String subject : Sampler.subjects()) {
        Journal.samples(run)
            .add(minute(at), subject, subject.equals(varied) ? values.applyAsInt(at) : 1);
      }
      Journal.tallies(run).add(minute(at), Event.TRASH_EXPIRED.name(), expiries.applyAsInt(at));
    }
  }

  @Test
  void shouldAcceptWarmingUpAPeakAndWhatADisturbanceCauses() throws IOException {
    // given
    write(at -> at == 90 ? 40 : Math.min(at, 30), at -> at);
    warn(3, OUTAGE);
    Journal.failures(run).add(minute(9), "visitors", "timed out");

    // when // then
    assertThat(new Verdict(run).broken()).isEmpty();
  }

  @Test
  void shouldFindGrowthAStandstillAndWhatHasNoCause() throws IOException {
    // given
    write(at -> 400 + at, at -> Math.min(at, 60));
    warn(3, "Trash - cannot delete");
    warn(6, OUTAGE);
    Journal.failures(run).add(minute(6), "visitors", "timed out");

    // when // then
    assertThat(new Verdict(run).broken())
        .zipSatisfy(
            List.of("visitors failed", "TRASH_EXPIRED", HEAP, "cannot delete", OUTAGE),
            (line, part) -> assertThat(line).contains(part));
  }

  @ParameterizedTest
  @CsvSource({"1, 0, 0", "1, 3, 1", "3, 0, 1"})
  void shouldCompareWholeLifetimesOfARestartedNodeInAShortRun(int node, int leak, int broken)
      throws IOException {
    // given
    IntUnaryOperator risingForTwelveMinutes = at -> 100 + 5 * (at % 12) + leak * at;
    write(36, Sampler.subject(node, Sampler.HEAP), risingForTwelveMinutes, at -> at);

    // when // then
    assertThat(new Verdict(run).broken()).hasSize(broken).allMatch(line -> line.contains("heap"));
  }

  @Test
  void shouldFindRecordsThatAreRepeatedAbortedOrMissing() throws IOException {
    // given
    write(at -> 1, at -> at);
    Ledger ledger = new Ledger(Journal.findings(run), 1);
    Tallies tallies = new Tallies();
    Ledger.Reader reader = tallies.reader(ledger, "bills");
    List<String> values = ledger.next(3);
    ledger.acknowledge(values.subList(0, 2));

    // when
    List.of(values.get(1), values.get(1), Ledger.ABORTED).forEach(reader::seeInOrder);
    tallies.writeTo(Journal.tallies(run));

    // then
    assertThat(String.join("\n", new Verdict(run).broken()))
        .contains("got 1 after 1", "never committed: aborted", "missing: bills: 1");
  }
}
