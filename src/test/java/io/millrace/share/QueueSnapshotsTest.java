package io.millrace.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.ErrorCode;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.SharePage;
import io.millrace.model.share.ShareSnapshot;
import io.millrace.model.share.ShareStateReply;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class QueueSnapshotsTest {
  private static SharePage page(long offset, RecordState state) {
    return new SharePage(
        offset / SharePage.OFFSETS + (state == RecordState.DEAD ? SharePage.FIRST_OF_DEAD : 0),
        RunCodec.encode(List.of(new Run(offset, offset + 1, state, 1))));
  }

  @Test
  void shouldSkipNoJobAfterAnyWriteAndEndWithTheLog() {
    // given
    List<SharePage> pages =
        LongStream.range(0, 300).mapToObj(i -> page(256 * i + 5, RecordState.AVAILABLE)).toList();

    // when
    List<ShareSnapshot> writes =
        QueueSnapshots.toWrites(
            new ShareSnapshot(new ShareProgress(5, 99_999, 3, 0, 600, 0), pages), 256 * 200 + 6);

    // then
    assertThat(writes)
        .extracting(ShareSnapshot::progress)
        .containsExactly(
            new ShareProgress(5, 256 * 128, -1, 0, 256, 0),
            new ShareProgress(5, 256 * 200 + 6, -1, 0, 401, 0));
  }

  @Test
  void shouldKeepDeadLettersUnlessTheyAreAlsoUnfinished() {
    // given
    List<SharePage> pages =
        List.of(page(5, RecordState.GIVEN), page(5, RecordState.DEAD), page(300, RecordState.DEAD));

    // when
    List<ShareSnapshot> writes =
        QueueSnapshots.toWrites(
            new ShareSnapshot(new ShareProgress(5, 400, 3, 0, 2, 2), pages), 400);

    // then
    assertThat(writes.get(0).pages()).containsExactly(pages.get(0), pages.get(2));
  }

  private static ShareStateReply.Loaded part(long from, long stateEpoch) {
    return new ShareStateReply.Loaded(
        ErrorCode.NONE,
        "",
        stateEpoch,
        Optional.of(ShareProgress.at(0)),
        from > 2 ? List.of() : List.of(page(256 * from, RecordState.AVAILABLE)),
        from < 2,
        false);
  }

  @Test
  void shouldReadAllPartsOfOneStateEpoch() throws IOException {
    // when // then
    assertThat(QueueSnapshots.read(from -> part(from, 1)).pages())
        .extracting(SharePage::number)
        .containsExactly(0L, 1L, 2L);
    assertThatThrownBy(() -> QueueSnapshots.read(from -> part(from, from == 2 ? 2 : 1)))
        .hasMessageContaining("reset");
  }
}
