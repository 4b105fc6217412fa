package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.endpoint.ConnectionLimits.Reserve;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.system.OpenFiles;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionLimitsTest {
  private static ConnectionLimits limits(String total, String perAddress, String overrides) {
    return new ConnectionLimits(
        () ->
            BrokerSettings.of(
                Map.of(
                    "max.connections",
                    total,
                    "max.connections.per.ip",
                    perAddress,
                    "max.connections.per.ip.overrides",
                    overrides)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldAdmitAHealthCheckWhenClientsHaveFilledTheMemory(boolean isKafka) {
    // given
    ConnectionLimits limits =
        new ConnectionLimits(() -> BrokerSettings.of(Map.of("socket.memory.bytes", "500000")));
    var clients =
        Stream.generate(
            () -> isKafka ? limits.openKafka("10.0.0.1", false) : limits.open("10.0.0.1"));
    assertThatThrownBy(() -> clients.limit(200).toList())
        .hasMessageContaining("socket.memory.bytes");
    int before = limits.openNow();

    // when
    limits.openHttp("10.0.0.2");

    // then
    assertThat(limits.openNow()).isEqualTo(before + 1);
  }

  @Test
  void shouldLimitEachAddress() {
    // given
    ConnectionLimits limits = limits("10", "2", "");
    limits.open("10.0.0.1");
    ConnectionLimits.Slot second = limits.open("10.0.0.1");
    limits.open("10.0.0.2");

    // when // then
    assertThatThrownBy(() -> limits.open("10.0.0.1"))
        .isInstanceOfSatisfying(
            StreamException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.LIMIT_EXCEEDED))
        .hasMessageContaining("the limit is 2 (max.connections.per.ip)");
    second.close();
    limits.open("10.0.0.1");
    assertThat(limits.openNow()).isEqualTo(3);
  }

  @Test
  void shouldLimitAllTogether() {
    // given
    ConnectionLimits limits = limits("2", "2", "");
    limits.open("10.0.0.1");
    limits.open("10.0.0.2");

    // when // then
    assertThatThrownBy(() -> limits.open("10.0.0.3")).hasMessageContaining("(max.connections)");
  }

  @Test
  void shouldLimitEachReserveApart() {
    // given
    ConnectionLimits limits = limits("1", "1", "");
    StreamException full = new StreamException(ErrorCode.THROTTLED, "full");
    var commands =
        Stream.generate(() -> limits.openReserved(Reserve.COMMANDS, full).orElseThrow())
            .limit(ConnectionLimits.RESERVED)
            .toList();

    // when // then
    assertThat(limits.openReserved(Reserve.COMMANDS, full)).isEmpty();
    assertThat(limits.openReserved(Reserve.PROBES, full)).isPresent();
    commands.getFirst().setKnown();
    commands.getFirst().close();
    assertThat(limits.openReserved(Reserve.COMMANDS, full)).isPresent();
    limits.open("10.0.0.1");
    assertThat(limits.openNow()).isOne();
  }

  @Test
  void shouldKeepHalfForClientsThatHaveLoggedIn() {
    // given
    ConnectionLimits limits =
        new ConnectionLimits(
            () -> BrokerSettings.of(Map.of("max.connections", "3", "security.mode", "enforce")));
    ConnectionLimits.Slot first = limits.open("10.0.0.1");
    limits.open("10.0.0.2").close();
    limits.open("10.0.0.2");
    assertThatThrownBy(() -> limits.open("10.0.0.3"))
        .hasMessageContaining("have not authenticated");

    // when
    first.setKnown();

    // then
    limits.open("10.0.0.3");
    assertThat(limits.openNow()).isEqualTo(3);
  }

  @Test
  void shouldLeaveOpenFilesToTheLogs() {
    // given
    ConnectionLimits limits =
        new ConnectionLimits(
            () -> BrokerSettings.of(Map.of("max.connections", "100")), new OpenFiles(4), () -> 0);
    limits.open("10.0.0.1");
    limits.open("10.0.0.2");

    // when // then
    assertThatThrownBy(() -> limits.open("10.0.0.3"))
        .isInstanceOfSatisfying(StreamException.class, e -> assertThat(e.retriable()).isTrue())
        .hasMessageContaining("the limit is 2 (the open files that logs leave, see ulimit -n)");
  }

  @Test
  void shouldFollowOverridesInEverySpelling() {
    // given
    ConnectionLimits limits = limits("10", "1", "::1:3, 10.0.0.1:2");
    limits.open("0:0:0:0:0:0:0:1");
    limits.open("::1");
    limits.open("0:0:0:0:0:0:0:1%lo");

    // when // then
    assertThatThrownBy(() -> limits.open("::1")).hasMessageContaining("the limit is 3");
  }

  @Test
  void shouldCountASlotOutOnce() {
    // given
    ConnectionLimits limits = limits("10", "2", "");
    ConnectionLimits.Slot slot = limits.open("10.0.0.1");
    limits.open("10.0.0.1");

    // when
    slot.close();
    slot.close();

    // then
    assertThat(limits.openNow()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.1", "10.0.0.1:", "10.0.0.1:x", ":5", "10.0.0.1:0"})
  void shouldRefuseAnOverrideThatIsNone(String override) {
    assertThatThrownBy(() -> limits("10", "2", override))
        .isInstanceOf(StreamException.class)
        .hasMessageContaining("'" + override + "'")
        .hasMessageContaining("expected address:number");
  }

  @Test
  void shouldCountKafkaClientsOfAnAddressByDefaultOnlyUntilTheyAuthenticate() {
    // given
    var defaults = BrokerSettings.of(Map.of());
    ConnectionLimits limits = new ConnectionLimits(() -> defaults);
    limits.openKafka("10.0.0.1", false).close();
    limits.openKafka("10.0.0.1", false);
    limits.openKafka("10.0.0.1", true).setKnown();

    // when
    for (int i = 0; i < 256; i++) {
      limits.openKafka("10.0.0.1", true);
    }

    // then
    assertThatThrownBy(() -> limits.openKafka("10.0.0.1", true)).hasMessageContaining("per.ip");
    assertThatThrownBy(() -> limits.open("10.0.0.1")).hasMessageContaining("per.ip");
    limits.openKafka("10.0.0.1", false);
    assertThat(limits.openNow()).isEqualTo(259);
  }

  @Test
  void shouldApplyAGivenLimitToKafkaClients() {
    // given
    ConnectionLimits limits = limits("10", "1", "");
    limits.openKafka("10.0.0.1", false).setKnown();

    // when // then
    assertThatThrownBy(() -> limits.openKafka("10.0.0.1", false)).hasMessageContaining("per.ip");
    assertThat(limits.isRunningShort("10.0.0.1")).isTrue();
    assertThat(limits.isRunningShort("10.0.0.2")).isFalse();
  }

  @Test
  void shouldShrinkTheFilesForAppendsWhileConnectionsHoldMoreThanHalf() {
    // given
    var defaults = BrokerSettings.of(Map.of());
    OpenFiles files = new OpenFiles(20_000);
    ConnectionLimits limits = new ConnectionLimits(() -> defaults, files, () -> 1);

    // when
    var slots = Stream.generate(() -> limits.open("127.0.0.1")).limit(15_000).toList();

    // then
    assertThat(files.forAppending()).isEqualTo(2_500);
    slots.forEach(ConnectionLimits.Slot::close);
    assertThat(files.forAppending()).isEqualTo(5_000);
  }
}
