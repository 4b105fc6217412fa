package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.schema.format.SchemaPrefix;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TableRowsTest {
  private static final String AVRO_ANN = (char) 6 + "ann";

  private final TableRows rows = new TableRows();
  private long offset;

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private void put(int partition, byte[] key, String value) {
    ByteBuffer content = value == null ? null : ByteBuffer.wrap(bytes(value));
    rows.apply(
        new ConsumerRecord("t", partition, offset++, 0, ByteBuffer.wrap(key), content, List.of()));
  }

  @Test
  void shouldFailOnlyForAKeyThatIsInSeveralPartitions() {
    // given
    put(0, bytes("a"), "old");
    put(0, bytes("b"), "alone");

    // when
    put(3, bytes("a"), "new");

    // then
    assertThatThrownBy(() -> rows.get("a"))
        .hasMessageContaining("[0, 3]")
        .isInstanceOfSatisfying(
            StreamException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.KEY_IN_SEVERAL_PARTITIONS));
    assertThatThrownBy(() -> rows.get(bytes("a"))).hasMessageContaining("[0, 3]");
    assertThat(rows.get("b")).map(ConsumerRecord::valueText).contains("alone");
    put(0, bytes("a"), null);
    assertThat(rows.get("a")).map(ConsumerRecord::valueText).contains("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {AVRO_ANN, "\"ann\""})
  void shouldFindAStringWithASchemaUnderItsNewestForm(String content) {
    // given
    put(0, SchemaPrefix.write(1, bytes(content)), "first");
    put(0, SchemaPrefix.write(2, bytes(content)), "second");

    // when
    rows.retain("ann"::equals);

    // then
    assertThat(rows.get("ann")).map(ConsumerRecord::valueText).contains("second");
    assertThat(rows.get("bob")).isEmpty();
    put(0, SchemaPrefix.write(2, bytes(content)), null);
    assertThat(rows.get("ann")).map(ConsumerRecord::valueText).contains("first");
    rows.retain("bob"::equals);
    assertThat(rows.get("ann")).isEmpty();
  }

  @Test
  void shouldRefuseATextOnlyWhileAllKeysHaveASchema() {
    // given
    byte[] seven = SchemaPrefix.write(1, new byte[] {14});

    // when
    put(0, seven, "row");

    // then
    assertThatThrownBy(() -> rows.get("7")).hasMessageContaining("not a string");
    assertThat(rows.get(seven)).isPresent();
    put(0, bytes("plain"), "row");
    assertThat(rows.get("7")).isEmpty();
  }

  /** In Avro, the number 0 is also the empty string, and the pair (1, 5) a string of one byte. */
  @ParameterizedTest
  @CsvSource({"00,0e", "0e,00", "020a,040a"})
  void shouldRefuseATextAlthoughAKeyOfAnotherSchemaLooksLikeAString(String first, String second) {
    // given
    put(0, SchemaPrefix.write(1, HexFormat.of().parseHex(first)), "row");

    // when
    put(0, SchemaPrefix.write(1, HexFormat.of().parseHex(second)), "row");

    // then
    assertThatThrownBy(() -> rows.get("7")).hasMessageContaining("not a string");
    put(0, SchemaPrefix.write(2, bytes(AVRO_ANN)), "row");
    assertThat(rows.get("ann")).isPresent();
    put(0, SchemaPrefix.write(1, HexFormat.of().parseHex(first)), null);
    put(0, SchemaPrefix.write(1, HexFormat.of().parseHex(second)), null);
    assertThat(rows.get("7")).isEmpty();
  }
}
