package io.millrace.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.endpoint.Listener;
import io.millrace.endpoint.tcp.RawClient;
import io.millrace.protocol.stream.DecodeLimits;
import io.millrace.protocol.stream.MessageCodec;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Welcome;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.KafkaClients;
import io.millrace.testing.LogLines;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.avro.specific.SpecificRecord;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The search for parts of refused records in all that a user gets who may do anything but read.
 * Each kind of refusal has a topic of its own, since reports keep one reason for each.
 */
@Timeout(60)
final class RefusedRecordsIT {
  /** A number, so that it also fits into the four bytes that name a schema. */
  private static final String SECRET = "1987654321";

  private static final byte[] WITH_SECRET_ID =
      ByteBuffer.allocate(6).put((byte) 0).putInt(Integer.parseInt(SECRET)).array();
  private static final String VALIDATING = "'confluent.value.schema.validation':'true'";
  private static final String PASSWORD = "of-the-stranger";
  private static final String HELLO =
      "{'type':'hello','minVersion':1,'maxVersion':1,'clientId':'c','features':[%s]}";
  private static final String AVRO =
      "{'type':'record','name':'R','fields':[{'name':'account','type':%s}]}";
  private static final String JSON_SCHEMA =
      "{'properties':{'account':{'additionalProperties':{'type':'string'}}},'additionalProperties':false}";
  private static final String PROTOBUF = "syntax = 'proto3'; message R { bool account = 1; }";

  private final MessageCodec codec = new MessageCodec(DecodeLimits.DEFAULT);

  /** The text that reports must have for each topic. */
  private final Map<String, String> reported = new LinkedHashMap<>();

  @TempDir private Path data;
  @AutoClose private GuardedBroker broker;
  private Http sender;

  @Test
  void shouldShowNoPartOfARefusedRecordToAUserWithoutRead() throws Exception {
    // given
    broker = new GuardedBroker(data, "audit.enable", "true");
    sender = broker.http().as(broker.authorization());
    Http stranger = createStranger();
    try (LogLines log = LogLines.withDebug("io.millrace");
        LogLines libraries = new LogLines("io.vertx")) {
      // when
      refuseEventsBySchema();
      refuseEventsBySyntax();
      refuseWrites();
      refuseKafkaBatches();
      rejectJob();
      sendMalformedMessage();

      // then
      reported.forEach(
          (topic, text) ->
              Await.until(
                  () -> {
                    String why = stranger.why("topic " + topic).encode();
                    Await.require(why.contains("records-refused"), why);
                    return assertThat(why).contains(text).doesNotContain(SECRET);
                  }));
      assertThat(repliesTo(stranger)).noneMatch(reply -> reply.contains(SECRET));
      reported.forEach(
          (topic, text) ->
              assertThat(log.all()).anySatisfy(line -> assertThat(line).contains(topic, text)));
      broker.close(); // This completes the audit log.
      assertThat(log.all()).noneMatch(line -> line.contains(SECRET));
      assertThat(libraries.all()).noneMatch(line -> line.contains(SECRET));
      assertThat(Files.readString(data.resolve("audit/audit.log")))
          .contains("stranger")
          .doesNotContain(SECRET);
    }
  }

