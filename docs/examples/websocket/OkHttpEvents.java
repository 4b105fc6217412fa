import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import okio.BufferedSource;
import org.json.JSONArray;
import org.json.JSONException;
import org.json.JSONObject;

/** Prints the records of a topic: OkHttpEvents.java TOPIC_URL[,TOPIC_URL...] TICKET_URL */
public class OkHttpEvents {
  // A heartbeat comes every two seconds, so a longer silence means that the connection is lost.
  private final OkHttpClient http =
      new OkHttpClient.Builder().readTimeout(6, TimeUnit.SECONDS).build();
  private String from = "earliest";

  public static void main(String[] args) throws Exception {
    Request ticket = new Request.Builder().url(args[1]).build();
    new OkHttpEvents()
        .follow(
            args[0].split(","),
            ticket,
            record -> System.out.println(record.optString("key") + " " + record.optString("value")));
  }

  /**
   * Passes each record to a handler once, until the thread is interrupted.
   *
   * @param ticket the request to your backend, with the user's session
   * @throws IllegalStateException if the broker refuses the subscription
   */
  public void follow(String[] urls, Request ticket, Consumer<JSONObject> handle)
      throws InterruptedException, JSONException {
    for (int attempt = 0; ; attempt++) {
      try {
        read(urls[attempt % urls.length], fetch(ticket), handle);
      } catch (IOException e) {
        System.err.println("reconnecting: " + e);
      }
      Thread.sleep(1000);
    }
  }

  private String fetch(Request ticket) throws IOException {
    try (Response response = http.newCall(ticket).execute()) {
      if (!response.isSuccessful()) {
        throw new IOException("no ticket: status " + response.code());
      }
      return response.body().string().trim();
    }
  }

  private void read(String url, String ticket, Consumer<JSONObject> handle)
      throws IOException, JSONException {
    Request request =
        new Request.Builder()
            .url(url + "?heartbeatMs=2000&from=" + from)
            .header("Accept", "text/event-stream")
            .header("Authorization", "Bearer " + ticket)
            .build();
    try (Response response = http.newCall(request).execute()) {
      if (response.code() == 429 || response.code() >= 500) {
        throw new IOException("status " + response.code());
      } else if (!response.isSuccessful()) {
        onError(new JSONObject(response.body().string()).getJSONObject("error"));
        return;
      }
      BufferedSource lines = response.body().source();
      String next = from;
      while (!Thread.currentThread().isInterrupted() && !lines.exhausted()) {
        String line = lines.readUtf8LineStrict(); // Throws if the connection ends within it.
        if (line.startsWith("id: ")) {
          next = "resume:" + line.substring("id: ".length());
        } else if (line.startsWith("data: ")) {
          onMessage(new JSONObject(line.substring("data: ".length())), handle);
          from = next;
        }
      }
    }
  }

  private static void onMessage(JSONObject message, Consumer<JSONObject> handle)
      throws JSONException {
    if (message.getString("type").equals("error")) {
      onError(message);
    } else if (message.getString("type").equals("gap")) {
      System.err.println(message);
    }
    JSONArray records = message.optJSONArray("records");
    for (int i = 0; records != null && i < records.length(); i++) {
      handle.accept(records.getJSONObject(i));
    }
  }

  private static void onError(JSONObject error) {
    if (!error.optBoolean("retriable") && !error.optString("name").equals("CREDENTIAL_EXPIRED")) {
      throw new IllegalStateException(error.optString("message"));
    }
    System.err.println(error);
  }
}
