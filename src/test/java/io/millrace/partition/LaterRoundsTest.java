package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.TopicId;
import io.millrace.model.image.TierPointer;
import io.millrace.tier.LaterRounds;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The pointers that are found in the store, compared with those that leaders have committed. */
class LaterRoundsTest {
  private final TieredReplicas world = new TieredReplicas();
  private final TopicId topicId = world.id.topicId();

  private TierPointer upload() {
    world.write(20, "r");
    world.upload();
    return world.pointer;
  }

  private Optional<TierPointer> after(TierPointer known) throws IOException {
    return LaterRounds.last(world.store, topicId, known);
  }

  @Test
  void shouldFindTheLastRoundFromEveryEarlierOne() throws IOException {
    // given
    TierPointer empty = world.pointer;
    TierPointer first = upload();
    for (int round = 0; round < 10; round++) {
      world.elect(round % 3, (round + 1) % 3, (round + 2) % 3);
      upload();
    }

    // when // then
    assertThat(after(empty)).contains(world.pointer);
    assertThat(after(first)).contains(world.pointer);
    assertThat(after(world.pointer)).isEmpty();
  }

  @Test
  void shouldLeaveOutRoundsThatAreDamagedOrOfARestoredTopic() throws IOException {
    // given
    TierPointer known = upload();
    TierPointer whole = upload();
    TierPointer damaged = upload();
    world.restore();
    world.upload();
    assertThat(upload().round()).isGreaterThan(damaged.round());
    world.store.objects().put(damaged.manifest(), new byte[9]);

    // when // then
    assertThat(after(known)).contains(whole);
  }

  @Test
  void shouldNotTakeAFailingStoreForOneWithoutRounds() {
    // given
    TierPointer known = upload();
    upload();
    world.store.before(
        request -> {
          if (request.name().endsWith(".records")) {
            throw new IOException("the store is down");
          }
        });

    // when // then
    assertThatThrownBy(() -> after(known)).hasMessage("the store is down");
  }
}
