package io.millrace.endpoint.schema;

import io.millrace.endpoint.HttpPeer;
import io.millrace.endpoint.http.BodyReader;
import io.netty.buffer.ByteBufUtil;
import io.vertx.core.Vertx;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a request to the registry, whichever protocol has carried it.
 *
 * @param pathContext the schema context that the path begins with; null if there is none
 * @param clientHost numeric, as groups name the address of their members
 */
record RegistryRequest(
    Vertx vertx,
    @Nullable String pathContext,
    Map<String, String> path,
    Function<String, List<String>> query,
    Function<String, @Nullable String> headers,
    Supplier<byte[]> body,
    String clientHost) {

  static RegistryRequest of(RoutingContext context) {
    return new RegistryRequest(
        context.vertx(),
        context.get(RegistryCall.CONTEXT),
        context.pathParams(),
        context::queryParam,
        context.request()::getHeader,
        () -> ByteBufUtil.getBytes(BodyReader.bytes(context)),
        HttpPeer.of(context).address());
  }
}
