package io.millrace.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Batches;
import io.millrace.model.Removal;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorStatus;
import io.millrace.partition.TestBatches;
import io.millrace.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Two sites with real logs. The new one fails over, writes and deletes, and the old one links back.
 * Records that never arrived stay at the old site, whose mirror stops. Without such records it
 * copies everything, unless nothing is left to prove that by.
 */
final class GoingBackWorld {
  private final Random random;
  private final MirrorFixture oldSite;
  private final MirrorFixture newSite;

  GoingBackWorld(long seed) {
    random = Seeds.random(seed);
    Map<String, String> settings = Map.of("segment.bytes", "1024");
    oldSite =
        new MirrorFixture(settings, random.nextInt(3) == 0 ? Set.of("retention.ms") : Set.of());
    newSite = new MirrorFixture(settings, Set.of());
  }

  void run() {
    ModelSource history = new ModelSource(0);
    write(history, random.nextInt(8));
    newSite.catchUp(history::answer);
    long copiedEnd = history.end();
    write(history, random.nextBoolean() ? 0 : 1 + random.nextInt(4));
    oldSite.catchUp(history::answer);
    boolean isEndKnown = random.nextInt(3) > 0;
    if (!isEndKnown && random.nextBoolean()) {
      newSite.isOfVersion7 = true;
    }
    newSite.failOver(List.of(new MirrorImage.PartitionEnd(isEndKnown ? copiedEnd : -1, -1, -1)));
    goOn(1 + random.nextInt(20));
    oldSite.linkBack();
    copyBack();

    MirrorStatus status = oldSite.mirror.status();
    if (copiedEnd < history.end()) {
      assertThat(oldSite.log.startOffset()).as("the start of the only copy").isZero();
      assertThat(oldSite.batches()).isEqualTo(history.batches());
      assertThat(status.cause()).isEqualTo(LagCause.STOPPED);
      if (isEndKnown) {
        assertThat(status.reason())
            .contains("offsets %s to %s".formatted(copiedEnd, history.end() - 1));
      }
    } else if (status.cause() == LagCause.STOPPED) {
      assertThat(status.reason()).contains("cannot be compared");
      assertThat(newSite.log.startOffset())
          .isBetween(copiedEnd, isEndKnown ? copiedEnd : Long.MAX_VALUE);
    } else {
      assertThat(oldSite.log.endOffset()).as(status.reason()).isEqualTo(newSite.log.endOffset());
    }
  }

  private void write(ModelSource history, int batches) {
    for (int i = 0; i < batches; i++) {
      if (random.nextInt(4) == 0) {
        history.elect();
      }
      history.append(TestBatches.of(1 + random.nextInt(4)));
    }
  }

  /** Lets the new site write, and delete some or all of its records. */
  private void goOn(int batches) {
    for (int i = 0; i < batches; i++) {
      newSite.append(TestBatches.of(1 + random.nextInt(4)));
    }
    long end = newSite.log.endOffset();
    long start = random.nextInt(3) == 0 ? end : random.nextLong(newSite.log.startOffset(), end);
    Batches.flush(newSite.log);
    Batches.run(newSite.log.deleteRecordsBefore(start, Removal.Trim.DELETE_RECORDS));
  }

  private void copyBack() {
    for (int step = 0; step < 20 && oldSite.mirror.isCopying(); step++) {
      switch (random.nextInt(10)) {
        case 0 -> oldSite.restart();
        case 1 -> newSite.restart();
        case 2 -> goOn(1);
        default -> oldSite.step(newSite::answer);
      }
    }
    oldSite.catchUp(newSite::answer);
  }
}
