package io.millrace.avro;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.model.Feature;
import io.millrace.testing.Released;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.avro.SchemaNormalization;
import org.junit.jupiter.api.Test;

/**
 * The comparison of schemas and frames with the fingerprints of each release. Docs may change.
 *
 * <p>Nodes and clients of different releases talk to each other, and no frame carries its schema.
 * So a released message never changes. Only the unions of requests and replies of the controller
 * and the coordinators may grow at their ends, because a branch is identified by its position.
 */
class ReleasedBaselinesTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Schemas of stored records, in the version that added or changed each. */
  private static final Path STORED = Path.of("src/main/resources");

  /** Schemas of messages, which the build generates from the IDL. New ones may be added. */
  private static final Path MESSAGES = Path.of("target/avro-schemas");

  /** Sample frames of the coordinators' messages. */
  private static final Path SENT = Path.of("src/test/resources/schemas");

  /** Messages whose last field is a union of contents, which may grow at its end. */
  private static final List<String> ENVELOPES =
      List.of(
          "bus/ControllerQuestion.avsc",
          "bus/ControllerAnswer.avsc",
          "bus/GroupRequest.avsc",
          "bus/GroupReply.avsc",
          "bus/TransactionRequest.avsc",
          "bus/TransactionReply.avsc",
          "bus/SchemaRequest.avsc",
          "bus/ShareStateRequest.avsc",
          "bus/ShareStateReply.avsc");

  private final List<String> today = new ArrayList<>();

  @Test
  void shouldKeepEveryReleasedBaseline() throws IOException {
    // when
    addStored("metadata-schemas", Feature.latestVersion());
    for (String kind : List.of("group-schemas", "transaction-schemas", "share-schemas")) {
      addStored(kind, list(STORED.resolve(kind)).size());
    }
    addMessages("bus", MESSAGES.resolve("bus"));
    addMessages("v1", MESSAGES.resolve("client"));
    for (Path entry : list(SENT)) {
      for (String frame : Files.readAllLines(entry)) {
        today.add(name(SENT, entry) + " " + frame.split(" ")[0] + " " + fingerprint(frame));
      }
    }

    // then
    Released.assertKept("schemas.txt", today);
  }

  @Test
  void shouldPinThePositionOfEveryReleasedCommand() {
    // given
    List<String> released = Released.lines("schemas.txt");

    // when
    List<String> commands =
        released.stream()
            .filter(line -> line.matches("bus/\\w+Ask\\.avsc .*"))
            .map(line -> line.substring("bus/".length(), line.indexOf('.')))
            .toList();

    // then
    assertThat(released)
        .filteredOn(line -> line.startsWith("bus/ControllerQuestion.avsc branch "))
        .map(line -> line.substring(line.indexOf('"') + 1, line.length() - 1))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(commands);
  }

  /** Adds all schemas of each version: its own, and those that it keeps from earlier ones. */
  private void addStored(String kind, int latestVersion) throws IOException {
    Map<String, String> schemas = new TreeMap<>();
    for (int number = 1; number <= latestVersion; number++) {
      String version = kind + "/v" + number;
      Path folder = STORED.resolve(version);
      for (Path file : Files.exists(folder) ? list(folder) : List.<Path>of()) {
        String text = Files.readString(file);
        assertThat(schemas.put(file.getFileName().toString(), text))
            .as("%s equals its predecessor, so delete it", file)
            .isNotEqualTo(text);
      }
      today.add(version + " has " + schemas.size() + " schemas");
      for (Map.Entry<String, String> schema : schemas.entrySet()) {
        today.addAll(lines(version + "/" + schema.getKey(), schema.getValue()));
      }
    }
  }

  private void addMessages(String listedAs, Path folder) throws IOException {
    for (Path file : list(folder)) {
      today.addAll(lines(listedAs + "/" + file.getFileName(), Files.readString(file)));
    }
  }

  /** The lines of one schema in a release's list. */
  private static List<String> lines(String name, String text) throws IOException {
    List<String> lines = new ArrayList<>();
    JsonNode schema = JSON.readTree(text);
    removeDocs(schema);
    if (ENVELOPES.contains(name)) {
      JsonNode fields = schema.get("fields");
      JsonNode contents = ((ObjectNode) fields.get(fields.size() - 1)).remove("type");
      for (int i = 0; i < contents.size(); i++) {
        JsonNode branch = contents.get(i);
        lines.add(name + " branch " + i + " " + (branch.isObject() ? branch.get("name") : branch));
      }
    }
    lines.add(name + " " + fingerprint(schema.toString()));
    return lines;
  }

  private static void removeDocs(JsonNode node) {
    if (node instanceof ObjectNode object) {
      object.remove("doc");
    }
    node.forEach(ReleasedBaselinesTest::removeDocs);
  }

  private static String fingerprint(String text) {
    return "%016x"
        .formatted(SchemaNormalization.fingerprint64(text.getBytes(StandardCharsets.UTF_8)));
  }

  private static String name(Path root, Path file) {
    return root.relativize(file).toString().replace('\\', '/');
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.toList();
    }
  }
}
