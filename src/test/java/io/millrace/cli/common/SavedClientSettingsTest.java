package io.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SavedClientSettingsTest {
  @TempDir Path home;

  @Test
  void shouldReadTheUsersFileAndPutTheEnvironmentOverIt() throws Exception {
    // given
    Path folder = Files.createDirectories(home.resolve(".config/millrace"));
    Files.writeString(
        folder.resolve("client.properties"),
        "bootstrap.servers=broker:7070\nrequest.timeout.ms=5000\n");

    // then
    assertThat(SavedClientSettings.read(Map.of("HOME", home.toString())))
        .isEqualTo(Map.of("bootstrap.servers", "broker:7070", "request.timeout.ms", "5000"));
    assertThat(
            SavedClientSettings.read(
                Map.of("HOME", home.toString(), "MILLRACE_BOOTSTRAP_SERVER", "other:7071")))
        .containsEntry("bootstrap.servers", "other:7071")
        .containsEntry("request.timeout.ms", "5000");
    assertThat(SavedClientSettings.read(Map.of("XDG_CONFIG_HOME", home.toString()))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, true", "UTF-16LE, true", "UTF-8, false"})
  void shouldReadPropertiesHoweverAnEditorHasSavedThem(Charset charset, boolean hasMark)
      throws Exception {
    // given
    Path file = Files.createDirectories(home.resolve("millrace")).resolve("client.properties");
    String text = "sasl.mechanism=PLAIN\r\nsasl.jaas.config=Zürich\r\n";
    Files.write(file, ((hasMark ? "\uFEFF" : "") + text).getBytes(charset));

    // when // then
    assertThat(SavedClientSettings.read(Map.of("XDG_CONFIG_HOME", home.toString())))
        .isEqualTo(Map.of("sasl.mechanism", "PLAIN", "sasl.jaas.config", "Zürich"))
        .isEqualTo(LoginFile.read(file));
  }
}
