package io.millrace.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.RaftMessage;
import io.millrace.metadata.LogMembers;
import io.millrace.metadata.file.SimulatedDirectory;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.SimulatedTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A member that is sent snapshots by others. */
class SnapshotInstallTest {
  private static final RaftMember LEADER = RaftSamples.member(1);
  private static final RaftMember NEXT_LEADER = RaftSamples.member(2);
  private static final RaftMember FOLLOWER = RaftSamples.member(3);
  private static final int PARTS = 2;

  private final SimulatedTime time = SimulatedTime.startingAt(0);
  private final List<RaftMessage> sent = new ArrayList<>();
  private Consumer<ByteBuffer> member;

  private void open() throws IOException {
    RaftMetadataLog.open(
        new RaftConfig(
            Path.of("unused"),
            RaftSamples.SELF,
            new LogMembers(Set.of(LEADER.id()), Set.of()),
            BrokerSettings.of(Map.of())),
        new SimulatedDirectory(),
        new RaftTransport() {
          @Override
          public void send(String memberKey, ByteBuffer message) {
            try {
              sent.add(RaftMessageDecoding.decode(message, LEADER.id()));
            } catch (UnreadableRaftBytesException e) {
              throw new AssertionError(e);
            }
          }

          @Override
          public void onReceive(Consumer<ByteBuffer> handler) {
            member = handler;
          }
        },
        new RaftReplica.Dependencies(
            new SimulatedScheduler(time), new MonotonicClock(time::monotonicNanos), new Random(1)),
        Runnable::run);
    time.runMs(10);
  }

  /** Sends the first part, or none: a leader begins with saying which snapshot it has. */
  private void receive(RaftMember sender, int term, long snapshotIndex, boolean isPart) {
    Set<RaftEndpoint> members = Set.of(LEADER, NEXT_LEADER, FOLLOWER);
    RaftGroupMembersView view =
        RaftBytesReader.MODELS
            .createRaftGroupMembersViewBuilder()
            .setLogIndex(1)
            .setMembers(members)
            .setVotingMembers(members)
            .build();
    SnapshotChunk part =
        RaftBytesReader.MODELS
            .createSnapshotChunkBuilder()
            .setIndex(snapshotIndex)
            .setTerm(1)
            .setSnapshotChunkIndex(0)
            .setSnapshotChunkCount(PARTS)
            .setGroupMembersView(view)
            .setOperation(new RaftOperation.ChunkBytes(new byte[3]))
            .build();
    RaftMessage request =
        RaftBytesReader.MODELS
            .createInstallSnapshotRequestBuilder()
            .setGroupId(RaftMessageDecoding.GROUP)
            .setSender(sender)
            .setTerm(term)
            .setSenderLeader(!isPart)
            .setSnapshotTerm(1)
            .setSnapshotIndex(snapshotIndex)
            .setTotalSnapshotChunkCount(PARTS)
            .setSnapshotChunk(isPart ? part : null)
            .setSnapshottedMembers(isPart ? Set.of() : Set.of(sender))
            .setGroupMembersView(view)
            .setQuerySequenceNumber(0)
            .setFlowControlSequenceNumber(0)
            .build();
    member.accept(ByteBuffer.wrap(RaftMessageEncoding.encode(request)));
    time.runMs(10);
  }

  @Test
  void shouldTakeTheSnapshotOfItsLeaderWhenAPartOfALaterOneArrives() throws IOException {
    // given
    open();
    receive(LEADER, 5, 100, false);
    receive(NEXT_LEADER, 6, 80, false);
    receive(FOLLOWER, 6, 100, true);
    sent.clear();

    // when
    receive(NEXT_LEADER, 6, 80, false);

    // then
    assertThat(sent)
        .singleElement()
        .isInstanceOfSatisfying(
            InstallSnapshotResponse.class,
            asked -> assertThat(asked.getSnapshotIndex()).isEqualTo(80));
  }
}
