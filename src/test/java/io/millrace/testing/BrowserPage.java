package io.millrace.testing;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** A page in Debian's Chromium, driven by the browser's DevTools protocol. */
public final class BrowserPage implements AutoCloseable {
  public static final String CHROMIUM = "chromium";
  private static final long TIMEOUT_SECONDS = 20;
  private static final String LISTENING = "DevTools listening on ";
  private static final Map<String, Integer> KEYS =
      Map.of("Enter", 13, "Escape", 27, "ArrowUp", 38, "ArrowDown", 40, "Tab", 9);

  private final Process browser;
  private final HttpClient client = HttpClient.newHttpClient();
  private final WebSocket socket;
  private final AtomicInteger ids = new AtomicInteger();
  private final Map<Integer, CompletableFuture<JsonObject>> replies = new ConcurrentHashMap<>();
  private final List<String> errors = new CopyOnWriteArrayList<>();
  private final List<String> questions = new CopyOnWriteArrayList<>();
  private volatile boolean agrees = true;
  private volatile CompletableFuture<Void> nextDocument = new CompletableFuture<>();

  private BrowserPage(Process browser, URI devTools) throws Exception {
    this.browser = browser;
    String page = awaitFirstTab(devTools);
    socket = client.newWebSocketBuilder().buildAsync(URI.create(page), new Messages()).join();
    for (String domain : List.of("Page", "Runtime", "Log", "Network")) {
      send(domain + ".enable", new JsonObject());
    }
  }

