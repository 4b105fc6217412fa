package io.millrace.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The runner of the release check, whose table decides whether a commit is released. */
class RunStepsTest {
  private static final Path SCRIPTS = Path.of("scripts/check").toAbsolutePath();
  private static final String COMMIT =
      "git -c user.name=a -c user.email=a@example.org -c commit.gpgsign=false"
          + " -c maintenance.auto=false commit -qm a --allow-empty && git rev-parse --short=8 HEAD";
  private static final String CLEAN_UP = "trap 'touch cleaned' EXIT; ";

  @TempDir private Path clone;
  @TempDir private Path results;

  @Test
  void shouldContinueAfterAFailureAndResumeAtAnotherCommit() throws Exception {
    // given
    Tools.require("git");
    String steps = "a 60 test -f fix\nb 60 echo ran >>.git/runs";
    String first = bash("git init -q -b main && " + COMMIT).lines().get(0);
    Run failed = run(steps, "");
    String second = bash("touch fix && git add fix && " + COMMIT).lines().get(0);

    // when
    Run resumed = run(steps, "--resume");

    // then
    assertThat(failed.exitCode()).isOne();
    assertThat(failed.lines()).contains("a failed " + first + " exit code 1", "b passed " + first);
    assertThat(resumed.exitCode()).isZero();
    assertThat(resumed.lines())
        .contains("a passed " + second, "b passed " + first)
        .anyMatch(line -> line.startsWith("1 passed at another commit than " + second));
    assertThat(clone.resolve(".git/runs")).hasContent("ran");
    assertThat(run("a 60 touch uncommitted", "").lines()).contains("a passed " + second + "+");
  }

  @Test
  void shouldContinueOnTheSameCommitOnly() throws Exception {
    // given
    Tools.require("git");
    String steps = "a 60 printf a >>.git/runs\nb 60 printf b >>.git/runs; test -f .git/fix";
    bash("git init -q -b main && " + COMMIT);
    run(steps, "");
    bash("touch .git/fix");

    // when
    Run continued = run(steps, "");
    bash("printf ,restart: >>.git/runs");
    run(steps, "--restart");
    bash("printf ,commit: >>.git/runs && " + COMMIT);
    run(steps, "");
    bash("printf ,changed: >>.git/runs && touch uncommitted");
    run(steps, "");
    run(steps, "");

    // then
    assertThat(continued.exitCode()).isZero();
    assertThat(clone.resolve(".git/runs")).hasContent("abb,restart:ab,commit:ab,changed:abab");
  }

  @Test
  void shouldPassASlowStepUnlessSpeedsAreBinding() throws Exception {
    // given
    String steps = "a 60 '" + SCRIPTS.resolveSibling("lib/speed.sh") + "' gap 12 at-most 10 s";

    // when
    Run slow = run(steps, "");
    Run binding = bash("export REQUIRE_SPEED=yes; " + runner(steps, "--resume"));

    // then
    assertThat(slow.exitCode()).isZero();
    assertThat(slow.lines())
        .containsSubsequence(
            "a slow unknown",
            "Missed speeds:",
            " a: gap: 12 s, expected at most 10 s (off by a factor of 1.20)");
    assertThat(binding.exitCode()).isOne();
  }

  @Test
  void shouldRepeatAPassedStepThatIsNamedOrChangedOrInANewRun() throws Exception {
    // given
    String steps = "a 60 printf a >>runs\nb 60 printf b >>runs";
    run(steps, "");

    // when
    run(steps, "");
    run(steps, "b");
    run(steps.replace("printf a", "printf A"), "--resume");
    Run mistyped = run(steps, "c");

    // then
    assertThat(clone.resolve("runs")).hasContent("ababbA");
    assertThat(mistyped.exitCode()).isEqualTo(2);
  }

  @Test
  void shouldNotPassAStepUntilItHasItsTool() throws Exception {
    // given
    String steps = "a 60 test -f tool || echo 'not run: pods (needs podman)'";

    // when
    Run without = run(steps, "");
    Files.createFile(clone.resolve("tool"));

    // then
    assertThat(without.exitCode()).isEqualTo(3);
    assertThat(without.lines()).contains("a not run unknown pods (needs podman)");
    assertThat(run(steps, "--resume").exitCode()).isZero();
  }

  @Test
  void shouldEndAStepAtItsLimit() throws Exception {
    // when
    Run run = run("a 0 tail -f /dev/null\nb 60 true", "");

    // then
    assertThat(run.exitCode()).isOne();
    assertThat(run.lines()).contains("a failed unknown over its limit of", "b passed unknown");
  }

  @Test
  void shouldEndStepsWhoseLimitPassesBeforeTheyHaveStarted() throws Exception {
    // given
    String late =
        IntStream.range(0, 5)
            .mapToObj(i -> "a" + i + " -60 tail -f /dev/null\n")
            .collect(Collectors.joining());

    // when
    Run run = run(late + "b 60 true", "");

    // then
    assertThat(run.lines())
        .contains("b passed unknown")
        .anyMatch(line -> line.startsWith("1 passed, 5 failed"));
  }

  @Test
  void shouldLetAnInterruptedStepCleanUpAndStartNoOther() throws Exception {
    // when
    Run run = run("a 60 " + CLEAN_UP + "kill $PPID; while :; do :; done\nb 60 true", "");

    // then
    assertThat(run.exitCode()).isEqualTo(130);
    assertThat(run.lines()).contains("a not run unknown interrupted", "b not run -");
    assertThat(clone.resolve("cleaned")).exists();
  }

  @ParameterizedTest
  @ValueSource(strings = {"short", "release", "full"})
  void shouldListOnlyScriptsThatExist(String scope) throws Exception {
    // when
    Run run = bash("\"$1/steps.sh\" " + scope);

    // then
    assertThat(run.exitCode()).isZero();
    assertThat(
            Pattern.compile("scripts/\\S+").matcher(run.output()).results().map(MatchResult::group))
        .contains("scripts/check/maven.sh", "scripts/full.d/99-rehearsal.sh")
        .allMatch(script -> Files.isExecutable(Path.of(script)));
    assertThat(run.output().contains(" scripts/check.sh\n")).isEqualTo(!scope.equals("short"));
  }

  private Run run(String steps, String arguments) throws IOException, InterruptedException {
    return bash(runner(steps, arguments));
  }

  private static String runner(String steps, String arguments) {
    return "\"$1/run-steps.sh\" \"$2\" " + arguments + " <<'END'\n" + steps + "\nEND";
  }

  private Run bash(String script) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-c", script, "bash", SCRIPTS.toString(), results.toString());
    // In a hook of git, these would name the contributor's repository.
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    // The check that runs this test may have these.
    builder.environment().keySet().removeAll(List.of("REQUIRE_SPEED", "CHECK_SHARD"));
    Process process = builder.directory(clone.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Run(process.waitFor(), output);
  }

  private record Run(int exitCode, String output) {
    /** The output without times and padding. */
    List<String> lines() {
      return output.replaceAll(" +\\d+:\\d\\d", "").replaceAll(" +", " ").lines().toList();
    }
  }
}
