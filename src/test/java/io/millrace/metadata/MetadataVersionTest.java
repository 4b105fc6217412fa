package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.control.BrokerRegistration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a cluster that is upgraded begins to write facts of the new release. */
class MetadataVersionTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId OLD = new NodeId(3);
  private static final int NEW_VERSION = MetadataState.SUPPORTED_VERSION;
  private static final int OLD_VERSION = NEW_VERSION - 1;

  private final RulesFixture rules =
      new RulesFixture(Map.of("cluster.balance.enable", "false"), OLD_VERSION);

  @BeforeEach
  void registerBrokers() {
    rules.brokers(ONE, TWO);
    rules.decide(brokers -> brokers.register(ofTheReleaseBefore()));
    rules.unfence(OLD);
  }

  private BrokerRegistration ofTheReleaseBefore() {
    BrokerRegistration now = rules.registration(OLD, "disk3", false);
    return new BrokerRegistration(
        now.nodeId(),
        now.directoryId(),
        now.rack(),
        now.endpoints(),
        OLD_VERSION,
        now.unclean(),
        now.life());
  }

  @Test
  void shouldWaitForABrokerThatIsAway() {
    // given
    rules.fence(OLD);

    // when
    rules.maintain();

    // then
    assertThat(rules.state().metadataVersion()).isEqualTo(OLD_VERSION);
  }

  @Test
  void shouldNotWaitForABrokerThatWasTakenOut() {
    // given
    rules.decide(brokers -> brokers.drain(OLD, true));
    rules.maintain();
    assertThat(rules.state().metadataVersion()).isEqualTo(OLD_VERSION);
    rules.fence(OLD);

    // when
    rules.maintain();

    // then
    assertThat(rules.state().metadataVersion()).isEqualTo(NEW_VERSION);
    assertThat(rules.refusal(brokers -> brokers.register(ofTheReleaseBefore())))
        .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
  }

  @Test
  void shouldWaitForABrokerThatStillHasReplicas() {
    // given
    rules.topic(List.of(ONE, OLD));
    rules.decide(brokers -> brokers.drain(OLD, true));
    rules.fence(OLD);

    // when
    rules.maintain();

    // then
    assertThat(rules.state().metadataVersion()).isEqualTo(OLD_VERSION);
  }

  @Test
  void shouldKeepTheWayBackOpenWhileTheVersionIsHeld() {
    // given
    RulesFixture held =
        new RulesFixture(Map.of("metadata.version.max", "" + OLD_VERSION), OLD_VERSION);
    held.brokers(ONE, TWO);

    // when
    held.maintain();

    // then
    assertThat(held.state().metadataVersion()).isEqualTo(OLD_VERSION);
    assertThat(held.refusal(brokers -> brokers.register(ofTheReleaseBefore())))
        .isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldNotLetExistingTopicsWaitForQueuesUnasked() {
    // given
    RulesFixture released = new RulesFixture(Map.of("cluster.balance.enable", "false"), 7);
    released.brokers(ONE, TWO);
    released.topic(List.of(ONE, TWO));

    // when
    released.decide(BrokerDecisions::raiseVersion);

    // then
    assertThat(released.state().cluster().storedSettings().of(Optional.empty()))
        .isEqualTo(Map.of("queue.auto.retention.ms", "0"));
  }
}
