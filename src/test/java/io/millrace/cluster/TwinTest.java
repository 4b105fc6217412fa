package io.millrace.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The members that claim to be node 2, whose directory is d and whose port is 7802. */
final class TwinTest {
  private static MemberAttributes member(String cluster, Integer id, String directory, int port) {
    return new MemberAttributes(
        Optional.ofNullable(cluster),
        Optional.ofNullable(id).map(NodeId::new),
        directory,
        1,
        new HostPort("host", port));
  }

  @ParameterizedTest
  @CsvSource({", 2, new, give this one another node.id", "c, 2, d, is a copy", "c, , d, is a copy"})
  void shouldNameTheIdAndTheOtherAddress(String cluster, Integer id, String dir, String advice) {
    Optional<Twin> twin = Twin.of(member("c", 2, "d", 7802), member(cluster, id, dir, 7803), true);

    assertThat(twin.orElseThrow().advice()).contains("host:7803", "node.id 2", advice);
  }

  @ParameterizedTest
  @CsvSource({"c, 2, d, 7802", ", 2, new, 7802", "c, 3, e, 7803", ", , e, 7803", "x, 2, e, 7803"})
  void shouldPassItselfAndOtherNodes(String cluster, Integer id, String directory, int port) {
    assertThat(Twin.of(member("c", 2, "d", 7802), member(cluster, id, directory, port), true))
        .isEmpty();
  }
}
