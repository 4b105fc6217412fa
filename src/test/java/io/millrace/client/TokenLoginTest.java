package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Authenticate;
import io.millrace.protocol.stream.message.Authentication;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenLoginTest {
  private static final long SECOND = 1_000_000_000;

  @TempDir private Path folder;

  private static Authentication step(boolean done, long expiresInMs, String... mechanisms) {
    return new Authentication(List.of(mechanisms), ByteBuffer.allocate(0), done, expiresInMs);
  }

  private static String text(Authenticate message) {
    return StandardCharsets.UTF_8.decode(message.getData()).toString();
  }

  private Path file() {
    return folder.resolve("token");
  }

  private SettingValues settings(String content, Charset encoding) throws IOException {
    Files.writeString(file(), content, encoding);
    return ClientSettings.of(Map.of("sasl.oauthbearer.token.file", file().toString()));
  }

  @Test
  void shouldLogInAgainWhenTheFileHasANewToken() throws IOException {
    // given
    ClientLogin login = ClientLogin.of(settings("first\n", StandardCharsets.UTF_8));
    Authenticate first = login.reply(step(false, 0, "OAUTHBEARER"), 0);
    login.reply(step(true, 80_000), 0);

    // when
    Authenticate same = login.renewal(40 * SECOND);
    Files.delete(file());
    Authenticate missing = login.renewal(60 * SECOND);
    Files.writeString(file(), "second");
    Authenticate early = login.renewal(69 * SECOND);
    Authenticate second = login.renewal(70 * SECOND);
    Files.writeString(file(), "third");
    Authenticate unanswered = login.renewal(79 * SECOND);

    // then
    assertThat(text(first)).isEqualTo("n,,\u0001auth=Bearer first\u0001\u0001");
    assertThat(text(second)).contains("second");
    assertThat(Arrays.asList(same, missing, early, unanswered)).containsOnlyNulls();
  }

  @Test
  void shouldSendNoTokenToABrokerThatDoesNotOfferToTakeIt() {
    ClientLogin login = ClientLogin.of(ClientSettings.of(Map.of("sasl.oauthbearer.token", "a")));

    assertThatThrownBy(() -> login.reply(step(false, 0, "SCRAM-SHA-256"), 0))
        .hasMessageContaining("only over TLS");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void shouldReadAFileThatWindowsHasWritten(String encoding) throws IOException {
    assertThat(ClientSettings.token(settings("\uFEFFa.b.c\r\n", Charset.forName(encoding))))
        .contains("a.b.c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Bearer secret", "{\"access_token\":\"secret\"}", "secret\nsecret"})
  void shouldNameAFileWithSomethingElseButNotItsContent(String content) {
    assertThatThrownBy(() -> settings(content, StandardCharsets.UTF_8))
        .hasMessageContaining(file().toString())
        .hasMessageNotContaining("secret");
  }
}
