package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.diagnosis.Refusals;
import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SecuritySettings.SecurityMode;
import io.millrace.model.config.SettingValues;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;

/** The route that takes events as log shippers, webhooks and beacons send them. */
final class EventRoutes implements HttpRoutes {
  private final BodyReader reader;
  private final BodyReader readerBeforeLogin;
  private final Beacons beacons;
  private final Refusals refusals;
  private final EventWrites writes;

  EventRoutes(SessionLoop loop, RequestBodies bodies, ClientLogins logins, SettingValues settings) {
    BodyLimit limit = limitOf(settings, bodies.memory().limitBytes());
    BodyLimit beforeLogin = BodyLimit.of(settings, ListenerSettings.HANDSHAKE_MAX_BYTES);
    this.reader = new BodyReader(bodies, limit);
    this.readerBeforeLogin =
        new BodyReader(bodies, beforeLogin.bytes() < limit.bytes() ? beforeLogin : limit);
    this.refusals = logins.journal().refusals();
    this.beacons =
        new Beacons(
            logins,
            bodies.connections(),
            settings.get(SecuritySettings.SECURITY_MODE) == SecurityMode.ENFORCE);
    this.writes = new EventWrites(loop, new EventBodies(bodies, limit));
  }

  /** The default is above that of other requests, since Vector's batches have 10 MB. */
  private static BodyLimit limitOf(SettingValues settings, long memoryBytes) {
    BodyLimit general = BodyLimit.of(settings, ListenerSettings.SOCKET_REQUEST_MAX_BYTES);
    BodyLimit own = BodyLimit.of(settings, ListenerSettings.HTTP_EVENTS_MAX_BYTES);
    if (settings.given().containsKey(general.name()) && !settings.given().containsKey(own.name())) {
      return general;
    }
    // Room for another request remains.
    long most = Math.max(general.bytes(), memoryBytes - general.bytes());
    return own.bytes() <= most ? own : new BodyLimit((int) most, "a share of request.memory.bytes");
  }

  @Override
  public void mount(Resources resources) {
    resources
        .at("/v1/topics/:topic/events")
        .first(HttpMethod.POST, this::readBody)
        .on(HttpMethod.POST, Needs.to(WRITE, TOPIC), beacons::authenticate, writes::handle)
        .taking(
            "format",
            "keyField",
            "key",
            "partition",
            "encode",
            "schemaId",
            "acks",
            "timeoutMs",
            "onInvalid")
        .end();
  }

  private void readBody(RoutingContext context) {
    RejectedEvents.watch(context, refusals);
    EventBodies.requireSupported(context.request());
    (beacons.isUnproven(context) ? readerBeforeLogin : reader).handle(context);
  }
}
