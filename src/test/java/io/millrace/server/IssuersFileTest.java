package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.access.login.TokenIssuers;
import io.millrace.access.login.TokenNames;
import io.millrace.model.config.BrokerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IssuersFileTest {
  private static final String COMPLETE =
      "k8s: {jwks.endpoint.url: 'file:/keys', expected.issuer: k, expected.audience: [a, b]%s}";

  @TempDir private Path folder;

  private TokenIssuers read(String yaml) throws IOException {
    Path file = Files.writeString(folder.resolve("issuers.yaml"), yaml);
    return IssuersFile.issuers(
        BrokerSettings.of(Map.of("sasl.oauthbearer.issuers.file", file.toString())));
  }

  @Test
  void shouldPrefixNamesWithThatOfTheIssuerUnlessItHasOthers() throws IOException {
    assertThat(read(COMPLETE.formatted(", sasl.oauthbearer.groups.claim.names: g")).names())
        .isEqualTo(new TokenNames(Set.of("k8s:"), Set.of("k8s:")));
    assertThat(read(COMPLETE.formatted(", user.prefix: ''")).names())
        .isEqualTo(new TokenNames(Set.of(""), Set.of()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          k8s: {expected.issuer: k}                        | issuer 'k8s': sasl.oauthbearer.jwks.endpoint.url is not set
          k8s: {jwks.endpoint.url: u, expected.issuer: k}  | issuer 'k8s': sasl.oauthbearer.expected.audience is not set
          k8s: {groups.max: 0}                             | issuers.yaml:1: sasl.oauthbearer.groups.max is '0'
          k8s: {groups.claim.name: g}                      | sasl.oauthbearer.groups.claim.names
          sasl.oauthbearer.expected.issuer: k              | expected an issuer's name
          k8s: {issuers.file: other.yaml}                  | expected an issuer's name
          """)
  void shouldSayWhatIsWrongAndWhere(String yaml, String problem) {
    assertThatThrownBy(() -> read(yaml)).hasMessageContaining(problem);
  }
}
