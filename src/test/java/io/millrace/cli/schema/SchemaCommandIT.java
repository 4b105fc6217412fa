package io.millrace.cli.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.cli.common.LoginFile;
import io.millrace.cli.common.RegistryOptions;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Subscription;
import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.server.Server;
import io.millrace.testing.Http;
import io.millrace.testing.Search;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The schema commands, by an admin and by a user who may only read one topic. */
class SchemaCommandIT {
  private static final String SCHEMA =
      "{\"type\":\"record\",\"name\":\"O\",\"fields\":[{\"name\":\"id\",\"type\":\"long\"%s}]}";

  @TempDir private Path folder;

  private static String run(List<String> options, String... words) {
    CommandResult result =
        TerminalRun.result(
            Stream.concat(Stream.of(words), options.stream()).toArray(String[]::new));
    return result.exitCode() + " " + (result.out() + result.err()).strip().replace("\n", " / ");
  }

  /** A schema without what old readers need. */
  private void saysWhoWouldBreak(List<String> admin, String server, String adminLogin)
      throws Exception {
    // given
    Map<String, String> settings = new HashMap<>(LoginFile.read(Path.of(adminLogin)));
    settings.putAll(Map.of("bootstrap.servers", server, "client.id", "billing-1"));
    Map<String, String> member = new HashMap<>(settings);
    member.putAll(Map.of("group.id", "billing", "auto.offset.reset", "earliest"));
    String empty = file("empty.avsc", "{\"type\":\"record\",\"name\":\"O\",\"fields\":[]}");
    try (BlockingProducer producer = BlockingProducer.open(settings);
        BlockingConsumer consumer = BlockingConsumer.open(member)) {
      producer.send(ProducerRecord.ofText("orders", "k", "v")).get();
      consumer.subscribe(Subscription.topics("orders"));
      assertThat(consumer.poll(Duration.ofSeconds(20))).isNotEmpty();
      assertThat(
              new RegistryOptions(admin.get(1), Path.of(adminLogin))
                  .send("GET", "/schemas/ids/1", null))
          .isNotEmpty();

      // when
      String report = run(admin, "schema", "check", "orders-value", empty);

      // then
      assertThat(report)
          .isEqualTo(
              "0 version 1: compatible / may be registered / readers with version 1 cannot read new"
                  + " records: 'id' has no default, and the records lack it"
                  + " / GROUP    CLIENT          HOST  LOOKED UP"
                  + " / billing  billing-1  127.0.0.1  version 1");
    }
  }

  private void warnsOfAChangedUnit(List<String> admin) throws Exception {
    // given
    String time = "{\"type\":\"long\",\"logicalType\":\"timestamp-%s\"}";
    String millis = file("millis.avsc", time.formatted("millis"));
    String micros = file("micros.avsc", time.formatted("micros"));
    String warning = "warning: compared with version 1, the schema changes from timestamp-millis";

    // then
    assertThat(run(admin, "schema", "register", "times-value", millis)).doesNotContain("warning");
    for (String command : List.of("check", "register")) {
      assertThat(run(admin, "schema", command, "times-value", micros))
          .startsWith("1")
          .contains("changes from timestamp-millis", "add --force");
      assertThat(run(admin, "schema", command, "times-value", micros, "--force"))
          .startsWith("0")
          .contains(warning);
    }
    String documented = file("next.avsc", time.formatted("micros\",\"note\":\"next"));
    for (String needsNoForce : List.of(millis, micros, documented)) {
      assertThat(run(admin, "schema", "register", "times-value", needsNoForce)).startsWith("0");
    }
  }

  private void refusesATextThatHasBecomeBytes(List<String> admin, List<String> tcp)
      throws Exception {
    // given
    run(tcp, "topic", "create", "refs");
    run(admin, "schema", "register", "refs-value", file("text.avsc", "\"string\""));
    run(admin, "schema", "register", "refs-value", file("bytes.avsc", "\"bytes\""));
    String[] produce = {
      "produce", "refs", "--encode", "--registry", admin.get(1), file("refs", "\"order-17\"")
    };

    // then
    assertThat(run(tcp, produce)).startsWith("1").contains("may be a text");
    run(admin, "schema", "delete", "refs-value", "--version", "1");
    assertThat(run(tcp, produce)).startsWith("0");
  }

  private String file(String name, String content) throws IOException {
    return Files.writeString(folder.resolve(name), content).toString();
  }

