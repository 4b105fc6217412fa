package io.millrace.bus.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import io.millrace.bus.report.ReportSamples.Sample;
import io.millrace.testing.Released;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Holds all reports to the JSON that the last release has written for {@link ReportSamples}. */
class ReleasedReportsTest {
  /** The objects whose members are data, such as the names of topics. */
  private static final Pattern MAPS =
      Pattern.compile(
          "history.*|store.*|topics|groups|moves/replicas|.*/(topics|links|partitions|notes|given|origins|settings)");

  private static Map<String, String> released;

  @BeforeAll
  static void readReleased() {
    released =
        Released.lines("reports.txt").stream()
            .map(line -> line.split("\t", 2))
            .collect(Collectors.toMap(line -> line[0], line -> line[1]));
  }

  static List<Sample<?>> samples() {
    return ReportSamples.all();
  }

  @Test
  void shouldKeepEveryName() {
    assertThat(samples()).map(Sample::name).containsExactlyInAnyOrderElementsOf(released.keySet());
  }

  @ParameterizedTest
  @MethodSource("samples")
  void shouldWriteAndReadTheReleasedBytes(Sample<?> sample) {
    assertThat(sample.json()).isEqualTo(released.get(sample.name()));
    assertThat(sample.read().apply(released.get(sample.name()))).isEqualTo(sample.value());
  }

  @ParameterizedTest
  @MethodSource("samples")
  void shouldIgnoreTheMembersOfALaterRelease(Sample<?> sample) {
    // given
    Object json = Json.decodeValue(released.get(sample.name()));

    // when
    forEachRecord(
        json, sample.name(), record -> record.put("later", JsonObject.of("id", JsonArray.of(1))));

    // then
    assertThat(sample.read().apply(json.toString())).isEqualTo(sample.value());
  }

  @ParameterizedTest
  @CsvSource({
    "groups, behindTransaction, 'behindMs=7, behindTransaction=0'",
    "topics, keyHistoryBytes indexedBytes, '4.0, keyHistoryBytes=0, indexedBytes=0'",
    "load, metadataEndOffset controllerTerm, 'metadataEndOffset=-1, controllerTerm=-1'",
    "load, startedMs cpu diskBytes usedBytes, 'startedMs=0, cpu=0.0, diskBytes=0, usedBytes=0'",
    "links, compared, isCompared=true",
    "problems, truncated, truncated=false",
    "readers, readers, readers=[]",
    "journal, entries idsInTrash, 'entries=[], idsInTrash=[]'",
    "trash, missingNodes, missingNodes=[]",
    "restore.markers, markers, []=3",
    "restore.copy, markers, markers=[]"
  })
  void shouldFillInOptionalMembers(String name, String members, String expected) {
    assertThat(sample(name).read().apply(without(name, members))).asString().contains(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "erasure, copies",
    "readiness, serving",
    "links, sourceEnd",
    "restore.copy, start",
    "restore.survey, purgedOffset"
  })
  void shouldNotGuessARequiredMember(String name, String member) {
    // given
    Sample<?> sample = sample(name);
    String json = without(name, member);

    // when // then
    assertThatRuntimeException().isThrownBy(() -> sample.read().apply(json));
  }

  @ParameterizedTest
  @CsvSource({"problems, NO_MEMBERS, kind=CLIENT_REFUSED", "journal, removed, kind=GAP"})
  void shouldReadAKindOfALaterRelease(String name, String kind, String expected) {
    assertThat(sample(name).read().apply(released.get(name).replace(kind, "later")))
        .asString()
        .contains(expected);
  }

  private static Sample<?> sample(String name) {
    return samples().stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
  }

  private static String without(String name, String members) {
    JsonObject json = new JsonObject(released.get(name));
    forEachRecord(json, name, record -> List.of(members.split(" ")).forEach(record::remove));
    return json.encode();
  }

  private static void forEachRecord(Object json, String path, Consumer<JsonObject> action) {
    if (json instanceof JsonArray array) {
      array.forEach(each -> forEachRecord(each, path + "[]", action));
    } else if (json instanceof JsonObject object) {
      object.forEach(
          member -> forEachRecord(member.getValue(), path + "/" + member.getKey(), action));
      if (!MAPS.matcher(path).matches()) {
        action.accept(object);
      }
    }
  }
}
