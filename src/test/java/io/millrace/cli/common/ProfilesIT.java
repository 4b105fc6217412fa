package io.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandBroker;
import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.testing.FreePorts;
import io.millrace.testing.SettingPairs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Profiles for a broker that asks for a password. */
class ProfilesIT {
  @TempDir private Path folder;

  private CommandResult run(String line, String... variables) {
    return TerminalRun.result(
        SettingPairs.over(Map.of("XDG_CONFIG_HOME", folder.toString()), variables),
        line.split(" "));
  }

  @Test
  void shouldNameAMissingHomeDirectory() throws IOException {
    Path unwritable = Files.createFile(folder.resolve("file"));
    for (String home : new String[] {"?", "", unwritable.toString()}) {
      run("profile create p -b localhost:7070", "XDG_CONFIG_HOME", "", "HOME", home)
          .assertFailed(1, "has no home directory");
    }
    run("profile create p -b localhost:7070", "HOME", "?").succeeded();
  }

  @Test
  void shouldUseAProfileOnlyForItsOwnCluster() throws IOException {
    try (CommandBroker broker =
        new CommandBroker(folder.resolve("data"), "security.mode", "enforce")) {
      // given
      run("profile create prod -b "
              + broker.address()
              + " --login "
              + folder.resolve("data/admin.properties"))
          .succeeded();
      run(
              "topic create a --profile prod",
              "MILLRACE_BOOTSTRAP_SERVER",
              "127.0.0.1:" + FreePorts.next())
          .succeeded();
      run("topic describe a", "MILLRACE_PROFILE", "prod").succeeded();

      // when
      run("profile use prod").succeeded();

      // then
      run("schema list").succeeded();
      assertThat(run("topic delete a -b " + broker.address()).exitCode())
          .as("without its password")
          .isOne();
      CommandResult deletion = run("topic delete a");
      assertThat(deletion.out()).contains("deleted: a");
      assertThat(deletion.err().lines())
          .containsExactly("millrace: using profile prod (" + broker.address() + ")");
      assertThat(run("profile list").out()).contains("prod", "yes").doesNotContain("password");
      assertThat(Files.getPosixFilePermissions(folder.resolve("millrace/profiles/prod.properties")))
          .allMatch(each -> each.name().startsWith("OWNER"));
      run("profile use ../prod").assertFailed(1, "cannot name a profile");
      run("profile delete prod").succeeded();
      run("topic list --profile prod").assertFailed(1, "there is no profile 'prod'");
    }
  }
}
