package io.millrace.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.millrace.testing.LongRun;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The wrapper in a clone whose Maven comes from a local server that throttles. */
class MavenWrapperTest {
  private final AtomicInteger refusals = new AtomicInteger();
  private HttpServer archive;

  @TempDir private Path clone;

  @BeforeEach
  void serveMaven() throws Exception {
    ByteArrayOutputStream zip = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(zip)) {
      out.putNextEntry(new ZipEntry("maven/bin/mvn"));
      out.write("echo \"downloaded $1\"".getBytes(StandardCharsets.UTF_8));
    }
    archive = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    archive.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(refusals.getAndDecrement() > 0 ? 429 : 200, zip.size());
            zip.writeTo(exchange.getResponseBody());
          }
        });
    archive.start();
    for (String file :
        List.of("mvnw", ".mvn/wrapper/InstallMaven.java", "scripts/lib/wrapper/mvn")) {
      write(file, Files.readString(Path.of(file)));
    }
    write(
        ".mvn/wrapper/maven-wrapper.properties",
        "distributionUrl=http://127.0.0.1:%s/maven.zip\ndistributionSha256Sum=%s\n"
            .formatted(
                archive.getAddress().getPort(),
                HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(zip.toByteArray()))));
    write("installed/mvn", "#!/bin/sh\necho \"installed $1\"");
  }

  @AfterEach
  void stop() {
    archive.stop(0);
  }

  @Test
  @LongRun
  void shouldRetryTheDownload() throws Exception {
    refusals.set(1);
    assertThat(run("installed", 0)).endsWith("downloaded a b\n");
  }

  @Test
  @LongRun
  void shouldUseAnInstalledMavenAfterThreeAttempts() throws Exception {
    refusals.set(3);
    assertThat(run("installed", 0)).endsWith("installed a b\n").doesNotContain("or install Maven");
    assertThat(refusals).hasValue(0);
  }

  @Test
  @LongRun
  void shouldNotTakeItselfForAnInstalledMaven() throws Exception {
    refusals.set(3);
    assertThat(run("scripts/lib/wrapper", 1)).contains("429", "or install Maven");
  }

  private void write(String name, String text) throws IOException {
    Path file = clone.resolve(name);
    Files.createDirectories(file.getParent());
    assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
  }

  private String run(String firstInPath, int exitCode) throws Exception {
    Path output = clone.resolve("output");
    ProcessBuilder command = new ProcessBuilder("bash", clone.resolve("mvnw").toString(), "a b");
    command.environment().clear();
    command
        .environment()
        .putAll(
            Map.of(
                "HOME",
                clone.toString(),
                "JAVA_HOME",
                System.getProperty("java.home"),
                "PATH",
                clone.resolve(firstInPath) + ":" + System.getenv("PATH")));
    Process process = command.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(exitCode);
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }
}
