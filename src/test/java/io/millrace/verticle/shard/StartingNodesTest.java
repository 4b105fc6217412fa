package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.testing.TestImage;
import java.util.List;
import org.junit.jupiter.api.Test;

class StartingNodesTest {
  private static final NodeId NODE = new NodeId(1);
  private static final long SECOND = 1_000_000_000;

  private final StartingNodes nodes = new StartingNodes();

  private boolean see(long incarnation, boolean fenced, long second) {
    nodes.onImage(
        TestImage.of(1, "c", List.of(TestImage.broker(NODE, incarnation, fenced)), List.of()),
        second * SECOND);
    return nodes.isStarting(NODE, second * SECOND);
  }

  @Test
  void shouldCountFromWhenARestartedNodeIsUnfenced() {
    // given
    see(1, false, 0);
    see(2, true, 10);

    // when // then
    assertThat(List.of(see(2, false, 20), see(2, false, 22), see(2, false, 23)))
        .containsExactly(true, true, false);
  }

  @Test
  void shouldNotCountANodeThatOnlyStoodStill() {
    assertThat(List.of(see(1, false, 0), see(1, true, 10), see(1, false, 20))).containsOnly(false);
  }
}
