package io.millrace.link.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.config.LinkSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceLoginTest {
  @TempDir Path folder;

  private SourceLogin login(String lines, String addresses) throws IOException {
    Files.writeString(folder.resolve("file"), "security.protocol=" + lines.replace(' ', '\n'));
    return new SourceLogin(
        LinkSettings.of(
            Map.of(
                "client.config", "file", "bootstrap.servers", addresses, "insecure.allow", "true")),
        folder,
        List.of("first:1"));
  }

  @ParameterizedTest
  @CsvSource({
    "SASL_SSL bootstrap.servers=named:1, first:1",
    "SASL_SSL bootstrap.servers=named:1, named:2",
    "sasl_plaintext, other:1",
    "SSL ssl.keystore.location=key, other:1"
  })
  void shouldKeepCredentialsFromOtherAddresses(String lines, String address) throws IOException {
    // given
    SourceLogin login = login(lines, address);

    // when // then
    assertThatThrownBy(login::addresses).hasMessageContaining("are not for " + address);
    assertThatThrownBy(login::open).hasMessageContaining("are not for " + address);
  }

  @ParameterizedTest
  @CsvSource({
    "SASL_SSL bootstrap.servers=SASL_SSL://Named:1, [named:1]",
    "SASL_SSL, [first:1]",
    "SSL, '[other:1, named:1, first:1]'"
  })
  void shouldUseOnlyTheAddressesThatTheFileIsFor(String lines, String used) throws IOException {
    // when // then
    assertThat(login(lines, "other:1,named:1,first:1").addresses()).hasToString(used);
  }
}
