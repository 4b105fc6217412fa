package io.millrace.endpoint.schema;

import static io.millrace.model.access.Operation.ALTER_CONFIGS;
import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.TOPIC;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.http.BodyLimit;
import io.millrace.endpoint.http.ErrorBody;
import io.millrace.endpoint.http.RequestBodies;
import io.millrace.model.config.SchemaSettings;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.function.BiConsumer;

/**
 * The routes of the schema registry, below {@code /registry} or on a port of their own.
 *
 * <p>Threading: one event loop.
 */
public final class SchemaRoutes implements HttpRoutes {
  /** A text in JSON can take six times its size. */
  static final int BYTES_PER_CHARACTER = 6;

  private static final Needs PRINCIPAL = Needs.PRINCIPAL;
  private static final Needs READ = Needs.to(DESCRIBE, TOPIC);
  private static final Needs SET =
      Needs.to(ALTER_CONFIGS, TOPIC).and(DESCRIBE, TOPIC).and(ALTER_CONFIGS, CLUSTER);
  private static final Needs SET_ALL = Needs.to(ALTER_CONFIGS, CLUSTER);

  private final String prefix;
  private final Handler<RoutingContext> body;
  private final SubjectRequests subjects;
  private final SchemaRequests schemas;
  private final SettingRequests settings;

  /**
   * Creates the routes.
   *
   * @param prefix of their paths: {@code /registry} or nothing
   */
  public SchemaRoutes(String prefix, SchemaServices services, RequestBodies bodies) {
    this.prefix = prefix;
    int maxCharacters = services.settings().get(SchemaSettings.SCHEMA_MAX_BYTES);
    this.body =
        bodies.reader(
            SchemaResponse.MEDIA_TYPES_READ,
            new BodyLimit(BYTES_PER_CHARACTER * maxCharacters, "of a schema"));
    RegistryReads reads = new RegistryReads(services);
    RegistryWrites writes = new RegistryWrites(services, reads);
    this.subjects = new SubjectRequests(services, reads, writes, maxCharacters);
    this.schemas = new SchemaRequests(services, reads);
    this.settings = new SettingRequests(reads, writes);
  }

  /** The answer to a request. */
  @FunctionalInterface
  interface Answer {
    Future<JsonNode> to(RegistryCall call);
  }

  private static BiConsumer<RoutingContext, ClientAccess> json(Answer answer) {
    return (context, access) -> SchemaResponse.send(context, access, answer, false);
  }

  /** Sends only the text of the schema in an answer. */
  private static BiConsumer<RoutingContext, ClientAccess> text(Answer answer) {
    return (context, access) -> SchemaResponse.send(context, access, answer, true);
  }

  /** Answers errors as clients of the registry expect them, and takes contexts out of paths. */
  @Override
  public void prepare(Router router) {
    router
        .route(prefix + "/*")
        .handler(
            context -> {
              context.put(ErrorBody.KEY, SchemaResponse.ERRORS);
              context.next();
            });
    router
        .route(prefix + "/contexts/:context/*")
        .handler(
            context -> {
              String path = context.request().path();
              int end = path.indexOf('/', (prefix + "/contexts/").length());
              String query = context.request().query();
              context.put(RegistryCall.CONTEXT, context.pathParam("context"));
              context.reroute(prefix + path.substring(end) + (query == null ? "" : "?" + query));
            });
  }

  @Override
  public void mount(Resources resources) {
    mountSubjects(resources);
    mountSchemas(resources);
    mountSettings(resources, "/config", settings::config, settings::setConfig);
    mountSettings(resources, "/mode", settings::mode, settings::setMode);
    // There are no associations: clients take the topic's name as subject after a 404.
  }

  private void mountSubjects(Resources resources) {
    String subject = prefix + "/subjects/:subject";
    String version = subject + "/versions/:version";
    resources.at(prefix + "/subjects").on(HttpMethod.GET, READ, json(subjects::list)).end();
    resources
        .at(subject)
        .on(HttpMethod.POST, READ, body, json(subjects::lookUp))
        .on(HttpMethod.DELETE, Needs.to(DELETE, TOPIC), json(subjects::delete))
        .end();
    resources
        .at(subject + "/metadata")
        .on(HttpMethod.GET, READ, json(subjects::withMetadata))
        .end();
    resources.at(subject + "/lookups").on(HttpMethod.GET, READ, json(subjects::lookups)).end();
    resources
        .at(subject + "/versions")
        .on(HttpMethod.GET, READ, json(subjects::versions))
        .on(HttpMethod.POST, Needs.to(WRITE, TOPIC), body, json(subjects::register))
        .end();
    resources
        .at(version)
        .on(HttpMethod.GET, READ, json(subjects::version))
        .on(HttpMethod.DELETE, Needs.to(DELETE, TOPIC), json(subjects::deleteVersion))
        .end();
    resources.at(version + "/schema").on(HttpMethod.GET, READ, text(subjects::version)).end();
    resources
        .at(version + "/referencedby")
        .on(HttpMethod.GET, READ, json(subjects::referencedBy))
        .end();
    String compatibility = prefix + "/compatibility/subjects/:subject/versions";
    resources
        .at(compatibility)
        .on(HttpMethod.POST, READ, body, json(call -> subjects.check(call, false)))
        .end();
    resources
        .at(compatibility + "/:version")
        .on(HttpMethod.POST, READ, body, json(call -> subjects.check(call, true)))
        .end();
  }

  private void mountSchemas(Resources resources) {
    String id = prefix + "/schemas/ids/:id";
    String guid = prefix + "/schemas/guids/:guid";
    resources.at(prefix + "/schemas").on(HttpMethod.GET, READ, json(schemas::list)).end();
    resources
        .at(prefix + "/schemas/types")
        .on(HttpMethod.GET, PRINCIPAL, json(schemas::types))
        .end();
    resources.at(id).on(HttpMethod.GET, READ, json(schemas::schema)).end();
    resources.at(id + "/schema").on(HttpMethod.GET, READ, text(schemas::schema)).end();
    resources.at(id + "/subjects").on(HttpMethod.GET, READ, json(schemas::subjects)).end();
    resources.at(id + "/versions").on(HttpMethod.GET, READ, json(schemas::versions)).end();
    resources.at(guid).on(HttpMethod.GET, READ, json(schemas::schemaByGuid)).end();
    resources.at(guid + "/ids").on(HttpMethod.GET, READ, json(schemas::idsByGuid)).end();
    resources.at(prefix + "/contexts").on(HttpMethod.GET, READ, json(schemas::contexts)).end();
    resources
        .at(prefix + "/v1/metadata/id")
        .on(HttpMethod.GET, PRINCIPAL, json(schemas::clusterId))
        .end();
    resources.at(prefix + "/").on(HttpMethod.GET, PRINCIPAL, json(schemas::nothing)).end();
  }

  private void mountSettings(
      Resources resources, String path, Answer get, SettingRequests.Change change) {
    resources
        .at(prefix + path)
        .on(HttpMethod.GET, PRINCIPAL, json(get))
        .on(HttpMethod.PUT, SET_ALL, body, json(call -> change.apply(call, call.body())))
        .on(HttpMethod.DELETE, SET_ALL, json(call -> change.apply(call, null)))
        .end();
    resources
        .at(prefix + path + "/:subject")
        .on(HttpMethod.GET, READ, json(get))
        .on(HttpMethod.PUT, SET, body, json(call -> change.apply(call, call.body())))
        .on(HttpMethod.DELETE, SET, json(call -> change.apply(call, null)))
        .end();
  }
}
