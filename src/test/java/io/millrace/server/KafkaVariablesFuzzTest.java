package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Any lines as the values of the variables that have a syntax. */
final class KafkaVariablesFuzzTest {
  private static final List<String> NAMES =
      List.of(
          "SASL_JAAS_CONFIG",
          "LISTENERS",
          "ADVERTISED_LISTENERS",
          "LISTENER_SECURITY_PROTOCOL_MAP",
          "CONTROLLER_QUORUM_VOTERS",
          "NODE_ID",
          "CLIENT_USERS",
          "CLIENT_PASSWORDS",
          "LOG_RETENTION_HOURS",
          "MESSAGE_MAX_BYTES");

  @FuzzTest
  void shouldRefuseOrDemandALoginOfListedUsers(byte[] data) {
    // given
    Map<String, String> environment = new HashMap<>(Map.of("KAFKA_LISTENERS", "SASL_SSL://:9092"));
    String[] lines = new String(data, StandardCharsets.UTF_8).split("\n", NAMES.size());
    for (int i = 0; i < lines.length; i++) {
      environment.put("KAFKA_" + NAMES.get(i), lines[i]);
    }
    GivenSettings given = new GivenSettings();

    // when
    Map<String, String> passwords =
        KafkaVariables.apply(environment, Path.of("target/no-container"), given);

    // then
    if (given.problems().isEmpty() && !passwords.isEmpty()) {
      assertThat(given.values().given()).containsEntry("security.mode", "enforce");
    }
  }
}
