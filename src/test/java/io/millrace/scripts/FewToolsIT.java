package io.millrace.scripts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Tools;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scripts with a path that has only a few tools. */
class FewToolsIT {
  private static final String SHORT_PATH =
      """
      for tool in bash basename cat dirname id mkdir mktemp nohup ps rm sleep; do
        if found=$(command -v $tool); then ln -s "$found" "$1"; fi
      done
      PATH=$1
      """;

  @TempDir private Path folder;

  private String run(String lines) throws IOException {
    Process bash =
        new ProcessBuilder("bash", "-euc", SHORT_PATH + lines, "test", folder.toString())
            .redirectErrorStream(true)
            .start();
    return new String(bash.getInputStream().readAllBytes(), UTF_8);
  }

  @Test
  void shouldNameWhatCannotRun() throws IOException {
    assertThat(run("REQUIRE_TOOLS=no scripts/compat/run.sh group; echo passed"))
        .contains("not run: the checks of mixed-group (needs npm)", "passed");
  }

  @Test
  void shouldFailWhereToolsAreRequired() throws IOException {
    assertThat(run("REQUIRE_TOOLS=yes scripts/compat/run.sh group || echo failed"))
        .contains("npm is needed", "failed");
  }

  @Test
  void shouldFindANodeWhoseFolderIsSpeltAnotherWay() throws IOException {
    // when
    String printed =
        run(
            """
            source scripts/lib/nodes.sh
            command_of() { echo 'java serve --data other/spelling --set node.id=1 '; }
            NODES_DIR=$1
            node_data() { echo "$NODES_DIR/data-$1"; }
            mkdir "$1/data-1" "$1/data-2"
            echo 41 >"$1/1.pid"; echo 41 >"$1/data-1/.lock"
            echo 42 >"$1/2.pid"; echo 43 >"$1/data-2/.lock"
            echo "[$(node_pid 1)] [$(node_pid 2)]"
            """);

    // then
    assertThat(printed).isEqualTo("[41] []\n");
  }

  @Test
  void shouldFindAndStopANodeWithoutProcAndSetsid() throws IOException {
    Tools.require("ps");
    // when
    String printed =
        run(
            """
            source scripts/lib/nodes.sh
            has_proc() { false; }
            NODES_DIR=$1 NODES_ALONE=yes
            node_host() { :; }; node_port() { :; }; node_settings() { :; }
            node_data() { echo "$NODES_DIR/data [$1]"; }
            node_command() { printf '%s\\n' bash -c 'while ((SECONDS < 30)); do sleep 0.1; done'; }
            start_node 1 1
            until [[ -n $(node_pid 1) ]] || ((SECONDS > 20)); do sleep 0.05; done
            echo "started: $(node_pid 1)"
            stop_node 1
            echo "stopped: $(node_pid 1)"
            """);

    // then
    assertThat(printed).matches("started: \\d+\nstopped: \n");
  }
}
