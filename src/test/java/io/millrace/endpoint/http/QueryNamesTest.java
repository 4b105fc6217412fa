package io.millrace.endpoint.http;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bodies with which a deletion would take more than was meant. */
class QueryNamesTest {
  @ParameterizedTest
  @ValueSource(strings = {"{\"partition\" : 0}", "{\"a\":[{\"before_ms\":5}]}", "a=1&key=ann"})
  void shouldRefuseADeletionWhoseBodyNamesABound(String body) {
    assertThatThrownBy(() -> QueryNames.NONE.checkBodyOfDeletion(body))
        .hasMessageContaining("nothing was deleted");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{}", "null", "{\"dryRun\":false,\"reason\":\"wrong partition\"}"})
  void shouldLetOtherBodiesPass(String body) {
    assertThatCode(() -> QueryNames.NONE.checkBodyOfDeletion(body)).doesNotThrowAnyException();
  }
}