  private void refuseEventsBySchema() throws Exception {
    String text = AVRO.formatted("'string'");
    refuseEvent("AVRO", text, "{'account':{'iban':'$'}}", "'account' must be a text");
    refuseEvent("AVRO", text, "{'account':'a','$':1}", "has members that the schema does not");
    refuseEvent("AVRO", AVRO.formatted("'boolean'"), "{'account':'$'}", "must be true or false");
    refuseEvent(
        "AVRO",
        AVRO.formatted("{'type':'enum','name':'E','symbols':['A']}"),
        "{'account':'$'}",
        "'account' must be one of [A]");
    refuseEvent(
        "AVRO",
        AVRO.formatted("{'type':'long','logicalType':'timestamp-millis'}"),
        "{'account':'x$'}",
        "'account' is no time");
    refuseEvent(
        "AVRO",
        AVRO.formatted("{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}"),
        "{'account':'x$'}",
        "'account' is no decimal number");
    refuseEvent("JSON", JSON_SCHEMA, "{'account':{'$':1}}", "/account/additionalProperties/type");
    refuseEvent(
        "AVRO",
        AVRO.formatted("{'type':'map','values':'boolean'}"),
        "{'account':{'$':1}}",
        "'account' must be true or false");
    refuseEvent("JSON", JSON_SCHEMA, "{'$':1}", "/additionalProperties is false");
    refuseEvent("PROTOBUF", PROTOBUF, "{'account':'$'}", "'account' must be true or false");
    refuseEvent("PROTOBUF", PROTOBUF, "{'$':1}", "has a member that is no field of R");

    String keyed = topic("", "'account' must be a text");
    register(keyed + "-key", "AVRO", text);
    register(keyed + "-value", "JSON", "{}");
    String event = "{'id':{'account':['$']}}";
    assertThat(events(keyed, "encode=schema&keyField=id", event)).contains(SECRET);

    String lines = topic("", "line 1: the value is not JSON");
    register(lines + "-value", "JSON", "{}");
    assertThat(events(lines, "encode=schema&format=lines", "x$")).contains(SECRET);
  }

  /** Sends an event that fails its request, and one that is skipped. */
  private void refuseEvent(String format, String schema, String event, String text)
      throws Exception {
    for (String onInvalid : List.of("fail", "skip")) {
      String topic = topic("", text);
      register(topic + "-value", format, schema);
      assertThat(events(topic, "encode=schema&onInvalid=" + onInvalid, event)).contains(SECRET);
    }
  }

  private void refuseEventsBySyntax() throws Exception {
    assertThat(events(topic("", "line 1 is not JSON"), "", "{'a':x$}")).contains(SECRET);
    assertThat(events(topic("", "line 1 is not JSON"), "onInvalid=skip", "x$")).contains(SECRET);
    assertThat(events(topic("", "line 1 has no key"), "keyField=a" + SECRET, "{'A$':1}"))
        .contains("A" + SECRET);
    String compacted = topic("'cleanup.policy':'compact'", "line 1 has no key");
    assertThat(events(compacted, "", "'$'")).contains("has no key");
    String small = topic("'max.message.bytes':'1024'", "max.message.bytes");
    assertThat(events(small, "", "'" + "$".repeat(200) + "'")).contains("max.message.bytes");
  }

  /** Writes over HTTP and TCP. Without acks, every kind of error is reported. */
  private void refuseWrites() throws Exception {
    String record =
        "[{'valueBase64':'" + Base64.getEncoder().encodeToString(WITH_SECRET_ID) + "'}]";
    assertThat(write(sender, topic(VALIDATING, "the registry"), "", record)).contains(SECRET);
    write(sender, topic(VALIDATING, "the registry"), "acks=0", record);
    try (RawClient client = logIn("admin", broker.password())) {
      for (int acks : List.of(-1, 0)) {
        client.send(
            message(
                "{'type':'produceRecords','requestId':'1','topic':'%s','acks':%s,'records':%s}"
                    .formatted(topic(VALIDATING, "the registry"), acks, record)));
      }
      assertThat(client.read(SpecificRecord.class).toString()).contains(SECRET);
      String bytes = Base64.getEncoder().encodeToString(SECRET.repeat(9).getBytes(UTF_8));
      client.send(
          message(
              "{'type':'produce','requestId':'2','topic':'%s','partition':0,'acks':0,'batchBase64':'%s'}"
                  .formatted(topic("", "malformed"), bytes)));
      awaitReport();
    }

    sender.post("/v1/topics/scoped", json("{'settings':{'ticket.subject.header':'user'}}"));
    String scope = "{'topics':['*'],'operations':['write'],'writeKeyPrefixes':['a/']}";
    Http page = sender.as("Bearer " + broker.post("/v1/tickets", json(scope)).getString("ticket"));
    String forbidden = "[{'key':'a/$','headers':[{'name':'user','value':'$'}]}]";
    assertThat(write(page, "scoped", "acks=0", forbidden)).contains("error");
    assertThat(write(page, "scoped", "acks=0", "[{'key':'b$','value':'1'}]"))
        .contains("writeKeyPrefixes");

    sender.post(
        "/v1/topics/checked",
        json("{'settings':{'key.index.enable':'true','message.id.window.ms':'60000'}}"));
    assertThat(write(sender, "checked", "ifKeyOffset=7", "[{'key':'$','value':'$'}]"))
        .contains("APPEND_CONDITION_FAILED");
    assertThat(writeWithId("[{'value':'$'}]")).contains("results");
    assertThat(writeWithId("[{'value':'other $'}]")).contains("MESSAGE_ID_REUSED");
  }

