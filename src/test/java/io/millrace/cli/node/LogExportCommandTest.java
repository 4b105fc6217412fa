package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.input.InputFormat;
import io.millrace.cli.input.InputRecord;
import io.millrace.cli.input.InputType;
import io.millrace.cli.input.RecordKey;
import io.millrace.cli.input.RecordReader;
import io.millrace.testing.Released;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exports of a release's data, compared with what Kafka's consumer saw of it. */
class LogExportCommandTest {
  private static final String RELEASE = "95cca10";
  private static final List<String> FACTS = Released.lines(RELEASE, "one-node.facts.gz");

  @TempDir private Path data;

  @BeforeEach
  void unpack() {
    Released.unpack(RELEASE, "one-node/", data);
  }

  @Test
  void shouldGiveProduceEveryCommittedRecordAsConsumersSawIt() throws IOException {
    // given
    Set<String> committed = Set.copyOf(FACTS);
    List<String> expected = new ArrayList<>();
    for (String fact : FACTS) {
      String[] words = fact.split(" ");
      if (fact.startsWith("record ")
          && (!words[1].startsWith("bills-")
              || committed.contains("committed-record " + words[1] + " " + words[2]))) {
        expected.add(fact.replace(" " + words[4] + " ", " "));
      }
    }
    Set<String> folders = expected.stream().map(f -> f.split(" ")[1]).collect(Collectors.toSet());

    // when
    List<String> exported = new ArrayList<>();
    for (String folder : folders) {
      exported.addAll(facts(folder, TerminalRun.run("log", "export", path(folder))));
    }

    // then
    assertThat(folders).contains("bills-0", "trimmed-0", "latest.by_key-0", "codec-zstd-0");
    assertThat(exported.stream().sorted().toList()).isEqualTo(expected.stream().sorted().toList());
  }

  @Test
  void shouldNameMissingSegmentsAndGoOn() throws IOException {
    // given
    for (int base : List.of(0, 541, 1081)) {
      Files.delete(data.resolve("rolled-0/%020d.log".formatted(base)));
    }

    // when
    CommandResult result = TerminalRun.result("log", "export", path("rolled-0"));

    // then
    assertThat(result.exitCode()).isEqualTo(ExitCode.DAMAGED);
    assertThat(result.out().lines()).hasSize(540);
    assertThat(result.err().lines())
        .containsExactly(
            "millrace: offsets 0 to 270 cannot be read: no segment has them",
            "millrace: offsets 541 to 810 cannot be read: no segment has them",
            "millrace: offsets 1081 to 1199 cannot be read: no segment has them",
            "millrace: 540 records exported, 0 aborted ones left out, 3 damaged ranges");
  }

  @Test
  void shouldExportRecordsAboveTheHighWatermarkAndSaySo() throws IOException {
    // given
    Path later = data.resolve("orders-0/%020d.log".formatted(1));
    byte[] batch = Files.readAllBytes(data.resolve("orders-0/%020d.log".formatted(0)));
    Files.write(later, ByteBuffer.wrap(batch).putLong(0, 1).array());

    // when
    CommandResult result = TerminalRun.result("log", "export", path("orders-0"));

    // then
    assertThat(result.exitCode()).isZero();
    assertThat(result.out().lines()).hasSize(2);
    assertThat(result.err()).contains("offsets 1 to 1 are above the last checkpointed high");
  }

  @Test
  void shouldExportABareFolderAndSayWhatItCannotKnow() throws IOException {
    // given
    Path bare = Files.createDirectories(data.resolve("elsewhere/saved"));
    Path first = Path.of("%020d.log".formatted(0));
    Files.copy(data.resolve("rolled-0").resolve(first), bare.resolve(first));

    // when
    CommandResult result = TerminalRun.result("log", "export", bare.toString());

    // then
    assertThat(result.exitCode()).isZero();
    assertThat(result.out().lines()).hasSize(271);
    assertThat(result.err()).contains("no checkpoint");
  }

  @Test
  void shouldFailForADataDirectory() {
    // when
    CommandResult result = TerminalRun.result("log", "export", data.toString());

    // then
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.err()).contains("name a partition's folder");
  }

  private String path(String folder) {
    return data.resolve(folder).toString();
  }

  /** The records as {@code produce --input records} reads them. */
  private static List<String> facts(String folder, String export) throws IOException {
    InputFormat format =
        new InputFormat(
            InputType.RECORDS,
            false,
            Optional.empty(),
            new RecordKey.None(),
            Optional.empty(),
            1,
            false,
            false,
            1 << 20);
    ByteArrayInputStream input = new ByteArrayInputStream(export.getBytes(StandardCharsets.UTF_8));
    List<String> facts = new ArrayList<>();
    try (RecordReader records = format.open(input, folder, note -> facts.add(note))) {
      for (String line : export.lines().toList()) {
        InputRecord record = records.next();
        facts.add(
            "record %s %08d %d %s %s%s"
                .formatted(
                    folder,
                    new JsonObject(line).getLong("offset"),
                    record.timestampMs(),
                    hex(record.key()),
                    hex(record.value()),
                    record.headers().stream()
                        .map(header -> " " + header.name() + "=" + hex(header.value()))
                        .collect(Collectors.joining())));
      }
    }
    return facts;
  }

  private static String hex(@Nullable ByteBuffer bytes) {
    return bytes == null ? "null" : HexFormat.of().formatHex(bytes.array());
  }
}
