package io.millrace.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.testing.SettingPairs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of settings, in folders without certificates. */
final class FolderChangesTest {
  private static final String APPLY = "security.admin.password.apply";

  @TempDir private Path out;
  private Path first;

  @BeforeEach
  void writeSettings() throws IOException {
    SetupPlan plan =
        SetupPlan.EMPTY.with(
            new SetupRequest(
                List.of("a", "b"),
                SettingPairs.of("data.dir", "/data", "tcp.port", "7000"),
                Optional.empty(),
                false));
    Files.writeString(out.resolve("setup.json"), plan.toJson());
    for (PlannedNode node : plan.nodes()) {
      Path folder = Files.createDirectory(out.resolve(node.folder()));
      Files.writeString(folder.resolve(NodeSettings.FILE), NodeSettings.yaml(plan, node));
    }
    first = out.resolve("node-1/server.yaml");
  }

  @Test
  void shouldTakeTheFirstRunsSettingsAgainBesideANewOne() throws IOException {
    // given
    Files.writeString(first, Files.readString(first).replace("\"/data\"", "/mine"));
    Path config = Files.writeString(out.resolve("all.yaml"), "tcp.port: 7000\nnum.partitions: 6");

    // when
    CommandResult result = setup("--set=data.dir=/data", "--config=" + config);

    // then
    assertThat(result.err()).isEmpty();
    assertThat(first).content().contains("num.partitions: 6", "data.dir: /mine");
    setup("--set=data.dir=/other").assertFailed(1, "each node has its own data.dir");
    setup("--unset=data.dir").assertFailed(1, "each node has its own data.dir");
  }

  @Test
  void shouldLetAnOlderFolderKeepAChangedPassword() throws IOException {
    // given
    Files.writeString(first, Files.readString(first).replace(APPLY + ": \"changed\"\n", ""));

    // when
    CommandResult result = setup("--set=" + APPLY + "=changed");

    // then
    assertThat(result.err()).isEmpty();
    assertThat(result.out()).contains("node 1 on a").doesNotContain("node 2 on b");
    assertThat(first).content().contains(APPLY + ": \"changed\"");
    assertThat(setup("--set=" + APPLY + "=always").err()).contains("the setup decides");
  }

  @Test
  void shouldNameAFileThatASettingNeedsAndAFolderLacks() throws IOException {
    // given
    Files.writeString(out.resolve("node-1/aws"), "");

    // when
    CommandResult result = setup("--set=remote.storage.s3.credentials.file=${config.dir}/aws");

    // then
    assertThat(result.out())
        .containsOnlyOnce("missing: ")
        .contains(out.resolve("node-2/aws") + ", which remote.storage.s3.credentials.file names");
  }

  @Test
  void shouldWarnOnlyOfADefaultThatRetainsLess() {
    // given
    String name = "topic.defaults.retention.ms";
    assertThat(setup("--set=" + name + "=30d").out()).doesNotContain("warning");

    // when
    CommandResult result = setup("--unset=" + name);

    // then
    assertThat(result.out())
        .containsOnlyOnce("deletes records")
        .contains("millrace config unset " + name + " --dry-run");
  }

  private CommandResult setup(String... arguments) {
    return TerminalRun.result(
        Stream.concat(Stream.of("cluster", "setup", "--out", out.toString()), Stream.of(arguments))
            .toArray(String[]::new));
  }
}
