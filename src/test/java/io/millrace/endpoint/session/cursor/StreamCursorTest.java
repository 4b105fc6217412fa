package io.millrace.endpoint.session.cursor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.millrace.endpoint.session.cursor.StreamCursor.State;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The transitions of a cursor. */
final class StreamCursorTest {
  private final StreamCursor cursor =
      new StreamCursor(new PartitionId(new TopicId(7, 1), 0), new TopicName("t"), 0);

  @ParameterizedTest
  @CsvSource({
    "TAILING, TAILING", "TAILING, SCANNING", "TAILING, RETRYING",
    "SCANNING, TAILING", "SCANNING, SCANNING", "SCANNING, RETRYING",
    "RETRYING, TAILING", "RETRYING, SCANNING", "ENDED, TAILING",
    "ENDED, SCANNING"
  })
  void shouldRefuseASecondReader(State from, State to) {
    // given
    enter(from);

    // when
    assertThatIllegalStateException().isThrownBy(() -> enter(to));

    // then
    assertThat(cursor.isIn(from)).isTrue();
  }

  @Test
  void shouldStayUntilItsSharedReaderReleasesIt() {
    // given
    cursor.toTailing();
    cursor.attach(leaving -> {});

    // when, then
    assertThatIllegalStateException().isThrownBy(cursor::toBehind);
    assertThatIllegalStateException().isThrownBy(cursor::toEnded);
  }

  @Test
  void shouldLeaveItsEndOnlyForANewStart() {
    // given
    cursor.toEnded();

    // when
    cursor.toRetrying();
    cursor.toBehind();
    boolean hasStayed = cursor.isIn(State.ENDED);
    cursor.startAt(StartPosition.at(3));

    // then
    assertThat(hasStayed).isTrue();
    assertThat(cursor.isIn(State.BEHIND)).isTrue();
  }

  private void enter(State state) {
    switch (state) {
      case BEHIND -> cursor.toBehind();
      case TAILING -> cursor.toTailing();
      case SCANNING -> cursor.toScanning();
      case RETRYING -> cursor.toRetrying();
      case ENDED -> cursor.toEnded();
    }
  }
}
