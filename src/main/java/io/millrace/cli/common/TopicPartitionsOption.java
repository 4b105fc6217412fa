package io.millrace.cli.common;

import io.millrace.client.Admin;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import picocli.CommandLine.Option;

/** Options that select partitions of one topic: all, or some. */
public final class TopicPartitionsOption {
  @Option(names = "--topic", paramLabel = "TOPIC", required = true, description = "The topic.")
  private String topic;

  @Option(
      names = {"-p", "--partitions"},
      paramLabel = "N",
      split = ",",
      description = "Limit the command to these partitions, such as 0,1.")
  private List<Integer> partitions = new ArrayList<>();

  public String topic() {
    return topic;
  }

  /**
   * The partitions that were chosen, each once.
   *
   * @throws StreamException if there is no such topic, or it has no such partition
   */
  public List<TopicPartition> chosen(Admin admin) throws InterruptedException {
    return chosen(admin, new TopicName(topic), partitions);
  }

  /** As above, for any topic; all partitions if none are named. */
  public static List<TopicPartition> chosen(Admin admin, TopicName name, List<Integer> partitions)
      throws InterruptedException {
    int count = AdminSession.await(admin.describeTopics(List.of(name))).get(0).partitions().size();
    for (int each : partitions) {
      if (each < 0 || each >= count) {
        throw new StreamException(
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            "topic '" + name + "' has no partition " + each + ", only 0 to " + (count - 1));
      }
    }
    IntStream numbers =
        partitions.isEmpty()
            ? IntStream.range(0, count)
            : partitions.stream().mapToInt(Integer::intValue).distinct();
    return numbers.mapToObj(each -> new TopicPartition(name, each)).toList();
  }
}
