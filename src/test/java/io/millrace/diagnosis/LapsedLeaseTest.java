package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.Lease;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.TestImage;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LapsedLeaseTest {
  private static final long SINCE_MS = Instant.parse("2026-03-02T04:12:40Z").toEpochMilli();

  private static List<NodeId> nodes(int last) {
    return IntStream.rangeClosed(1, last).mapToObj(NodeId::new).toList();
  }

  private static LapsedLease ofNodeOne(int voters, int answering) {
    return new LapsedLease(new NodeId(1), SINCE_MS, nodes(voters), nodes(answering));
  }

  @Test
  void shouldNameTheSilentVoters() {
    // when
    Problem problem = ofNodeOne(3, 1).problem(true, SINCE_MS);

    // then
    assertThat(problem.text())
        .isEqualTo("No controller since 04:12 UTC; voters 2 and 3 are unreachable.");
    assertThat(problem.todo()).contains("millrace cluster recover --data DIR");
  }

  @Test
  void shouldAdviseNoRecoveryWhileAMajorityAnswers() {
    // when
    Problem problem = ofNodeOne(3, 2).problem(true, SINCE_MS);

    // then
    assertThat(problem.text())
        .isEqualTo("No lease from a controller since 04:12 UTC; voter 3 is unreachable.");
    assertThat(problem.todo()).doesNotContain("recover");
  }

  @Test
  void shouldGiveTheDateOfAnOldLapseAndNoVotersToOtherUsers() {
    // when
    Problem problem = ofNodeOne(5, 2).problem(false, SINCE_MS + 86_400_000);

    // then
    assertThat(problem.text()).isEqualTo("No controller since 2026-03-02 04:12 UTC.");
    assertThat(problem.evidence()).isEmpty();
  }

  @Test
  void shouldTellOtherNodesOfALapseOnlyIfItLeads() {
    // given
    NodeId leader = new NodeId(1);
    PartitionImage partition = new PartitionImage(0, Optional.of(leader), 1, 1, nodes(2), nodes(2));
    ClusterImage image =
        TestImage.of(
            1,
            "c",
            List.of(),
            List.of(
                new TopicImage(
                    new TopicId(7, 1),
                    new TopicName("t"),
                    List.of(partition),
                    TopicSettings.of(Map.of()),
                    false)));
    Lease lapsed =
        new Lease() {
          @Override
          public boolean isValid() {
            return false;
          }

          @Override
          public long lapsedMs() {
            return 4_000;
          }
        };

    // when // then
    assertThat(new UnleasedLeader(leader, lapsed).problems(image).get(0).subjects())
        .containsExactly("node 1", "topic t", "partition t 0");
    assertThat(new UnleasedLeader(new NodeId(2), lapsed).problems(image)).isEmpty();
    assertThat(new UnleasedLeader(leader, Lease.ALWAYS).problems(image)).isEmpty();
  }
}
