package io.millrace.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.log.directory.TrashEntry.Origin;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal.Trim;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;

/**
 * Any bytes as the note of an entry in the trash: read so that it can be written again, or refused.
 */
class TrashNoteFuzzTest {
  private static final byte[] SAMPLE =
      new TrashNote(
              new Origin(
                  new PartitionId(new TopicId(1, 1), 0),
                  new TopicPartition(new TopicName("orders"), 0),
                  Trim.RETENTION,
                  new TrashEntry.Topic(1, 1, false, Map.of("cleanup.policy", "compact,delete")),
                  0,
                  9,
                  0,
                  PartitionCheckpoint.NONE,
                  false),
              1,
              2,
              new LogSizes.Peak(3, 4))
          .encode();

  /** The input overwrites the sample from twice the position in its first byte. */
  @FuzzTest
  void shouldReadOrRefuseAnyBytes(byte[] data) throws IOException {
    int from = data.length == 0 ? 0 : 2 * (data[0] & 0xff) % SAMPLE.length;
    int length = Math.max(0, data.length - 1);
    byte[] text = Arrays.copyOf(SAMPLE, Math.max(SAMPLE.length, from + length));
    System.arraycopy(data, data.length - length, text, from, length);
    TrashNote read;
    try {
      read = TrashNote.decode(text);
    } catch (IOException e) {
      assertThat(e).hasMessageStartingWith(TrashNote.NAME);
      return;
    }
    assertThat(TrashNote.decode(read.encode())).isEqualTo(read);
  }
}
