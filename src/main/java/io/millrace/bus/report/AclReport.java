package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * The ACLs that a node's clients lack. Each allows its operation from any host.
 *
 * @param isTruncated whether the node has reached its limit, and has dropped further ones
 * @param isRecorded false if the node's {@code security.mode} keeps no such list
 */
public record AclReport(List<Acl> acls, boolean isTruncated, boolean isRecorded) {
  public static final String NAME = "missingAcls";
  private static final long WAIT_MS = 3_000;

  /** Asks all nodes for a fresh report. */
  public static Future<Reports<AclReport>> ask(NodeReportClient nodes) {
    return Reports.ask(
        (name, about) -> nodes.askAnew(name, about, WAIT_MS),
        NAME,
        "",
        json ->
            new AclReport(
                ReportJson.list(json.getJsonArray("acls"), AclReport::acl),
                json.getBoolean("truncated"),
                json.getBoolean("recorded")));
  }

  public JsonObject toJson() {
    return JsonObject.of(
        "acls",
        ReportJson.array(acls, AclReport::json),
        "truncated",
        isTruncated,
        "recorded",
        isRecorded);
  }

  private static JsonObject json(Acl acl) {
    return new JsonObject()
        .put("user", acl.principal().name())
        .put("operation", acl.operation().name())
        .put("type", acl.pattern().type().name())
        .put("pattern", acl.pattern().patternType().name())
        .put("name", acl.pattern().name());
  }

  private static Acl acl(JsonObject json) {
    return new Acl(
        new ResourcePattern(
            ResourceType.valueOf(json.getString("type")),
            PatternType.valueOf(json.getString("pattern")),
            json.getString("name")),
        new Principal(json.getString("user")),
        Acl.ANY_HOST,
        Operation.valueOf(json.getString("operation")),
        Permission.ALLOW);
  }
}
