package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.testing.SettingPairs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaListenerCheckTest {
  private static final String PEM = " tls.certificate.file=a tls.key.file=b";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "listeners=localhost:1 | expected NAME://host:port",
        "listeners=PLAINTEXT://localhost:65536 | expected NAME://host:port",
        "listeners=SSL://:1,ssl://:2 | names SSL twice",
        "listeners=A://:1 | A has no protocol",
        "listeners=A://:1 listener.security.protocol.map=A:TLS | expected NAME:PROTOCOL",
        "listeners=SSL://:1 advertised.listeners=B://b:1 | names B, expected one of listeners",
        "advertised.listeners=A://a:1,B://b:2 | set listeners too",
        "listener.security.protocol.map=A:SASL_SSL | set listeners too",
        "listeners=PLAINTEXT://localhost:7070 | tcp.port has too",
        "listeners=SSL://[::1]:1,PLAINTEXT://[::1]:1" + PEM + " | SSL has too",
        "listeners=SASL_PLAINTEXT://localhost:1 | set security.mode=enforce",
        "listeners=PLAINTEXT://localhost:1 kafka.tls.enable=true" + PEM + " | remove that",
        "listeners=SSL://localhost:1 tls.key.file=b | tls.certificate.file is empty",
        "listeners=SSL://:1 security.mode=enforce" + PEM + " | insecure.allow",
        "listeners=SASL_SSL://:1,PLAINTEXT://:2 security.mode=enforce" + PEM + " | insecure.allow"
      })
  void shouldRefuseWithTheRemedy(String given, String problem) {
    assertThat(SettingsCheck.problems(settings(given)))
        .singleElement()
        .asString()
        .contains(problem);
  }

  @Test
  void shouldWarnOfAListenerWithoutALoginBesideAProtectedOne() {
    // given
    SettingValues settings =
        settings(
            "listeners=SASL_SSL://:1,PLAINTEXT://localhost:2 kafka.host=0.0.0.0 security.mode=enforce"
                + PEM);

    // then
    assertThat(SettingsCheck.problems(settings)).isEmpty();
    assertThat(SettingsCheck.warnings(settings))
        .singleElement()
        .asString()
        .contains("listener PLAINTEXT", "User:ANONYMOUS");
  }

  @Test
  void shouldWarnOfAdvertisingEveryAddress() {
    assertThat(SettingsCheck.warnings(settings("advertised.listeners=PLAINTEXT://0.0.0.0:1")))
        .singleElement()
        .asString()
        .contains("cannot connect");
  }

  private static SettingValues settings(String given) {
    return BrokerSettings.of(SettingPairs.of(given.split("[ =]", -1)));
  }
}
