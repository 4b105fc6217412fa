package io.millrace.partition.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class SharedDirectoryTest {
  @Test
  void shouldNotWaitForTheDirectoryOfALivingTopic() throws IOException {
    // given: the directory orders-0 is that of Orders, as on a disk that ignores case
    StorageNode node = StorageNode.withRecords();
    TopicImage first = StorageNode.ALONE.topic(StorageNode.ID.topicId()).orElseThrow();
    TopicImage second = copy(first, new TopicId(2, 2), "orders");
    ClusterImage both =
        StorageNode.NO_TOPICS.withTopic(copy(first, first.id(), "Orders")).withTopic(second);

    // when // then
    assertThatThrownBy(() -> node.open(second.partitionId(0), both))
        .isExactlyInstanceOf(IOException.class)
        .hasMessageContaining("is the directory of topic 'Orders'");
    assertThat(node.valuesBelow(StorageNode.FOLDER)).isEqualTo(StorageNode.values(0, 35));
  }

  private static TopicImage copy(TopicImage topic, TopicId id, String name) {
    return new TopicImage(id, new TopicName(name), topic.partitions(), topic.settings(), false);
  }
}
