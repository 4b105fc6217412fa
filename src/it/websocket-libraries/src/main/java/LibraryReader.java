import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import jakarta.websocket.ClientEndpoint;
import jakarta.websocket.CloseReason;
import jakarta.websocket.ContainerProvider;
import jakarta.websocket.OnClose;
import jakarta.websocket.OnMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.WebSocketListener;
import org.eclipse.jetty.websocket.api.annotations.OnWebSocketClose;
import org.eclipse.jetty.websocket.api.annotations.OnWebSocketMessage;
import org.eclipse.jetty.websocket.api.annotations.WebSocket;
import org.eclipse.jetty.websocket.client.WebSocketClient;

/** A reader of the topic gates with a library's defaults: jetty|tomcat|okhttp URL[,URL...] */
@WebSocket
@ClientEndpoint
public class LibraryReader extends WebSocketListener {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static volatile String from = "earliest";

  private final CompletableFuture<Object> ended = new CompletableFuture<>();

  public static void main(String[] args) throws Exception {
    String[] nodes = args[1].split(",");
    for (int attempt = 0; ; attempt++) {
      String url = nodes[attempt % nodes.length] + "/v1/topics/gates?tokens=true&from=" + from;
      LibraryReader reader = new LibraryReader();
      try {
        reader.connect(args[0], url);
      } catch (Exception e) {
        reader.ended.complete(e);
      }
      System.err.println("reconnecting: " + reader.ended.get());
      TimeUnit.SECONDS.sleep(1);
    }
  }

  private void connect(String library, String url) throws Exception {
    switch (library) {
      case "jetty" -> {
        WebSocketClient client = new WebSocketClient();
        client.start();
        client.connect(this, URI.create(url)).get();
      }
      case "tomcat" ->
          ContainerProvider.getWebSocketContainer().connectToServer(this, URI.create(url));
      default -> new OkHttpClient().newWebSocket(new Request.Builder().url(url).build(), this);
    }
  }

  /** A library may report the end from another thread, so a later message must not count. */
  @OnMessage
  @OnWebSocketMessage
  public synchronized void onText(String text) {
    if (ended.isDone()) {
      return;
    }
    try {
      JsonNode message = JSON.readTree(text);
      for (JsonNode record : message.path("records")) {
        System.out.println(record.get("key").asText() + " " + record.get("value").asText());
      }
      if (message.has("resumeToken")) {
        from = "resume:" + message.get("resumeToken").asText();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @OnWebSocketClose
  public synchronized void onEnd(int code, String reason) {
    ended.complete(code + " " + reason);
  }

  @OnClose
  public void onClose(CloseReason reason) {
    onEnd(reason.getCloseCode().getCode(), reason.getReasonPhrase());
  }

  @Override
  public void onMessage(okhttp3.WebSocket socket, String text) {
    onText(text);
  }

  @Override
  public void onClosing(okhttp3.WebSocket socket, int code, String reason) {
    onEnd(code, reason);
  }

  @Override
  public void onFailure(okhttp3.WebSocket socket, Throwable cause, Response response) {
    onEnd(1006, cause.toString());
  }
}
