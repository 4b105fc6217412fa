package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.access.AuditTrail.AuditEvent;
import io.millrace.endpoint.access.AuditTrail.Kind;
import io.millrace.metrics.MicrometerMetrics;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.TestLoop;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
  @TempDir private Path data;

  private final MicrometerMetrics metrics = new MicrometerMetrics(1, 10);

  @AfterEach
  void close() {
    metrics.close();
  }

  private AuditLog start(Map<String, String> settings) {
    return AuditLog.start(data, 7, BrokerSettings.of(settings), metrics, TimeSource.SYSTEM);
  }

  private static AuditEvent event(int number) {
    return new AuditEvent(
        Kind.ACCESS,
        "User:ann",
        List.of(),
        "10.0.0.1",
        "Fetch",
        "READ",
        "topic:" + number,
        true,
        "");
  }

  private List<JsonObject> lines(String file) throws IOException {
    List<JsonObject> lines = new ArrayList<>();
    for (String line : Files.readAllLines(data.resolve("audit").resolve(file))) {
      lines.add(new JsonObject(line));
    }
    return lines;
  }

  @Test
  void shouldKeepTheNewestFiles() throws Exception {
    // given
    try (AuditLog log = start(Map.of("audit.file.bytes", "1024", "audit.files.max", "2"))) {
      // when
      for (int i = 0; i < 50; i++) {
        log.add(event(i));
      }
    }

    // then
    List<JsonObject> newest = lines("audit.log");
    assertThat(newest.get(newest.size() - 1).getString("resource")).isEqualTo("topic:49");
    assertThat(newest.get(0).fieldNames())
        .containsExactly(
            "time",
            "node",
            "event",
            "principal",
            "address",
            "request",
            "operation",
            "resource",
            "result");
    assertThat(lines("audit.log.1")).hasSizeBetween(4, 10);
    assertThat(data.resolve("audit").toFile().list()).hasSize(2);
    assertThat(Files.getPosixFilePermissions(data.resolve("audit")))
        .as("only the owner: names may be passwords")
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void shouldCountWhatTheDiskDoesNotTake() throws Exception {
    // given
    Path blocked = Files.createFile(data.resolve("audit"));
    try (AuditLog log = start(Map.of())) {
      log.add(event(1));
      TestLoop.until(() -> metrics.scrape().contains("audit_events_lost_total 1"));

      // when
      Files.delete(blocked);
      log.add(event(2));
    }

    // then
    assertThat(lines("audit.log"))
        .extracting(line -> line.getString("event") + line.getValue("events", ""))
        .containsExactly("lost1", "access");
  }

  @Test
  void shouldWriteToStandardOutputInPlaceOfFiles() {
    // given
    PrintStream before = System.out;
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));

    // when
    try (AuditLog log = start(Map.of("audit.stdout", "true"))) {
      log.add(event(1));
    } finally {
      System.setOut(before);
    }

    // then
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("\"resource\":\"topic:1\"");
    assertThat(data.resolve("audit")).doesNotExist();
  }
}
