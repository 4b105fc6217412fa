import com.sun.net.httpserver.HttpServer;
import io.millrace.testing.BrowserPage;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * A shop that serves a page and tickets to two users, changes their orders, and compares the pages
 * with its own model. Arguments: the run's folder, a seed, the pid of the first node, and the URLs
 * of all nodes.
 */
public final class OpenOrders {
  private static final List<String> USERS = List.of("ann", "bob");
  private static final Path PAGE = Path.of("scripts/full.d/programs/views/open-orders.html");
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int SHORT_TICKET_SECONDS = 6;
  private static final int LONG_TICKET_SECONDS = 3_600;

  private final HttpClient client = HttpClient.newHttpClient();
  private final Map<String, JsonObject> model = new TreeMap<>();
  private final Map<String, BrowserPage> pages = new TreeMap<>();
  private final Map<String, Integer> lastTicketSeconds = new ConcurrentHashMap<>();
  private final List<String> nodes;
  private final Random random;
  private final String authorization;
  private volatile int ticketSeconds = LONG_TICKET_SECONDS;
  private int changes;

  private OpenOrders(Path folder, long seed, List<String> nodes) throws IOException {
    this.nodes = nodes;
    this.random = new Random(seed);
    String password =
        Files.readString(folder.resolve("admin.properties"))
            .replaceAll("(?s).*password=\"(.*?)\".*", "$1");
    byte[] login = ("admin:" + password).getBytes(StandardCharsets.UTF_8);
    this.authorization = "Basic " + Base64.getEncoder().encodeToString(login);
  }

  public static void main(String[] args) throws Exception {
    Path folder = Path.of(args[0]);
    OpenOrders shop =
        new OpenOrders(folder, Long.parseLong(args[1]), List.of(args).subList(3, args.length));
    HttpServer site = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    site.start();
    try {
      shop.open(site, folder);
      shop.run(ProcessHandle.of(Long.parseLong(args[2])).orElseThrow());
    } finally {
      shop.pages.values().forEach(BrowserPage::close);
      site.stop(0);
    }
  }

  private void open(HttpServer site, Path folder) throws Exception {
    JsonObject topic = JsonObject.of("partitions", 3, "replicationFactor", 3);
    post("/v1/topics/orders", topic.put("settings", Map.of("key.index.enable", "true")));
    change(60);
    for (String user : USERS) {
      serve(site, "/" + user + "/", () -> Files.readString(PAGE));
      serve(site, "/" + user + "/nodes", () -> Json.encode(nodes));
      serve(site, "/" + user + "/ticket", () -> ticketOf(user));
      pages.put(user, BrowserPage.open(folder.resolve(user)));
      String url = "http://127.0.0.1:%s/%s/".formatted(site.getAddress().getPort(), user);
      pages.get(user).send("Page.navigate", JsonObject.of("url", url));
    }
  }

  private void run(ProcessHandle firstNode) throws Exception {
    compare("at the start");
    change(60);
    useOwnAndOthersOrders();
    compare("after changes by the shop and the pages");

    ticketSeconds = SHORT_TICKET_SECONDS;
    firstNode.destroyForcibly();
    changeUntilAllHaveNewTickets();
    compare("after their node was killed");

    ticketSeconds = LONG_TICKET_SECONDS;
    changeUntilAllHaveNewTickets();
    compare("after their tickets were renewed");
    useOwnAndOthersOrders();
    compare("at the end");
    for (String user : USERS) {
      String allowed = user + "/\\w+ (null|\\{\"status\":\"open\",\"sum\":\\d+})";
      for (Object record : (JsonArray) pages.get(user).eval("state.received")) {
        expect(user + " may see " + record, true, record.toString().matches(allowed));
      }
      expect(user + "'s table began afresh", true, pages.get(user).eval("state.resets > 0"));
    }
  }

  private String ticketOf(String user) throws Exception {
    int seconds = ticketSeconds;
    JsonObject scope =
        JsonObject.of("topics", List.of("orders"), "operations", List.of("read", "write"))
            .put("keyPrefixes", List.of(user + "/"))
            .put("writeKeyPrefixes", List.of(user + "/"))
            .put("where", "value.withheld = FALSE")
            .put("select", "status,sum")
            .put("seconds", seconds);
    String ticket = post("/v1/tickets", scope).getString("ticket");
    lastTicketSeconds.put(user, seconds);
    return ticket;
  }

  private JsonObject order(boolean isOpen, boolean isWithheld) {
    return JsonObject.of("status", isOpen ? "open" : "shipped", "sum", ++changes)
        .put("withheld", isWithheld)
        .put("margin", random.nextInt(100));
  }

