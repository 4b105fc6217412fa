package io.millrace.partition;

import static io.millrace.partition.IndexedReplica.OTHER;
import static io.millrace.partition.IndexedReplica.SELF;
import static io.millrace.partition.TestBatches.keyed;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.keys.TestKeyIndexes;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyResult;
import io.millrace.model.Removal.Cut;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.status.KeyIndexStatus;
import io.millrace.model.status.KeyIndexStatus.State;
import io.millrace.record.BatchHeader;
import io.millrace.record.BrokenCodec;
import io.millrace.record.TransactionMarker;
import io.millrace.replication.ReplicaFetch;
import io.millrace.replication.ReplicaReply;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyIndexTest {
  private IndexedReplica replica = new IndexedReplica(TestKeyIndexes.roomy());

  @Test
  void shouldLetALookupWaitForTheRecordsThatWereStableWhenItCame() {
    // given
    replica.follow(SELF, 1, SELF);
    replica.append("a=1");
    Runnable earlier = replica.beginRead().orElseThrow();
    replica.append("a=2");

    // when
    List<KeyResult> results = replica.find();
    earlier.run();
    boolean hasWaited = results.isEmpty();
    replica.readAll();

    // then
    assertThat(hasWaited).isTrue();
    assertThat(results).containsExactly(KeyResult.found(2, List.of()));
  }

  @Test
  void shouldAnswerFromItsOwnAppendsWithoutARead() {
    // given
    replica.follow(SELF, 1, SELF);
    replica.append("a=1", "b=1");
    replica.readAll();

    // when
    replica.append("a=2", "c");

    // then
    assertThat(replica.find("a", "b", "c", "d"))
        .containsExactly(KeyResult.found(4, List.of(2L, 1L, KeyResult.DELETED, -1L)));
  }

  @ParameterizedTest
  @CsvSource({
    "-1, true, NONE",
    "1, true, NONE",
    "1, false, NONE",
    "0, true, APPEND_CONDITION_FAILED"
  })
  void shouldTakeTheOffsetOfATombstoneAsTheKeysVersion(
      long version, boolean isRead, ErrorCode expected) {
    // given
    replica.follow(SELF, 1, SELF);
    replica.append("a=1", "a");
    if (isRead) {
      replica.readAll();
    }

    // when
    BatchResult first = replica.appendIf(version, keyed("a=2"));

    // then
    assertThat(first.error()).isEqualTo(expected);
    assertThat(replica.appendIf(version, keyed("a=3")).error())
        .isEqualTo(ErrorCode.APPEND_CONDITION_FAILED);
  }

  @Test
  void shouldNotAnswerAsANewLeaderFromItsOlderHighWatermark() {
    // given: the old leader may have acknowledged the second record
    replica.follow(OTHER, 1, SELF, OTHER);
    replicate("a=1", 1);
    replicate("a=2", 1);
    replica.follow(SELF, 2, SELF, OTHER);

    // when
    String early = replica.lookUp("a");
    BatchResult earlyAppend = replica.appendIf(0, keyed("a=3"));
    fetch(2, 1);

    // then
    assertThat(early).isEqualTo("KEY_INDEX_BEHIND");
    assertThat(earlyAppend.error()).isEqualTo(ErrorCode.KEY_INDEX_BEHIND);
    assertThat(replica.lookUp("a")).isEqualTo("[1]");
    assertThat(replica.appendIf(0, keyed("a=3")).actualOffset()).isEqualTo(1);
  }

  @Test
  void shouldAnswerOnlyAsTheLeaderAndUnderItsLease() {
    // given
    replica.follow(OTHER, 1, SELF, OTHER);
    String asFollower = replica.lookUp("a");
    replica.follow(SELF, 2, SELF, OTHER);

    // when
    replica.isLeased = false;

    // then
    assertThat(List.of(asFollower, replica.lookUp("a"))).containsOnly("NOT_LEADER_OR_FOLLOWER");
    assertThat(replica.appendIf(7, keyed("a=1")).error())
        .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void shouldNameARecordInAConflictOnlyOnceItIsCommitted() {
    // given
    replica.follow(SELF, 1, SELF, OTHER);
    replica.appendIf(-1, keyed("a=1"));

    // when
    BatchResult early = replica.appendIf(-1, keyed("a=2"));
    replica.appendIf(-1, keyed("b=1"));
    fetch(1, 1);

    // then
    assertThat(early.error()).isEqualTo(ErrorCode.KEY_INDEX_BEHIND);
    assertThat(replica.log.endOffset()).as("other keys do not wait").isEqualTo(2);
    assertThat(replica.appendIf(-1, keyed("a=2")))
        .isEqualTo(
            BatchResult.conflict(
                "the key was expected to be absent, but is at offset 0; nothing was written", 0));
  }

  @Test
  void shouldRefuseAConditionInATransaction() {
    // given
    replica.follow(SELF, 1, SELF);
    replica.append(TestBatches.transactional(1, 9, 0, 0), AppendOrigin.VERIFIED_CLIENT);

    // when
    BatchResult result =
        replica.appendIf(-1, keyed(TestBatches.from(9, 0, 1).transactional(), "a=1"));

    // then
    assertThat(result.error()).isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldForgetWhatIsTruncatedAfterAnUncleanElection(boolean isStillReading) {
    // given
    replica.follow(OTHER, 1, SELF, OTHER);
    replicate("a=1", 1);
    replica.readAll();
    replicate("a=2", 2);
    Runnable read = replica.beginRead().orElseThrow();
    if (!isStillReading) {
      read.run();
    }

    // when
    SimulatedPartition.run(replica.log.truncateTo(1, Cut.DIVERGED));
    replica.partition.replication().onTruncated();
    if (isStillReading) {
      read.run();
    }
    replica.follow(SELF, 2, SELF);
    replica.append("b=1");

    // then
    assertThat(replica.lookUp("a", "b")).isEqualTo("[0, 1]");
  }

  @Test
  void shouldForgetATransactionWhoseCommitIsTruncated() {
    // given: the index ends at an open transaction, before the marker
    replica.follow(SELF, 1, SELF);
    replica.append(
        keyed(TestBatches.from(8, 0, 0).transactional(), "a=1"), AppendOrigin.VERIFIED_CLIENT);
    replica.append(
        keyed(TestBatches.from(9, 0, 0).transactional(), "b=1"), AppendOrigin.VERIFIED_CLIENT);
    replica.append(new TransactionMarker(8, (short) 1, true, 0).toBatch(1), AppendOrigin.MARKER);
    replica.readAll();

    // when
    replica.follow(OTHER, 2, SELF, OTHER);
    SimulatedPartition.run(
        replica.partition.replication().moveEndTo(2, ByteBuffer.allocate(0)).task());
    replica.partition.replication().onTruncated();
    replica.follow(SELF, 3, SELF);
    replica.append(new TransactionMarker(8, (short) 1, false, 0).toBatch(1), AppendOrigin.MARKER);

    // then
    assertThat(replica.lookUp("a")).isEqualTo("[-1]");
  }

  @Test
  void shouldHoldCompactionBackUntilItHasReadTheRecords() {
    // given
    replica.follow(SELF, 1, SELF);
    replica.append(manyKeys(40_000));
    replica.reopenIndex();

    // when
    replica.beginRead().orElseThrow().run();
    long whileBuilding = replica.index.compactionLimit();
    KeyIndexStatus building = replica.status();
    ErrorCode lookup = replica.find("k1").get(0).error();
    replica.readAll();
    replica.append("k1");

    // then
    assertThat(whileBuilding).isZero();
    assertThat(building)
        .isEqualTo(
            new KeyIndexStatus(
                State.BUILDING, 32_768, 0, 7_232, Optional.empty(), Optional.empty()));
    assertThat(lookup).isEqualTo(ErrorCode.KEY_INDEX_BEHIND);
    assertThat(replica.index.compactionLimit()).isEqualTo(40_000);
  }

  @Test
  void shouldNotDecideAboutKeysOfABatchThatIsTooLargeToRemember() {
    // given
    replica.follow(SELF, 1, SELF);

    // when
    replica.append(manyKeys(40_000));

    // then
    assertThat(replica.appendIf(-1, keyed("k39999=")).error())
        .isEqualTo(ErrorCode.KEY_INDEX_BEHIND);
  }

  @Test
  void shouldReleaseTheMemoryOfKeysThatRetentionHasDeleted() {
    // given
    replica.follow(SELF, 1, SELF);
    replica.append(manyKeys(4_000));
    replica.readAll();

    // when
    replica.partition.deleteRecords(3_000);
    replica.readAll();

    // then
    assertThat(replica.status().keys()).isEqualTo(1_000);
  }

  @Test
  void shouldTellLookupsOfAFailedReadAndTryAgainLater() {
    // given
    replica.follow(SELF, 1, SELF);
    replica.append("a=1");
    List<KeyResult> waiting = replica.find();
    replica.beginRead();

    // when
    replica.index.onReadFailed(new IOException("too many open files"));
    Optional<Runnable> atOnce = replica.beginRead();
    replica.time.advanceMs(1_000);

    // then
    assertThat(atOnce).isEmpty();
    assertThat(waiting).map(KeyResult::error).containsExactly(ErrorCode.KEY_INDEX_BEHIND);
    assertThat(replica.lookUp("a")).isEqualTo("[0]");
  }

  private static String[] manyKeys(int count) {
    return IntStream.range(0, count).mapToObj(i -> "k" + i + "=").toArray(String[]::new);
  }

  /** Takes a record from the leader of epoch 1. */
  private void replicate(String record, long highWatermark) {
    long offset = replica.log.endOffset();
    ByteBuffer batch = keyed(record);
    BatchHeader.setBaseOffset(batch, 0, offset);
    BatchHeader.setLeaderEpoch(batch, 0, 1);
    ReplicaReply reply =
        new ReplicaReply(
            ErrorCode.NONE,
            "",
            1,
            offset,
            replica.log.latestEpoch(),
            highWatermark,
            0,
            Optional.empty());
    replica.partition.replication().onReplicaAnswer(reply, batch);
  }

  /** The other replica says that it has all records. */
  private void fetch(int leaderEpoch, int lastEpoch) {
    long end = replica.log.endOffset();
    ReplicaFetch fetch = new ReplicaFetch(leaderEpoch, end, end, lastEpoch, 0);
    replica.partition.replication().onReplicaFetch(OTHER, 1, 0, fetch, 0);
  }

  @Test
  void shouldAnswerOnlyForKeysBehindABatchThatItCannotRead() {
    // given
    replica.follow(SELF, 1, SELF);
    replica.append("old=1");
    replica.append(BrokenCodec.batch("old=2", "hidden=1"), AppendOrigin.CLIENT);
    replica.append("later=1");

    // when
    BrokenCodec.during(replica::readAll);

    // then
    assertThat(List.of(replica.lookUp("old"), replica.lookUp("hidden")))
        .containsOnly("KEY_INDEX_INCOMPLETE");
    assertThat(replica.appendIf(-1, keyed("hidden=2")).error())
        .isEqualTo(ErrorCode.KEY_INDEX_INCOMPLETE);
    assertThat(replica.lookUp("later")).isEqualTo("[3]");
    assertThat(replica.status().unreadBatch().orElseThrow().baseOffset()).isOne();
    replica.partition.deleteRecords(3);
    assertThat(replica.lookUp("old", "later")).isEqualTo("[-1, 3]");
    assertThat(replica.status().unreadBatch()).isEmpty();
  }

  @Test
  void shouldNotTakeTheKeysOfATooLargeBatchForAbsent() {
    // given
    SettingValues small = BrokerSettings.of(Map.of("decompression.max.bytes", "1024"));
    replica = new IndexedReplica(TestKeyIndexes.of(small, new StateMemory(0), new SimulatedDisk()));
    replica.follow(SELF, 1, SELF);

    // when
    replica.append(BrokenCodec.batch("a=" + "x".repeat(2_000)), AppendOrigin.CLIENT);

    // then
    assertThat(replica.appendIf(-1, keyed("a=2")).error()).isEqualTo(ErrorCode.KEY_INDEX_BEHIND);
    assertThat(replica.lookUp("a")).isEqualTo("KEY_INDEX_INCOMPLETE");
  }

  @Test
  void shouldCreateAKeyBehindItsTombstoneOnlyWhileOtherWritersAreSentThere() {
    // given
    replica.follow(SELF, 1, SELF);
    replica.append("forgotten", "known");
    replica.readAll();
    replica.partition.deleteRecords(1);

    // when
    BatchResult known = replica.appendIf(KeyResult.DELETED, keyed("known=1"));
    BatchResult forgotten = replica.appendIf(KeyResult.DELETED, keyed("forgotten=1"));

    // then
    assertThat(known.error()).isEqualTo(ErrorCode.NONE);
    assertThat(forgotten.error()).isEqualTo(ErrorCode.APPEND_CONDITION_FAILED);
  }

  @Test
  void shouldKeepAnAbsentKeyInThePartitionThatHasItsUncommittedRecord() {
    // given
    replica.follow(SELF, 1, SELF, OTHER);
    fetch(1, -1);

    // when
    replica.append("a=1");

    // then
    assertThat(replica.awaitFound("a", "b").offsets()).containsExactly(KeyResult.DELETED, -1L);
  }
}
