package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.Removal.Cut;
import io.millrace.replication.ReplicaReply;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The reasons that a follower gives for removing its records. */
final class FollowerRoleTest {
  @Test
  void shouldAskForANewCopyIfItsEmptyLogStartsWithinABatch() throws IOException {
    // given
    InMemoryLog log = new InMemoryLog();
    log.startOverAt(5, Cut.LEFT_BEHIND).run();
    FollowerRole role = new FollowerRole(new NodeId(2), 1, false, log, new UncomparedTail(), 5);

    // when
    role.onAnswer(
        new ReplicaReply(ErrorCode.NONE, "", 1, 5, -1, 10, 5, Optional.empty()),
        TestBatches.of(10));

    // then
    assertThat(role.newCopyReason()).isPresent();
  }

  @ParameterizedTest
  @CsvSource({"false, LEFT_BEHIND", "true, UNCLEAN"})
  void shouldNotTrustTheStartOfAnUncleanLeader(boolean isLeaderUnclean, Cut expected) {
    // given
    FollowerRole follower =
        new FollowerRole(
            new NodeId(2), 1, isLeaderUnclean, new InMemoryLog(), new UncomparedTail(), 0);

    // when
    FollowerAction next = follower.startOverAt(5, ByteBuffer.allocate(0), Cut.LEFT_BEHIND);

    // then
    assertThat(((FollowerAction.Truncate) next).cut()).isEqualTo(expected);
  }
}
