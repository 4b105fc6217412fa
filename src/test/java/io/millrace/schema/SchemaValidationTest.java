package io.millrace.schema;

import static io.millrace.schema.SchemaLog.avro;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.TopicName;
import io.millrace.model.config.TopicSettings;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.schema.format.SchemaPrefix;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SchemaValidationTest {
  private static final int KNOWN = 1;
  private static final int OF_OTHER_TOPIC = 2;
  private static final int NOWHERE = 77;

  private final SchemaLog log = new SchemaLog();
  private final LatestSchemas latest = new LatestSchemas();
  private final SchemaValidation validation = new SchemaValidation(latest);
  private CompletableFuture<Long> committedEnd = new CompletableFuture<>();

  @BeforeEach
  void register() {
    latest.askWith(() -> committedEnd);
    log.register("flights-value", avro("\"int\""));
    log.register("orders-value", avro("\"long\""));
    latest.set(log.image(), 2);
  }

  private static byte @Nullable [] value(int id) {
    return SchemaPrefix.write(id, new byte[] {2});
  }

  private ErrorCode check(byte @Nullable [] @Nullable ... values) {
    return check(Map.of("confluent.value.schema.validation", "true"), values);
  }

  private ErrorCode check(Map<String, String> settings, byte @Nullable [] @Nullable ... values) {
    BatchResult refused = refused(settings, values);
    return refused == null ? ErrorCode.NONE : refused.error();
  }

  private @Nullable BatchResult refused(
      Map<String, String> settings, byte @Nullable [] @Nullable ... values) {
    RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.GZIP, 128);
    for (byte[] value : values) {
      batch.append(1, null, value == null ? null : ByteBuffer.wrap(value), List.of());
    }
    return validation.refuse(new TopicName("flights"), TopicSettings.of(settings), batch.build());
  }

  @Test
  void shouldAcceptWhatTheRegistryHasForTheTopic() {
    assertThat(check(value(KNOWN), null, value(KNOWN))).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldCheckNothingUnlessTheTopicDemandsIt() {
    assertThat(check(Map.of(), "text".getBytes(UTF_8))).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldNameTheRecordWithoutASchema() {
    // when
    BatchResult refused =
        refused(
            Map.of("confluent.value.schema.validation", "true"),
            value(KNOWN),
            "text".getBytes(UTF_8));

    // then
    assertThat(refused).isNotNull();
    assertThat(refused.error()).isEqualTo(ErrorCode.INVALID_RECORD);
    assertThat(refused.recordErrors())
        .singleElement()
        .satisfies(e -> assertThat(e.index()).isOne());
  }

  @Test
  void shouldRefuseAnUnknownSchemaOnlyOnceNothingNewerCanHaveIt() {
    assertThat(check(value(NOWHERE))).isEqualTo(ErrorCode.THROTTLED);
    assertThat(check(value(NOWHERE))).as("nobody has answered").isEqualTo(ErrorCode.THROTTLED);
    committedEnd.complete(2L);
    assertThat(check(value(NOWHERE))).isEqualTo(ErrorCode.INVALID_RECORD);
  }

  @Test
  void shouldAskAgainAfterAFinalRefusal() {
    // given
    committedEnd.complete(2L);
    check(value(NOWHERE));
    RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 128);
    batch.append(1, null, ByteBuffer.wrap(value(NOWHERE)), List.of());
    var settings = TopicSettings.of(Map.of("confluent.value.schema.validation", "true"));

    // when
    BatchResult refused =
        validation.refuseFinally(new TopicName("flights"), settings, batch.build());

    // then
    assertThat(refused.error()).isEqualTo(ErrorCode.INVALID_RECORD);
    assertThat(check(value(NOWHERE))).isEqualTo(ErrorCode.THROTTLED);
  }

  @Test
  void shouldAcceptASchemaThatArrivesMeanwhile() {
    // given
    assertThat(check(value(3))).isEqualTo(ErrorCode.THROTTLED);
    committedEnd.complete(3L);
    log.register("flights-value", avro("\"string\""));

    // when
    latest.set(log.image(), 3);

    // then
    assertThat(check(value(3))).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldAskAgainWhenNobodyCouldSayWhatIsNewest() {
    // given
    check(value(NOWHERE));
    committedEnd.completeExceptionally(new IllegalStateException("no leader"));

    // when
    committedEnd = CompletableFuture.completedFuture(2L);

    // then
    assertThat(check(value(NOWHERE))).as("it forgets the failure").isEqualTo(ErrorCode.THROTTLED);
    assertThat(check(value(NOWHERE))).as("it asks").isEqualTo(ErrorCode.THROTTLED);
    assertThat(check(value(NOWHERE))).isEqualTo(ErrorCode.INVALID_RECORD);
  }

  @Test
  void shouldLookForTheSubjectWhereTheStrategyPutsIt() {
    // given
    committedEnd = CompletableFuture.completedFuture(2L);
    log.register("flights-io.example.Delay", avro("\"bytes\""));
    latest.set(log.image(), 3);
    String name = "confluent.value.subject.name.strategy";
    String strategy = "io.confluent.kafka.serializers.subject.";

    // then
    assertThat(check(value(OF_OTHER_TOPIC))).isEqualTo(ErrorCode.THROTTLED);
    assertThat(check(value(OF_OTHER_TOPIC))).isEqualTo(ErrorCode.INVALID_RECORD);
    assertThat(check(with(name, strategy + "RecordNameStrategy"), value(OF_OTHER_TOPIC)))
        .isEqualTo(ErrorCode.NONE);
    assertThat(check(with(name, strategy + "TopicRecordNameStrategy"), value(OF_OTHER_TOPIC)))
        .isEqualTo(ErrorCode.THROTTLED);
    assertThat(check(with(name, strategy + "TopicRecordNameStrategy"), value(3)))
        .isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldAcceptAnIdThatTheSubjectHasInAnotherContext() {
    // given
    for (String type : List.of("int", "long", "bytes")) {
      log.register(
          ":.eu:" + (type.equals("long") ? "orders" : "flights") + "-value",
          avro('"' + type + '"'));
    }
    latest.set(log.image(), 5);

    // when // then
    assertThat(check(value(3))).isEqualTo(ErrorCode.NONE);
    assertThat(check(value(OF_OTHER_TOPIC))).isNotEqualTo(ErrorCode.NONE);
  }

  private static Map<String, String> with(String name, String value) {
    return Map.of("confluent.value.schema.validation", "true", name, value);
  }
}
