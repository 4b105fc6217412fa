package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.InMemoryMetadataLog.Fate;
import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.HeartbeatRequest;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerListener;
import io.millrace.model.image.ProcessIncarnation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A controller of this release on the metadata of a cluster that is too old to serve. */
class VersionFloorTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final int OLD_VERSION = 7;
  private static final int SESSION_MS = 3_000;
  private static final int TICK_MS = 100;

  private final InMemoryMetadataLog log = new InMemoryMetadataLog();
  private final List<String> refusals = new ArrayList<>();
  private final ControllerDriver driver =
      new ControllerDriver(
          ONE,
          log,
          new Controller(BrokerSettings.of(Map.of()), new SplittableRandom(1)),
          state -> {},
          failure -> refusals.add(failure.toString()));
  private final VersionFloor floor =
      new VersionFloor(driver, SESSION_MS, refusal -> refusals.add(refusal.getMessage()));

  @BeforeEach
  void storeOldCluster() {
    RulesFixture old = new RulesFixture(Map.of(), OLD_VERSION);
    for (NodeId node : List.of(ONE, TWO)) {
      old.decide(brokers -> brokers.register(registration(node, OLD_VERSION)));
      old.unfence(node);
    }
    old.topic(List.of(ONE, TWO));
    log.state = old.state();
  }

  @Test
  void shouldDecideNothingButTheRaiseAfterASilentSession() {
    // given
    elect();
    floor.onCommand(register(MetadataState.SUPPORTED_VERSION));
    pass(SESSION_MS);
    assertThat(driver.isLeading()).isFalse();
    assertThat(log.state.metadataVersion()).isEqualTo(OLD_VERSION);

    // when
    pass(TICK_MS);

    // then
    assertThat(driver.isLeading()).isTrue();
    assertThat(refusals).isEmpty();
    assertMigrated();
  }

  static Stream<ControllerCommand<?>> commandsOfAnOlderBroker() {
    HeartbeatRequest heartbeat =
        new HeartbeatRequest(TWO, 1, true, false, Map.of(), 0, false, 0, Map.of(), 0, 0);
    return Stream.of(
        register(Feature.OLDEST_VERSION - 1),
        new ControllerCommand.RegisterSyncedBroker("cluster", registration(TWO, 9)),
        new ControllerCommand.BrokerHeartbeat(heartbeat),
        new ControllerCommand.BrokerStatus(heartbeat),
        new ControllerCommand.BrokerPositions(heartbeat));
  }

  @ParameterizedTest
  @MethodSource("commandsOfAnOlderBroker")
  void shouldStopWithoutRaisingWhenItHearsAnOlderBroker(ControllerCommand<?> command) {
    // given
    elect();
    pass(SESSION_MS);

    // when
    floor.onCommand(command);
    pass(3 * SESSION_MS);

    // then
    assertThat(refusals)
        .containsExactly(
            "This cluster uses metadata version 7. A rolling upgrade needs 15. Upgrade to 0.11.0"
                + " first, or stop all nodes and start them with this release. Node 2 still runs an"
                + " older release, or has a lower metadata.version.max.");
    assertThat(log.state.metadataVersion()).isEqualTo(OLD_VERSION);
    assertThat(driver.isLeading()).isFalse();
  }

  @Test
  void shouldKeepRunningWhenAnOlderBrokerReturnsAfterTheRaise() {
    // given
    elect();
    pass(SESSION_MS + TICK_MS);
    log.listener().onDeposed();

    // when
    floor.onCommand(register(OLD_VERSION));

    // then
    assertThat(refusals).isEmpty();
  }

  @Test
  void shouldWaitAWholeSessionInEachTerm() {
    // given
    elect();
    pass(SESSION_MS);
    log.listener().onDeposed();
    pass(TICK_MS);

    // when
    log.listener().onElected(log.state.controllerTerm() + 1);
    log.run();
    pass(SESSION_MS);

    // then
    assertThat(log.state.metadataVersion()).isEqualTo(OLD_VERSION);
  }

  @ParameterizedTest
  @EnumSource(Fate.class)
  void shouldRaiseOnceWhateverBecomesOfTheProposal(Fate fate) {
    // given
    elect();
    log.next = fate;

    // when
    pass(3 * SESSION_MS);

    // then
    assertThat(driver.isLeading()).isTrue();
    assertMigrated();
  }

  @Test
  void shouldRaiseASingleNodeBeforeItRegisters() {
    // given
    driver.start();

    // when
    driver.join(new Membership("cluster", ONE));
    log.run();

    // then
    assertThat(log.entries.stream().flatMap(entry -> entry.records().stream()))
        .map(record -> record.getClass().getSimpleName())
        .containsSubsequence("MetadataVersionRaised", "BrokerRegistered");
  }

  @Test
  void shouldMigrateTheMetadataOfAForcedRecovery() {
    // given
    log.state = SurvivorState.of(log.state, ONE, Set.of(), "recovered");
    driver.start();

    // when
    driver.join(new Membership("recovered", ONE));
    log.run();

    // then
    assertMigrated();
  }

  private void assertMigrated() {
    assertThat(log.state.metadataVersion()).isEqualTo(Feature.OLDEST_VERSION);
    assertThat(log.state.cluster().storedSettings().of(Optional.empty()))
        .containsEntry("queue.auto.retention.ms", "0");
  }

  private void elect() {
    driver.start();
    log.run();
  }

  private void pass(int ms) {
    for (int passed = 0; passed < ms; passed += TICK_MS) {
      driver.retryTermStart();
      floor.tick(TICK_MS);
      log.run();
    }
  }

  private static ControllerCommand<?> register(int version) {
    return new ControllerCommand.RegisterBroker("cluster", registration(TWO, version));
  }

  private static BrokerRegistration registration(NodeId node, int version) {
    return new BrokerRegistration(
        node,
        "disk" + node,
        Optional.empty(),
        List.of(new BrokerEndpoint(BrokerListener.BUS, "host" + node, 7801)),
        version,
        false,
        new ProcessIncarnation(1, "life"));
  }
}
