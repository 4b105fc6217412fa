package io.millrace.endpoint.session.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.SessionFixture;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.ListRows;
import io.millrace.protocol.stream.message.RowsListed;
import io.millrace.protocol.stream.message.TableRow;
import io.millrace.testing.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The pages of a table's rows against a sorted map, whatever ends them. */
final class RowReadPropertyTest {
  @AutoClose private final SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO);

  /** The offset of each row, by its key and partition. */
  private final Map<String, Long> model = new TreeMap<>();

  static IntStream seeds() {
    return IntStream.range(0, Seeds.count(40));
  }

  private SpecificRecord ask(String prefix, String cursor, int limit) {
    fixture.send(
        new ListRows(
            1L, "t", StandardCharsets.UTF_8.encode(prefix), cursor, limit, null, false, 0));
    fixture.tasks.runAll();
    return fixture.transport.take().get(0);
  }

  private static String key(Random random, int maxLength) {
    return random
        .ints(random.nextInt(maxLength + 1), 'a', 'd')
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  /** Keys go to any partition, so that many are in several. */
  private void write(Random random, TopicImage topic, int largeBytes) {
    String key = "k" + key(random, 3);
    int partition = random.nextInt(topic.partitions().size());
    String row = "%s %02d".formatted(key, partition);
    if (random.nextInt(3) == 0) {
      model.remove(row);
      fixture.broker.appendKeyed(topic, partition, key);
    } else {
      model.put(row, fixture.broker.log(topic, partition).end);
      fixture.broker.appendKeyed(
          topic, partition, key + "=" + "v".repeat(random.nextInt(9) == 0 ? largeBytes : 1));
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldListEachRowOnceAndInOrder(int seed) {
    // given
    Random random = Seeds.random(seed);
    TopicImage topic = fixture.broker.indexedTopic("t", random.nextInt(1, 14));
    int largeBytes = seed % 4 == 0 ? 200_000 : 1;
    IntStream.range(0, random.nextInt(200)).forEach(i -> write(random, topic, largeBytes));
    fixture.nanosPerLook = seed % 3 == 0 ? 400_000_000 : 0;
    String prefix = random.nextBoolean() ? "" : "k" + key(random, 2);
    int limit = random.nextInt(1, 30);

    // when
    List<String> listed = new ArrayList<>();
    RowsListed page = null;
    do {
      String cursor = page == null ? null : page.getNext();
      page = (RowsListed) ask(prefix, cursor, limit);
      assertThat(page.getMore() && page.getNext().equals(cursor)).as("stalls").isFalse();
      assertThat(page.getRows()).hasSizeLessThanOrEqualTo(limit);
      assertThat(page.getRows().stream().mapToInt(row -> row.getValue().remaining()).sum())
          .isLessThan(HistoryRead.MAX_PAGE_BYTES + largeBytes);
      for (TableRow row : page.getRows()) {
        listed.add(
            "%s %02d=%s"
                .formatted(
                    StandardCharsets.UTF_8.decode(row.getKey()),
                    row.getPartition(),
                    row.getOffset()));
      }
    } while (page.getMore());

    // then
    assertThat(listed)
        .isEqualTo(
            model.entrySet().stream()
                .map(Object::toString)
                .filter(row -> row.startsWith(prefix))
                .toList());
  }

  @Test
  void shouldRefuseTheCursorOfAnotherTopic() {
    // given
    fixture.broker.indexedTopic("t", 1);

    // when
    fixture.broker.topic("another", 1);
    String cursor = ((RowsListed) ask("", null, 1)).getNext();
    fixture.broker.removeTopic("t");
    fixture.broker.indexedTopic("t", 1);
    Error replaced = (Error) ask("", cursor, 1);

    // then
    assertThat(replaced.getName()).isEqualTo("INVALID_RESUME_TOKEN");
  }
}