  private void refuseKafkaBatches() throws Exception {
    for (String acks : List.of("1", "0")) {
      Properties settings = broker.kafkaSettings();
      settings.put("acks", acks);
      var bytes = new ByteArraySerializer();
      try (var producer = new KafkaProducer<>(settings, bytes, bytes)) {
        var record =
            new ProducerRecord<byte[], byte[]>(topic(VALIDATING, "the registry"), WITH_SECRET_ID);
        Throwable failure = catchThrowable(() -> producer.send(record).get());
        assertThat(String.valueOf(failure)).contains(acks.equals("0") ? "null" : SECRET);
        awaitReport();
      }
    }
  }

  /** A worker's reason is usually the message of an exception, which quotes the job. */
  private void rejectJob() throws Exception {
    sender.post("/v1/topics/jobs", "{}");
    write(sender, "jobs", "", "[{'value':'$'}]");
    sender.post(
        "/v1/queues/q/take", json("{'topics':['jobs'],'waitMs':20000,'fromEarliest':true}"));
    sender.post(
        "/v1/queues/q/acknowledge",
        json(
            "{'reason':'cannot parse $','items':[{'topic':'jobs','partition':0,'first':'0','deliveryCount':1,'type':'reject'}]}"));
    assertThat(sender.post("/v1/queues/q/peek", json("{'dead':true}")).encode()).contains(SECRET);
  }

