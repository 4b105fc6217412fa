package io.millrace.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.model.ErrorCode;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class VertxJsonModuleTest {
  private static final byte[] BYTES = {-5, -1};

  record Event(JsonObject details, JsonArray tags, Buffer body) {}

  @Test
  void shouldWriteWhatVertxWrites() throws IOException {
    // given
    JsonObject value =
        JsonObject.of("cents", 5, "none", null, "at", Instant.EPOCH, "body", Buffer.buffer(BYTES))
            .put("nested", JsonArray.of(JsonObject.of("bytes", BYTES), List.of(BYTES)));

    // then
    assertThat(Serde.json(JsonObject.class).serialize("t", value))
        .asString(UTF_8)
        .isEqualTo(value.encode());
    assertThat(read(JsonObject.class, value.encode()).encode()).isEqualTo(value.encode());
  }

  @Test
  void shouldKeepFieldsOfVertxTypes() throws IOException {
    // given
    Event event = new Event(JsonObject.of("cents", 5), JsonArray.of("a"), Buffer.buffer(BYTES));

    // when
    String json = new String(Serde.jsonWithType(Event.class).serialize("t", event), UTF_8);

    // then
    assertThat(json).isEqualTo("{\"details\":{\"cents\":5},\"tags\":[\"a\"],\"body\":\"-_8\"}");
    assertThat(read(Event.class, json)).isEqualTo(event);
    assertThat(read(Event.class, json.replace("-_8", "+/8="))).isEqualTo(event);
  }

  @Test
  void shouldReadWhatEarlierReleasesWroteAsBeans() throws IOException {
    // given
    JsonArray tags = JsonArray.of(JsonObject.of("a", 1), new JsonArray(), new JsonObject());
    Event event = new Event(JsonObject.of("tags", tags), tags, null);

    // when
    String old = new ObjectMapper().writeValueAsString(event);

    // then
    assertThat(old).contains("{\"map\":{\"a\":1},\"empty\":false}");
    assertThat(read(Event.class, old)).isEqualTo(event);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'map':{'a':1}}",
        "{'map':{'a':1},'empty':true}",
        "{'map':{'a':1},'empty':'false'}",
        "{'map':{'a':1},'empty':false,'zoom':3}",
        "{'map':'europe','empty':false}",
        "{'list':[1],'empty':false}",
        "{'level':{'map':{'a':1},'empty':false}}"
      })
  void shouldUnwrapNoOtherShape(String text) {
    // given
    String json = text.replace('\'', '"');

    // then
    assertThat(read(JsonObject.class, json).encode()).isEqualTo(json);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'details':[]}", "{'tags':{}}", "{'body':5}", "{'body':'?'}"})
  void shouldRefuseAnotherType(String text) {
    assertThatThrownBy(() -> read(Event.class, text.replace('\'', '"')))
        .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_RECORD);
  }

  @Test
  void shouldMapTheClassesOfAnotherCopyOfVertx() throws Exception {
    // given
    URL[] jar = {JsonObject.class.getProtectionDomain().getCodeSource().getLocation()};

    // then
    try (var loader = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader())) {
      assertThat(rewritten(loader.loadClass(JsonObject.class.getName()), "{\"cents\":5}"))
          .isEqualTo("{\"cents\":5}");
    }
  }

  private static <T> String rewritten(Class<T> type, String json) throws IOException {
    return new String(Serde.json(type).serialize("t", type.cast(read(type, json))), UTF_8);
  }

  private static <T> T read(Class<T> type, String json) {
    return new ConsumerRecord("t", 0, 0, 0, null, ByteBuffer.wrap(json.getBytes(UTF_8)), List.of())
        .value(Serde.json(type));
  }
}
