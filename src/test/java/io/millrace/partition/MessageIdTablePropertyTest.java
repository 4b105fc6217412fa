package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.record.MessageStamp;
import io.millrace.testing.Seeds;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class MessageIdTablePropertyTest {
  @Test
  void shouldFindWhatAMapWouldWhileItGrowsAndShrinks() {
    for (int seed = 0; seed < Seeds.count(10); seed++) {
      // given
      SplittableRandom random = new SplittableRandom(seed);
      MessageIdTable table = new MessageIdTable(random.nextLong());
      ArrayDeque<MessageStamp> added = new ArrayDeque<>();
      Map<Integer, MessageStamp> newest = new HashMap<>();

      for (int step = 0; step < 5_000; step++) {
        // when: ids share their lower half, and clocks go back a little
        int id = random.nextInt(1_000);
        MessageStamp stamp =
            new MessageStamp(id % 4, id / 4, random.nextLong(), step + random.nextInt(5), step);

        // then
        assertThat(table.find(stamp)).as("seed %s", seed).isEqualTo(newest.get(id));
        table.add(stamp);
        added.add(stamp);
        newest.put(id, stamp);
        if (random.nextInt(100) == 0) {
          long timeMs = step + 10 - random.nextInt(1 << random.nextInt(11));
          table.removeBefore(timeMs);
          while (!added.isEmpty() && added.element().timeMs() < timeMs) {
            MessageStamp old = added.remove();
            newest.remove((int) (old.idLow() * 4 + old.idHigh()), old);
          }
          assertThat(table.size()).as("seed %s", seed).isEqualTo(added.size());
        }
      }
    }
  }
}
