package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.schema.format.AvroChange;
import io.millrace.schema.format.SchemaPrefix;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.avro.generic.GenericRecord;

final class AvroChangesPropertyTest {
  @Property(tries = 2_000)
  void shouldReadWhatAvrosOwnReaderGives(@ForAll long seed) throws Exception {
    // given
    AvroChange change = new AvroChange(seed);
    String after = change.after.toString();
    FakeRegistry registry = new FakeRegistry(change.before.toString(), after);
    byte[] value = change.value();
    byte[] stored = SchemaPrefix.write(1, value);

    // when
    JsonNode mapped =
        registry.values(Serde.json(JsonNode.class), after).deserialize("t", List.of(), stored);
    GenericRecord generic =
        registry.values(Serde.json(GenericRecord.class), after).deserialize("t", List.of(), stored);

    // then
    assertThat(List.of(mapped, change.json(generic)))
        .as(() -> change.before + "\n" + after)
        .containsOnly(change.expected(value));
  }
}
