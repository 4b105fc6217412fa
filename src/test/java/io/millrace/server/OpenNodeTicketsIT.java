package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Http;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tickets of nodes that also serve clients without one. */
final class OpenNodeTicketsIT {
  @TempDir private static Path data;

  @BeforeAll
  static void createAdministrator() {
    new GuardedBroker(data).close();
  }

  @ParameterizedTest
  @CsvSource({
    "open, 127.0.0.1, 201, true",
    "open, 0.0.0.0, 403, true",
    "report, 0.0.0.0, 201, true",
    "enforce, 0.0.0.0, 201, false"
  })
  void shouldSayThatRestrictionsCanBeEvaded(String mode, String host, int status, boolean says)
      throws IOException {
    try (var broker =
        new GuardedBroker(
            data, "security.mode", mode, "tcp.host", host, "insecure.allow", "true")) {
      // given
      Http admin = broker.http().as(broker.authorization());
      JsonObject whole = JsonObject.of("topics", List.of("*"), "operations", List.of("all"));

      // when
      HttpResponse<String> restricted =
          admin.send("POST", "/v1/tickets", whole.copy().put("keyPrefixes", List.of("ann/")));

      // then
      assertThat(restricted.statusCode()).isEqualTo(status);
      assertThat(restricted.body().contains("omits its ticket")).isEqualTo(says);
      assertThat(admin.post("/v1/tickets", whole).fieldNames())
          .as("the console's session")
          .containsExactly("ticket");
      assertThat(admin.get("/v1/problems").encode().contains("omits its ticket"))
          .as("a note in why")
          .isEqualTo(says && status == 201);
    }
  }
}
