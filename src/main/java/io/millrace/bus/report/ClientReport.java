package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;

/**
 * The number of a node's clients of the stream protocol, without the routes of producers.
 *
 * @param http those over WebSocket and server-sent events
 * @param following those that have reached another node, which takes clients
 * @param isFull whether the node lacks the memory for more
 * @param isStarting whether it has just started, and would be slow to serve more
 */
public record ClientReport(int tcp, int http, int following, boolean isFull, boolean isStarting) {
  public static final String NAME = "clients";
  public static final ClientReport NONE = new ClientReport(0, 0, 0);
  private static final long WAIT_MS = 1_000;

  public ClientReport(int tcp, int http, int following) {
    this(tcp, http, following, false, false);
  }

  /** Asks all nodes for a fresh report. */
  public static Future<Reports<ClientReport>> ask(NodeReportClient nodes) {
    return Reports.ask(
        (name, about) -> nodes.askAnew(name, about, WAIT_MS),
        NAME,
        "",
        json ->
            new ClientReport(
                json.getInteger("tcp", 0),
                json.getInteger("http", 0),
                json.getInteger("following", 0),
                json.getBoolean("full", false),
                json.getBoolean("starting", false)));
  }

  public int connected() {
    return tcp + http;
  }

  public ClientReport plus(ClientReport other) {
    return new ClientReport(
        tcp + other.tcp,
        http + other.http,
        following + other.following,
        isFull || other.isFull,
        isStarting || other.isStarting);
  }

  public ClientReport minus(ClientReport other) {
    return new ClientReport(
        tcp - other.tcp, http - other.http, following - other.following, isFull, isStarting);
  }

  public JsonObject toJson() {
    JsonObject json = JsonObject.of("tcp", tcp, "http", http, "following", following);
    if (isStarting) {
      json.put("starting", true);
    }
    return isFull ? json.put("full", true) : json;
  }
}
