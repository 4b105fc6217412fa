package io.millrace.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.SharePage;
import io.millrace.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class RunsPropertyTest {
  /** More pages than stay decoded. */
  private static final int OFFSETS = 20 * SharePage.OFFSETS;

  @Property(tries = 25)
  void shouldBehaveAsAMapOfOffsetsAlsoAfterALoad(@ForAll long seed) {
    // given
    Random random = Seeds.random(seed);
    TreeMap<Long, Run> model = new TreeMap<>();
    Map<Long, SharePage> stored = new HashMap<>();
    Runs runs = new Runs();

    for (int step = 0; step < 150; step++) {
      // when
      long first = random.nextInt(OFFSETS);
      long last = first + random.nextInt(random.nextInt(8) == 0 ? 600 : 20);
      if (random.nextInt(3) == 0) {
        runs.remove(first, last);
        model.subMap(first, last + 1).clear();
      } else {
        RecordState state = RecordState.values()[random.nextInt(RecordState.values().length)];
        long dueMs = state.isTimed() ? RunCodec.MAX_DUE_MS - random.nextInt(9) : 0;
        Run run =
            new Run(first, last, state, random.nextInt(2) * RunCodec.MAX_DELIVERY_COUNT, dueMs);
        runs.put(run);
        single(List.of(run)).forEach(one -> model.put(one.firstOffset(), one));
      }
      if (random.nextInt(5) == 0) {
        runs.takeChanges().forEach(page -> stored.put(page.number(), page));
        stored.values().removeIf(page -> page.runs().size() == 0);
        if (random.nextInt(5) == 0) {
          runs = new Runs();
          stored.values().forEach(runs::load);
        }
      }

      // then
      compare(runs, model, random);
    }
    assertThat(single(runs.find(null, 0, Runs.NONE, Long.MAX_VALUE)))
        .isEqualTo(List.copyOf(model.values()));
    runs.remove(0, Runs.NONE);
    assertThat(runs.sizeBytes()).isZero();
  }

  private static void compare(Runs runs, TreeMap<Long, Run> model, Random random) {
    RecordState state = RecordState.values()[random.nextInt(RecordState.values().length)];
    long first = random.nextInt(OFFSETS);
    long last = first + random.nextInt(2_000);
    int most = 1 + random.nextInt(300);
    assertThat(single(runs.find(state, first, last, most)))
        .isEqualTo(
            model.subMap(first, last + 1).values().stream()
                .filter(run -> run.state() == state)
                .limit(most)
                .toList());
    assertThat(runs.at(first)).isEqualTo(model.get(first));
    assertThat(runs.count()).isEqualTo(model.size());
    long[] dueMs =
        model.values().stream()
            .filter(run -> run.state().isTimed())
            .mapToLong(Run::dueMs)
            .toArray();
    long nowMs = RunCodec.MAX_DUE_MS - random.nextInt(10);
    assertThat(runs.earliestDueMs()).isEqualTo(LongStream.of(dueMs).min().orElse(Page.NEVER));
    assertThat(runs.overdue(nowMs).count())
        .isEqualTo(LongStream.of(dueMs).filter(due -> due <= nowMs).count());
  }

  private static List<Run> single(List<Run> runs) {
    List<Run> single = new ArrayList<>();
    for (Run run : runs) {
      LongStream.rangeClosed(run.firstOffset(), run.lastOffset())
          .forEach(offset -> single.add(run.of(offset, offset)));
    }
    return single;
  }
}
