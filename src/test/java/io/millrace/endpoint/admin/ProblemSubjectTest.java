package io.millrace.endpoint.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProblemSubjectTest {
  @ParameterizedTest
  @CsvSource({
    "REQUEST_TIMED_OUT, coordinator of group 'g' did not answer",
    "INVALID_REQUEST, original"
  })
  void shouldExplainOnlyTheTimeoutOfACoordinator(ErrorCode code, String message) {
    // when
    Throwable failure =
        new ProblemSubject("group g").explained(new StreamException(code, "original"));

    // then
    assertThat(failure).hasMessageContaining(message);
  }
}
