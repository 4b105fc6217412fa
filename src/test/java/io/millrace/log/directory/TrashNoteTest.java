package io.millrace.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.PartitionId;
import io.millrace.model.Removal;
import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.TopicSplits;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TrashNoteTest {
  private static Optional<TopicSplits> stored(TopicSplits splits) throws IOException {
    TrashEntry.Origin origin =
        new TrashEntry.Origin(
            new PartitionId(new TopicId(1, 1), 0),
            TopicPartition.of("orders", 0),
            Removal.Folder.TOPIC_DELETED,
            new TrashEntry.Topic(4, 1, false, Map.of(), Optional.of(splits)),
            0,
            9,
            0,
            PartitionCheckpoint.NONE,
            false);
    byte[] bytes = new TrashNote(origin, 1, 2, new LogSizes.Peak(3, 4)).encode();
    assertThat(bytes).hasSizeLessThanOrEqualTo(KeyValueText.MAX_BYTES);
    return TrashNote.decode(bytes).origin().topic().splits();
  }

  @Test
  void shouldKeepTheSplitsOfADeletedTopicIfTheyFit() throws IOException {
    TopicSplits two = TopicSplits.parse("5:1;9:1,7:2");

    assertThat(stored(two)).contains(two);
    assertThat(stored(TopicSplits.NONE)).contains(TopicSplits.NONE);
    assertThat(stored(TopicSplits.parse("1000000:1,".repeat(2_047) + "1:1"))).isEmpty();
  }
}
