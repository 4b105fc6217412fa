package io.millrace.endpoint;

import io.vertx.ext.web.RoutingContext;
import java.util.List;

/**
 * The inputs that a route obeys.
 *
 * @param parameters the names in its query
 * @param areRepeatable whether it obeys each value of a parameter that is given several times
 * @param hasBody whether it reads a body, and then refuses the members that it does not know
 * @param isOpen whether the query follows other rules than those of Millrace's requests
 */
public record RouteInputs(
    List<String> parameters, boolean areRepeatable, boolean hasBody, boolean isOpen) {

  /** The check of a request against the inputs of its route. */
  public interface Check {
    /** Reads a body that the route would not read, then passes the request on. */
    void readUnusedBody(RoutingContext context, RouteInputs inputs);

    /** Throws INVALID_REQUEST if the route would ignore something that matters. */
    void refuseIgnored(RoutingContext context, RouteInputs inputs);
  }
}
