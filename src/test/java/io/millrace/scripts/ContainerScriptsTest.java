package io.millrace.scripts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The scripts of the image and the chart, with stand-ins for the commands that they call. */
class ContainerScriptsTest {
  @TempDir private Path folder;

  private void command(String name, String lines) throws IOException {
    Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + lines + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  private String run(String line, int code) throws Exception {
    Process bash =
        new ProcessBuilder("bash", "-c", "PATH=$0:$PATH; " + line, folder.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(bash.getInputStream().readAllBytes(), UTF_8);
    assertThat(bash.waitFor()).as(output).isEqualTo(code);
    return output;
  }

  @ParameterizedTest
  @CsvSource({
    "cub kafka-ready -b up:1 1 20, Connection refused, 0, --bootstrap-server up:1",
    "cub kafka-ready 1 20 -c login -b up:1, Connection refused, 0, --command-config login",
    "kafka-broker-api-versions --bootstrap-server=up:1, Connection refused, 0, up:1",
    "kafka-cluster cluster-id -b down:1, Connection refused, 1, down:1",
    "cub kafka-ready -b up:1 1 20, not ready, 1, not ready"
  })
  void shouldWaitForTheNamedBrokerInAContainerWithoutOne(
      String line, String ownHealth, int code, String output) throws Exception {
    // given
    command("millrace-health", "echo " + ownHealth + " >&2; exit 1");
    command("millrace", "echo \"$*\" >&2; echo \"$*\" | grep -q up:1");
    Files.createSymbolicLink(
        folder.resolve(line.substring(0, line.indexOf(' '))),
        Path.of("packaging/image/bin/kafka-health").toAbsolutePath());

    // when // then
    assertThat(run(line, code)).contains(output);
  }

  @ParameterizedTest
  @CsvSource({"1, 1, The node of m-0 is down", "-1, 0, ''"})
  void shouldNotTakeOneIsolatedPodForAClusterThatIsDown(int controller, int code, String output)
      throws Exception {
    // given
    command(
        "millrace",
        """
        case "$*" in *m-2.m-nodes*) controller=%s ;; *m-1.m-nodes*) exit 1 ;; *) controller=-1 ;; esac
        echo '{"controller":'$controller',"nodes":[{"nodeId":0,"state":"fenced","endpoints":{"tcp":"m-0.m-nodes.test:7070"}}]}'
        """
            .formatted(controller));

    // when // then
    assertThat(
            run(
                "RELEASE=m DOMAIN=test NODES=3 NODES_BEFORE=3 READY_BEFORE=3 WAIT_SECONDS=0"
                    + " bash packaging/helm/millrace/files/job.sh check-health",
                code))
        .contains(output);
  }
}
