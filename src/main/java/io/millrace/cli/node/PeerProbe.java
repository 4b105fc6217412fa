package io.millrace.cli.node;

import io.millrace.model.image.BrokerEndpoint;
import io.millrace.node.RepairGuard;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The questions of a repair command to the other nodes, which need no log-in. Blocks. */
final class PeerProbe implements RepairGuard.Network {
  private static final int TIMEOUT_MS = 2_000;
  private static final int MAX_BODY_BYTES = 1024 * 1024;

  @Override
  public boolean listens(BrokerEndpoint endpoint) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), TIMEOUT_MS);
      return true;
    } catch (IOException e) {
      return false; // Refused, silent or unknown: none of them shows a process.
    }
  }

  @Override
  public Optional<RepairGuard.Health> health(BrokerEndpoint http) {
    if (!listens(http)) {
      // A node opens its listeners only once a controller has registered it.
      return Optional.of(new RepairGuard.Health(false, Optional.empty()));
    }
    return get(http, "/health/ready")
        .map(
            ready ->
                new RepairGuard.Health(
                    "ready".equals(ready.getValue("status")) && !ready.containsKey("leaseLapsedMs"),
                    get(http, "/v1/cluster").map(cluster -> cluster.getString("clusterId"))));
  }

  private static Optional<JsonObject> get(BrokerEndpoint http, String path) {
    try {
      URI uri = new URI("http", null, http.host(), http.port(), path, null, null);
      HttpURLConnection call = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      call.setConnectTimeout(TIMEOUT_MS);
      call.setReadTimeout(TIMEOUT_MS);
      call.setInstanceFollowRedirects(false);
      boolean isUnready = call.getResponseCode() == HttpURLConnection.HTTP_UNAVAILABLE;
      try (InputStream body = isUnready ? InputStream.nullInputStream() : call.getInputStream()) {
        String text = new String(body.readNBytes(MAX_BODY_BYTES), StandardCharsets.UTF_8);
        return Optional.of(isUnready ? new JsonObject() : new JsonObject(text));
      } finally {
        call.disconnect();
      }
    } catch (IOException | URISyntaxException | DecodeException e) {
      return Optional.empty(); // TLS, or a log-in is required: the caller goes by the open ports.
    }
  }
}
