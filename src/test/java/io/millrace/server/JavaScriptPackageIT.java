package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.LongRun;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonObject;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JavaScript client as users get it: as a package of npm, and as a file from a broker. */
class JavaScriptPackageIT {
  private static final Path CLONE = Path.of("").toAbsolutePath();
  private static final Path SOURCES = CLONE.resolve("src/main/resources/io/millrace/javascript");
  private static final Path SCRIPTS = CLONE.resolve("src/test/resources/javascript");

  @TempDir private Path folder;

  @Test
  @LongRun
  void shouldInstallFromItsPack() throws Exception {
    Tools.requireNode();
    Tools.require("npm");
    // given
    String version =
        new JsonObject(Files.readString(SOURCES.resolve("package.json"))).getString("version");
    Files.writeString(folder.resolve("package.json"), "{}");
    Files.copy(SCRIPTS.resolve("calls.mjs"), folder.resolve("calls.mjs"));

    // when
    run("npm", "pack", "--offline", "--cache=cache", CLONE.toString());
    run(
        "npm",
        "install",
        "--offline",
        "--cache=cache",
        "--no-audit",
        "./millrace-" + version + ".tgz");

    // then
    run("node", "calls.mjs", "millrace");
    Path installed = folder.resolve("node_modules/millrace");
    JsonObject manifest = new JsonObject(Files.readString(installed.resolve("package.json")));
    assertThat(installed.resolve(manifest.getString("types"))).isRegularFile();
  }

  @Test
  void shouldUseSchemasFromACopyOfTheServedFile() throws Exception {
    Tools.requireNode();
    try (GuardedBroker broker =
        new GuardedBroker(
            folder.resolve("data"),
            "security.mode",
            "open",
            "offsets.topic.num.partitions",
            "1",
            "share.coordinator.state.topic.num.partitions",
            "1",
            "transaction.state.log.num.partitions",
            "1")) {
      // given
      Path copy = folder.resolve("copy.mjs");
      try (InputStream served = broker.uri("/millrace.js").toURL().openStream()) {
        Files.copy(served, copy);
      }

      // when // then
      run(
          "node",
          SCRIPTS.resolve("schemas.mjs").toString(),
          copy.toUri().toString(),
          broker.uri("").toString());
    }
  }

  @Test
  void shouldLimitAndOrderCalls() throws Exception {
    Tools.requireNode();
    run(
        "node",
        SCRIPTS.resolve("calls.mjs").toString(),
        SOURCES.resolve("millrace.js").toUri().toString());
  }

  @Test
  void shouldStopReadersAndReportWhereToContinue() throws Exception {
    Tools.requireNode();
    run("node", SCRIPTS.resolve("readers.mjs").toString());
  }

  @Test
  void shouldAvoidSharedSessionsAndSayWhyItCannotConnect() throws Exception {
    Tools.requireNode();
    run("node", SCRIPTS.resolve("proxies.mjs").toString());
  }

  @Test
  void shouldKeepTheRowsOfTables() throws Exception {
    Tools.requireNode();
    run("node", SCRIPTS.resolve("tables.mjs").toString());
  }

  @Test
  void shouldWriteWhileAPageIsLeftOrAnotherTopicIsStalled() throws Exception {
    Tools.requireNode();
    run("node", SCRIPTS.resolve("writers.mjs").toString());
  }

  @Test
  void shouldRenewTicketsAndRetrySends() throws Exception {
    Tools.requireNode();
    run("node", SCRIPTS.resolve("pages.mjs").toString());
  }

  @Test
  void shouldSpreadOverItsAddressesAndMove() throws Exception {
    Tools.requireNode();
    run("node", SCRIPTS.resolve("moves.mjs").toString());
  }

  @Test
  void shouldFindANodeThatWorks() throws Exception {
    Tools.requireNode();
    run("node", SCRIPTS.resolve("failover.mjs").toString());
  }

  private void run(String... command) throws Exception {
    Path output = folder.resolve("output");
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder.environment().put("npm_config_update_notifier", "false");
    Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      boolean succeeded = process.waitFor(60, TimeUnit.SECONDS) && process.exitValue() == 0;
      assertThat(succeeded)
          .as("%s: %s", String.join(" ", command), Files.readString(output))
          .isTrue();
    } finally {
      process.destroyForcibly();
    }
  }
}
