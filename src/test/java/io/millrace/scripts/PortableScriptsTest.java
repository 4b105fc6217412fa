package io.millrace.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The README's scripts, and those that they run, avoid what bash 3.2 and macOS are known to lack.
 */
class PortableScriptsTest {
  private static final Pattern LACKING =
      Pattern.compile(
          String.join(
              "|",
              "\\b(declare|local) -\\w*[Agnlu]",
              "\\b(mapfile|readarray|coproc|globstar|BASHPID|EPOCH(SECONDS|REALTIME)|wait -n)\\b",
              "\\$\\{\\w+(,|\\^|@[A-Z]|\\[-\\d)",
              "&>>|\\|&|;&|\\[\\[ -v |source <\\(",
              "/proc/|\\b(setsid|flock|nproc|tac|sha256sum|md5sum) ",
              "\\bdate .*%\\d*N|\\b(date -d|stat -c|sed -i|grep -\\w*P|base64 -w|head -n -)",
              // BSD's sed needs a semicolon before a closing brace.
              "\\bsed .*;[dpq]}"));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mvnw",
        "packaging/stage-manual.sh",
        "scripts/check.sh",
        "scripts/check/client-artifacts.sh",
        "scripts/check/compile-programs.sh",
        "scripts/check/java-sources.sh",
        "scripts/class-archive.sh",
        "scripts/cluster-local.sh",
        "scripts/compat/kafka-clients/run.sh",
        "scripts/compat/kafkajs/run.sh",
        "scripts/compat/kcat/run.sh",
        "scripts/compat/lib.sh",
        "scripts/compat/mixed-group/run.sh",
        "scripts/compat/run.sh",
        "scripts/hunt.sh",
        "scripts/image.sh",
        "scripts/lib/changes.sh",
        "scripts/lib/check.sh",
        "scripts/lib/count-tests.sh",
        "scripts/lib/maven.sh",
        "scripts/lib/nodes.sh",
        "scripts/lib/prerequisites.sh",
        "scripts/lib/test-jvms.sh",
        "scripts/lint.sh",
        "scripts/millrace",
        "scripts/quickstart.sh"
      })
  void shouldUseNothingThatMacOsLacks(Path script) throws IOException {
    assertThat(Files.readAllLines(script))
        .filteredOn(line -> !line.strip().startsWith("#") && LACKING.matcher(line).find())
        .isEmpty();
  }
}
