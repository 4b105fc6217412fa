package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.ShardRequest;
import io.millrace.log.ManualTime;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.InMemoryLog;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionEnvironment;
import io.millrace.partition.PartitionLogs;
import io.millrace.partition.SessionWatch;
import io.millrace.partition.TestBatches;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The changes that a shard keeps for a fetch session, and the end of its watch. */
final class WatchedSessionsTest {
  private static final NodeId SELF = new NodeId(0);
  private static final PartitionId ID = new PartitionId(new TopicId(1, 2), 0);
  private static final FetchRequest.Entry ENTRY = new FetchRequest.Entry(ID, 0, -1, 1_000);
  private static final int SESSION = 5;

  private Partition partition = open();
  private boolean hasLease = true;
  private final WatchedSessions sessions =
      new WatchedSessions(id -> Optional.of(partition), () -> hasLease);
  private final SessionWatch<FetchRequest.Entry> watch = read(List.of(ENTRY));

  @Test
  void shouldReportAChangeUntilThePartitionIsNamedAgain() {
    // when
    append();

    // then
    assertThat(read(List.of()).changed()).containsExactly(ENTRY);
    assertThat(read(List.of()).changed()).containsExactly(ENTRY);
    assertThat(read(List.of(ENTRY)).changed()).isEmpty();
  }

  @Test
  void shouldReportWhatRetentionDeletesAndNotEachOfItsPasses() {
    // given
    append();
    read(List.of(ENTRY));
    partition.enforceRetention();
    assertThat(watch.changed()).isEmpty();

    // when
    ((InMemoryLog) partition.log()).expireBefore(1);
    partition.enforceRetention();

    // then
    assertThat(watch.changed()).containsExactly(ENTRY);
  }

  @Test
  void shouldReportATruncation() {
    // when
    partition.replication().onTruncated();

    // then
    assertThat(watch.changed()).containsExactly(ENTRY);
  }

  @Test
  void shouldReportAllPartitionsWithoutALease() {
    // when
    hasLease = false;

    // then
    assertThat(read(List.of()).changed()).containsExactly(ENTRY);
  }

  @Test
  void shouldWatchAPartitionThatWasOpenedAgain() {
    // given
    partition.close();
    assertThat(watch.changed()).containsExactly(ENTRY);
    partition = open();
    read(List.of(ENTRY));

    // when
    append();

    // then
    assertThat(watch.changed()).containsExactly(ENTRY);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldLeaveItsPartitionsWhenItEndsOrIsUnused(boolean isEnded) {
    // given
    if (isEnded) {
      sessions.end(new ShardRequest.EndSession(SESSION, Addresses.loop(0), 0, 0));
    } else {
      sessions.expire(TimeUnit.MINUTES.toNanos(4));
    }

    // when
    append();

    // then
    assertThat(watch.changes()).isZero();
    assertThat(read(List.of())).isNotSameAs(watch);
  }

  private SessionWatch<FetchRequest.Entry> read(List<FetchRequest.Entry> entries) {
    return sessions.update(
        new ShardRequest.SessionRead(
            new ShardRequest.Read(
                1, Addresses.loop(0), entries, 1_000, ShardRequest.WaitFor.NOTHING, 0, 0),
            new FetchRequest.Session(SESSION, List.of())));
  }

  private void append() {
    partition.append(
        TestBatches.of(1), Acks.ALL, AppendOrigin.CLIENT, Optional.empty(), result -> {});
  }

  private static Partition open() {
    Partition opened =
        new Partition(
            ID,
            new TopicPartition(new TopicName("flights"), 0),
            PartitionEnvironment.alone(SELF, new ManualTime(), 100),
            new PartitionLogs.OpenedLog(new InMemoryLog(), 0),
            TopicSettings.of(Map.of("flush.mode", "async")));
    opened.follow(
        new PartitionImage(0, Optional.of(SELF), 1, 0, List.of(SELF), List.of(SELF)),
        TopicSettings.of(Map.of("flush.mode", "async")));
    return opened;
  }
}
