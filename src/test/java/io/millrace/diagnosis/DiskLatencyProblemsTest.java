package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.status.DiskHang;
import io.millrace.model.status.DiskLatency;
import io.millrace.testing.TestImage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskLatencyProblemsTest {
  private static final NodeId OTHER = new NodeId(1);
  private static final NodeId SELF = new NodeId(2);

  private static List<String> texts(DiskLatencyProblems rule, boolean isOtherFenced) {
    ClusterImage image =
        TestImage.of(
            1,
            "c",
            List.of(TestImage.broker(OTHER, 1, isOtherFenced), TestImage.broker(SELF, 1, false)),
            List.of(TestImage.topic(new TopicId(1, 1), "orders", 2, Map.of())));
    return rule.problems(image, 100_000).stream().map(Problem::text).toList();
  }

  private static List<String> listOf(String text) {
    return text == null ? List.of() : List.of(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "2000 | 0 | 20 | false |",
        "9000 | 0 | 20 | true |",
        "0 | 0 | 50 | false | The disk of node 2 is slow: an fsync takes at least 50 ms.",
        "4000 | 0 | 50 | false | The disk of node 2 hangs. Writes that need this disk wait.",
        "0 | 4000 | 0 | false | The disk of node 2 hangs. Writes that need this disk wait."
      })
  void shouldNameItsOwnDisk(
      long syncMs, long writeMs, long quickestMs, boolean passesProbes, String text) {
    DiskLatency latency = new DiskLatency(syncMs, writeMs, quickestMs);

    assertThat(texts(new DiskLatencyProblems(SELF, latency, passesProbes, List.of()), false))
        .isEqualTo(listOf(text));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1000 | false | false |",
        "9000 | true | false |",
        "4000 | false | false | The disk of node 1 hangs. Writes that need this disk wait.",
        "4000 | false | true | The disk of node 1 hangs. The node is fenced, so its 2 replicas are"
            + " unavailable.",
        "9000 | true | true | The disk of node 1 has hung, and responds again. The node is fenced,"
            + " so its 2 replicas are unavailable."
      })
  void shouldNameTheDiskOfAnotherNode(long ageMs, boolean isOver, boolean isFenced, String text) {
    List<DiskHang> notices = List.of(new DiskHang(OTHER, ageMs, isOver));

    assertThat(
            texts(new DiskLatencyProblems(SELF, new DiskLatency(0, 0, 0), true, notices), isFenced))
        .isEqualTo(listOf(text));
  }
}
