package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.schema.format.AvroChange;
import io.millrace.schema.format.SchemaPrefix;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.avro.generic.GenericRecord;

final class AvroChangesPropertyTest {
  @Property(tries = 2_000)
  void shouldReadTheWrittenValueOrFail(@ForAll long seed) throws Exception {
    // given
    AvroChange change = new AvroChange(seed);
    String after = change.after.toString();
    FakeRegistry registry = new FakeRegistry(change.before.toString(), after);
    byte[] value = change.value();
    byte[] stored = SchemaPrefix.write(1, value);
    Serde<JsonNode> mapped = registry.values(Serde.json(JsonNode.class), after);
    Serde<GenericRecord> generic = registry.values(Serde.json(GenericRecord.class), after);

    // when
    List<Optional<JsonNode>> read =
        List.of(
            unlessRefused(() -> mapped.deserialize("t", List.of(), stored)),
            unlessRefused(() -> change.json(generic.deserialize("t", List.of(), stored))));

    // then
    assertThat(read).as(() -> change.before + "\n" + after).containsOnly(change.expected(value));
  }

  private static Optional<JsonNode> unlessRefused(Callable<JsonNode> reading) throws Exception {
    try {
      return Optional.of(reading.call());
    } catch (IOException e) {
      assertThat(e).hasMessageContaining("is written as");
      return Optional.empty();
    }
  }
}