  @Test
  void shouldShowAUserOnlyTheSchemasOfTopicsThatAclsAllow() throws Exception {
    // given
    Map<String, String> settings =
        Map.of(
            "data.dir",
            folder.resolve("data").toString(),
            "tcp.port",
            "0",
            "http.port",
            "0",
            "kafka.port",
            "-1",
            "security.mode",
            "enforce");
    String order = file("order.avsc", SCHEMA.formatted(""));
    String other = file("other.avsc", SCHEMA.formatted(",\"default\":0"));
    String password = file("password", "wonderland");
    String login =
        file(
            "ann.properties",
            "sasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config=org.apache.kafka.common.security.scram"
                + ".ScramLoginModule required username=\"ann\" password=\"wonderland\";");
    try (Server server = Server.open(BrokerSettings.of(settings))) {
      String registry = "http://127.0.0.1:" + server.port(Listener.HTTP) + "/registry";
      String adminLogin = folder.resolve("data/admin.properties").toString();
      List<String> tcp =
          List.of("-b", "127.0.0.1:" + server.port(Listener.TCP), "--login", adminLogin);
      List<String> admin = List.of("--registry", registry, "--login", adminLogin);
      List<String> ann = List.of("--registry", registry, "--login", login);

      // when
      assertThat(run(admin, "schema", "register", "orders-value", order)).isEqualTo("0 id 1");
      assertThat(run(admin, "schema", "register", "secret-value", other)).isEqualTo("0 id 2");
      assertThat(run(tcp, "user", "create", "ann", "--password-file", password)).startsWith("0");
      assertThat(run(tcp, "acl", "add", "ann", "read", "orders")).startsWith("0");

      // then
      assertThat(run(ann, "schema", "list")).contains("orders-value").doesNotContain("secret");
      assertThat(run(ann, "schema", "get", "orders-value")).startsWith("0 {\"type\":\"record\"");
      assertThat(run(ann, "schema", "get", "secret-value")).startsWith("1").contains("40401");
      assertThat(run(ann, "schema", "check", "orders-value", other))
          .startsWith("0 version 1: compatible / may be registered / ");
      assertThat(run(ann, "schema", "register", "orders-value", other)).contains("40301");
      assertThat(run(ann, "schema", "compatibility", "none")).contains("40301");
      assertThat(run(ann, "schema", "compatibility", "--subject", "orders-value"))
          .isEqualTo("0 BACKWARD");
      assertThat(run(tcp, "topic", "create", "orders")).startsWith("0");
      saysWhoWouldBreak(admin, tcp.get(1), adminLogin);
      warnsOfAChangedUnit(admin);
      refusesATextThatHasBecomeBytes(admin, tcp);
      String rows = file("rows", "{\"id\":\"1\"}\n\n{\"id\":2}\n\n{\"id\":true}\n\n");
      assertThat(run(tcp, "produce", "orders", "--schema-id=1", "--registry", registry, rows))
          .startsWith("1 ")
          .contains(
              "line 5: 'id' must be a 64-bit integer, best as a text, not true; 2 records are"
                  + " stored");
      assertThat(run(tcp, "acl", "add", "ann", "all", "mine")).startsWith("0");
      assertThat(run(tcp, "topic", "create", "mine", "--partitions", "1")).startsWith("0");
      assertThat(run(admin, "schema", "compatibility", "full", "--subject", "secret-value"))
          .startsWith("0");
      hidesOtherSchemas(server.port(Listener.HTTP));
      assertThat(run(tcp, "acl", "add", "ann", "alter_configs", "*")).startsWith("0");
      keepsSettingsOfManySubjects(server.port(Listener.HTTP));
      assertThat(run(admin, "schema", "delete", "orders-value")).isEqualTo("0 deleted: [1]");
    }
  }

  /** The schema with the id 2 is that of secret-value. */
  private static void hidesOtherSchemas(int port) throws Exception {
    assertThat(asAnn(port, "POST /v1/topics/mine/records?schemaId=2 {'valueJson':{}}"))
        .contains("no schema has the id 2");
    assertThat(
            asAnn(
                port,
                "POST /v1/topics/mine/records [{'valueBase64':'AAAAAAIO'},{'valueBase64':'AAAAAAEQ'}]"))
        .startsWith("200");
    for (String read :
        List.of(
            asAnn(port, "GET /v1/topics/mine/records?decode=schema"),
            Search.all(ann(port), "/v1/topics/mine/find?decode=schema").responses().toString())) {
      assertThat(read)
          .contains("no schema has the id 2", "{\"id\":\"8\"}")
          .doesNotContain("{\"id\":\"7\"}");
    }
    String reference =
        " {'schema':'\\'O\\'','references':[{'name':'O','subject':'%s','version':1}]}";
    for (String request :
        List.of(
            "POST /registry/subjects/mine-value/versions" + reference,
            "POST /registry/compatibility/subjects/mine-value/versions" + reference,
            "POST /registry/compatibility/subjects/%s/versions {'metadata':{}}",
            "GET /registry/config/%s?defaultToGlobal=true")) {
      assertThat(asAnn(port, request.formatted("secret-value")).replace("secret-value", "mine-key"))
          .as(request)
          .isEqualTo(asAnn(port, request.formatted("mine-key")));
    }
  }

  private static void keepsSettingsOfManySubjects(int port) throws Exception {
    assertThat(asAnn(port, "PUT /registry/config/mine-value {'compatibility':'NONE'}"))
        .startsWith("200");
    assertThat(asAnn(port, "PUT /registry/config/:.: {'compatibility':'NONE'}")).startsWith("403");
    assertThat(asAnn(port, "PUT /registry/mode/:.other: {'mode':'READONLY'}")).startsWith("403");
  }

  /** The status and body for a method, a path and perhaps JSON in single quotes. */
  private static String asAnn(int port, String request) throws Exception {
    String[] parts = request.replace('\'', '"').split(" ", 3);
    HttpResponse<String> answer =
        ann(port).send(parts[0], parts[1], parts.length > 2 ? parts[2] : "");
    return answer.statusCode() + " " + answer.body();
  }

  private static Http ann(int port) {
    return Http.at(port).as("Basic YW5uOndvbmRlcmxhbmQ=");
  }
}
