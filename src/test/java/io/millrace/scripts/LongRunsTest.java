package io.millrace.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Await;
import io.millrace.testing.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The table of the long runs, the steps that come from it, and the rule for their speeds. */
class LongRunsTest {
  private static final Path SCRIPTS = Path.of("scripts/full.d");
  private static final Pattern CHECKED_TOOLS =
      Pattern.compile("(?:can_run (?:'[^']*'|\\S+)|for tool in)((?: [a-z][\\w:-]*)+)");
  private static final List<String> USUAL_TOOLS = List.of("curl", "jq", "jcmd");

  private record Row(
      String name, String purpose, String tier, String tools, String minutes, String form) {
    String script() throws IOException {
      return Files.readString(SCRIPTS.resolve(name + ".sh"));
    }
  }

  @Test
  void shouldHaveOneRowForEachScript() throws IOException {
    try (Stream<Path> files = Files.list(SCRIPTS)) {
      assertThat(rows().stream().map(row -> row.name() + ".sh"))
          .as("the rows of docs/internals/long-runs.md")
          .containsExactlyInAnyOrderElementsOf(
              files
                  .filter(Files::isRegularFile)
                  .map(file -> file.getFileName().toString())
                  .toList());
    }
  }

  @Test
  void shouldDescribeEachScriptAsItIs() throws IOException {
    for (Row row : rows()) {
      assertThat(row.purpose()).as(row.name()).isNotEmpty();
      assertThat(row.tier()).as(row.name()).isIn("release", "release (short)", "full");
      assertThat(row.minutes()).as(row.name()).matches("[1-9]\\d* / [1-9]\\d*");
      for (String word : row.form().split(" ")) {
        if (word.contains("=")) {
          String variable = word.substring(0, word.indexOf('='));
          assertThat(row.script()).as(row.name()).containsPattern("\\b" + variable + "\\b");
        }
      }
      assertThat(checkedTools(row.script())).as(row.name()).isSubsetOf(row.tools().split(", "));
    }
  }

  @Test
  void shouldRunEachShortFormInOneShard() throws Exception {
    // when
    List<String> steps = new ArrayList<>(steps("short", "1/2"));
    steps.addAll(steps("short", "2/2"));

    // then
    assertThat(steps.stream().map(step -> step.substring(0, step.indexOf(' '))))
        .containsExactlyInAnyOrderElementsOf(rows().stream().map(Row::name).toList());
    assertThat(steps)
        .contains(
            "71-queue-kills 600 RECORDS=100000 SEND_SECONDS=30 scripts/full.d/71-queue-kills.sh key")
        .noneMatch(step -> step.contains("$"));
  }

  @Test
  void shouldChooseTheFormAndTheLimitByTheTier() throws Exception {
    assertThat(steps("release", "1/1"))
        .contains(
            "48-chat 300 scripts/full.d/48-chat.sh url",
            "99-rehearsal 2100 scripts/full.d/99-rehearsal.sh")
        .noneMatch(step -> step.startsWith("98-aging"));
    assertThat(steps("full", "1/1"))
        .contains(
            "48-chat 5400 scripts/full.d/48-chat.sh", "98-aging 28800 scripts/full.d/98-aging.sh");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          no  | 5 at-most 5     | 0 | ''
          yes | -0.3 below 2    | 0 | ''
          yes | 80 at-least 80  | 0 | ''
          no  | 5 below 5       | 0 | missed speed: it: 5, expected below 5 (off by a factor of 1.00)
          no  | 9 at-most 10    | 0 | ''
          no  | 15 at-most 5 ms | 0 | missed speed: it: 15 ms, expected at most 5 ms (off by a factor of 3.00)
          no  | 16 at-most 5    | 1 | FAILED  speed: it: 16, expected at most 5 (off by a factor of 3.20)
          yes | 6 at-most 5     | 1 | FAILED  speed: it: 6, expected at most 5 (off by a factor of 1.20)
          no  | 4.5E-1 above 0.9 | 0 | missed speed: it: 0.45, expected above 0.9 (off by a factor of 2.00)
          no  | 0 at-least 80   | 1 | FAILED  speed: it: 0, expected at least 80
          no  | null at-most 5  | 2 | speed.sh: expected WHAT MEASURED
          1   | 1 at-most 5     | 2 | speed.sh: REQUIRE_SPEED is '1'
          """)
  void shouldFailOnlyALargeOrBindingMiss(String binding, String words, int exitCode, String said)
      throws Exception {
    // given
    List<String> command = new ArrayList<>(List.of("scripts/lib/speed.sh", "it"));
    command.addAll(List.of(words.split(" ")));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("REQUIRE_SPEED", binding);

    // when
    Process judge = builder.start();
    String output = new String(judge.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    // then
    assertThat(judge.waitFor()).isEqualTo(exitCode);
    assertThat(output).startsWith(said);
    assertThat(output.isEmpty()).isEqualTo(said.isEmpty());
  }

  private static List<String> checkedTools(String script) {
    return CHECKED_TOOLS
        .matcher(script)
        .results()
        .flatMap(found -> Stream.of(found.group(1).strip().split(" ")))
        .map(tool -> tool.replaceFirst(":.*", ""))
        .filter(tool -> !USUAL_TOOLS.contains(tool))
        .toList();
  }

  /** The steps of a check, without the build that begins each. */
  private static List<String> steps(String scope, String shard) throws Exception {
    return Programs.output(
            Await.LIMIT, "env", "CHECK_SHARD=" + shard, "scripts/check/steps.sh", scope)
        .replace("scripts/check/maven.sh build && ", "")
        .lines()
        .toList();
  }

  private static List<Row> rows() throws IOException {
    return Files.readAllLines(Path.of("docs/internals/long-runs.md")).stream()
        .dropWhile(line -> !line.equals("## The runs"))
        .filter(line -> line.startsWith("| `"))
        .map(line -> line.replace("`", "").split(" *\\| *", -1))
        .map(cells -> new Row(cells[1], cells[2], cells[3], cells[4], cells[5], cells[6]))
        .toList();
  }
}
