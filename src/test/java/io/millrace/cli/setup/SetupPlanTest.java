package io.millrace.cli.setup;

import static io.millrace.model.config.ClusterSettings.CLUSTER_BUS_PORT;
import static io.millrace.model.config.ListenerSettings.KAFKA_PORT;
import static io.millrace.model.config.ListenerSettings.TCP_PORT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.setup.SetupRequest.Adopted;
import io.millrace.testing.SettingPairs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SetupPlanTest {
  private static final Adopted OLD = new Adopted(0, Path.of("old").toAbsolutePath());

  @Test
  void shouldShiftPortsOnlyForNodesThatShareAMachine() {
    // when
    SetupPlan plan = plan("a b A fd00:0::1", "data.dir", "/data/");

    // then
    assertThat(plan.addresses(TCP_PORT))
        .containsExactly("a:7070", "b:7070", "a:7080", "[fd00::1]:7070");
    assertThat(plan.nodes())
        .map(node -> node.own().get("data.dir"))
        .containsExactly("/data/", "/data/", "/data-3", "/data/");
    assertThat(plan("localhost 127.0.0.1").addresses(CLUSTER_BUS_PORT))
        .containsExactly("localhost:7801", "127.0.0.1:7811");
  }

  @Test
  void shouldSkipAPortThatAnotherListenerOfANeighborHas() {
    assertThat(plan("a a", "tcp.port", "8070").addresses(TCP_PORT))
        .containsExactly("a:8070", "a:8090");
  }

  @ParameterizedTest
  @CsvSource({"a a b, ''", "b, ''", "a a a b, 4=a", "c, 4=c", "a a b c, 4=c", "c 7=d, 8=c 7=d"})
  void shouldAddOnlyTheHostsThatAreNew(String hosts, String added) {
    // given
    SetupPlan before = plan("a a b", "num.partitions", "3");

    // when
    SetupPlan after = SetupPlan.fromJson(before.toJson()).with(request(hosts));

    // then
    assertThat(after.nodes()).startsWith(before.nodes().toArray(PlannedNode[]::new));
    assertThat(after.nodes().stream().skip(3).map(node -> node.id() + "=" + node.host().name()))
        .containsExactlyElementsOf(added.isEmpty() ? List.of() : List.of(added.split(" ")));
    assertThat(after.settings()).isEqualTo(Map.of("num.partitions", "3"));
  }

  @Test
  void shouldNotMakeALaterNodeItsOwnSeed() {
    // when
    SetupPlan plan = plan("b c").with(request("a"));

    // then
    assertThat(NodeSettings.yaml(plan, plan.nodes().get(2)))
        .contains("cluster.seeds: \"b:7800,c:7800\"");
    assertThat(plan.seedsOf(plan.nodes().get(0))).map(PlannedNode::id).containsExactly(1, 2);
  }

  @Test
  void shouldGiveTheLastFounderAllRemainingNodesAsSeeds() {
    // given
    SetupPlan grown = plan("b c d").with(request("a e"));

    // when
    SetupPlan two = grown.with(new SetupChange(Map.of(), List.of(), List.of(2)));
    SetupPlan one = two.with(new SetupChange(Map.of(), List.of(), List.of(3)));

    // then
    assertThat(two.seedsOf(two.nodes().get(0))).map(PlannedNode::id).containsExactly(1, 3);
    assertThat(one.nodes())
        .allSatisfy(
            node -> assertThat(one.seedsOf(node)).map(PlannedNode::id).containsExactly(1, 4, 5));
  }

  @Test
  void shouldAdoptANodeOnlyInTheFirstRun() {
    // given
    SetupRequest adopting = new SetupRequest(List.of("a", "b"), Map.of(), Optional.of(OLD), false);

    // when
    SetupPlan plan = SetupPlan.EMPTY.with(adopting);

    // then
    assertThat(plan.nodes()).map(PlannedNode::id).containsExactly(0, 1);
    assertThat(plan.nodes())
        .map(node -> node.own().get("data.dir"))
        .containsExactly(OLD.data().toString(), "${config.dir}/data");
    assertThat(plan.with(adopting)).isEqualTo(plan);
    assertThatThrownBy(() -> plan("a b").with(adopting)).hasMessageContaining("for the first run");
  }

  @Test
  void shouldTakeNoSettingThatWouldOpenAListener() {
    // when
    SetupPlan plan =
        plan(
            "a",
            "listeners",
            "PLAINTEXT://:9092",
            "insecure.allow",
            "true",
            "kafka.port",
            "-1",
            "http.allowed.hosts",
            "proxy.example.org");

    // then
    assertThat(NodeSettings.yaml(plan, plan.nodes().get(0)))
        .doesNotContain("listeners", "insecure")
        .contains("http.allowed.hosts: \"a,proxy.example.org\"");
    assertThat(plan.addresses(KAFKA_PORT)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "a:7070, 7070, without a port",
    "0.0.0.0, 7070, is no host",
    "10.0.0.256, 7070, is no host",
    "'a,dns:b', 7070, is no host",
    "a_b, 7070, is no host",
    "localhost a, 7070, cannot reach a loopback address",
    "1=a 1=b, 7070, node 1 is on a already",
    "a, 0, expected a fixed port",
    "a, 8080, that no other setting has",
    "a a, 65530, tcp.port would be 65540"
  })
  void shouldRefuseNodesThatCouldNotFormACluster(String hosts, String port, String reason) {
    assertThatThrownBy(() -> plan(hosts, "tcp.port", port)).hasMessageContaining(reason);
  }

  @Test
  void shouldNotGiveTheIdOfARemovedNodeToANewOne() {
    // given
    SetupPlan plan = plan("a b").with(new SetupChange(Map.of(), List.of(), List.of(2)));

    // when
    SetupPlan after = SetupPlan.fromJson(plan.toJson()).with(request("c"));

    // then
    assertThat(after.nodes()).map(PlannedNode::id).containsExactly(1, 3);
  }

  private static SetupPlan plan(String hosts, String... settings) {
    return SetupPlan.EMPTY.with(request(hosts, settings));
  }

  private static SetupRequest request(String hosts, String... settings) {
    return new SetupRequest(
        List.of(hosts.split(" ")), SettingPairs.of(settings), Optional.empty(), false);
  }
}
