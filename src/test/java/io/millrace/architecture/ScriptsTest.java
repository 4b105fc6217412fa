package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Released;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A script that goes on after an error says that all is well when it is not. */
class ScriptsTest {

  @Test
  void shouldStopAtTheFirstErrorAndBeExecutable() throws IOException {
    List<Path> scripts = bashScripts();
    assertThat(scripts).contains(Path.of("scripts/check.sh"), Path.of(".ci/run"));
    for (Path script : scripts) {
      assertThat(Files.readAllLines(script)).as("%s", script).contains("set -euo pipefail");
      assertThat(script).isExecutable();
    }
  }

  @Test
  void shouldRunTheReadmesTestCommandInBothChecks() throws IOException {
    assertThat(Path.of("README.md")).content().containsPattern("\n\\./mvnw test +#");
    for (String script : List.of(".ci/run", "scripts/check.sh")) {
      assertThat(Path.of(script))
          .content()
          .endsWith("begin_check \"$@\"\nstart_tests ./mvnw test\ncheck_the_rest\n");
    }
  }

  /** Scripts that neither the README, the manual nor a package names are internals. */
  @Test
  void shouldKeepEveryDocumentedScriptOfAReleaseAtItsPath() throws IOException {
    // given
    String manual = manualAndPackages();

    // when
    List<String> documented =
        Released.lines("scripts.txt").stream()
            .filter(line -> manual.contains(line.substring(line.indexOf('/') + 1)))
            .toList();

    // then
    assertThat(documented)
        .contains("run scripts/millrace", "run scripts/quickstart.sh", "run scripts/check.sh")
        .allMatch(ScriptsTest::isInPlace);
  }

  private static String manualAndPackages() throws IOException {
    StringBuilder text = new StringBuilder();
    for (String root : List.of("README.md", "docs", "packaging", "pom.xml")) {
      try (Stream<Path> files = Files.walk(Path.of(root))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          text.append(Files.readString(file, StandardCharsets.ISO_8859_1));
        }
      }
    }
    return text.toString();
  }

  /** A link in place of a moved script must not become that script's idea of where it is. */
  @Test
  void shouldResolveTheLinkByWhichAScriptIsCalled() throws IOException {
    for (Path link : bashScripts().stream().filter(Files::isSymbolicLink).toList()) {
      assertThat(Files.readString(link))
          .as("%s", link)
          .doesNotContain("dirname \"${BASH_SOURCE[0]}\"", "dirname \"$0\"");
    }
  }

  /** A line of the list is a path, after "run " for a command or "source " for functions. */
  private static boolean isInPlace(String line) {
    Path script = Path.of(line.substring(line.indexOf(' ') + 1));
    return Files.isRegularFile(script)
        && (line.startsWith("source ") || Files.isExecutable(script));
  }

  private static List<Path> bashScripts() throws IOException {
    try (Stream<Path> found =
        Stream.concat(Files.walk(Path.of("scripts")), Files.walk(Path.of(".ci")))) {
      return found.filter(Files::isRegularFile).filter(ScriptsTest::isBash).sorted().toList();
    }
  }

  private static boolean isBash(Path file) {
    try (Stream<String> lines = Files.lines(file)) {
      return lines.findFirst().filter(line -> line.matches("#!.*bash.*")).isPresent();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
