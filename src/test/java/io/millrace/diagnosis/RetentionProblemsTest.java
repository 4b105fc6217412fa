package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import io.millrace.testing.TestImage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RetentionProblemsTest {
  private static final Map<String, String> FOREVER = Map.of("topic.defaults.retention.ms", "-1");

  private final ClusterImage first =
      TestImage.withDeclared(ClusterImage.empty(), new NodeId(1), FOREVER, false);

  @Test
  void shouldNameTheNodeThatWouldDeleteEarlier() {
    // when
    List<Problem> problems =
        new RetentionProblems()
            .problems(TestImage.withDeclared(first, new NodeId(2), Map.of(), true));

    // then
    assertThat(problems)
        .extracting(Problem::id)
        .containsExactly("clock-ahead:node 2", "retention-differs:node 2");
    assertThat(problems.get(1).evidence())
        .containsExactly(
            new Problem.Evidence("topic.defaults.retention.ms", "604800000 here, -1 applies"));
  }

  @Test
  void shouldFindNothingWhereAllAgree() {
    // when // then
    assertThat(
            new RetentionProblems()
                .problems(TestImage.withDeclared(first, new NodeId(2), FOREVER, false)))
        .isEmpty();
  }
}
