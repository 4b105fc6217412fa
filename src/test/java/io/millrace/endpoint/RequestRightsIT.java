package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.http.HttpFixture;
import io.millrace.endpoint.kafka.KafkaRequests;
import io.millrace.endpoint.schema.SchemaLookups;
import io.millrace.endpoint.schema.SchemaRoutes;
import io.millrace.endpoint.schema.SchemaServices;
import io.millrace.endpoint.session.handler.StreamRequests;
import io.millrace.endpoint.websocket.StreamRoutes;
import io.millrace.model.TimeSource;
import io.millrace.schema.LatestSchemas;
import io.millrace.schema.SchemaParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Compares the page about rights with those that the requests are registered with. */
class RequestRightsIT {
  private static final Path PAGE = Path.of("docs/reference/permissions.md");
  private static final Path AS_IT_SHOULD_BE = Path.of("target/request-rights.md");

  @Test
  void shouldShowTheRightsThatEachRequestNeeds() throws IOException {
    // given
    List<String> expected = new ArrayList<>();
    addTable(expected, "Kafka API", KafkaRequests.needs().entrySet());
    addTable(expected, "message of the stream protocol", StreamRequests.needs().entrySet());
    addTable(
        expected,
        "HTTP request",
        httpRequests().stream()
            .map(request -> Map.entry(request.method() + " " + request.path(), request.needs()))
            .toList());

    // when
    List<String> shown =
        Files.readAllLines(PAGE).stream().filter(line -> line.startsWith("|")).toList();

    // then
    Files.write(AS_IT_SHOULD_BE, expected);
    assertThat(shown)
        .as("the tables in %s (as they should be, to copy: %s)", PAGE, AS_IT_SHOULD_BE)
        .isEqualTo(expected);
  }

  /** Adds a table with a row for each set of permissions. */
  private static void addTable(
      List<String> lines, String title, Collection<Map.Entry<String, Needs>> requests) {
    Map<String, StringJoiner> rows = new TreeMap<>();
    for (Map.Entry<String, Needs> request : requests) {
      rows.computeIfAbsent(request.getValue().toString(), needs -> new StringJoiner(", "))
          .add("`" + request.getKey() + "`");
    }
    lines.add("| needs | " + title + " |");
    lines.add("|---|---|");
    rows.forEach((needs, names) -> lines.add("| " + needs + " | " + names + " |"));
  }

  private static List<Resources.Request> httpRequests() {
    List<Resources> mounted = new ArrayList<>();
    try (HttpFixture server =
        HttpFixture.ready(
            (fixture, sessions) ->
                List.of(
                    new StreamRoutes(fixture.vertx, fixture.listener, sessions),
                    new SchemaRoutes("/registry", schemas(fixture), fixture.bodies),
                    mounted::add))) {
      assertThat(server.port()).isPositive();
    }
    return mounted.get(0).requests();
  }

  private static SchemaServices schemas(HttpFixture fixture) {
    return new SchemaServices(
        fixture.vertx,
        fixture.settings,
        new LatestSchemas(),
        new SchemaParser(),
        new SchemaLookups(),
        null,
        TimeSource.SYSTEM);
  }
}
