package io.millrace.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.microraft.impl.log.RaftLog;
import io.microraft.model.message.RaftMessage;
import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MemberId;
import io.millrace.model.config.BrokerSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member with the entries 1 to 5 of term 4002, of which it has seen 4 committed. */
class CommitWatchTest {
  private static final int TERM = 4_002;

  @ParameterizedTest(name = "a leader of term {0} follows entry {1} of term {2}")
  @CsvSource({
    "14009, 4, 3, true",
    "14009, 4, 4002, false",
    "14009, 5, 3, false", // Not committed.
    "4001, 4, 3, false" // An outdated leader, whose entry was never committed.
  })
  void shouldSeeALossBeforeTheLeaderKnowsOfAnyCommit(
      int leaderTerm, long index, int entryTerm, boolean isLoss) {
    // given
    OlderCopyTest.Runs runs = new OlderCopyTest.Runs(0);
    runs.onCommit(new MemberHistory.Commit(4, TERM));
    RaftMessage append =
        RaftBytesReader.MODELS
            .createAppendEntriesRequestBuilder()
            .setGroupId("group")
            .setSender(RaftSamples.member(1))
            .setTerm(leaderTerm)
            .setPreviousLogIndex(index)
            .setPreviousLogTerm(entryTerm)
            .setLogEntries(List.of())
            .build();

    // when
    boolean isShown = watch(runs).lossShownBy(append, log()).isPresent();

    // then
    assertThat(List.of(isShown, runs.isForked)).containsOnly(isLoss);
  }

  private static CommitWatch watch(MemberHistory history) {
    MemberId self = RaftSamples.member(0).id();
    LogMembers members = new LogMembers(Set.of(self), Set.of());
    return new CommitWatch(
        new RaftConfig(Path.of("unused"), self, members, BrokerSettings.of(Map.of()), history));
  }

  private static RaftLog log() {
    RaftLog log = RaftLog.create(10);
    for (int index = 1; index <= 5; index++) {
      log.appendEntry(
          RaftBytesReader.MODELS
              .createLogEntryBuilder()
              .setIndex(index)
              .setTerm(TERM)
              .setOperation("entry")
              .build());
    }
    return log;
  }
}
