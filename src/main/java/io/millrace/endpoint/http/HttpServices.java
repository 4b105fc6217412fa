package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.ListenerServices;
import io.millrace.endpoint.NodeState;
import io.millrace.endpoint.RequestMeters;
import io.millrace.endpoint.session.SessionLoop;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The dependencies of an HTTP endpoint. Each endpoint calls the suppliers of sessions and routes
 * once, on its event loop; the rest is shared by all endpoints.
 *
 * @param kind HTTP, or SCHEMA_REGISTRY for a listener that has only the routes of others
 * @param sessions makes this loop's sessions, whose dependencies the routes use as well
 * @param routes the routes that other endpoints add, for this loop and its sessions
 * @param scrape all meters as Prometheus reads them; called on a worker
 * @param searches shared by all HTTP endpoints of the node
 */
public record HttpServices(
    Listener kind,
    ListenerServices listener,
    Function<RequestMeters, SessionLoop> sessions,
    NodeState state,
    BiFunction<SessionLoop, RequestBodies, List<HttpRoutes>> routes,
    Supplier<String> scrape,
    SearchSlots searches,
    ManualFiles manual) {}
