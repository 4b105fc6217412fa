package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.TestNodes;
import io.millrace.testing.Tools;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pages that reconnect with the ticket that they have, and the disconnects that end it. */
class TicketReuseIT {
  private static final int LIMIT_SECONDS = 120;

  @TempDir private Path folder;

  @Test
  void shouldResumeWithoutTheBackendUnlessDisconnected() throws Exception {
    run("cluster", 3, Map.of("security.mode", "enforce"));
  }

  private void run(String name, int size, Map<String, String> settings) throws Exception {
    Tools.requireNode();
    try (TestNodes nodes = TestNodes.start(folder, size, settings)) {
      // given
      List<String> command = new ArrayList<>(List.of("node"));
      command.addAll(List.of("src/test/resources/javascript/reuse.mjs", name, password(nodes)));
      nodes.ids().forEach(node -> command.add("http://" + nodes.address(node, Listener.HTTP)));
      Path errors = folder.resolve("errors");

      // when
      Process pages = new ProcessBuilder(command).redirectError(errors.toFile()).start();
      CompletableFuture.delayedExecutor(LIMIT_SECONDS, TimeUnit.SECONDS)
          .execute(pages::destroyForcibly);
      try {
        obey(pages, nodes);

        // then
        assertThat(pages.waitFor()).as(Files.readString(errors)).isZero();
      } finally {
        pages.destroyForcibly();
      }
    }
  }

  private static void obey(Process pages, TestNodes nodes) throws Exception {
    BufferedReader orders = pages.inputReader();
    BufferedWriter answers = pages.outputWriter();
    for (String line = orders.readLine(); line != null; line = orders.readLine()) {
      List<Integer> node = List.of(Integer.parseInt(line.substring(line.indexOf(' ') + 1)));
      if (line.startsWith("stop ")) {
        nodes.stop(node);
      } else {
        nodes.start(node);
      }
      answers.write("done\n");
      answers.flush();
    }
  }

  private static String password(TestNodes nodes) {
    return Await.until(
        () -> {
          List<Path> logins =
              nodes.ids().stream()
                  .map(node -> nodes.data(node).resolve("admin.properties"))
                  .filter(Files::exists)
                  .toList();
          Await.require(!logins.isEmpty(), "there is no administrator");
          return Files.readString(logins.get(0))
              .replaceFirst("(?s).*password=\"([^\"]*)\".*", "$1");
        });
  }
}
