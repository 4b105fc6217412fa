package io.millrace.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.records.SendResults.Place;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import org.junit.jupiter.api.Test;

class SendResultsTest {
  private final SendResults results = new SendResults();

  private static Place place(long number) {
    return new Place(number, "a.txt", 10 + number, "--from-line " + (10 + number));
  }

  private static StreamException refused(String why) {
    return new StreamException(ErrorCode.MESSAGE_TOO_LARGE, why);
  }

  @Test
  void shouldSayNothingIfAllIsStored() {
    // when
    results.stored();

    // then
    assertThat(results.count()).isEqualTo(1);
    assertThatCode(results::throwFailure).doesNotThrowAnyException();
  }

  @Test
  void shouldSayWhereToGoOn() {
    // given
    results.stored();
    results.stored();

    // when
    results.failed(place(2), refused("line 12 has no ':'"));

    // then
    assertThatThrownBy(results::throwFailure)
        .hasMessage(
            "a.txt: line 12 has no ':'; 2 records are stored: continue with --from-line 12");
  }

  @Test
  void shouldTellTheFirstFailureAndWhatIsStoredBehindIt() {
    // given
    results.stored();
    results.stored();
    results.failed(place(3), refused("too late"));

    // when
    results.failed(place(1), refused("too large"));

    // then
    assertThatThrownBy(results::throwFailure)
        .hasMessageStartingWith("a.txt: line 11: too large; 2 records are stored, 1 of them behind")
        .hasMessageEndingWith("--from-line 11, which sends those again");
  }

  @Test
  void shouldSayThatNothingIsStored() {
    // when
    results.failed(place(0), refused("too large"));

    // then
    assertThatThrownBy(results::throwFailure)
        .hasMessage("a.txt: line 10: too large; nothing is stored");
  }
}
