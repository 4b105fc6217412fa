import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * What it costs a broker that many WebSocket consumers read values by their schema:
 * DecodedConsumers HTTP RECORDS CONSUMERS... prints for each number of consumers how many records
 * they got, and how many values the broker decoded for that, by its own counter.
 */
final class DecodedConsumers {
  private static final String METRIC = "millrace_schema_decoded_total ";
  private static final int WARM_UP_RECORDS = 20;
  private static final long DEADLINE_SECONDS = 30;

  private final String address;
  private final HttpClient client = HttpClient.newHttpClient();

  private DecodedConsumers(String address) {
    this.address = address;
  }

  public static void main(String[] arguments) throws Exception {
    DecodedConsumers load = new DecodedConsumers(arguments[0]);
    int records = Integer.parseInt(arguments[1]);
    System.out.println("consumers  records delivered  values decoded  decoded for each record");
    for (int i = 2; i < arguments.length; i++) {
      load.run(records, Integer.parseInt(arguments[i]));
    }
    System.exit(0);
  }

  private void run(int records, int consumers) throws Exception {
    String topic = "decoded-" + consumers;
    send("POST", "/v1/topics/" + topic, new JsonObject().put("partitions", 1));
    send(
        "POST",
        "/registry/subjects/" + topic + "-value/versions",
        new JsonObject()
            .put(
                "schema",
                new JsonObject()
                    .put("type", "record")
                    .put("name", "R")
                    .put(
                        "fields",
                        new JsonArray()
                            .add(new JsonObject().put("name", "id").put("type", "long")))
                    .encode()));
    List<Consumer> all = new ArrayList<>();
    for (int i = 0; i < consumers; i++) {
      all.add(new Consumer());
      client
          .newWebSocketBuilder()
          .buildAsync(
              URI.create("ws://" + address + "/v1/topics/" + topic + "?from=latest&decode=schema"),
              all.get(i))
          .join();
    }
    for (Consumer consumer : all) {
      consumer.await(consumer.subscribed);
    }
    deliver(topic, WARM_UP_RECORDS, all);
    long before = decoded();
    deliver(topic, records, all);
    long decoded = decoded() - before;
    System.out.printf(
        "%9d  %17d  %14d  %23.2f%n",
        consumers, (long) records * consumers, decoded, (double) decoded / records);
  }

  /** One after the other, so that each is a batch of its own and finds all consumers waiting. */
  private void deliver(String topic, int records, List<Consumer> consumers) throws Exception {
    for (int id = 0; id < records; id++) {
      send(
          "POST",
          "/v1/topics/" + topic + "/records?encode=schema",
          new JsonObject().put("valueJson", new JsonObject().put("id", id)));
      for (Consumer consumer : consumers) {
        consumer.await(consumer.records);
      }
    }
  }

  private long decoded() throws Exception {
    return send("GET", "/metrics", new JsonObject())
        .lines()
        .filter(line -> line.startsWith(METRIC))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(METRIC.length())))
        .findFirst()
        .orElseThrow();
  }

  private String send(String method, String path, JsonObject body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + path))
            .header("Content-Type", "application/json")
            .method(
                method,
                body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body.encode()))
            .build();
    HttpResponse<String> answer = client.send(request, BodyHandlers.ofString());
    if (answer.statusCode() / 100 != 2) {
      throw new IllegalStateException(method + " " + path + ": " + answer.body());
    }
    return answer.body();
  }

  /** One WebSocket. */
  private static final class Consumer implements WebSocket.Listener {
    private final Semaphore subscribed = new Semaphore(0);
    private final Semaphore records = new Semaphore(0);
    private final StringBuilder text = new StringBuilder();

    @Override
    public CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
      text.append(data);
      if (last) {
        JsonObject message = new JsonObject(text.toString());
        text.setLength(0);
        if (message.getString("type").equals("subscribed")) {
          subscribed.release();
        }
        for (Object each : message.getJsonArray("records", new JsonArray())) {
          records.release(((JsonObject) each).containsKey("valueJson") ? 1 : 0);
        }
      }
      socket.request(1);
      return null;
    }

    private void await(Semaphore event) throws InterruptedException {
      if (!event.tryAcquire(DEADLINE_SECONDS, TimeUnit.SECONDS)) {
        throw new IllegalStateException("a consumer got nothing in " + DEADLINE_SECONDS + " s");
      }
    }
  }
}
