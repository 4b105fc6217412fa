package io.millrace.model.system;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UserTextTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({"UTF-8, false", "UTF-8, true", "UTF-16LE, true", "UTF-16BE, true", "UTF-32LE, true"})
  void shouldReadTheSameTextInEachEncoding(Charset encoding, boolean hasMark) throws IOException {
    // given
    Path file = write((hasMark ? "\uFEFF" : "") + "a=Grüße€\r\nb=2\r\n", encoding);

    // when // then
    assertThat(UserText.password(file)).isEqualTo("a=Grüße€");
    assertThat(UserText.properties(file)).containsEntry("a", "Grüße€").containsEntry("b", "2");
  }

  @Test
  void shouldNameTheLineThatIsNoUtf8() throws IOException {
    // given
    Path file = write("a=1\nb=Köln", ISO_8859_1);

    // when // then
    assertThatThrownBy(() -> UserText.properties(file)).hasMessage("line 2 is not UTF-8");
    assertThatThrownBy(() -> UserText.password(file)).hasMessage("line 2 is not UTF-8");
    assertThatThrownBy(() -> UserText.read(file, 9)).hasMessage("it is larger than 9 bytes");
  }

  @Test
  void shouldDropTheMarksOfJoinedCertificates() throws IOException {
    // given
    String block = "-----BEGIN CERTIFICATE-----\n";
    Path file = write(("\uFEFF" + block).repeat(2), Charset.forName("UTF-8"));

    // when // then
    assertThat(UserText.pem(file, "CERTIFICATE")).isEqualTo(block + block);
    assertThatThrownBy(() -> UserText.pem(file, "PRIVATE KEY")).hasMessageContaining("no line");
  }

  @ParameterizedTest
  @CsvSource({"UTF-16LE", "UTF-16BE"})
  void shouldRefuseUtf16WithoutAMark(Charset encoding) throws IOException {
    // given
    Path file = write("secret", encoding);
    String cause = "it is UTF-16 without a byte-order mark";

    // when // then
    assertThatThrownBy(() -> UserText.password(file)).hasMessage(cause);
    assertThatThrownBy(() -> UserText.pem(file)).hasMessage(cause);
  }

  @ParameterizedTest
  @CsvSource({"ISO-8859-1", "UTF-16", "x-UTF-16LE-BOM", "X-UTF-32LE-BOM"})
  void shouldReadACertificateBelowAnyComment(Charset encoding) throws IOException {
    // given
    String block = "\n-----BEGIN CERTIFICATE-----\n";
    Path file = write("friendlyName: Köln" + block, encoding);

    // when // then
    assertThat(UserText.pem(file, "CERTIFICATE")).startsWith("friendlyName").endsWith(block);
  }

  private Path write(String text, Charset encoding) throws IOException {
    return Files.writeString(folder.resolve("file"), text, encoding);
  }
}
