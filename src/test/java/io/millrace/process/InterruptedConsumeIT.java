package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.TerminalRun;
import io.millrace.client.BlockingAdmin;
import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.server.Server;
import io.millrace.testing.Await;
import io.millrace.testing.SettingPairs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code consume --group --follow} as a process that is asked to end. */
class InterruptedConsumeIT {
  @TempDir private Path folder;

  @Test
  @Timeout(90)
  void shouldCommitAndLeave() throws Exception {
    try (Server server =
        Server.open(
            BrokerSettings.of(
                SettingPairs.ofBroker(
                    folder, "kafka.port", "-1", "group.consumer.session.timeout.ms", "60s")))) {
      // given
      String address = "127.0.0.1:" + server.port(Listener.TCP);
      TerminalRun.run("topic", "create", "t", "-b", address);
      TerminalRun.result("last".getBytes(StandardCharsets.UTF_8), "produce", "t", "-b", address)
          .succeeded();
      Process consume =
          new ProcessBuilder(
                  System.getProperty("java.home") + "/bin/java",
                  "-XX:TieredStopAtLevel=1",
                  "-jar",
                  BrokerProcess.JAR.toString(),
                  "consume",
                  "t",
                  "-g",
                  "g",
                  "--follow",
                  "-b",
                  address,
                  "--property",
                  "auto.commit.interval.ms=1h")
              .start();
      try (BlockingAdmin admin = BlockingAdmin.open(Map.of("bootstrap.servers", address))) {
        assertThat(consume.inputReader().readLine()).endsWith("last");

        // when
        consume.toHandle().destroy();
        consume.waitFor();

        // then
        assertThat(admin.groupOffsets("g", List.of()))
            .singleElement()
            .matches(each -> each.lag() == 0);
        Await.until(
            () -> {
              Await.require(admin.describeGroup("g").members().isEmpty(), "it has not left");
              return true;
            });
      } finally {
        consume.destroyForcibly();
      }
    }
  }
}
