package io.millrace.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.StreamException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/** The decompression, and a compressor for other tests. */
public class GzipTest {
  /** One member for each text. */
  public static byte[] gzip(String... texts) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (String text : texts) {
      try (GZIPOutputStream member = new GZIPOutputStream(all)) {
        member.write(text.getBytes(StandardCharsets.UTF_8));
      }
    }
    return all.toByteArray();
  }

  @Test
  void shouldReadAllMembersUpToTheLimit() throws IOException {
    // given
    byte[] compressed = gzip("a".repeat(100_000), "", "b");

    // then
    assertThat(Gzip.decompress(compressed, 100_001).orElseThrow())
        .asString()
        .endsWith("ab")
        .hasSize(100_001);
    assertThat(Gzip.decompress(compressed, 100_000)).isEmpty();
  }

  @Test
  void shouldLimitTheMembersOfABody() throws IOException {
    // given
    String empty = HexFormat.of().formatHex(gzip(""));

    // when // then
    assertThat(Gzip.decompress(HexFormat.of().parseHex(empty.repeat(100_000)), 0)).isPresent();
    assertThatThrownBy(() -> Gzip.decompress(HexFormat.of().parseHex(empty.repeat(100_001)), 0))
        .isInstanceOf(StreamException.class)
        .hasMessageContaining("more than 100000 gzip members");
  }

  @Test
  void shouldSkipTheOptionalFieldsOfTheHeader() throws IOException {
    // given
    byte[] plain = gzip("event");
    String header = "1f8b081e000000000003" + "0600" + "42430200abcd" + "6100" + "6200" + "ffff";
    String rest = HexFormat.of().formatHex(plain, 10, plain.length);

    // then
    assertThat(Gzip.decompress(HexFormat.of().parseHex(header + rest), 5).orElseThrow())
        .asString()
        .isEqualTo("event");
  }

  @Test
  void shouldRefuseEveryTruncationAndAWrongChecksum() throws IOException {
    // given
    byte[] whole = gzip("first\n", "second\n");
    int firstMemberBytes = gzip("first\n").length;

    // then
    for (int length = 0; length < whole.length; length++) {
      byte[] truncated = Arrays.copyOf(whole, length);
      if (length != firstMemberBytes) {
        assertThatThrownBy(() -> Gzip.decompress(truncated, 100))
            .isInstanceOf(StreamException.class)
            // One byte of a header does not show that it is one.
            .hasMessageContaining(
                length < 2 || length == firstMemberBytes + 1 ? ".gz" : "truncated");
      }
    }
    whole[whole.length - 8] ^= 1;
    assertThatThrownBy(() -> Gzip.decompress(whole, 100)).hasMessageContaining("CRC32 error");
  }
}
