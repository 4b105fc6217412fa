package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;

/**
 * A node's connections of the stream protocol.
 *
 * @param count all that match the question
 * @param connections the first of them
 */
public record ConnectionReport(int count, List<Connection> connections) {
  public static final String NAME = "connections";

  /** The report for which a node disconnects a subject. It only counts the connections. */
  public static final String DISCONNECTED = "disconnected";

  /**
   * The list of one issuer's connections. An older node does not know the name, so it shows
   * nothing.
   */
  public static final String OF_ISSUER = "issuerConnections";

  /** As {@link #DISCONNECTED}, for the tickets of one issuer. */
  public static final String DISCONNECTED_BY_ISSUER = "issuerDisconnected";

  /** As {@link #DISCONNECTED_BY_ISSUER}, for the one ticket whose id is the text. */
  public static final String TICKET_ENDED = "ticketEnded";

  public static final int MAX_LISTED = 200;
  private static final long WAIT_MS = 3_000;

  /**
   * @param subject of its ticket; empty for none
   */
  public record Connection(
      int node,
      String user,
      String subject,
      String clientId,
      String address,
      long sinceMs,
      List<Subscription> subscriptions) {
    JsonObject toJson() {
      return JsonObject.of(
          "node",
          node,
          "user",
          user,
          "subject",
          subject,
          "clientId",
          clientId,
          "address",
          address,
          "sinceMs",
          Long.toString(sinceMs),
          "subscriptions",
          ReportJson.array(subscriptions, Subscription::toJson));
    }

    static Connection of(JsonObject json) {
      return new Connection(
          json.getInteger("node"),
          json.getString("user"),
          json.getString("subject"),
          json.getString("clientId"),
          json.getString("address"),
          Long.parseLong(json.getString("sinceMs")),
          ReportJson.list(json.getJsonArray("subscriptions"), Subscription::of));
    }

    public Connection with(Collection<Subscription> shown) {
      return new Connection(node, user, subject, clientId, address, sinceMs, List.copyOf(shown));
    }
  }

  /**
   * One topic of a stream.
   *
   * @param lag the offsets that the stream has yet to send or skip; -1 if unknown
   */
  public record Subscription(String topic, long lag) {
    JsonObject toJson() {
      return JsonObject.of("topic", topic, "lag", Long.toString(lag));
    }

    static Subscription of(JsonObject json) {
      return new Subscription(json.getString("topic"), Long.parseLong(json.getString("lag")));
    }
  }

  /** The question of a report that is limited to an issuer. */
  public static String about(String issuer, String text) {
    return JsonObject.of("issuer", issuer, "text", text).encode();
  }

  /** Passes the issuer and text of such a question to the maker of its report. */
  public static <T> T forIssuer(String about, BiFunction<String, String, T> report) {
    JsonObject json = new JsonObject(about);
    return report.apply(json.getString("issuer"), json.getString("text"));
  }

  /** Asks all nodes for a fresh report. */
  public static Future<Reports<ConnectionReport>> ask(
      NodeReportClient nodes, String report, String text) {
    return Reports.ask(
        (name, about) -> nodes.askAnew(name, about, WAIT_MS),
        report,
        text,
        json ->
            new ConnectionReport(
                json.getInteger("count"),
                ReportJson.list(json.getJsonArray("connections"), Connection::of)));
  }

  /** The sum of several reports, with the oldest connections. */
  public static ConnectionReport merge(Collection<ConnectionReport> all) {
    return new ConnectionReport(
        all.stream().mapToInt(ConnectionReport::count).sum(),
        all.stream()
            .flatMap(each -> each.connections.stream())
            .sorted(Comparator.comparingLong(Connection::sinceMs))
            .limit(MAX_LISTED)
            .toList());
  }

  public JsonObject toJson() {
    return JsonObject.of(
        "count", count, "connections", ReportJson.array(connections, Connection::toJson));
  }
}
