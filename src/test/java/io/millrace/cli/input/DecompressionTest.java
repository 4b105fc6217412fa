package io.millrace.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import io.millrace.input.GzipTest;
import io.millrace.model.StreamException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Files of several gzip members or zstd frames, as {@code cat} and parallel compressors write them.
 */
class DecompressionTest {
  private static final String FIRST = "{\"n\":1}\n";
  private static final String SECOND = "{\"n\":2}\n";

  private static byte[] member(String codec, String text) throws IOException {
    return codec.equals("gzip")
        ? GzipTest.gzip(text)
        : Zstd.compress(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Reads a pipe that has nothing available after each piece. */
  private static List<String> read(InputType form, byte[]... pieces) throws IOException {
    InputStream pipe =
        new SequenceInputStream(
            Collections.enumeration(Stream.of(pieces).map(ByteArrayInputStream::new).toList()));
    InputFormat format =
        new InputFormat(
            form,
            false,
            Optional.empty(),
            new RecordKey.None(),
            Optional.empty(),
            1,
            false,
            false,
            1_000);
    List<String> values = new ArrayList<>();
    try (RecordReader reader = format.open(pipe, "the pipe", note -> {})) {
      for (InputRecord next = reader.next(); next != null; next = reader.next()) {
        values.add(StandardCharsets.UTF_8.decode(next.value()) + "\n");
      }
    }
    return values;
  }

  @ParameterizedTest
  @ValueSource(strings = {"gzip", "zstd"})
  void shouldReadAllMembersWhereverThePipePauses(String codec) throws IOException {
    // given
    byte[] second = member(codec, SECOND);

    // when // then
    for (int at = 0; at < second.length; at++) {
      assertThat(
              read(
                  InputType.LINES,
                  member(codec, FIRST),
                  member(codec, ""),
                  Arrays.copyOf(second, at),
                  Arrays.copyOfRange(second, at, second.length)))
          .containsExactly(FIRST, SECOND);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "gzip, LINES",
    "gzip, JSON",
    "gzip, CSV",
    "gzip, FILE",
    "zstd, LINES",
    "zstd, JSON",
    "zstd, CSV",
    "zstd, FILE"
  })
  void shouldFailIfALaterMemberIsTruncatedOrHasACorruptHeader(String codec, InputType form)
      throws IOException {
    // given
    byte[] whole = member(codec, form == InputType.CSV ? "name\nann\n" : FIRST);
    List<byte[]> damaged = new ArrayList<>(List.of(whole.clone(), whole.clone()));
    damaged.get(0)[0] = 0;
    damaged.get(1)[1] ^= 1;
    IntStream.range(1, whole.length).forEach(length -> damaged.add(Arrays.copyOf(whole, length)));
    assertThat(read(form, whole, whole)).isNotEmpty();

    // when // then
    for (byte[] second : damaged) {
      byte[] file =
          ByteBuffer.allocate(whole.length + second.length).put(whole).put(second).array();
      assertThatThrownBy(() -> read(form, file), "a file with %s more bytes", second.length)
          .isInstanceOfAny(StreamException.class, IOException.class);
      assertThatThrownBy(
              () -> read(form, whole, second), "a pipe with %s more bytes", second.length)
          .isInstanceOfAny(StreamException.class, IOException.class);
    }
  }

  @Test
  void shouldSayWhyAFileIsNoWholeGzip() throws IOException {
    // given
    byte[] member = GzipTest.gzip(FIRST);

    // when // then
    assertThatThrownBy(() -> read(InputType.LINES, member, new byte[10], member))
        .hasMessageContaining("Unexpected data after a valid .gz stream");
    for (int length : new int[] {5, member.length - 1}) {
      assertThatThrownBy(() -> read(InputType.LINES, Arrays.copyOf(member, length)))
          .isInstanceOf(StreamException.class)
          .hasMessage("the input cannot be read as gzip: it is truncated");
    }
  }

  @Test
  void shouldRecognizeZstdThatBeginsWithASkippableFrame() throws IOException {
    // given
    byte[] skippable = HexFormat.of().parseHex("502a4d18" + "04000000" + "11000000");

    // when // then
    assertThat(
            read(
                InputType.LINES,
                skippable,
                member("zstd", FIRST),
                skippable,
                member("zstd", SECOND)))
        .containsExactly(FIRST, SECOND);
  }
}
