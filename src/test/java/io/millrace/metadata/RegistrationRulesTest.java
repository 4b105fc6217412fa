package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.HeartbeatRequest;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ProcessIncarnation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RegistrationRulesTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);

  private final RulesFixture rules = new RulesFixture();

  @ParameterizedTest
  @CsvSource({"disk1, true, true", "disk1, false, false", "another, true, false"})
  void shouldKeepOnlyASyncedReplicaInSyncThroughAPowerLoss(
      String disk, boolean isSynced, boolean stays) {
    // given
    rules.brokers(ONE);
    rules.topic(List.of(ONE));
    rules.fence(ONE);
    BrokerRegistration plain = rules.registration(ONE, disk, true);

    // when
    register(
        new BrokerRegistration(
            ONE,
            disk,
            plain.rack(),
            plain.endpoints(),
            plain.supportedVersion(),
            true,
            plain.life(),
            isSynced ? Set.of(rules.partitionId()) : Set.of()));

    // then
    assertThat(rules.partition().mayLead(ONE)).isEqualTo(stays);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldFailOverOnlyIfTheNewControllerHasHeardAnotherReplica(boolean isHeard) {
    // given
    rules.brokers(ONE, TWO);
    rules.topic(List.of(ONE, TWO));
    BrokerDecisions brokers = rules.controller.brokers();
    brokers.onElected();
    brokers.onTime(0);
    BrokerRegistration registration = rules.registration(ONE, "disk1", false);
    assertThat(refusal(registration)).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);

    // when
    brokers.onTime(1_000_000_000L);
    if (isHeard) {
      brokers.onHeartbeat(rules.broker(TWO), new HeartbeatRequest(TWO, 1, true, false, Map.of()));
    }
    register(registration);

    // then
    assertThat(rules.partition().leader()).isEqualTo(isHeard ? Optional.of(TWO) : Optional.empty());
    assertThat(rules.partition().mayLead(ONE)).isEqualTo(!isHeard);
  }

  @Test
  void shouldAnswerALateCopyOfARegistrationAsTheFirst() {
    // given
    BrokerRegistration registration = rules.registration(ONE, "disk1", false);
    register(registration);
    rules.unfence(ONE);
    rules.brokers(TWO, THREE);
    rules.topic(List.of(ONE, TWO, THREE));
    MetadataState before = rules.state();

    // when
    BrokerImage answered = register(registration);

    // then
    assertThat(answered.incarnation()).isEqualTo(1);
    assertThat(answered.fenced()).isFalse();
    assertThat(rules.state()).isEqualTo(before);
    assertThat(rules.partition().leader()).contains(ONE);
  }

  @Test
  void shouldLeaveInSyncWhomALateCopySaysToHaveLostPower() {
    // given
    BrokerRegistration registration = rules.registration(ONE, "disk1", true);
    register(registration);
    rules.unfence(ONE);
    rules.brokers(TWO);
    rules.topic(List.of(TWO, ONE));
    PartitionImage before = rules.partition();

    // when
    register(registration);

    // then
    assertThat(rules.partition()).isEqualTo(before);
    assertThat(before.inSyncReplicas()).contains(ONE);
  }

  @Test
  void shouldRefuseALateCopyOfAnEndedLife() {
    // given
    BrokerRegistration ended = rules.registration(ONE, "disk1", false);
    register(ended);
    rules.unfence(ONE);
    register(rules.registration(ONE, "disk1", false));
    rules.unfence(ONE);
    MetadataState before = rules.state();

    // when
    ErrorCode refusal = refusal(ended);

    // then
    assertThat(refusal).isEqualTo(ErrorCode.DATA_DIRECTORY_INVALID);
    assertThat(rules.state()).isEqualTo(before);
  }

  @Test
  void shouldRefuseAnEndedLifeThatWasOvertakenByTheNext() {
    // given
    BrokerRegistration ended = rules.registration(ONE, "disk1", false);
    BrokerImage next = register(rules.registration(ONE, "disk1", false));

    // when
    ErrorCode refusal = refusal(ended);

    // then
    assertThat(refusal).isEqualTo(ErrorCode.DATA_DIRECTORY_INVALID);
    assertThat(rules.broker(ONE)).isEqualTo(next);
  }

  @Test
  void shouldBeginTheLifeOfAProcessThatWasStartedAgainAtOnce() {
    // given
    rules.brokers(ONE, TWO);
    rules.topic(List.of(ONE, TWO));

    // when
    BrokerImage begun = register(rules.registration(ONE, "disk1", false));

    // then
    assertThat(begun.incarnation()).isEqualTo(2);
    assertThat(begun.fenced()).isTrue();
    assertThat(rules.partition().leader()).contains(TWO);
  }

  @Test
  void shouldNotTakeTwoProcessesOfCopiedDirectoriesForOne() {
    // given
    BrokerRegistration first = rules.registration(ONE, "disk1", false);
    register(first);

    // when
    ErrorCode refusal = refusal(of(first, new ProcessIncarnation(first.life().start(), "another")));

    // then
    assertThat(refusal).isEqualTo(ErrorCode.DATA_DIRECTORY_INVALID);
  }

  @Test
  void shouldBeginALifeWhereTheFormerOneIsNotKnown() {
    // given
    BrokerRegistration told = rules.registration(ONE, "disk1", false);
    register(of(told, ProcessIncarnation.UNKNOWN));

    // when
    BrokerImage begun = register(told);

    // then
    assertThat(begun.incarnation()).isEqualTo(2);
    assertThat(begun.life()).isEqualTo(told.life());
  }

  @Test
  void shouldCountTheStartsOfEachDiskByItself() {
    // given
    register(of(rules.registration(ONE, "disk1", false), new ProcessIncarnation(9, "old")));

    // when
    BrokerImage begun =
        register(of(rules.registration(ONE, "wiped", false), new ProcessIncarnation(1, "new")));

    // then
    assertThat(begun.directoryId()).isEqualTo("wiped");
    assertThat(begun.life().start()).isEqualTo(1);
  }

  @Test
  void shouldBeginANewLifeOfAProcessOnceAnotherDiskHadItsNumber() {
    // given
    BrokerRegistration first = rules.registration(ONE, "disk1", false);
    register(first);
    register(rules.registration(ONE, "disk2", false));

    // when
    BrokerImage again = register(first);

    // then
    assertThat(again.incarnation()).isEqualTo(3);
    assertThat(again.life()).isEqualTo(first.life());
  }

  private BrokerImage register(BrokerRegistration registration) {
    return rules.decide(brokers -> brokers.register(registration));
  }

  private ErrorCode refusal(BrokerRegistration registration) {
    return rules.refusal(brokers -> brokers.register(registration));
  }

  private static BrokerRegistration of(BrokerRegistration other, ProcessIncarnation life) {
    return new BrokerRegistration(
        other.nodeId(),
        other.directoryId(),
        other.rack(),
        other.endpoints(),
        other.supportedVersion(),
        other.unclean(),
        life);
  }
}
