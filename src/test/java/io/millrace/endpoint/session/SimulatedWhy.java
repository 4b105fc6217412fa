package io.millrace.endpoint.session;

import io.millrace.diagnosis.Problem;
import io.millrace.model.Lease;
import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.protocol.stream.WireFormat;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;

/** The answer of {@code why} on a node of a simulation, by the program's own handler. */
public final class SimulatedWhy {
  private SimulatedWhy() {}

  /**
   * The sentence that sums up the cluster.
   *
   * @param found the problems of each node that answers
   */
  public static String sentence(ClusterImage image, Lease lease, Map<NodeId, List<Problem>> found) {
    try (SessionFixture fixture = new SessionFixture(WireFormat.JSON)) {
      fixture.broker.show(image);
      fixture.hasLease = lease.isValid();
      fixture.leaseLapsedMs = lease.lapsedMs();
      found.forEach((node, problems) -> fixture.reports.put(node, report(problems)));
      image.brokers().stream()
          .map(BrokerImage::id)
          .filter(node -> !found.containsKey(node))
          .forEach(fixture.silentNodes::add);
      fixture.sendWithoutHello(
          "{\"type\":\"describeProblems\",\"requestId\":\"1\",\"about\":\"\"}");
      return new JsonObject(fixture.transport.takeText().get(0)).getString("sentence");
    }
  }

  private static JsonObject report(List<Problem> problems) {
    JsonArray all = new JsonArray();
    for (Problem problem : problems) {
      JsonObject json =
          new JsonObject()
              .put("id", problem.id())
              .put("kind", problem.kind().name())
              .put("sinceMs", 0L);
      List.of("subject", "text", "cause", "todo", "command").forEach(text -> json.put(text, ""));
      all.add(json.put("evidence", new JsonArray()).put("resources", new JsonArray()));
    }
    return new JsonObject().put("problems", all);
  }
}
