package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The class archive that the launcher keeps in the user's cache. */
class CommandArchiveIT {
  /** A java that prints its arguments. It writes an archive once it has read the pipe GATE. */
  private static final String JAVA =
      """
      #!/bin/sh
      echo "$@"
      for word; do
        case $word in -XX:ArchiveClassesAtExit=*) cat "${GATE:-/dev/null}" >"${word#*=}" ;; esac
      done
      """;

  private static final String ARCHIVE = "-XX:SharedArchiveFile=";

  private final Map<String, String> variables = new HashMap<>();
  private Path jar;
  private Path classes;

  @BeforeEach
  void install(@TempDir Path folder) throws IOException {
    Path home = Files.createDirectory(folder.resolve("my home"));
    Path java = Files.createDirectory(home.resolve("bin")).resolve("java");
    assertThat(Files.writeString(java, JAVA).toFile().setExecutable(true)).isTrue();
    jar = home.resolve("millrace.jar");
    Files.createFile(jar);
    classes = home.resolve(".cache/millrace/classes");
    variables.putAll(
        Map.of(
            "HOME", home.toString(), "JAVA_HOME", home.toString(), "MILLRACE_JAR", jar.toString()));
  }

  @Test
  void shouldLoadTheClassesOfLaterCommandsFromTheCache() throws Exception {
    // given: the real java and jar
    Files.delete(jar);
    Files.createSymbolicLink(jar, BrokerProcess.JAR.toAbsolutePath());
    variables.put("JAVA_HOME", System.getProperty("java.home"));
    String first = run("version");
    awaitArchives(1);

    // when
    String second = run("version");
    variables.put("MILLRACE_JAVA_OPTS", "-Xlog:class+load");
    String loaded = run("version");

    // then
    assertThat(second).isEqualTo(first);
    assertThat(loaded).contains("io.millrace.Main source: shared objects file");
  }

  @Test
  void shouldMakeAnotherArchiveForAnotherJar() throws Exception {
    // given
    run("whoami");
    Path old = awaitArchives(1).get(0);
    assertThat(run("whoami")).contains(ARCHIVE + old);

    // when: a package keeps the time of its build
    Files.setLastModifiedTime(jar, FileTime.from(Instant.EPOCH));

    // then
    assertThat(run("whoami")).doesNotContain(ARCHIVE);
    awaitArchives(2);
    assertThat(run("whoami")).contains(ARCHIVE).doesNotContain(old.toString());
  }

  @Test
  void shouldNeitherHoldTheCallersPipesNorGetItsSignals() throws Exception {
    // given
    Path gate = jar.resolveSibling("gate");
    assertThat(new ProcessBuilder("mkfifo", gate.toString()).start().waitFor()).isZero();
    variables.put("GATE", gate.toString());
    String caller = "output=$(scripts/millrace whoami 2>&1 3>&1); kill -HUP 0";

    // when: the caller has a process group of its own
    Process shell = start("-c", "set -m; bash -c '" + caller + "' & wait");
    boolean hasEnded = shell.waitFor(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
    Process opener = start("-c", "echo classes >\"$GATE\"");

    // then
    try {
      assertThat(hasEnded).as("the caller has ended before the archive is written").isTrue();
      awaitArchives(1);
    } finally {
      opener.destroyForcibly();
    }
  }

  @Test
  void shouldTryAgainAnHourAfterAFailure() throws Exception {
    // given
    run("whoami");
    Path archive = awaitArchives(1).get(0);
    Files.delete(archive);
    Files.setLastModifiedTime(
        archive.getParent(), FileTime.from(Instant.now().minusSeconds(3_700)));

    // when
    run("whoami");

    // then
    assertThat(awaitArchives(1)).containsExactly(archive);
  }

  @Test
  void shouldKeepOnlyTheFourNewestArchives() throws Exception {
    // given
    for (int day = 1; day <= 5; day++) {
      Path folder = Files.createDirectories(classes.resolve("0" + day));
      Files.setLastModifiedTime(folder, FileTime.from(Instant.ofEpochSecond(day * 86_400L)));
    }

    // when
    run("whoami");
    Path made = awaitArchives(1).get(0).getParent();

    // then
    try (Stream<Path> folders = Files.list(classes)) {
      assertThat(folders)
          .containsExactlyInAnyOrder(
              made, classes.resolve("03"), classes.resolve("04"), classes.resolve("05"));
    }
  }

  @Test
  void shouldRunSilentlyWhereNoCacheCanBeMade() throws Exception {
    // given
    Files.createFile(jar.resolveSibling(".cache"));

    // when
    String printed = run("whoami");

    // then
    assertThat(printed).endsWith("whoami\n").hasLineCount(1).doesNotContain(ARCHIVE);
  }

  @ParameterizedTest
  @CsvSource({"serve, ''", "whoami, -Xshare:auto", "whoami, -XX:DumpLoadedClassList=list"})
  void shouldMakeNoCacheForABrokerOrAgainstTheOptions(String command, String options)
      throws Exception {
    // given
    variables.put("MILLRACE_JAVA_OPTS", options);

    // when
    run(command);

    // then
    assertThat(classes).doesNotExist();
  }

  @Test
  void shouldPreferTheArchiveBesideTheJar() throws Exception {
    // given
    Files.setLastModifiedTime(jar, FileTime.from(Instant.EPOCH));
    Path beside = Files.createFile(jar.resolveSibling("millrace.jsa"));

    // when
    String printed = run("whoami");

    // then
    assertThat(printed).contains(ARCHIVE + beside);
    assertThat(classes).doesNotExist();
  }

  /** Returns both outputs of the launcher, which must succeed. */
  private String run(String command) throws Exception {
    Process launcher = start("scripts/millrace", command);
    String printed = new String(launcher.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(launcher.waitFor()).as(printed).isZero();
    return printed;
  }

  private Process start(String first, String second) throws IOException {
    ProcessBuilder builder = new ProcessBuilder("bash", first, second);
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().putAll(variables);
    return builder.redirectErrorStream(true).start();
  }

  private List<Path> awaitArchives(int count) {
    return Await.until(
        () -> {
          try (Stream<Path> folders = Files.list(classes)) {
            List<Path> archives =
                folders.map(each -> each.resolve("commands.jsa")).filter(Files::exists).toList();
            Await.require(archives.size() == count, "the archives are " + archives);
            return archives;
          }
        });
  }
}
