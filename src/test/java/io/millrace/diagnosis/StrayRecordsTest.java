package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.status.StrayDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StrayRecordsTest {
  private final List<StrayDirectory> strays = new ArrayList<>();
  private final StrayRecords rule = new StrayRecords(new NodeId(2), () -> strays);

  @Test
  void shouldOnlyNoteTheTailThatAnOrdinaryCrashLeaves() throws IOException {
    // given
    TopicPartition name = new TopicPartition(new TopicName("orders"), 0);
    strays.add(new StrayDirectory(name, "/a", StrayDirectory.Reason.UNCONFIRMED, 10));
    Problem alone = rule.problems(ClusterImage.empty()).get(0);

    // when
    strays.add(new StrayDirectory(name, "/b", StrayDirectory.Reason.CUT, 10));

    // then
    assertThat(alone.kind().level()).isEqualTo("note");
    assertThat(rule.problems(ClusterImage.empty()).get(0).kind().level()).isEqualTo("warn");
  }

  @Test
  void shouldSayThatItListsOnlySomeFolders() throws IOException {
    // given
    for (int number = 0; number < 6; number++) {
      TopicPartition name = new TopicPartition(new TopicName("orders"), number);
      strays.add(new StrayDirectory(name, "/" + name, StrayDirectory.Reason.CUT, 10));
    }

    // when
    Problem problem = rule.problems(ClusterImage.empty()).get(0);

    // then
    assertThat(problem.toString()).contains("in 6 folders", "Only 5 are listed");
  }

  @Test
  void shouldReportStrayRecordsOnlyWhileThereAreSome() throws IOException {
    // given
    List<Problem> before = rule.problems(ClusterImage.empty());
    TopicPartition name = new TopicPartition(new TopicName("orders"), 0);
    strays.add(new StrayDirectory(name, "/data/stray/a/orders-0", StrayDirectory.Reason.CUT, 10));

    // when
    List<Problem> problems = rule.problems(ClusterImage.empty());

    // then
    assertThat(before).isEmpty();
    assertThat(problems).hasSize(1);
    assertThat(problems.get(0).subjects()).containsExactly("node 2", "topic orders");
    assertThat(problems.get(0).cause()).contains("unclean leader election");
    assertThat(problems.get(0).command()).isEqualTo("millrace log export /data/stray/a/orders-0");
  }

  @Test
  void shouldGiveEachFolderOfAPartitionItsOwnName() throws IOException {
    // given
    TopicPartition name = new TopicPartition(new TopicName("orders"), 0);
    strays.add(new StrayDirectory(name, "/a", StrayDirectory.Reason.CUT, 10));
    strays.add(new StrayDirectory(name, "/b", StrayDirectory.Reason.CUT, 10));

    // when
    Problem problem = rule.problems(ClusterImage.empty()).get(0);

    // then
    assertThat(problem.evidence()).extracting("name").containsExactly("orders-0", "orders-0 (2)");
  }
}
