package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.DuplicateNodes.Duplicate;
import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The report of a second process with a node's id. */
final class DuplicateNodesTest {
  private static List<Problem> problems(Duplicate... found) {
    return new DuplicateNodes(new NodeId(2), () -> List.of(found)).problems(ClusterImage.empty());
  }

  @Test
  void shouldNameTheIdAndTheAddressOfAClone() {
    Problem problem = problems(new Duplicate("host:7801", true)).get(0);

    assertThat(problem.text()).contains("host:7801", "the same node.id as node 2");
    assertThat(problem.cause()).contains("is a copy");
    assertThat(problems()).isEmpty();
  }
}
