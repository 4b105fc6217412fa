package io.millrace.endpoint.http;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.endpoint.RouteInputs;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bodies with which a deletion would take more than was meant. */
class IgnoredInputsTest {
  private static void delete(String body) {
    IgnoredInputs.checkBody(
        HttpMethod.DELETE, new RouteInputs(List.of(), false, false, false), body);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"partition\" : 0}",
        "{\"a\":[{\"before_ms\":5}]}",
        "a=1&key=ann",
        "{dryRun:true}",
        "'{dryRun:true}'",
        "[{\"k\\u0065y\":1}]",
        "dry%5Frun"
      })
  void shouldRefuseADeletionWhoseBodyNamesABoundOrADryRun(String body) {
    assertThatThrownBy(() -> delete(body)).hasMessageContaining("nothing was done");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{}",
        "null",
        "dryRun=false",
        "{\"dryRun\":false,\"reason\":\"wrong partition: 2\"}"
      })
  void shouldLetOtherBodiesPass(String body) {
    assertThatCode(() -> delete(body)).doesNotThrowAnyException();
  }
}
