package io.millrace.pairs;

import io.millrace.pairs.Message.Stored;
import io.millrace.testing.Http;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** A reader of server-sent events. */
final class EventClient extends Client {
  private static final String DATA = "data:";

  EventClient(Trial trial, Login login) {
    super(trial, login);
  }

  @Override
  List<Stored> read(Read read) throws Exception {
    String path =
        "/v1/topics/%s?partitions=%s&from=%s&isolation=%s%s"
            .formatted(
                topic, read.partition(), read.from(), read.isolation(), read.filter().parameters());
    HttpRequest request = login.http().request(path).header("Accept", "text/event-stream").build();
    List<Stored> records = new ArrayList<>();
    StringBuilder others = new StringBuilder();
    try (Stream<String> body = Http.CLIENT.send(request, BodyHandlers.ofLines()).body()) {
      for (Iterator<String> lines = body.iterator(); lines.hasNext(); ) {
        String line = lines.next();
        JsonObject event =
            new JsonObject(line.startsWith(DATA) ? line.replaceFirst(DATA, "") : "{}");
        switch (event.getString("type", "")) {
          case "records" -> records.addAll(Stored.all(read.partition(), event));
          case "caughtUp" -> {
            return records;
          }
          default -> others.append(line).append('\n');
        }
      }
    }
    throw new IOException(path + " ends with " + others);
  }
}
