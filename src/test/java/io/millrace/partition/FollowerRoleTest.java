package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.Removal.Cut;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The reasons that a follower gives for removing its records. */
final class FollowerRoleTest {
  @ParameterizedTest
  @CsvSource({"false, LEFT_BEHIND", "true, UNCLEAN"})
  void shouldNotTrustTheStartOfAnUncleanLeader(boolean isLeaderUnclean, Cut expected) {
    // given
    FollowerRole follower =
        new FollowerRole(new NodeId(2), 1, isLeaderUnclean, new InMemoryLog(), 0);

    // when
    FollowerAction next = follower.startOverAt(5, ByteBuffer.allocate(0), Cut.LEFT_BEHIND);

    // then
    assertThat(((FollowerAction.Truncate) next).cut()).isEqualTo(expected);
  }
}
