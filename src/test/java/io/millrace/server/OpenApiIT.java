package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.http.HttpFixture;
import io.millrace.endpoint.websocket.StreamRoutes;
import io.millrace.model.config.BrokerSettings;
import io.millrace.server.ApiDescription.Route;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Holds the OpenAPI description that a broker serves against its routes and their answers. */
@Timeout(120)
class OpenApiIT {
  /** Their success needs a second node, a lost coordinator, or a WebSocket. */
  private static final Set<String> ONLY_REFUSED =
      Set.of(
          "planMoves",
          "previewDrain",
          "cancelDrain",
          "rebalance",
          "drain",
          "previewForget",
          "forget",
          "abortHangingTransaction",
          "openSession");

  /** Events have any members. The stream protocol's decoder reads the others, and lists none. */
  private static final Set<String> DECODED =
      Set.of("writeEvents", "writeRecords", "writeTransaction");

  private static GuardedBroker broker;
  private static ApiDescription api;

  private final Set<String> differences = new LinkedHashSet<>();
  private final Set<String> succeeded = new HashSet<>();
  private final Map<String, String> names =
      new HashMap<>(
          Map.of(
              "topic",
              "orders",
              "key",
              "ACME",
              "group",
              "shop",
              "link",
              "old",
              "node",
              "0",
              "comparison",
              "none"));

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    broker =
        new GuardedBroker(
            data,
            "transaction.state.log.num.partitions",
            "1",
            "offsets.topic.num.partitions",
            "1",
            "share.coordinator.state.topic.num.partitions",
            "1",
            "log.trash.min.free.percent",
            "0");
    try (InputStream withoutLogin = broker.uri("/openapi.yaml").toURL().openStream()) {
      api = new ApiDescription(new String(withoutLogin.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  @AfterEach
  void requireNoDifferences() {
    assertThat(differences).isEmpty();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void shouldDescribeExactlyTheRoutesAndTheirInputs() {
    // given
    List<Resources> mounted = new ArrayList<>();
    HttpFixture.ready(
            (fixture, sessions) ->
                List.of(new StreamRoutes(fixture.vertx, fixture.listener, sessions), mounted::add))
        .close();

    // when
    Set<String> real = new TreeSet<>();
    for (Resources.Request request : mounted.get(0).requests()) {
      real.addAll(
          lines(
              request.method() + " " + request.path(),
              request.inputs().parameters(),
              request.inputs().hasBody()));
    }
    Set<String> described = new TreeSet<>();
    for (Route route : api.routes()) {
      String path = route.path().replaceAll("\\{(key|file)}", "*").replaceAll("\\{(\\w+)}", ":$1");
      described.addAll(
          lines(
              route.method() + " " + path, api.queryNames(route), route.json().has("requestBody")));
    }

    // then
    assertThat(described).containsExactlyElementsOf(real);
    assertThat(api.routes()).extracting(Route::id).doesNotHaveDuplicates();
  }

  @Test
  void shouldDescribeTheMovesThatASingleNodeRefuses() throws Exception {
    try (HttpFixture server = HttpFixture.ready()) {
      for (String id : List.of("drain", "cancelDrain", "rebalance")) {
        // when
        Route route = api.route(id);
        HttpResponse<String> answer =
            server.send(route.method(), route.path().replace("{node}", "0"), "");

        // then
        assertThat(answer.statusCode()).as(id).isEqualTo(200);
        assertThat(api.violations(route, answer)).as(id).isEmpty();
      }
    }
  }

  private static List<String> lines(String route, List<String> parameters, boolean hasBody) {
    return Stream.concat(
            Stream.of(hasBody ? " with a body" : ""), parameters.stream().map(name -> "?" + name))
        .map(route::concat)
        .toList();
  }

  @Test
  void shouldDescribeExactlyTheMembersOfEachBody() throws Exception {
    for (Route route : api.routes()) {
      if (route.body().isMissingNode() || DECODED.contains(route.id())) {
        continue;
      }
      // when
      String refusal =
          call(
                  route.id(),
                  route.id().equals("createLink") ? "{'settings':{},'surplus':1}" : "{'surplus':1}",
                  400)
              .at("/error/message")
              .asText();

      // then
      assertThat(refusal.replaceFirst(".*known are ", "").split(", "))
          .as(route.id())
          .containsExactlyInAnyOrderElementsOf(
              api.resolve(route.body().get("schema"))
                  .get("properties")
                  .propertyStream()
                  .map(Map.Entry::getKey)
                  .toList());
    }
  }

  /** The generator typescript-fetch turns a choice of an object and an array into broken code. */
  @Test
  void shouldDescribeNoBodyAsAChoiceOfSchemas() {
    for (Route route : api.routes()) {
      assertThat(api.resolve(route.body().path("schema")).fieldNames())
          .toIterable()
          .as(route.id())
          .doesNotContain("oneOf", "anyOf");
    }
  }

  @Test
  void shouldAnswerEachRouteAsDescribed(@TempDir Path sourceData) throws Exception {
    // when
    useRecords();
    useGroupsAndQueues();
    useTransactions();
    useCluster();
    useLinks(sourceData);
    useOutputs();
    call("alterTopic", "{'settings':{'erasure.enable':'true'}}", 200);
    call("describeErasure", "{'id':'" + call("erase", "{}", 200).get("id").asText() + "'}", 200);
    call("readRecords?isolation=uncommitted");
    call("previewDeletion", "deleteRecords", "deleteTopic");
    await("listTrash", "/entries/0");
    call("restoreTopic", "purgeTrash?all=true");

    // then
    assertThat(api.routes().stream().map(Route::id).filter(id -> !succeeded.contains(id)))
        .as("routes whose success was not seen, after %s", differences)
        .containsExactlyInAnyOrderElementsOf(ONLY_REFUSED);
  }

  private void useRecords() throws Exception {
    call("createTopic", "{'validateOnly':true}", 200);
    call("createTopic", "{}", 201);
    call("createTopic", "{}", 409);
    call("getLatest", "{}", 404);
    call("writeRecords");
    call("writeRecords?acks=0", "{}", 202);
    call("writeEvents?keyField=host");
    call("writeRecords?ifKeyOffset=-1", "{}", 409);
    broker.post(
        "/registry/subjects/orders-value/versions", "{\"schemaType\":\"JSON\",\"schema\":\"{}\"}");
    call(
        "writeRecords?encode=schema",
        "readRecords",
        "readRecords?decode=schema",
        "readRecords?select=price",
        "getLatest",
        "getKeyHistory",
        "listRows",
        "getKeyHistory?direction=forward&decode=schema",
        "findRecords");
    call("readRecords?offset=99", "{}", 416);
    call("alterTopic", "{'validateOnly':true,'settings':{'cleanup.policy':'compact'}}", 200);
    call(
        "alterTopic",
        "getTopic",
        "listTopics",
        "listTopics?limit=5",
        "listTopicSettings",
        "acceptLoss");
    call("openSession", "{}", 426);
    call("alterTopic", "{'settings':{'key.index.enable':'false'}}", 200);
    call("splitTopic");
    call("alterTopic", "{'settings':{'key.index.enable':'true'}}", 200);
  }

  private void useGroupsAndQueues() throws Exception {
    call("movePositions", "skipRecord");
    Properties client = broker.kafkaSettings();
    client.putAll(Map.of("group.id", "shop", "group.protocol", "consumer"));
    try (var member =
        new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
      member.subscribe(List.of("orders"));
      assertThat(member.poll(Duration.ofSeconds(60))).isNotEmpty();
      call("getGroup", "listGroups", "why?about=group+shop");
      call("deleteGroup", "{}", 409);
    }
    call("deleteGroup");
    names.put("group", "workers");
    call(
        "alterQueue",
        "takeRecords",
        "peekQueue",
        "getQueue",
        "getGroup",
        "listQueues",
        "acknowledgeRecords",
        "redeliverDeadLetters",
        "purgeQueue");
  }

  private void useOutputs() throws Exception {
    names.put("topic", "answers");
    broker.post("/v1/topics/answers", "{\"settings\":{\"output.enable\":true}}");
    call("openOutput", "writeOutput", "cancelOutput", "readOutput");
    names.put("topic", "orders");
  }

  private void useTransactions() throws Exception {
    call("writeTransaction", "writeTransaction");
    var producer = broker.openTransaction("open", "orders", 1);
    try {
      call("getTopic");
      JsonNode startMs = await("listTransactions", "/transactions/0/startMs");
      call("abortTransaction", "{'transactionalId':'open','startMs':" + startMs + "}", 200);
    } finally {
      producer.close(Duration.ZERO);
    }
    call("abortHangingTransaction", "{}", 409);
  }

  private void useCluster() throws Exception {
    call(
        "getCluster",
        "alterClusterSettings",
        "alterNodeSettings",
        "getClusterSettings",
        "getNodeSettings",
        "canStop",
        "listMoves");
    for (String id :
        List.of(
            "planMoves",
            "previewDrain",
            "cancelDrain",
            "rebalance",
            "drain",
            "previewForget",
            "forget")) {
      call(id, "{}", 403);
    }
    call(
        "live",
        "ready",
        "serving",
        "accepting",
        "caughtUp",
        "getMetrics",
        "listProblems",
        "listEvents",
        "getHistory");
    String ticket = call("issueTicket", "{}", 201).get("ticket").asText();
    call("endTicket", "{}", 400);
    HttpResponse<String> ended =
        broker.http().as("Bearer " + ticket).send("DELETE", "/v1/tickets/current");
    assertThat(ended.statusCode()).isEqualTo(200);
    assertThat(api.violations(api.route("endTicket"), ended)).isEmpty();
    succeeded.add("endTicket");
    call("listConnections", "disconnectSubject?subject=ann", "listTopics?records=true");
    names.put("file", "any/app.js");
    call("whoami", "getConsole", "getConsoleFile", "getClient", "getDescription");
    names.put("file", "index.html");
    call("getManualFile");
  }

  private void useLinks(Path data) throws Exception {
    try (Server source = Server.open(BrokerSettings.of(SettingPairs.ofBroker(data)))) {
      Http.at(source.port(Listener.HTTP)).send("POST", "/v1/topics/mirrored", "");
      call(
          "createLink",
          "{'settings':{'bootstrap.servers':'127.0.0.1:" + source.port(Listener.KAFKA) + "'}}",
          200);
      await("getLink", "/mirrors/0/partitions/0");
      names.put("topic", "mirrored");
      Await.until(
          () -> {
            names.put("comparison", call("compareLink", "{}", 200).path("id").asText());
            return call("getLinkComparison", "{}", 200).requiredAt("/findings/0");
          });
      call(
          "getTopic",
          "listLinks",
          "alterLink",
          "pauseLink",
          "resumeLink",
          "promoteLink",
          "failoverLink");
      Await.until(
          () -> {
            String state = call("getLink", "{}", 200).at("/mirrors/0/state").asText();
            Await.require(state.matches("promoted|failed over"), state);
            return state;
          });
      call("deleteLink");
      names.put("topic", "orders");
    }
  }

  private JsonNode await(String id, String pointer) throws Exception {
    return Await.until(() -> call(id, "{}", 200).requiredAt(pointer));
  }

  private void call(String... requests) throws Exception {
    for (String request : requests) {
      call(request, "{}", 200);
    }
  }

  /**
   * Sends a route's example, and compares the answer with the description.
   *
   * @param request an operationId, which a query may follow
   * @param changes members that replace those of the example
   */
  private JsonNode call(String request, String changes, int status) throws Exception {
    Route route = api.route(request.split("\\?", 2)[0]);
    JsonNode body = route.body().path("example").deepCopy();
    if (!body.isMissingNode()) {
      api.violations(route.body().get("schema"), body)
          .forEach(text -> differences.add("the example of " + request + ": " + text));
    }
    if (body instanceof ObjectNode members) {
      members.setAll((ObjectNode) ApiDescription.JSON.readTree(changes.replace('\'', '"')));
    }
    String path =
        Pattern.compile("\\{(\\w+)}")
            .matcher(route.path())
            .replaceAll(name -> names.get(name.group(1)));
    HttpResponse<String> answer =
        broker.send(route.method(), path + request.substring(route.id().length()), body.toString());
    if (answer.statusCode() != status) {
      differences.add(request + ": " + answer.statusCode() + " " + answer.body());
    }
    api.violations(route, answer).forEach(text -> differences.add(request + ": " + text));
    if (answer.statusCode() < 300) {
      succeeded.add(route.id());
    }
    return ApiDescription.JSON.readTree(answer.body().startsWith("{") ? answer.body() : "");
  }
}
