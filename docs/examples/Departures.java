import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/**
 * The airline behind departures.html: serves that page, and replays the sample flights as one day,
 * a minute in each second. Each flight is a key of a topic, and a tombstone takes it off the board.
 * Run it in the folder of the README, while a broker runs:
 *
 * <pre>java docs/examples/Departures.java http://127.0.0.1:8080</pre>
 */
public final class Departures {
  private static final String BROKER_IN_PAGE = "http://127.0.0.1:8080";
  private static final String TOPIC = "/v1/topics/example-departures";
  private static final String TOMBSTONE = "\"value\":null";
  private static final int FIRST_MINUTE = 8 * 60;
  private static final int MINUTES = 14 * 60;
  private static final Pattern FLIGHT =
      Pattern.compile(
          " (\\d+):(\\d+)\",\"delay\":(-?\\d+),.*\"origin\":\"(\\w+)\",\"destination\":\"(\\w+)\"");
  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  /** A flight that is planned for a minute of the day, and leaves {@code delay} minutes later. */
  private record Flight(String number, String origin, String destination, int minute, int delay) {
    /** The value of its record at a minute of the day. */
    String at(int now) {
      int left = minute + delay - now;
      if (now < minute - 15 || left < -1) {
        return TOMBSTONE;
      }
      boolean isLate = delay > 5 && now >= minute - 12;
      String status =
          left <= 0 ? "departed" : left <= 5 ? "boarding" : isLate ? "delayed" : "scheduled";
      return """
          "valueJson":{"number":"%s","destination":"%s","time":"%s","expected":"%s","status":"%s"}\
          """
          .formatted(number, destination, time(minute), isLate ? time(minute + delay) : "", status);
    }

    private static LocalTime time(int minute) {
      return LocalTime.MIDNIGHT.plusMinutes(minute);
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length != 1 || !arguments[0].matches("https?://.+")) {
      System.err.println("Departures: expected a broker's HTTP address, such as " + BROKER_IN_PAGE);
      System.exit(2);
    }
    try {
      run(arguments[0].replaceFirst("/$", ""));
    } catch (IOException | IllegalArgumentException e) {
      System.err.println("Departures: " + e.getMessage());
      System.exit(1);
    }
  }

  private static void run(String broker) throws IOException, InterruptedException {
    List<Flight> flights = read(Path.of("data/flights.ndjson.gz"));
    String page = Files.readString(Path.of("docs/examples/departures.html"));
    String topic = "{\"settings\":{\"cleanup.policy\":\"compact\",\"key.index.enable\":\"true\"}}";
    // A topic that exists has the rows of an earlier run, so every flight is written again.
    String assumed = post(broker + TOPIC, topic, 409) == 409 ? "unknown" : TOMBSTONE;
    Map<Flight, String> written = new HashMap<>();
    for (int second = 0; ; second++) {
      List<String> changes = new ArrayList<>();
      for (Flight flight : flights) {
        String value = flight.at(FIRST_MINUTE + second % MINUTES);
        if (!value.equals(written.getOrDefault(flight, assumed))) {
          written.put(flight, value);
          changes.add("{\"key\":\"" + flight.origin + "/" + flight.number + "\"," + value + "}");
        }
      }
      if (!changes.isEmpty()) {
        post(broker + TOPIC + "/records", changes.toString(), 200);
      }
      if (second == 0) {
        int port = serve(page.replace(BROKER_IN_PAGE, broker));
        System.out.println("Open http://127.0.0.1:" + port + "/ in a browser; Ctrl-C ends it.");
      }
      Thread.sleep(1_000);
    }
  }

  private static List<Flight> read(Path file) throws IOException {
    if (!Files.exists(file)) {
      throw new IOException("there is no " + file + "; run this in the folder of the README");
    }
    List<Flight> flights = new ArrayList<>();
    try (InputStream lines = new GZIPInputStream(Files.newInputStream(file))) {
      Matcher line = FLIGHT.matcher(new String(lines.readAllBytes(), StandardCharsets.UTF_8));
      while (line.find()) {
        int minute = 60 * Integer.parseInt(line.group(1)) + Integer.parseInt(line.group(2));
        int delay = Math.max(0, Integer.parseInt(line.group(3)));
        flights.add(new Flight("MR" + flights.size(), line.group(4), line.group(5), minute, delay));
      }
    }
    return flights;
  }

  /** Returns the status, which is one of success or the one that is tolerated. */
  private static int post(String url, String json, int tolerated)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url))
            .version(HttpClient.Version.HTTP_1_1)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(json))
            .build();
    HttpResponse<String> response;
    try {
      response = CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new IOException("no answer from " + url + "; does a broker run there?", e);
    }
    if (response.statusCode() >= 300 && response.statusCode() != tolerated) {
      throw new IOException(url + " answers " + response.body());
    }
    return response.statusCode();
  }

  /** Serves the page on a free port of this machine, and returns the port. */
  private static int serve(String page) throws IOException {
    byte[] bytes = page.getBytes(StandardCharsets.UTF_8);
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().add("Content-Type", "text/html; charset=utf-8");
          exchange.sendResponseHeaders(200, bytes.length);
          exchange.getResponseBody().write(bytes);
          exchange.close();
        });
    server.start();
    return server.getAddress().getPort();
  }
}
