package io.millrace.access.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.access.Principal;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.LogLines;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CertificatePrincipalsTest {
  private final CertificatePrincipals principals =
      new CertificatePrincipals(
          BrokerSettings.of(
              Map.of("ssl.principal.mapping.rules", CertificatePrincipals.COMMON_NAME)),
          new TokenNames(Set.of("sso:"), Set.of()));

  @Test
  void shouldNotTakeACertificateForAGroupOrForAUserWithAToken() {
    assertThat(List.of("CN=Group:ops", "CN=sso:ann"))
        .map(principals::of)
        .containsOnly(Principal.ANONYMOUS);
  }

  @Test
  void shouldFindTheCommonNameAnywhereByTheRuleThatItSuggests() {
    assertThat(principals.of("CN=reader").name()).isEqualTo("reader");
    assertThat(principals.of("CN=reader,O=Example").name()).isEqualTo("reader");
    assertThat(principals.of("O=Example,CN=reader").name()).isEqualTo("reader");
  }

  @Test
  void shouldLogOnceWhyACertificateNamesNobody() {
    try (LogLines lines = new LogLines(CertificatePrincipals.class)) {
      // when
      for (String subject : List.of("O=x\\,CN=boss", "O=x\\,CN=boss", "CN=admin")) {
        assertThat(principals.of(subject)).isEqualTo(Principal.ANONYMOUS);
      }

      // then
      assertThat(lines.all())
          .satisfiesExactly(
              line ->
                  assertThat(line).contains("CN=boss", "no rule of ssl.principal.mapping.rules"),
              line -> assertThat(line).contains("CN=admin"));
    }
  }
}
