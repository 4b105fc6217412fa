package io.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LoginFileTest {
  private static final String USER = "sasl.username=ann\nsasl.password=a\n";

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tls.enabled=TRUE",
        "tls.enabled=true ",
        "security.protocol=SASL_SSL ",
        "security.protocol = sasl_ssl"
      })
  void shouldUseTlsHoweverItIsSpelled(String line) throws IOException {
    // given
    String trust = "\nssl.truststore.type=pem \nssl.truststore.location=/ca.pem \n";
    Path file = Files.writeString(folder.resolve("login"), USER + line + trust);

    // when // then
    assertThat(LoginFile.read(file))
        .containsEntry("tls.enabled", "true")
        .containsEntry("tls.trust.pem", "/ca.pem");
  }

  @ParameterizedTest
  @ValueSource(strings = {"admin.properties", "clients/millrace.properties"})
  void shouldFindTheAuthorityThatWasCopiedWithTheFile(String name) throws IOException {
    // given
    Path authority =
        Files.createFile(Files.createDirectory(folder.resolve("clients")).resolve("ca.pem"));
    Path file = Files.writeString(folder.resolve(name), "tls.trust.pem=/former/clients/ca.pem");

    // when // then
    assertThat(LoginFile.trust(file)).containsEntry("tls.trust.pem", authority.toString());
  }
}
