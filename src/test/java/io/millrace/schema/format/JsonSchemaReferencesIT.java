package io.millrace.schema.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server that must see no request, whatever a schema refers to. */
class JsonSchemaReferencesIT {
  private static final int MAX_BYTES = 10_000;

  @Test
  void shouldFetchNothing() throws Exception {
    // given
    try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      String address = "http://127.0.0.1:" + server.getLocalPort() + "/s.json";
      String text = "{'properties':{'a':{'$ref':'" + address + "'}}}";
      ParsedSchema stored =
          SchemaFormat.JSON.parse(new SchemaSource(text.replace('\'', '"'), List.of(), true));

      // when
      assertThatThrownBy(() -> parse(text)).hasMessageContaining("neither in the schema nor");
      assertThat(parse("{'$schema':'" + address + "'}").problemsReading(parse("{}"))).isEmpty();
      assertThatThrownBy(() -> stored.fromJson(json("{'a':1}"), MAX_BYTES))
          .hasMessageContaining("not among the references");
      assertThat(stored.problemsReading(parse("{}"))).isNotEmpty();

      // then
      server.setSoTimeout(1);
      assertThatThrownBy(server::accept).isInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void shouldReadNoFileOfTheClassPath() throws Exception {
    // given
    String text = "{\"$ref\":\"classpath:io/millrace/javascript/package.json\"}";
    ParsedSchema stored = SchemaFormat.JSON.parse(new SchemaSource(text, List.of(), true));

    // when // then
    assertThatThrownBy(() -> stored.fromJson(json("{}"), MAX_BYTES))
        .hasMessageContaining("not among the references");
  }

  @Test
  void shouldReadNoFileHoweverItIsNamed(@TempDir Path folder) throws Exception {
    // given: files that would allow the value
    String resource = "io/millrace/javascript/package.json";
    Path file = Files.writeString(folder.resolve("s.json"), "{}");
    for (String uri :
        List.of(
            file.toUri().toString(),
            "resource:" + resource,
            "classpath:/" + resource,
            "classpath:draft/../" + resource)) {
      String text = "{\"$ref\":\"" + uri + "\"}";
      ParsedSchema stored = SchemaFormat.JSON.parse(new SchemaSource(text, List.of(), true));

      // when // then
      assertThatThrownBy(() -> stored.fromJson(json("{}"), MAX_BYTES), uri)
          .hasMessageContaining("not among the references");
    }
  }

  private static JsonValue json(String text) {
    return new JsonValue(UTF_8.encode(text.replace('\'', '"')));
  }

  private static ParsedSchema parse(String text) throws InvalidSchemaException {
    return SchemaFormat.JSON.parse(new SchemaSource(text.replace('\'', '"'), List.of(), false));
  }
}
