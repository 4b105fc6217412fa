package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.TerminalRun;
import io.millrace.testing.LongRun;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The manual's tour and docs/build/filters-and-tables.md, run as they stand: each {@code $} line of
 * a {@code console} block is given to a shell, with the address of this test's broker added, and
 * must print what the page says, where {@code ...} is anything.
 */
class ReadmeIT {
  private static final Path TOURS = Path.of("src", "test", "java", "io", "millrace", "process");
  private static final Path JAVA = Path.of("docs/build/java-client.md");
  private static final int STEPS_AT_LEAST = 15;
  private static final long STEP_SECONDS = 60;

  @TempDir private Path folder;

  @Test
  void shouldPrintWhatTheTourSays() throws Exception {
    List<Step> steps = steps(Readme.TOUR);
    assertThat(steps).isNotEmpty();
    follow(steps);
  }

  @Test
  @LongRun
  void shouldPrintWhatThePagesAfterTheTourSay() throws Exception {
    // given
    List<Step> steps = steps(Readme.TOUR);
    steps.addAll(steps(Readme.APPLICATIONS));
    steps.addAll(steps(Path.of("docs/start/command-line.md")));
    assertThat(steps).hasSizeGreaterThanOrEqualTo(STEPS_AT_LEAST);

    // when // then
    follow(steps);
  }

  private void follow(List<Step> steps) throws Exception {
    try (BrokerProcess broker =
        BrokerProcess.start(folder.resolve("data"), "log.trash.min.free.percent=0")) {
      for (Step step : steps) {
        // when
        Outcome outcome = run(step.at(broker));

        // then
        assertThat(outcome.exitCode()).as("%s%n%s", step.command(), outcome.output()).isZero();
        assertThat(outcome.output()).as(step.command()).matches(step.expectation());
      }
    }
  }

  @Test
  @LongRun
  void shouldCompileTheJavaProgramsAndRunTheFirst() throws Exception {
    // given
    String classPath = BrokerProcess.JAR + File.pathSeparator + folder;
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", classPath));
    for (List<String> block : Readme.blocks(JAVA, "java")) {
      String source = String.join("\n", block).replace("io.millrace.shaded.", "");
      if (source.startsWith("package shop;")) {
        continue; // It needs its framework, with which scripts/full.d/91-frameworks.sh runs it.
      }
      String name = source.replaceFirst("(?s).*public class (\\w+).*", "$1.java");
      arguments.add(Files.writeString(folder.resolve(name), source).toString());
    }
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, arguments.toArray(String[]::new)))
        .isZero();
    try (BrokerProcess broker = BrokerProcess.start(folder.resolve("data"))) {
      String address = "127.0.0.1:" + broker.tcpPort();
      TerminalRun.run("topic", "create", "notices", "-b", address);

      // when
      Outcome hello =
          run(
              "'%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s' Hello %s"
                  .formatted(System.getProperty("java.home"), classPath, address));

      // then
      assertThat(hello.output()).contains("stored as 0@0", "ATL boarding");
    }
  }

  @Test
  void shouldShowTheTransactionsThatTheTestsRun() throws IOException {
    String tested = Files.readString(TOURS.resolve("ExactlyOnceTour.java"));
    assertThat(JAVA)
        .content()
        .contains(tested.substring(tested.indexOf("public static void main")));
  }

  private static List<Step> steps(Path page) throws IOException {
    List<Step> steps = new ArrayList<>();
    for (List<String> block : Readme.blocks(page, "console")) {
      for (String line : block) {
        if (line.startsWith("$ ")) {
          steps.add(new Step(line.substring(2), new ArrayList<>()));
        } else {
          steps.get(steps.size() - 1).printed().add(line);
        }
      }
    }
    return steps;
  }

  private Outcome run(String command) throws IOException, InterruptedException {
    Path printed = folder.resolve("printed");
    ProcessBuilder builder = new ProcessBuilder("bash", "-o", "pipefail", "-c", command);
    builder.redirectErrorStream(true).redirectOutput(printed.toFile());
    builder.environment().put("MILLRACE_JAR", BrokerProcess.JAR.toString());
    builder
        .environment()
        .put(
            "MILLRACE_JAVA_OPTS",
            "-XX:TieredStopAtLevel=1 " + String.join(" ", SharedClasses.options()));
    builder.environment().put("LC_ALL", "C");
    Process process = builder.start();
    try {
      boolean ended = process.waitFor(STEP_SECONDS, TimeUnit.SECONDS);
      assertThat(ended).as("%s%nprinted: %s", command, Files.readString(printed)).isTrue();
      return new Outcome(process.exitValue(), Files.readString(printed));
    } finally {
      process.destroyForcibly();
    }
  }

  private record Outcome(int exitCode, String output) {}

  /** A command of the page and the lines below it. */
  private record Step(String command, List<String> printed) {
    String at(BrokerProcess broker) {
      int port = command.contains("--via websocket") ? broker.httpPort() : broker.tcpPort();
      return command + " --bootstrap-server 127.0.0.1:" + port;
    }

    /** The lines as printed, with anything for dots; what is printed may go on behind them. */
    Pattern expectation() {
      String lines =
          printed.stream()
              .map(
                  line ->
                      Arrays.stream(line.split("\\.\\.\\.", -1))
                          .map(Pattern::quote)
                          .collect(Collectors.joining("[^\n]*")))
              .collect(Collectors.joining("\n"));
      return Pattern.compile(lines + "\n(?s:.*)");
    }
  }
}
