package io.millrace.log.directory;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The directory of one partition. Its name is for operators; {@code partition.meta} in it holds the
 * topic's id, which tells topics apart that were created under the same name one after another.
 */
public record PartitionDirectory(PartitionId id, TopicPartition name, Path path) {
  /** The partition that this directory name stands for; empty if it is not a partition's. */
  public static Optional<TopicPartition> parseName(String name) {
    int dash = name.lastIndexOf('-');
    String digits = name.substring(dash + 1);
    if (dash <= 0 || !digits.matches("0|[1-9][0-9]{0,8}")) {
      return Optional.empty();
    }
    try {
      TopicName topic = new TopicName(name.substring(0, dash));
      return Optional.of(new TopicPartition(topic, Integer.parseInt(digits)));
    } catch (StreamException e) {
      if (e.code() == ErrorCode.INVALID_TOPIC) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** The partition that {@link PartitionId#toString} stands for; empty for any other text. */
  static Optional<PartitionId> parseId(String text) {
    if (!text.matches("[A-Za-z0-9_-]{22}-[0-9]{1,9}")) {
      return Optional.empty();
    }
    int dash = text.lastIndexOf('-');
    return Optional.of(
        new PartitionId(
            TopicId.parse(text.substring(0, dash)), Integer.parseInt(text.substring(dash + 1))));
  }
}
