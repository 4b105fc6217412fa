package io.millrace.schema;

import static io.millrace.schema.SchemaLog.avro;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordinator.TransactionEntry;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.schema.SchemaBasis;
import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SchemaError;
import io.millrace.model.schema.SchemaMode;
import io.millrace.model.schema.SchemaReference;
import io.millrace.model.schema.SchemaReply;
import io.millrace.model.schema.SchemaRequest;
import io.millrace.model.schema.SubjectConfig;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SchemaCoordinatorTest {
  private static final SchemaContent INT = avro("\"int\"");
  private static final SchemaContent LONG = avro("\"long\"");

  private final SchemaLog log = new SchemaLog();

  private List<Integer> versions(String subject) {
    return log.image().versions(subject).stream().map(SchemaVersion::version).toList();
  }

  @Test
  void shouldGiveOneIdToASchemaInAllSubjectsOfAContext() {
    assertThat(log.register("a", INT)).isEqualTo(SchemaReply.registered(1, 1));
    assertThat(log.register("a", LONG)).isEqualTo(SchemaReply.registered(2, 2));
    assertThat(log.register("b", LONG)).isEqualTo(SchemaReply.registered(2, 1));
    assertThat(log.register(":.c:b", LONG)).isEqualTo(SchemaReply.registered(1, 1));
    assertThat(log.register("a", INT)).isEqualTo(SchemaReply.registered(1, 1));
    assertThat(versions("a")).containsExactly(1, 2);
    assertThat(log.image().contexts()).containsExactly(".", ".c");
  }

  @Test
  void shouldRefuseASchemaThatWasComparedWithSomethingElse() {
    // given
    log.register("a", INT);
    SchemaBasis before = log.image().basis("a", List.of());
    log.ask(new SchemaRequest.SetConfig("", new SubjectConfig("FULL", false)));

    // when
    SchemaReply reply = log.ask(new SchemaRequest.Register("a", LONG, 0, 0, before));

    // then
    assertThat(reply.error()).isEqualTo(SchemaError.CHANGED);
    assertThat(versions("a")).containsExactly(1);
  }

  @Test
  void shouldNeverGiveAnIdAgain() {
    // given
    log.register("a", INT);
    log.register("a", LONG);
    log.delete("a", 2, false);
    log.delete("a", 2, true);

    // when
    log.compactAndReload();

    // then
    assertThat(log.register("a", avro("\"string\""))).isEqualTo(SchemaReply.registered(3, 2));
  }

  @Test
  void shouldDeleteInTwoSteps() {
    // given
    log.register("a", INT);
    log.register("a", LONG);
    log.ask(new SchemaRequest.SetConfig("a", new SubjectConfig("NONE", false)));

    // then
    assertThat(log.delete("x", 0, false).error()).isEqualTo(SchemaError.SUBJECT_NOT_FOUND);
    assertThat(log.delete("a", 3, false).error()).isEqualTo(SchemaError.VERSION_NOT_FOUND);
    assertThat(log.delete("a", 1, true).error()).isEqualTo(SchemaError.VERSION_NOT_DELETED);
    assertThat(log.delete("a", 1, false).versions()).containsExactly(1);
    assertThat(log.delete("a", 1, false).error()).isEqualTo(SchemaError.VERSION_DELETED);
    assertThat(log.delete("a", 0, true).error()).isEqualTo(SchemaError.SUBJECT_NOT_DELETED);
    assertThat(log.delete("a", 0, false).versions()).containsExactly(2);
    assertThat(log.image().config("a")).isEmpty();
    assertThat(log.delete("a", 0, false).error()).isEqualTo(SchemaError.SUBJECT_DELETED);
    assertThat(log.register("a", INT)).isEqualTo(SchemaReply.registered(1, 3));
    log.delete("a", 3, false);
    log.compactAndReload();
    assertThat(log.image().liveVersions("a")).isEmpty();
    assertThat(log.delete("a", 0, true).versions()).containsExactly(1, 2, 3);
    log.compactAndReload();
    assertThat(log.image().subjects()).isEmpty();
  }

  @Test
  void shouldKeepWhatOthersReferTo() {
    // given
    log.register(":.c:a", INT);
    SchemaReference reference = new SchemaReference("n", "a", 1);
    log.register(":.c:b", new SchemaContent("AVRO", "{}", List.of(reference), "", ""));

    // then
    assertThat(log.delete(":.c:a", 0, false).error()).isEqualTo(SchemaError.REFERENCED);
    log.delete(":.c:b", 0, false);
    assertThat(log.delete(":.c:a", 0, false).versions()).containsExactly(1);
    assertThat(log.delete(":.c:a", 0, true).error()).isEqualTo(SchemaError.REFERENCED);
    log.delete(":.c:b", 0, true);
    assertThat(log.delete(":.c:a", 0, true).versions()).containsExactly(1);
  }

  @Test
  void shouldDeleteASubjectWhoseVersionsReferToEachOther() {
    // given
    log.register("a", INT);
    SchemaReference reference = new SchemaReference("n", "a", 1);
    log.register("a", new SchemaContent("AVRO", "{}", List.of(reference), "", ""));

    // then
    assertThat(log.delete("a", 1, false).error()).isEqualTo(SchemaError.REFERENCED);
    assertThat(log.delete("a", 0, false).versions()).containsExactly(1, 2);
    assertThat(log.delete("a", 0, true).versions()).containsExactly(1, 2);
  }

  @Test
  void shouldRefuseMoreVersionsThanASubjectMayHave() {
    // given
    for (int version = 1; version <= 1_000; version++) {
      log.register("a", avro("\"" + version + "\""));
    }

    // when
    SchemaReply reply = log.register("a", INT);

    // then
    assertThat(reply.error()).isEqualTo(SchemaError.INVALID_SCHEMA);
    assertThat(reply.reason()).contains("has 1000 versions, which is the limit; delete old ones");
  }

  @Test
  void shouldRefuseReferencesThatAreNestedTooDeeply() throws Exception {
    // given
    log.register("0", avro("{\"type\":\"enum\",\"name\":\"R0\",\"symbols\":[\"A\"]}"));
    for (int depth = 1; depth <= 100; depth++) {
      log.register("" + depth, linked(depth));
    }

    // when // then
    assertThat(new SchemaParser().begin().parse(log.image(), ".", linked(100), false)).isNotNull();
    assertThatThrownBy(() -> new SchemaParser().begin().parse(log.image(), ".", linked(101), false))
        .hasMessageContaining("nested deeper than 100");
  }

  /** A schema that refers to the one of the subject before it. */
  private static SchemaContent linked(int depth) {
    String text =
        "{\"type\":\"record\",\"name\":\"R%s\",\"fields\":[{\"name\":\"f\",\"type\":\"R%s\"}]}"
            .formatted(depth, depth - 1);
    SchemaReference before = new SchemaReference("R" + (depth - 1), "" + (depth - 1), 1);
    return new SchemaContent("AVRO", text, List.of(before), "", "");
  }

  @Test
  void shouldObeyTheMode() {
    // given
    log.ask(new SchemaRequest.SetMode("i", SchemaMode.IMPORT, false));
    log.ask(new SchemaRequest.SetMode("r", SchemaMode.READONLY, false));
    SchemaBasis none = new SchemaBasis("", List.of());

    // then
    assertThat(log.register("i", INT).error()).isEqualTo(SchemaError.NOT_PERMITTED);
    assertThat(log.register("r", INT).error()).isEqualTo(SchemaError.NOT_PERMITTED);
    assertThat(log.ask(new SchemaRequest.Register("i", INT, 17, 4, none)))
        .isEqualTo(SchemaReply.registered(17, 4));
    assertThat(log.ask(new SchemaRequest.Register("i", LONG, 17, 5, none)).error())
        .isEqualTo(SchemaError.ID_TAKEN);
    assertThat(log.ask(new SchemaRequest.Register("w", LONG, 18, 0, none)).error())
        .isEqualTo(SchemaError.NOT_PERMITTED);
    assertThat(log.register("w", LONG).id()).isEqualTo(18);
    assertThat(log.ask(new SchemaRequest.SetMode("", SchemaMode.IMPORT, false)).error())
        .isEqualTo(SchemaError.NOT_PERMITTED);
    assertThat(log.ask(new SchemaRequest.SetMode("", SchemaMode.IMPORT, true)).error())
        .isEqualTo(SchemaError.NONE);
  }

  /** Compaction keeps the last record of each key: all forms of a key must go. */
  @Test
  void shouldRemoveWhatOtherRegistriesHaveWritten() {
    // given
    String value = "{\"subject\":\"s\",\"version\":1,\"id\":1,\"schema\":\"\\\"int\\\"\"}";
    for (String key :
        List.of(
            "{\"magic\":1,\"keytype\":\"SCHEMA\",\"subject\":\"s\",\"version\":1}",
            "{\"keytype\":\"SCHEMA\",\"subject\":\"s\",\"version\":1,\"magic\":1,\"seq\":1,\"node\":1}",
            "{\"keytype\":\"SCHEMA\",\"subject\":\"s\",\"version\":1,\"magic\":1}")) {
      log.append(key.getBytes(UTF_8), value.getBytes(UTF_8));
    }
    log.compactAndReload();

    // when
    log.delete("s", 1, false);
    log.delete("s", 1, true);
    log.compactAndReload();

    // then
    assertThat(log.image().subjects()).isEmpty();
  }

  @Test
  void shouldServeTheImportedSchemaOfAnIdThatAnotherRegistryHasFreed() {
    // given
    appendVersion("before", "int", true);
    log.append("{\"keytype\":\"CLEAR_SUBJECT\",\"magic\":0}".getBytes(UTF_8), "{}".getBytes(UTF_8));
    appendVersion("imported", "long", false);
    appendVersion("late", "string", false);

    // when
    log.compactAndReload();

    // then
    assertThat(log.image().schema(".", 1)).contains(SchemaLog.avro("\"long\""));
    assertThat(log.image().versions(".", 1))
        .extracting(SchemaVersion::subject)
        .containsExactly("imported");
    assertThat(log.register("again", INT).id()).isEqualTo(2);
    assertThat(log.register("same", SchemaLog.avro("\"long\"")).id()).isEqualTo(1);
    log.delete("before", 1, true);
    assertThat(log.image().schema(".", 1)).contains(SchemaLog.avro("\"long\""));
  }

  @Test
  void shouldServeTheSchemaThatIsImportedInPlaceOfADeletedVersion() {
    // given
    SchemaKey key = new SchemaKey(SchemaKey.Kind.SCHEMA, "s", 1);
    SchemaContent imported = SchemaLog.avro("\"long\"");

    // when
    SchemaImage image =
        SchemaImage.EMPTY
            .with(new SchemaRecord(key, new SchemaVersion("s", 1, 1, INT).toDeleted()))
            .with(new SchemaRecord(key, new SchemaVersion("s", 1, 1, imported)));

    // then
    assertThat(image.schema(".", 1)).contains(imported);
    assertThat(image.idOf(".", INT)).isZero();
  }

  private void appendVersion(String subject, String type, boolean deleted) {
    String key = "{'keytype':'SCHEMA','subject':'%s','version':1,'magic':1}".formatted(subject);
    String value = "{'id':1,'schema':'\\'%s\\'','deleted':%s}".formatted(type, deleted);
    log.append(key.replace('\'', '"').getBytes(UTF_8), value.replace('\'', '"').getBytes(UTF_8));
  }

  @Test
  void shouldCountTheFirstRecordOfASequenceOnly() {
    // given
    String key =
        "{\"keytype\":\"SCHEMA\",\"subject\":\"s\",\"version\":1,\"magic\":1,\"seq\":1,\"node\":%s}";
    String value = "{\"subject\":\"s\",\"version\":1,\"id\":%s,\"schema\":\"\\\"int\\\"\"}";
    for (int node = 1; node <= 2; node++) {
      log.append(key.formatted(node).getBytes(UTF_8), value.formatted(node).getBytes(UTF_8));
    }

    // when
    log.compactAndReload();

    // then
    assertThat(log.image().versions("s")).extracting(SchemaVersion::id).containsExactly(1);
  }

  /** Without references and metadata it is the MD5 of the text. */
  @Test
  void shouldFindASchemaByItsGuid() {
    // given
    log.register("a", INT);

    // then
    UUID guid = UUID.fromString("ef524ea1-b91e-7317-3d93-8ade36c1db32");
    assertThat(log.image().find(guid, List.of("JSON", "AVRO")))
        .containsExactly(new ContextId(".", 1));
  }

  @Test
  void shouldApplyTransactionsWhenTheyCommit() {
    // given
    SchemaCoordinator coordinator = new SchemaCoordinator(new StateMemory(0));
    SchemaVersion version = new SchemaVersion("s", 1, 1, INT);
    SchemaRecord record = new SchemaRecord(new SchemaKey(SchemaKey.Kind.SCHEMA, "s", 1), version);
    for (long producer = 1; producer <= 2; producer++) {
      coordinator.replayTransaction(
          new TransactionEntry.Pending<>(producer, (short) 0, List.of(record)));
    }

    // then
    coordinator.replayTransaction(new TransactionEntry.End<>(1, (short) 0, false, 0));
    assertThat(coordinator.image().subjects()).isEmpty();
    coordinator.replayTransaction(new TransactionEntry.End<>(2, (short) 0, true, 0));
    assertThat(coordinator.image().versions("s")).containsExactly(version);
  }

  @Test
  void shouldHoldTheTextOfASchemaOnce() {
    // given
    log.register("a", avro("\"int\""));
    log.register("b", avro("\"int\""));
    SchemaImage ofCoordinator = log.image();

    // when
    log.compactAndReload();

    // then
    assertThat(log.image().versions("a").get(0).content().text())
        .isSameAs(log.image().versions("b").get(0).content().text())
        .isSameAs(ofCoordinator.versions("a").get(0).content().text());
  }

  @Test
  void shouldRefuseVersionsAtTheLimitOfTheStateUntilOthersAreDeleted() {
    // given
    log.memory.setCluster(0, 150_000);
    SchemaContent first = avro("a".repeat(100_000));
    SchemaContent second = avro("b".repeat(100_000));
    log.register("a", first);

    // when // then
    assertThat(log.register("b", second).reason())
        .contains("POLICY_VIOLATION", "state.memory.bytes");
    assertThat(log.register("same", first).id()).as("its text counts once").isEqualTo(1);
    for (String subject : List.of("a", "same")) {
      log.delete(subject, 0, false);
      log.delete(subject, 0, true);
    }
    assertThat(log.register("b", second).id()).isEqualTo(2);
  }
}
