package io.millrace.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.model.StreamException;
import java.nio.charset.StandardCharsets;

/** Any text as a cluster file. */
final class ClusterFileFuzzTest {
  @FuzzTest
  void shouldReadAnyTextOrNameALine(byte[] data) {
    try {
      new ClusterFile("f", new String(data, StandardCharsets.UTF_8), new NoSurroundings());
    } catch (StreamException e) {
      assertThat(e).hasMessageMatching("(?s)f:[1-9][0-9]*: .+");
    }
  }
}
