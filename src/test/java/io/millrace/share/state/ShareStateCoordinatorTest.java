package io.millrace.share.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.group.ShareOffset;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.DeletedTopics;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.share.SharePage;
import io.millrace.model.share.ShareStateReply.Loaded;
import io.millrace.model.share.ShareStateRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShareStateCoordinatorTest {
  private static final String GROUP = "workers";
  private static final PartitionId FIRST = new PartitionId(new TopicId(1, 1), 0);
  private static final PartitionId OF_OTHER_TOPIC = new PartitionId(new TopicId(1, 2), 0);

  private final StateMemory memory = new StateMemory(1 << 30);
  private final StateStore store = new StateStore(memory, 1 << 20, (request, records) -> {});

  private Loaded load(PartitionId partition, int leaderEpoch) {
    return store.ask(new ShareStateRequest.Load(GROUP, partition, leaderEpoch, 7), 0);
  }

  private ErrorCode write(Loaded loaded, long sequence, List<SharePage> pages) {
    ShareProgress progress = ShareProgress.at(100 + sequence);
    return store
        .ask(
            new ShareStateRequest.Write(
                GROUP, FIRST, loaded.stateEpoch(), sequence, progress, pages),
            0)
        .error();
  }

  private static SharePage page(long number, int sizeBytes) {
    return new SharePage(number, OpaqueBytes.of(new byte[sizeBytes]));
  }

  @Test
  void shouldFenceEarlierLeadersAlsoAfterAFailover() {
    // given
    Loaded old = load(FIRST, 1);

    // when
    Loaded next = load(FIRST, 2);
    store.failOver();

    // then
    assertThat(write(old, 1, List.of())).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
    assertThat(load(FIRST, 1).error()).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
    assertThat(write(next, 1, List.of())).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldIgnoreARepeatedWriteAndRefuseOneOutOfOrder() {
    // given
    Loaded loaded = load(FIRST, 1);
    write(loaded, 1, List.of());
    write(loaded, 2, List.of(page(0, 4)));

    // when // then
    assertThat(write(loaded, 2, List.of(page(0, 8)))).isEqualTo(ErrorCode.NONE);
    assertThat(write(loaded, 1, List.of())).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
    assertThat(write(loaded, 4, List.of())).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
    assertThat(load(FIRST, 1).pages()).containsExactly(page(0, 4));
  }

  @Test
  void shouldKeepSmallPagesInTheHeadUntilItIsFull() {
    // given
    Loaded loaded = load(FIRST, 1);

    // when // then
    write(loaded, 1, List.of(page(0, 400), page(1, 400)));
    assertThat(store.keyCount()).isEqualTo(1);
    write(loaded, 2, List.of(page(2, 400)));
    assertThat(store.keyCount()).isEqualTo(2);
    write(loaded, 3, List.of(page(0, 0), page(1, 0)));
    assertThat(store.keyCount()).isEqualTo(1);
    store.failOver();
    assertThat(load(FIRST, 1).pages()).containsExactly(page(2, 400));
  }

  @Test
  void shouldAnswerWithALargeStateInParts() {
    // given
    List<SharePage> pages =
        IntStream.range(0, 300).mapToObj(at -> page(2L * at, at == 299 ? 4 : 2_560)).toList();
    Loaded first = load(FIRST, 1);
    write(first, 1, pages);
    write(first, 2, List.of(page(301, 4)));
    store.failOver();

    // when
    Loaded part = load(FIRST, 2);
    List<SharePage> read = new ArrayList<>(part.pages());
    int parts = 1;
    for (; part.hasMore(); parts++) {
      long next = read.get(read.size() - 1).number() + 1;
      part = store.ask(new ShareStateRequest.LoadMore(GROUP, FIRST, part.stateEpoch(), next), 0);
      read.addAll(part.pages());
    }

    // then
    assertThat(parts).isEqualTo(3);
    assertThat(read.remove(151)).isEqualTo(page(301, 4));
    assertThat(read).isEqualTo(pages);
    assertThat(
            store
                .ask(new ShareStateRequest.LoadMore(GROUP, FIRST, first.stateEpoch(), 0), 0)
                .error())
        .isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
  }

  @Test
  void shouldDropThePagesAndFenceTheLeaderWithAReset() {
    // given
    Loaded loaded = load(FIRST, 1);
    write(loaded, 1, List.of(page(0, 2_000), page(1, 4)));

    // when
    store.ask(new ShareStateRequest.Reset(GROUP, Map.of(FIRST, 3L)), 0);

    // then
    assertThat(write(loaded, 1, List.of())).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
    assertThat(load(FIRST, 0).error()).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
    Loaded after = load(FIRST, 1);
    assertThat(after.progress()).contains(ShareProgress.at(3));
    assertThat(after.pages()).isEmpty();
  }

  @Test
  void shouldDeleteTheStateOfADeletedTopicForGood() {
    // given
    write(load(FIRST, 1), 1, List.of(page(0, 2_000)));
    load(OF_OTHER_TOPIC, 1);

    // when
    store.onImage(ClusterImage.empty().withDeletedTopics(DeletedTopics.NONE.with(FIRST.topicId())));

    // then
    assertThat(load(FIRST, 1).error()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(store.ask(new ShareStateRequest.Delete(GROUP, Set.of()), 0).offsets())
        .containsExactly(new ShareOffset(OF_OTHER_TOPIC, ShareProgress.at(7)));
    assertThat(store.keyCount()).isZero();
    assertThat(memory.bytes(StateMemory.Kind.QUEUES)).isZero();
  }
}
