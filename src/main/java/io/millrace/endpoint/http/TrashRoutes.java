package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.AdminServices;
import io.millrace.endpoint.admin.TrashAdmin;
import io.millrace.model.Removal;
import io.millrace.model.TrashListing;
import io.millrace.model.access.Operation;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Optional;

/** Routes that list and purge the trash of all nodes. */
final class TrashRoutes implements HttpRoutes {
  private final AdminServices admin;

  TrashRoutes(AdminServices admin) {
    this.admin = admin;
  }

  @Override
  public void mount(Resources resources) {
    resources
        .at("/v1/trash")
        .on(HttpMethod.GET, TrashAdmin.TO_LIST, this::list)
        .taking("topic")
        .on(HttpMethod.DELETE, TrashAdmin.TO_PURGE, this::purge)
        .taking("topic", "all")
        .end();
  }

  private void list(RoutingContext context, ClientAccess access) {
    JsonReply.answer(
        context,
        new TrashAdmin(admin, access)
            .list(topic(context))
            .map(listing -> withRestored(listing, access)));
  }

  private JsonObject withRestored(TrashListing listing, ClientAccess access) {
    List<String> restored =
        listing.entries().stream()
            .filter(entry -> entry.reason().equals(Removal.Folder.TOPIC_DELETED.label()))
            .map(TrashListing.Entry::topic)
            .distinct()
            .filter(
                name ->
                    Optional.ofNullable(access.topic(Operation.DESCRIBE, name))
                        .filter(topic -> topic.createdVersion() == 0)
                        .isPresent())
            .toList();
    JsonObject json = new JsonObject(listing.toJson());
    return restored.isEmpty() ? json : json.put("restored", restored);
  }

  private void purge(RoutingContext context, ClientAccess access) {
    boolean isAll = context.queryParam("all").equals(List.of("true"));
    answer(context, new TrashAdmin(admin, access).purge(topic(context), isAll));
  }

  /** Several names are joined, and so refused as one invalid name. */
  private static String topic(RoutingContext context) {
    return String.join(",", context.queryParam("topic"));
  }

  private static void answer(RoutingContext context, Future<TrashListing> listing) {
    JsonReply.answer(context, listing.map(found -> new JsonObject(found.toJson())));
  }
}