  private void sendMalformedMessage() throws Exception {
    CompletableFuture<String> error = new CompletableFuture<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean isLast) {
            if (text.toString().contains("\"error\"")) {
              error.complete(text.toString());
            }
            socket.request(1);
            return null;
          }
        };
    WebSocket socket =
        Http.CLIENT
            .newWebSocketBuilder()
            .header("Authorization", broker.authorization())
            .buildAsync(
                URI.create("ws://" + broker.address(Listener.HTTP) + "/v1/stream"), listener)
            .get();
    socket.sendText(json(HELLO.formatted("")), true).get();
    socket.sendText(json("{'type':'produceRecords','records':[{'valueJson':x$}]}"), true).get();
    assertThat(error.get()).contains(SECRET);
    socket.abort();
  }

  /** The replies of every route that reads, and of the requests that list dead letters. */
  private List<String> repliesTo(Http stranger) throws Exception {
    List<String> replies = new ArrayList<>();
    for (var route : new ApiDescription(stranger.text("GET", "/openapi.yaml")).routes()) {
      if (route.method().equals("GET")) {
        for (String topic : List.of("jobs", "checked", "refusing-0")) {
          String path = route.path().replace("{topic}", topic).replace("{group}", "q");
          replies.add(stranger.send("GET", path.replaceAll("\\{\\w+}", "1")).body());
        }
      }
    }
    String letters = stranger.post("/v1/queues/q/peek", json("{'dead':true}")).encode();
    assertThat(letters).contains("\"dead\"");
    replies.add(letters);
    try (RawClient client = logIn("stranger", PASSWORD)) {
      for (String request :
          List.of(
              "{'type':'describeProblems','requestId':'1','about':''}",
              "{'type':'handleDeadLetters','requestId':'2','group':'q','topic':'jobs','partition':0,'firstOffset':'0','lastOffset':'9','action':'LIST','maxRecords':9,'deliveryCount':0,'claim':'0'}")) {
        client.send(message(request));
        String reply = client.read(SpecificRecord.class).toString();
        assertThat(reply).containsAnyOf("refusing-", "jobs");
        replies.add(reply);
      }
    }
    return replies;
  }

  private Http createStranger() throws Exception {
    var anyTopic = new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL);
    var anyGroup = new ResourcePattern(ResourceType.GROUP, "*", PatternType.LITERAL);
    var cluster = new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);
    var all = entry(AclOperation.ALL, AclPermissionType.ALLOW);
    try (Admin admin = new KafkaClients(broker.kafkaSettings()).admin()) {
      var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialUpsertion("stranger", scram, PASSWORD)))
          .all()
          .get();
      admin
          .createAcls(
              List.of(
                  new AclBinding(anyTopic, all),
                  new AclBinding(anyGroup, all),
                  new AclBinding(cluster, all),
                  new AclBinding(anyTopic, entry(AclOperation.READ, AclPermissionType.DENY))))
          .all()
          .get();
    }
    byte[] credentials = ("stranger:" + PASSWORD).getBytes(UTF_8);
    return broker.http().as("Basic " + Base64.getEncoder().encodeToString(credentials));
  }

  private static AccessControlEntry entry(AclOperation operation, AclPermissionType permission) {
    return new AccessControlEntry("User:stranger", "*", operation, permission);
  }

  private RawClient logIn(String user, String password) throws IOException {
    RawClient client = new RawClient(URI.create("//" + broker.address(Listener.TCP)).getPort());
    client.send(message(HELLO.formatted("'auth'")));
    client.send(
        message(
            "{'type':'authenticate','mechanism':'PLAIN','data':'\\u0000%s\\u0000%s'}"
                .formatted(user, password)));
    client.read(Welcome.class);
    return client;
  }

  /** Waits for the refusal of the last write, which has no reply. */
  private void awaitReport() {
    String topic = "refusing-" + (reported.size() - 1);
    Await.until(
        () -> {
          String why = sender.why("topic " + topic).encode();
          Await.require(why.contains("records-refused"), why);
          return why;
        });
  }

  /** Creates a topic whose refusal is to be reported with a text. */
  private String topic(String settings, String text) throws IOException {
    String topic = "refusing-" + reported.size();
    sender.post("/v1/topics/" + topic, json("{'settings':{" + settings + "}}"));
    reported.put(topic, text);
    return topic;
  }

  private void register(String subject, String format, String schema) throws IOException {
    sender.post(
        "/registry/subjects/" + subject + "/versions",
        JsonObject.of("schemaType", format, "schema", json(schema)));
  }

  private String events(String topic, String query, String body) throws IOException {
    return Http.send(
            sender
                .request("/v1/topics/" + topic + "/events?" + query)
                .header("Content-Type", "application/x-ndjson")
                .POST(BodyPublishers.ofString(json(body))))
        .body();
  }

  private static String write(Http as, String topic, String query, String records)
      throws IOException {
    return as.send("POST", "/v1/topics/" + topic + "/records?" + query, json(records)).body();
  }

  private String writeWithId(String records) throws IOException {
    return Http.send(
            sender
                .request("POST", "/v1/topics/checked/records", json(records))
                .header("Idempotency-Key", SECRET))
        .body();
  }

  private SpecificRecord message(String text) {
    return codec.decode(WireFormat.JSON, ByteBuffer.wrap(json(text).getBytes(UTF_8)));
  }

  /** JSON from a text with single quotes, and with $ for the secret. */
  private static String json(String text) {
    return text.replace('\'', '"').replace("$", SECRET);
  }
}