  /** The address of the first tab, which the browser may open after it listens. */
  private String awaitFirstTab(URI devTools) throws IOException, InterruptedException {
    HttpRequest list =
        HttpRequest.newBuilder(URI.create("http://" + devTools.getAuthority() + "/json/list"))
            .build();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    do {
      for (Object each : new JsonArray(client.send(list, BodyHandlers.ofString()).body())) {
        if (each instanceof JsonObject target && target.getString("type").equals("page")) {
          return target.getString("webSocketDebuggerUrl");
        }
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
    } while (System.nanoTime() - deadline < 0);
    throw new IOException("the browser has opened no tab");
  }

  /**
   * Opens an empty page.
   *
   * @param profile a folder for the browser's files
   */
  public static BrowserPage open(Path profile) throws Exception {
    return open(profile, Map.of());
  }

  /** The same with more variables, such as the {@code HOME} that has the trusted certificates. */
  public static BrowserPage open(Path profile, Map<String, String> environment) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                CHROMIUM,
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                // These hidden pages take half of the CPU time of a start.
                "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox");
    }
    command.add("about:blank");
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);
    Process browser = builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    try {
      return new BrowserPage(browser, devTools(browser.errorReader()));
    } catch (Exception e) {
      browser.destroyForcibly();
      throw e;
    }
  }

  private static URI devTools(BufferedReader messages) throws IOException {
    StringBuilder said = new StringBuilder();
    for (String line = messages.readLine(); line != null; line = messages.readLine()) {
      if (line.startsWith(LISTENING)) {
        // Nobody reads on, so that a full pipe must not stop the browser.
        Thread drain = new Thread(() -> messages.lines().forEach(rest -> {}), "browser messages");
        drain.setDaemon(true);
        drain.start();
        return URI.create(line.substring(LISTENING.length()));
      }
      said.append(line).append('\n');
    }
    throw new IOException("the browser ended: " + said);
  }

  /** The parts of a message, joined; events of errors are noted, replies given to who waits. */
  private final class Messages implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
      text.append(part);
      if (last) {
        onMessage(new JsonObject(text.toString()));
        text.setLength(0);
      }
      from.request(1);
      return null;
    }
  }

  private void onMessage(JsonObject message) {
    Integer id = message.getInteger("id");
    if (id != null) {
      replies.remove(id).complete(message);
      return;
    }
    JsonObject event = message.getJsonObject("params");
    switch (message.getString("method")) {
      case "Runtime.exceptionThrown" ->
          errors.add(event.getJsonObject("exceptionDetails").encode());
      case "Page.frameNavigated" -> {
        if (!event.getJsonObject("frame").containsKey("parentId")) {
          nextDocument.complete(null);
        }
      }
      case "Page.javascriptDialogOpening" -> {
        questions.add(event.getString("type"));
        // The reply to a command arrives on this thread.
        JsonObject answer = JsonObject.of("accept", agrees);
        Thread.startVirtualThread(() -> send("Page.handleJavaScriptDialog", answer));
      }
      case "Log.entryAdded" -> {
        JsonObject entry = event.getJsonObject("entry");
        if (entry.getString("level").equals("error")) {
          errors.add(entry.getString("text") + " " + entry.getString("url"));
        }
      }
      default -> {
        // Not needed.
      }
    }
  }

  /** Sends a command and waits for its result. */
  public JsonObject send(String method, JsonObject parameters) {
    int id = ids.incrementAndGet();
    CompletableFuture<JsonObject> reply = new CompletableFuture<>();
    replies.put(id, reply);
    JsonObject command =
        new JsonObject().put("id", id).put("method", method).put("params", parameters);
    try {
      synchronized (socket) {
        socket.sendText(command.encode(), true).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      }
      JsonObject message = reply.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      if (message.containsKey("error")) {
        throw new AssertionError(method + ": " + message.getJsonObject("error").encode());
      }
      return message.getJsonObject("result");
    } catch (Exception e) {
      throw new AssertionError(method, e);
    }
  }

  /**
   * Runs an action that reloads the page, and waits for the new document. An expression that is
   * sent earlier can run in the old document, and fails when that is replaced.
   */
  public void reloadBy(Runnable action) {
    nextDocument = new CompletableFuture<>();
    action.run();
    nextDocument.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
  }

  /** Opens an address, and waits for its document. */
  public void navigate(String url) {
    reloadBy(() -> send("Page.navigate", JsonObject.of("url", url)));
  }

  /** The value of an expression in the page; of a promise what it becomes. */
  public Object eval(String expression) {
    JsonObject result =
        send(
            "Runtime.evaluate",
            new JsonObject()
                .put("expression", expression)
                .put("awaitPromise", true)
                .put("returnByValue", true));
    if (result.containsKey("exceptionDetails")) {
      JsonObject exception = result.getJsonObject("exceptionDetails").getJsonObject("exception");
      throw new AssertionError(exception.getString("description") + " in " + expression);
    }
    return result.getJsonObject("result").getValue("value");
  }

  /** Waits until an expression is true; its value. */
  public Object await(String expression) {
    String script =
        """
        new Promise((done, fail) => {
          const end = performance.now() + 10000;
          const look = () => {
            let value;
            try { value = %s; } catch { value = null; }
            if (value) done(value);
            else if (performance.now() > end) fail(new Error('not within 10 s; the page says: ' + document.body.innerText.slice(0, 2000)));
            else setTimeout(look, 20);
          };
          look();
        })\
        """
            .formatted(expression);
    return eval(script);
  }

  /** Waits until the page shows a text. */
  public void awaitText(String text) {
    var unused =
        await(
            "document.body.innerText.includes(" + new JsonArray().add(text).encode() + "[0]" + ")");
  }

  /** Presses keys: a name such as {@code Enter}, or a character. */
  public void press(String... keys) {
    for (String key : keys) {
      boolean isCharacter = key.length() == 1;
      JsonObject event = new JsonObject().put("key", key);
      if (isCharacter) {
        event.put("text", key);
      } else {
        event.put("code", key).put("windowsVirtualKeyCode", KEYS.get(key));
        if (key.equals("Enter")) {
          event.put("text", "\r");
        }
      }
      send("Input.dispatchKeyEvent", event.copy().put("type", "keyDown"));
      send("Input.dispatchKeyEvent", event.put("type", "keyUp"));
    }
  }

  /** Sets the answer to the questions that the browser asks for the page; at first it is yes. */
  public void answerQuestions(boolean yes) {
    agrees = yes;
  }

  /** The number of those questions so far. */
  public int questions() {
    return questions.size();
  }

  /** Clicks a point of the window; 2 makes it the second click of a double click. */
  public void click(double x, double y, int count) {
    for (String type : List.of("mousePressed", "mouseReleased")) {
      send(
          "Input.dispatchMouseEvent",
          JsonObject.of("type", type, "x", x, "y", y, "button", "left", "clickCount", count));
    }
  }

  /** Types a text where the focus is. */
  public void type(String text) {
    send("Input.insertText", new JsonObject().put("text", text));
  }

  /** Shows the page in a window of this width, light or dark. */
  public void look(int width, boolean dark) {
    send(
        "Emulation.setDeviceMetricsOverride",
        new JsonObject()
            .put("width", width)
            .put("height", 860)
            .put("deviceScaleFactor", 1)
            .put("mobile", false));
    JsonObject scheme =
        new JsonObject().put("name", "prefers-color-scheme").put("value", dark ? "dark" : "light");
    send(
        "Emulation.setEmulatedMedia",
        new JsonObject().put("features", new JsonArray().add(scheme)));
  }

  /** Writes what the page looks like, as PNG. */
  public void picture(Path file) throws IOException {
    String data = send("Page.captureScreenshot", new JsonObject()).getString("data");
    Files.write(file, Base64.getDecoder().decode(data.getBytes(StandardCharsets.US_ASCII)));
  }

  /** Errors in the page's log since the last call. */
  public List<String> errors() {
    List<String> seen = List.copyOf(errors);
    errors.removeAll(seen);
    return seen;
  }

  @Override
  public void close() {
    socket.abort();
    List<ProcessHandle> children = browser.descendants().toList();
    browser.destroy();
    browser.onExit().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    // A child that outlives the browser could write to the profile while the test deletes it.
    children.forEach(ProcessHandle::destroyForcibly);
  }
}
