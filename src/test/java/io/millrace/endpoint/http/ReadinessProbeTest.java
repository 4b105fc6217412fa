package io.millrace.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.client.NodeReportClient.NodeReports;
import io.millrace.endpoint.NodeState;
import io.millrace.model.Lease;
import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReadinessProbeTest {
  private final Node one = new Node(1);
  private final Node two = new Node(2);

  @Test
  void shouldNotBeReadyWithoutALeaseWhileAnotherNodeServes() {
    // when
    one.lapsedMs = 1;

    // then
    assertThat(one.isReadyReaching(two)).isFalse();
    assertThat(two.isReadyReaching(one)).isTrue();
    assertThat(one.probe.hasCaughtUp()).as("without current=true").isTrue();
  }

  @Test
  void shouldStayReadyWhileNoNodeHasALease() {
    // when
    one.lapsedMs = 60_000;
    two.lapsedMs = 60_000;

    // then
    assertThat(one.isReadyReaching(two)).isTrue();
    assertThat(two.isReadyReaching(one)).isTrue();
  }

  @Test
  void shouldStayReadyAsTheLastNode() {
    // when
    one.lapsedMs = 60_000;
    two.state.toStopping();

    // then
    assertThat(one.isReadyReaching(two)).isTrue();
    assertThat(one.isReadyReaching()).isTrue();
  }

  @Test
  void shouldNotBeReadyWhileItStopsWithoutALease() {
    // when
    one.lapsedMs = 1;
    one.state.toStopping();

    // then
    assertThat(one.isReadyReaching()).isFalse();
  }

  /** A node that has caught up. */
  private static final class Node implements Lease {
    final NodeState state = new NodeState();
    final ReadinessProbe probe;
    long lapsedMs;

    Node(int id) {
      probe = new ReadinessProbe(new NodeId(id), state, this, ClusterImage.empty());
      state.toReady();
      assertThat(probe.hasCaughtUp()).isTrue();
    }

    boolean isReadyReaching(Node... others) {
      Map<NodeId, JsonObject> reports =
          Stream.concat(Stream.of(this), Stream.of(others))
              .map(node -> node.probe)
              .collect(Collectors.toMap(ReadinessProbe::self, each -> each.report().toJson()));
      return probe
          .isCurrent((name, about) -> Future.succeededFuture(new NodeReports(reports, List.of())))
          .result();
    }

    @Override
    public boolean isValid() {
      return lapsedMs == 0;
    }

    @Override
    public long lapsedMs() {
      return lapsedMs;
    }
  }
}
