package io.millrace.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.control.NodeIdentity;
import io.millrace.testing.MonotonicTime;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerClustersTest {
  private static final HostPort BUS = new HostPort("b", 7801);

  private long nowMs;
  private final MonotonicTime time = () -> nowMs * 1_000_000;
  private final PeerClusters receiver = new PeerClusters(time);
  private final PeerClusters sender = new PeerClusters(time);
  private final EmbeddedChannel out = new EmbeddedChannel(new BusGreeting(sender, to -> true));
  private final EmbeddedChannel in =
      new EmbeddedChannel(
          new BusGuard(new BusFrameCheck(1024, receiver.filter(BUS)), name -> true));

  @ParameterizedTest
  @CsvSource({
    "own, raft, true",
    "other, raft, false",
    "other, metadata.fetch, false",
    "other, controller, false",
    "other, shards, false",
    "other, hello, true",
    "other, loop.3.mail, true"
  })
  void shouldTakeNoRequestFromAnotherCluster(String cluster, String service, boolean arrives) {
    // given
    receiver.joined("own");
    assertThat(send("hello")).as("before the sender has a cluster").isTrue();

    // when
    sender.joined(cluster);

    // then
    assertThat(send(service)).isEqualTo(arrives);
  }

  @ParameterizedTest
  @CsvSource({
    "own, raft, true",
    "other, raft, false",
    "own, loop.3.mail, true",
    "other, loop.3.mail, false"
  })
  void shouldJudgeAnEarlierReleaseByItsAnswer(String cluster, String service, boolean isOwn) {
    // given
    receiver.joined("own");
    receiver.onMember(
        "uuid", new MemberAttributes(Optional.empty(), Optional.empty(), "dir", 1, BUS));
    assertThat(receiver.unknown()).containsExactly("dir");
    assertThat(receiver.isDoubtful(BUS)).isTrue();

    // when
    receiver.onAnswer(
        new NodeIdentity(
            Optional.of(cluster),
            Optional.empty(),
            "dir",
            Optional.empty(),
            Set.of(),
            "",
            List.of()));

    // then
    assertThat(receiver.unknown()).isEmpty();
    assertThat(receiver.isDoubtful(BUS)).isEqualTo(!isOwn);
    assertThat(receiver.isShunned(BUS)).isEqualTo(!isOwn);
    assertThat(send(service)).isEqualTo(isOwn);
  }

  @Test
  void shouldNoticeThatAClusterExpectsANodeHere() {
    // given
    send("hello");
    assertThat(receiver.isAddressed()).isFalse();

    // when
    send("raft");

    // then
    assertThat(receiver.isAddressed()).isTrue();
    nowMs += 15_000;
    assertThat(receiver.isAddressed()).isFalse();
  }

  /** Whether a frame to this service passes the receiver's guard. */
  private boolean send(String service) {
    out.writeOutbound(BusGreeting.frame("uuid", "node.1." + service));
    boolean arrived = false;
    for (ByteBuf frame = out.readOutbound(); frame != null; frame = out.readOutbound()) {
      in.writeInbound(frame);
      arrived = in.releaseInbound();
    }
    return arrived;
  }
}
