package io.millrace.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The image's stand-in for the start scripts of Kafka's images. */
class KafkaStartScriptTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "run, '', 0, broker",
    "kafka-server-start.sh, absent.properties --override log.retention.ms=-1, 0, broker -1",
    "kafka-server-start, start, 2, does not read",
    "kafka-storage, format -t id, 0, first start"
  })
  void shouldStartTheBrokerAndDropNoSetting(String name, String arguments, int code, String output)
      throws Exception {
    // given
    Path start =
        Files.writeString(
            folder.resolve("start"), "#!/bin/sh\necho broker $KAFKA_LOG_RETENTION_MS\n");
    assertThat(start.toFile().setExecutable(true)).isTrue();
    Files.createSymbolicLink(
        folder.resolve(name),
        Files.copy(Path.of("packaging/image/bin/kafka-start"), folder.resolve("kafka-start")));

    // when
    Process run =
        new ProcessBuilder("bash", "-c", "bash ./" + name + " " + arguments)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();

    // then
    assertThat(run.getInputStream().readAllBytes()).asString().contains(output);
    assertThat(run.waitFor()).isEqualTo(code);
  }
}
