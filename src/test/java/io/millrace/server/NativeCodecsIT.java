package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.NioDisk;
import io.millrace.model.StreamException;
import io.millrace.record.CompressionType;
import io.millrace.testing.LongRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real libraries, which load only once in a process. */
class NativeCodecsIT {
  @TempDir Path folder;

  /** A start, as far as the codecs go. */
  public static final class Start {
    private Start() {}

    public static void main(String[] arguments) {
      NativeCodecs.load(new NioDisk(), Path.of(arguments[0]));
      for (CompressionType type : CompressionType.values()) {
        try {
          type.requireCodec();
          System.out.println(type + " works");
        } catch (StreamException e) {
          System.out.println(type + " " + e.code());
        }
      }
    }
  }

  private String startWithoutTemporaryDirectory(Path data) throws IOException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + Files.createFile(folder.resolve("file")).resolve("tmp"),
                "-cp",
                System.getProperty("java.class.path"),
                Start.class.getName(),
                data.toString())
            .redirectErrorStream(true)
            .start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void shouldLoadFromTheDataDirectoryAndLeaveNothingThere() throws IOException {
    // when
    String printed = startWithoutTemporaryDirectory(folder);

    // then
    assertThat(printed).contains("snappy works", "lz4 works", "zstd works");
    assertThat(folder.resolve("native")).doesNotExist();
  }

  @Test
  @LongRun
  void shouldLackOnlyZstdIfNoLibraryLoads() throws IOException {
    // when
    String printed = startWithoutTemporaryDirectory(folder.resolve("file"));

    // then
    assertThat(printed).contains("snappy works", "lz4 works", "zstd CODEC_UNAVAILABLE");
  }
}
