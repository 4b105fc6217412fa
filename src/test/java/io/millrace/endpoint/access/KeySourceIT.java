package io.millrace.endpoint.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.access.login.TestIssuer;
import io.millrace.access.login.TestProvider;
import io.millrace.endpoint.TestTls;
import io.millrace.model.config.BrokerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeySourceIT {
  private final TestIssuer issuer = new TestIssuer("key");
  private final TestProvider provider = new TestProvider(issuer, true);

  @TempDir private Path folder;

  @AfterEach
  void stop() {
    provider.close();
  }

  private KeySource source(String path, String caFile, String tokenFile) {
    return new KeySource(
        BrokerSettings.of(
            Map.of(
                "sasl.oauthbearer.jwks.endpoint.url", provider.url(path),
                "sasl.oauthbearer.jwks.endpoint.ca.file", caFile,
                "sasl.oauthbearer.jwks.endpoint.token.file", tokenFile)));
  }

  @Test
  void shouldTrustOnlyTheAuthoritiesInTheFile() throws IOException {
    // given
    String other = TestTls.pem("cluster-ca", "cert");
    Path bundle =
        Files.writeString(
            folder.resolve("bundle"),
            Files.readString(Path.of(other))
                + Files.readString(Path.of(TestTls.pem("ca", "cert"))));

    // when // then
    assertThat(source("/moved", bundle.toString(), "").fetch()).isEqualTo(issuer.jwks());
    assertThatThrownBy(source("/jwks", other, "")::fetch).isInstanceOf(SSLException.class);
    assertThatThrownBy(source("/jwks", "", "")::fetch).isInstanceOf(SSLException.class);
    assertThatThrownBy(source("/jwks", TestTls.pem("server", "key"), "")::fetch)
        .hasMessageContaining("jwks.endpoint.ca.file");
  }

  @Test
  void shouldSendTheTokenThatTheFileHasNowAndOnlyToTheUrl() throws IOException {
    // given
    Path token = Files.writeString(folder.resolve("token"), "first\n");
    KeySource source = source("/jwks", TestTls.pem("ca", "cert"), token.toString());
    provider.bearer = "second";
    assertThatThrownBy(source::fetch).hasMessageContaining("status 401");

    // when
    Files.writeString(token, "second\n");

    // then
    assertThat(source.fetch()).isEqualTo(issuer.jwks());
    assertThatThrownBy(source("/moved", TestTls.pem("ca", "cert"), token.toString())::fetch)
        .hasMessageContaining("status 302");
  }
}