  /** Opens, ships, withholds and deletes orders. */
  private void change(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      String key = USERS.get(random.nextInt(USERS.size())) + "/" + random.nextInt(20);
      int kind = random.nextInt(6);
      JsonObject order = kind == 0 ? null : order(kind != 1, kind == 2);
      String value = order == null ? null : order.encode();
      post("/v1/topics/orders/records", JsonObject.of("key", key, "value", value));
      model.compute(key, (same, before) -> order);
    }
  }

  private void changeUntilAllHaveNewTickets() throws Exception {
    await(
        "both pages have asked for a new ticket",
        true,
        () -> {
          change(3);
          return lastTicketSeconds.values().stream().allMatch(last -> last == ticketSeconds);
        });
    change(20);
  }

  private void useOwnAndOthersOrders() {
    for (String user : USERS) {
      JsonObject order = order(true, false);
      String record = "{key: '%s/own', value: '%s'}".formatted(user, order.encode());
      expectOf(user, "send('orders', [" + record + "]).then(() => 'sent')", "sent");
      model.put(user + "/own", order);
    }
    for (String user : USERS) {
      String foreign = USERS.get(1 - USERS.indexOf(user)) + "/own";
      String deletion = "[{key: '" + foreign + "', value: null}]";
      expectOf(user, "latest('orders', '" + foreign + "')", null);
      String transaction = "sendTransaction({orders: " + deletion + "})";
      expectOf(user, transaction, "TRANSACTIONAL_ID_AUTHORIZATION_FAILED");
      for (String call :
          List.of(
              "send('orders', " + deletion + ")",
              "send('orders', " + deletion + ", {ifKeyOffset: -1})",
              "latest('orders', '" + user + "/own', {select: 'margin'})")) {
        expectOf(user, call, "TOPIC_AUTHORIZATION_FAILED");
      }
    }
  }

  /** Requires the result of a call of a page's client, or the name of its error. */
  private void expectOf(String user, String call, String expected) {
    Object result = pages.get(user).eval("state.millrace." + call + ".catch((e) => e.name)");
    expect(user + "'s " + call, expected, result);
  }

  private void compare(String when) throws Exception {
    String shown =
        "window.state?.error ?? (window.state?.isComplete && document.querySelector('pre').textContent)";
    for (String user : USERS) {
      String rows = openOrdersOf(user);
      await(user + "'s page " + when, rows, () -> pages.get(user).eval(shown));
      System.out.printf("%s sees the model's %s orders %s%n", user, rows.lines().count(), when);
    }
  }

  private String openOrdersOf(String user) {
    return model.keySet().stream()
        .filter(key -> key.startsWith(user + "/") && !model.get(key).getBoolean("withheld"))
        .filter(key -> model.get(key).getString("status").equals("open"))
        .map(key -> key + " {\"status\":\"open\",\"sum\":" + model.get(key).getInteger("sum") + "}")
        .collect(Collectors.joining("\n"));
  }

  /** Posts to a node that stays, again and again while the cluster is not ready for it. */
  private JsonObject post(String path, JsonObject body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(nodes.get(nodes.size() - 1) + path))
            .headers("Authorization", authorization, "Content-Type", "application/json")
            .timeout(PATIENCE)
            .POST(HttpRequest.BodyPublishers.ofString(body.encode()))
            .build();
    JsonObject reply = new JsonObject();
    await(
        "the error of POST " + path,
        null,
        () -> {
          String answer = client.send(request, HttpResponse.BodyHandlers.ofString()).body();
          return reply.clear().mergeIn(new JsonObject(answer)).getValue("error");
        });
    return reply;
  }

  private static void serve(HttpServer site, String path, Callable<String> content) {
    site.createContext(
        path,
        exchange -> {
          try (exchange) {
            byte[] body = content.call().getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "text/html");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          } catch (Exception e) {
            System.err.println("cannot serve " + path + ": " + e);
          }
        });
  }

  private static void await(String what, Object expected, Callable<Object> look) throws Exception {
    long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
    Object actual = look.call();
    while (!Objects.equals(expected, actual) && System.nanoTime() - deadlineNanos < 0) {
      Thread.sleep(100);
      actual = look.call();
    }
    expect(what, expected, actual);
  }

  private static void expect(String what, Object expected, Object actual) {
    if (!Objects.equals(expected, actual)) {
      throw new AssertionError("%s: expected%n%s%nbut found%n%s".formatted(what, expected, actual));
    }
  }
}
