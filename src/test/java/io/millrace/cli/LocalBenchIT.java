package io.millrace.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.bench.TemporaryBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command {@code bench end-to-end} with a broker of its own. */
final class LocalBenchIT {
  @Test
  void shouldMeasureWithTheJarAloneAndLeaveNothing(@TempDir Path temporary, @TempDir Path logs)
      throws Exception {
    // given
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-Djava.io.tmpdir=" + temporary,
            "-jar",
            System.getProperty("millrace.jar")));
    command.addAll(
        List.of(
            words(
                "--local --client-defaults --rate 1000000000 --records 500 --warm-up 0 --max-latency 60000")));
    command.addAll(
        List.of("--property", "compression.type=gzip", "--property", "fetch.max.bytes=100000"));
    Path output = logs.resolve("output");

    // when
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
    } finally {
      process.destroyForcibly();
    }

    // then
    assertThat(Files.readString(output, UTF_8))
        .containsSubsequence("500 records", ", max ", "checked: none lost", "not reached: ");
    assertThat(process.exitValue()).isZero();
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void shouldGiveTheBrokerTheShippedJvmOptions() throws IOException {
    // when
    List<String> shipped = Files.readAllLines(Path.of("conf/server.jvm.options"));

    // then
    assertThat(shipped)
        .filteredOn(line -> line.startsWith("-"))
        .containsExactlyElementsOf(TemporaryBroker.JVM_OPTIONS);
  }

  @ParameterizedTest
  @CsvSource({
    "--rate 5, 2, Missing required parameter",
    "--local -b 127.0.0.1:1, 2, leave out the address",
    "--local --seconds 1 --records 5, 2, either --seconds or --records",
    "--local --client-defaults --linger 0, 2, either --client-defaults or --linger",
    "--local --rate 1000000 --seconds 3000, 2, from 1 to 2147",
    "--local --records 2000000000 --record-size 2000000000, 1, GB free"
  })
  void shouldRefuseARunThatCannotWork(String options, int exitCode, String reason) {
    // when
    CommandResult result = TerminalRun.result(words(options));

    // then
    assertThat(result.err()).contains(reason);
    assertThat(result.exitCode()).isEqualTo(exitCode);
  }

  private static String[] words(String options) {
    return ("bench end-to-end " + options).split(" ");
  }
}
