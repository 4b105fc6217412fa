package io.millrace.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.millrace.model.link.LagCause;
import io.millrace.model.link.MirrorStatus;
import io.millrace.mutation.Mutant;
import io.millrace.partition.TestBatches;
import io.millrace.record.BatchHeader;
import io.millrace.record.PromotionMarker;
import io.millrace.record.TransactionMarker;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * A mirror whose leader changes, of a source that compacts, deletes, elects, loses records and
 * sends damaged replies. The mirror has only batches of the source, never loses one that the source
 * has not deleted, lacks none in the end, and stops only for a reason.
 */
class MirrorSimulationTest {
  @Test
  void shouldCopyEverythingOrStopForAReason() {
    // given
    int seeds = Seeds.count(Seeds.sample(60, 300));
    int stopped = 0;

    // when
    for (long seed = 0; seed < seeds; seed++) {
      try {
        stopped += new World(seed).run() ? 0 : 1;
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }

    // then
    assertThat(stopped).as("mirrors that stopped").isBetween(1, seeds / 2);
  }

  @Test
  void shouldKeepWhatOnlyTheOldSiteHasWhenItLinksBack() {
    for (long seed = 0; seed < Seeds.count(Seeds.sample(20, 100)); seed++) {
      // given
      GoingBackWorld world = new GoingBackWorld(seed);

      // when // then
      assertThatCode(world::run).as("seed %s", seed).doesNotThrowAnyException();
    }
  }

  @Test
  void shouldFindAMirrorThatDeletesWhatItCannotCompare() throws IOException {
    // given
    Mutant mistake =
        new Mutant(
            "a deleted offset ends the doubt",
            "link/MirrorPartition",
            "!mayEndWithRecord()",
            "true");

    // when
    OptionalLong found =
        Mutant.firstSeedThatFails(
            Mutant.loadEverything(List.of(mistake)), GoingBackWorld.class, 100);

    // then
    assertThat(found).isPresent();
  }

  private static final class World {
    private final Random random;
    private final boolean keepsAll;
    private final boolean losesRecords;
    private final ModelSource source;
    private final MirrorFixture fixture;
    private final Set<Long> openProducers = new TreeSet<>();
    private final Set<ByteBuffer> copied = new HashSet<>();
    private boolean mayStop;

    World(long seed) {
      random = Seeds.random(seed);
      keepsAll = random.nextInt(3) == 0;
      losesRecords = random.nextInt(3) == 0;
      source = new ModelSource(random.nextInt(4) == 0 ? random.nextLong(1L << 36) : 0);
      fixture =
          new MirrorFixture(
              Map.of("segment.bytes", "1024"), keepsAll ? Set.of("retention.ms") : Set.of());
    }

    /** Returns whether the mirror still copies at the end. */
    boolean run() {
      for (int step = 0; step < 80 && fixture.mirror.isCopying(); step++) {
        changeSource();
        source.limitReplies(random.nextInt(600));
        switch (random.nextInt(12)) {
          case 0 -> fixture.restart();
          case 1 -> fixture.step(request -> damaged(source.answer(request)));
          case 2, 3, 4, 5, 6 -> fixture.step(source::answer);
          default -> fixture.time.advanceMs(10);
        }
        checkKept();
      }
      List.copyOf(openProducers).forEach(this::endTransaction);
      source.limitReplies(Integer.MAX_VALUE);
      fixture.catchUp(source::answer);
      checkKept();
      MirrorStatus status = fixture.mirror.status();
      if (status.cause() == LagCause.STOPPED) {
        assertThat(mayStop || status.reason().contains("the outcome of open transactions"))
            .as(status.reason())
            .isTrue();
        return false;
      }
      assertThat(fixture.batches().values())
          .as(status.reason())
          .containsAll(source.batches().values());
      assertThat(fixture.log.endOffset()).isEqualTo(source.end());
      if (!mayStop) {
        assertThat(status.isSettled()).as("no transaction is left open").isTrue();
      }
      if (!keepsAll) {
        assertThat(fixture.log.startOffset())
            .isGreaterThanOrEqualTo(status.isSettled() ? source.start() : 0);
      }
      return true;
    }

    private void changeSource() {
      long producer = random.nextInt(3);
      List<Long> bases = List.copyOf(source.batches().keySet());
      long some = bases.isEmpty() ? source.end() : bases.get(random.nextInt(bases.size()));
      switch (random.nextInt(20)) {
        case 0, 1 -> source.elect();
        case 2 ->
            source.deleteBefore(
                source.start() + random.nextLong(source.end() - source.start() + 1));
        case 3, 4, 5 -> {
          // Compaction spares the last batch, and markers for longer than a mirror may be behind.
          if (bases.size() > 1
              && some != source.batches().lastKey()
              && !BatchHeader.isTransactional(source.batches().get(some), 0)) {
            source.batches().remove(some);
          }
        }
        case 6 -> {
          if (losesRecords && some >= source.start()) {
            mayStop |= some < fixture.log.endOffset();
            source.electWithout(some);
            source.append(TestBatches.of(1));
            openProducers.addAll(List.of(0L, 1L, 2L));
          }
        }
        case 7, 8, 9 -> {
          source.append(TestBatches.transactional(1 + random.nextInt(3), producer, 0, 0));
          openProducers.add(producer);
        }
        case 10, 11 -> endTransaction(producer);
        default -> source.append(TestBatches.of(1 + random.nextInt(4)));
      }
    }

    private void endTransaction(long producer) {
      openProducers.remove(producer);
      source.append(new TransactionMarker(producer, (short) 0, random.nextBoolean(), 1).toBatch(1));
    }

    /** Changes a byte that the length or the CRC of the first batch covers. */
    private SourceReply damaged(SourceReply reply) {
      if (reply instanceof SourceReply.Fetched fetched && fetched.batches().hasRemaining()) {
        ByteBuffer bytes = fetched.batches();
        int at =
            random.nextInt(4) == 0
                ? 8 + random.nextInt(4)
                : 17 + random.nextInt(BatchHeader.sizeBytes(bytes, 0) - 17);
        bytes.put(at, (byte) (bytes.get(at) ^ (1 + random.nextInt(255))));
      }
      return reply;
    }

    private void checkKept() {
      Collection<ByteBuffer> present = fixture.batches().values();
      for (ByteBuffer batch : present) {
        TransactionMarker marker = TransactionMarker.of(batch, 0);
        if (!MirrorBatches.isHole(batch)
            && (marker == null || marker.coordinatorEpoch() != PromotionMarker.NO_COORDINATOR)) {
          assertThat(source.everHad(batch))
              .as("the source had the batch at %s", BatchHeader.baseOffset(batch, 0))
              .isTrue();
          copied.add(batch);
        }
      }
      long keptFrom = keepsAll ? 0 : source.start();
      copied.removeIf(batch -> BatchHeader.nextOffset(batch, 0) <= keptFrom);
      assertThat(new HashSet<>(present).containsAll(copied)).as("what was copied is kept").isTrue();
      assertThat(fixture.log.startOffset()).isLessThanOrEqualTo(source.start());
    }
  }
}
