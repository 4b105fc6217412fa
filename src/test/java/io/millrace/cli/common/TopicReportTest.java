package io.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.common.TopicReport.PartitionReport;
import io.millrace.client.TopicDetails;
import io.millrace.client.TopicDetails.PartitionDetails;
import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TopicReportTest {
  private static final PartitionDetails OFFLINE =
      new PartitionDetails(0, -1, 1, List.of(1), List.of(1));
  private static final PartitionDetails ONLINE =
      new PartitionDetails(1, 0, 0, List.of(0), List.of(0));

  @Test
  void shouldAskOnlyForPartitionsThatHaveALeader() {
    // given
    TopicDetails topic =
        new TopicDetails("t", new TopicId(1, 2), List.of(OFFLINE, ONLINE), Map.of());

    // when
    List<TopicPartition> asked = TopicReport.onlinePartitions(topic).toList();

    // then
    assertThat(asked).containsExactly(TopicPartition.of("t", 1));
  }

  @Test
  void shouldNotCountAnOfflinePartitionAsEmpty() {
    // given
    PartitionReport online = new PartitionReport(ONLINE, 0, 7, 7, null);
    PartitionReport offline = new PartitionReport(OFFLINE, -1, -1, -1, null);

    // when
    String known = TopicReport.recordsText(List.of(online));
    String unknown = TopicReport.recordsText(List.of(offline, online));

    // then
    assertThat(known).isEqualTo("7");
    assertThat(unknown).isEqualTo("-");
  }
}
