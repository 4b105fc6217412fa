package io.millrace.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.Relay;
import io.millrace.bus.request.Addresses;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ProcessIncarnation;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Three nodes with a real bus. The first one's connections to the second lead to a silent port. */
class RelayIT {
  @Test
  void shouldDeliverThroughTheThirdNodeAndReportTheLossAtBothEnds() throws Exception {
    try (BusNode one = new BusNode(1, 1, List.of(), Map.of());
        BusNode two = new BusNode(2, 1, List.of(one.discovery()), Map.of());
        BusNode three = new BusNode(3, 1, List.of(one.discovery()), Map.of());
        ServerSocket silent = new ServerSocket(0, 100, InetAddress.getByName("127.0.0.1"))) {
      // given
      List<BusNode> nodes = List.of(one, two, three);
      nodes.forEach(each -> BusNode.until(() -> each.node().routes().nodes().size() == 2));
      NodeId second = new NodeId(2);
      HostPort nowhere = new HostPort("127.0.0.1", silent.getLocalPort());
      one.node()
          .routes()
          .member(new MemberAttributes(Optional.empty(), Optional.of(second), "dir-2", 2, nowhere));
      two.listen(7);
      long lostNanos = System.nanoTime();
      one.send(2, 7, 1);
      BusNode.until(one.bus().traffic(second).link()::isOpen);

      // when
      nodes.forEach(RelayIT::openRelay);
      BusNode.until(() -> two.bus().sender(Addresses.shards(new NodeId(1))).mayHaveLost(lostNanos));
      one.send(2, 7, 2);

      // then
      assertThat(two.receive()).isEqualTo(2);
      assertThat(one.bus().sender(Addresses.shards(second)).mayHaveLost(lostNanos)).isTrue();
      BusNode.until(() -> one.bus().isLinkDead(second) && two.bus().isLinkDead(new NodeId(1)));
    }
  }

  private static void openRelay(BusNode node) {
    ClusterImage image =
        ClusterImage.empty().withBroker(broker(1)).withBroker(broker(2)).withBroker(broker(3));
    NodeId self = node.node().self().nodeId().orElseThrow();
    node.vertx()
        .runOnContext(
            now -> Relay.open(node.vertx(), node.bus(), self, () -> image, TimeSource.SYSTEM));
  }

  private static BrokerImage broker(int id) {
    return new BrokerImage(
        new NodeId(id),
        "dir-" + id,
        1,
        false,
        false,
        Optional.empty(),
        List.of(),
        1,
        ProcessIncarnation.UNKNOWN);
  }
}
